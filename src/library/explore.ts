import type { DefinedSystem } from './definition.ts';
import type { Explored, ExploreOptions, Replayed } from './results.ts';

/** The simulator is loaded when it is used: services import `sometimes` from the same entry in production. */

/** Runs seed after seed. Rejects at the first failure with a `RunFailure`, shrunk and told; also when nothing was proved. */
export async function explore(system: DefinedSystem, options?: ExploreOptions): Promise<Explored> {
  return (await import('./run/seeds.ts')).exploreSeeds(system, options ?? {});
}

/** Runs one seed as `explore` did, unshrunk. It resolves whatever the verdict is. */
export async function replay(system: DefinedSystem, seed: number): Promise<Replayed> {
  return (await import('./run/seeds.ts')).replaySeed(system, seed);
}
