/** The worker processes of an exploration. It makes every run itself for which they give no result. */

import { TIMER_MS_MAX } from '../../campaign/time-limit.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { Pool, type PoolRun, workerEntry } from '../../campaign/workers/pool.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { isLost } from '../../plan/result.ts';

const WATCHDOG_MS = 600_000;
/** Starting Node and loading firedrill, which comes on top of preparing the system. */
const START_MS = 1_000;

/** Each worker prepares the system for itself. So there is one for each core only if the work that is left pays for that. */
export function jobsThatPay(prepareMs: number, leftMs: number): number {
  const byWork = Math.floor(leftMs / (prepareMs + START_MS));
  return byWork < 2 ? byWork : Math.min(defaultJobs(), byWork);
}

export class Jobs {
  count = 0;
  private pool: Pool | undefined;

  /** A single job needs no worker. */
  start(count: number, config: string | undefined): void {
    if (count < 2 || config === undefined) return;
    const env = { ...process.env, FIREDRILL_CONFIG: config };
    this.pool = new Pool({ jobs: count, worker: workerEntry(), env, watchdogMs: WATCHDOG_MS });
    this.count = count;
  }

  /** Undefined without workers, and for a run that has thrown, has lost its process or has not ended at `lastMs`. */
  async run(plan: RunPlan, lastMs: number): Promise<RunResult | undefined> {
    const running = this.pool?.runOne(plan).catch(() => undefined);
    if (running === undefined) return undefined;
    const run = await new Promise<PoolRun | undefined>((settle) => {
      const leftMs = lastMs - performance.now();
      const timer = leftMs < TIMER_MS_MAX ? setTimeout(settle, leftMs + 1, undefined).unref() : undefined;
      void running.then(settle).finally(() => clearTimeout(timer));
    });
    return run === undefined || isLost(run.result) ? undefined : run.result;
  }

  stop(): void {
    this.pool?.close();
    this.pool = undefined;
    this.count = 0;
  }
}
