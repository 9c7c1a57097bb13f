/** The cases of the search, and its pairs and interruptions. The folder `kinds` adds further cases. */
import type { TrialPlan } from '../../plan/plan.ts';
import { commitsToHold, conflictOf, pointsToHold } from './conflicts.ts';
import type { KnownStep, Timer } from './learn.ts';
import type { SystemProfile } from './profile.ts';
import type { Move, TrialRunner } from './runner.ts';

/** A trial without what the search has learnt. */
export type Attempt = Omit<TrialPlan, 'lessons'>;

/** What the search knows when it has watched a journey. */
export interface JourneyFacts {
  readonly steps: readonly KnownStep[];
  readonly timers: readonly Timer[];
  readonly profile: SystemProfile;
  /** By service, the host of its second instance. */
  readonly seconds: ReadonlyMap<string, string>;
}

/** One or two requests that the search examines together. */
export interface Case {
  readonly steps: readonly KnownStep[];
  readonly requests: readonly Move[];
  /** The requests that come first. A later list is taken if the two cannot both succeed after an earlier one. */
  readonly befores: readonly (readonly Move[])[];
  /** It interrupts the work that follows the answer or that a worker does, and not the request itself. */
  readonly isLate?: boolean;
  /** Its trials, if its kind has a method of its own. */
  attempts?(runner: TrialRunner): readonly Attempt[];
}

const signatureOf = ({ move, prints }: KnownStep): string =>
  JSON.stringify([move.route, prints.map(({ place }) => place)]);
export const distinct = (steps: readonly KnownStep[]): KnownStep[] =>
  steps.filter((step, at) => steps.findIndex((each) => signatureOf(each) === signatureOf(step)) === at);

function weightOf(one: KnownStep, other: KnownStep): number {
  const inside = commitsToHold(one.prints, other.prints).length + commitsToHold(other.prints, one.prints).length;
  const points = pointsToHold(one.prints, other.prints).length + pointsToHold(other.prints, one.prints).length;
  return conflictOf(one.prints, other.prints) + inside + Math.min(1, points);
}

function byWeight(cases: readonly Case[]): Case[] {
  return cases
    .map((each) => ({ each, weight: weightOf(each.steps[0]!, each.steps[1]!) }))
    .filter(({ weight }) => weight > 0)
    .sort((one, other) => other.weight - one.weight)
    .map(({ each }) => each);
}

const writesOf = ({ steps }: JourneyFacts): KnownStep[] => steps.filter(({ role }) => role === 'write');

/** The writes that succeed, one of each sort. */
export const distinctWrites = (journey: JourneyFacts): KnownStep[] =>
  distinct(writesOf(journey).filter(({ succeeds }) => succeeds));

export const movesBefore = ({ steps }: JourneyFacts, step: KnownStep, except?: KnownStep): Move[] =>
  steps.slice(0, step.move.step).flatMap((each) => (each === except ? [] : each.move));

/** The move goes to the second instance of its service, if there is one. */
function elsewhere({ seconds }: JourneyFacts, step: KnownStep, move = step.move): Move {
  const to = seconds.get(step.prints.find(({ isLate }) => !isLate)?.client ?? '');
  return to === undefined ? move : { ...move, to };
}

export function pairOf(journey: JourneyFacts, write: KnownStep, other: KnownStep, befores: Move[][]): Case {
  return { steps: [write, other], requests: [write.move, elsewhere(journey, other)], befores };
}

/** These cases are few and find most. */
export function pairsWithItself(journey: JourneyFacts): Case[] {
  const writes = writesOf(journey);
  const itself = (step: KnownStep, second: Move, first = movesBefore(journey, step)): Case => ({
    steps: [step, step],
    requests: [step.move, second],
    befores: [first],
  });
  const doubles = writes.flatMap((step) =>
    [...new Set([step.move, elsewhere(journey, step)])].map((move) => itself(step, move)),
  );
  // The other user sends the request about his own objects, and about those of the first user.
  const others = distinct(writes).flatMap((step) => {
    const both = movesBefore(journey, step).flatMap((move) => [move, { ...move, user: 1 }]);
    return [{ user: 1 }, { as: 1 }].map((who) =>
      itself(step, elsewhere(journey, step, { ...step.move, ...who }), both),
    );
  });
  return [...byWeight(doubles), ...byWeight(others)];
}

/** With `isLate`, those of the background work. They cost most, because each trial must wait for all pollers. */
export function interruptionsOf(journey: JourneyFacts, isLate: boolean): Case[] {
  return distinctWrites(journey)
    .filter(({ prints }) => (prints.length === 0 ? !isLate : prints.some((print) => print.isLate === isLate)))
    .map((step) => ({ steps: [step], requests: [step.move], befores: [movesBefore(journey, step)], isLate }));
}

/** Each write against each later write and each read. Their number is quadratic. */
export function pairsWithOthers(journey: JourneyFacts): Case[] {
  const writes = writesOf(journey);
  const before = (step: KnownStep, except?: KnownStep): Move[] => movesBefore(journey, step, except);
  const pairs = writes.flatMap((write, at) =>
    writes.slice(at + 1).map((other) => pairOf(journey, write, other, [before(other, write), before(other)])),
  );
  const reads = distinct(journey.steps.filter(({ role }) => role === 'read'));
  const withReads = distinct(writes).flatMap((write) =>
    reads.map((read) => {
      // Without the earlier reads of this route, a cache is still empty.
      const cold = (list: readonly Move[]): Move[] => list.filter(({ route }) => route !== read.move.route);
      return pairOf(journey, write, read, [
        cold(before(write)),
        read.move.step > write.move.step ? cold(before(read, write)) : before(write),
      ]);
    }),
  );
  return [...byWeight(pairs), ...byWeight(withReads)];
}
