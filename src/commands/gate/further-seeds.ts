/** A seed that an accepted failure has cut short may hide another bug, so it does not count among the seeds of a policy. */

/** With the default of `waived_max`, a gate that needs more has failed anyway. */
export const FURTHER_PER_SEED_MAX = 3;

export interface SeedTally {
  /** The seeds that the policy demands. All of them have run. */
  readonly seeds: number;
  readonly cutShort: number;
  readonly acceptedMax: number;
  /** The seeds of a shard do not tell whether the whole gate is above the limit. */
  readonly isShard?: boolean;
}

/**
 * Runs further seeds, until as many were checked as the policy demands. `run` gets their places after the first seed, and
 * returns how many were cut short too. Returns the number of further seeds.
 */
export async function runFurtherSeeds(
  { seeds, cutShort, acceptedMax, isShard = false }: SeedTally,
  run: (places: readonly number[]) => Promise<number>,
): Promise<number> {
  // Such a gate fails with too-many-waived, or its policy allows that no run is checked.
  if (!isShard && (cutShort > acceptedMax * seeds || cutShort === seeds)) return 0;
  let further = 0;
  for (let missing = cutShort; missing > 0 && further < FURTHER_PER_SEED_MAX * seeds;) {
    const length = Math.min(missing, FURTHER_PER_SEED_MAX * seeds - further);
    missing += (await run(Array.from({ length }, (_, at) => seeds + further + at))) - length;
    further += length;
  }
  return further;
}
