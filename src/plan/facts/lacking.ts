import type { FactLog } from './fact-log.ts';
import type { Counted } from './facts.ts';

const PLACES = ['member', 'partition', 'operation'] as const;

/** The checks that were due in some of these runs, and have compared nothing at that place in any of them. */
export function lackingIn(sum: FactLog): Counted<'dueChecks'>[] {
  const counts = sum.list('comparisons');
  return sum.list('dueChecks').filter((due) => {
    const own = counts.filter(({ kind, name }) => kind === due.kind && name === due.name);
    return !own.some((each) => PLACES.every((place) => due[place] === '' || due[place] === each[place]));
  });
}
