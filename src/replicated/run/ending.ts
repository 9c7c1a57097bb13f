/**
 * The last checks of a cluster's run. A correct history proves little by itself: a member may have lost data or stopped
 * following, while its peers gave all the answers. So each member must show its own state and data. That happens after
 * the faults (`afterFaults`), and again after all nodes have lost power (`afterRestart`), when only durable data is
 * left. src/system/run/phases.ts decides when.
 *
 * The cluster must first accept a write. The checks of each member follow, as src/replicated/checks/table.ts lists them
 * for each moment. After the restart, keys are also read before that write, because a put would hide a lost one. A member
 * may lag, so final-checks.ts repeats a check until its time is over. The checks between faults are some of the same
 * (`catchUp`, `compareDumps`).
 *
 * These rules always hold:
 *   - Each check of a member ends as proved, as exempt because of a named fact, or as the failure of the run. The facts
 *     are listed in src/plan/read-back.ts, and the result names the members whose data was not read back.
 *   - Until some node has returned all data, the data may be gone. Only a damaged quorum then exempts a member from
 *     showing it.
 *   - An answer proves something only about the node that gave it. A client library may turn to another node, so the
 *     packets decide who has answered (src/replicated/clients/wire.ts).
 *   - An answer that lacks data counts as final only when the time is over. The checker of the history then names the
 *     loss.
 *   - The checks are made in their order, so the first that fails names the finding.
 */

import { allows } from '../../engine/histories/workloads/allowances.ts';
import { isOk, levelOf, only } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { latestMs } from '../../engine/histories/workloads/overdue.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { plantedIn } from '../../plan/planted.ts';
import { EXCUSES } from '../../plan/read-back.ts';
import { broken } from '../../sim/invariant.ts';
import { MS, SECOND } from '../../sim/time.ts';
import { firstSettings } from '../../system/definition/settings.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { NO_FINAL_READ } from '../checks/answers.ts';
import { type Attempts, type CheckMoment, markFinal, type Open } from '../checks/check.ts';
import type { CheckContext, CheckedCluster, ClientCheck, Monitor } from '../checks/context.ts';
import { CONVERGENCE } from '../checks/convergence.ts';
import { DATA } from '../checks/data.ts';
import { DUMPS } from '../checks/dumps.ts';
import { LastStates } from '../checks/last-states.ts';
import { LEASES } from '../checks/leases.ts';
import { NO_PROGRESS } from '../checks/progress.ts';
import { attemptsOf, type StateCheck } from '../checks/state-check.ts';
import { checksAt, isOfStates, isOn } from '../checks/table.ts';
import { VOTERS } from '../checks/voters.ts';
import { SETTLE_US } from '../clients/calm-answers.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { Reader } from '../clients/reader.ts';
import { ServingPattern } from '../clients/serving-pattern.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';
import type { Claims } from './claims.ts';
import { FinalChecks } from './final-checks.ts';
import { ACTION_TIMEOUTS } from './operator.ts';

/** The time in which a change of members that was under way takes effect, and shows in the states. */
const CHANGE_US = 2 * SECOND;
/** The time that a node which may have been removed gets to show that it still follows the leader. */
const FOLLOW_US = 5 * SECOND;
const TRIES_MAX = 8;

interface Ended extends CheckedCluster {
  readonly claims: Claims;
  readonly monitors: readonly Monitor[];
}

type MemberCheck = StateCheck | ClientCheck;

const untilHit = (check: Attempts, isHit: () => boolean): Attempts => ({
  ...check,
  isMet: () => isHit() || check.isMet?.() === true,
  attempt: (open, isLast) => (isHit() ? new Map(open.map((node) => [node, 'proved'])) : check.attempt(open, isLast)),
});

/** The end of a cluster's run: the checks of its members after the faults, and again after the last restart. */
export class Ending {
  private readonly run: ClusterRun;
  private readonly cluster: Ended;
  private lasting: Pick<CheckContext, 'reader' | 'pattern'> | undefined;

  constructor(run: ClusterRun, cluster: Ended) {
    this.run = run;
    this.cluster = cluster;
  }

  get followersTake(): string[] | undefined {
    return this.lasting && [...this.lasting.pattern.followersTake];
  }

  get votersAgree(): boolean {
    return this.areMet([VOTERS]);
  }

  /** Demands a write, and that all members have it. A hit at a crash point calls the demand off. */
  catchUp(isHit: () => boolean): void {
    const { clients, demands } = this.cluster;
    clients?.script.keepOldData?.('all');
    demands.write(NO_PROGRESS.site, isHit);
    // An action that is under way may change the members.
    demands.wait(() => isHit() || !clients?.isActing);
    this.runChecks(this.begin(checksAt('recovery'), 'recovery').map((check) => untilHit(check, isHit)));
  }

  /** Checks the history so far, and demands equal dumps, while further faults are still to come. */
  compareDumps(isHit: () => boolean): void {
    const { demands, members } = this.cluster;
    demands.rest();
    // A change of members may still take effect, and leave a node with older data.
    if (members.unsettled.length > 0) return;
    const context = this.newContext(false) ?? broken('dumps are compared without clients');
    const { history } = context.reader.clients;
    const from = history.length;
    // A node that only lags must not be reported as having other data.
    const checks = context.workload.dump ? this.begin([CONVERGENCE, DUMPS], 'recovery', context) : [];
    this.runChecks(checks.map((check) => untilHit(check, isHit)));
    // Later dumps must not be compared with these.
    if (this.run.engine.running) for (const attempt of history.slice(from)) attempt.isFinal = false;
  }

  afterFaults(): void {
    const { engine, definition } = this.run;
    const { clients, states, demands, members } = this.cluster;
    const context = this.newContext(definition.finalRestart === false);
    clients?.onFaultsOver();
    this.write();
    if (engine.plan.faults.length === 0 && !demands.wait(() => states?.unseen === undefined)) states?.requireSeen();
    this.converge();
    for (const each of this.cluster.monitors) if (engine.running) each.onServing?.(() => false);
    this.awaitClaims();
    if (!this.areMet(checksAt('end').filter((check) => isOfStates(check) && check.followsWrites))) this.write();
    if (context === undefined) {
      this.runChecks(
        this.begin(
          checksAt('end').filter((check) => check !== CONVERGENCE),
          'end',
        ),
      );
      this.checkLastStates();
      return;
    }
    for (const each of this.cluster.monitors) each.onRecovered?.();
    if (engine.plan.isBaseline) this.abandon(context);
    const trustedFromUs = engine.nemesis.firstFiredUs < 0 && engine.plan.operator === null ? 0 : context.sinceUs;
    this.checkEverything({ ...context, trustedFromUs });
    if (context.endsRun) return;
    members.freeze(states?.has('commit_number') === true);
    if (engine.running) factsIn(engine.world).flags.add('hasLastRestart');
  }

  afterRestart(): void {
    const context = this.newContext(true);
    if (context === undefined) {
      this.judgeLastStates();
      return;
    }
    const { showsDataLate } = kindOf(context.workload);
    // A put would hide a lost one. A log, though, may show its old entries only when it has committed a new one.
    const early = this.runChecks(showsDataLate ? [] : this.begin(checksAt('after-restart'), 'after-restart', context));
    if (showsDataLate && plantedIn(this.run.engine.plan) === 'old-disks') this.readUnchecked(context);
    this.write();
    const haveShownData = this.cluster.nodes.filter((node) => early.outcomeOf('data', node) === 'proved');
    this.checkEverything({ ...context, haveShownData });
    this.awaitClaims();
  }

  /** Demands that the states of all members agree. */
  converge(): void {
    this.runChecks(this.begin([CONVERGENCE], 'recovery'));
  }

  private awaitClaims(): void {
    const { claims, demands } = this.cluster;
    claims.reopen();
    if (demands.wait(() => claims.awaited() === undefined)) return;
    demands.stall(claims.awaited() ?? broken('a wait has failed without a property'), { holds: 'never' });
  }

  /** On old disks the answer to a write can fail the run before any read has shown where the adapter gets its data. */
  private readUnchecked({ reader }: CheckContext): void {
    const { demands, members } = this.cluster;
    demands.write(NO_PROGRESS.site);
    for (const node of members.serving)
      if (this.run.engine.running)
        reader.perform(reader.on(node, reader.clients.script.readAll?.(false) ?? broken('a log cannot be read')));
  }

  private checkEverything(context: CheckContext): void {
    const { engine } = this.run;
    const { excuses } = this.run.evidence;
    const { clients } = context.reader;
    clients.watchers?.replayAll();
    const results = this.runChecks(this.begin(checksAt('end'), 'end', context));
    clients.check(context.endsRun);
    this.checkLastStates();
    this.checkWrites(context);
    if (!context.endsRun || !engine.running) return;
    const readBack = results.readBack(this.cluster.members.serving);
    const facts = factsIn(engine.world);
    facts.note('readBack', { proved: readBack.proved, members: readBack.members });
    for (const { node, item, excuse } of readBack.excused) {
      facts.note('unproved', { item, excuse, node });
      const { id } = engine.world.machine(node) ?? broken(`${node} is no host`);
      const scope = excuses.waited([id], engine.world.nowUs - context.sinceUs);
      const cover = { ...scope, evidence: `${node} ${EXCUSES[excuse]}` };
      excuses.coverOf({ ...scope, finding: `${node} has not proved its ${item}` }, [cover]);
    }
  }

  /** Under faults, a client seldom walks away at a time that is calm for long enough to measure the timer that frees what it held. */
  private abandon({ reader, workload }: CheckContext): void {
    const { engine } = this.run;
    const { clients } = reader;
    const { script, history } = clients;
    const { heldMs = 0 } = kindOf(workload);
    if (script.abandon === undefined || allows(workload, 'lock expires late')) return;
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

  /** Each member must show that it has got the writes of these checks. */
  private checkWrites(context: CheckContext): void {
    const { clients } = context.reader;
    const from = clients.history.length;
    this.runChecks(this.begin(checksAt('last'), 'last', context));
    if (clients.history.length === from) return;
    const again = [...(clients.script.readAll === undefined ? [] : [DATA]), LEASES, DUMPS, CONVERGENCE];
    this.runChecks(this.begin(again, 'last', { ...context, haveShownData: this.cluster.nodes }));
    clients.check(context.endsRun);
  }

  /** This comes late, so that a node which also serves wrong data fails by that graver finding. */
  private checkLastStates(): void {
    this.lastStates()?.awaitReadings();
    this.converge();
    this.judgeLastStates();
  }

  private judgeLastStates(): void {
    this.lastStates()?.awaitFields();
    for (const each of this.cluster.monitors) if (this.run.engine.running) each.onLastStates?.();
  }

  private lastStates(): LastStates | undefined {
    const { run, cluster } = this;
    return cluster.states && new LastStates(run, cluster, cluster.states);
  }

  /** Leaves out the checks that are off, and those that need states or clients which the system lacks. */
  private begin(checks: readonly MemberCheck[], moment: CheckMoment, context?: CheckContext): Attempts[] {
    const { cluster, run } = this;
    return checks.flatMap((check) => {
      if (!isOn(check, run.definition)) return [];
      if (isOfStates(check)) return cluster.states ? attemptsOf(check, cluster, cluster.states) : [];
      return context ? check.begin(context, moment) : [];
    });
  }

  private areMet(checks: readonly MemberCheck[]): boolean {
    return this.begin(checks, 'end').every((check) => check.isMet?.());
  }

  private runChecks(checks: readonly Attempts[]): FinalChecks {
    const { cluster } = this;
    const fail = ({ site, args, lacking = [] }: Open): void => {
      markFinal(lacking);
      if (lacking.length > 0) cluster.clients?.check(true);
      cluster.demands.stall(site, args);
    };
    return new FinalChecks(this.run, { excuseOf: (node) => cluster.excuseOf(node), fail }, checks).runAll();
  }

  /** Demands a write and lets the clients rest. A node that may have been removed is a member if it gets a further write. */
  private write(): void {
    const { engine } = this.run;
    const { demands, members, states } = this.cluster;
    demands.write(NO_PROGRESS.site);
    demands.rest();
    this.awaitActions();
    if (states === undefined || members.unsettled.length === 0) return;
    this.converge();
    engine.advance(engine.world.nowUs + CHANGE_US);
    const { committed } = states;
    demands.write(NO_PROGRESS.site);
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

  private newContext(endsRun: boolean): CheckContext | undefined {
    const { run, cluster } = this;
    const { clients, demands } = cluster;
    if (clients === undefined) return undefined;
    const onStuck = (): void => demands.stall(NO_FINAL_READ.site, { last: clients.lastError });
    this.lasting ??= { reader: new Reader(run, clients, onStuck), pattern: this.patternSoFar(clients) };
    const sinceUs = run.engine.world.nowUs;
    const { workload } = clients;
    return { ...this.lasting, run, cluster, workload, sinceUs, endsRun, trustedFromUs: sinceUs, haveShownData: [] };
  }

  private patternSoFar(clients: WorkloadClients): ServingPattern {
    // A follower may serve a read level, and still refuse the usual reads.
    const history = clients.history.filter(({ input }) => levelOf(input) === undefined);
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
    if (isAlike) for (const kind of plan.followersTake ?? []) pattern.followersTake.add(kind);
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
