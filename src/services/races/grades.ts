/** How bad a difference is. Teams accept some imperfections, and general evidence tells many of those from bugs. */
import type { Act } from './acts.ts';
import { columnOf, type Difference, type Entry, type Hides, type Outcome, without } from './compare.ts';
import type { Lab } from './lab.ts';
import { plainName, type Reading } from './reads.ts';

/** From the worst to the mildest. The first four fail a run, and the others are notes. */
const GRADES = ['data', 'lost', 'half', 'dies', 'unseen', 'mended', 'error', 'answers'] as const;
export type Grade = (typeof GRADES)[number];

export const isSerious = (grade: Grade | undefined): boolean => grade !== undefined && GRADES.indexOf(grade) < 4;

/** An outcome that is correct by definition: that of a serial order, or of a request that nothing interrupts. */
interface Allowed {
  readonly label: string;
  readonly outcome: Outcome;
  readonly statuses: readonly number[];
}

export interface Verdict {
  readonly grade: Grade;
  /** Why it is only a note, where its grade does not say it. */
  readonly reason?: string;
  readonly got: Outcome;
  readonly statuses: readonly number[];
  readonly allowed: readonly Allowed[];
  /** From the nearest allowed outcome. */
  readonly differences: readonly Difference[];
  readonly acts: readonly Act[];
  /** The act at which the request was held or interrupted. */
  readonly at: Act;
  readonly death: string;
  /** A field that the journey's reads return otherwise than after every allowed outcome. */
  readonly seenBy?: string;
}

interface Evidence {
  /** The reads after the trial, after each allowed outcome, and without any request. */
  readonly reading: Reading | undefined;
  readonly allowed: readonly Reading[];
  nothing(): Reading;
  /** Further entries that do not count, with the reason. */
  excuse?(entry: Omit<Entry, 'cells'>): string;
}

type Excuse = (entry: Omit<Entry, 'cells'>, path?: string) => string;

/** Two rows with one place in a list are only shown in either order. */
const isForSorting = (path: string): boolean =>
  /^(sort(order|index|key)?|displayorder|orderindex)$/.test(plainName(path));
/** No read returns these, and yet every user depends on them. */
const isSecret = (path: string): boolean => /pass|secret|hash|token/.test(plainName(path));
const topColumn = (table: string, path: string): string => `${table}.${path.split('.')[0]}`;

/** Data that nothing depends on, as far as the journey's statements show. */
function unused({ lessons }: Lab, evidence: Evidence): Excuse {
  return (entry, path) => {
    const { of, table } = entry;
    if (path === undefined && lessons.logs.has(table)) return `${table} only records what has happened`;
    if (lessons.unsettled.has(path === undefined ? table : columnOf(table, path)))
      return `a slow timer also changes ${table}`;
    if (path === undefined) return evidence.excuse?.(entry) ?? '';
    if (of !== 'row') return '';
    if (isForSorting(path)) return `${table}.${path} only sorts a list`;
    const isRead = lessons.read.has(`${table}.*`) || lessons.read.has(topColumn(table, path));
    return isRead ? '' : `no request of the journey reads ${topColumn(table, path)}`;
  };
}

/** Data that expires, or that the journey's reads query without showing a difference. */
function unseen({ lessons }: Lab, { reading, allowed, nothing }: Evidence, differences: readonly Difference[]): Excuse {
  const shown = new Set(
    [reading, ...allowed].flatMap((each) => each?.lines.map(({ field }) => plainName(field)) ?? []),
  );
  const queried = (table: string): boolean => reading?.tables.has(table) === true;
  const counted = differences
    .filter(({ table, paths }) => paths.length === 0 && queried(table))
    .map(({ table }) => table);
  // Reads that do not even notice the requests look at other rows, so their silence means nothing.
  const seeRows = counted.length > 0 && allowed.every((each) => firstDifference(each, [nothing()]) !== undefined);
  return ({ table, expires }, path) => {
    const reason = `the journey's reads return the same, although they query ${table}`;
    if (path === undefined)
      return expires ? `${table} expires by itself` : seeRows && counted.includes(table) ? reason : '';
    const isHidden = !shown.has(plainName(path)) && !isSecret(path) && !lessons.filters.has(topColumn(table, path));
    return queried(table) && isHidden ? reason : '';
  };
}

/** Undefined if the reading equals one of the others. */
function firstDifference(reading: Reading, others: readonly Reading[]): string | undefined {
  const linesOf = ({ lines }: Reading): Reading['lines'] => lines.filter(({ field }) => !isForSorting(field));
  const keyOf = ({ route, field, text }: Reading['lines'][number]): string => `${route} ${field} ${text}`;
  const differences = others.map((other) => {
    const [own, theirs] = [
      without(linesOf(reading), linesOf(other), keyOf),
      without(linesOf(other), linesOf(reading), keyOf),
    ];
    const line =
      own.find(({ field }) => field === 'HTTP status') ??
      own.find(({ text }) => !text.includes('*')) ??
      own[0] ??
      theirs[0];
    if (line === undefined) return { size: 0, text: '' };
    const partner = theirs.find(({ route, field }) => route === line.route && field === line.field);
    const cell = `${line.field.replaceAll('*.', '')} = ${line.text}`;
    const count = own.length === 0 ? 'one entry less' : 'one more entry';
    const how =
      partner === undefined || partner === line
        ? `has ${count}, with ${cell}`
        : `has ${cell} instead of ${partner.text}`;
    return { size: own.length + theirs.length, text: `the answer to ${line.route} ${how}` };
  });
  return differences.sort((one, other) => one.size - other.size)[0]?.text || undefined;
}

/** Judges a trial, and judges it again without the data that does not matter. `judge` returns null when all is well. */
export function graded(lab: Lab, judge: (hides?: Hides) => Verdict | null, evidence: Evidence): Verdict | null {
  const whole = judge();
  if (whole === null || whole.grade === 'dies') return whole;
  const first = unused(lab, evidence);
  // An attempt that is logged and then fails is not worth a note.
  const isOnlyLogged = whole.grade === 'mended' && whole.differences.every(({ table }) => lab.lessons.logs.has(table));
  if (!isSerious(whole.grade)) return isOnlyLogged ? null : whole;
  const rest = judge((entry, path) => first(entry, path) !== '');
  const seenBy = evidence.reading && firstDifference(evidence.reading, evidence.allowed);
  if (seenBy !== undefined) return { ...(isSerious(rest?.grade) ? rest! : whole), seenBy };
  const reasonBy = (excuse: Excuse, { differences }: Verdict): string => {
    const reasons = differences.flatMap(({ got, allowed, paths }) =>
      [undefined, ...paths].map((path) => excuse((got ?? allowed)!, path)),
    );
    return reasons.find(Boolean) ?? 'nothing in the journey depends on the difference';
  };
  if (rest === null || !isSerious(rest.grade)) return { ...whole, grade: 'unseen', reason: reasonBy(first, whole) };
  const second = unseen(lab, evidence, rest.differences);
  const last = judge((entry, path) => first(entry, path) !== '' || second(entry, path) !== '');
  // Statuses that no serial order gives are a difference that users see.
  if (isSerious(last?.grade) || last?.grade === 'answers') return rest;
  return { ...rest, grade: 'unseen', reason: reasonBy(second, rest) };
}
