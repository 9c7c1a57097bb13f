import { type Attempt, compactionOf, itemsOf, type WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { Stream } from '../../sim/random.ts';

/** Yields an operation and gets its outcome, or yields a pause in milliseconds. */
export type Steps<Result = void> = Generator<WorkloadInput | number, Result, Attempt>;

/** What the clients of one workload do. */
export interface Script {
  /** One client's next operation, with those that belong to it. */
  turn(draw: Stream): Steps;
  /** One write of a burst. */
  write(draw: Stream): Steps<Attempt>;
  /** Removes data for good, where the workload can. */
  remove?(draw: Stream): Steps;
  /**
   * Reads all data, or with `isBrief` only that in use. Returns the reads that must lack nothing.
   * It stops at the first read that fails, and returns that one too.
   */
  readAll?(isBrief?: boolean): Steps<Attempt[]>;
  /** Waits for what must happen by itself before the run ends. */
  finish?(isLate: () => boolean): Steps | undefined;
  /** Whether an acknowledged operation shows that the system accepts writes. */
  isProgress(attempt: Attempt): boolean;
}

/** Says whether this run uses an optional function, which the first run and one generated plan in `odds` do. */
export type Uses = (option: unknown, odds: number) => boolean;

export const RETRY_MS = 500;

/** Where a reader goes on after a read or a poll that began at `from`. */
export function positionAfter(read: Attempt, from: number): number {
  const last = itemsOf(read).at(-1);
  if (last === undefined) return Math.max(from, compactionOf(read) ?? 0);
  return Math.max(from, ('offset' in last ? last.offset : last.revision) + 1);
}
