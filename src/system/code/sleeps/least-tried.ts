import type { Us } from '../../../sim/time.ts';

/** A rare place may not come again, so this share of the untried ones is taken at once. */
const AT_ONCE = 1 / 4;

/**
 * Chooses the least tried place while a node passes one after another. It looks on for a while first, because always
 * taking the first would hide the places behind it.
 */
export class LeastTried {
  private readonly choosesFromUs: Us;
  private readonly lookUs: Us;
  private readonly rankOf: (key: string) => number;
  private readonly passedUs = new Map<string, Us>();

  /** A rank is the number of tries, plus a fraction that breaks ties. */
  constructor(nowUs: Us, lookUs: Us, rankOf: (key: string) => number) {
    this.choosesFromUs = nowUs + lookUs;
    this.lookUs = lookUs;
    this.rankOf = rankOf;
  }

  takes(key: string, nowUs: Us): boolean {
    const rank = this.rankOf(key);
    this.passedUs.set(key, nowUs);
    if (rank < AT_ONCE) return true;
    if (nowUs < this.choosesFromUs) return false;
    return [...this.passedUs].every(([other, atUs]) => nowUs - atUs > this.lookUs || this.rankOf(other) >= rank);
  }
}
