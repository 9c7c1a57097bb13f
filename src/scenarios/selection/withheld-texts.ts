/** Gives a published plan the scripts and the rule files of its scenario back. */
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { attempt } from '../../plan/attempt.ts';
import { readText } from '../../plan/input/text.ts';
import { parseYaml } from '../../plan/input/yaml.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isReference, referenceTo, scenarioTextsOf, withScenarioTexts } from '../../plan/publishing/scenario-texts.ts';
import { UserError } from '../../plan/user-error.ts';
import { ownScenarios } from './own-scenarios.ts';
import { isStory, projectScenarioIds, readShelf } from './shelf.ts';

/** By the system, the scenario and the variant. A retest runs many variations of one plan. */
const found = new Map<string, RunPlan | undefined>();

/** A command can name a scenario's file anywhere, and the plan has only its id. */
function filesOf({ system, scenario }: RunPlan): string[] {
  if (projectScenarioIds(system).includes(scenario)) return [];
  const hasId = (file: string): boolean =>
    isStory(file) && Object(parseYaml(readText(file, 'scenario'), file).value).id === scenario;
  const files = globSync('**/*.{yaml,yml}', { exclude: (path) => basename(path) === 'node_modules' });
  return files.filter((file) => attempt(() => hasId(file), false)).sort();
}

function readPresent(plan: RunPlan): RunPlan | undefined {
  const { system, scenario, variant, seed } = plan;
  const files = filesOf(plan);
  const named = files.length > 0 ? files : [scenario];
  const source = ownScenarios(readShelf({ named, only: true, system }, () => {}));
  const isThere = source.list().some(({ id, variants }) => id === scenario && variants.includes(variant));
  return isThere ? source.plan(scenario, variant, seed) : undefined;
}

const presentOf = (plan: RunPlan): RunPlan | undefined =>
  found.getOrInsertComputed(`${plan.system} ${plan.scenario} ${plan.variant}`, () => readPresent(plan));

/** Whether a published plan refers to a text that its scenario no longer has. Its run is then another one. */
export function hasScenarioChanged(plan: RunPlan): boolean {
  const references = [...scenarioTextsOf(plan)].filter(([, text]) => isReference(text));
  const present = references.length > 0 && presentOf(plan);
  const texts = present ? scenarioTextsOf(present) : new Map<string, string>();
  return references.some(([place, text]) => !texts.has(place) || referenceTo(texts.get(place) ?? '') !== text);
}

/** A changed scenario gives all of its steps, because its new scripts in the old steps would be a runbook that nobody has. */
export function withPresentTexts(plan: RunPlan): RunPlan {
  const present = presentOf(plan);
  const texts = present ? scenarioTextsOf(present) : new Map<string, string>();
  const renewed = present && hasScenarioChanged(plan) && { operator: present.operator, alerts: present.alerts };
  return withScenarioTexts({ ...plan, ...renewed }, (text, place) => {
    const whole = isReference(text) ? texts.get(place) : text;
    if (whole !== undefined) return whole;
    throw new UserError(
      `the plan needs ${place} of the scenario ${plan.scenario}, and no file in or below this folder has that`,
      'run this in the project, at a commit that has it; or delete the bundle or corpus file, and run the scenario again',
    );
  });
}
