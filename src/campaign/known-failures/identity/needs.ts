/** The `needs` of an entry, and all that a failure offers to meet them. */

import { readFacts } from '../../../plan/finding-facts.ts';
import { A_POWER_LOSS, A_RESTART, hasNeeds, INVARIANT } from '../../../plan/losses.ts';
import type { Finding } from '../../../plan/result.ts';

const ASSERTION = 'the assertion in ';
/** The user's own checks may give `at` a time. */
const SOURCE_LINE = /[a-z].*:\d+/i;

export const isAssertionPlace = (need: string): boolean => need.startsWith(ASSERTION);

export function needsOf({ property, args }: Finding): { needs: readonly string[]; conditions: readonly string[] } {
  if (!hasNeeds(property)) return { needs: [], conditions: [] };
  const { at = '', hookStack, needs = [], earlierEvents = [], conditions = earlierEvents } = readFacts(args);
  if (property !== INVARIANT) return { needs, conditions };
  // An assertion is known by its place, as a crash is.
  const place = SOURCE_LINE.test(`${at}`) ? [ASSERTION + `${at}`.replace(/:\d+/g, '')] : [];
  const all = { needs: [...needs, ...place], conditions: [...conditions, ...place] };
  if (all.needs.length > 0 || hookStack !== undefined) return all;
  return { needs: [A_POWER_LOSS, A_RESTART].filter((each) => conditions.includes(each)).slice(0, 1), conditions };
}
