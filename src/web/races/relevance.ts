/** Which difference a finding is named after. A request often changes side tables, which say little to a reader. */
import type { Difference } from './compare.ts';
import type { SystemProfile } from './profile.ts';

const stemOf = (word: string): string =>
  word
    .toLowerCase()
    .replace(/[^a-z]/g, '')
    .replace(/(ies|e?s|[ey])$/, '');

/** A repeated call does the most harm, because no later fix of the data takes it back. */
function harmRank({ got, allowed, paths }: Difference): number {
  const { of, sign } = (got ?? allowed)!;
  const isSurplus = allowed === undefined && sign === 'new';
  if (of !== 'row') return isSurplus ? 0 : got === undefined ? 3 : 5;
  return isSurplus ? 1 : paths.length > 0 && sign !== 'changed' ? 4 : 2;
}

/** The most telling first. Among rows, that is one which holds a text of the request, or whose table a route names. */
export function byRelevance(
  all: readonly Difference[],
  routes: readonly string[],
  profile: SystemProfile,
): Difference[] {
  const named = routes.flatMap((route) => route.split(/[^\w-]+|(?<=[a-z])(?=[A-Z])/).slice(1)).map(stemOf);
  const rankOf = (difference: Difference): number => {
    const { of, table, cells } = (difference.got ?? difference.allowed)!;
    if (of !== 'row') return harmRank(difference) === 0 ? -100 : harmRank(difference);
    if (profile.logs.has(table)) return 100;
    const signs = [cells.some(({ isGiven }) => isGiven), named.includes(stemOf(table.replace(/.*\./, '')))];
    return harmRank(difference) - 2 * signs.filter(Boolean).length;
  };
  return all.toSorted((one, other) => rankOf(one) - rankOf(other));
}
