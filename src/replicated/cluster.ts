import type { Engine } from '../engine/engine.ts';
import type { Machine } from '../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../sim/time.ts';
import type { World } from '../sim/world.ts';
import { ASKED, HELD } from '../supervisor/unit.ts';
import { READY } from '../system/definition/cluster.ts';
import { clientNames, nodeHostsOf } from '../system/definition/hosts.ts';
import { dueMark, MOMENTS } from '../system/definition/roles.ts';
import { lastErrorIn } from '../system/explain/last-error.ts';
import { noteLosses } from '../system/explain/notes.ts';
import { Sightings } from '../system/faults/sightings.ts';
import type { Evidence } from '../system/run/evidence.ts';
import type { ClusterPhases, ClusterRun } from '../system/run/replication.ts';
import { commonErrorOf } from './circumstances.ts';
import { Claims } from './claims.ts';
import { WorkloadClients } from './clients.ts';
import { DamageBudget, limitsDamage } from './damage.ts';
import { healQuorum, isLasting } from './healed-quorum.ts';
import { RollCall } from './roll-call.ts';
import { outlastFaults, tryActions } from './search/pace.ts';
import { NodeStates } from './states.ts';

/** Requests that are under way, and a leader's lease, may hide a stall at first. So progress is demanded several times. */
const QUORUM_ROUNDS = 3;
const ROUND_US = 2 * SECOND;

const clusters = new WeakMap<World, Cluster>();

/** The cluster of a run that has started. */
export const clusterOf = (world: World): Cluster => clusters.get(world)!;

/** What a workload, the nodes' states and damaged disks add to the phases of a run. Without them it does nothing. */
export class Cluster implements ClusterPhases {
  readonly nodes: readonly Machine[];
  readonly clients: WorkloadClients | undefined;
  readonly states: NodeStates | undefined;
  readonly claims: Claims;
  readonly evidence: Evidence;
  private readonly damage: DamageBudget | undefined;
  private readonly run: ClusterRun;
  private readonly engine: Engine;

  /** To be made when the engine has its world, and before anything has started. */
  constructor(run: ClusterRun) {
    const { engine, evidence, definition } = run;
    const { world, subject } = engine;
    const { workload, state, properties = {} } = definition;
    this.run = run;
    this.evidence = evidence;
    this.engine = engine;
    this.nodes = nodeHostsOf(definition).flatMap((host) => (subject.isSpare?.(host) ? [] : world.machines[host]!));
    const hasClients = workload !== undefined && world.machine(clientNames(workload)[0]!) !== null;
    this.clients = hasClients ? new WorkloadClients(engine, evidence, workload, this.nodes) : undefined;
    this.states = state === undefined ? undefined : new NodeStates(engine, evidence, this.nodes, properties);
    this.claims = new Claims(engine, evidence, properties, run.evaluate);
    this.damage = limitsDamage(definition) ? new DamageBudget(world, definition) : undefined;
    for (const host of subject.servers) noteLosses(world, world.machines[host]!);
    if (hasClients) Sightings.watch(engine);
    clusters.set(world, this);
    Object.assign(subject.surface, {
      primaryHost: () => this.states?.leader ?? -1,
      ...(definition.nodes && { roleHosts: this.nodes.map(({ id }) => id) }),
      ...(this.damage && { refusesDamage: this.damage.refuses.bind(this.damage) }),
    });
  }

  /** Such a node may crash, refuse to start or stay behind. It still must not serve wrong data. */
  isExcused(host: number): boolean {
    return this.damage?.hosts.has(host) === true || this.isRemoved(this.engine.world.machines[host]!);
  }

  /** Whether the nodes without damage are no majority, so that nobody can demand an answer. */
  get mayBeUnavailable(): boolean {
    const damaged = this.damage?.hosts.size ?? 0;
    return damaged > 0 && 2 * damaged >= this.members.length;
  }

  mayRemove(node: Machine): boolean {
    return 2 * this.members.filter((each) => each !== node).length > this.nodes.length;
  }

  onMark(mark: string, host: number): void {
    if (mark !== MOMENTS.election && mark !== MOMENTS.acknowledgement) return;
    const { world, nemesis } = this.engine;
    for (const [index, { after, atMs }] of (this.run.definition.strikes ?? []).entries())
      if (after !== undefined && MOMENTS[after] === mark && world.nowUs >= nemesis.originUs + atMs * MS)
        nemesis.onMark(dueMark(index), host);
  }

  /** Begins an action of the adapter, unless another is under way. One that never succeeds fails the exploration. */
  act(name: string, node: Machine): boolean {
    const { world } = this.engine;
    world.mark(`${ASKED}the action ${name} succeeds`, -1);
    return this.clients?.act(name, node, () => world.mark(`${HELD}the action ${name} succeeds`, -1)) === true;
  }

  /** Lets the workload run for its time, which begins with the first acknowledged write. */
  work(): void {
    const { engine, clients } = this;
    if (clients === undefined) return;
    const bootLeftUs = Math.max(0, (engine.subject.bootUs ?? 0) - engine.world.nowUs);
    if (this.wait(() => clients.writes.length > 0, bootLeftUs + engine.subject.restUsMax)) {
      const beganUs = engine.world.nowUs;
      engine.advance(beganUs + (this.run.definition.durationMs ?? 10_000) * MS);
      outlastFaults(this.run, Math.max(beganUs, engine.subject.bootUs ?? 0), () => clients.writes.at(-1)?.callUs ?? 0);
      if (engine.plan.isBaseline && engine.plan.faults.length === 0) tryActions(this.run, this);
    }
    if (engine.running) clients.check();
    if (engine.plan.faults.length > 0) return;
    // A rare operation may have failed only by chance, so it gets more time.
    if (clients.writes.length > 0) this.wait(() => clients.broken === undefined);
    if (engine.running) clients.requireSuccess();
  }

  /** While a minority stays faulty, the other nodes must accept writes. */
  checkQuorum(): void {
    const { clients, engine, states } = this;
    const { nemesis, plan, world } = engine;
    if (!this.run.definition.healQuorum || clients === undefined) return;
    nemesis.callOff(plan.faults.filter((fault) => !isLasting(fault)).map(({ label }) => label));
    // An action may be about to change who votes.
    if (!this.wait(() => !clients.isActing) || this.nodes.some(({ id }) => this.isExcused(id))) return;
    const voters = this.nodes.filter((node) => !states?.isLearner(node)).map(({ id }) => id);
    if (!engine.running || !healQuorum(engine, voters)) return;
    for (let round = 0; round < QUORUM_ROUNDS && engine.advance(world.nowUs + ROUND_US); round++)
      this.demandWrite('quorum-makes-no-progress');
  }

  /** After the faults the system must accept writes, agree, and still have its data. Returns whether the run goes on. */
  recovers(): boolean {
    const { engine, claims } = this;
    const healedUs = engine.world.nowUs;
    this.demandWrite('no-progress');
    this.rest();
    if (engine.running && engine.plan.faults.length === 0) this.states?.requireSeen();
    this.converge();
    if (!this.wait(() => claims.awaited() === undefined)) this.stall(claims.awaited()!, { holds: 'never' });
    this.readBack();
    this.callRoll(healedUs);
    if (this.run.definition.finalRestart === false) this.conclude();
    return engine.running;
  }

  /** The same after the last restart. */
  survives(): boolean {
    const restartedUs = this.engine.world.nowUs;
    const { kind } = this.run.definition.workload ?? {};
    // A put would hide a lost one. A log, though, may show its old entries only when it has committed a new one.
    const onlyGrows = kind === 'log' || kind === 'set';
    if (!onlyGrows) this.readBack();
    this.demandWrite('no-progress');
    this.rest();
    if (onlyGrows) this.readBack();
    this.callRoll(restartedUs);
    this.conclude();
    return this.engine.running;
  }

  private get members(): Machine[] {
    return this.nodes.filter((node) => !this.isRemoved(node));
  }

  private isRemoved(node: Machine): boolean {
    return this.states?.isRemoved(node) === true || this.clients?.mayHaveRemoved(node) === true;
  }

  private demandWrite(site: string): void {
    const { clients } = this;
    if (clients === undefined) return;
    const sinceUs = this.engine.world.nowUs;
    clients.isWorking = true;
    clients.pace.calm();
    if (!this.wait(() => (clients.writes.at(-1)?.callUs ?? -1) >= sinceUs))
      this.stall(site, { waitedUs: this.engine.subject.restUsMax, last: clients.lastError });
  }

  private rest(): void {
    const { clients } = this;
    if (clients === undefined) return;
    clients.isWorking = false;
    this.wait(() => clients.isIdle);
    if (this.engine.running) clients.check();
  }

  private converge(): void {
    const { states } = this;
    if (states === undefined) return;
    const { committed } = states;
    const pending = (): string =>
      states.disagreement(
        this.nodes.filter(({ id }) => !this.isExcused(id)),
        committed,
      );
    if (!this.wait(() => pending() === '')) this.stall(READY.converge, { pending: pending() });
  }

  private readBack(): void {
    const { clients, engine } = this;
    if (clients === undefined || !engine.running) return;
    const { restUsMax } = engine.subject;
    clients.readAll(engine.world.nowUs + restUsMax, ({ id }) => this.isExcused(id), this.run.definition.passive);
    if (!this.wait(() => clients.isIdle, 2 * restUsMax)) this.stall('no-final-read', { last: clients.lastError });
    else if (engine.running) clients.check();
  }

  /** Before the run ends, leases must end and watches must catch up. */
  private conclude(): void {
    const { clients, engine } = this;
    const forUs = engine.subject.restUsMax + (Object(this.run.definition.workload).leaseMs ?? 0) * MS;
    if (!engine.running || !clients?.conclude(engine.world.nowUs + forUs)) return;
    if (!this.wait(() => clients.isIdle, 2 * forUs)) this.stall('no-final-read', { last: clients.lastError });
    if (engine.running) clients.check(true);
  }

  private callRoll(sinceUs: Us): void {
    const { clients, engine, evidence } = this;
    if (clients === undefined || this.mayBeUnavailable) return;
    const nodes = this.nodes.filter(({ id }) => !this.isExcused(id) && !engine.subject.isSpare?.(id));
    const checked = clients.history.length;
    const missing = new RollCall(this.run, clients, this.states).missing(nodes, sinceUs);
    if (missing !== undefined) {
      const printed = lastErrorIn(evidence.logs(evidence.machine(missing['on']!).id));
      this.stall('node-does-not-answer', { ...missing, ...(printed && { printed }) });
    } else if (engine.running && clients.history.length > checked) clients.check();
  }

  /** Wrong data is the graver finding, so it is looked for first. */
  private stall(site: string, args: Record<string, number | string>): void {
    if (this.engine.running) this.clients?.check();
    if (this.engine.running && !this.mayBeUnavailable)
      this.engine.report('INV-RECOVERS', site, {
        ...args,
        ...(!('on' in args) && commonErrorOf(this.evidence, this.nodes)),
      });
  }

  /** Returns false if the time is over while the run goes on. */
  private wait(isOver: () => boolean, forUs: Us = this.engine.subject.restUsMax): boolean {
    this.run.waitFor(isOver, this.engine.world.nowUs + forUs);
    return !this.engine.running || isOver();
  }
}
