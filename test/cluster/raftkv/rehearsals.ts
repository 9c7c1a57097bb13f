import { knownNames } from '../../../src/cli/scenarios/known-names.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import type { RunResult } from '../../../src/plan/result.ts';
import { SCENARIO_ROOT } from '../../../src/scenarios/format/files.ts';
import { loadScenarioFile } from '../../../src/scenarios/format/load.ts';
import type { Scenario } from '../../../src/scenarios/format/schema.ts';
import { runPlan } from '../../../src/scenarios/run.ts';

const KNOWN = knownNames();

export function scenarioOf(id: string): Scenario {
  return loadScenarioFile(`${SCENARIO_ROOT}raftkv/${id}.yaml`, KNOWN);
}

export async function run(plan: RunPlan): Promise<RunResult> {
  return (await runPlan(plan, { recording: false })).result;
}
