/** Names that stored files may have, and that nothing else knows any more. */
import { UNIDENTIFIED } from '../circumstance.ts';

/** Stored plans, and scenarios that were copied from them, may have these settings. They have no effect. */
export const DROPPED_SETTINGS: readonly string[] = ['starts', 'inlinedSites', 'javaSites', 'diskErrorsInCalls'];

const FORMER_STRATEGIES = new Map([
  ['guided', 'portfolio'],
  ['returns', 'rounds'],
]);

export const presentStrategy = (stored: string): string => FORMER_STRATEGIES.get(stored) ?? stored;

/** The circumstance of a stall, as it was worded at first. */
export const ONCE_UNIDENTIFIED = 'without a printed error';

/** For a circumstance, or a signature that ends with one. */
export const presentWording = (stored: string): string =>
  stored.endsWith(ONCE_UNIDENTIFIED) ? stored.slice(0, -ONCE_UNIDENTIFIED.length) + UNIDENTIFIED : stored;

/** A plan of 0.2.0 could wait for a function on one host. It now waits for that function on any. */
export const presentMark = (stored: string): string => stored.replace(/^code:\S+ enters (?!.*:\d+$)/, 'call:');
