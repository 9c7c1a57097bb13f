import { Runner } from '../../campaign/reduce/runner.ts';
import { keepKnownRuns, knownRunsBeside } from '../../campaign/storage/bundles/known-runs.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { isCostly } from '../../campaign/workers/first-steps.ts';
import { Pool } from '../../campaign/workers/pool.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { Engine } from './engine.ts';

/** The default of `--jobs` for the variations of this run. A worker needs longer to start than many cheap runs take. */
export const jobsFor = (result: RunResult): number => (isCostly(result) ? defaultJobs() : 1);

/** Gives `work` a runner that knows the runs of earlier commands about this bundle, and keeps its own for later ones. */
export async function withKnownRuns<Result>(
  bundle: string,
  plan: RunPlan,
  engine: Engine,
  work: (runner: Runner) => Promise<Result>,
  jobs = 1,
): Promise<Result> {
  const pool = jobs > 1 ? new Pool({ jobs, worker: engine.worker, watchdogMs: engine.watchdogMs }) : undefined;
  const runner = new Runner(await engine.runPlan(), knownRunsBeside(bundle, plan), pool);
  try {
    return await work(runner);
  } finally {
    pool?.close();
    keepKnownRuns(bundle, plan, runner.knownRuns);
  }
}
