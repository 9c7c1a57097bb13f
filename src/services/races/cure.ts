/** The usual cure of a finding, where its pattern is clear. */
import { mongoCure } from '../../servers/mongodb/cures.ts';
import type { Act } from './acts.ts';
import { type Entry, lineOf } from './compare.ts';
import type { Verdict } from './grades.ts';
import type { Attempt } from './trials.ts';
import { ignoredCommit, isRace, mainDifference, repeatsCall, tablesOf } from './words.ts';

/** The commands of Redis begin with none of these words. */
const isSql = ({ place }: Act): boolean =>
  /^\(?(SELECT|INSERT|UPDATE|DELETE|MERGE|WITH|CALL|CREATE|TRUNCATE|COMMIT)\b/i.test(place.shape);

/** '' where no pattern is clear. */
export function cureOf(attempt: Attempt, verdict: Verdict): string {
  if (isRace(attempt) && ignoredCommit(verdict) !== undefined)
    return 'await the COMMIT, and when it fails, run the transaction again or let the request fail.';
  const main = mainDifference(verdict);
  const entry = main?.got ?? main?.allowed;
  const writes = verdict.acts.filter(({ who, statement }) => who === 0 && statement.access().writes.length > 0);
  const ofMongo = mongoCure({
    isRace: isRace(attempt),
    isPlain: verdict.grade !== 'dies' && verdict.grade !== 'lost' && !verdict.at.isLate && entry?.of === 'row',
    writes: writes.map(({ statement }) => statement.shape),
    table: entry?.table ?? '',
    isNew: entry?.sign === 'new',
  });
  if (ofMongo !== undefined) return ofMongo;
  const cure = isRace(attempt) ? raceCure(verdict) : interruptionCure(verdict);
  // SQLite has no row locks, and its transactions are always serializable.
  return verdict.at.statement.embedded && /\block (a|the first) row|FOR UPDATE/.test(cure)
    ? 'put the check and the writes into one transaction (BEGIN IMMEDIATE) that no other request shares, or let one UPDATE both check and change the row.'
    : (verdict.at.statement.inOwnWords?.(cure) ?? cure);
}

const indexCure = (table: string, key: readonly string[]): string =>
  `add a unique index on ${table}${key.length === 0 ? '' : ` (${key.join(', ')})`}, and handle its violation or write INSERT ... ON CONFLICT.`;

function raceCure(verdict: Verdict): string {
  const { acts, got, grade } = verdict;
  const main = mainDifference(verdict);
  if (grade === 'dies') return 'await the statement and handle its error, or write INSERT ... ON CONFLICT.';
  if (main !== undefined && (main.got ?? main.allowed)!.of !== 'row' && main.allowed === undefined)
    return `claim the row before the ${main.got!.of}, with one UPDATE ... WHERE that only one request can win${repeatsCall(verdict) ? ', and send an idempotency key' : ''}.`;
  if (main?.got?.expires && verdict.seenBy !== undefined && acts.some(isSql))
    return 'if this key is a cache, put a version into its name or value, or let it expire as soon as a stale answer can be borne.';
  const own = acts.filter(({ who, call }) => who === 0 && call === undefined);
  const check = (table: string): Act | undefined =>
    own.find(
      ({ statement }, at) =>
        !/^CREATE\b/i.test(statement.shape) &&
        statement.access().reads.includes(table) &&
        own.slice(at + (verdict.at === own[at] ? 0 : 1)).some((each) => each.statement.access().writes.includes(table)),
    );
  const changed = verdict.differences
    .filter((each) => (each.got ?? each.allowed)!.sign === 'changed')
    .map(({ table }) => table);
  const table = [...changed, ...tablesOf(verdict)].find(check);
  const isTwin = (row: Entry): boolean => got.entries.filter((each) => lineOf(each) === lineOf(row)).length > 1;
  const surplus = main?.allowed === undefined && main?.got?.sign === 'new' ? main.got : undefined;
  // The check may be in a trigger. The text of the request is then the only key that is known.
  const given = surplus?.cells.filter(({ isGiven }) => isGiven).map(({ path }) => path) ?? [];
  const writer = own.find(({ statement }) => statement.access().writes.includes(main?.table ?? ''));
  if (given.length > 0 && isTwin(surplus!) && !check(main!.table) && writer !== undefined && isSql(writer))
    return indexCure(main!.table, given.length === 1 ? given : []);
  if (table === undefined) {
    const writes = own.filter(({ statement }) => statement.access().writes.length > 0);
    const areApart =
      writes.length > 1 && writes.every(isSql) && writes.every(({ statement }) => !statement.isInTransaction);
    return areApart
      ? 'put the statements of the request into one transaction, and lock the first row that they share.'
      : '';
  }
  const read = check(table)!;
  if (!isSql(read))
    return `change ${table} with one atomic command (INCR, SET NX, a Lua script), or guard the read with WATCH and MULTI.`;
  const row = main?.table === table ? surplus : undefined;
  if (row !== undefined && !changed.includes(table)) {
    const columns = read.statement
      .access()
      .filters.filter((each) => each.startsWith(`${table}.`))
      .map((each) => each.slice(table.length + 1));
    // The two rows differ in a generated value, such as their id, so an index on it would keep both.
    const key = columns.filter((column) =>
      row.cells.some(({ path, text }) => path === column && !text.startsWith('<')),
    );
    if (!isTwin(row) || /\b(count|sum|max)\(/i.test(read.place.shape) || (key.length === 0 && read !== verdict.at))
      return 'lock a row that both requests share (SELECT ... FOR UPDATE) before the check, in one transaction with the write.';
    // Without a part of the key that is not compared, the index would reject rows that are right.
    const isWhole = !row.cells.some(({ path, text }) => columns.includes(path) && text === '<any>');
    return indexCure(table, isWhole ? key : []);
  }
  if (read === verdict.at)
    return 'lock a row that both requests share first, or use the isolation level SERIALIZABLE and retry.';
  const inOne = read.statement.isInTransaction ? '' : ', in one transaction with the write';
  return `read ${table} with SELECT ... FOR UPDATE${inOne}, or let one UPDATE both check and change the row.`;
}

function interruptionCure(verdict: Verdict): string {
  if (repeatsCall(verdict))
    return 'send an idempotency key that is the same in every attempt, such as the id of the order.';
  if (verdict.grade === 'lost') return 'await the write, and let its error fail the request.';
  const leaves = verdict.differences.some(({ got, allowed }) => (got ?? allowed)!.of !== 'row');
  const own = verdict.acts.filter(({ who, statement }) => who === 0 && statement.access().writes.length > 0);
  if (!leaves && own.every(isSql) && !verdict.at.isLate) return 'put the writes of the request into one transaction.';
  return 'store the further work in the same transaction as the first write, and let a worker do it until it succeeds (an outbox).';
}
