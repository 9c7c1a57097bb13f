import { type MessageFault, messageKey } from '../../plan/message-points.ts';
import type { Stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import { LeastTried } from '../../system/code/sleeps/least-tried.ts';

/** A site counts as rare until a run has passed it so often. */
const RARE_PASSES = 8;
/** The same for its functions, which may need several calls for each message of a transfer. */
const RARE_CODE_PASSES = 32;
/** A sweep takes one in so many of the rare sites of a common sending loop. */
const ONE_IN = [2, 4, 8];
const LOTS = 1 << 20;

/** A site that a host is passing. */
interface Offer {
  readonly site: string;
  /** Those that are possible here, and allowed. */
  readonly faults: readonly MessageFault[];
  /** How often the run has passed the site, and how often it has sent anything from the same functions. */
  readonly passes: number;
  readonly passesOfCode: number;
  readonly nowUs: Us;
}

export type Choice = (offer: Offer) => MessageFault | undefined;

/** The tries of the search and of this run, by the key of a point. */
export interface Tries {
  of(point: string): number;
  /** Their median in the search. */
  readonly usual: number;
}

/**
 * Takes any site by chance, and prefers the rare and the untried ones. Even those get at most every other pass, because a hit
 * ends the exchange that it interrupts, and the later messages of that exchange need hits too. Rare code has hits of its
 * own, or the first messages of a common loop would use them all up before a transfer begins.
 */
export function rareFirst(tries: Tries, draw: Stream, hits: { common: number; rare: number }): Choice {
  const left = { ...hits };
  const oneIn = draw.pick(ONE_IN);
  return ({ site, faults, passes, passesOfCode }) => {
    const code = passesOfCode <= RARE_CODE_PASSES ? 'rare' : 'common';
    if (left[code] === 0) return undefined;
    const triesOf = (fault: MessageFault): number => tries.of(messageKey(site, fault));
    const ofSite = faults.reduce((sum, fault) => sum + triesOf(fault), 0);
    const novelty = Math.min(1, (1 + faults.length * tries.usual) / (1 + ofSite));
    const chance = (novelty * Math.min(1, RARE_PASSES / passes)) / (code === 'rare' ? 2 : oneIn);
    if (draw.int(0, LOTS - 1) >= chance * LOTS) return undefined;
    left[code]--;
    return draw.shuffle(faults).toSorted((one, other) => triesOf(one) - triesOf(other))[0];
  };
}

/** For a step that needs a held message, however common all sites are. It looks on for `lookUs` first. */
export function leastTriedHold(tries: Tries, draw: Stream, nowUs: Us, lookUs: Us): Choice {
  const fractions = new Map<string, number>();
  const least = new LeastTried(nowUs, lookUs, (point) => {
    if (!fractions.has(point)) fractions.set(point, draw.int(0, LOTS - 1) / LOTS);
    return tries.of(point) + fractions.get(point)!;
  });
  return (offer) =>
    offer.faults.includes('hold') && least.takes(messageKey(offer.site, 'hold'), offer.nowUs) ? 'hold' : undefined;
}
