import type { Engine } from '../../../engine/engine.ts';
import type { Observer } from '../../../engine/system.ts';
import type { Budget } from '../../../faults/budget.ts';
import type { Nemesis } from '../../../faults/nemesis.ts';
import type { OpenFacts } from '../../../plan/finding-facts.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { Finding } from '../../../plan/result.ts';
import { EVENT } from '../../../sim/core.ts';
import type { Decisions } from '../../../sim/decisions.ts';
import type { StopCause } from '../../../sim/host/journal.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { MemoryBudget } from '../../../sim/memory.ts';
import { markErrorsOf } from '../../../sim/own-errors.ts';
import type { Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import type { Prepare } from '../../storage/prepare.ts';
import type { VsrMessage } from '../../vsr/message.ts';
import type { ReplicaObservation } from '../../vsr/observe.ts';
import type { Checks } from '../../vsr/properties/always-on.ts';
import { membershipEntry } from '../../vsr/properties/membership/membership-entry.ts';
import type { GroundTruth, Property, Report } from '../../vsr/properties/property.ts';
import { PropertySet } from '../../vsr/properties/set.ts';
import type { Rules } from '../../vsr/rules.ts';
import { KimberliteCluster } from '../cluster.ts';
import type { KimberliteFleet } from '../fleet/fleet.ts';
import { firstVoterCount } from '../hosts.ts';
import { takeForcedLeader } from '../judges/lineage.ts';
import { KimberliteMaintenance } from '../random/maintenance.ts';
import { Coverage } from './coverage.ts';
import { groundTruth } from './ground-truth.ts';
import { narrator } from './screen.ts';

/** What a run is made of besides its plan. */
export interface SimulationOptions {
  readonly recording: boolean;
  /** Records chance decisions, or decides them by a list (R26). */
  readonly decisions?: Decisions | null;
  readonly logging: boolean;
  readonly rules: Rules;
  /** Builds the properties that judge this run. */
  readonly checks: (truth: GroundTruth, report: Report, simulation: Simulation) => Checks;
  /** Collects the features of {@link Coverage}. */
  readonly coverage?: boolean;
  readonly observer?: Observer | null;
}

const FIELDS = 8;

/** A run of the cluster in the making: its world with the properties that judge it, driven by an {@link Engine}. */
export abstract class Simulation {
  readonly engine: Engine;
  readonly cluster: KimberliteCluster;
  readonly world: World;
  abstract readonly restUsMax: Us;
  /** Tells the properties what happens. */
  readonly heard: PropertySet;
  readonly checks: Checks;
  readonly truth: GroundTruth;
  /** null in runs that nobody asked it of. */
  readonly coverage: Coverage | null;
  /** A violation was injected into this host: its own assertion is expected (R15). */
  injectedViolations: Set<number>;
  /** Members of the present configuration: all replicas until a leader is forced. Others need not converge. */
  members: readonly number[];
  /** Hosts without a vote (`mustRecover`): when the life began in which each lost it. */
  readonly voteLostUs: Map<number, Us>;
  /** By host: the last change of its state while it had its vote. */
  readonly votedUs: Us[] = [];
  /** Replicas whose present life the run has made to stop by its own assertion. */
  readonly assertionsDue: Set<number>;
  /** The fleet as operators meet it, for faults of what stands around the servers; null in random runs. */
  fleet: KimberliteFleet | null;
  /** The operator of a random plan; null in scenarios. */
  readonly maintenance: KimberliteMaintenance | null;
  /** The newest release that was active on a replica when it stopped. Logs hold its entries after all have restarted. */
  stoppedRelease = 0;
  private readonly samples: Float64Array;

  constructor(engine: Engine, options: SimulationOptions) {
    const { plan } = engine;
    this.engine = engine;
    this.injectedViolations = new Set();
    this.voteLostUs = new Map();
    this.assertionsDue = new Set();
    this.fleet = null;
    this.coverage = options.coverage === true ? new Coverage(plan.cluster.replicaCount) : null;
    const relay = new Relay();
    this.cluster = new KimberliteCluster(plan, options.rules, relay, relay, options);
    const world = this.cluster.world;
    this.world = world;
    this.members = this.cluster.replicaHosts.slice(0, firstVoterCount(plan.cluster));
    this.maintenance =
      plan.variant === 'swarm'
        ? new KimberliteMaintenance(this.cluster, () => this.members, {
            onForced: (forced) => takeForcedLeader(this, forced),
            onIgnored: (replica) => this.report('INV-MEMBERSHIP', 'change-not-logged', { replica }),
            repeat: engine.repeat.bind(engine),
          })
        : null;
    this.truth = groundTruth(this.cluster);
    this.checks = options.checks(this.truth, (property, site, args) => this.report(property, site, args), this);
    this.heard = new PropertySet([
      ...this.checks.properties,
      ...(options.recording ? [narrator(engine)] : []),
      ...observers(options.observer ?? null, this.truth),
    ]);
    this.cluster.onProjection = this.heard.onProjection.bind(this.heard);
    this.cluster.steps = this.checks.steps ?? null;
    relay.simulation = this;
    relay.set = this.heard;
    this.samples = new Float64Array(this.cluster.serverHosts.length * FIELDS).fill(-1);
    world.network.taps.push({
      onSend: (from, to, message) => {
        if (this.injectedViolations.size > 0 && this.injectedViolations.has(from)) {
          this.report('INV-NO-CORRUPT-SERVE', 'sent-after-memory-corruption', { replica: from, kind: message.kind });
        }
        this.heard.onSend(from, to, message as VsrMessage);
      },
      onDeliver: (from, to, message) => this.heard.onDeliver(from, to, message),
    });
    world.afterEvent = (host) => {
      if (host < 0 || host >= this.cluster.serverHosts.length) return;
      if (this.injectedViolations.size > 0) this.judgeInjected(host);
      this.sample(host);
    };
  }

  // ---- What the engine tells a system ----

  onMark(mark: string, host: number): void {
    this.coverage?.reaches(mark, host);
  }

  onStart(machine: Machine): void {
    if (machine.id >= this.cluster.serverHosts.length) return;
    this.samples.fill(-1, machine.id * FIELDS, (machine.id + 1) * FIELDS);
    this.heard.onStart(machine.id, machine.incarnation);
  }

  onStop(machine: Machine, cause: StopCause, isOwn: boolean): void {
    if (machine.id >= this.cluster.serverHosts.length) return;
    const release = this.cluster.nodes[machine.id]?.machine.activeRelease ?? 0;
    this.stoppedRelease = Math.max(this.stoppedRelease, release);
    this.heard.onStop(machine.id, machine.incarnation, isOwn ? 'own-exit' : cause);
    this.injectedViolations.delete(machine.id);
    this.assertionsDue.delete(machine.id);
    if (machine.id < this.plan.cluster.replicaCount) this.coverage?.stops(machine.id);
  }

  // ---- What those who judge a run ask of its engine ----

  get plan(): RunPlan {
    return this.engine.plan;
  }

  get nemesis(): Nemesis {
    return this.engine.nemesis;
  }

  get budget(): Budget {
    return this.engine.budget;
  }

  get memory(): MemoryBudget {
    return this.engine.memory;
  }

  get findings(): readonly Finding[] {
    return this.engine.findings;
  }

  get failed(): boolean {
    return this.engine.failed;
  }

  get exhausted(): Engine['exhausted'] {
    return this.engine.exhausted;
  }

  get acknowledged(): number {
    return this.engine.acknowledged;
  }

  mend(label: string): boolean {
    return this.engine.mend(label);
  }

  advance(untilUs: Us): boolean {
    return this.engine.advance(untilUs);
  }

  advanceUntil(done: () => boolean, sliceUs: Us, untilUs: Us): boolean {
    return this.engine.advanceUntil(done, sliceUs, untilUs);
  }

  // ---- What is this system's own ----

  /** Enters a finding; the loop ends after the present event unless findings are only recorded. */
  report(property: string, site: string, args: OpenFacts): void {
    if (property === 'INV-COMMIT-LE-OP' && this.injectedViolations.has(args.replica ?? -1)) {
      // The checker sees what was injected (R15); what must hold is that the replica's own assertion stops it.
      this.cluster.world.mark('injected-violation-seen', args.replica!);
      return;
    }
    this.engine.report(property, site, args);
  }

  /** A replica whose memory was corrupted has handled an event and runs on: its own assertion did not stop it (R15). */
  private judgeInjected(host: number): void {
    if (!this.injectedViolations.has(host) || this.cluster.world.queue.kind === EVENT.start) return;
    this.injectedViolations.delete(host);
    this.report('INV-COMMIT-LE-OP', 'not-stopped-by-own-assertion', { replica: host });
  }

  /** An applied entry has changed the membership: from a stable one on its voters are who must converge. */
  reconfigured(replica: number, epoch: number): void {
    if (epoch < (this.cluster.observation(replica)?.epoch ?? 0)) return;
    const { voters } = this.checks;
    const newest = voters.newest(voters.lineage(epoch, replica));
    if (newest?.phase === 'stable') this.members = newest.voters;
  }

  /** Shows a replica to the properties when one of the fields that they watch has changed. */
  sample(host: number): void {
    const now = this.cluster.observation(host);
    if (now === null) return;
    const samples = this.samples;
    const at = host * FIELDS;
    const status = now.status === 'normal' ? 1 : now.status === 'view-change' ? 2 : 3;
    if (
      samples[at] === now.view &&
      samples[at + 1] === now.logView &&
      samples[at + 2] === now.op &&
      samples[at + 3] === now.commit &&
      samples[at + 4] === now.commitMax &&
      samples[at + 5] === status &&
      samples[at + 6] === (now.mustRecover ? 1 : 0)
    ) {
      if (this.coverage !== null) this.cover(host, false);
      return;
    }
    if (!now.mustRecover) {
      this.voteLostUs.delete(host);
      this.votedUs[host] = this.world.nowUs;
    } else if (!this.voteLostUs.has(host))
      this.voteLostUs.set(host, this.cluster.world.machines[host]?.startedUs ?? -1);
    samples[at] = now.view;
    samples[at + 1] = now.logView;
    samples[at + 2] = now.op;
    samples[at + 3] = now.commit;
    samples[at + 4] = now.commitMax;
    samples[at + 5] = status;
    samples[at + 6] = now.mustRecover ? 1 : 0;
    if (this.coverage !== null) this.cover(host, true);
    this.heard.onState(now as ReplicaObservation);
  }

  private cover(host: number, moved: boolean): void {
    if (host >= this.plan.cluster.replicaCount) return;
    const replica = this.cluster.nodes[host]?.vsr.replica;
    if (replica !== undefined) this.coverage?.sees(replica, moved);
  }
}

function observers(observer: Observer | null, truth: GroundTruth): readonly Property[] {
  if (observer === null) return [];
  return [typeof observer === 'function' ? observer(truth) : observer];
}

/** What replicas and clients announce goes to the properties, which exist only after the cluster does. */
class Relay {
  simulation: Simulation | null = null;
  set: PropertySet | null = null;

  onApply(replica: number, incarnation: number, prepare: Prepare, hash0: number, hash1: number, reply: number): void {
    this.set?.onApply(replica, incarnation, prepare, hash0, hash1, reply);
    if (membershipEntry(prepare) !== null) this.simulation?.reconfigured(replica, prepare.epoch);
  }

  onInstall(...args: Parameters<PropertySet['onInstall']>): void {
    this.set?.onInstall(...args);
  }

  onCheckpoint(...args: Parameters<PropertySet['onCheckpoint']>): void {
    this.set?.onCheckpoint(...args);
  }

  onInvoke(client: number, session: number, request: number, operation: number, key: number, value: number): void {
    this.simulation?.engine.invokes();
    this.set?.onInvoke(client, session, request, operation, key, value);
  }

  onReturn(client: number, session: number, request: number, length: number, chain0: number, chain1: number): void {
    this.simulation?.engine.returns(client);
    this.set?.onReturn(client, session, request, length, chain0, chain1);
  }

  onEvicted(...args: Parameters<PropertySet['onEvicted']>): void {
    this.set?.onEvicted(...args);
  }

  onUnknown(...args: Parameters<PropertySet['onUnknown']>): void {
    this.set?.onUnknown(...args);
  }
}

markErrorsOf(Relay, ['onApply', 'onInstall', 'onCheckpoint', 'onInvoke', 'onReturn', 'onEvicted', 'onUnknown']);
