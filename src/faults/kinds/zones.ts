import { zone } from '../kind.ts';
import type { Strike } from '../strike.ts';

export const ANY_ZONE = zone(['copies', 'slots', 'files'], 'any');
/** Zones with redundant witnesses or copies: class C may strike there within the budget. */
export const WITNESS_ZONE = zone(['copies', 'slots'], 'journal-prepares');

/** Zones as they are drawn: records twice as often as the others. */
export const WITNESSES = ['journal-headers', 'journal-prepares', 'journal-prepares', 'superblock'] as const;
export const JOURNAL = ['journal-headers', 'journal-prepares'] as const;

/** What the names of the files in the fault's zone begin with; empty for `any`. */
export function zonePrefix(strike: Strike): string {
  const name = strike.choice('zone');
  return name === 'any' ? '' : strike.zoneFiles(name).prefix;
}
