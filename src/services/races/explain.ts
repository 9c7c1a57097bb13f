/** The first screen of a finding. */
import { cut } from '../../report/explain/words.ts';
import type { Explanation, Step } from '../../report/explanation.ts';
import type { Act } from './acts.ts';
import { differencesOf } from './compare.ts';
import { cureOf } from './cure.ts';
import type { Verdict } from './grades.ts';
import { type Fault, faultText } from './interruption.ts';
import type { Attempt } from './trials.ts';
import { differenceLines, HALF_DONE, harmOf, isRace, RACE, statusText, tablesOf } from './words.ts';

const STATEMENTS_MAX = 8;
const SQL_LENGTH_MAX = 100;
const OUTCOME_LENGTH_MAX = 60;

/** An ORM's lists of columns hide the rest of a statement. */
const brief = (sql: string): string =>
  cut(
    sql
      .replace(/"(\w+)"(?!:)/g, '$1')
      .replace(/\bpublic\./g, '')
      .replace(/^SELECT .{30,}? FROM /i, 'SELECT ... FROM ')
      .replace(/^(INSERT INTO \S+) ?\(.{40,}?\) ?VALUES/i, '$1 (...) VALUES')
      .replace(/ RETURNING [^()]*$/i, ''),
    SQL_LENGTH_MAX,
  );

const isPause = ({ embedded }: Act['statement']): boolean => embedded === 'pause';

/** The acts that say most: the place itself, and the statements about the differing tables that are nearest to it. */
function chosen(verdict: Verdict): Act[] {
  const { acts, at } = verdict;
  const [main, ...others] = tablesOf(verdict);
  // Another table may rule out the other serial order. The race is then between the two tables.
  const mains = verdict.allowed.flatMap(({ outcome }) => {
    const tables = differencesOf(verdict.got, outcome).map(({ table }) => table);
    return tables.includes(main!) ? [] : tables;
  });
  mains.push(main!);
  const seen = new Set<string>();
  const scoreOf = (act: Act): number => {
    const { statement, who, call, place } = act;
    const { reads, writes } = statement.access();
    const touches = (tables: readonly string[]): number =>
      writes.some((each) => tables.includes(each)) ? 2 : Number(reads.some((each) => tables.includes(each)));
    const isRepeat = seen.has(`${who} ${place.shape}`);
    seen.add(`${who} ${place.shape}`);
    const isEvent = statement.hasWaited || /^ERROR/.test(statement.outcome);
    const weight = Math.max(
      touches(mains) && 4 + touches(mains),
      touches(others) && 2 + touches(others),
      call ? 6 : 0,
      isEvent ? 5 : 0,
      writes.length > 0 ? 2.5 : 0,
      statement.kind === 'end' ? 2 : 0,
    );
    return act === at
      ? 100
      : weight - (isRepeat ? 2 : 0) - Math.abs(acts.indexOf(act) - acts.indexOf(at)) / (acts.length + 1);
  };
  const scores = new Map(acts.map((act) => [act, scoreOf(act)]));
  const best = acts.toSorted((one, other) => scores.get(other)! - scores.get(one)!).slice(0, STATEMENTS_MAX);
  return acts.filter((act) => best.includes(act) && (acts.length <= STATEMENTS_MAX || scores.get(act)! > 0));
}

function lanesOf({ requests }: Attempt): string[] {
  if (requests.length === 1) return [requests[0]!.route, 'its retry'];
  const haveUsers = requests.some(({ user, as }) => (as ?? user) > 0);
  return requests.map(
    ({ route, user, as, to }, who) =>
      `${'AB'[who]}: ${route}${haveUsers ? ` by user ${(as ?? user) + 1}` : ''}${to === undefined ? '' : ` on ${to}`}`,
  );
}

/** A line that sends statements about different tables is a shared helper, so its caller says more. */
function sourceOf({ statement }: Act, all: readonly Act[]): string {
  const lineOf = (site: string): string => site.split(/ via | from /)[0]!;
  const isShared = all.some(
    (each) =>
      lineOf(each.statement.site) === lineOf(statement.site) &&
      `${each.statement.access().reads}` !== `${statement.access().reads}` &&
      each.statement.site !== statement.site,
  );
  return (isShared && statement.site.split(' from ')[1]) || lineOf(statement.site);
}

/** The step of an act. Where the request is interrupted, the fault is a step too. */
function stepsOf(
  attempt: Attempt,
  { statement, who, atUs, event, call }: Act,
  isHere: boolean,
  host: number,
  source: string,
): Step[] {
  const { action } = attempt;
  const { client, hasWaited, outcome, kind } = statement;
  const actor = isRace(attempt) ? ('AB'[who] ?? client) : who === 1 ? `${client}, retry` : client;
  const common = { atUs, event, host, actor, details: [], ...(who >= 0 && { lane: who }) };
  const said = call === undefined ? brief(statement.text()) : cut(statement.text(), SQL_LENGTH_MAX);
  const answer = `${hasWaited ? 'waits, then ' : ''}${cut(outcome, OUTCOME_LENGTH_MAX)}`;
  const result = isHere && action === 'reset-before' ? 'never runs' : answer;
  const isEcho = isPause(statement) || (kind === 'end' && said.toUpperCase().replace(/;$/, '') === result);
  const rest = action === 'hold-inside' ? 'stood still in its middle' : 'commits only now';
  const late = isHere && action.startsWith('hold-') ? ` (it began first, and ${rest})` : '';
  const step: Step = {
    ...common,
    kind: 'event',
    text: `${said}${isEcho ? '' : ` -> ${result}`}${late}`,
    ...(source && { source }),
  };
  if (!isHere || isRace(attempt)) return [step];
  const fault: Step = { ...common, kind: 'fault', text: faultText(action as Fault['action'], statement) };
  return action === 'reset-before' ? [fault, step] : [step, fault];
}

export function explanationOf(attempt: Attempt, verdict: Verdict, hostOf: (name: string) => number): Explanation {
  const acts = verdict.acts.filter((act) => act === verdict.at || !isPause(act.statement));
  const shown = chosen({ ...verdict, acts });
  const steps = shown.flatMap((act) =>
    stepsOf(attempt, act, act === verdict.at, hostOf(act.statement.client), sourceOf(act, verdict.acts)),
  );
  const { atUs, event } = shown.at(-1)!;
  const text = isRace(attempt)
    ? `${RACE} fails: no serial order ends like this`
    : `${HALF_DONE} fails: no run without a fault ends like this`;
  steps.push({ atUs, event, host: -1, actor: 'firedrill', kind: 'violation', text, details: [] });
  const harm = harmOf(attempt, verdict);
  const cure = cureOf(attempt, verdict);
  const hidden = acts.length - shown.length;
  const lanes = lanesOf(attempt).slice(0, verdict.statuses.length);
  const runs = [{ label: isRace(attempt) ? 'at once' : 'interrupted', statuses: verdict.statuses }, ...verdict.allowed];
  return {
    headline: `${harm[0]!.toUpperCase()}${harm.slice(1)}.`,
    comparison: {
      lanes,
      statuses: runs.map(({ label, statuses }) => ({
        label,
        values: lanes.map((_, who) => (who < statuses.length ? statusText(statuses[who]!) : '')),
      })),
      differences: differenceLines(verdict),
    },
    steps,
    notes: [
      ...(hidden > 0 ? [`Not shown: ${hidden} other statement${hidden === 1 ? '' : 's'}.`] : []),
      ...(cure === '' ? [] : [`The usual cure: ${cure}`]),
    ],
  };
}
