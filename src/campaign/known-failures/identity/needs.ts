/** The `needs` of an entry, and all that a failure offers to meet them. */
import { A_POWER_LOSS, A_RESTART, hasNeeds, INVARIANT, listIn } from '../../../plan/losses.ts';
import type { Finding } from '../../../plan/result.ts';

export function needsOf({ property, args }: Finding): { needs: string[]; conditions: string[] } {
  const needs = hasNeeds(property) ? listIn(args['needs']) : [];
  const conditions = hasNeeds(property) ? listIn(args['conditions'] ?? args['earlierEvents']) : [];
  if (property !== INVARIANT || needs.length > 0) return { needs, conditions };
  // Without a workload nothing follows the losses and crashes, so an assertion is known by its place, as a crash is.
  if (args['earlierEvents'] === undefined && args['at']) {
    const place = [`the assertion in ${`${args['at']}`.replace(/:\d+/g, '')}`];
    return { needs: place, conditions: place };
  }
  return { needs: [A_POWER_LOSS, A_RESTART].filter((each) => conditions.includes(each)).slice(0, 1), conditions };
}
