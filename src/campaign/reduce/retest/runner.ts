/** How a command makes the runs of a retest, and for how long. */
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { slowdown } from '../../../plan/slowdown.ts';
import type { Waiver } from '../../known-failures/waivers.ts';
import type { RunPlanFunction } from '../../workers/worker-protocol.ts';

const LIMIT_MS = 15 * 60_000;

/** Gives the results in the order of the plans. Runs are given up at `endsAtMs`, which is a time of `Date.now()`. */
export type Execute = (plans: readonly RunPlan[], endsAtMs?: number) => Promise<readonly RunResult[]>;

export interface Limits {
  /** What the user has given as `--runs`. */
  readonly runs?: number | undefined;
  /** The real time for one failure. */
  readonly forMs?: number | undefined;
}

export interface Runner extends Limits {
  readonly execute: Execute;
  /** How many plans can run at once. The answers do not depend on it. */
  readonly width: number;
  /** The accepted failures. The default is the project's file. */
  readonly waivers?: readonly Waiver[];
  /** `runs` is only a default, so the runs without which there is no pass come on top. */
  readonly mayExceedRuns?: boolean | undefined;
  /** The release on which `execute` runs the plans, if they do not name it. */
  readonly release?: string | undefined;
  say?(progress: string): void;
}

export const endOf = ({ forMs = LIMIT_MS * slowdown() }: Limits): number => Date.now() + forMs;

/** Runs the plans in this process. */
export function oneByOne(runPlan: RunPlanFunction): Runner {
  const execute: Execute = async (plans, endsAtMs = Infinity) => {
    const how = { recording: false, mustStop: () => Date.now() >= endsAtMs };
    const results: RunResult[] = [];
    for (const plan of plans) results.push((await runPlan(plan, how)).result);
    return results;
  };
  return { execute, width: 1 };
}

/** Runs the plan of each item, in batches, for as long as the caller wants results and time is left. */
export async function* resultsOf<Item>(
  items: readonly Item[],
  planOf: (item: Item) => RunPlan,
  { execute, width }: Runner,
  endsAtMs: number,
): AsyncGenerator<readonly [Item, RunResult]> {
  for (let from = 0; from < items.length && Date.now() < endsAtMs; from += width) {
    const batch = items.slice(from, from + width);
    const results = await execute(batch.map(planOf), endsAtMs);
    if (Date.now() >= endsAtMs) return;
    yield* batch.map((item, at) => [item, results[at]!] as const);
  }
}
