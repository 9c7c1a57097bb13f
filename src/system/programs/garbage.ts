/**
 * V8 lets a gigabyte of dead runs pile up before it collects its old generation. So the processes that firedrill
 * starts collect between runs.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The old generation may grow by half, and at least by this much. */
let growthMin = 96 * 2 ** 20;

let collect: (() => void) | undefined;
let liveBytes: number | undefined;

function oldBytes(): number {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !space_name.startsWith('new_'));
  return spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0);
}

function collectGarbage(): void {
  if (collect === undefined) {
    // While the flag is set, each new context gets a global `gc`, which programs must not see.
    const wasExposed = runInNewContext('typeof gc') === 'function';
    setFlagsFromString('--expose-gc');
    collect = runInNewContext('gc') as () => void;
    if (!wasExposed) setFlagsFromString('--no-expose-gc');
  }
  collect();
  liveBytes = oldBytes();
}

/** For runs that hold much memory outside the heap, and that cost far more than a collection. */
export function collectGarbageEarly(): void {
  growthMin = 0;
}

/** A user's own process, such as a test runner's, is left alone. */
export function collectGarbageIfDue(): void {
  if (!process.execArgv.includes('--single-threaded-gc')) return;
  liveBytes ??= oldBytes();
  if (oldBytes() > liveBytes + Math.max(growthMin, liveBytes / 2)) collectGarbage();
}
