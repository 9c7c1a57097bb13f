/**
 * The first part of a program's start, made independent of the run so that it can come from a template. It has fixed times, ids,
 * random bytes and turns of threads. Nothing else runs meanwhile, and it ends when a thread first waits for the world.
 */
import type { FineClock } from '../clock.ts';
import type { Process, Thread } from '../tasks/tasks.ts';
import type { WaitQueue } from '../waiting.ts';

/** The ids of the process and of its further threads lie below those of all boots. */
export const FIXED_PID = 999;
const FIRST_TID = 100;
/** Its time ends where that of a host begins, so no clock goes back. */
const DURATION_NS = 300_000_000;
/** It goes on through shorter sleeps. */
const SLEEP_NS_MAX = 25_000_000;

const deadlineOf = ({ wait }: Thread): number => wait?.deadlineNs ?? Infinity;

export class FixedStart {
  readonly process: Process;
  /** The threads of other processes that can run after it. */
  readonly postponed: Thread[] = [];
  tids = FIRST_TID;
  draws = 0;
  private readonly clock: FineClock;
  private readonly endNs: number;

  /** Gives the threads real processes where the cache has stood in for them. */
  finishCache: () => void = () => {};

  constructor(process: Process, clock: FineClock) {
    this.process = process;
    this.clock = clock;
    this.endNs = clock.bootNs;
  }

  get isOutOfTime(): boolean {
    return this.clock.nowNs >= this.endNs || this.tids >= FIXED_PID - 1;
  }

  /** Lets the clock show the fixed time during `run`. The host is then as much later as that has taken. */
  withFixedTime(run: () => void): void {
    const { clock } = this;
    const { nowNs, wallOffsetUs } = clock;
    const beginNs = this.endNs - DURATION_NS;
    clock.nowNs = beginNs;
    clock.wallOffsetUs = clock.firstWallOffsetUs;
    try {
      run();
    } finally {
      clock.nowNs = nowNs + Math.min(DURATION_NS, clock.nowNs - beginNs);
      clock.wallOffsetUs = wallOffsetUs;
    }
  }

  /** Takes the thread that follows `last` from the queue, or ends a short sleep. `held` is no part of the world. */
  next(last: Thread, queue: Thread[], held: WaitQueue): Thread | undefined {
    const waitsForWorld = last.wait?.on?.some((each) => each !== held) ?? false;
    // A fault may have cut the program off, and its threads then stay as they are.
    const { isStopped, job } = this.process;
    if (waitsForWorld || this.isOutOfTime || isStopped || !job.isAlive) return undefined;
    if (queue.length > 0) return queue.shift();
    const [sleeper] = [...this.process.threads].sort(
      (one, other) => Math.sign(deadlineOf(one) - deadlineOf(other)) || 0,
    );
    if (sleeper === undefined) return undefined;
    if (deadlineOf(sleeper) >= Math.min(this.endNs, this.clock.nowNs + SLEEP_NS_MAX)) return undefined;
    this.clock.nowNs = Math.max(this.clock.nowNs, deadlineOf(sleeper));
    sleeper.hasTimedOut = true;
    return sleeper;
  }
}
