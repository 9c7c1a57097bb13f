import { combinationsOf, DIMENSIONS, dimensionOf, levelKey, levelsOf, roundsIn } from './rounds.ts';
import { countsAsTried, type JudgedFacts } from './tried.ts';

interface Share {
  readonly tested: number;
  readonly possible: number;
}

/** Only levels that took effect count. */
export interface RoundCount {
  readonly rounds: number;
  readonly pairs: Share;
  readonly triples: Share;
  /** Each level that the config allows, with its rounds, and with the levels that it has not met in any. */
  readonly levels: readonly {
    readonly dimension: string;
    readonly level: string;
    readonly rounds: number;
    readonly pairs: Share;
    readonly untested: readonly string[];
  }[];
}

/** The number of ways to take levels of so many different dimensions. */
function possibleOf(sizes: readonly number[], count: number): number {
  if (count === 0) return 1;
  return sizes.reduce((sum, size, at) => sum + size * possibleOf(sizes.slice(at + 1), count - 1), 0);
}

/** Adds up which levels of rounds have met. */
export class RoundSum {
  private readonly levels = new Map<string, number>();
  private readonly pairs = new Set<string>();
  private readonly triples = new Set<string>();
  private rounds = 0;

  add(run: JudgedFacts): void {
    const possible = roundsIn(run, 'possibleLevels').flat();
    for (const key of possible) this.levels.set(key, this.levels.get(key) ?? 0);
    if (possible.length === 0 || !countsAsTried(run)) return;
    for (const keys of roundsIn(run, 'rounds')) {
      this.rounds++;
      for (const key of keys) this.levels.set(key, (this.levels.get(key) ?? 0) + 1);
      for (const pair of combinationsOf(keys, 2)) this.pairs.add(pair);
      for (const triple of combinationsOf(keys, 3)) this.triples.add(triple);
    }
  }

  result(): RoundCount | undefined {
    if (this.levels.size === 0) return undefined;
    const groups = DIMENSIONS.map((dimension) =>
      levelsOf(dimension)
        .map((level) => ({ dimension, level, key: levelKey(dimension, level) }))
        .filter(({ key }) => this.levels.has(key)),
    );
    // The only level of a dimension meets all others anyway, which would flatter the shares.
    const varied = groups.filter(({ length }) => length > 1);
    const sizes = varied.map(({ length }) => length);
    const keys = varied.flat().map(({ key }) => key);
    const countOf = (met: ReadonlySet<string>): number =>
      [...met].filter((each) => each.split(' ').every((key) => keys.includes(key))).length;
    return {
      rounds: this.rounds,
      pairs: { tested: countOf(this.pairs), possible: possibleOf(sizes, 2) },
      triples: { tested: countOf(this.triples), possible: possibleOf(sizes, 3) },
      levels: groups.flat().map(({ dimension, level, key }) => {
        const others = keys.filter((other) => dimensionOf(other) !== dimension);
        const untested = others.filter((other) => !this.haveMet(key, other));
        const pairs = { tested: others.length - untested.length, possible: others.length };
        return { dimension, level, rounds: this.levels.get(key)!, pairs, untested };
      }),
    };
  }

  private haveMet(one: string, other: string): boolean {
    return this.pairs.has(`${one} ${other}`) || this.pairs.has(`${other} ${one}`);
  }
}
