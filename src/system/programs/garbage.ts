/**
 * V8 lets a gigabyte of dead runs pile up before it collects its old generation. So the processes that firedrill
 * starts collect between runs, and within runs that move much data.
 */
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { World } from '../../sim/world.ts';

/** The old generation may grow by half, and at least by this much. */
const GROWTH_MIN = 96 * 2 ** 20;
/** Within a run most of the memory is alive, so a collection there has to wait for more. */
const GROWTH_IN_RUN = 128 * 2 ** 20;
const EVENTS_BETWEEN_LOOKS = 64;

let collect: (() => void) | undefined;
let liveBytes: number | undefined;
let collectsInRuns = false;

/** The virtual disks and the data in sockets lie outside the heap, and are freed with its old generation. */
function oldBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !space_name.startsWith('new_'));
  return spaces.reduce((sum, { space_used_size }) => sum + space_used_size, getHeapStatistics().external_memory);
}

/** Returns the bytes that are left. */
export function collectGarbage(): number {
  if (collect === undefined) {
    // While the flag is set, each new context gets a global `gc`, which programs must not see.
    const wasExposed = runInNewContext('typeof gc') === 'function';
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
    if (!wasExposed) setFlagsFromString('--no-expose-gc');
  }
  collect();
  return oldBytes();
}

/** For runs that hold much memory outside the heap, and that cost far more than a collection. */
export function collectInRunsToo(): void {
  collectsInRuns = true;
}

/** A user's own process, such as a test runner's, is left alone. */
export function collectGarbageIfDue(): void {
  if (!process.execArgv.includes('--single-threaded-gc')) return;
  liveBytes ??= oldBytes();
  if (oldBytes() > liveBytes + Math.max(GROWTH_MIN, liveBytes / 2)) liveBytes = collectGarbage();
}

/** To be called after `collectGarbageIfDue`, for the run that follows it. */
export function collectGarbageWithin(world: World): void {
  if (liveBytes === undefined || !collectsInRuns) return;
  const { afterEvent } = world;
  // A large process must not be due at the start of every run.
  let dueBytes = liveBytes + Math.max(GROWTH_IN_RUN, liveBytes);
  world.afterEvent = (host) => {
    afterEvent?.(host);
    if (world.events % EVENTS_BETWEEN_LOOKS !== 0 || oldBytes() < dueBytes) return;
    const left = collectGarbage();
    dueBytes = left + Math.max(GROWTH_IN_RUN, left / 4);
  };
}
