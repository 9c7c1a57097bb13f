/** What the steps of one round work with: its levels, the nodes, its faults and its waits. */

import type { Engine } from '../../engine/engine.ts';
import { avoids } from '../../plan/avoided.ts';
import { SWEEP } from '../../plan/crash-points.ts';
import type { WalkParams } from '../../plan/member-walk.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { Reaction } from '../../plan/rare-steps.ts';
import { type Dimension, type Excess, innerLabel, type Levels, type SleptEvent } from '../../plan/rounds.ts';
import type { Message } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Resolved } from '../../system/definition/defaults.ts';
import { allowedBy, traitsOf } from '../../system/faults/traits.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Cluster } from '../run/cluster.ts';
import { CUT, KILL, POWER_LOSS } from './levels.ts';
import type { Timings } from './timings.ts';

/** Code that lets simulated time pass wherever it yields. It runs between the events of hosts. */
export type Waiting<Result = void> = Generator<void, Result, void>;

export interface RoundParams extends Levels, WalkParams {
  /** The kind of fault for `away`, and the name of the action for `action`. If one is empty, the seed chooses it. */
  readonly awayFault: string;
  readonly actionName: string;
  /** The name of an action that hands the leadership to its node. */
  readonly transfer: string;
  /** With an event, the node stays, and only some of its threads miss that event. */
  readonly sleepsThrough: SleptEvent | 'nothing';
  readonly excess: Excess | 'none';
  /** With a reaction, the round waits for the `nth` pass of this function or site. */
  readonly step: string;
  readonly nth: number;
  readonly reaction: Reaction | 'none';
  /** Whether the round notes the rare steps that it passes. */
  readonly survey: 'no' | 'yes';
}

export type PacketListener = (event: 'sent' | 'delivered', from: number, to: number, message: Message) => void;

const BOOT_US: Us = 50 * MS;

export class Round {
  readonly label: string;
  readonly params: RoundParams;
  readonly cluster: Cluster;
  readonly engine: Engine;
  readonly definition: Resolved;
  readonly clients: WorkloadClients;
  readonly timings: Timings;
  /** The kinds of faults that it may inject. */
  readonly kinds: readonly string[];
  /** The levels that have taken effect. */
  readonly reached: Partial<Levels> = {};
  /** The nodes that it has taken away, and the client that hears no answers. */
  readonly absent = new Set<Machine>();
  readonly labels: string[] = [];
  /** Those of the faults that outlast the node's return. `end` leaves them in force. */
  readonly outlasting = new Set<string>();
  /** Those of the message points that it has chosen. A hold may outlast the step in which it began. */
  readonly messageLabels: string[] = [];
  /** They are called when it is over, also if it has been ended early. */
  readonly closers: (() => void)[] = [];
  /** Lets its code go on right after the present event. */
  readonly wake: () => void;
  onPacket: PacketListener | undefined;
  draw!: Stream;
  isOver = false;

  constructor(cluster: Cluster, { label, params }: FaultPlan, timings: Timings, wake: () => void) {
    const { engine, definition } = cluster.run;
    this.label = label;
    this.params = params as unknown as RoundParams;
    this.cluster = cluster;
    this.engine = engine;
    this.definition = definition;
    this.clients = cluster.clients!;
    this.timings = timings;
    const isWanted = (kind: string): boolean => !avoids(engine.plan, kind);
    this.kinds = allowedBy(definition.faults.filter(isWanted), engine.nemesis.own).filter(isWanted);
    this.wake = wake;
  }

  /** Each step has its own random numbers, so that shrinking one level leaves the choices of the other steps alone. */
  beginStep(name: string): void {
    this.draw = stream(this.engine.plan.seed, `${this.label} ${name}`);
  }

  reach(dimension: Dimension, hasTakenEffect = true): void {
    if (hasTakenEffect) Object.assign(this.reached, { [dimension]: this.params[dimension] });
  }

  pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length > 0 ? this.draw.pick(items) : undefined;
  }

  get nowUs(): Us {
    return this.engine.world.nowUs;
  }

  /** A leader that is away does not count. */
  get leader(): Machine | undefined {
    const node = this.engine.world.machines[this.cluster.states?.leader ?? -1];
    return node === undefined || this.absent.has(node) ? undefined : node;
  }

  /** The voters that are not away. */
  get present(): Machine[] {
    return this.cluster.members.voters.filter((node) => !this.absent.has(node));
  }

  get followers(): Machine[] {
    return this.present.filter((node) => node !== this.leader);
  }

  get hasQuorum(): boolean {
    return 2 * this.present.length > this.cluster.members.voters.length;
  }

  isNode(host: number): boolean {
    return this.cluster.nodes.some(({ id }) => id === host);
  }

  /** Returns whether it has come about in time. */
  *until(holds: () => boolean, forUs: Us): Waiting<boolean> {
    const endUs = this.nowUs + forUs;
    while (!holds() && this.nowUs < endUs) yield;
    return holds();
  }

  *sleep(forUs: Us): Waiting {
    this.engine.appoint(this.nowUs + forUs, this.wake);
    yield* this.until(() => false, forUs);
  }

  /** Returns at once if the nodes report no roles, or cannot elect anybody. */
  *awaitLeader(): Waiting {
    if (this.leader !== undefined || !this.cluster.states?.hasElected || !this.hasQuorum) return;
    const fromUs = this.nowUs;
    yield* this.until(() => this.leader !== undefined, this.timings.electionUs);
    this.timings.noteElection(this.nowUs - fromUs);
  }

  /** Returns the fault's label, also if it has found nothing to hit. */
  inject(kind: string, nodes: readonly Machine[], params: FaultPlan['params'], forUs: Us = Infinity): string {
    return this.injectBeyondLimit(kind, nodes, params, Math.min(forUs, this.timings.faultUs));
  }

  /** The same for a fault that may outlast `faultMsMax`. */
  injectBeyondLimit(kind: string, nodes: readonly Machine[], params: FaultPlan['params'], durationUs: Us): string {
    const { nemesis } = this.engine;
    const label = innerLabel(this.label, this.labels.length + 1);
    this.labels.push(label);
    if (kind !== SWEEP && !this.kinds.includes(kind)) return label;
    nemesis.inject({
      label,
      kind,
      purpose: 'inner',
      round: this.label,
      trigger: { kind: 'at', atUs: this.nowUs - nemesis.originUs },
      target: { kind: 'hosts', hosts: nodes.map(({ id }) => id) },
      durationUs,
      params,
    });
    this.engine.disturbedUs = this.nowUs;
    return label;
  }

  /** The same with the parameters that surely disturb the node. */
  injectStrong(kind: string, node: Machine): string {
    return this.inject(kind, [node], traitsOf(kind)?.strong ?? {});
  }

  hasHit(label: string): boolean {
    return this.engine.nemesis.fired.includes(label);
  }

  isInForce(label: string): boolean {
    return this.hasHit(label) && this.engine.nemesis.activeLabels.includes(label);
  }

  end(...labels: readonly string[]): void {
    for (const label of labels) if (!this.outlasting.has(label)) this.engine.mend(label);
  }

  cut(node: Machine, direction = 'both', forUs: Us = Infinity): string {
    return this.inject(CUT, [node], { shape: 'isolate-one', direction }, forUs);
  }

  /** The process starts again at once. */
  kill(node: Machine): string {
    return this.inject(KILL, [node], { cause: 'oom-kill' }, BOOT_US);
  }

  losePower(nodes: readonly Machine[], forUs: Us = 2 * BOOT_US): string {
    return this.inject(POWER_LOSS, nodes, { outageUs: Math.min(forUs, this.timings.faultUs), bootUs: BOOT_US }, 0);
  }

  /** Lets the node pass about `skip` different crash points, and hits one of the next `within`. */
  armCrashPoint(node: Machine, within: number, skip = 0): string {
    return this.inject(SWEEP, [node], { within, skip }, 0);
  }
}
