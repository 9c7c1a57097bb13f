/** Chooses the levels of each next round greedily, so that all pairs of levels soon meet, and then all triples. */
import type { Targets } from '../../faults/search/targets.ts';
import { type Choices, combinationsOf, DIMENSIONS, type Dimension, keysOf, type Levels } from '../../plan/rounds.ts';
import type { Stream } from '../../sim/random.ts';

/** A new pair is worth so many new triples. */
const PAIR_WORTH = 20;
/** A combination that was planned in vain counts as so much of a try, because it may be impossible in this system. */
const MISS = 1 / 2;
const STARTS = 4;

export const pairsAndTriples = (keys: readonly string[]): string[] => [
  ...combinationsOf(keys, 2),
  ...combinationsOf(keys, 3),
];

/** The combinations that have the key at this place. */
function combinationsWith(keys: readonly string[], place: number, size: number): string[] {
  if (size === 1) return [keys[place]!];
  return keys.slice(0, place + 1).flatMap((key, at) => {
    const later = keys.slice(at + 1);
    const rests = at === place ? combinationsOf(later, size - 1) : combinationsWith(later, place - at - 1, size - 1);
    return rests.map((rest) => `${key} ${rest}`);
  });
}

export class CoveringArray {
  /** For each combination, the rounds that are under way with it, and its misses. */
  private readonly planned = new Map<string, number>();

  /** Takes the best of a few random rounds, and improves it one dimension at a time. */
  next(choices: Choices, draw: Stream, targets: Targets): Levels {
    const best = (rounds: readonly Levels[], varied?: Dimension): Levels => {
      const worths = rounds.map((round) => this.worthOf(round, targets, varied));
      return rounds[worths.indexOf(Math.max(...worths))]!;
    };
    const any = (): Levels =>
      Object.fromEntries(DIMENSIONS.map((name) => [name, draw.pick<string>(choices[name])])) as Levels;
    let round = best(Array.from({ length: STARTS }, any));
    for (const name of draw.shuffle(DIMENSIONS))
      round = best(
        draw.shuffle<string>(choices[name]).map((level) => ({ ...round, [name]: level })),
        name,
      );
    for (const key of pairsAndTriples(keysOf(round))) this.add(key, 1);
    return round;
  }

  /** The run with this round has ended, and has tried these combinations. */
  settle(round: Levels, tried: ReadonlySet<string>): void {
    for (const key of pairsAndTriples(keysOf(round))) this.add(key, tried.has(key) ? -1 : MISS - 1);
  }

  private add(key: string, count: number): void {
    this.planned.set(key, (this.planned.get(key) ?? 0) + count);
  }

  /** Each search tests all pairs anew, because the build may be new. The triples are spread over the nights. */
  private worthOf(round: Levels, targets: Targets, varied?: Dimension): number {
    const keys = keysOf(round);
    // Rounds that differ in one dimension differ only in the combinations that have it.
    const combinations = (size: number): string[] =>
      varied === undefined ? combinationsOf(keys, size) : combinationsWith(keys, DIMENSIONS.indexOf(varied), size);
    const worth = (key: string, tries: number): number =>
      (targets.isOwn(key) ? 1 : 1 / 4) / (1 + tries + (this.planned.get(key) ?? 0)) ** 3;
    let sum = 0;
    for (const pair of combinations(2))
      if (!targets.find('levels', pair)?.isTriedNow) sum += PAIR_WORTH * worth(pair, 0);
    for (const triple of combinations(3)) sum += worth(triple, targets.find('levels', triple)?.tries ?? 0);
    return sum;
  }
}
