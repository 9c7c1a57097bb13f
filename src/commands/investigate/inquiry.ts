/** What the stages of one investigation share: which failure is meant, and how its runs are made. */
import { setImmediate } from 'node:timers/promises';
import type { ShrinkBudget } from '../../campaign/reduce/shrink/search.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import { failureAt, findingOf, mainFinding } from '../../plan/same-failure.ts';
import { traceRun } from '../../report/recording/trace-of-run.ts';
import type { Run } from './causes/changed-runs.ts';
import type { Budget, FailedPlan, Recording } from './investigation.ts';
import type { Listing } from './same-listing.ts';

export class Inquiry {
  readonly failed: FailedPlan;
  readonly budget: Budget;
  /** The failed run, named after the failure that is meant. */
  readonly result: RunResult;
  readonly finding: Finding;
  /** Whether a test of a cause has been left out for lack of time. */
  isCutShort = false;
  private readonly listing: Listing | undefined;
  private readonly recordings = new WeakMap<RunResult, Recording>();

  /** With a `listing`, a smaller run must also be listed like the failed one. */
  constructor(failed: FailedPlan, budget: Budget, named: RunResult, listing: Listing | undefined) {
    this.failed = failed;
    this.budget = budget;
    this.listing = listing;
    this.result = named;
    this.finding = failed.finding ?? mainFinding(failed.system, named)!;
  }

  findingIn(result: RunResult): Finding | null {
    return findingOf(result, failureAt(this.finding));
  }

  isSame(result: RunResult): boolean {
    return this.listing?.isSame(result) ?? this.findingIn(result) !== null;
  }

  readonly isLate = (): boolean => performance.now() >= (this.budget.lastMs ?? Infinity);

  /** In a test no timer gets a turn, because the runner's timeout would take the place of the explanation. */
  private readonly breathe = async (): Promise<void> => this.budget.signal && setImmediate();

  searchBudget(wallMs: number): ShrinkBudget {
    const { runsMax = Infinity, signal } = this.budget;
    const cancelled = (): boolean => signal?.aborted === true;
    return { runsMax, wallMs, nowMs: () => performance.now(), cancelled, breathe: this.breathe };
  }

  /** Rejects with a `UserError` if the time ends. */
  async record(plan: RunPlan, isOver = this.isLate): Promise<Recording> {
    const limited = this.budget.runs.until(isOver);
    const run: typeof limited = (each, how) => limited(each, { ...how, recordDecisions: true });
    const traced = this.failed.isWatched ? await traceRun(plan, run) : undefined;
    const recording = { recorded: traced?.recorded ?? (await run(plan, { recording: true })), traced };
    this.recordings.set(recording.recorded.result, recording);
    return recording;
  }

  recordingOf(result: RunResult): Recording | undefined {
    return this.recordings.get(result);
  }

  /** The runner for the tests of causes. With `mayBeShown`, it records in such a way that a run can take the place of the failed one. */
  runner(mayBeShown: boolean): Run {
    const { runs, untilMs, signal } = this.budget;
    const isOver = (): boolean => (this.isCutShort = signal?.aborted === true || performance.now() >= untilMs);
    const limited = runs.until(isOver);
    const run: Run = async (plan, how) => {
      await this.breathe();
      return how.recording && mayBeShown ? (await this.record(plan, isOver)).recorded : limited(plan, how);
    };
    return Object.assign(run, { known: limited.known! });
  }
}
