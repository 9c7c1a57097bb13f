/** Write skew: a request that the journey expects to be refused is sent beside the write that makes it so. */
import { movesBefore, pairOf } from '../cases.ts';
import { meet } from '../conflicts.ts';
import type { KnownStep } from '../learn.ts';
import type { RaceKind } from './kind.ts';

/** The write that has used up a limit is among the last ones that the check reads. */
const WRITES_MAX = 3;

function mayRefuse(write: KnownStep, refused: KnownStep): boolean {
  const checked = refused.prints.flatMap(({ reads }) => reads);
  return write.role === 'write' && write.succeeds && write.prints.some(({ writes }) => meet(writes, checked));
}

export const WRITE_SKEW: RaceKind = {
  title: 'write skew',
  cases: (journey) =>
    journey.steps
      .filter(({ succeeds, role, problem }) => !succeeds && role !== 'read' && problem === '')
      .flatMap((refused) =>
        journey.steps
          .slice(0, refused.move.step)
          .filter((write) => mayRefuse(write, refused))
          .slice(-WRITES_MAX)
          .map((write) =>
            pairOf(journey, write, refused, [movesBefore(journey, refused, write), movesBefore(journey, write)]),
          ),
      ),
};
