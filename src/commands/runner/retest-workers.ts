/** The worker processes that make the runs of `corpus`, and those of a retest in `replay`. */
import type { RetestRunner } from '../../campaign/reduce/retest/progress.ts';
import type { Limits } from '../../campaign/reduce/retest/runner.ts';
import { Pool } from '../../campaign/workers/pool.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Engine } from './engine.ts';
import { keepingRuns } from './kept-runs.ts';

type Setting = Limits & Pick<RetestRunner, 'width' | 'say'>;

export async function withWorkers<Value>(
  setting: Setting,
  { worker, watchdogMs }: Engine,
  work: (runner: RetestRunner) => Promise<Value>,
): Promise<Value> {
  const pool = new Pool({ jobs: setting.width, worker, watchdogMs });
  const reading = async (plan: RunPlan, endsAtMs?: number) =>
    (await pool.run([plan], endsAtMs, undefined, systemOf(plan.system).own && ''))[0]!;
  try {
    return await work({
      ...setting,
      execute: async (plans, endsAtMs) => (await pool.run(plans, endsAtMs)).map(({ result }) => result),
      keeping: keepingRuns(reading),
    });
  } finally {
    pool.close();
  }
}
