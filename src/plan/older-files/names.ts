/** Names that stored files may have, and that nothing else knows any more. */

/** Stored plans, and scenarios that were copied from them, may have these settings. They have no effect. */
export const DROPPED_SETTINGS: readonly string[] = ['starts', 'inlinedSites', 'javaSites', 'diskErrorsInCalls'];

const FORMER_STRATEGIES = new Map([
  ['guided', 'portfolio'],
  ['returns', 'rounds'],
]);

export const presentStrategy = (stored: string): string => FORMER_STRATEGIES.get(stored) ?? stored;
