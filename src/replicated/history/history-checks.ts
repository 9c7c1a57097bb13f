/** Reports what is wrong with the history of a run, also when another failure has ended that run. */

import type { Engine } from '../../engine/engine.ts';
import { editFor } from '../../engine/histories/workloads/allowances.ts';
import { type Anomaly, type Attempt, isOfWatch } from '../../engine/histories/workloads/attempt.ts';
import { checkData, checkWorkload, type WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { furtherAnomalies, historyBefore, isAnomaly } from '../../engine/histories/workloads/further.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { checksIn } from '../../plan/facts/check-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import { formerly, isFormerArg } from '../../plan/former-names/findings.ts';
import { noteAnomaly } from '../../system/explain/notes.ts';
import type { Evidence } from '../../system/run/evidence.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import { switchHint } from '../checks/switches.ts';
import type { Circumstances } from '../findings/circumstances.ts';

/** Checks of a history that grows by this factor between them cost together about as much as five checks of all of it. */
const GROWTH = 1.25;
/** A wait checks the history after so many events and system calls for each of its operations, which bounds the checks' share. */
const COST_PER_OPERATION = 20;

/** In a wait the history hardly grows, while a busy cluster may cost much. */
export type Occasion = 'now' | 'if-grown' | 'in-a-wait';

export class HistoryChecks {
  private readonly engine: Engine;
  private readonly evidence: Evidence;
  private readonly workload: WorkloadKind;
  private readonly circumstances: Circumstances;
  private first: { readonly found: Anomaly; readonly history: readonly Attempt[] } | undefined;
  private readonly reported = new Set<string>();
  /** The answers that the latest early check has seen. Infinity if no further one is to be made. */
  private checkedAnswers: number;
  private checkedInWait = { cost: 0, atUs: 0 };

  constructor({ engine, evidence }: ClusterRun, workload: WorkloadKind, circumstances: Circumstances) {
    this.engine = engine;
    this.evidence = evidence;
    this.workload = workload;
    this.circumstances = circumstances;
    this.checkedAnswers = engine.plan.endsEarly ? 0 : Infinity;
    const checks = checksIn(engine.world);
    for (const name of workload.allow ?? []) checks.leftOut('member', name, 'the workload allows it');
    for (const [name, why] of Object.entries(kindOf(workload).leftOut ?? {})) checks.leftOut('member', name, why);
  }

  /**
   * Ends the run if its history is wrong already. An operation that is under way counts as unknown, so it may take effect
   * at any time or never, and no later answer can make an anomaly go away.
   */
  checkEarly(history: readonly Attempt[], when: Occasion): void {
    const { engine } = this;
    if (!engine.running || engine.acknowledged <= this.checkedAnswers * (when === 'if-grown' ? GROWTH : 1)) return;
    if (when === 'in-a-wait' && !this.isWorthChecking(history)) return;
    const found = checkData(this.workload, history);
    // Only the usual checks decide that a history is too large. A run that only records its findings goes on after one.
    this.checkedAnswers = found === null ? engine.acknowledged : Infinity;
    if (!isAnomaly(found)) return;
    factsIn(engine.world).flags.add('hasEndedEarly');
    this.report(found, history);
  }

  /** A busy wait is checked by its cost, and a quiet one whenever it has lasted as long as recoveries usually take. */
  private isWorthChecking({ length }: readonly Attempt[]): boolean {
    const { world, plan, recoveries } = this.engine;
    if (plan.endsEarly !== 'in-waits') return false;
    const cost = world.events + factsIn(world).totals.systemCalls;
    const isStalled = recoveries.isOverdue && world.nowUs - this.checkedInWait.atUs >= recoveries.usualUs;
    if (!isStalled && cost - this.checkedInWait.cost < COST_PER_OPERATION * length) return false;
    this.checkedInWait = { cost, atUs: world.nowUs };
    return true;
  }

  /** Whether the history would pass its checks if these reads had to lack nothing. */
  passesAsFinal(history: readonly Attempt[], reads: readonly Attempt[]): boolean {
    const asFinal = history.map((each) => (reads.includes(each) ? { ...each, isFinal: true } : each));
    const found = checkData(this.workload, asFinal);
    if (found === 'too-large') this.leaveUndecided();
    return !isAnomaly(found);
  }

  /** Checks the history so far, and reports what it finds. Watches wait for the last check, so that they hide no loss of data. */
  check(history: readonly Attempt[], isLast: boolean): void {
    if (!this.engine.running) return;
    const found = (isLast ? checkWorkload : checkData)(this.workload, history);
    if (found === 'too-large') this.leaveUndecided();
    else if (found !== null) this.report(found, history);
  }

  private leaveUndecided(): void {
    this.evidence.isUndecided = true;
    this.evidence.whyUndecided = kindOf(this.workload).whyUndecided ?? '';
  }

  private report(found: Anomaly, history: readonly Attempt[]): void {
    this.first ??= { found, history };
    const isInWatch = found.attempts.some(({ input }) => isOfWatch(input as Attempt['input']));
    if (isInWatch) factsIn(this.engine.world).flags.add('hasFailedInWatch');
    this.enter(found, false);
  }

  /** The failure that has ended a run may be an accepted one, and must not spare what clients had seen until then. */
  checkRest(whole: readonly Attempt[], hasGivenUp: boolean): void {
    const { plan, nemesis } = this.engine;
    // What a restore may lose is known only at the end of its scenario.
    const mayLose = plan.budget === 'declared-loss' && !hasGivenUp && nemesis.firstFiredUs >= 0;
    const history = this.first?.history ?? (mayLose ? historyBefore(whole, nemesis.firstFiredUs) : whole);
    const first = this.first?.found ?? checkWorkload(this.workload, history);
    if (!isAnomaly(first)) return;
    const further = furtherAnomalies(this.workload, history, first, this.circumstances.firstRestartUs(first));
    for (const found of [first, ...further]) this.enter(found, true);
  }

  private enter(found: Anomaly, isFurther: boolean): void {
    const args = this.circumstances.of(found);
    const signs = this.circumstances.signs.ofAnomaly(found);
    const kind = JSON.stringify([found.name, Object.entries(args).filter(([name]) => !isFormerArg(name))]);
    // An anomaly with other signs may be another bug's, although an explanation has nothing new to say about it.
    const signed = JSON.stringify([kind, signs.signDigests]);
    if (isFurther && this.reported.has(signed)) return;
    const isTold = isFurther && this.reported.has(kind);
    this.reported.add(kind).add(signed);
    if (!isTold) noteAnomaly(this.engine.world, found.attempts, found, isFurther ? found.text : undefined);
    const edit = editFor(found);
    const hint = edit === undefined ? {} : switchHint(edit);
    const { former } = found;
    const namesOf = (each: Anomaly) => ({ ...this.circumstances.of(each), site: each.name });
    this.engine.report('INV-WORKLOAD', found.name, {
      problem: found.text,
      ...(found.replies && { got: found.replies.got, want: found.replies.want }),
      ...args,
      ...signs,
      ...hint,
      ...(former && formerly(() => ({ now: namesOf(found), beforeFirst: namesOf(former) }))),
    });
  }
}
