/** The first screen of a finding. */
import { masked } from '../../plan/secrets/masking.ts';
import { cut } from '../../report/explain/words.ts';
import type { Explanation, Step } from '../../report/explanation.ts';
import { type Act, isSql } from './acts.ts';
import { briefSql } from './brief-sql.ts';
import type { Attempt } from './cases.ts';
import { differencesOf } from './compare.ts';
import { cureOf } from './cure.ts';
import type { Account, AnyVerdict, Verdict } from './grades.ts';
import { type Fault, faultText } from './interruption.ts';
import { differenceLines, harmOf, isRace, propertyOf, statusText, tablesOf } from './words.ts';

const STATEMENTS_MAX = 8;
const COMMAND_LENGTH_MAX = 160;
const OUTCOME_LENGTH_MAX = 60;

function textOf(act: Act, { differences, got }: AnyVerdict): string {
  if (!isSql(act)) return cut(act.statement.text(), COMMAND_LENGTH_MAX);
  const entries = differences.length === 0 ? got.entries : differences.map((each) => (each.got ?? each.allowed)!);
  const cells = entries.flatMap((entry) => entry.cells);
  const columns = [
    ...differences.flatMap(({ paths }) => paths),
    ...cells.filter(({ isGiven }) => isGiven).map(({ path }) => path),
    ...cells.filter(({ text }) => !text.startsWith('<')).map(({ path }) => path),
  ].map((path) => path.split('.')[0]!);
  const texts = cells.filter(({ text }) => text.startsWith('"')).map(({ text }) => text.slice(1, -1));
  // A secret is masked before its literal is cut, because a part of it might not be recognized.
  return briefSql(masked(act.statement.text(Infinity)), columns, texts);
}

/** The acts that are always shown: where the trial steps in, and the last write of each request to the main table. */
function essentialsOf(verdict: AnyVerdict): Act[] {
  const { acts } = verdict;
  const [main = ''] = tablesOf(verdict);
  const harms = ({ statement }: Act): boolean => statement.shape === main || statement.access().writes.includes(main);
  return [
    ...(verdict.account ? (verdict.account.shows ?? []) : [verdict.at]),
    ...[0, 1].flatMap((who) => acts.findLast((act) => act.who === who && harms(act)) ?? []),
    ...acts.filter(({ statement }) => statement.isDeadlocked),
  ];
}

const isPause = ({ embedded }: Act['statement']): boolean => embedded === 'pause';

/** The acts that say most: the place itself, and the statements about the differing tables that are nearest to it. */
function chosen(verdict: AnyVerdict): Act[] {
  const { acts } = verdict;
  const essentials = essentialsOf(verdict);
  const at = essentials[0] ?? acts[0]!;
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
      verdict.account && reads.length > 0 ? 1 : 0,
    );
    return essentials.includes(act)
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
function stepsOf(attempt: Attempt, verdict: AnyVerdict, act: Act, host: number): Step[] {
  const { statement, who, atUs, event } = act;
  const { action } = attempt;
  const { account } = verdict;
  const isHere = act === (verdict.account ? verdict.account.shows?.[0] : verdict.at);
  const source = sourceOf(act, verdict.acts);
  const { client, hasWaited, outcome, kind } = statement;
  const actor = account || isRace(attempt) ? ('AB'[who] ?? client) : who === 1 ? `${client}, retry` : client;
  const common = { atUs, event, host, actor, details: [], ...(who >= 0 && { lane: who }) };
  const said = textOf(act, verdict);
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
  if (isHere && account?.remark) return [{ ...common, kind: 'fault', text: account.remark }, step];
  if (!isHere || account || isRace(attempt)) return [step];
  const fault: Step = { ...common, kind: 'fault', text: faultText(action as Fault['action'], statement) };
  return action === 'reset-before' ? [fault, step] : [step, fault];
}

function accountOf(attempt: Attempt, verdict: Verdict): Omit<Account, 'site' | 'harm'> {
  return {
    label: isRace(attempt) ? 'at once' : 'interrupted',
    lanes: lanesOf(attempt).slice(0, verdict.statuses.length),
    violation: `no ${isRace(attempt) ? 'serial order' : 'run without a fault'} ends like this`,
    cure: cureOf(attempt, verdict),
  };
}

export function explanationOf(attempt: Attempt, verdict: AnyVerdict, hostOf: (name: string) => number): Explanation {
  const { label, lanes, violation, cure } = verdict.account ? verdict.account : accountOf(attempt, verdict);
  const tested = verdict.account ? '' : verdict.testedCure;
  const essentials = essentialsOf(verdict);
  const acts = verdict.acts.filter((act) => essentials.includes(act) || !isPause(act.statement));
  const shown = chosen({ ...verdict, acts });
  const steps = shown.flatMap((act) => stepsOf(attempt, verdict, act, hostOf(act.statement.client)));
  const { atUs = 0, event = 0 } = shown.at(-1) ?? {};
  const text = `${propertyOf(attempt, verdict)} fails: ${violation}`;
  steps.push({ atUs, event, host: -1, actor: 'firedrill', kind: 'violation', text, details: [] });
  const harm = harmOf(attempt, verdict);
  const hidden = acts.length - shown.length;
  const runs = verdict.statuses.length === 0 ? [] : [{ label, statuses: verdict.statuses }, ...verdict.allowed];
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
      ...(tested ? [`A tested cure: ${tested}`] : cure === '' ? [] : [`The usual cure: ${cure}`]),
    ],
  };
}
