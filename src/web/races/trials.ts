/** The trials of one case, in the system that all trials share. */

import { isSamePlace, type Place } from './acts.ts';
import type { Attempt, Case } from './cases.ts';
import type { Hides } from './compare.ts';
import { allStopsOf, commitsToHold, type Footprint, footprintsOf, pointsToHold, stopsOf } from './conflicts.ts';
import { type AnyVerdict, isSerious } from './grades.ts';
import { type Early, type Hold, interleaved } from './interleave.ts';
import { faultsOf, Interruption } from './interruption.ts';
import { hidingPolled } from './polled.ts';
import { Race } from './race.ts';
import { isOk, type Move, type Sending, type TrialOptions, type TrialRunner } from './runner.ts';

/** A held request waits so much longer than the other one takes alone. Locks with a timeout usually last longer. */
export const HOLD_MS = 400;

/** A loop repeats one statement for many rows. Its first two rounds and its last stand for all. */
function isInMidLoop({ shape, earlier }: Place, prints: readonly Footprint[]): boolean {
  return earlier >= 2 && prints.some(({ place }) => place.shape === shape && place.earlier > earlier);
}

export interface Listener {
  /** Whether a verdict like this one has been examined before. It is then counted with that one. */
  isKnown(attempt: Attempt, verdict: AnyVerdict): boolean;
  /** `quick` is what the trial showed at first, and `verdict` what remained when it was repeated thoroughly. */
  onVerdict(attempt: Attempt, verdict: AnyVerdict | null, quick: AnyVerdict): void;
  /** A trial did not come to its statement, so it shows nothing. */
  onMiss(): void;
  /** Called before each trial. False ends the case. */
  goesOn(): boolean;
}

/** It pauses after each trial, and returns how many of them have come to their place. */
export type Trials = Generator<void, number>;

export function tryCase(runner: TrialRunner, each: Case, listener: Listener): Trials {
  return each.requests.length === 1 ? tryInterruptions(runner, each, listener) : tryPair(runner, each, listener);
}

/** The case with a restart before each trial, unless its requests need what the services remember, such as a login. */
export function withRestarts(runner: TrialRunner, each: Case): Case {
  const survivesRestart = (before: readonly Move[]): boolean => {
    const state = runner.stateAfter(before);
    const sent = runner.prepare(state, each.requests);
    if (sent === undefined) return true;
    const [warm, cold] = [false, true].map((isCold) => runner.serial(state, sent, { isCold }).statuses);
    runner.forgetStates();
    return warm!.every((status, at) => !isOk(status) || isOk(cold![at]));
  };
  // The restarts of the previous case have emptied the memory on which the saved states rely.
  runner.forgetStates();
  if (!each.befores.every(survivesRestart)) return each;
  return { ...each, steps: each.steps.map((step) => ({ ...step, isCold: true })) };
}

const haveSameHeaders = ([one, other]: readonly Sending[]): boolean =>
  `${one!.request.headers}` === `${other!.request.headers}`;
export const isSameRequest = (sent: readonly Sending[]): boolean =>
  haveSameHeaders(sent) &&
  sent[0]!.request.url === sent[1]!.request.url &&
  sent[0]!.request.body.equals(sent[1]!.request.body);

function raceOf(runner: TrialRunner, { requests, steps }: Case, before: readonly Move[]): Race | undefined {
  const state = runner.stateAfter(before);
  const sent = runner.prepare(state, requests);
  const { user, as } = requests[1]!;
  if (sent === undefined) return undefined;
  // Another case has tried it, if the other user's request has the same bytes, no credentials, or only shared objects.
  const own = as === undefined ? undefined : runner.prepare(state, [{ ...requests[1]!, user: as }, requests[1]!]);
  if (
    (user > 0 && isSameRequest(sent)) ||
    (as !== undefined && haveSameHeaders(sent)) ||
    (own !== undefined && isSameRequest(own))
  )
    return undefined;
  return new Race(
    runner,
    state,
    sent,
    steps.some(({ isCold }) => isCold),
  );
}

function* tryPair(runner: TrialRunner, each: Case, listener: Listener): Trials {
  const statusesOf = (race: Race): number[] => [0, 1].map((who) => race.beginningWith(who).statuses[who]!);
  let chosen: [Race, readonly Move[]] | undefined;
  for (const [at, before] of each.befores.entries()) {
    // A request about an object that the other one creates cannot come at the same time.
    if (at > 0 && chosen === undefined && each.steps[1]!.role === 'write') break;
    let race = raceOf(runner, each, before);
    if (race !== undefined && statusesOf(race)[0] === 401 && each.steps[0]!.succeeds) {
      runner.forgetStates();
      race = raceOf(runner, each, before);
    }
    if (race === undefined) continue;
    const works = statusesOf(race).every(isOk);
    if (works || chosen === undefined) chosen = [race, before];
    if (works) break;
  }
  if (chosen === undefined) return 0;
  const [race, before] = chosen;
  const polled = hidingPolled(each.steps.map(({ division }) => division));
  const holding = (first: number): Trials => tryHolds(runner, race, first, { before, polled }, listener);
  const reached = yield* holding(0);
  return race.isDouble ? reached : reached + (yield* holding(1));
}

function* tryHolds(
  runner: TrialRunner,
  race: Race,
  first: number,
  { before, polled }: { before: readonly Move[]; polled: Hides | undefined },
  listener: Listener,
): Trials {
  const parts = [first, 1 - first].map((who) => race.beginningWith(who).parts[0]!);
  const own = footprintsOf(parts[0]!.acts, parts[0]!.effects, runner.profile);
  // The other request may do more when it comes second, as when it finds what the first one has made.
  const {
    parts: [, after],
  } = race.beginningWith(first);
  const other = [
    ...footprintsOf(parts[1]!.acts, parts[1]!.effects, runner.profile),
    ...footprintsOf(after!.acts, { ...after!.effects, changes: [] }, runner.profile),
  ];
  const sent = first === 0 ? race.sent : race.sent.toReversed();
  const holdMs = Math.ceil(parts[1]!.durationMs) + HOLD_MS;
  const places = stopsOf(own, other);
  const holds: Hold[] = [
    ...places.map((at) => ({ action: 'hold', at, holdMs }) as const),
    ...commitsToHold(own, other).map((at) => ({ action: 'hold-commit', at, holdMs }) as const),
    ...pointsToHold(own, other).map((each) => ({ action: 'hold-inside', ...each, holdMs }) as const),
  ];
  const isRight = polled && ((early: Early) => race.awaitsOnlyPollers(early, first, polled));
  let [reached, isWidened] = [0, false];
  /** By transaction, the statement from which on its locks keep the other request out. Later holds would all end alike. */
  const lockedFrom = new Map<number, number>();
  for (const hold of holds) {
    const position = own.findIndex(({ place }) => isSamePlace(place, hold.at));
    const { transaction } = own[position]!;
    if (position >= (lockedFrom.get(transaction) ?? Infinity) || isInMidLoop(hold.at, own)) continue;
    if (!listener.goesOn()) break;
    const trial = interleaved(runner, race.state, sent, hold, race.options, isRight);
    if (trial.held === undefined) listener.onMiss();
    else reached++;
    if (trial.wasKeptOut && transaction >= 0 && hold.action === 'hold') lockedFrom.set(transaction, position);
    // Behind a shared connection the second request cannot overtake. It gets in between only if it starts early enough.
    if (trial.wasStarved && !isWidened)
      holds.push(
        ...allStopsOf(own)
          .filter((at) => !places.includes(at))
          .map((at) => ({ action: 'hold', at, holdMs }) as const),
      );
    isWidened ||= trial.wasStarved;
    const quick = trial.isRightEarly && trial.death === '' ? null : race.judge(trial, first);
    examine({ before, requests: sent.map(({ move }) => move), ...hold }, quick, listener, (options) => {
      race.beThorough();
      return race.judge(interleaved(runner, race.state, sent, hold, { ...race.options, ...options }), first);
    });
    yield;
  }
  return reached;
}

function* tryInterruptions(runner: TrialRunner, each: Case, listener: Listener): Trials {
  const [{ requests }, step, before] = [each, each.steps[0], each.befores[0]];
  const begin = (): Interruption | undefined => {
    const state = runner.stateAfter(before!);
    const [sending] = runner.prepare(state, requests) ?? [];
    const test = sending && new Interruption(runner, state, sending, step!.isCold);
    if (isOk(test?.reference.statuses[0])) return test;
    runner.forgetStates();
    return undefined;
  };
  let test = begin() ?? begin();
  let reached = 0;
  const hasLateWork = step!.prints.some(({ isLate }) => isLate);
  for (const { isLate, ...fault } of faultsOf(step!.prints)) {
    if (isLate !== (each.isLate === true) || isInMidLoop(fault.at, step!.prints)) continue;
    if (test === undefined || !listener.goesOn()) break;
    const recovers = isLate || (hasLateWork && fault.action === 'crash-after');
    let trial = test.try(fault, {}, recovers);
    // An earlier trial may have ended the login, or left the service without its connection.
    if (trial.hit === undefined && !isOk(trial.statuses[0])) {
      runner.driver.restart();
      test = begin() ?? begin();
      if (test === undefined) break;
      trial = test.try(fault, {}, recovers);
    }
    if (trial.hit === undefined) listener.onMiss();
    else reached++;
    const calls = trial.acts.filter(({ place }) => place.shape === fault.at.shape);
    const isPassedOver =
      isOk(trial.statuses[0]) &&
      !isLate &&
      calls.length === step!.prints.filter(({ place }) => place.shape === fault.at.shape).length;
    if (fault.action === 'lose-answer' && trial.hit !== undefined && isPassedOver)
      runner.profile.bestEffort.add(fault.at.shape);
    const current = test;
    examine({ before: before!, requests, holdMs: 0, ...fault }, test.judge(trial, fault), listener, (options) => {
      current.beThorough();
      return current.judge(current.try(fault, options, true), fault);
    });
    yield;
  }
  return reached;
}

/**
 * Most trials are right at a quick look. The others are repeated with the pollers' work and the journey's reads. What is
 * still serious then is repeated once more, to see whether a slow timer puts it right.
 */
export function examine(
  attempt: Attempt,
  quick: AnyVerdict | null,
  listener: Listener,
  again: (options: TrialOptions) => AnyVerdict | null,
): void {
  if (quick === null || listener.isKnown(attempt, quick)) return;
  const thorough = isSerious(quick.grade) || quick.grade === 'unseen' ? again({ isThorough: true }) : quick;
  const isNew = isSerious(thorough?.grade) && !listener.isKnown(attempt, thorough!);
  listener.onVerdict(attempt, isNew ? again({ isThorough: true, isPatient: true }) : thorough, quick);
}
