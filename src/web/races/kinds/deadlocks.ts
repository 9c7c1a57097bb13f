/** A request that takes several locks meets itself with the same things named in another order. */
import { distinctWrites, movesBefore } from '../cases.ts';
import type { KnownStep } from '../learn.ts';
import { REORDERINGS, reordered } from '../reorder.ts';
import type { RaceKind } from './kind.ts';

function takesSeveralLocks({ prints }: KnownStep): boolean {
  const locking = prints.filter(
    ({ embedded, writes, locks, isFunction }) => !embedded && (writes.length > 0 || locks || isFunction),
  );
  return (
    locking.filter(({ transaction }) => transaction >= 0).length > 1 || locking.some(({ points }) => points.length > 0)
  );
}

export const DEADLOCKS: RaceKind = {
  title: 'deadlocks',
  cases: (journey) =>
    distinctWrites(journey)
      .filter(takesSeveralLocks)
      .flatMap((step) =>
        REORDERINGS.filter((reorder) => reordered(step.sent.request, reorder) !== step.sent.request).map((reorder) => {
          const before = movesBefore(journey, step);
          // The way back may be open only after the request itself, as when it pays into an empty account.
          return {
            steps: [step, step],
            requests: [step.move, { ...step.move, reorder }],
            befores: [before, [...before, step.move]],
          };
        }),
      ),
};
