/** One user's data in the answer to another, as when a service keeps the current user in a variable of a module. */
import type { HttpResponse } from '../../../system/http/messages.ts';
import { Watch } from '../acts.ts';
import { type Attempt, type Case, distinct, type JourneyFacts, movesBefore } from '../cases.ts';
import { leavesOf } from '../compare.ts';
import { interleaved } from '../interleave.ts';
import { jsonOf } from '../journeys/journey.ts';
import type { KnownStep } from '../learn.ts';
import { isOk, type Move, PROMPT_MS, SKEW_MS, type TrialRunner } from '../runner.ts';
import { HOLD_MS, isSameRequest } from '../trials.ts';
import { looksRandom } from '../words.ts';
import { type Method, NOWHERE, type RaceKind, serialAfter, type TrialSetup } from './kind.ts';
import { ofAnswers, type Watched } from './reference.ts';

/** The user is set early and used late, so a request is held at so many of its first and of its last statements. */
const HOLDS_AT_EACH_END = 2;

type Answers = readonly HttpResponse[];

/** The fields of a JSON answer with their values, or the words of any other answer. */
function valuesOf({ body }: HttpResponse): string[] {
  const content = jsonOf(body);
  if (content === undefined) return body.match(/[\p{L}\d][\p{L}\d@._-]+/gu) ?? [];
  return leavesOf(content).map(
    ([path, value]) => `${path.replace(/(^|\.)\d+(?=\.|$)/g, '$1*') || 'body'} = ${JSON.stringify(value)}`,
  );
}

/** The values that one request gets in every serial order, and the other one in none. */
function privateTo(who: number, orders: readonly Answers[]): string[] {
  const own = orders.map((answers) => new Set(valuesOf(answers[who]!)));
  const others = new Set(orders.flatMap((answers) => valuesOf(answers[1 - who]!)));
  return [...own[0]!].filter((value) => own.every((each) => each.has(value)) && !others.has(value));
}

/** The second request begins after `holdMs`. This meets waits that are no statements, such as a call or a file. */
function overlapping({ runner, state, sent, attempt, options }: TrialSetup): Watched {
  return runner.trial(state, { restarts: options.restarts === true }, ({ look, end }) => {
    const watch = new Watch(runner.driver, runner.profile);
    const first = runner.send(sent[0]!);
    runner.driver.wait(attempt.holdMs);
    const responses = [first, runner.send(sent[1]!)].map((call) => runner.answerTo(call));
    const acts = watch.end();
    return { ...end(sent, responses, look(PROMPT_MS)), acts };
  });
}

/** By the requests of a case, their answers in both serial orders. */
const knownOrders = new WeakMap<readonly Move[], Answers[]>();

function ordersOf({ runner, state, sent, attempt, options }: TrialSetup): Answers[] {
  const both = (skewMs: number): Answers[] => {
    const each = { skewMs, restarts: options.restarts === true };
    return [
      runner.serial(state, sent, each).responses,
      runner.serial(state, sent.toReversed(), each).responses.toReversed(),
    ];
  };
  return (options.isThorough ? undefined : knownOrders.get(attempt.requests)) ?? [...both(0), ...both(SKEW_MS)];
}

const run: Method['run'] = (setup) => {
  const { runner, state, sent, attempt, options } = setup;
  const { at, holdMs } = attempt;
  const held =
    at.shape === ''
      ? undefined
      : interleaved(runner, state, sent, { action: 'hold', at, holdMs }, { restarts: options.restarts === true });
  if (held !== undefined && held.held === undefined) return undefined;
  const trial = held ?? overlapping(setup);
  const orders = ordersOf(setup);
  for (const who of [0, 1]) {
    const got = new Set(valuesOf(trial.responses[who]!));
    const leaked = privateTo(1 - who, orders).filter((value) => got.has(value));
    if (leaked.length === 0 || !isOk(trial.statuses[who])) continue;
    const plain = leaked.filter((value) => !looksRandom(value));
    const shown = plain.find((value) => value.endsWith('"')) ?? plain[0] ?? 'an id or a token';
    const { route } = sent[0]!.step;
    return ofAnswers('leak', trial, {
      site: `${route} answers with the data of another request`,
      harm: `of two ${route} at once, one is answered with the other one's data: ${shown}`,
      label: 'at once',
      lanes: sent.map(
        ({ step, move }, each) => `${'AB'[each]}: ${step.route} (line ${step.line}, user ${move.user + 1})`,
      ),
      violation: `${'AB'[who]} gets ${shown}, which only ${'BA'[who]} gets in a serial order`,
      cure: '',
      shows: held?.held ? [held.held] : [],
    });
  }
  return null;
};

function attemptsOf(runner: TrialRunner, before: readonly Move[], requests: readonly Move[]): Attempt[] {
  const sent = runner.prepare(runner.stateAfter(before), requests);
  const forth = sent === undefined || isSameRequest(sent) ? undefined : serialAfter(runner, before, requests);
  if (!forth?.statuses.every(isOk) || forth.responses[0]!.body === forth.responses[1]!.body) return [];
  const back = serialAfter(runner, before, requests.toReversed());
  const orders = [forth.responses, back?.responses.toReversed() ?? forth.responses];
  if (!back?.statuses.every(isOk) || privateTo(0, orders).length + privateTo(1, orders).length === 0) return [];
  knownOrders.set(requests, orders);
  const { acts, durationMs } = back.parts[1]!;
  const usual = new Set(forth.parts[0]!.acts.map(({ place }) => place.shape));
  const places = acts
    .filter(
      ({ call, isLate, statement, place }) =>
        !call && !isLate && statement.embedded !== 'sync' && usual.has(place.shape),
    )
    .filter((_, at, all) => at < HOLDS_AT_EACH_END || at >= all.length - HOLDS_AT_EACH_END)
    .map(({ place }) => ({ at: place, holdMs: Math.ceil(durationMs) + HOLD_MS }));
  const offsets = [...new Set([0, Math.floor(durationMs / 2)])].map((holdMs) => ({ at: NOWHERE, holdMs }));
  return [...places, ...offsets].map((hold) => ({ action: 'two-users', before, requests, ...hold }));
}

/** The other user is one who plays the same journey, or one whom the journey itself has. */
function casesOf(journey: JourneyFacts, step: KnownStep): Case[] {
  const caseWith = (before: readonly Move[], other: Move): Case => {
    const requests = [step.move, other];
    return { steps: [step], requests, befores: [before], attempts: (runner) => attemptsOf(runner, before, requests) };
  };
  const shapesOf = ({ prints }: KnownStep): string => prints.map(({ place }) => place.shape).join();
  const isAlike = (each: KnownStep): boolean =>
    each.move.route === step.move.route || (shapesOf(each) !== '' && shapesOf(each) === shapesOf(step));
  const later = journey.steps
    .slice(step.move.step + 1)
    .find((each) => each.succeeds && isAlike(each) && !isSameRequest([step.sent, each.sent]));
  const both = movesBefore(journey, step).flatMap((move) => [move, { ...move, user: 1 }]);
  return [
    caseWith(both, { ...step.move, user: 1 }),
    ...(later ? [caseWith(movesBefore(journey, later, step), later.move)] : []),
  ];
}

export const LEAKS: RaceKind = {
  title: "another user's data",
  cases: (journey) =>
    distinct(journey.steps.filter(({ succeeds, problem }) => succeeds && problem === '')).flatMap((step) =>
      casesOf(journey, step),
    ),
  method: { action: 'two-users', run },
};
