import { Pool, type PoolOptions, type PoolRun } from '../../src/campaign/workers/pool.ts';
import type { RunPlan } from '../../src/plan/plan.ts';

/** One call of a pool of its own. */
export function runPool(plans: readonly RunPlan[], options: PoolOptions): Promise<PoolRun[]> {
  const pool = new Pool(options);
  return pool.run(plans).finally(() => pool.close());
}
