/** When each failure came and went, and whether the nights without it say anything. */
import { MISS_CHANCE_WANTED, missChance } from '../../../campaign/reduce/retest/chance.ts';
import type { Absence, FailureHistory, NightName } from '../../../report/nights.ts';
import type { ReadNight } from './read-nights.ts';

const nameOf = ({ row: { campaign, startedAt, commit } }: ReadNight): NightName => ({ campaign, startedAt, commit });

/** Those of the failures that `span` has, in the order of their first nights. `all` ends with that span. */
export function failureHistories(all: readonly ReadNight[], span: readonly ReadNight[]): FailureHistory[] {
  const keysOf = (nights: readonly ReadNight[]) => new Set(nights.flatMap(({ failures }) => [...failures.keys()]));
  return [...keysOf(all).intersection(keysOf(span))]
    .map((key) => historyOf(key, all))
    .sort((one, other) => one.first.campaign - other.first.campaign);
}

function historyOf(key: string, all: readonly ReadNight[]): FailureHistory {
  const own = all.filter(({ failures }) => failures.has(key));
  const scenarios = new Set(own.flatMap(({ failures }) => [...failures.get(key)!.scenarios]));
  const count = (nights: readonly ReadNight[], what: 'runs' | 'passed'): number =>
    nights
      .flatMap((night) => [...scenarios].map((scenario) => night.scenarios.get(scenario)?.[what] ?? 0))
      .reduce((sum, each) => sum + each, 0);
  // A night of other scenarios, or a pruned one, could not have shown it.
  const nights = all.filter((night) => own.includes(night) || count([night], 'runs') > 0);
  const places = own.map((night) => nights.indexOf(night));
  const during = nights.slice(places[0], places.at(-1)! + 1);
  const seen = own.map(({ row, failures }) => ({ campaign: row.campaign, runs: failures.get(key)!.runs }));
  const failed = seen.reduce((sum, { runs }, at) => sum + (own[at]!.row.isPruned ? 0 : runs), 0);
  const rate = { runs: failed + count(during, 'passed'), failing: Array<number>(failed).fill(0) };
  // The runs of one night depend on each other, so a pause counts only if it is longer than any that the failure has made.
  const longestPause = Math.max(0, ...places.slice(1).map((place, at) => place - places[at]! - 1));
  const absence = (without: readonly ReadNight[], nearest: ReadNight): Absence => {
    const passed = count(without, 'passed');
    const isTelling = failed > 0 && without.length > longestPause && missChance(rate, passed) <= MISS_CHANCE_WANTED;
    return { nearest: nameOf(nearest), passed, isTelling };
  };
  // The nights before it may be pruned, and have no passed run then.
  const [earlier, later] = [nights.slice(0, places[0]), nights.slice(places.at(-1)! + 1)];
  const previous = earlier.at(-1) ?? all[all.indexOf(own[0]!) - 1];
  const next = later[0] ?? all[all.indexOf(own.at(-1)!) + 1];
  const { signature, function: name, isAccepted } = own.at(-1)!.failures.get(key)!;
  return {
    signature,
    ...(name !== undefined && { function: name }),
    seen,
    first: nameOf(own[0]!),
    last: nameOf(own.at(-1)!),
    rate: { failed, runs: count(during, 'runs') },
    isAccepted,
    ...(previous && { before: absence(earlier, previous) }),
    ...(next && { after: absence(later, next) }),
  };
}
