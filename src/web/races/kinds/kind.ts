/** The interface of a kind of race. `table.ts` lists the kinds. */
import type { Attempt, Case, JourneyFacts } from '../cases.ts';
import type { Described } from '../grades.ts';
import type { KnownStep } from '../learn.ts';
import type { Move, Sending, Serial, State, TrialOptions, TrialRunner } from '../runner.ts';
import { examine, type Listener, type Trials } from '../trials.ts';

export interface RaceKind {
  /** How the summary calls it. Kinds with one title get one share of the time. */
  readonly title: string;
  cases(journey: JourneyFacts): Case[];
  /** Absent if its cases are ordinary pairs or interruptions. */
  readonly method?: Method;
}

export interface Method {
  readonly action: Attempt['action'];
  /**
   * Runs the trial first and the runs for comparison after it, so that it also serves the fresh run that confirms a
   * suspicion. It returns null if all is well, and undefined if the trial did not take place.
   */
  run(trial: TrialSetup): Described | null | undefined;
}

export interface TrialSetup {
  readonly runner: TrialRunner;
  readonly attempt: Attempt;
  readonly state: State;
  readonly sent: readonly Sending[];
  readonly options: TrialOptions;
}

/** The place of a trial that holds no statement. */
export const NOWHERE = { shape: '', earlier: 0 };

/** A case whose trials are known in advance, or no case if it has none. */
export function caseOf(steps: readonly KnownStep[], attempts: readonly Attempt[]): Case[] {
  const [first] = attempts;
  return first ? [{ steps, requests: first.requests, befores: [first.before], attempts: () => attempts }] : [];
}

/** The requests one after the other. If an earlier trial has ended a login in memory, the journey is played again. */
export function serialAfter(runner: TrialRunner, before: readonly Move[], moves: readonly Move[]): Serial | undefined {
  const run = (): Serial | undefined => {
    const state = runner.stateAfter(before);
    const sent = runner.prepare(state, moves);
    return sent && runner.serial(state, sent);
  };
  const serial = run();
  if (serial?.statuses[0] !== 401) return serial;
  runner.forgetStates();
  return run();
}

export function runAttempt(
  runner: TrialRunner,
  method: Method,
  attempt: Attempt,
  options: TrialOptions,
): ReturnType<Method['run']> {
  const state = runner.stateAfter(attempt.before);
  const sent = runner.prepare(state, attempt.requests);
  return (
    sent && method.run({ runner, attempt, state, sent, options: { ...options, restarts: attempt.restarts === true } })
  );
}

export function* tryAttempts(runner: TrialRunner, method: Method, each: Case, listener: Listener): Trials {
  const restarts = each.steps.some(({ isCold }) => isCold);
  let reached = 0;
  for (const planned of each.attempts!(runner)) {
    if (!listener.goesOn()) break;
    const attempt = restarts ? { ...planned, restarts } : planned;
    const run = (options: TrialOptions): ReturnType<Method['run']> => runAttempt(runner, method, attempt, options);
    let quick = run({});
    if (quick === undefined && runner.wasLoggedOut) {
      runner.forgetStates();
      quick = run({});
    }
    if (quick === undefined) listener.onMiss();
    else reached++;
    examine(attempt, quick ?? null, listener, (options) => run(options) ?? null);
    yield;
  }
  return reached;
}
