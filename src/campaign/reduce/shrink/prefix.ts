import type { Shown } from '../../../plan/same-failure.ts';

/**
 * Finds a count of items, in the order of time, with which the run fails while it does not with one fewer. These two runs
 * are equal up to that item, so no shift of earlier timing can have made the difference. All `count` items fail.
 */
export async function shortestPrefix(
  count: number,
  guess: number,
  tryFirst: (count: number) => Promise<Shown>,
): Promise<{ readonly count: number; readonly isLastNeeded: boolean }> {
  let enough = count;
  let tooFew = -1;
  let isLastNeeded = false;
  for (let next = Math.min(guess, count - 1), stride = 1; tooFew + 1 < enough; stride *= 2) {
    const shown = await tryFirst(next);
    if (shown === 'same') enough = next;
    else [tooFew, isLastNeeded] = [next, shown === 'gone'];
    next = tooFew < 0 ? Math.max(0, enough - stride) : Math.min(tooFew + stride, (tooFew + enough) >> 1);
  }
  return { count: enough, isLastNeeded };
}
