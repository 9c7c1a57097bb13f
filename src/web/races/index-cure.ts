/** A unique index needs no change of the code, so it is applied and tried before it is recommended. */

import { isSql } from './acts.ts';
import { asReceived } from './answers.ts';
import type { Attempt } from './cases.ts';
import { type Entry, textAt } from './compare.ts';
import { checkOf } from './cure.ts';
import type { Verdict } from './grades.ts';
import { type Hold, interleaved } from './interleave.ts';
import { isExpected } from './journeys/journey.ts';
import { movesOf } from './learn.ts';
import { Race } from './race.ts';
import { isFailure, type TrialRunner } from './runner.ts';
import { duplicatedPath, statusText } from './words.ts';

/** A check for an open row needs a partial index, because a whole one would also forbid two closed rows. */
const STATE = /status|state|active|deleted|revoked|archived|^is_?[A-Z_]/i;
/** A service moves the rows of a list one by one, so two of them have one position for a moment. An index would refuse that. */
const LIST_POSITION = /position|^pos$|rank|sort|order$|ordinal|index|idx|priority|weight/i;
const IDENTITY = /(mail|name|nick|login|handle|phone|slug|code|key|token|hash|sku|isbn|url|reference)$/i;
const ASKS_FOR_ONE = /^SELECT (\?|\S*\bid"?) FROM\b|\bEXISTS\b|\bLIMIT\b|\.findOne\(/i;
const EQUALITY = /(?:["`]?\w+["`]?\.)*["`]?(\w+)["`]? ?= ?(?:\?|[:@$]\w+)/g;

/** The keys that a check looks up: one for columns joined by AND, and one each for those joined by OR. Other conditions give none. */
export function keysCheckedBy(shape: string, columns: readonly string[]): string[][] {
  if (!isSql({ place: { shape } })) {
    if (/\$(?!or\b|eq\b)/.test(shape)) return [];
    if (!shape.includes('$or')) return [[...columns]];
    return /\(\{ ?"?\$or"?: ?\[( ?\{[^{},]*\},?)* ?\] ?\}\)/.test(shape) ? columns.map((column) => [column]) : [];
  }
  const condition = /\bWHERE\b(.*?)(?:\b(?:ORDER BY|LIMIT|FOR UPDATE)\b|;|$)/i.exec(shape)?.[1] ?? '';
  const named = [...condition.matchAll(EQUALITY)].map(([, name]) =>
    columns.find((column) => column.toLowerCase() === name!.toLowerCase()),
  );
  const joins = new Set(
    condition
      .replace(EQUALITY, ' ')
      .replace(/\?=\?/g, ' ')
      .toUpperCase()
      .match(/[^\s()]+/g),
  );
  if (!named.every((column) => column !== undefined) || joins.size > 1) return [];
  if (joins.has('OR')) return named.map((column) => [column]);
  return joins.size === 0 || joins.has('AND') ? [named] : [];
}

/** Whether a query takes the highest value of a column that numbers the rows for good. */
export function countsUp(shape: string, column: string): boolean {
  const name = `[\\w."]*\\b${column.replace(/\W/g, '.')}\\b"?`;
  const highest = new RegExp(`max\\(${name}\\)|ORDER BY ${name} DESC LIMIT|findOne\\(.*sort"?: ?\\{ ?${name}`, 'i');
  return highest.test(shape) && !LIST_POSITION.test(column);
}

/**
 * Whether a query only asks if a row with this key exists. A service that counts the rows, takes the latest one or
 * examines their other values may allow several, as it does for the bookings of one room.
 */
export function checksExistence(shape: string, key: readonly string[], hasOtherValues: boolean): boolean {
  if (/\b(sum|max|min)\(|\bDESC\b|\bsort"?:/i.test(shape)) return false;
  if (key.some((column) => IDENTITY.test(column))) return true;
  return !/\bcount\(/i.test(shape) && (ASKS_FOR_ONE.test(shape) || (key.length > 1 && !hasOtherValues));
}

/** The value is not generated, and is no time or flag. */
const hasPlainValue = (row: Entry, column: string): boolean => !/^(<|true$|false$)/.test(textAt(row, column) ?? '<');

function keysOf(verdict: Verdict, table: string): string[][] {
  const main = verdict.differences.find(
    (each) => each.table === table && each.got?.sign === 'new' && each.got.of === 'row',
  );
  const check = checkOf(verdict, 0, table)?.read.statement;
  if (main === undefined || check === undefined) return [];
  const row = main.got!;
  const columns = check
    .access()
    .filters.flatMap((each) => (each.startsWith(`${table}.`) ? each.slice(table.length + 1) : []));
  const number = duplicatedPath(main, verdict.got);
  const keys = keysCheckedBy(check.shape, columns).map((key) => [...new Set(key.concat(number ?? []))]);
  const mustBeUnique = (key: readonly string[]): boolean => {
    if (key.length === 0 || key.some((column) => STATE.test(column) || !hasPlainValue(row, column))) return false;
    if (number !== undefined) return countsUp(check.shape, number);
    const hasOtherValues = row.cells.some(({ path }) => !key.includes(path) && hasPlainValue(row, path));
    return main.allowed === undefined && checksExistence(check.shape, key, hasOtherValues);
  };
  return keys.every(mustBeUnique) ? keys : [];
}

function playsJourney(runner: TrialRunner): boolean {
  const moves = movesOf(runner);
  let expected = 0;
  runner.forgetStates();
  runner.stateAfter(moves, ({ step }, { responses }) => {
    expected += Number(isExpected(step, asReceived(responses[0]!)));
  });
  return expected === moves.length;
}

/** The cure in words, or '' if no index ends the race and leaves the serial runs as they were. It changes the schema for the rest of the run. */
export function testedIndex(used: TrialRunner, attempt: Attempt, hold: Hold, verdict: Verdict): string {
  const table = verdict.differences.find((each) => keysOf(verdict, each.table).length > 0)?.table;
  if (table === undefined) return '';
  const keys = keysOf(verdict, table);
  const indexes = keys.map((key) => `a unique index on ${table} (${key.join(', ')})`).join(' and ');
  used.driver.note(`to test a cure, ${indexes} is added`);
  let isAdded = false;
  const runner = used.startingOver((data) => {
    isAdded ||= data.read().has(table) && keys.every((key) => data.addUniqueIndex?.(table, key));
  });
  if (!isAdded) return '';
  const state = runner.stateAfter(attempt.before);
  const sent = runner.prepare(state, attempt.requests);
  if (sent === undefined) return '';
  const race = new Race(runner, state, sent, false);
  race.beThorough();
  if (verdict.allowed.some(({ statuses }, who) => `${statuses}` !== `${race.beginningWith(who).statuses}`)) return '';
  const trial = interleaved(runner, state, sent, hold, { isThorough: true });
  const rest = race.judge(trial, 0);
  const isCured = rest === null || ['error', 'answers', 'dies'].includes(rest.grade);
  if (trial.held === undefined || !isCured || !playsJourney(runner)) return '';
  const failure = trial.statuses.find(isFailure);
  const symptom =
    trial.death !== '' ? 'ends the process' : failure === undefined ? '' : `gives one request ${statusText(failure)}`;
  return `add ${indexes}. With that, these steps left correct data and the journey still passed. Other requests were not tried.${symptom && ` Also handle the violation, which now ${symptom}.`}`;
}
