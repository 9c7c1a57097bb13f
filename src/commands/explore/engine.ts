/** Where an exploration makes the runs of its search: in this process, as a test's own system needs, or in workers. */

import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import type { CampaignEngine, RangeJob } from '../../campaign/workers/engine.ts';
import { Pool, type PoolRun, WITHDRAWN, workerEntry } from '../../campaign/workers/pool.ts';
import { ignoreOutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';

const WATCHDOG_MS = 600_000;
/** Starting Node and loading firedrill, which comes on top of preparing the system. */
const START_MS = 1_000;

/** Each worker prepares the system for itself. So there is one for each core only if the work that is left pays for that. */
export function jobsThatPay(prepareMs: number, leftMs: number): number {
  const byWork = Math.floor(leftMs / (prepareMs + START_MS));
  return byWork < 2 ? byWork : Math.min(defaultJobs(), byWork);
}

export interface Here {
  planOf(seed: number): RunPlan;
  /** Rejects with `OutOfTime` if the time cuts the run off, which it must not do with one that is owed. */
  run(plan: RunPlan, isOwed: boolean): Promise<RunResult>;
}

export class ExploringEngine implements CampaignEngine {
  readonly name = 'explore';
  readonly rangeRuns = 1;
  rangesMax = 1;
  private readonly here: Here;
  private pool: Pool | undefined;

  constructor(here: Here) {
    this.here = here;
  }

  /** A single job needs no worker. */
  start(jobs: number, config: string | undefined): void {
    if (jobs < 2 || config === undefined) return;
    const env = { ...process.env, FIREDRILL_CONFIG: config };
    this.pool = new Pool({ jobs, worker: workerEntry(), env, watchdogMs: WATCHDOG_MS });
  }

  async run({ source, priority }: RangeJob): Promise<readonly PoolRun[]> {
    const plan = source.kind === 'plans' ? source.plans[0]! : this.here.planOf(source.seedFrom);
    const isOwed = priority === 'retest';
    const { pool } = this;
    if (pool && this.rangesMax > 1)
      return Promise.all([pool.runOne(plan, {}, isOwed)]).catch((error) =>
        error === WITHDRAWN ? [] : Promise.reject(error),
      );
    const ofWorker = pool?.runOne(plan).catch(() => undefined);
    const result = await this.here.run(plan, isOwed).catch(ignoreOutOfTime);
    // A run that is cut off has no result, as with a worker that is ended. The coordinator counts it.
    if (result === undefined) return new Promise(() => {});
    // A config may give the workers another system, as when a variable has changed. So their first run is also made here.
    if (pool && (await ofWorker)?.result.traceHash === result.traceHash) this.rangesMax = 2 * pool.jobs;
    else await this.close();
    return [{ result, wallMs: 0, ...(result.plan !== plan && { sent: plan }) }];
  }

  withdraw(): void {
    this.pool?.withdraw();
  }

  async close(): Promise<void> {
    this.pool?.close();
    this.pool = undefined;
  }
}
