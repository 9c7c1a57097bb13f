/**
 * The fault that tests a risk. All its targets lose power, and a minority that has the value stays off until the others
 * have served. That is an ordinary outage, which the ordinary checks judge.
 */

import type { Engine } from '../../engine/engine.ts';
import { type Attempt, isOk } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { leaveNote } from '../../engine/narrator.ts';
import { beginOutage } from '../../engine/outage.ts';
import { type InjectionResult, later, type Strike } from '../../faults/strike.ts';
import { areOneName } from '../../plan/name-digest.ts';
import { listText } from '../../report/explain/words.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Steps } from '../workloads/script.ts';
import type { Copies, Followed } from './copies.ts';
import type { Risk } from './risks.ts';
import { valuesOf } from './written.ts';

const BOOT_US: Us = 100 * MS;
const RETRY_MS = 100;

interface Cut {
  readonly strike: Strike;
  /** From then on it comes at any answer. So it also takes effect on a build that no longer has the risk. */
  dueUs: Us;
  hasCome: boolean;
  late: readonly Machine[];
}

export class PowerCut {
  private readonly engine: Engine;
  private readonly cluster: Followed;
  private readonly clients: WorkloadClients;
  private readonly copies: Copies;
  private cut: Cut | undefined;

  constructor(engine: Engine, cluster: Followed, clients: WorkloadClients, copies: Copies) {
    this.engine = engine;
    this.cluster = cluster;
    this.clients = clients;
    this.copies = copies;
    copies.onRisk = (risk, value) => {
      if (this.awaits(risk)) this.begin(copies.written.acknowledged.get(value)!, value);
    };
  }

  get isOver(): boolean {
    return this.cut === undefined;
  }

  get isWaiting(): boolean {
    return this.cut?.hasCome === false;
  }

  arm(strike: Strike): InjectionResult {
    if (this.cut !== undefined) return later('another such fault is under way');
    const cut: Cut = { strike, dueUs: strike.world.nowUs + strike.number('withinUs'), hasCome: false, late: [] };
    this.cut = cut;
    const end = (): void => {
      this.cut = undefined;
      for (const node of cut.late) node.powerOn(BOOT_US);
      if (cut.hasCome) this.clients.pace.calm();
    };
    return { kind: 'armed', end, endsItself: true };
  }

  /** The work of the run is ending, so a fault that still waits takes the next answer. */
  hurry(): void {
    if (this.cut !== undefined) this.cut.dueUs = 0;
  }

  onAcknowledgement(write: Attempt): void {
    if (this.engine.world.nowUs >= (this.cut?.dueUs ?? Infinity)) this.begin(write, valuesOf(write)[0] ?? 0);
  }

  private awaits({ moment, file }: Risk): boolean {
    if (this.cut === undefined) return false;
    const { strike } = this.cut;
    if (strike.choice('moment') === 'any') return moment !== 'rename' && this.copies.seesValues;
    return strike.choice('moment') === moment && ['', file].some((each) => areOneName(each, strike.choice('file')));
  }

  /** A host can be stopped only between two events. With a damaged disk, the system may need the nodes that would be late. */
  private begin(write: Attempt, value: number): void {
    const { engine, cut } = this;
    if (cut === undefined || cut.hasCome || this.cluster.hasDamage) return;
    cut.hasCome = true;
    // A put that began now would wait for the silent host, and then hide the loss.
    this.clients.pace.calm();
    this.clients.pace.idle(cut.strike.fault.durationUs);
    engine.appoint(engine.world.nowUs, () => {
      if (this.cut === cut) this.losePower(cut, write, value);
    });
  }

  private losePower(cut: Cut, write: Attempt, value: number): void {
    const { engine, clients, copies } = this;
    const { world, nemesis } = engine;
    const { label, durationUs } = cut.strike.fault;
    engine.endFaultsBefore(label);
    const victims = cut.strike.hosts.map((host) => world.machines[host]!).filter(({ powered }) => powered);
    cut.late = this.bestInformed(value).filter((node) => victims.includes(node));
    this.describe(cut.late, value);
    for (const node of victims) {
      node.resume(true);
      const state = copies.disks.get(node.id)?.worstFor(value);
      if (cut.late.includes(node)) node.powerLoss(label, 'mix', state);
      else beginOutage(engine, node, label, { downUs: BOOT_US, state });
    }
    nemesis.onFired(label);
    engine.appoint(world.nowUs + durationUs, () => engine.mend(label));
    clients.first.tasks.push(this.serve(cut, write));
  }

  /** A minority of the voters. Those that have the value come first, and then the leader and the next in line. */
  private bestInformed(value: number): Machine[] {
    const { voters } = this.cluster.members;
    const leader = this.engine.subject.surface.primaryHost();
    const line = [...voters.filter(({ id }) => id >= leader), ...voters.filter(({ id }) => id < leader)];
    const lacking = this.copies.lacking(value);
    line.sort((one, other) => Number(lacking.includes(one)) - Number(lacking.includes(other)));
    return line.slice(0, (voters.length - 1) >> 1);
  }

  private describe(late: readonly Machine[], value: number): void {
    const { world } = this.engine;
    const namesOf = (nodes: readonly Machine[]): string => listText(nodes.map(({ name }) => name));
    const lacking = this.copies.seesValues && value > 0 ? this.copies.lacking(value) : [];
    const isAtRisk = 2 * lacking.length > this.cluster.members.voters.length;
    const facts = [
      ...(isAtRisk ? [`finds no durable copy of the acknowledged v${value} on ${namesOf(lacking)}`] : []),
      ...(late.length > 0 ? [`lets ${namesOf(late)} return last from a power loss`] : []),
    ];
    if (facts.length > 0) leaveNote(world, 'phase', facts.join(', and '));
  }

  /** A key is read first, because a put would hide its loss. A log may show old entries only after a new one. */
  private *serve(cut: Cut, lastWrite: Attempt): Steps {
    const { engine, clients } = this;
    const { first, script } = clients;
    const { asked } = this.cluster.members;
    const nodes = asked.filter((node) => !cut.late.includes(node));
    let mustRead = kindOf(clients.workload).overwrites;
    // TCP would repeat a request to a silent host only after a second, when the fault may be over.
    yield BOOT_US / MS;
    for (let turn = 0; this.cut === cut && nodes.length > 0; turn++) {
      first.node = nodes[turn % nodes.length]!;
      if (mustRead) mustRead = !isOk(yield script.readOf!(lastWrite));
      if (!mustRead && isOk(yield* script.write(first.draw))) break;
      yield RETRY_MS;
    }
    if (this.cut === cut) engine.appoint(engine.world.nowUs, () => engine.mend(cut.strike.fault.label));
  }
}
