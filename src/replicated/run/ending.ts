/**
 * The last checks of a cluster's run. A correct history proves little by itself: a member may have lost data or stopped
 * following, while its peers gave all the answers. So each member must show its own state and data. That happens after
 * the faults (`afterFaults`), and again after all nodes have lost power (`afterRestart`), when only durable data is
 * left. src/system/run/phases.ts decides when.
 *
 * The cluster must first accept a write. `checkEverything` then lists the checks of each member: its data, dump, state,
 * leases, watch, process and list of voters, as far as the config has them. After the restart, keys are also read
 * before that write, because a put would hide a lost one. A member may lag, so a check is repeated until its time is
 * over. Then each kind of write must work again (write-checks.ts). The checks between faults use some of the same checks (`catchUp`, `compareDumps`).
 *
 * These rules always hold:
 *   - Each check of a member ends as proved, as exempt because of a named fact, or as the failure of the run. The facts
 *     are listed in src/plan/read-back.ts, and the result names the members whose data was not read back.
 *   - Until some node has returned all data, the data may be gone. Only a damaged quorum then exempts a member from
 *     showing it.
 *   - An answer proves something only about the node that gave it. A client library may turn to another node, so the
 *     packets decide who has answered (wire.ts).
 *   - An answer that lacks data counts as final only when the time is over. The checker of the history then names the
 *     loss.
 *   - The checks are made in their order, so the first that fails names the finding.
 *
 * Read check.ts for what a check is, and final-checks.ts for the loop that repeats it. The checks themselves are in
 * data-check.ts, member-checks.ts and voters-check.ts. reader.ts sends their requests. last-states.ts follows them, and
 * ends the lags that the invariants of the states allow during a run.
 */

import { allows } from '../../engine/histories/workloads/allowances.ts';
import { isOk, only } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { latestMs } from '../../engine/histories/workloads/overdue.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { plantedIn } from '../../plan/planted.ts';
import { EXCUSES } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { READY } from '../../system/definition/cluster.ts';
import { firstSettings } from '../../system/definition/settings.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { type Check, markFinal, type Open } from '../checks/check.ts';
import type { CheckContext, Nodes } from '../checks/context.ts';
import { DataCheck } from '../checks/data.ts';
import { dumpCheck, leaseCheck, placeChecks, processCheck, stateCheck, watchCheck } from '../checks/dumps.ts';
import { LastStates } from '../checks/last-states.ts';
import type { Slowdown } from '../checks/slowdown.ts';
import { votersCheck } from '../checks/voters.ts';
import { writeChecks } from '../checks/writes.ts';
import { SETTLE_US } from '../clients/calm-answers.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { Reader } from '../clients/reader.ts';
import { ServingPattern } from '../clients/serving-pattern.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';
import type { Claims } from './claims.ts';
import type { Demands } from './demands.ts';
import { FinalChecks } from './final-checks.ts';

/** The time in which a change of members that was under way takes effect, and shows in the states. */
const CHANGE_US = 2 * SECOND;
/** The time that a node which may have been removed gets to show that it still follows the leader. */
const FOLLOW_US = 5 * SECOND;
/** An addition may begin with a removal, and with a wait for the wiped node. */
const ACTION_TIMEOUTS = 3;
/** So many messages are added to a queue before its dumps. */
const BACKLOG = 10;
const TRIES_MAX = 8;

interface Ended extends Nodes {
  readonly clients: WorkloadClients | undefined;
  readonly claims: Claims;
  readonly demands: Demands;
  readonly slowdown: Slowdown | undefined;
  readonly hasDamage: boolean;
}

const untilHit = (check: Check, isHit: () => boolean): Check => ({
  ...check,
  isMet: () => isHit() || check.isMet?.() === true,
  attempt: (open, isLast) => (isHit() ? new Map(open.map((node) => [node, 'proved'])) : check.attempt(open, isLast)),
});

/** The end of a cluster's run: the checks of its members after the faults, and again after the last restart. */
export class Ending {
  private readonly run: ClusterRun;
  private readonly cluster: Ended;
  private lasting: Omit<CheckContext, 'sinceUs'> | undefined;

  constructor(run: ClusterRun, cluster: Ended) {
    this.run = run;
    this.cluster = cluster;
  }

  get followersTake(): string[] | undefined {
    return this.lasting && [...this.lasting.pattern.followersTake];
  }

  get votersAgree(): boolean {
    return this.voterChecks().every((check) => check.isMet!());
  }

  /** Demands a write, and that all members have it. A hit at a crash point calls the demand off. */
  catchUp(isHit: () => boolean): void {
    const { clients, demands } = this.cluster;
    clients?.script.keepOldData?.('all');
    demands.write('no-progress', isHit);
    // An action that is under way may change the members.
    demands.wait(() => isHit() || !clients?.isActing);
    this.runChecks([...this.stateChecks(), ...this.voterChecks()].map((check) => untilHit(check, isHit)));
  }

  /** Checks the history so far, and demands equal dumps, while further faults are still to come. */
  compareDumps(isHit: () => boolean): void {
    const { clients, demands, members } = this.cluster;
    demands.rest();
    // A change of members may still take effect, and leave a node with older data.
    if (members.unsettled.length > 0) return;
    const from = clients!.history.length;
    const dumps = this.dumpChecks(this.newContext()!);
    // A node that only lags must not be reported as having other data.
    if (dumps.length > 0) this.runChecks([...this.stateChecks(), ...dumps].map((check) => untilHit(check, isHit)));
    // Later dumps must not be compared with these.
    if (this.run.engine.running) for (const attempt of clients!.history.slice(from)) attempt.isFinal = false;
  }

  afterFaults(): void {
    const { engine, definition } = this.run;
    const { clients, states, demands, members } = this.cluster;
    const context = this.newContext();
    clients?.onFaultsOver();
    this.write();
    if (engine.plan.faults.length === 0 && !demands.wait(() => states?.unseen === undefined)) states?.requireSeen();
    this.converge();
    this.awaitClaims();
    // A follower may hear only with the next write that a change of the members is committed.
    if (!this.votersAgree) this.write();
    if (context === undefined) {
      this.runChecks(this.voterChecks());
      this.checkLastStates();
      return;
    }
    if (!this.cluster.hasDamage) this.cluster.slowdown?.check();
    if (engine.plan.isBaseline) this.abandon(context);
    const trustedFromUs = engine.nemesis.firstFiredUs < 0 && engine.plan.operator === null ? 0 : context.sinceUs;
    this.checkEverything(context, new DataCheck(context), trustedFromUs, definition.finalRestart === false);
    if (definition.finalRestart === false) return;
    members.freeze(states?.has('commit_number') === true);
    if (engine.running) factsIn(engine.world).flags.add('hasLastRestart');
  }

  afterRestart(): void {
    const context = this.newContext();
    if (context === undefined) {
      this.lastStates()?.check();
      return;
    }
    const { hasData, showsDataLate } = kindOf(this.run.definition.workload!);
    // A put would hide a lost one. A log, though, may show its old entries only when it has committed a new one.
    const reads = hasData ? [new DataCheck(context, { isPreliminary: true })] : [];
    const early = this.runChecks(showsDataLate ? [] : [...reads, ...this.dumpChecks(context)]);
    if (showsDataLate && plantedIn(this.run.engine.plan) === 'old-disks') this.readUnchecked(context);
    this.write();
    const isBrief = (node: Machine): boolean => early.outcomeOf('data', node) === 'proved';
    this.checkEverything(context, new DataCheck(context, { isBrief }), context.sinceUs, true);
    this.awaitClaims();
  }

  /** Demands that the states of all members agree. */
  converge(): void {
    this.runChecks(this.stateChecks());
  }

  private awaitClaims(): void {
    const { claims, demands } = this.cluster;
    claims.reopen();
    if (!demands.wait(() => claims.awaited() === undefined)) demands.stall(claims.awaited()!, { holds: 'never' });
  }

  /** On old disks the answer to a write can fail the run before any read has shown where the adapter gets its data. */
  private readUnchecked({ reader }: CheckContext): void {
    const { demands, members } = this.cluster;
    demands.write('no-progress');
    for (const node of members.serving)
      if (this.run.engine.running) reader.perform(reader.on(node, reader.clients.script.readAll!(false)));
  }

  private checkEverything(context: CheckContext, data: Check, trustedFromUs: Us, isLast: boolean): void {
    const { engine } = this.run;
    const { excuses } = this.run.evidence;
    const { clients } = context.reader;
    const { watchers, script } = clients;
    watchers?.replayAll();
    const results = this.runChecks([
      ...this.dumpsOfBacklog(context),
      data,
      ...this.dumpChecks(context),
      ...this.stateChecks(),
      ...(isLast && script.leaseMs !== undefined ? [leaseCheck(context, script.leaseMs)] : []),
      ...(watchers === undefined ? [] : [watchCheck(context, watchers, trustedFromUs)]),
      processCheck(context),
      ...this.voterChecks(),
      ...placeChecks(context),
    ]);
    clients.check(isLast);
    this.checkLastStates();
    this.checkWrites(context, isLast);
    if (!isLast || !engine.running) return;
    const readBack = results.readBack(data.nodes);
    const facts = factsIn(engine.world);
    facts.note('readBack', { proved: readBack.proved, members: readBack.members });
    for (const { node, item, excuse } of readBack.excused) {
      facts.note('unproved', { item, excuse, node });
      const scope = excuses.waited([engine.world.machine(node)!.id], engine.world.nowUs - context.sinceUs);
      const cover = { ...scope, evidence: `${node} ${EXCUSES[excuse]}` };
      excuses.coverOf({ ...scope, finding: `${node} has not proved its ${item}` }, [cover]);
    }
  }

  /** The check of the data empties a queue, so the copies are compared before it too, when they certainly hold something. */
  private dumpsOfBacklog(context: CheckContext): Check[] {
    const { engine, definition } = this.run;
    const { clients } = context.reader;
    if (!definition.workload!.dump || !kindOf(definition.workload!).readsConsume) return [];
    for (let count = 0; count < BACKLOG && engine.running; count++)
      context.reader.perform(clients.script.write(clients.first.draw));
    return this.dumpChecks(context);
  }

  /** Under faults, a client seldom walks away at a time that is calm for long enough to measure the timer that frees what it held. */
  private abandon({ reader }: CheckContext): void {
    const { engine, definition } = this.run;
    const { clients } = reader;
    const { script, history } = clients;
    const { heldMs = 0 } = kindOf(definition.workload!);
    if (script.abandon === undefined || allows(definition.workload!, 'lock expires late')) return;
    if (!engine.running || latestMs(heldMs) * MS > engine.subject.restUsMax) return;
    if (history.findLast(isOk)?.calmSinceUs === undefined)
      engine.advance(engine.world.nowUs + SETTLE_US + AFTERMATH_US);
    // A lock may be taken at first, a queue may return nothing, and a node may refuse.
    for (let tries = 0; tries < TRIES_MAX && engine.running; tries++) {
      const first = reader.perform(script.abandon());
      if (first?.outcome === 'ok' && first.output !== false && first.output !== null) break;
      if (first?.output === false) engine.advance(engine.world.nowUs + heldMs * MS);
    }
    clients.check();
  }

  /** A write may hide a loss, so these follow the other checks. Each member must then show that it has got them. */
  private checkWrites(context: CheckContext, isLast: boolean): void {
    const { clients } = context.reader;
    const from = clients.history.length;
    this.runChecks(writeChecks(context, isLast));
    if (clients.history.length === from) return;
    const reads = clients.script.readAll === undefined ? [] : [new DataCheck(context, { isBrief: () => true })];
    const { leaseMs } = clients.script;
    const leases = isLast && leaseMs !== undefined ? [leaseCheck(context, leaseMs)] : [];
    this.runChecks([...reads, ...leases, ...this.dumpChecks(context), ...this.stateChecks()]);
    clients.check(isLast);
  }

  /** This comes late, so that a node which also serves wrong data fails by that graver finding. */
  private checkLastStates(): void {
    const last = this.lastStates();
    last?.awaitReadings();
    this.converge();
    last?.check();
  }

  private lastStates(): LastStates | undefined {
    const { run, cluster } = this;
    return cluster.states && new LastStates(run, cluster, cluster.states);
  }

  private runChecks(checks: readonly Check[]): FinalChecks {
    const { cluster } = this;
    const fail = ({ site, args, lacking = [] }: Open): void => {
      markFinal(lacking);
      if (lacking.length > 0) cluster.clients!.check(true);
      cluster.demands.stall(site, args);
    };
    return new FinalChecks(this.run, { excuseOf: (node) => cluster.excuseOf(node), fail }, checks).runAll();
  }

  private stateChecks(): Check[] {
    const { cluster } = this;
    return cluster.states === undefined ? [] : [stateCheck(cluster, cluster.states)];
  }

  private voterChecks(): Check[] {
    const { states } = this.cluster;
    const isOff = this.run.definition.properties?.[READY.voters] === false;
    return states === undefined || isOff ? [] : [votersCheck(this.cluster, states)];
  }

  private dumpChecks(context: CheckContext): Check[] {
    return this.run.definition.workload!.dump ? [dumpCheck(context)] : [];
  }

  /** Demands a write and lets the clients rest. A node that may have been removed is a member if it gets a further write. */
  private write(): void {
    const { engine } = this.run;
    const { demands, members, states } = this.cluster;
    demands.write('no-progress');
    demands.rest();
    this.awaitActions();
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

  /** An action has a longer timeout than most systems, and the members are not checked against it while it is under way. */
  private awaitActions(): void {
    const { clients, demands, members } = this.cluster;
    const { excuses } = this.run.evidence;
    if (clients === undefined || demands.wait(() => !clients.isActing, ACTION_TIMEOUTS * clients.actionMs * MS)) return;
    const scope = excuses.waited(members.quorumGroup.map(({ id }) => id));
    const cover = { ...scope, evidence: 'it may change the members', doubt: 'who the members are' };
    excuses.coverOf({ ...scope, finding: 'an action was still under way in the last checks' }, [cover]);
  }

  private newContext(): CheckContext | undefined {
    const { run, cluster } = this;
    const { clients, demands } = cluster;
    if (clients === undefined) return undefined;
    const onStuck = (): void => demands.stall('no-final-read', { last: clients.lastError });
    this.lasting ??= { run, cluster, reader: new Reader(run, clients, onStuck), pattern: this.patternSoFar(clients) };
    return { ...this.lasting, sinceUs: run.engine.world.nowUs };
  }

  private patternSoFar({ history }: WorkloadClients): ServingPattern {
    const { world, nemesis, plan } = this.run.engine;
    const { members } = this.cluster;
    // The steps with which an operator prepares an incident may move the leader about.
    const isPrepared = plan.operator?.steps.some(({ phase }) => phase === 'prepare') === true;
    const untilUs = isPrepared ? 0 : nemesis.firstFiredUs < 0 ? world.nowUs : nemesis.firstFiredUs;
    const voters = members.serving.filter((node) => !members.isLearner(node) && !members.isPassive(node));
    const onVoters = history.filter(({ node }) => voters.some(({ name }) => name === node));
    const calm = onVoters.filter(({ callUs, returnUs }) => (returnUs ?? callUs) < untilUs);
    const pattern = new ServingPattern(calm, onVoters);
    // Another setting may turn off that followers pass writes on.
    const isAlike = Object.entries(firstSettings(this.run.definition)).every(
      ([name, first]) => (plan.settings?.[name] ?? first) === first,
    );
    if (isAlike) for (const kind of this.run.learned?.followersTake ?? []) pattern.followersTake.add(kind);
    const served = new Set(
      only(history, 'get', 'read', 'list', 'transact', 'query', 'receive')
        .filter(isOk)
        .map(({ node }) => node),
    );
    for (const node of members.serving)
      if (members.isLearner(node) && !members.hasVoted(node) && served.has(node.name))
        pattern.servingNonVoters.add(node);
    return pattern;
  }
}
