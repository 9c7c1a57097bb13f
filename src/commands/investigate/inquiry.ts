/** What the stages of one investigation share: which failure is meant, and how its runs are made. */
import type { Runner } from '../../campaign/reduce/runner.ts';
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
  /** Makes the runs that test causes. */
  readonly tester: Runner;
  /** Makes the runs that may be shown. */
  readonly recorder: Runner;
  private readonly listing: Listing | undefined;
  private readonly recordings = new WeakMap<RunResult, Recording>();

  /** With a `listing`, a smaller run must also be listed like the failed one. */
  constructor(failed: FailedPlan, budget: Budget, named: RunResult, listing: Listing | undefined) {
    this.failed = failed;
    this.budget = budget;
    this.listing = listing;
    this.tester = budget.runs.within({ untilMs: budget.untilMs, signal: budget.signal });
    this.recorder = budget.runs.within({ untilMs: budget.lastMs });
    this.result = named;
    this.finding = failed.finding ?? mainFinding(failed.system, named)!;
  }

  findingIn(result: RunResult): Finding | null {
    return findingOf(result, failureAt(this.finding));
  }

  isSame(result: RunResult): boolean {
    return this.listing?.isSame(result) ?? this.findingIn(result) !== null;
  }

  /** Rejects with a `UserError` if the time ends. */
  async record(plan: RunPlan, runner = this.recorder): Promise<Recording> {
    const run: Runner['run'] = (each, how) => runner.run(each, { ...how, recordDecisions: true });
    const traced = this.failed.isWatched ? await traceRun(plan, run) : undefined;
    const recording = { recorded: traced?.recorded ?? (await run(plan, { recording: true })), traced };
    this.recordings.set(recording.recorded.result, recording);
    return recording;
  }

  recordingOf(result: RunResult): Recording | undefined {
    return this.recordings.get(result);
  }

  /** With `mayBeShown`, it records in such a way that a run can take the place of the failed one. */
  testRun(mayBeShown: boolean): Run {
    const { tester } = this;
    const run: Run = async (plan, how) =>
      how.recording && mayBeShown ? (await this.record(plan, tester)).recorded : tester.run(plan, how);
    return Object.assign(run, { known: (plan: RunPlan) => tester.known(plan) });
  }
}
