import type { RunPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import type { Generator, System } from '../system.ts';

/** The plan that a seed names in every command. It comes from one of the system's generators, chosen by their shares. */
export function planOfSeed(system: System, seed: number): RunPlan {
  const lots = system.generators?.flatMap((each) => new Array<Generator>(each.share).fill(each));
  return (lots === undefined ? system : stream(seed, 'portfolio').pick(lots)).draw(seed);
}
