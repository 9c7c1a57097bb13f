/** What the search tries, in the order in which it does. */
import { commitsToHold, conflictOf, pointsToHold } from './conflicts.ts';
import type { KnownStep } from './learn.ts';
import type { Move } from './runner.ts';

/** Two requests at once, or one that is interrupted. */
export interface Case {
  readonly steps: readonly KnownStep[];
  readonly requests: readonly Move[];
  /** The requests that come first. A later list is taken if the two cannot both succeed after an earlier one. */
  readonly befores: readonly (readonly Move[])[];
  /** It interrupts the work that follows the answer or that a worker does, and not the request itself. */
  readonly isLate?: boolean;
}

const signatureOf = ({ move, prints }: KnownStep): string =>
  JSON.stringify([move.route, prints.map(({ place }) => place)]);
const distinct = (steps: readonly KnownStep[]): KnownStep[] =>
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

/**
 * Each write against itself comes first, because those cases are few and find most. The interruptions follow, and then
 * the pairs, whose number is quadratic. Background work is interrupted last, because each such trial must wait for all
 * pollers. `secondOf` names the second instance of the service that gets a step, if it has one.
 */
export function casesOf(known: readonly KnownStep[], secondOf: (step: KnownStep) => string | undefined): Case[] {
  const moves = known.map(({ move }) => move);
  const writes = known.filter(({ role }) => role === 'write');
  const before = ({ move }: KnownStep): Move[] => moves.slice(0, move.step);
  const elsewhere = (step: KnownStep, move = step.move): Move => {
    const to = secondOf(step);
    return to === undefined ? move : { ...move, to };
  };
  const itself = (step: KnownStep, second: Move, first = before(step)): Case => ({
    steps: [step, step],
    requests: [step.move, second],
    befores: [first],
  });
  const doubles = writes.flatMap((step) => [
    itself(step, step.move),
    ...(secondOf(step) === undefined ? [] : [itself(step, elsewhere(step))]),
  ]);
  // The other user sends the request about his own objects, and about those of the first user.
  const others = distinct(writes).flatMap((step) => {
    const both = before(step).flatMap((move) => [move, { ...move, user: 1 }]);
    return [{ user: 1 }, { as: 1 }].map((who) => itself(step, elsewhere(step, { ...step.move, ...who }), both));
  });
  const interruptions = (isLate: boolean): Case[] =>
    distinct(writes.filter(({ succeeds }) => succeeds))
      .filter(({ prints }) => (prints.length === 0 ? !isLate : prints.some((print) => print.isLate === isLate)))
      .map((step) => ({ steps: [step], requests: [step.move], befores: [before(step)], isLate }));
  const pair = (write: KnownStep, other: KnownStep, befores: Move[][]): Case => ({
    steps: [write, other],
    requests: [write.move, elsewhere(other)],
    befores,
  });
  const between = (write: KnownStep, other: KnownStep): Move[] => before(other).filter((move) => move !== write.move);
  const pairs = writes.flatMap((write, at) =>
    writes.slice(at + 1).map((other) => pair(write, other, [between(write, other), before(other)])),
  );
  const reads = distinct(known.filter(({ role }) => role === 'read'));
  const withReads = distinct(writes).flatMap((write) =>
    reads.map((read) => {
      // Without the earlier reads of this route, a cache is still empty.
      const cold = (list: readonly Move[]): Move[] => list.filter(({ route }) => route !== read.move.route);
      return pair(write, read, [
        cold(before(write)),
        read.move.step > write.move.step ? cold(between(write, read)) : before(write),
      ]);
    }),
  );
  return [
    ...byWeight(doubles),
    ...byWeight(others),
    ...interruptions(false),
    ...byWeight(pairs),
    ...byWeight(withReads),
    ...interruptions(true),
  ];
}
