/** How bad a difference is. Teams accept some imperfections, and general evidence tells many of those from bugs. */

import type { Act } from './acts.ts';
import { columnOf, type Difference, type Entry, type Hides, type ObservedState, without } from './compare.ts';
import type { Effects } from './effects.ts';
import type { SystemProfile } from './profile.ts';
import { isSecret, plainName, type Reading } from './reads.ts';
import { byRelevance } from './relevance.ts';
import { LATER_MS } from './runner.ts';

/** These are about the answers or the process, so it does not matter who reads the data. */
const OF_ANSWERS = ['dies', 'reused', 'deadlock', 'starved', 'leak', 'expired'] as const;
/** These fail a run. The other grades are notes. */
const SERIOUS = ['data', 'lost', 'half', ...OF_ANSWERS] as const;
export type Grade = (typeof SERIOUS)[number] | 'unseen' | 'mended' | 'delayed' | 'error' | 'answers';

export const isSerious = (grade: Grade | undefined): boolean => SERIOUS.some((each) => each === grade);

/** An outcome that is correct by definition: that of a serial order, or of a request that nothing interrupts. */
interface Allowed {
  readonly label: string;
  readonly outcome: ObservedState;
  readonly statuses: readonly number[];
}

export interface Judged {
  readonly grade: Grade;
  /** Why it is only a note, where its grade does not say it. */
  readonly reason?: string;
  readonly got: ObservedState;
  readonly statuses: readonly number[];
  readonly allowed: readonly Allowed[];
  /** From the nearest allowed outcome, the most telling first. */
  readonly differences: readonly Difference[];
  readonly acts: readonly Act[];
  readonly death: string;
  /** A field that the journey's reads return otherwise than after every allowed outcome. */
  readonly seenBy?: string;
}

/** The verdict on a pair or an interruption. */
export interface Verdict extends Judged {
  /** The act at which the request was held or interrupted. */
  readonly at: Act;
  readonly account?: undefined;
  /** Where only the answers are wrong, the table that should have prevented them, if the serial orders show one. */
  readonly blamed?: string | undefined;
  /** A cure that this run has applied and tried. */
  readonly testedCure?: string;
}

/** How a kind with a method of its own words its finding. */
export interface Account {
  /** The signature, which has no values and no line numbers. */
  readonly site: string;
  readonly harm: string;
  /** The heading of the trial's column, and the requests, in the table of statuses. */
  readonly label: string;
  readonly lanes: readonly string[];
  /** The last step. */
  readonly violation: string;
  readonly cure: string;
  /** The acts that must be among the steps, and what happens just before the first of them. */
  readonly shows?: readonly Act[];
  readonly remark?: string;
}

export interface Described extends Judged {
  readonly account: Account;
}

export type AnyVerdict = Verdict | Described;

export interface Evidence {
  readonly routes: readonly string[];
  /** The effects when slow timers have fired, if the trial has waited for them. */
  readonly later: readonly Effects[];
  /** The reads after the trial, after each allowed outcome, and without any request. */
  readonly reading: Reading | undefined;
  readonly allowed: readonly Reading[];
  nothing(): Reading;
  /** Further entries and cells that do not count, with the reason. */
  readonly excuse?: Excuse;
  /** Entries that count even if nothing in the journey reads them. */
  readonly insists?: (entry: Omit<Entry, 'cells'>) => boolean;
}

type Excuse = (entry: Omit<Entry, 'cells'>, path?: string) => string;

/** Columns in which a service takes down that an attempt has failed. */
export const recordsFailure: Excuse = ({ of, table }, path) =>
  of === 'row' && /attempt|tries|retry|fail|error/.test(plainName(path ?? ''))
    ? `${table}.${path} only records the failure`
    : '';

/** Two rows with one place in a list are only shown in either order. */
const isForSorting = (path: string): boolean =>
  /^(sort(order|index|key)?|displayorder|orderindex)$/.test(plainName(path));
const isAboutLastUse = (path: string): boolean =>
  /^(last(seen|used|access|activ|login)|(seen|accessed)at$)/.test(plainName(path));
const topColumn = (table: string, path: string): string => `${table}.${path.split('.')[0]}`;

/** Data that nothing depends on, as far as the journey's statements show. */
function unused(profile: SystemProfile, evidence: Evidence): Excuse {
  return (entry, path) => {
    const { of, table } = entry;
    if (evidence.insists?.(entry)) return evidence.excuse?.(entry, path) ?? '';
    if (path === undefined && profile.logs.has(table)) return `${table} only records what has happened`;
    if (profile.unsettled.has(path === undefined ? table : columnOf(table, path)))
      return `a slow timer also changes ${table}`;
    const further = evidence.excuse?.(entry, path) ?? '';
    if (further !== '' || path === undefined || of !== 'row') return further;
    if (isForSorting(path)) return `${table}.${path} only sorts a list`;
    if (isAboutLastUse(path)) return `${table}.${path} only records the last use`;
    const isRead = profile.read.has(`${table}.*`) || profile.read.has(topColumn(table, path));
    return isRead ? '' : `no request of the journey reads ${topColumn(table, path)}`;
  };
}

/** Data that expires, or that the journey's reads query without showing a difference. */
function unseen(
  profile: SystemProfile,
  { reading, allowed, nothing, insists }: Evidence,
  differences: readonly Difference[],
): Excuse {
  const shown = new Set(
    [reading, ...allowed].flatMap((each) => each?.lines.map(({ field }) => plainName(field)) ?? []),
  );
  const queried = (table: string): boolean => reading?.tables.has(table) === true;
  const counted = differences
    .filter(({ table, paths }) => paths.length === 0 && queried(table))
    .map(({ table }) => table);
  // Reads that do not even notice the requests look at other rows, so their silence means nothing.
  const seeRows =
    counted.length > 0 &&
    allowed.every(
      (each) => each.lines.length !== nothing().lines.length || firstDifference(each, [nothing()]) !== undefined,
    );
  return (entry, path) => {
    const { table, expires } = entry;
    if (insists?.(entry)) return '';
    const reason = `the journey's reads return the same, although they query ${table}`;
    if (path === undefined)
      return expires ? `${table} expires by itself` : seeRows && counted.includes(table) ? reason : '';
    const isHidden = !shown.has(plainName(path)) && !isSecret(path) && !profile.filters.has(topColumn(table, path));
    return queried(table) && isHidden ? reason : '';
  };
}

/** Undefined if the reading equals one of the others. */
function firstDifference(reading: Reading, others: readonly Reading[]): string | undefined {
  // A user who has not got an id or a login cannot send the reads that need it.
  const linesOf = ({ lines }: Reading, other: Reading): Reading['lines'] => {
    const sent = new Set(other.lines.map(({ read }) => read));
    return lines.filter(({ read, field }) => sent.has(read) && !isForSorting(field));
  };
  const keyOf = ({ route, field, text }: Reading['lines'][number]): string => `${route} ${field} ${text}`;
  const differences = others.map((other) => {
    const [one, two] = [linesOf(reading, other), linesOf(other, reading)];
    const [own, theirs] = [without(one, two, keyOf), without(two, one, keyOf)];
    const telling = (lines: Reading['lines']) =>
      lines.find(({ field }) => field === 'HTTP status') ?? lines.find(({ text }) => !text.includes('*')) ?? lines[0];
    const line = telling(own) ?? telling(theirs);
    if (line === undefined) return { size: 0, text: '' };
    const partner =
      own.length === 0 ? undefined : theirs.find((each) => each.route === line.route && each.field === line.field);
    const field = line.field.replaceAll('*.', '').replace(/\.?\*$/, '') || 'its list';
    const isMasked = `${line.text}${partner?.text}`.includes('*');
    const count = own.length === 0 ? 'one entry less' : 'one more entry';
    const how =
      partner === undefined
        ? `${count}${isMasked ? '' : `, with ${field} = ${line.text}`}`
        : isMasked
          ? `another value in ${field}`
          : `${field} = ${line.text} instead of ${partner.text}`;
    return { size: own.length + theirs.length, text: `the answer to ${line.route} has ${how}` };
  });
  return differences.sort((one, other) => one.size - other.size)[0]?.text || undefined;
}

/** Returns null when all is well. With `effects`, it judges those in the place of the trial's last ones. */
type Judge<Result = Judged> = (hides?: Hides, effects?: Effects) => Result | null;

export function graded<Result extends Judged>(
  profile: SystemProfile,
  judge: Judge<Result>,
  evidence: Evidence,
): Result | null {
  const found = withoutNoise(profile, judge, evidence);
  if (found === null) return null;
  const verdict = { ...found, differences: byRelevance(found.differences, evidence.routes, profile) };
  const afterMs = isSerious(found.grade) ? mendedAfterMs(profile, judge, evidence, found) : undefined;
  if (afterMs === undefined) return verdict;
  return { ...verdict, grade: 'delayed', reason: `background work puts this right within ${afterMs / 60_000} minutes` };
}

/** Slow timers also do their own work, so only the tables of the requests count. That a stale key expires is no repair. */
function mendedAfterMs(profile: SystemProfile, judge: Judge, evidence: Evidence, verdict: Judged): number | undefined {
  const { got, allowed, differences } = verdict;
  if (differences.some((each) => (each.got ?? each.allowed)!.expires)) return undefined;
  const tables = new Set(
    [got, ...allowed.map(({ outcome }) => outcome)].flatMap(({ entries }) => entries.map(({ table }) => table)),
  );
  const excuse = unused(profile, evidence);
  const hides: Hides = (entry, path) => !tables.has(entry.table) || excuse(entry, path) !== '';
  // Where only the reads have made it serious, the data proves no repair.
  if (evidence.later.length === 0 || !isSerious(judge(hides)?.grade)) return undefined;
  return LATER_MS.find((_, at) => !isSerious(judge(hides, evidence.later[at])?.grade));
}

/** Judges a trial, and judges it again without the data that does not matter. */
function withoutNoise<Result extends Judged>(
  profile: SystemProfile,
  judge: Judge<Result>,
  evidence: Evidence,
): Result | null {
  const whole = judge();
  if (whole === null || OF_ANSWERS.some((each) => each === whole.grade)) return whole;
  const first = unused(profile, evidence);
  // An attempt that is logged and then fails is not worth a note.
  const isOnlyLogged = whole.grade === 'mended' && whole.differences.every(({ table }) => profile.logs.has(table));
  if (!isSerious(whole.grade)) return isOnlyLogged ? null : whole;
  const rest = judge((entry, path) => first(entry, path) !== '');
  const seenBy = evidence.reading && firstDifference(evidence.reading, evidence.allowed);
  const isOfData = isSerious(rest?.grade) && rest!.grade !== 'reused' && rest!.grade !== 'deadlock';
  if (seenBy !== undefined) return { ...(isOfData ? rest! : whole), seenBy };
  const reasonBy = (excuse: Excuse, { differences }: Judged): string => {
    const reasons = differences.flatMap(({ got, allowed, paths }) =>
      [undefined, ...paths].map((path) => excuse((got ?? allowed)!, path)),
    );
    return reasons.find(Boolean) ?? 'nothing in the journey depends on the difference';
  };
  if (rest === null || !isSerious(rest.grade)) return { ...whole, grade: 'unseen', reason: reasonBy(first, whole) };
  const second = unseen(profile, evidence, rest.differences);
  const last = judge((entry, path) => first(entry, path) !== '' || second(entry, path) !== '');
  // Statuses that no serial order gives are a difference that users see.
  if (isSerious(last?.grade) || last?.grade === 'answers') return rest;
  return { ...rest, grade: 'unseen', reason: reasonBy(second, rest) };
}
