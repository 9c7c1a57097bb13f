import { checksOf } from '../../src/cluster/kimberlite/subject/properties.ts';
import type { SimulationOptions } from '../../src/cluster/kimberlite/subject/simulation.ts';
import { type KimberliteSubject, simulate } from '../../src/cluster/kimberlite/subject/subject.ts';
import { HONEST_RULES } from '../../src/cluster/vsr/rules.ts';
import type { EngineOptions } from '../../src/engine/engine.ts';
import type { RunPlan } from '../../src/plan/plan.ts';

/** A run of a plan by the honest rules, judged by every property, neither recorded nor logged. */
export function honestSimulation(
  plan: RunPlan,
  changes: Partial<SimulationOptions & EngineOptions> = {},
): KimberliteSubject {
  return simulate(plan, {
    recording: false,
    logging: false,
    rules: HONEST_RULES,
    checks: checksOf,
    recordOnly: false,
    ...changes,
  });
}
