import type { GatePolicy } from '../../campaign/gate/policy.ts';
import type { Pool } from '../../campaign/pool.ts';
import { HARNESS_MUTANTS, runHarnessMutants } from '../../campaign/selfcheck/harness-mutants.ts';
import { type MutantRow, runMutants } from '../../campaign/selfcheck/mutants.ts';
import { DEFAULT_STRATEGY } from '../../campaign/strategy.ts';
import { plantedBugs } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { ScenarioSource } from '../../scenarios/selection/scenario-source.ts';
import { planOfSeed } from '../mutants/mutants.ts';

/** Seeds that are tried at a time. */
const BATCH = 8;

/** Every planted bug that a policy may name. */
export function canaryNames(): string[] {
  return [...plantedBugs(), ...HARNESS_MUTANTS].map(({ id }) => id);
}

/** Plants the bugs that a policy names and looks for them: the tester must prove that it is awake. */
export async function huntCanaries(
  { canaries }: GatePolicy,
  pool: Pool,
  scenarios: ScenarioSource,
): Promise<readonly MutantRow[]> {
  if (canaries === undefined) return [];
  const { mutants, seeds_max: seedsMax } = canaries;
  const rehearsal = (scenario: string, seed: number): RunPlan => scenarios.plan(scenario, 'safe', seed);
  const options = {
    seedsMax,
    starts: 1,
    batch: BATCH,
    rehearsal,
    planOf: planOfSeed(DEFAULT_STRATEGY),
  };
  const planted = mutants.filter((id) => plantedBugs().some((mutant) => mutant.id === id));
  const harness = mutants.filter((id) => !planted.includes(id));
  const rows: MutantRow[] = [];
  if (planted.length > 0) {
    const execute: Parameters<typeof runMutants>[1] = async (plans) =>
      (await pool.run(plans)).map(({ result }) => result);
    rows.push(...(await runMutants({ ...options, ids: planted }, execute, () => {})));
  }
  if (harness.length > 0) rows.push(...runHarnessMutants({ ...options, ids: harness }, () => {}));
  return rows;
}
