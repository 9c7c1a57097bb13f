import { type Attempt, compactionOf, itemsOf, type WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { Stream } from '../../sim/random.ts';

/** Yields an operation and gets its outcome, or yields a pause in milliseconds. */
export type Steps<Result = void> = Generator<WorkloadInput | number, Result, Attempt>;

/** A few writes that are sent to one node, and of which none may fail. Reads between them are for the history's checker. */
export type Trial = () => Steps<unknown>;

/** What the clients of one workload do. */
export interface Script {
  /** From now on the oldest lease is renewed in every turn. */
  keepLease?(): void;
  /** One client's next operation, with those that belong to it. */
  turn(draw: Stream): Steps;
  /** A read of data that a failed operation has left in doubt, if there is any that a further write would replace. */
  readBack?(): Steps | undefined;
  /** One write of a burst. */
  write(draw: Stream): Steps<Attempt>;
  /**
   * Each kind of write that this run uses, in each partition, and the plainest first. Unless these are the last writes of
   * the run, they hide nothing that a restart could lose.
   */
  trials(draw: Stream, areLast: boolean): Trial[];
  /** Removes data for good, where the workload can. A scenario that asks for a trim gets it, although it has no others. */
  remove?(draw: Stream, isInScenario: boolean): Steps;
  /**
   * Reads all data, or with `isBrief` only that in use. Returns the reads that must lack nothing.
   * It stops at the first read that fails, and returns that one too.
   */
  readAll?(isBrief?: boolean): Steps<Attempt[]>;
  /** A read that shows what this write has stored. */
  readOf?(write: Attempt): WorkloadInput;
  /**
   * Goes on after operations that it has not generated, as `confirm` needs it. `readAll` then includes their data, and
   * `write` begins with an operation that can stand alone. Returns whether such a write may replace their data.
   */
  continueAfter?(inputs: readonly WorkloadInput[]): boolean;
  /** An operation that can be sent after this one has failed, where it needs more than new values. */
  again?(input: WorkloadInput): WorkloadInput;
  /** The times after which something that an operation has made expires. */
  readonly timeoutsMs?: readonly number[] | undefined;
  /** Sends an operation with which such a time may begin. If it is answered, this returns the steps that meet the end. */
  beginTimeout?(draw: Stream, timeoutMs: number): Steps<Steps | undefined>;
  /** Takes what only time can free again, walks away, and returns that answer. It waits for the end, unless `readAll` does. */
  abandon?(): Steps<Attempt>;
  /** Set if this run uses keys with leases. */
  readonly leaseMs?: number | undefined;
  /** Reads the keys that had a lease, up to the first that is not known to be gone. */
  readLeases?(): Steps<Attempt[]>;
  /** From now on it leaves out some or all of the operations that would hide the loss of older data. */
  keepOldData?(extent: 'some' | 'all'): void;
  /** The next writes go to one `fresh` key, and so hide nothing that has gone wrong with the others, or to the `usual` ones again. */
  chooseKeys?(which: 'fresh' | 'usual'): void;
  /** Whether an acknowledged operation shows that the system accepts writes. */
  isProgress(attempt: Attempt): boolean;
}

/** Says whether this run uses an optional function, which the first run and one generated plan in `odds` do. */
export type Uses = (option: unknown, odds: number) => boolean;

/** Where a reader goes on after a read or a poll that began at `from`. */
export function positionAfter(read: Attempt, from: number): number {
  const last = itemsOf(read).at(-1);
  if (last === undefined) return Math.max(from, compactionOf(read) ?? 0);
  return Math.max(from, ('offset' in last ? last.offset : last.revision) + 1);
}

/** The highest number among the names, such as `k3` or `v114`, that these operations have with this letter. */
export function highestIn(inputs: readonly WorkloadInput[], letter: 'k' | 'v'): number {
  const names = JSON.stringify(inputs).matchAll(new RegExp(`"${letter}(\\d+)"`, 'g'));
  return [...names].reduce((most, [, number]) => Math.max(most, Number(number)), 0);
}
