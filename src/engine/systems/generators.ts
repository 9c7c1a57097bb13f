import type { RunPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import type { Generator, SearchableSystem } from '../system.ts';

/** The plan that a seed names in every command. It comes from one of the system's generators, chosen by their shares. */
export function planOfSeed(system: SearchableSystem, seed: number): RunPlan {
  return (generatorOf(system, seed) ?? system).draw(seed);
}

/** The strategy that chooses the faults of a seed, in a search that was asked for the strategy `asked`. */
export function strategyOfSeed(system: SearchableSystem, asked: string, seed: number): string {
  const generator = system.generators?.find(({ name }) => name === asked) ?? generatorOf(system, seed);
  return generator?.strategyOf?.(seed) ?? generator?.name ?? 'swarm';
}

function generatorOf({ generators }: SearchableSystem, seed: number): Generator | undefined {
  const lots = generators?.flatMap((each) => new Array<Generator>(each.share).fill(each));
  return lots && stream(seed, 'portfolio').pick(lots);
}
