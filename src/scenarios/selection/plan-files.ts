/** Plans that come from files: alone as JSON, within a bundle, or within a scenario file (`shrink --save-scenario`). */

import type { PlanMistake } from '../../plan/contradictions.ts';
import { type Located, type Path, pathOf } from '../../plan/input/diagnostics.ts';
import { isRecord, parseJson } from '../../plan/input/json.ts';
import { readText } from '../../plan/input/text.ts';
import { parseYaml, readForm } from '../../plan/input/yaml.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { readPlan } from '../../plan/plan-file.ts';
import { lacksScenarioTexts } from '../../plan/publishing/scenario-texts.ts';
import { UserError } from '../../plan/user-error.ts';
import { loadRuleSet } from '../../platform/alerts/rule-file.ts';
import { ruleFiles } from '../format/files.ts';
import { marksOf, nameMistakes, unknownName } from '../format/plan-names.ts';
import { planScenarioForm } from '../format/plan-scenario.ts';
import { alertIds, knownMarks } from './known-names.ts';
import { isScenarioPath, type Selection } from './select.ts';

/** Throws errors of the user with the place of each mistake, as all readers here do. */
export function readPlanFile(path: string): RunPlan {
  const { value, located } = parseJson(readText(path, 'plan'), path);
  if (isRecord(value) && isRecord(value['plan']))
    throw new UserError(
      `${path} is not a plan, but has one under "plan", as a bundle does`,
      'give a bundle to `firedrill replay`, or save only its "plan" in a file',
    );
  return planAt(value, located, [], (plan) => [...unknownNames(plan), ...unknownMarks(plan)]);
}

export function readPlanScenario(path: string): RunPlan {
  const { value, located } = readForm(readText(path, 'scenario'), path, planScenarioForm);
  return planAt(value.plan, located, ['plan'], (plan) => [...unknownNames(plan), ...unknownMarks(plan)]);
}

/** The plan that stands at `base` of a file. */
export function planAt(value: unknown, located: Located, base: Path, more?: (plan: RunPlan) => PlanMistake[]): RunPlan {
  const reading = readPlan(value, more);
  if (reading.kind === 'plan') return reading.plan;
  throw located.error(
    reading.mistakes.map((each) => ({ ...each, path: pathOf(each.path) })),
    base,
  );
}

/** Refuses a stored plan that names what this firedrill does not have. */
export function checkPlanNames(plan: RunPlan, place: string): void {
  const [first] = unknownNames(plan);
  if (first !== undefined) throw new UserError(`${place}: ${first.path}: ${first.problem}`, first.remedy);
}

export function unknownNames(plan: RunPlan): PlanMistake[] {
  const found = nameMistakes(plan);
  if (plan.alerts === null || lacksScenarioTexts(plan) || found[0]?.path === 'system') return found;
  const ids = alertIds(loadRuleSet(ruleFiles(plan.system, plan.alerts.files)));
  return [
    ...found,
    ...plan.alerts.rules.flatMap((id, index) => unknownName(`alerts.rules[${index}]`, 'alert rule', id, ids)),
  ];
}

/** Marks with a colon name steps, alerts and faults, which a shrunk plan may have lost. */
function unknownMarks(plan: RunPlan): PlanMistake[] {
  const known = knownMarks(plan.system);
  if (known === undefined) return [];
  return marksOf(plan).flatMap(({ path, mark }) => (mark.includes(':') ? [] : unknownName(path, 'mark', mark, known)));
}

/** Whether a name is the path of a scenario file that holds a plan instead of a story to expand. */
export function holdsPlan(name: string): boolean {
  if (!isScenarioPath(name)) return false;
  const { value } = parseYaml(readText(name, 'scenario'), name);
  return isRecord(value) && 'plan' in value;
}

/** The plans of such files. Throws a `UserError` where anything else is selected beside them. */
export function scenarioPathPlans({ scenarios, seeds, variant, system, profiles }: Selection): RunPlan[] {
  const chooses = seeds.kind !== 'unset' || variant !== null || system !== null || profiles !== undefined;
  const other = chooses
    ? '--seed, --seeds, --variant, --profile and --system'
    : scenarios.find((name) => !holdsPlan(name));
  if (other === undefined) return scenarios.map(readPlanScenario);
  throw new UserError(
    'a scenario file with a plan says by itself what runs',
    `leave out ${other}, or run it on its own`,
  );
}
