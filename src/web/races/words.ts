/** A verdict in words: its signature, its harm in one sentence, and the cells that differ. */
import { countText, cut } from '../../report/explain/words.ts';
import type { Act } from './acts.ts';
import type { Attempt } from './cases.ts';
import { type Difference, differencesOf, type Entry, leavesOf, lineOf, textAt } from './compare.ts';
import { type AnyVerdict, isSerious, type Judged, type Verdict } from './grades.ts';
import { type Fault, faultText } from './interruption.ts';
import { isFailure, isOk } from './runner.ts';

export const RACE = 'INV-NO-RACE';
export const HALF_DONE = 'INV-ALL-OR-NOTHING';

const VALUE_LENGTH_MAX = 40;
const CELLS_MAX = 4;
const DIFFERENCES_MAX = 6;

export const isRace = ({ requests }: Attempt): boolean => requests.length === 2;
export const propertyOf = (attempt: Attempt, { account }: AnyVerdict): string =>
  account || isRace(attempt) ? RACE : HALF_DONE;
export const statusText = (status: number): string =>
  status === 0 ? 'no answer' : status < 0 ? `${-status} with an error` : `${status}`;
/** Ids, tokens and times mean nothing to a reader, and differ in the next run. */
export const looksRandom = (text: string): boolean =>
  /\d{4}-\d\d-\d\d[T ]\d|\d{10}|(?=[\w-]*\d[a-z-]+\d)[\w-]{16}/i.test(text) ||
  /(?=\w*([a-z][A-Z]\w*){4})\w{16}/.test(text);
const PLACEHOLDERS: Readonly<Record<string, string>> = {
  '<generated>': 'a new id or token',
  '<time>': 'a time',
  '<any>': 'a value',
};
/** A text that is cut keeps its closing quote. */
const valueText = (text: string): string =>
  cut(text, VALUE_LENGTH_MAX) + (text.length > VALUE_LENGTH_MAX && text.startsWith('"') ? '"' : '');

export const mainDifference = ({ differences }: Judged): Difference | undefined => differences[0];

export const repeatsCall = (verdict: Verdict): boolean => {
  const main = mainDifference(verdict);
  return main?.got?.of === 'call' && main.allowed === undefined;
};

/** A COMMIT that the server has refused, although its request was confirmed without trying again. */
export function ignoredCommit({ acts, statuses }: Verdict): Act | undefined {
  const lastEnds = [0, 1].map((who) => acts.findLast((act) => act.who === who && act.statement.kind === 'end'));
  return lastEnds.find((act, who) => act?.statement.hasFailed === true && isOk(statuses[who]));
}

/** The tables that a verdict is about, the main one first. */
export function tablesOf(verdict: AnyVerdict): string[] {
  const { differences, got } = verdict;
  const main = mainDifference(verdict);
  if (main !== undefined || verdict.account) return [...new Set(differences.map(({ table }) => table))];
  const { writes, reads } = verdict.at.statement.access();
  const [held] = [...writes, ...got.entries.map(({ table }) => table), ...reads];
  return [...new Set([verdict.blamed, held])].filter((table) => table !== undefined);
}

/** What tells this finding from others. It has no values and no line numbers, so that an accepted one survives edits. */
export function siteOf(attempt: Attempt, verdict: AnyVerdict): string {
  if (verdict.account) return verdict.account.site;
  const { route } = attempt.requests[0]!;
  const [table = 'its data'] = tablesOf(verdict);
  if (verdict.grade === 'deadlock') return `${route} deadlocks on ${table}`;
  if (isRace(attempt)) return verdict.grade === 'dies' ? `${route} dies of a race` : `${route} races on ${table}`;
  const who = verdict.at.isLate ? `the background work of ${route}` : route;
  return repeatsCall(verdict) ? `${who} repeats ${table}` : `${who} is left half done`;
}

/** Earlier versions named a race after the table of the held statement, and users may have accepted it under that name. */
export function formerSiteOf(attempt: Attempt, verdict: AnyVerdict): string {
  return siteOf(attempt, verdict.account ? verdict : { ...verdict, blamed: undefined });
}

export const routesText = ({ requests }: Attempt): string =>
  [...new Set(requests.map(({ route }) => route))].sort().join(' with ');

export function requestsText({ requests: [one, other] }: Pick<Attempt, 'requests'>): string {
  if (other === undefined) return one!.route;
  const where = one!.to === other.to ? '' : ' on two instances';
  if (one!.step !== other.step) return `${one!.route} and ${other.route} at once${where}`;
  if (one!.reorder !== other.reorder) return `two ${one!.route} at once that name the same things in another order`;
  const isOneUser = (one!.as ?? one!.user) === (other.as ?? other.user);
  return `two ${one!.route} at once${isOneUser ? '' : ' by two users'}${where}`;
}

function cellsText({ cells }: Entry): string {
  // Texts say more about a row than numbers and flags, which are often defaults.
  const plain = [
    ...cells.filter(({ isGiven }) => isGiven),
    ...cells.filter(({ text, isGiven }) => text.startsWith('"') && !isGiven),
    ...cells.filter(({ text }) => !/^["<]/.test(text)),
  ].filter(({ text }) => !looksRandom(text));
  const shown = plain.slice(0, CELLS_MAX).map(({ path, text }) => `${path} = ${valueText(text)}`);
  return `${shown.join(', ')}${plain.length > shown.length ? ', ...' : ''}`;
}

const withCells = (entry: Entry): string => (cellsText(entry) === '' ? '' : ` with ${cellsText(entry)}`);
const nounOf = ({ of, table }: Entry, count: number): string =>
  of === 'row'
    ? `${countText(count, 'row')} in ${table}`
    : of === 'mail'
      ? countText(count, 'mail')
      : `${countText(count, 'call')} of ${table}`;

/** A column in which two new rows have one value, although they have two in a serial order. */
export function duplicatedPath({ got, paths }: Difference, { entries }: Judged['got']): string | undefined {
  const others = entries.filter(
    (each) => each !== got && each.table === got?.table && each.sign === 'new' && got.sign === 'new',
  );
  return paths.find(
    (path) =>
      /^[^<]*\d/.test(textAt(got, path) ?? '') && others.some((each) => textAt(each, path) === textAt(got, path)),
  );
}

/** What there is, against what there should be. */
function stateText({ got, allowed, table, paths }: Difference, outcome: Verdict['got']): string {
  const entry = (got ?? allowed)!;
  const row = entry.id === '' || looksRandom(entry.id) ? '' : ` (${cut(entry.id, VALUE_LENGTH_MAX)})`;
  if (paths.length > 0) {
    // A cell with a plain value says more than a time.
    const isPlain = (text = ''): boolean => !text.startsWith('<') && !looksRandom(text);
    const path = paths.find((each) => isPlain(textAt(got, each)) && isPlain(textAt(allowed, each))) ?? paths[0]!;
    const old = JSON.stringify(new Map(leavesOf(entry.was)).get(path) ?? null);
    const [is, due] = [got, allowed].map((each, at) => {
      const text = textAt(each, path) ?? old;
      if (looksRandom(text)) return text === old ? 'its old value' : at === 0 ? 'another value' : 'the expected one';
      return PLACEHOLDERS[text] ?? valueText(text);
    });
    return `${table}.${path}${row} = ${is} instead of ${due}`;
  }
  if (entry.sign === 'deleted')
    return `the row of ${table}${row} ${got === undefined ? 'in place instead of deleted' : 'deleted instead of in place'}`;
  const count = outcome.entries.filter((each) => lineOf(each) === lineOf(entry)).length;
  const due = count + (got === undefined ? 1 : -1);
  const found = nounOf(entry, count).replace(/^0 (\w+)s/, 'no $1') + withCells(entry);
  return count === 0 && due === 1 ? found : `${found} instead of ${due === 0 ? 'none' : due}`;
}

export function resultText(verdict: Judged): string {
  const main = mainDifference(verdict);
  if (main === undefined) return 'rows that are linked to the wrong ones';
  const path = duplicatedPath(main, verdict.got);
  if (path === undefined) return stateText(main, verdict.got);
  const text = textAt(main.got, path)!;
  const count = verdict.got.entries.filter((each) => each.table === main.table && textAt(each, path) === text).length;
  return `${nounOf(main.got!, count)} with the same ${path}${looksRandom(text) ? '' : ` (${valueText(text)})`}`;
}

function raceHarm(attempt: Attempt, verdict: Verdict): string {
  const { grade, statuses, death } = verdict;
  const who = requestsText(attempt);
  const answers = statuses.map(statusText).join(' and ');
  if (grade === 'dies') return `${who} end the process with ${cut(death, 120)}`;
  if (grade === 'deadlock')
    return `${who} end in a deadlock, and one client gets ${statusText(statuses.find(isFailure)!)}`;
  if (grade === 'reused') return `${who} both succeed with a token or a right that must work only once`;
  if (isSerious(grade) && ignoredCommit(verdict) !== undefined)
    return `${who} are answered with ${answers}, although one COMMIT has failed`;
  if (grade === 'lost')
    return `${who} are answered with ${answers}, but ${tablesOf(verdict)[0] ?? 'the data'} lacks a write that was confirmed`;
  if (grade === 'error')
    return `${who} leave correct data, but one fails with ${statusText(statuses.find(isFailure)!)}`;
  if (grade === 'answers') return `${who} leave correct data, but no serial order answers ${answers}`;
  return `${who} ${mainDifference(verdict)?.got?.of === 'row' || mainDifference(verdict)?.allowed?.of === 'row' ? 'leave' : 'cause'} ${resultText(verdict)}`;
}

function interruptionHarm(attempt: Attempt, verdict: Verdict): string {
  const { grade, statuses, at, reason } = verdict;
  const route = requestsText(attempt);
  const when = `when ${faultText(attempt.action as Fault['action'], at.statement, at.place.shape)}`;
  if (grade === 'error') return `${when}, ${route} does nothing, and its retry gets ${statusText(statuses[1]!)}`;
  if (grade === 'lost') return `${when}, ${route} answers ${statuses[0]} although it has done nothing`;
  if (grade === 'mended')
    return `${when}, ${route} is half done${reason === undefined ? ' until the client retries' : ''}: ${resultText(verdict)}`;
  const how = statuses.length === 1 ? `answers ${statuses[0]}, but leaves` : 'and its retry leave';
  return `${when}, ${route} ${how} ${resultText(verdict)}`;
}

export function harmOf(attempt: Attempt, verdict: AnyVerdict): string {
  const harm = verdict.account
    ? verdict.account.harm
    : isRace(attempt)
      ? raceHarm(attempt, verdict)
      : interruptionHarm(attempt, verdict);
  return verdict.reason === undefined ? harm : `${harm} (${verdict.reason})`;
}

/** Only the cells that differ, against each allowed outcome. Outcomes with the same differences share their lines. */
export function differenceLines(
  verdict: AnyVerdict,
): { readonly against: string; readonly lines: readonly string[] }[] {
  const { got, allowed, seenBy } = verdict;
  const tables = tablesOf(verdict);
  const rankOf = ({ table }: Difference): number => (tables.includes(table) ? tables.indexOf(table) : tables.length);
  const linesOf = (difference: Difference): string[] =>
    difference.paths.length === 0
      ? [stateText(difference, got)]
      : difference.paths.map((path) => stateText({ ...difference, paths: [path] }, got));
  const all = allowed.map(({ label, outcome }) => {
    const sorted = differencesOf(got, outcome).sort((one, other) => rankOf(one) - rankOf(other));
    const lines = [...new Set(sorted.flatMap(linesOf))];
    const more =
      lines.length > DIFFERENCES_MAX ? [`and ${countText(lines.length - DIFFERENCES_MAX, 'further difference')}`] : [];
    const same = outcome.digest === got.digest ? 'the data is the same' : 'the rows are linked differently';
    return { label, lines: lines.length === 0 ? [same] : [...lines.slice(0, DIFFERENCES_MAX), ...more] };
  });
  const groups = [...Map.groupBy(all, ({ lines }) => lines.join()).values()].map((same) => ({
    against: `Compared with ${same.map(({ label }) => `"${label}"`).join(' and ')}`,
    lines: same[0]!.lines,
  }));
  return seenBy === undefined ? groups : [...groups, { against: 'Afterwards', lines: [cut(seenBy, 200)] }];
}
