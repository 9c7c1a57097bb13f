/** What a command gives to a retest or a measurement. */

import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { slowdown } from '../../../plan/slowdown.ts';
import type { AcceptedFailure } from '../../known-failures/failure-key.ts';
import type { Runner } from '../runner.ts';

const LIMIT_MS = 15 * 60_000;

export interface RetestLimits {
  /** What the user has given as `--runs`. */
  readonly runs?: number | undefined;
  /** The real time for one failure. */
  readonly forMs?: number | undefined;
  /** After the answer whether the failure is gone, the wider search near it and near the changed code follows. */
  readonly nearby?: boolean | undefined;
  /** The user has asked to go on from the runs of an earlier retest. */
  readonly resume?: boolean | undefined;
}

/** The answers do not depend on `width`. A gate has an `execute` of its own, because its runs may go to a queue. */
export interface Setting extends RetestLimits, Pick<Runner, 'execute' | 'width'> {
  /** The accepted failures. The default is the project's file. */
  readonly acceptedFailures?: readonly AcceptedFailure[];
  /** `runs` is only a default, so the runs without which there is no pass come on top. */
  readonly mayExceedRuns?: boolean | undefined;
  /** The release on which `execute` runs the plans, if they do not name it. */
  readonly release?: string | undefined;
  say?(progress: string): void;
}

export const endOf = ({ forMs = LIMIT_MS * slowdown() }: RetestLimits): number => Date.now() + forMs;

/** Runs the plan of each item, in batches, for as long as the caller wants results and time is left. */
export async function* resultsOf<Item>(
  items: readonly Item[],
  planOf: (item: Item) => RunPlan,
  { execute, width }: Setting,
  endsAtMs: number,
): AsyncGenerator<readonly [Item, RunResult]> {
  for (let from = 0; from < items.length && Date.now() < endsAtMs; from += width) {
    const batch = items.slice(from, from + width);
    const results = await execute(batch.map(planOf), endsAtMs);
    if (Date.now() >= endsAtMs) return;
    yield* batch.map((item, at) => [item, results[at]!] as const);
  }
}
