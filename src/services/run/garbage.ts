/**
 * V8 lets a gigabyte of dead runs pile up before it collects its old generation. And if it is due when a snapshot is
 * copied, every copy pays for it. So the processes that firedrill starts collect between runs.
 */
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** The old generation may grow by half, and at least by this much. */
const GROWTH_MIN = 96 * 2 ** 20;
/** So little in the young generation is not worth a collection before a copy. */
const YOUNG_MAX = 2 ** 20;

let collector: ((options?: { type: 'minor' }) => void) | undefined;
let liveBytes: number | undefined;

function bytesIn(generation: 'young' | 'old'): number {
  return getHeapSpaceStatistics()
    .filter(({ space_name }) => space_name.startsWith('new_') === (generation === 'young'))
    .reduce((sum, { space_used_size }) => sum + space_used_size, 0);
}

function gc(): NonNullable<typeof collector> {
  if (collector === undefined) {
    // While the flag is set, each new context gets a global `gc`, which programs must not see.
    const wasExposed = runInNewContext('typeof gc') === 'function';
    setFlagsFromString('--expose-gc');
    collector = runInNewContext('gc');
    if (!wasExposed) setFlagsFromString('--no-expose-gc');
  }
  return collector!;
}

export function collectGarbage(): void {
  gc()();
  liveBytes = bytesIn('old');
}

/** A user's own process, such as a test runner's, is left alone. */
export function collectGarbageIfDue(): void {
  if (!process.execArgv.includes('--single-threaded')) return;
  liveBytes ??= bytesIn('old');
  if (bytesIn('old') > liveBytes + Math.max(GROWTH_MIN, liveBytes / 2)) collectGarbage();
}

/** Otherwise each copy would move what earlier runs have left in the young generation, and fault on every page of it. */
export function collectBeforeCopy(): void {
  collectGarbageIfDue();
  // An object leaves the young generation when it has survived two collections.
  for (let round = 0; round < 2 && bytesIn('young') > YOUNG_MAX; round++) gc()({ type: 'minor' });
}
