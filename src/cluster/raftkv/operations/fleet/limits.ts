import type { UnitSettings } from '../../../../platform/host/unit-file.ts';
import { SECOND, type Us } from '../../../../sim/time.ts';

/** What a server needs for itself: our own figures. */
export const NEEDS = { files: 16, threads: 8 } as const;

/** Why no process can start under these limits; '' when one can. */
export function startProblem({ LimitNOFILE: files, LimitNPROC: threads }: UnitSettings): string {
  if (threads < NEEDS.threads) return `runtime: failed to create new OS thread (have ${threads} already; errno=11)`;
  return files < NEEDS.files ? 'Failed to create store: too many open files' : '';
}

/** Linux puts a process above `MemoryHigh` to sleep, by the square of the excess and for at most two seconds. */
export function throttleUs({ MemoryHigh }: UnitSettings, usedBytes: number): Us {
  if (usedBytes <= MemoryHigh) return 0;
  const excess = usedBytes / MemoryHigh - 1;
  return Math.floor(Math.min(2, 64 * excess * excess) * SECOND);
}
