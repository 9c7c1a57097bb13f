/** The worker processes of an exploration. It makes every run itself for which they give no result. */
import { availableParallelism, freemem } from 'node:os';
import { Worker, workerEntry } from '../campaign/pool.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { RunResult } from '../plan/result.ts';

const WATCHDOG_MS = 600_000;
/** Starting Node and loading firedrill, which comes on top of preparing the system. */
const START_MS = 1_000;

/** Each worker prepares the system for itself. So there is one for each core only if the work that is left pays for that. */
export function jobsThatPay(prepareMs: number, leftMs: number): number {
  const byWork = Math.floor(leftMs / (prepareMs + START_MS));
  const byMemory = Math.floor(Math.min(freemem(), process.availableMemory()) / (2 * process.memoryUsage.rss()));
  return Math.min(availableParallelism(), byWork, byMemory);
}

export class Jobs {
  private readonly workers = new Set<Worker>();
  private idle: Worker[] = [];
  private readonly waiting: ((worker: Worker) => void)[] = [];

  get count(): number {
    return this.workers.size;
  }

  /** A single job needs no worker. */
  start(count: number, config: string | undefined): void {
    if (count < 2 || config === undefined) return;
    const options = { worker: workerEntry(), env: { ...process.env, FIREDRILL_CONFIG: config } };
    this.idle = Array.from({ length: count }, () => new Worker(options, this.workers));
  }

  /** Undefined without workers, and for a run that has thrown or lost its process. */
  async run(plan: RunPlan): Promise<RunResult | undefined> {
    if (this.count === 0) return undefined;
    const worker = this.idle.pop() ?? (await new Promise<Worker>((take) => this.waiting.push(take)));
    const request = { index: 0, planJson: JSON.stringify(plan) };
    const tried = this.count === 0 ? undefined : await worker.run(request, plan, WATCHDOG_MS);
    const next = this.waiting.shift();
    if (next === undefined) this.idle.push(worker);
    else next(worker);
    return tried?.kind === 'done' ? tried.run.result : undefined;
  }

  stop(): void {
    for (const worker of this.workers) worker.kill();
    this.workers.clear();
  }
}
