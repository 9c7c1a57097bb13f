/** The names in a user's record, in an order that does not depend on how it was written. The deterministic layers may use this. */
export const sortedKeys = (record: object): string[] => Object.keys(record).sort();
