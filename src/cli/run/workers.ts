/** The workers of `run`. They also explain the failures of a user's system, each new one before the runs that wait. */
import { groupedByFailure } from '../../campaign/known-failures/symptoms.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { isCostly } from '../../campaign/workers/first-steps.ts';
import { Pool, type PoolRun } from '../../campaign/workers/pool.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { ExplainRequests } from '../../commands/runner/explain-requests.ts';
import type { SentExplanation } from '../../commands/runner/explaining-run.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import type { RunResult } from '../../plan/result.ts';
import { isShrinkable } from '../../plan/shrinking.ts';
import { ignoreUserError } from '../../plan/user-error.ts';

export class RunWorkers {
  private readonly jobs: number;
  private readonly engine: Engine;
  private readonly runs: number;
  private readonly requests: ExplainRequests;
  private started: Pool | undefined;
  /** The runs that have failed unexpectedly, by their results. */
  private readonly failed = new Map<RunResult, PoolRun>();
  private readonly explanations = new Map<RunResult, Promise<SentExplanation | undefined>>();

  /** `runs` is how many the command makes. */
  constructor(jobs: number | null, engine: Engine, runs: number) {
    this.jobs = jobs ?? defaultJobs();
    this.engine = engine;
    this.runs = runs;
    this.requests = new ExplainRequests(engine.versions);
  }

  get pool(): Pool {
    const { worker, watchdogMs } = this.engine;
    return (this.started ??= new Pool({ jobs: this.jobs, worker, watchdogMs }));
  }

  /** Hears of an unexpected failure, and begins to explain it if it is new. */
  addFailure(run: PoolRun): void {
    if (!this.explains(run.result)) return;
    this.failed.set(run.result, run);
    const explained = [...this.explanations.keys()].map((result) => ({ result }));
    if (groupedByFailure([...explained, run]).length > explained.length) void this.explanationOf(run);
  }

  /** Undefined if no worker has explained the run. That is so for a command's only run, which is shown as it was asked for. */
  explanationOf(run: PoolRun): Promise<SentExplanation | undefined> {
    const { result } = run;
    if (!this.explains(result)) return Promise.resolve(undefined);
    return this.explanations.getOrInsertComputed(result, () => this.explain(this.failed.get(result) ?? run));
  }

  /** Frees the memory of the workers, unless they are still explaining. */
  rest(): void {
    if (this.explanations.size === 0) this.close();
  }

  close(): void {
    this.started?.close();
    this.started = undefined;
  }

  /** A model's run takes milliseconds. */
  private explains({ plan }: RunResult): boolean {
    return this.runs > 1 && !isBuiltIn(plan.system);
  }

  private async explain(run: PoolRun): Promise<SentExplanation | undefined> {
    const { result, wallMs } = run;
    const request = this.requests.of(run, (wallMs * this.runs) / this.jobs);
    if (request === undefined) return undefined;
    const isCut = this.failed.has(result) && isShrinkable(result.plan) && isCostly(result);
    const explain = { ...request, cut: isCut ? request.cut : undefined, places: this.engine.places };
    const second = await this.pool.runOne(result.plan, { explain }, true).catch(ignoreUserError);
    return second?.explained === undefined ? undefined : this.requests.answered(second.explained, run);
  }
}
