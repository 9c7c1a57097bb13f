import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { InputError } from '../../../src/plan/input/diagnostics.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import type { RunResult } from '../../../src/plan/result.ts';
import { withoutAlerts } from '../../../src/plan/without.ts';
import { SCENARIO_ROOT } from '../../../src/scenarios/format/files.ts';
import { readScenario } from '../../../src/scenarios/format/read.ts';
import type { Scenario } from '../../../src/scenarios/format/schema.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { knownNames } from '../../../src/scenarios/selection/known-names.ts';

const KNOWN = knownNames();
const PREDICTED: Readonly<Record<string, string>> = parse(
  readFileSync(new URL('predicted-steps.yml', import.meta.url), 'utf8'),
);

/** Texts of a scenario's file, each with what takes its place. */
export type Edits = Readonly<Record<string, string>>;

export function scenarioOf(id: string, edits: Edits = {}): Scenario {
  let text = readFileSync(`${SCENARIO_ROOT}raftkv/${id}.yaml`, 'utf8') + (PREDICTED[id] ?? '');
  for (const [from, to] of Object.entries(edits)) {
    if (!text.includes(from)) throw new Error(`${id} no longer has "${from}"`);
    text = text.replaceAll(from, to);
  }
  const reading = readScenario(text, id, KNOWN);
  if (!reading.ok) throw new InputError(reading.diagnostics);
  return reading.scenario;
}

/** Spares the wait for the page, where a scenario can do without it. */
export function unpaged(plan: RunPlan): RunPlan {
  return plan.alerts?.blindIn === undefined ? plan : withoutAlerts(plan);
}

export async function run(plan: RunPlan, property?: string): Promise<RunResult> {
  return (await runPlan(plan, { recording: false, ...(property && { stopAt: { property } }) })).result;
}
