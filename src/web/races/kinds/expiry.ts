/**
 * A key, a lease or a session that expires between two statements. The clocks are set to just before that moment, and
 * pass it during the request. It must then end as it does wholly before or wholly after the expiry.
 */
import { masked } from '../../../plan/secrets/masking.ts';
import { EXPIRES } from '../../../programs/servers/data.ts';
import { type Act, isSamePlace, Watch } from '../acts.ts';
import { type Attempt, type Case, distinct, type JourneyFacts, movesBefore } from '../cases.ts';
import { type Hides, linesText, textAt, timeOf } from '../compare.ts';
import type { Grade, Judged } from '../grades.ts';
import { interleaved } from '../interleave.ts';
import type { KnownStep } from '../learn.ts';
import { linesOf } from '../reads.ts';
import {
  isFailure,
  isOk,
  type Move,
  type Observed,
  type Sending,
  type Serial,
  type State,
  type TrialOptions,
  type TrialRunner,
} from '../runner.ts';
import { HOLD_MS } from '../trials.ts';
import { resultText, statusText } from '../words.ts';
import type { Method, RaceKind, TrialSetup } from './kind.ts';
import { References, type Watched } from './reference.ts';

const DEADLINE = /expir|until|deadline|valid_?(to|through)|(ends?|closes)_?at/i;
/** Stores and services may round a time to whole seconds. */
const ROUNDING_MS = 1_100;
/** Rows that expire within this time of the first are passed together, because the trial does not know which one matters. */
const SPREAD_MS = 10_000;
const PLACES_MAX = 3;

/** The wall clock at which a request begins before the expiry, and the one just after it. */
interface Moment {
  readonly before: number;
  readonly after: number;
}

function momentOf({ saved }: State, table: string, marginMs: number): Moment | undefined {
  const times = (saved.contents.get(table)?.rows ?? [])
    .flatMap(
      (row) =>
        row.expiresMs ??
        Object.entries(row.cells()).flatMap(
          ([name, value]) => (DEADLINE.test(name) && timeOf(value, saved.unixMs)) || [],
        ),
    )
    .filter((ms) => ms > saved.unixMs && timeOf(ms, saved.unixMs) !== undefined)
    .sort((one, other) => one - other);
  const [first] = times;
  if (first === undefined) return undefined;
  return {
    before: first - ROUNDING_MS - marginMs,
    after: times.findLast((ms) => ms < first + SPREAD_MS)! + ROUNDING_MS,
  };
}

/** The requests in turn, of which so many come before the expiry. Each run ends after it. */
function around(
  { runner, state }: Pick<TrialSetup, 'runner' | 'state'>,
  sent: readonly Sending[],
  early: number,
  moment: Moment,
  options: TrialOptions,
): Serial {
  const skewMs = options.skewMs ?? 0;
  const clocks = Array.from({ length: sent.length + 1 }, (_, at) =>
    at < early ? moment.before - skewMs : moment.after + skewMs,
  );
  return runner.serial(state, sent, { ...options, clocks });
}

function crossing(setup: TrialSetup, { before, after }: Moment): Watched & { held: Act | undefined } {
  const { runner, state, sent, attempt, options } = setup;
  const { driver } = runner;
  const { at, holdMs } = attempt;
  if (sent.length > 1)
    return interleaved(runner, state, sent, { action: 'hold', at, holdMs }, { ...options, clocks: [before, after] });
  return runner.trial(state, options, ({ look, end }) => {
    let held: Act | undefined;
    const watch = new Watch(driver, runner.profile, {
      stop(act, stop) {
        act.who = 0;
        if (held === undefined && isSamePlace(act.place, at)) {
          held = act;
          driver.unixMs = after;
        }
        stop.go();
      },
    });
    driver.unixMs = before;
    const response = runner.answerTo(runner.send(sent[0]!));
    const effects = look(runner.waitMsOf(sent, options));
    const acts = watch.end();
    return { ...end(sent, [response], effects), acts, held };
  });
}

/** A session may end while the request that it has let in goes on, so a key may be gone or be as in any of the runs. */
function hidingExpired(trial: Observed, references: References<Serial>): Hides {
  const entriesOf = (run: Observed, table: string) =>
    references.outcome(run).entries.filter((entry) => entry.table === table);
  const textOf = (run: Observed, table: string): string => linesText(entriesOf(run, table));
  const keys = [trial, ...references.runs].flatMap((run) =>
    references.outcome(run).entries.flatMap(({ expires, table }) => (expires ? table : [])),
  );
  const hidden = [...new Set(keys)].filter(
    (table) =>
      entriesOf(trial, table).every(({ sign }) => sign === 'deleted') ||
      references.runs.some((run) => textOf(run, table) === textOf(trial, table)),
  );
  return ({ table }) => hidden.includes(table);
}

/** A field that each successful run has, and that the trial's successful answer lacks. A list may rightly have become empty. */
function missingField(trial: Observed, runs: readonly Observed[]): string | undefined {
  const fieldsOf = ({ responses }: Observed): string[] =>
    linesOf('', '', responses[0]!).flatMap(({ field, text }) =>
      field.includes('*') || text === 'null' || text === '""' ? [] : field,
    );
  const good = runs.filter(({ statuses }) => isOk(statuses[0])).map(fieldsOf);
  const got = fieldsOf(trial);
  return isOk(trial.statuses[0])
    ? good[0]?.find((field) => !got.includes(field) && good.every((each) => each.includes(field)))
    : undefined;
}

function gradeOf(trial: Observed, same: readonly Observed[], all: readonly Observed[]): Grade | undefined {
  const failsAlone = trial.statuses.some(
    (status, who) => isFailure(status) && !all.some(({ statuses }) => isFailure(statuses[who]!)),
  );
  if (failsAlone || missingField(trial, all) !== undefined) return 'expired';
  return same.some(({ statuses }) => trial.statuses.every((status, who) => !isOk(status) || isOk(statuses[who])))
    ? undefined
    : 'lost';
}

function harmText(verdict: Judged, missing: string | undefined): string {
  const { differences, statuses, grade } = verdict;
  const immortal = differences.find(({ got }) => textAt(got, EXPIRES) === 'null');
  if (immortal !== undefined) return `${immortal.table} is written again without a time to live, so it never expires`;
  if (differences.length > 0) return `that leaves ${resultText(verdict)}`;
  if (grade === 'lost') return 'a request is confirmed, but the data is as if it had been refused';
  return missing === undefined
    ? `the client gets ${statusText(statuses.find(isFailure)!)}`
    : `its answer lacks ${missing}`;
}

const run: Method['run'] = (setup) => {
  const { state, sent, attempt } = setup;
  const { holdMs } = attempt;
  // The name of a key may have a secret in it, so the plan has it masked.
  const expiring = [...state.saved.contents.keys()].find((table) => masked(table) === attempt.expiring) ?? '';
  const moment = momentOf(state, expiring, holdMs);
  const trial = moment && crossing(setup, moment);
  if (moment === undefined || trial?.held === undefined) return undefined;
  const inOrder = (early: number) => (options: TrialOptions) => around(setup, sent, early, moment, options);
  const secondFirst = (options: TrialOptions): Serial => {
    const serial = around(setup, sent.toReversed(), 0, moment, options);
    return { ...serial, statuses: serial.statuses.toReversed(), responses: serial.responses.toReversed() };
  };
  const isPair = sent.length > 1;
  const references = new References(setup, {
    'before the expiry': inOrder(sent.length),
    'after it': inOrder(0),
    ...(isPair && { 'A before, B after': inOrder(1), 'B then A': secondFirst }),
  });
  const [route, other] = sent.map(({ step }) => step.route);
  return references.judge(trial, {
    ...(!isPair && { hides: hidingExpired(trial, references) }),
    insists: ({ table }) => table === expiring,
    gradeAnswers: (same) => gradeOf(trial, same, references.runs),
    account: (verdict) => ({
      site: `${route} races on the expiry of ${expiring}`,
      harm: `when an entry of ${expiring} expires during ${route}${isPair ? ` and ${other} takes it over` : ''}, ${harmText(verdict, missingField(trial, references.runs))}`,
      label: 'across the expiry',
      lanes: sent.map(({ step }, who) => `${'AB'[who]}: ${step.route}`),
      violation: 'the request does not end like this before the expiry or after it',
      cure: '',
      shows: [trial.acts.find(({ who }) => who === 1) ?? trial.held!, trial.held!],
      remark: `the entry of ${expiring} expires`,
    }),
  });
};

/** With a rival, that must be a request which is refused before the expiry and succeeds after it. */
function attemptsOf(runner: TrialRunner, base: Omit<Attempt, 'at' | 'action'> & { expiring: string }): Attempt[] {
  const state = runner.stateAfter(base.before);
  const moment = momentOf(state, base.expiring, base.holdMs);
  const [first, rival] = runner.prepare(state, base.requests) ?? [];
  if (moment === undefined || first === undefined) return [];
  const alone = (sending: Sending, early: number): Serial => around({ runner, state }, [sending], early, moment, {});
  if (rival !== undefined && (isOk(alone(rival, 1).statuses[0]) || !isOk(alone(rival, 0).statuses[0]))) return [];
  const acts = alone(first, 1).parts[0]!.acts.filter(({ isLate, call }) => !isLate && !call);
  const tablesOf = ({ statement }: Act): string[] => [...statement.access().reads, ...statement.access().writes];
  const expires = (act: Act): boolean => tablesOf(act).some((table) => momentOf(state, table, 0) !== undefined);
  const matters = (act: Act): boolean =>
    rival === undefined
      ? tablesOf(act).includes(base.expiring)
      : act.statement.embedded === 'pause' ||
        (act.statement.embedded !== 'sync' && act.statement.access().writes.length > 0);
  return acts
    .slice(acts.findIndex(expires) + 1)
    .filter(matters)
    .slice(0, PLACES_MAX)
    .map(({ place }) => ({ action: 'expire', ...base, expiring: masked(base.expiring), at: place }));
}

function casesOf(journey: JourneyFacts, step: KnownStep, expiring: string): Case[] {
  const { move } = step;
  const before = movesBefore(journey, step);
  const holdMs = Math.ceil(step.durationMs) + HOLD_MS;
  const caseOf = (first: readonly Move[], requests: readonly Move[]): Case => ({
    steps: [step],
    requests,
    befores: [first],
    attempts: (runner) => attemptsOf(runner, { before: first, requests, holdMs, expiring }),
  });
  // The request may itself create the entry, as the first one within the window of a rate limit does.
  if (momentOf(step.states.before, expiring, 0) === undefined)
    return momentOf(step.states.after, expiring, 0) === undefined ? [] : [caseOf([...before, move], [move])];
  const taker = journey.steps.slice(0, move.step).find(({ names, succeeds }) => succeeds && names.includes(expiring));
  if (taker === undefined || step.role !== 'write') return [caseOf(before, [move])];
  const refused = journey.steps.find((each) => each.move.route === taker.move.route && !each.succeeds);
  const both = before.flatMap((each) => (each.step < taker.move.step ? [each, { ...each, user: 1 }] : each));
  return [
    caseOf(before, [move]),
    refused ? caseOf(before, [move, refused.move]) : caseOf(both, [move, { ...taker.move, as: 1 }]),
  ];
}

export const EXPIRIES: RaceKind = {
  title: 'expiries',
  cases: (journey) =>
    distinct(journey.steps).flatMap((step) =>
      [
        ...new Set(
          step.prints.flatMap(({ reads, writes, namespace }) => (namespace === '' ? [...reads, ...writes] : [])),
        ),
      ].flatMap((table) => casesOf(journey, step, table)),
    ),
  method: { action: 'expire', run },
};
