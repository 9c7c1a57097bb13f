/** The usual cures of findings, in MongoDB's words. */

/** What a finding of the search for races shows. */
interface Finding {
  readonly isRace: boolean;
  /** The request itself leaves other data, and no call, mail, crash or background work is to blame. */
  readonly isPlain: boolean;
  /** The shapes of the request's writes. */
  readonly writes: readonly string[];
  /** The collection that differs most, and whether it does so by a new document. */
  readonly table: string;
  readonly isNew: boolean;
}

const SHAPE = /^[^\s(]+\.(insert|(update|replace|delete|findOneAnd)\w+)\(/;

/** Undefined where the general cure holds, and '' where no pattern is clear. */
export function mongoCure({ isRace, isPlain, writes, table, isNew }: Finding): string | undefined {
  if (writes.length === 0 || !writes.every((shape) => SHAPE.test(shape))) return undefined;
  if (!isPlain) return isRace ? '' : undefined;
  if (!isRace) return 'put the writes of the request into one transaction, as with session.withTransaction().';
  if (isNew)
    return `if the request checks ${table} first, add a unique index on the checked fields and handle the error 11000. Otherwise let one findOneAndUpdate decide which request goes on.`;
  return `change ${table} with one update that also checks (a condition in the filter, and $inc or $push), or read and write in one transaction.`;
}
