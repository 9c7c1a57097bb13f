/**
 * One run of a user's system, from its boot to its last check. `Phases.run` has the order, and the file follows it.
 *
 *   1. Boot          The services start. With `setup`, `afterStart` or `ready`, no fault comes before the system is ready.
 *   2. Faults        The clients work while the nemesis injects the faults of the plan.
 *   3. Healing       The faults end. The clients must finish, and every service must run again.
 *   4. Checks        A cluster must accept a write, its members must agree, and each must return all acknowledged data.
 *   5. Last restart  All services lose power at once, so that only durable data is left.
 *   6. Last checks   The cluster is checked again. Then the auditors and `atEnd` look at the data.
 *
 * Simulated time passes only inside `engine.advance`, on which all waiting is built. The invariants of the nodes' states
 * and the programs' own assertions are checked in there, during every phase. A check fails the run with `engine.report`.
 * After that `engine.running` is false and every wait returns at once, so the remaining phases fall through.
 * `runSystem` (src/engine/run.ts) has built the world from the plan before, and turns the findings into a verdict afterwards.
 *
 * This file decides when something happens. The subject knows what runs on the hosts, and `subject.cluster` knows the
 * workload and the members. The single checks of phases 4 and 6 are listed in src/replicated/checks/table.ts.
 *
 * A scenario has its incident and its operator in the place of phase 2 (src/scenarios/running/scenario-run.ts), and
 * uses the boot and the last restart from here. The built-in models have their phases in src/engine/random-run.ts.
 */

import type { Engine } from '../../engine/engine.ts';
import { heal } from '../../engine/liveness.ts';
import type { Subject } from '../../engine/subject.ts';
import { partOf } from '../../faults/kind.ts';
import { FAULT_EPISODE } from '../../faults/rare-points.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { type FindingFacts, nonEmpty } from '../../plan/finding-facts.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { UserError } from '../../plan/user-error.ts';
import type { ChosenState } from '../../sim/disk/journal/chosen-state.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { StartupRun } from '../boot/startup.ts';
import type { Resolved } from '../definition/defaults.ts';
import type { World as View } from '../definition/definition.ts';
import { ADMIN } from '../definition/hosts.ts';
import { SETUP_HOST } from '../definition/startup.ts';
import { lastErrorIn } from '../explain/last-error.ts';
import { noteLastRestart } from '../explain/notes.ts';
import type { CrashPoints } from '../faults/crash-points/crash-points.ts';
import { hasOwnClients } from '../planner/crash-plans.ts';
import { endOf } from '../planner/draw.ts';
import { CLIENTS_START, episodesOf, HEAD_START_US, inEpisode } from '../planner/episodes.ts';
import { leastWorkUs } from '../planner/strategy.ts';
import type { Evidence } from './evidence.ts';
import type { ClusterPhases } from './replication.ts';

/** The time that services get to read their disks after a restart. */
const RECOVERY_US = SECOND;
/** How often a condition is tested during a long wait. */
const POLL_US = 10 * MS;
const SEE_BOOT = '`firedrill boot` shows what each node does; if the boot only needs longer, raise `timeoutMs`';
const NOT_PROMISED =
  'the system did not come up from saved disks, which `finalRestart: false` does not promise; `saveDisks: false` turns them off';

/** What the phases need of the system that they drive. */
export interface PhasedSubject extends Subject {
  readonly engine: Engine;
  readonly definition: Resolved;
  readonly evidence: Evidence;
  /** What `atEnd` sees. */
  readonly view: View;
  readonly clients: readonly number[];
  readonly startup: StartupRun | undefined;
  readonly cluster: ClusterPhases | undefined;
  readonly points: CrashPoints | undefined;
  bootUs: Us;
  lastRestart: 'power loss' | 'kill' | undefined;
  judging: Promise<void> | undefined;
  withChoices(plan: RunPlan): RunPlan;
  /** For a finding: what the first of these services that is not at work has printed. */
  complaintOf(hosts: readonly number[]): FindingFacts;

  afterBoot?(): void;
  /** Starts a client that has ended. Only systems of programs have several episodes. */
  startAgain?(host: number): void;
  beforeHealing?(): void;
  afterWork(): void;
  /** Waits for what the built-in checks of web services demand after the faults, and returns whether the run goes on. */
  converges?(): boolean;
  /** The services that have nothing on their disks, if all others are real servers. Otherwise none. */
  statelessServices?(): readonly number[];
  /** Reports crashes and damaged databases, and returns whether `atEnd` is still to be called. */
  checkPrograms?(): boolean;
}

export class Phases {
  /** When the clients ended, or their time was over. */
  workedUs: Us = HEAD_START_US;
  isInFirstEpisode = true;
  private episode = 1;
  private readonly subject: PhasedSubject;

  constructor(subject: PhasedSubject) {
    this.subject = subject;
  }

  /** Returns why the run proves nothing, or '' if it counts. */
  run(): string {
    const { subject } = this;
    subject.engine.finishSharedBoot();
    this.boot();
    const isHealed = this.injectAndHeal();
    subject.afterWork();
    if (isHealed && this.checkRecovery()) this.finish();
    // A run may leave its last checks out, but not the exits that it has seen.
    if (subject.engine.running) subject.evidence.exits.report();
    if (subject.evidence.mistake !== null) throw subject.evidence.mistake;
    return this.whyInconclusive();
  }

  // 1. Boot

  /** Without a `startup`, the clients and the faults begin at fixed times, and there is nothing to wait for. */
  boot(): void {
    const { subject } = this;
    const { engine, world, startup } = subject;
    if (startup !== undefined) {
      this.awaitReady(startup);
      subject.bootUs = this.workedUs = engine.nemesis.originUs = world.nowUs;
      world.trace.note(subject.bootUs, -1, 'the times of the plan count from here', { type: 'origin' });
      engine.nemesis.start();
    }
    subject.afterBoot?.();
  }

  get clientsStartUs(): Us {
    return Math.max(HEAD_START_US, this.subject.bootUs);
  }

  /** Waits for the steps and the condition, starts the clients, and waits for the workload's first write. */
  private awaitReady(startup: StartupRun): void {
    const { engine, world, definition, clients, cluster } = this.subject;
    // Saved disks are synced already, and the first write shows when the cluster is up.
    const bootMs = startup.isRestored && definition.workload !== undefined ? 0 : definition.bootMs;
    const earliestUs = Math.max(HEAD_START_US, bootMs * MS);
    // It may read the states that `ready` waits for.
    world.machine(ADMIN)?.scheduleStart(earliestUs);
    if (!engine.advance(earliestUs) || !this.awaitBootStep(startup, () => startup.pending())) return;
    startup.onSetUp?.();
    for (const host of clients) world.machines[host]!.scheduleStart(0);
    const workload = cluster?.clients;
    const noWrite = (): string =>
      workload?.writes.length === 0 ? `no write has succeeded: ${workload.lastError}` : '';
    if (!this.awaitBootStep(startup, noWrite)) return;
    startup.onReady?.();
    this.record(`the system is ready${startup.isRestored ? ', after a start from saved disks' : ''}`);
  }

  private awaitBootStep(startup: StartupRun, pending: () => string): boolean {
    const { engine, world, restUsMax } = this.subject;
    if (engine.advanceUntil(() => pending() === '', POLL_US, world.nowUs + restUsMax)) return true;
    if (engine.running) this.failBoot(startup, pending());
    return false;
  }

  /** In the first run the definition is probably wrong. Later runs know that it can work, so there this is a finding. */
  private failBoot(startup: StartupRun, pending: string): void {
    const { engine, world, evidence, restUsMax } = this.subject;
    const host = world.machine(SETUP_HOST);
    const printed = host !== null && startup.pending() !== '' ? lastErrorIn(evidence.logs(host.id)) : undefined;
    if (startup.mayStayDown && !engine.plan.isBaseline) {
      engine.giveUp(NOT_PROMISED);
      return;
    }
    if (!engine.plan.isBaseline) {
      const site = startup.isRestored ? 'not-ready-from-saved-disks' : 'not-ready';
      engine.report('INV-RECOVERS', site, { pending, ...nonEmpty({ printed }) });
      return;
    }
    const problem = `the system is not ready after ${restUsMax / SECOND} s without faults: ${pending}`;
    const whole = printed === undefined ? problem : `${problem}\n${SETUP_HOST} printed: ${printed}`;
    evidence.abandon(new UserError(whole, SEE_BOOT, { code: 'not-ready' }));
  }

  // 2. Faults

  /**
   * Phases 2 and 3. A user's own clients can go through them several times, so that one boot serves several episodes.
   * The clients of a workload never end, so its episodes and rounds all lie within `cluster.work`.
   */
  private injectAndHeal(): boolean {
    const { engine, world, definition } = this.subject;
    const episodes = episodesOf(engine.plan);
    let beganUs = this.clientsStartUs - HEAD_START_US;
    for (;;) {
      const isLast = this.episode >= episodes;
      const firedBefore = engine.nemesis.fired.length;
      this.workUnderFaults(beganUs);
      this.checkQuorum();
      if (isLast) this.endAllFaults();
      else this.endFaultsInForce();
      if (!this.awaitHosts(firedBefore)) return false;
      if (isLast) return engine.advance(world.nowUs + definition.settleMs * MS);
      if (!engine.advance(world.nowUs + RECOVERY_US)) return false;
      this.beginEpisode();
      beganUs = world.nowUs - HEAD_START_US;
    }
  }

  /** The nemesis has scheduled the faults as events of the world, so they come while time passes here. */
  private workUnderFaults(beganUs: Us): void {
    const { engine, definition, clients, cluster } = this.subject;
    const { nemesis } = engine;
    const { strikes, workload, given } = definition;
    // The episodes of a workload keep to its default duration themselves.
    const workUs = workload && given.durationMs === undefined ? 0 : leastWorkUs(engine.plan, definition);
    cluster?.work();
    engine.advance(Math.max(beganUs + workUs, ...strikes.map((each) => nemesis.originUs + endOf(each))));
    // Each fault gets its whole duration. Otherwise a shrunk trace could show its end while it still holds requests back.
    const { faults, faultPhaseUs } = engine.plan;
    const ends = faults.map(
      ({ trigger, durationUs }) =>
        (trigger.kind === 'at' ? nemesis.originUs + trigger.atUs : beganUs + faultPhaseUs) + durationUs,
    );
    this.waitFor(() => this.subject.pending(clients) === '', Math.max(beganUs + faultPhaseUs, ...ends));
  }

  private beginEpisode(): void {
    const { subject } = this;
    this.record(`the clients start again, for episode ${++this.episode} (\`episodes: 1\` runs them once)`);
    subject.world.mark(CLIENTS_START, -1);
    for (const host of subject.clients) subject.startAgain?.(host);
  }

  /** A fault of a later episode waits for a coverage point under a name that has the episode's number. */
  onMark(mark: string, host: number): void {
    if (this.episode > 1) this.subject.engine.nemesis.onMark(inEpisode(mark, this.episode), host);
  }

  // 3. Healing

  /** With `healQuorum`, a majority is healed first and must serve alone. It cannot spare a node, so crash points pause. */
  private checkQuorum(): void {
    const { engine, cluster, points } = this.subject;
    if (!engine.running) return;
    if (points !== undefined) points.isPaused = true;
    cluster?.checkQuorum();
    if (points !== undefined) points.isPaused = false;
  }

  private endFaultsInForce(): void {
    const { engine } = this.subject;
    if (engine.running) for (const { fault } of [...engine.nemesis.inForce]) engine.mend(fault.label);
  }

  private endAllFaults(): void {
    const { engine, definition, points } = this.subject;
    if (engine.running) this.subject.beforeHealing?.();
    if (!engine.running) return;
    heal(engine);
    // A user's own clients must now get their work done.
    if (points?.arePlanned && !hasOwnClients(definition)) this.crashDuringRecovery(points);
    points?.close();
  }

  /** A node gets its snapshot, and replays its log, when the other faults have ended. So crash points outlast them. */
  private crashDuringRecovery(points: CrashPoints): void {
    const { engine } = this.subject;
    let hits = -1;
    const isHit = (): boolean => points.record.count !== hits;
    while (engine.running && isHit()) {
      hits = points.record.count;
      engine.advance(points.lastHitUs + RECOVERY_US);
      this.demandRecovery(isHit);
    }
  }

  /** Gives the system its whole time to recover, and returns without a verdict as soon as `isHit` holds. */
  demandRecovery(isHit: () => boolean): void {
    const { servers, cluster } = this.subject;
    if (this.demand(servers, 'service-stays-down', isHit)) cluster?.catchUp(isHit);
  }

  /** Returns whether the clients have ended and the services are up. */
  private awaitHosts(firedBefore: number): boolean {
    const { engine, world, clients, servers } = this.subject;
    const haveEnded = this.demand(clients, 'client-does-not-end');
    if (engine.nemesis.fired.length > firedBefore) world.mark(FAULT_EPISODE, -1);
    this.workedUs = Math.max(this.workedUs, world.nowUs);
    this.isInFirstEpisode = false;
    return haveEnded && this.demand(servers, 'service-stays-down');
  }

  // 4. Checks

  /** These come before the last restart, because that would also cure a node that is stuck. */
  private checkRecovery(): boolean {
    const { subject } = this;
    return subject.cluster?.recovers() !== false && subject.converges?.() !== false;
  }

  // 5. Last restart

  /**
   * Phases 5 and 6. Starting a service that has nothing on its disk costs a boot, so a plan may put that off until `atEnd`
   * finds fault with the data. The service may repair that when it starts, so only a second call counts.
   */
  private finish(): void {
    const { subject } = this;
    const { engine, world, evidence, definition, view } = subject;
    const later = engine.plan.settings?.['lastRestart'] === 'if-needed' ? (subject.statelessServices?.() ?? []) : [];
    if (later.length > 0 && definition.atEnd === undefined) return;
    if (!this.restart(later) || !this.checkData()) return;
    if (later.length > 0) {
      if (evidence.passesAtEnd(definition.given, view)) return;
      for (const host of later) world.machines[host]!.powerOn(HEAD_START_US);
      if (!this.awaitStart(later)) return;
    }
    subject.judging = evidence.atEnd(definition.given, view);
  }

  /**
   * The hosts in `leftOff` are stopped like the others, but not started again. Without a `state`, what was not synced
   * survives at random. Returns whether the run goes on.
   */
  restart(leftOff: readonly number[] = [], state?: ChosenState): boolean {
    const { world, definition, servers } = this.subject;
    if (definition.finalRestart === false) return true;
    const losesPower = definition.faults.includes('host.power-loss');
    noteLastRestart(world, losesPower);
    this.subject.lastRestart = losesPower ? 'power loss' : 'kill';
    for (const host of servers) {
      const machine = world.machines[host]!;
      if (!losesPower) machine.disk.syncAll();
      machine.powerLoss('epilogue', 'mix', state);
      if (!leftOff.includes(host)) machine.powerOn(HEAD_START_US);
    }
    return this.awaitStart(servers.filter((host) => !leftOff.includes(host)));
  }

  private awaitStart(hosts: readonly number[]): boolean {
    const { engine, world } = this.subject;
    return engine.advance(world.nowUs + RECOVERY_US) && this.demand(hosts, 'service-stays-down');
  }

  // 6. Last checks

  /** Returns whether `atEnd` is still to be called. */
  checkData(): boolean {
    const { world, definition, surface, clients, cluster } = this.subject;
    if (definition.finalRestart !== false && cluster?.survives() === false) return false;
    const auditors = surface.clientHosts.slice(clients.length);
    for (const host of auditors) world.machines[host]!.scheduleStart(0);
    return this.demand(auditors, 'client-does-not-end') && this.subject.checkPrograms?.() !== false;
  }

  private whyInconclusive(): string {
    const { engine, evidence, definition } = this.subject;
    if (evidence.isUndecided)
      return evidence.whyUndecided || 'the history is too large to check; use fewer clients or a shorter run';
    const plan = this.subject.withChoices(engine.plan);
    // Actions and bursts that only set the scene for a fault prove nothing without it.
    const faults = plan.faults.filter(
      ({ kind, purpose }) => !(definition.workload && (partOf(kind) === 'load' || purpose === 'setting')),
    );
    return faults.length > 0 && !faults.some(({ label }) => engine.nemesis.fired.includes(label))
      ? 'no fault took effect before the clients had ended'
      : '';
  }

  // Waiting, in every phase

  /** Waits until these services run or these clients have ended, and fails the run at `site` if they do not in time. */
  demand(hosts: readonly number[], site: string, isCalledOff = () => false): boolean {
    const { subject } = this;
    const { engine, world } = subject;
    const isOver = (): boolean => isCalledOff() || subject.pending(hosts) === '';
    engine.recoveries.await(() => {
      this.waitFor(isOver, world.nowUs + engine.patienceUs);
      return isOver();
    });
    if (isCalledOff()) return false;
    const pending = subject.pending(hosts);
    if (engine.running) checksIn(world).compared('recovery', site, '', hosts.length);
    if (engine.running && pending !== '') engine.losePatience();
    // A client may wait for a node that rightly refuses to start. What it has seen until then is still checked.
    if (pending !== '' && subject.cluster?.excusesStall(pending, hosts)) return engine.running;
    if (engine.running && pending !== '')
      engine.report('INV-RECOVERS', site, { pending, ...subject.complaintOf(hosts) });
    return engine.running && pending === '';
  }

  /** Looks often at first, so that short work is measured well, and not at all while nothing happens. */
  readonly waitFor = (isOver: () => boolean, untilUs: Us): void => {
    const { engine, world } = this.subject;
    for (let sliceUs = 100; engine.running && world.nowUs < untilUs && !isOver(); sliceUs += 100) {
      const nextUs = world.queue.peekUs();
      engine.advance(nextUs < 0 ? untilUs : Math.min(untilUs, nextUs + Math.min(sliceUs, POLL_US)));
    }
  };

  private record(text: string): void {
    const { trace, nowUs } = this.subject.world;
    if (trace.recording) trace.record(nowUs, RECORD.operator, -1, 0, 0, 0, text);
  }
}
