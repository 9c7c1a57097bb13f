import { MUTANT_FIRED } from '../../engine/marks.ts';
import type { PlantedBug } from '../../engine/planted-bug.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { Us } from '../../sim/time.ts';

/** Runs plans, in any order, and gives the results in the order of the plans. */
export type Execute = (plans: readonly RunPlan[]) => Promise<readonly RunResult[]>;

function hasFired({ reached }: RunResult): boolean {
  return reached.some(([mark]) => mark === MUTANT_FIRED);
}

/** Whether the planted decision differed and the property that the mutant names failed. */
export function failsAsNamed(result: RunResult, mutant: PlantedBug): boolean {
  return hasFired(result) && result.findings.some((finding) => finding.property === mutant.property);
}

/** The plans of one source, by seed. Whether one passes without any bug is found out once, for all mutants. */
export class Ground {
  readonly planOf: (seed: number) => RunPlan;
  readonly execute: Execute;
  private readonly passed = new Map<number, boolean>();

  constructor(planOf: (seed: number) => RunPlan, execute: Execute) {
    this.planOf = planOf;
    this.execute = execute;
  }

  /** Those of the seeds whose plans pass. */
  async passing(seeds: readonly number[]): Promise<number[]> {
    const unknown = seeds.filter((seed) => !this.passed.has(seed));
    const results = await this.execute(unknown.map((seed) => this.planOf(seed)));
    for (const [index, seed] of unknown.entries()) this.passed.set(seed, results[index]?.verdict === 'passed');
    return seeds.filter((seed) => this.passed.get(seed) === true);
  }
}

/** Lets seeds run with one mutant, each at most once, however many starts pass it. */
export class Hunt {
  fired = 0;
  private readonly mutant: PlantedBug;
  private readonly ground: Ground;
  private readonly kills = new Set<number>();
  /** Virtual time that a seed's mutated run took, until the named property failed where it did. */
  private readonly spentUs = new Map<number, Us>();

  constructor(mutant: PlantedBug, ground: Ground) {
    this.mutant = mutant;
    this.ground = ground;
  }

  get runs(): number {
    return this.spentUs.size;
  }

  /**
   * The first killing seed among `seedsMax` from each start; -1 without one. A round runs the next seed of every start that
   * is still open, and further ones only to fill `batch`: what comes after a kill is run in vain.
   */
  async killsFrom(starts: readonly number[], seedsMax: number, batch: number): Promise<number[]> {
    const places = starts.map((start) => ({ seed: start, limit: start + seedsMax }));
    for (;;) {
      for (const place of places) while (this.spentUs.has(place.seed) && !this.kills.has(place.seed)) place.seed++;
      const open = places.filter(({ seed, limit }) => seed < limit && !this.kills.has(seed));
      if (open.length === 0) return places.map(({ seed, limit }) => (seed < limit ? seed : -1));
      const seeds = new Set<number>();
      for (let ahead = 0; ahead < batch && seeds.size < batch; ahead++) {
        for (const { seed, limit } of open) {
          if (seed + ahead < limit && !this.spentUs.has(seed + ahead)) seeds.add(seed + ahead);
        }
      }
      await this.round([...seeds]);
    }
  }

  /** Virtual time of the mutated runs from a starting seed up to a kill. */
  spentUntil(from: number, kill: number): Us {
    let sumUs = 0;
    for (let seed = from; seed <= kill; seed++) sumUs += this.spentUs.get(seed) ?? 0;
    return sumUs;
  }

  private async round(seeds: readonly number[]): Promise<void> {
    const { ground, mutant } = this;
    const results = await ground.execute(seeds.map((seed) => ({ ...ground.planOf(seed), mutant: mutant.id })));
    const suspects: number[] = [];
    for (const [index, seed] of seeds.entries()) {
      const result = results[index] as RunResult;
      const named = result.findings.find(({ property }) => property === mutant.property);
      this.spentUs.set(seed, named?.atUs ?? result.virtualUs);
      if (hasFired(result)) this.fired++;
      if (failsAsNamed(result, mutant)) suspects.push(seed);
    }
    for (const seed of await ground.passing(suspects)) this.kills.add(seed);
  }
}
