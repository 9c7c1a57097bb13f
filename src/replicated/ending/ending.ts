import { isOk, only } from '../../engine/histories/workloads/attempt.ts';
import { plantedIn } from '../../plan/planted.ts';
import { marksOfReadBack } from '../../plan/read-back.ts';
import { LAST_RESTARTS } from '../../plan/work-marks.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Claims } from '../claims.ts';
import type { WorkloadClients } from '../clients.ts';
import type { Demands } from '../demands.ts';
import { DataDuty } from './data-duty.ts';
import { Debts } from './debts.ts';
import { dumpDuty, leaseDuty, processDuty, stateDuty, watchDuty } from './duties.ts';
import { type Duty, markFinal, type Open } from './duty.ts';
import { Habits } from './habits.ts';
import { Reader } from './reader.ts';
import type { Nodes, Scene } from './scene.ts';
import type { Slowdown } from './slowdown.ts';
import { votersDuty } from './voters-duty.ts';

/** The time in which a change of members that was under way takes effect, and shows in the states. */
const CHANGE_US = 2 * SECOND;
/** The time that a node which may have been removed gets to show that it still follows the leader. */
const FOLLOW_US = 5 * SECOND;

interface Ended extends Nodes {
  readonly clients: WorkloadClients | undefined;
  readonly claims: Claims;
  readonly demands: Demands;
  readonly slowdown: Slowdown | undefined;
  readonly hasDamage: boolean;
}

const untilHit = (duty: Duty, isHit: () => boolean): Duty => ({
  ...duty,
  isMet: () => isHit() || duty.isMet?.() === true,
  attempt: (open, isLast) => (isHit() ? new Map(open.map((node) => [node, 'proved'])) : duty.attempt(open, isLast)),
});

/** The end of a cluster's run: what its members owe after the faults, and again after the last restart. */
export class Ending {
  private readonly run: ClusterRun;
  private readonly cluster: Ended;
  private lasting: Omit<Scene, 'sinceUs'> | undefined;

  constructor(run: ClusterRun, cluster: Ended) {
    this.run = run;
    this.cluster = cluster;
  }

  /** Demands a write, and that all members have it. A hit at a crash point calls the demand off. */
  catchUp(isHit: () => boolean): void {
    const { clients, demands } = this.cluster;
    clients?.script.keepOldData?.('all');
    demands.write('no-progress', isHit);
    // An action that is under way may change the members.
    demands.wait(() => isHit() || !clients?.isActing);
    this.collect([...this.stateDuties(), ...this.voterDuties()].map((duty) => untilHit(duty, isHit)));
  }

  /** Checks the history so far, and demands equal dumps, while further faults are still to come. */
  compareDumps(isHit: () => boolean): void {
    const { clients, demands, members } = this.cluster;
    demands.rest();
    // A change of members may still take effect, and leave a node with older data.
    if (members.unsettled.length > 0) return;
    const from = clients!.history.length;
    const dumps = this.dumpDuties(this.beginScene()!);
    // A node that only lags must not be reported as having other data.
    if (dumps.length > 0) this.collect([...this.stateDuties(), ...dumps].map((duty) => untilHit(duty, isHit)));
    // Later dumps must not be compared with these.
    if (this.run.engine.running) for (const attempt of clients!.history.slice(from)) attempt.isFinal = false;
  }

  afterFaults(): void {
    const { engine, definition } = this.run;
    const { clients, states, claims, demands, members } = this.cluster;
    const scene = this.beginScene();
    clients?.onFaultsOver();
    this.write();
    if (engine.plan.faults.length === 0 && !demands.wait(() => states?.unseen === undefined)) states?.requireSeen();
    this.converge();
    if (!demands.wait(() => claims.awaited() === undefined)) demands.stall(claims.awaited()!, { holds: 'never' });
    // A follower may hear only with the next write that a change of the members is committed.
    if (!this.voterDuties().every((duty) => duty.isMet!())) this.write();
    if (scene === undefined) {
      this.collect(this.voterDuties());
      return;
    }
    if (!this.cluster.hasDamage) this.cluster.slowdown?.check();
    const trustedFromUs = engine.nemesis.firstFiredUs < 0 && engine.plan.operator === null ? 0 : scene.sinceUs;
    this.collectAll(scene, new DataDuty(scene), trustedFromUs, definition.finalRestart === false);
    if (definition.finalRestart === false) return;
    members.freeze(states?.has('commit_number') === true);
    if (engine.running) engine.world.marks.set(LAST_RESTARTS, 1);
  }

  afterRestart(): void {
    const scene = this.beginScene();
    if (scene === undefined) return;
    const { kind } = this.run.definition.workload!;
    // A put would hide a lost one. A log, though, may show its old entries only when it has committed a new one.
    const onlyGrows = kind === 'log' || kind === 'set';
    const reads = kind === 'lock' ? [] : [new DataDuty(scene, { isPreliminary: true })];
    const early = this.collect(onlyGrows ? [] : [...reads, ...this.dumpDuties(scene)]);
    if (onlyGrows && plantedIn(this.run.engine.plan) === 'old-disks') this.readUnchecked(scene);
    this.write();
    const isBrief = (node: Machine): boolean => early.outcomeOf('data', node) === 'proved';
    this.collectAll(scene, new DataDuty(scene, { isBrief }), scene.sinceUs, true);
  }

  /** Demands that the states of all members agree. */
  converge(): void {
    this.collect(this.stateDuties());
  }

  /** On old disks the answer to a write can fail the run before any read has shown where the adapter gets its data. */
  private readUnchecked({ reader }: Scene): void {
    const { demands, members } = this.cluster;
    demands.write('no-progress');
    for (const node of members.serving)
      if (this.run.engine.running) reader.perform(reader.on(node, reader.clients.script.readAll!(false)));
  }

  private collectAll(scene: Scene, data: Duty, trustedFromUs: Us, isLast: boolean): void {
    const { engine } = this.run;
    const { clients } = scene.reader;
    const { watchers, script } = clients;
    watchers?.replayAll();
    const debts = this.collect([
      data,
      ...this.dumpDuties(scene),
      ...this.stateDuties(),
      ...(isLast && script.leaseMs !== undefined ? [leaseDuty(scene, script.leaseMs)] : []),
      ...(watchers === undefined ? [] : [watchDuty(scene, watchers, trustedFromUs)]),
      processDuty(scene),
      ...this.voterDuties(),
    ]);
    clients.check(isLast);
    if (!isLast || !engine.running) return;
    for (const mark of marksOfReadBack(debts.readBack(data.nodes))) engine.world.marks.set(mark, 1);
  }

  private collect(duties: readonly Duty[]): Debts {
    const { cluster } = this;
    const fail = ({ site, args, lacking = [] }: Open): void => {
      markFinal(lacking);
      if (lacking.length > 0) cluster.clients!.check(true);
      cluster.demands.stall(site, args);
    };
    return new Debts(this.run, { excuseOf: (node) => cluster.excuseOf(node), fail }, duties).collect();
  }

  private stateDuties(): Duty[] {
    const { cluster } = this;
    return cluster.states === undefined ? [] : [stateDuty(cluster, cluster.states)];
  }

  private voterDuties(): Duty[] {
    const { states } = this.cluster;
    const isOff = this.run.definition.properties?.[READY.voters] === false;
    return states === undefined || isOff ? [] : [votersDuty(this.cluster, states)];
  }

  private dumpDuties(scene: Scene): Duty[] {
    return this.run.definition.workload!.dump ? [dumpDuty(scene)] : [];
  }

  /** Demands a write and lets the clients rest. A node that may have been removed is a member if it gets a further write. */
  private write(): void {
    const { engine } = this.run;
    const { demands, members, states } = this.cluster;
    demands.write('no-progress');
    demands.rest();
    if (states === undefined || members.unsettled.length === 0) return;
    this.converge();
    engine.advance(engine.world.nowUs + CHANGE_US);
    const { committed } = states;
    demands.write('no-progress');
    demands.rest();
    demands.wait(() => {
      for (const node of members.unsettled) members.settle(node, states.followsBeyond(node, committed));
      return members.unsettled.length === 0;
    }, FOLLOW_US);
  }

  private beginScene(): Scene | undefined {
    const { run, cluster } = this;
    const { clients, demands } = cluster;
    if (clients === undefined) return undefined;
    const onStuck = (): void => demands.stall('no-final-read', { last: clients.lastError });
    this.lasting ??= { run, cluster, reader: new Reader(run, clients, onStuck), habits: this.habitsSoFar(clients) };
    return { ...this.lasting, sinceUs: run.engine.world.nowUs };
  }

  private habitsSoFar({ history }: WorkloadClients): Habits {
    const { world, nemesis, plan } = this.run.engine;
    const { members } = this.cluster;
    // The steps with which an operator prepares an incident may move the leader about.
    const isPrepared = plan.operator?.steps.some(({ phase }) => phase === 'prepare') === true;
    const untilUs = isPrepared ? 0 : nemesis.firstFiredUs < 0 ? world.nowUs : nemesis.firstFiredUs;
    const voters = members.serving.filter((node) => !members.isLearner(node) && !members.isPassive(node));
    const calm = history.filter(
      ({ node, callUs, returnUs }) => (returnUs ?? callUs) < untilUs && voters.some(({ name }) => name === node),
    );
    const habits = new Habits(calm);
    const served = new Set(
      only(history, 'get', 'read', 'list', 'transact')
        .filter(isOk)
        .map(({ node }) => node),
    );
    for (const node of members.serving)
      if (members.isLearner(node) && !members.hasVoted(node) && served.has(node.name)) habits.volunteers.add(node);
    return habits;
  }
}
