/** Compares how often runs have a known failure with how often they had it when it was accepted. */
import type { FailureRate } from '../../plan/outcome.ts';
import { MISS_CHANCE_WANTED, missChance } from '../reduce/retest/chance.ts';

/** A failure must be this many times as frequent as before, and chance must hardly explain that. */
const FAR_FACTOR = 2;
const FAR_CHANCE = 0.001;

const sampleOf = (failed: number, runs: number) => ({ runs, failing: new Array<number>(failed) });

export function isFarAbove(now: FailureRate, measured: FailureRate): boolean {
  if (now.failed * measured.runs <= FAR_FACTOR * measured.failed * now.runs) return false;
  // So many failures are as unlikely as so few runs without one.
  const others = sampleOf(measured.runs - measured.failed, measured.runs);
  return missChance(others, now.failed, now.runs - now.failed) < FAR_CHANCE;
}

/** Whether a failure that is as frequent as before would almost surely have come in so many runs. */
export const isOverdue = ({ failed, runs }: FailureRate, passes: number): boolean =>
  missChance(sampleOf(failed, runs), passes) <= MISS_CHANCE_WANTED;
