/**
 * Where runs are made. A command gives ranges of plans to a `CampaignEngine`. engine-local.ts runs them in the child
 * processes of pool.ts, and the folder bullmq sends them to other machines. worker-runs.ts is the side of a worker.
 */
import type { RunPlan } from '../../plan/plan.ts';
import type { PoolRun } from './pool.ts';
import type { ExplainRequest, RunRequest } from './worker-protocol.ts';

/**
 * What a range of runs is made from. `seeds` is expanded by whoever runs it (`expand.ts`), so that a job is a few
 * numbers; `plans` carries whole plans, as second runs need them, and their results carry coverage.
 */
export type RangeSource =
  | {
      readonly kind: 'seeds';
      readonly scenario: string;
      readonly variant: string;
      readonly strategy: string;
      readonly seedFrom: number;
      readonly unrestricted: boolean;
      readonly profile?: string | undefined;
    }
  | { readonly kind: 'plans'; readonly plans: readonly RunPlan[] };

/** A range of consecutive runs of a campaign: run i of it has the campaign's index `firstIndex` + i. */
export interface RangeJob {
  /** Unique name of the campaign, independent of the database. */
  readonly campaign: string;
  readonly firstIndex: number;
  readonly count: number;
  readonly source: RangeSource;
  readonly priority: 'retest' | 'rest';
  /** Of a second run. Only workers of this machine heed it. */
  readonly explain?: ExplainRequest | undefined;
  /** The release whose read files the runs list. Only workers of this machine heed it. */
  readonly filesOf?: string | undefined;
  /** Of a gate's runs, which also get their whole results. */
  readonly gate?: GateRequest | undefined;
}

/** The clocks of other machines may differ, so only workers of this one heed `endsAtMs`. */
export type GateRequest = Pick<RunRequest, 'filesOf' | 'reachedFor' | 'endsAtMs'>;

/** What executes ranges: child processes of this machine, or workers behind a queue. */
export interface CampaignEngine {
  readonly name: string;
  /** How many ranges it wants to hold at once (back-pressure). */
  readonly rangesMax: number;
  /** Runs of a range at most. One for an engine beside us, so that each result is stored at once. */
  readonly rangeRuns: number;
  /**
   * Runs one range; resolves with its runs in order. At-least-once delivery is the engine's affair: a range may run
   * twice, its results are equal.
   */
  run(job: RangeJob): Promise<readonly PoolRun[]>;
  /** From now on, a range that no worker has taken ends without runs. Second runs are still made. */
  withdraw?(): void;
  /** Whether nobody is there who could finish the ranges that wait. Absent: the engine has workers of its own. */
  readonly isDeserted?: boolean;
  /** The real time that the runs under way with this priority have taken so far. A queue does not know it. */
  unfinishedMs?(priority: RangeJob['priority']): number;
  /** Ends what still runs; ranges that have no results then never get any. */
  close(): Promise<void>;
}

/** An engine holds two ranges for each worker: one that runs, and one that is ready when it ends. */
export const workersOf = ({ rangesMax }: CampaignEngine): number => Math.ceil(rangesMax / 2);

/** Makes one run of a plan. Unless the job says otherwise, it goes before the ranges that wait and is never withdrawn. */
export async function runSingle(
  engine: Pick<CampaignEngine, 'run'>,
  plan: RunPlan,
  job: Pick<RangeJob, 'campaign' | 'firstIndex'> & Partial<RangeJob>,
): Promise<PoolRun> {
  const [run] = await engine.run({ priority: 'retest', ...job, count: 1, source: { kind: 'plans', plans: [plan] } });
  return run!;
}
