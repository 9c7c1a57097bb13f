import { plantedBugs } from '../../cluster/registry/registry.ts';
import type { PlantedBug } from '../../engine/planted-bug.ts';
import type { KillFigures } from '../../plan/kill-figures.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { type Execute, Ground, Hunt } from './hunt.ts';

/** One row of the kill table (R27). */
export interface MutantRow extends KillFigures {
  readonly id: string;
  readonly what: string;
  readonly source: string;
  /** Tells a model's mutant from the other canaries of a gate. */
  readonly part: 'protocol';
  readonly property: string;
  /** The property that failed in the first kill; empty while the mutant survives. */
  readonly killedBy: string;
  /** Seed of the first kill, -1 without one. */
  readonly killingSeed: number;
  readonly status: 'killed' | 'survived' | 'not exercised';
}

export interface MutantOptions {
  /** Only these mutants; empty: all. */
  readonly ids: readonly string[];
  /** Seeds that are tried from each starting seed. */
  readonly seedsMax: number;
  /** Starting seeds: 1, 11, 21, ... */
  readonly starts: number;
  /** Plans that keep the executor busy. */
  readonly batch: number;
  /** The plan of a seed: what the campaign layer's strategies give, without a mutant. */
  readonly planOf: (seed: number, system: string) => RunPlan;
  /** The safe plan of a scenario, for mutants that only one exercises. */
  readonly scenarioPlan: (scenario: string, seed: number) => RunPlan;
}

const START_DISTANCE = 10;

const startingSeeds = (length: number): number[] => Array.from({ length }, (_, at) => 1 + at * START_DISTANCE);

/** The property by which the bug planted in a plan is killed: nothing that comes after its failure matters to a hunt. */
export function killingProperty({ mutant }: RunPlan): string | undefined {
  return plantedBugs().find(({ id }) => id === mutant)?.property;
}

/** Median, 95th percentile and maximum of a sample by nearest rank; all -1 when it is not complete. */
export function spread(sample: readonly number[], complete: boolean): readonly [number, number, number] {
  const sorted = [...sample].sort((left, right) => left - right);
  const at = (share: number): number => (complete ? (sorted[Math.ceil(sorted.length * share) - 1] as number) : -1);
  return [at(0.5), at(0.95), at(1)];
}

async function row(mutant: PlantedBug, options: MutantOptions, ground: Ground): Promise<MutantRow> {
  const hunt = new Hunt(mutant, ground);
  const starts = startingSeeds(options.starts);
  const kills = await hunt.killsFrom(starts, options.seedsMax, options.batch);
  const counts = starts.map((from, index) => (kills[index] as number) - from + 1);
  const timesUs = starts.map((from, index) => hunt.spentUntil(from, kills[index] as number));
  const killingSeed = kills[0] ?? -1;
  const killed = !kills.includes(-1);
  const { runs, fired } = hunt;
  const status = killed ? 'killed' : fired > 0 ? 'survived' : 'not exercised';
  const { id, what, source, property } = mutant;
  const [medianSeeds, p95Seeds, maxSeeds] = spread(counts, killed);
  const [medianVirtualUs, p95VirtualUs, maxVirtualUs] = spread(timesUs, killed);
  const figures = { medianSeeds, p95Seeds, maxSeeds, medianVirtualUs, p95VirtualUs, maxVirtualUs };
  const fate = { killed, killedBy: killed ? property : '', killingSeed };
  return { id, what, source, part: 'protocol', property, ...fate, ...figures, runs, fired, status };
}

/** Hunts every mutant of the table; `progress` hears of each row as it is done. */
export async function runMutants(
  options: MutantOptions,
  execute: Execute,
  progress: (row: MutantRow) => void,
): Promise<MutantRow[]> {
  const rows: MutantRow[] = [];
  const grounds = new Map<string, Ground>();
  for (const mutant of plantedBugs()) {
    if (options.ids.length > 0 && !options.ids.includes(mutant.id)) continue;
    const { system, scenario } = mutant;
    const planOf = (seed: number): RunPlan =>
      scenario === undefined ? options.planOf(seed, system) : options.scenarioPlan(scenario, seed);
    const ground = grounds.get(scenario ?? system) ?? new Ground(planOf, execute);
    grounds.set(scenario ?? system, ground);
    const found = await row(mutant, options, ground);
    rows.push(found);
    progress(found);
  }
  return rows;
}
