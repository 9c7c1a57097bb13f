/** A risk is a kind of moment at which a power loss looks harmful. It is only a suspicion, which a further run tests. */
import type { WithFacts } from '../../plan/facts/facts.ts';

export const POWER_CUT = 'host.power-loss-at-risk';

/**
 * A majority of the disks could lose a value at its `answer`, or after the `removal` of a copy. With `rename`, a node has
 * stored a value while an earlier rename is still unsynced.
 */
export const RISKY_MOMENTS = ['answer', 'removal', 'rename'] as const;

export type Risk = {
  readonly moment: (typeof RISKY_MOMENTS)[number];
  /** The kind of file that has lost the copy or has been renamed. */
  readonly file: string;
};

export function risksOf({ facts }: WithFacts): Risk[] {
  const all = facts?.risks ?? [];
  return RISKY_MOMENTS.flatMap((moment) =>
    all.filter((each) => each.moment === moment).map(({ file }) => ({ moment, file })),
  );
}
