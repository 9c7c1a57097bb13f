/** A unique index needs no change of the code, so it is applied and tried before it is recommended. */
import { isExpected } from '../journeys/journey.ts';
import { type Act, isSql } from './acts.ts';
import { asReceived } from './answers.ts';
import type { Attempt } from './cases.ts';
import { textAt } from './compare.ts';
import { checkOf } from './cure.ts';
import type { Verdict } from './grades.ts';
import { type Hold, interleaved } from './interleave.ts';
import { movesOf } from './learn.ts';
import { Race } from './race.ts';
import { isFailure, type TrialRunner } from './runner.ts';
import { duplicatedPath, statusText } from './words.ts';

/** A check for an open row needs a partial index, because a whole one would also forbid two closed rows. */
const STATE = /status|state|active|deleted|revoked|archived|^is_?[A-Z_]/i;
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

function keysOf(verdict: Verdict, table: string): string[][] {
  const main = verdict.differences.find(
    (each) => each.table === table && each.got?.sign === 'new' && each.got.of === 'row',
  );
  if (main === undefined) return [];
  const row = main.got!;
  const number = duplicatedPath(main, verdict.got);
  const read: Act | undefined = checkOf(verdict, 0, table)?.read;
  if (read === undefined || (main.allowed !== undefined && number === undefined)) return [];
  const { shape } = read.statement;
  const columns = read.statement
    .access()
    .filters.flatMap((each) => (each.startsWith(`${table}.`) ? each.slice(table.length + 1) : []));
  // A number that is counted up must be unique. A running total, or a count that a deletion lowers, need not be.
  const isCountedUp = new RegExp(
    `(max\\(|ORDER BY |sort"?: ?\\{ ?)[\\w."\`]*\\b${number?.replace(/\W/g, '.')}\\b`,
    'i',
  ).test(shape);
  if (number === undefined ? /\b(sum|max)\(/i.test(shape) : !isCountedUp) return [];
  const keys = keysCheckedBy(shape, columns).map((key) => [...new Set(number === undefined ? key : [...key, number])]);
  const isPlain = (column: string): boolean =>
    !STATE.test(column) && !/^(<|true$|false$)/.test(textAt(row, column) ?? '<');
  return keys.every((key) => key.length > 0 && key.every(isPlain)) ? keys : [];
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
  return `add ${indexes}. The same steps then leave correct data.${symptom && ` Also handle the violation, which now ${symptom}.`}`;
}
