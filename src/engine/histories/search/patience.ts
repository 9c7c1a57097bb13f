/**
 * When a depth-first search should start again further up. One bad choice hides below it millions of equally bad nodes,
 * while most other choices would do: so a search that gets no further goes back some levels and chooses a little
 * differently. Dead ends stay known, hence a proof that there is no order is only delayed. All of it goes by counts.
 */
import { mix32 } from './search-memo.ts';

/** Dead ends before the first retreat; each further retreat at the same place waits for one more. */
const DEAD_ENDS = 100;
const LEVELS_MIN = 16;
/** Of this many choices on the way back down, one is drawn. */
const VARIED_ONE_IN = 4;

export class Patience {
  private furthest = 0;
  private deadEnds = 0;
  private retreats = 0;
  private draws = 0;

  /** Told of each dead end with the number of operations placed; mostly 0. */
  levelsToGiveUp(placed: number): number {
    if (placed > this.furthest) {
      this.furthest = placed;
      this.deadEnds = 0;
      this.retreats = 0;
    }
    this.deadEnds += 1;
    if (this.deadEnds < DEAD_ENDS + this.retreats) return 0;
    this.deadEnds = 0;
    this.retreats += 1;
    // 1, 2, 1, 4, 1, 2, 1, 8, ...: nobody knows how far up the bad choice is, so each distance gets the same effort.
    return LEVELS_MIN * (this.retreats & -this.retreats);
  }

  /** On ground that was given up, now and then puts another of `choices` first. */
  vary(choices: number[], placed: number): void {
    if (this.retreats === 0 || placed > this.furthest || choices.length < 2 || this.draw(VARIED_ONE_IN) !== 0) return;
    choices.unshift(...choices.splice(this.draw(choices.length), 1));
  }

  private draw(bound: number): number {
    this.draws += 1;
    return (mix32(this.draws) >>> 0) % bound;
  }
}
