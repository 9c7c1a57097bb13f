/** The `needs` of an entry, and all that a failure offers to meet them. */

import { readFacts } from '../../../plan/finding-facts.ts';
import { A_POWER_LOSS, A_RESTART, hasNeeds, INVARIANT } from '../../../plan/losses.ts';
import type { Finding } from '../../../plan/result.ts';

export function needsOf({ property, args }: Finding): { needs: readonly string[]; conditions: readonly string[] } {
  if (!hasNeeds(property)) return { needs: [], conditions: [] };
  const { at, needs = [], earlierEvents, conditions = earlierEvents ?? [] } = readFacts(args);
  if (property !== INVARIANT || needs.length > 0) return { needs, conditions };
  // Without a workload nothing follows the losses and crashes, so an assertion is known by its place, as a crash is.
  if (earlierEvents === undefined && at) {
    const place = [`the assertion in ${`${at}`.replace(/:\d+/g, '')}`];
    return { needs: place, conditions: place };
  }
  return { needs: [A_POWER_LOSS, A_RESTART].filter((each) => conditions.includes(each)).slice(0, 1), conditions };
}
