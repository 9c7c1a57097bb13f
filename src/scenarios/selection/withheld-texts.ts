/** Gives a published plan the scripts and the rule files of its scenario back. */
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { attempt } from '../../plan/attempt.ts';
import { readText } from '../../plan/input/text.ts';
import { parseYaml } from '../../plan/input/yaml.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { scenarioTextsOf, withScenarioTexts } from '../../plan/publishing/scenario-texts.ts';
import { WITHHELD } from '../../plan/publishing/text.ts';
import { UserError } from '../../plan/user-error.ts';
import { ownScenarios } from './own-scenarios.ts';
import { isStory, projectScenarioIds, readShelf } from './shelf.ts';

/** By the system, the scenario and the variant. A retest runs many variations of one plan. */
const found = new Map<string, ReadonlyMap<string, string>>();

/** A command can name a scenario's file anywhere, and the plan has only its id. */
function filesOf({ system, scenario }: RunPlan): string[] {
  if (projectScenarioIds(system).includes(scenario)) return [];
  const hasId = (file: string): boolean =>
    isStory(file) && Object(parseYaml(readText(file, 'scenario'), file).value).id === scenario;
  const files = globSync('**/*.{yaml,yml}', { exclude: (path) => basename(path) === 'node_modules' });
  return files.filter((file) => attempt(() => hasId(file), false)).sort();
}

function presentTexts(plan: RunPlan): ReadonlyMap<string, string> {
  const { system, scenario, variant, seed } = plan;
  const files = filesOf(plan);
  const source = ownScenarios(
    readShelf({ named: files.length > 0 ? files : [scenario], only: true, system }, () => {}),
  );
  const isThere = source.list().some(({ id, variants }) => id === scenario && variants.includes(variant));
  return isThere ? scenarioTextsOf(source.plan(scenario, variant, seed)) : new Map();
}

export function withPresentTexts(plan: RunPlan): RunPlan {
  const texts = found.getOrInsertComputed(`${plan.system} ${plan.scenario} ${plan.variant}`, () => presentTexts(plan));
  return withScenarioTexts(plan, (text, place) => {
    const present = text === WITHHELD ? texts.get(place) : text;
    if (present !== undefined) return present;
    throw new UserError(
      `the plan needs ${place} of the scenario ${plan.scenario}, and no file in or below this folder has that`,
      'run this in the project, at a commit that has it, or run the scenario again to get a new plan',
    );
  });
}
