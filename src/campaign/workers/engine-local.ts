import type { RunPlan } from '../../plan/plan.ts';
import { DEFAULT_STRATEGY } from '../strategy.ts';
import type { CampaignEngine, RangeJob, RangeSource } from './engine.ts';
import { plansOf } from './expand.ts';
import { Pool, type PoolOptions, type PoolRun, WITHDRAWN } from './pool.ts';

/** Expands a range; tests and the command hand in one that knows other scenarios. */
export type Expand = (source: RangeSource, count: number) => Promise<readonly RunPlan[]>;

/** Child processes of this machine. Each takes the next run whatever range it belongs to, so all are busy until the last one. */
export class LocalEngine implements CampaignEngine {
  readonly name = 'local';
  readonly rangesMax: number;
  readonly rangeRuns = 1;
  private readonly pool: Pool;
  private readonly expand: Expand;

  constructor(options: PoolOptions & { readonly expand?: Expand }) {
    // Two for each process: one that runs and one that is ready when it ends.
    this.rangesMax = 2 * options.jobs;
    this.pool = new Pool(options);
    this.expand = options.expand ?? plansOf;
  }

  async run({ source, count, priority, explain, filesOf, gate }: RangeJob): Promise<readonly PoolRun[]> {
    const plans = await this.expand(source, count);
    const coverage = source.kind === 'plans' || source.strategy === DEFAULT_STRATEGY;
    const how = { coverage, slim: gate === undefined, explain, filesOf, ...gate };
    const runs = plans.map((plan) => this.pool.runOne(plan, how, priority === 'retest'));
    return Promise.all(runs).catch((error: unknown) => {
      if (error === WITHDRAWN) return [];
      throw error;
    });
  }

  withdraw(): void {
    this.pool.withdraw();
  }

  unfinishedMs(priority: RangeJob['priority']): number {
    return this.pool.unfinishedMs(priority === 'retest');
  }

  async close(): Promise<void> {
    this.pool.close();
  }
}
