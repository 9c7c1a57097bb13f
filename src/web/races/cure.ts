/** The cure of a finding. It is named only where the trace shows its conditions, because wrong advice is worse than none. */
import { type Act, isSql } from './acts.ts';
import type { Attempt } from './cases.ts';
import type { Verdict } from './grades.ts';
import { ignoredCommit, isRace, mainDifference, repeatsCall } from './words.ts';

/** test/web/races/kinds.test.ts applies each of these. TABLE stands for the table of the finding. */
export const CURES = {
  lockRow: 'read TABLE with SELECT ... FOR UPDATE, or let one UPDATE both check and change the row.',
  updateAtomically: 'let one update both check and change the row of TABLE, and go on only if it has matched.',
  useAtomicCommand: 'check and change TABLE in one command, such as INCR, SET NX or a Lua script.',
  serialize: 'run both transactions at the isolation level SERIALIZABLE, and retry one that fails.',
  claimFirst: 'claim the row first, with one conditional update that only one of the two can win.',
  awaitCommit: 'await the COMMIT, and when it fails, run the transaction again or let the request fail.',
  awaitWrite: 'await the write, and let its error fail the request.',
  sendKey: 'send an idempotency key that is the same in every attempt, such as the id of the order.',
  useTransaction: 'put the writes of the request into one transaction.',
  sortLocks: 'lock the rows in one fixed order, such as by their ids.',
  storeEventId: 'store its id under a unique key in the same transaction as its writes, and skip an id that is known.',
  ignoreOlderEvent: 'store the time or rank of the event in the row, and change the row only for a newer one.',
  startAfterCommit: 'start the job only after the commit.',
  useOneConnection: 'send this statement on the connection that the request already holds.',
  lockBeforeKey: 'let all writers take the same lock before they draw a key, and keep it until the commit.',
} as const;

/** Stores refuse to lock the rows of such a query, or the lock does not cover its result. */
const NOT_BY_ROW =
  /\b(count|sum|max|min|avg|\w+_agg|exists|aggregate) ?\(|\b(GROUP BY|DISTINCT|UNION|JOIN|OVER|FOR UPDATE)\b|.\bSELECT\b/i;

const isMongo = ({ place }: Act): boolean => /^[^\s(]+\.\w+\(/.test(place.shape);
const writes = ({ statement }: Act, table?: string): boolean =>
  statement.access().writes.some((each) => each === (table ?? each));

/** '' where no pattern is clear. */
export function cureOf(attempt: Attempt, verdict: Verdict): string {
  return isRace(attempt) ? raceCure(attempt, verdict) : interruptionCure(verdict);
}

/** The last read of a table before the request writes it, with that write. */
export function checkOf(
  { acts }: Verdict,
  who: number,
  table: string,
): { read: Act; write: Act; between: Act[] } | undefined {
  const own = acts.filter((act) => act.who === who);
  const at = own.findIndex((act) => writes(act, table));
  const from = own.findLastIndex((act, index) => index < at && act.statement.access().reads.includes(table));
  return from < 0 ? undefined : { read: own[from]!, write: own[at]!, between: own.slice(from, at) };
}

/** Both requests have read the same rows and then changed them, so each has acted on a stale value. */
function lostUpdateCure(verdict: Verdict, table: string): string {
  const [one, other] = [0, 1].map((who) => checkOf(verdict, who, table));
  // Redis gets the writes of both requests in one packet if they share a connection, so one check is enough there.
  const isOfRedis = verdict.acts.every((act) => !act.call && !isSql(act) && !isMongo(act));
  if (isOfRedis)
    return (one ?? other) && verdict.got.entries.every((entry) => entry.table === table) ? CURES.useAtomicCommand : '';
  if (
    one === undefined ||
    other === undefined ||
    one.read.statement.text(Infinity) !== other.read.statement.text(Infinity)
  )
    return '';
  const { read, write } = one;
  if (!isSql(read) && !isMongo(read)) return '';
  const rows = verdict.got.entries.filter((entry) => entry.table === table);
  if (rows.length !== 1 || rows[0]!.sign !== 'changed' || NOT_BY_ROW.test(read.statement.shape)) return '';
  const main = mainDifference(verdict);
  if (main?.got !== undefined && main.got.of !== 'row') return main.allowed === undefined ? CURES.claimFirst : '';
  const isInOneTransaction = [one, other].every((each) =>
    each.between.every(({ statement }) => statement.session === each.write.statement.session && !statement.leavesIdle),
  );
  return isInOneTransaction && isSql(write) && !read.statement.embedded ? CURES.lockRow : CURES.updateAtomically;
}

function raceCure({ requests }: Attempt, verdict: Verdict): string {
  const { acts, got, grade, differences } = verdict;
  if (ignoredCommit(verdict) !== undefined) return CURES.awaitCommit;
  if (grade === 'deadlock') {
    const isInOneTable =
      new Set(acts.filter(({ statement }) => statement.hasWaited).flatMap(({ statement }) => statement.access().reads))
        .size === 1;
    return isInOneTable && requests.some(({ reorder }) => reorder !== undefined) ? CURES.sortLocks : '';
  }
  if (grade === 'dies') return acts.some((act) => writes(act) && act.statement.hasFailed) ? CURES.awaitWrite : '';
  const isOfRows = differences.some((each) => (each.got ?? each.allowed)!.of === 'row');
  for (const { table } of isOfRows ? differences : got.entries) {
    const cure = lostUpdateCure(verdict, table);
    if (cure !== '') return cure.replace('TABLE', table);
  }
  const involved = acts.filter(
    (act) => act.call || writes(act) || got.entries.some(({ table }) => act.statement.access().reads.includes(table)),
  );
  const areTwoTransactions =
    involved.every((act) => isSql(act) && act.who >= 0 && act.statement.isInTransaction && !act.statement.embedded) &&
    acts.filter(({ statement }) => statement.kind === 'end').length === 2;
  return areTwoTransactions && got.entries.every(({ of }) => of === 'row') ? CURES.serialize : '';
}

function interruptionCure(verdict: Verdict): string {
  const { acts, at, grade, differences, statuses } = verdict;
  if (repeatsCall(verdict)) return CURES.sendKey;
  if (grade === 'lost') return at.statement.kind === 'end' ? CURES.awaitCommit : writes(at) ? CURES.awaitWrite : '';
  const all = acts.filter((act) => writes(act));
  const isInOneStore =
    (all.every(isSql) || all.every(isMongo)) && differences.every(({ got, allowed }) => (got ?? allowed)!.of === 'row');
  const isSeen = differences.every(({ table }) => acts.some((act) => writes(act, table)));
  // A request that is confirmed has ignored the error, and would ignore that of a transaction too.
  const hasFailed = statuses.length > 1;
  return isInOneStore && isSeen && hasFailed && !at.isLate && all.some(({ statement }) => statement.leavesIdle)
    ? CURES.useTransaction
    : '';
}
