/**
 * A crashed client leaves its transaction open for a minute. Drivers retry their write conflicts with it all that time, many
 * of them without a pause. A server that answers these more and more slowly spares the run most of the attempts.
 */
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import type { Doc } from './bson.ts';

/** So many conflicts are answered at once. The delay of further ones doubles up to a limit. */
const [PROMPT_COUNT, DELAY_US_MIN, DELAY_US_MAX] = [10, 125 * MS, 2 * SECOND];

/** The number of the transaction with which a session has last had a conflict, and how often in a row. */
export interface Conflicts {
  readonly holder: number | undefined;
  readonly count: number;
}

export const isConflict = (reply: Doc): boolean => reply.get('codeName') === 'WriteConflict';

export const oneMore = (earlier: Conflicts | undefined, holder: number | undefined): Conflicts => ({
  holder,
  count: holder !== undefined && holder === earlier?.holder ? earlier.count + 1 : 1,
});

/** How much later than usual a reply is sent. */
export function delayOf(reply: Doc, conflicts: Conflicts | undefined): Us {
  const excess = isConflict(reply) ? (conflicts?.count ?? 0) - PROMPT_COUNT : 0;
  return excess > 0 ? Math.min(DELAY_US_MIN * 2 ** (excess - 1), DELAY_US_MAX) : 0;
}
