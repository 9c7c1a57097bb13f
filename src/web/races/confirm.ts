/** The run of a plan that has a trial. Nothing is restored before the trial, so what it shows can really happen. */

import type { TrialPlan } from '../../plan/plan.ts';
import { type RunDriver, RunEnded } from './driver.ts';
import { type AnyVerdict, isSerious, type Verdict } from './grades.ts';
import { testedIndex } from './index-cure.ts';
import { type Hold, interleaved, isHold } from './interleave.ts';
import { type Fault, Interruption } from './interruption.ts';
import { runAttempt } from './kinds/kind.ts';
import { methodOf } from './kinds/table.ts';
import { SystemProfile } from './profile.ts';
import { Race } from './race.ts';
import { type Sending, SKEW_MS, type State, TrialRunner } from './runner.ts';

const THOROUGHLY = { isThorough: true, isPatient: true };

/** The verdict, which is null when all is well, or why the trial could not take place. */
export function runTrial(driver: RunDriver, trial: TrialPlan, ignored: readonly RegExp[]): AnyVerdict | null | string {
  if (!driver.boot()) return 'the service does not start';
  const runner = new TrialRunner(driver, SystemProfile.from(trial.lessons), ignored);
  const state = runner.stateAfter(trial.before);
  const sent = runner.prepare(state, trial.requests);
  if (sent === undefined)
    return `the journey no longer leads to ${trial.requests.map(({ route }) => route).join(' and ')}`;
  const { route } = trial.requests[0]!;
  const method = methodOf(trial);
  if (method !== undefined) {
    const described = runAttempt(runner, method, trial, THOROUGHLY);
    return described === undefined
      ? `${route} no longer runs as it did; explore --only races tries it anew`
      : described;
  }
  const verdict =
    sent.length === 2 ? race(runner, state, sent, holdOf(trial)) : interruption(runner, state, sent[0]!, trial);
  if (verdict === undefined)
    return `${route} no longer sends ${trial.at.shape}; explore --only races tries its new statements`;
  if (verdict?.grade !== 'data' || !trial.testsCure) return verdict;
  try {
    return { ...verdict, testedCure: testedIndex(runner, trial, holdOf(trial), verdict) };
  } catch (error) {
    // The finding stands, even if the run reaches a limit while it tests the cure.
    if (error instanceof RunEnded) return verdict;
    throw error;
  }
}

function holdOf({ action, at, holdMs, point }: TrialPlan): Hold {
  return { action: isHold(action) ? action : 'hold', at, holdMs, ...(point !== undefined && { point }) };
}

/**
 * The runs for comparison come after the trial, in services that remember it. If they begin with other statements than
 * the trial did, that memory matters, and the services are restarted before each of them.
 */
function needsRestart(trial: readonly string[], reference: readonly string[]): boolean {
  return trial.some((shape) => !reference.includes(shape));
}

const tableShapes = (acts: Verdict['acts']): string[] =>
  acts
    .filter(({ statement }) => statement.access().reads.length + statement.access().writes.length > 0)
    .map(({ place }) => place.shape);

function race(runner: TrialRunner, state: State, sent: readonly Sending[], hold: Hold): Verdict | null | undefined {
  runner.driver.note(`${sent.map(({ step }) => step.route).join(' and ')} are sent at once`);
  const trial = interleaved(runner, state, sent, hold, THOROUGHLY);
  if (trial.held === undefined) return undefined;
  const begun = trial.acts.filter(
    (act, index) => act === trial.held || index < trial.acts.findIndex(({ who }) => who !== 0),
  );
  const judged = (isCold: boolean): [Race, Verdict | null] => {
    const test = new Race(runner, state, sent, isCold);
    test.beThorough();
    // A random choice among few values can come out the same twice.
    if (isSerious(test.judge(trial, 0)?.grade)) test.runOrders({ skewMs: 2 * SKEW_MS });
    return [test, test.judge(trial, 0)];
  };
  const [warm, verdict] = judged(false);
  const { parts, statuses } = warm.beginningWith(0);
  const remembers = runner.lacksTables(state) || needsRestart(tableShapes(begun), tableShapes(parts[0]!.acts));
  if (!isSerious(verdict?.grade) || !remembers) return verdict;
  const [cold, second] = judged(true);
  // A restart that ends the logins shows nothing.
  return cold.beginningWith(0).statuses[0] === 401 && statuses[0] !== 401 ? verdict : second;
}

function interruption(
  runner: TrialRunner,
  state: State,
  sending: Sending,
  { action, at }: TrialPlan,
): Verdict | null | undefined {
  if (isHold(action)) return undefined;
  const fault = { action: action as Fault['action'], at };
  const warm = new Interruption(runner, state, sending, false);
  const trial = warm.try(fault, THOROUGHLY, true);
  if (trial.hit === undefined) return undefined;
  warm.beThorough();
  const verdict = warm.judge(trial, fault);
  const begun = trial.acts.slice(0, trial.acts.indexOf(trial.hit) + 1);
  const remembers =
    runner.lacksTables(state) || needsRestart(tableShapes(begun), tableShapes(warm.reference.parts[0]!.acts));
  if (!isSerious(verdict?.grade) || !remembers) return verdict;
  const cold = new Interruption(runner, state, sending, true);
  cold.beThorough();
  return cold.reference.statuses[0] === 401 ? null : cold.judge(trial, fault);
}
