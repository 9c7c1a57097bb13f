/** Chooses the levels of each next round greedily, so that all pairs of levels soon meet, and then all triples. */
import type { Targets } from '../../faults/search/targets.ts';
import { type Choices, combinationsOf, DIMENSIONS, keysOf, type Levels } from '../../plan/rounds.ts';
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

export class CoveringArray {
  /** For each combination, the rounds that are under way with it, and its misses. */
  private readonly planned = new Map<string, number>();

  /** Takes the best of a few random rounds, and improves it one dimension at a time. */
  next(choices: Choices, draw: Stream, targets: Targets): Levels {
    const best = (rounds: readonly Levels[]): Levels => {
      const worths = rounds.map((round) => this.worthOf(round, targets));
      return rounds[worths.indexOf(Math.max(...worths))]!;
    };
    const any = (): Levels =>
      Object.fromEntries(DIMENSIONS.map((name) => [name, draw.pick<string>(choices[name])])) as Levels;
    let round = best(Array.from({ length: STARTS }, any));
    for (const name of draw.shuffle(DIMENSIONS))
      round = best(draw.shuffle<string>(choices[name]).map((level) => ({ ...round, [name]: level })));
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
  private worthOf(round: Levels, targets: Targets): number {
    const keys = keysOf(round);
    const worth = (key: string, tries: number): number =>
      (targets.isOwn(key) ? 1 : 1 / 4) / (1 + tries + (this.planned.get(key) ?? 0)) ** 3;
    let sum = 0;
    for (const pair of combinationsOf(keys, 2))
      if (!targets.find('levels', pair)?.isTriedNow) sum += PAIR_WORTH * worth(pair, 0);
    for (const triple of combinationsOf(keys, 3)) sum += worth(triple, targets.find('levels', triple)?.tries ?? 0);
    return sum;
  }
}
