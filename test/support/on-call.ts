import { fileURLToPath } from 'node:url';
import { register } from '../../src/cluster/registry/registry.ts';
import { prepared } from '../../src/engine/systems/defined.ts';
import type { DefinedSystem } from '../../src/library/node.ts';
import { InputError } from '../../src/plan/input/diagnostics.ts';
import type { RunPlan, Variant } from '../../src/plan/plan.ts';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import { readScenario } from '../../src/scenarios/format/read.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { healthyPlan, visit } from '../../src/scenarios/running/visit.ts';
import { knownNames } from '../../src/scenarios/selection/known-names.ts';
import { MINUTE } from '../../src/sim/time.ts';

/** Opens a healthy system, and gives a function that runs a script in it. */
export async function shellOn(defined: DefinedSystem) {
  register((await prepared(defined))!);
  const { shells } = visit(healthyPlan(defined.name, 1), null);
  return (script: string, host = 'operator') => shells.run(script, host, 5 * MINUTE)!;
}

export const fixture = (name: string): URL => new URL(`../fixtures/oncall/${name}`, import.meta.url);

/** Reads a scenario of the system as if it lay beside the fixtures. */
export async function scenarioOn(defined: DefinedSystem, yaml: string) {
  const system = (await prepared(defined))!;
  register(system);
  const known = knownNames([], () => [system]);
  const reading = readScenario(`id: x\nsystem: ${defined.name}\n${yaml}`, fileURLToPath(fixture('x.yaml')), known);
  if (!reading.ok) throw new InputError(reading.diagnostics);
  return reading.scenario;
}

export async function planOn(defined: DefinedSystem, yaml: string, variant: Variant = 'safe'): Promise<RunPlan> {
  return toPlan(await scenarioOn(defined, yaml), variant, 1);
}

export const resultOf = async (plan: RunPlan, recording = false) => (await runPlan(plan, { recording })).result;
