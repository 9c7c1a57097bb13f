/** A request that holds one connection and waits for a second one starves its pool, when enough of them come at once. */
import type { Stop } from '../../../programs/servers/data.ts';
import { type Act, holdsConnection, isSql, Watch } from '../acts.ts';
import { distinct, movesBefore } from '../cases.ts';
import { CURES } from '../cure.ts';
import { ANSWER_MS, isFailure, type TrialRunner } from '../runner.ts';
import { HOLD_MS } from '../trials.ts';
import { statusText } from '../words.ts';
import { caseOf, type Method, type RaceKind, type TrialSetup } from './kind.ts';
import { ofAnswers } from './reference.ts';

/** A larger pool is not filled. */
const REQUESTS_MAX = 64;

type Call = ReturnType<TrialRunner['send']>;

/** Sends requests one by one, and holds each when it has its first connection, until one gets none. */
function fillPool({ runner, attempt, sent }: TrialSetup): { calls: Call[]; held: Stop[] } {
  const { driver } = runner;
  const [calls, held]: [Call[], Stop[]] = [[], []];
  const host = runner.hostOf(sent[0]!);
  driver.onStop = (stop) => {
    const { when, statement } = stop;
    if (when === 'before' && statement.client === host && holdsConnection(statement)) held.push(stop);
    else stop.go();
  };
  while (calls.length <= Math.min(held.length, REQUESTS_MAX)) {
    const call = runner.send(sent[0]!);
    calls.push(call);
    driver.wait(attempt.holdMs, () => held.length >= calls.length || call.response !== undefined);
  }
  return { calls, held };
}

const run: Method['run'] = (setup) => {
  const { runner, attempt, state, sent, options } = setup;
  const { driver } = runner;
  const trial = runner.trial(state, { restarts: options.restarts === true }, ({ look, end }) => {
    const { calls, held } = fillPool(setup);
    const sessions = held.map(({ statement }) => statement.session);
    const watch = new Watch(driver, runner.profile);
    for (const stop of held) stop.go();
    const hasSecond = (): boolean =>
      watch.acts.some(
        ({ place, isBeside, statement }) =>
          place.shape === attempt.at.shape && isBeside && !sessions.includes(statement.session),
      );
    const hasCommitted = (): boolean =>
      watch.acts.some(({ place }) => /^(COMMIT|END)\b|unlock|release_lock/i.test(place.shape));
    const holders = calls.slice(0, held.length);
    const movesOn = driver.wait(attempt.holdMs, () => hasSecond() || hasCommitted());
    driver.wait(ANSWER_MS, () => calls.every(({ response }) => response !== undefined));
    const isStuck = calls.some(({ response }) => response === undefined);
    for (const call of calls) if (call.response === undefined) call.abort();
    const acts = watch.end();
    if (isStuck) driver.restart();
    const responses = (held.length > 0 ? holders : calls).map(({ response }) => response!);
    return { ...end([], responses, look(0)), acts, movesOn, size: held.length };
  });
  if (trial.size === 0) return undefined;
  const failures = trial.statuses.filter(isFailure);
  if (trial.movesOn || failures.length === 0) return null;
  const alone = runner.serial(state, sent);
  const acts: Act[] = alone.parts[0]!.acts.map((act) => ({ ...act, who: 0 }));
  const second = acts.find(({ place }) => place.shape === attempt.at.shape);
  const { route } = sent[0]!.step;
  return ofAnswers(
    'starved',
    { ...trial, statuses: failures, acts },
    {
      site: `${route} starves its pool`,
      harm: `${trial.size} requests ${route} at once each hold a connection of the pool and wait for a second one, so ${failures.length} of them get ${statusText(failures[0]!)}`,
      label: `${trial.size} at once`,
      lanes: [`A: ${route}`],
      violation: `these are the steps of one request, and with ${trial.size} at once none gets its second connection in time`,
      cure: CURES.useOneConnection,
      ...(second && { shows: [second], remark: 'the request takes a second connection while it holds the first' }),
    },
  );
};

export const POOLS: RaceKind = {
  title: 'starving pools',
  cases: (journey) =>
    distinct(journey.steps).flatMap((step) => {
      const second = step.prints.find((print) => print.isBeside && !print.isLate && !print.embedded && isSql(print));
      if (second === undefined || !step.succeeds) return [];
      const holdMs = Math.ceil(step.durationMs) + HOLD_MS;
      return caseOf(
        [step],
        [{ action: 'burst', before: movesBefore(journey, step), requests: [step.move], at: second.place, holdMs }],
      );
    }),
  method: { action: 'burst', run },
};
