import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { program } from '../programs/node/programs.ts';

it('a run is freed although one of its programs had a timer when it ended', () => {
  // While V8 optimises a function in another thread, it holds the objects that the function has seen.
  const flags = ['--no-concurrent-recompilation'];
  const script = join(import.meta.dirname, 'freed-run.ts');
  const entry = program('setInterval(() => {}, 100);');
  expect(execFileSync(process.execPath, [...flags, script, entry], { encoding: 'utf8' })).toBe('freed');
});

/** A run keeps more and more memory outside the heap. Returns how many collections firedrill forced within it. */
function collectionsWithin(mebibytes: number, flags: string[]): number {
  const script = program(`
    import { constants, PerformanceObserver } from 'node:perf_hooks';
    import { setImmediate } from 'node:timers/promises';
    import * as garbage from '${new URL('../../src/system/programs/garbage.ts', import.meta.url)}';
    const entries = [];
    const observer = new PerformanceObserver((list) => entries.push(...list.getEntries()));
    observer.observe({ type: 'gc' });
    const world = { events: 0, afterEvent: null, disk: [] };
    garbage.collectInRunsToo();
    garbage.collectGarbageIfDue();
    garbage.collectGarbageWithin(world);
    for (; world.events < ${mebibytes} * 16; world.events++) {
      world.disk.push(new ArrayBuffer(2 ** 16));
      world.afterEvent?.(0);
    }
    await setImmediate();
    entries.push(...observer.takeRecords());
    console.log(entries.filter(({ detail }) => detail.flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED).length);`);
  return Number.parseInt(execFileSync(process.execPath, [...flags, script], { encoding: 'utf8' }), 10);
}

it('a worker collects within a run for each 128 MiB that it grows', () => {
  expect(collectionsWithin(100, ['--single-threaded-gc'])).toBe(0);
  expect(collectionsWithin(330, ['--single-threaded-gc'])).toBe(2);
});

it("a user's own process is not collected within a run", () => {
  expect(collectionsWithin(330, [])).toBe(0);
});
