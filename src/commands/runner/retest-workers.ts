/** The worker processes that make the runs of `corpus`, and those of a retest in `replay`. */

import type { RetestRunner } from '../../campaign/reduce/retest/progress.ts';
import type { RetestLimits } from '../../campaign/reduce/retest/setting.ts';
import { Runner } from '../../campaign/reduce/runner.ts';
import { Pool } from '../../campaign/workers/pool.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Engine } from './engine.ts';
import { keepingRuns } from './kept-runs.ts';

type Setting = RetestLimits & Pick<RetestRunner, 'width' | 'say'>;

export async function withWorkers<Value>(
  setting: Setting,
  { worker, watchdogMs, runPlan }: Engine,
  work: (runner: RetestRunner) => Promise<Value>,
): Promise<Value> {
  const pool = new Pool({ jobs: setting.width, worker, watchdogMs });
  const { execute } = new Runner(async (plan, how) => (await runPlan())(plan, how), [], pool);
  const reading = async (plan: RunPlan, endsAtMs?: number) =>
    (await pool.run([plan], endsAtMs, undefined, systemOf(plan).own && ''))[0]!;
  try {
    return await work({ ...setting, execute, keeping: keepingRuns(reading, setting.resume === true) });
  } finally {
    pool.close();
  }
}
