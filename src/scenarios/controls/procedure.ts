import type { Procedure } from '../../plan/classified.ts';
import { isUsers } from '../format/own-defaults.ts';
import type { Scenario, ScenarioStep, ScenarioVariant } from '../format/schema.ts';

/** `mend` where a command can stand. */
const MEND = /(?:^|[;&|({"']|\b(?:do|then|else))\s*mend\s/m;

/** Whether each line comes from a runbook, except those that give its placeholders their values. */
const isPublished = ({ run, places = [] }: ScenarioStep): boolean =>
  places.some(Boolean) &&
  run
    .split('\n')
    .every((line, at) => places[at] || /^\s*(?:#|$|(?:export )?\w+=(?:'[^']*'|"[^"]*"|\S*)\s*$)/.test(line));

/** Whose steps the safe variant follows, and how it repairs. */
export function procedureOf(scenario: Scenario): Procedure {
  const { safe = {}, literal } = scenario.variants;
  const typed = ({ diagnose, resolve, signals }: ScenarioVariant): string =>
    JSON.stringify([
      [...(diagnose ?? scenario.diagnose), ...(resolve ?? scenario.resolve)].map(({ on, run }) => [on, run]),
      (signals ?? scenario.signals)?.must_fire,
    ]);
  const isCorrected = literal !== undefined && typed(literal) !== typed(safe);
  const resolve = safe.resolve ?? scenario.resolve;
  const mends = [...(safe.diagnose ?? scenario.diagnose), ...resolve].some(({ run }) => MEND.test(run));
  const follows = safe.follows ?? (isCorrected ? 'correction' : 'text');
  const decisive = resolve.length > 0 ? resolve : (safe.diagnose ?? scenario.diagnose);
  const lacksDocument = isUsers(scenario.system) && (decisive.length === 0 || !decisive.every(isPublished));
  return {
    follows: follows === 'text' && lacksDocument ? 'own' : follows,
    repair: mends ? 'mend' : resolve.length === 0 ? 'none' : 'commands',
  };
}

/** A file that adds a word to the id that it covers tests the same instruction in another setting. */
export function instructionOf({ id, covers, variants }: Scenario): string {
  return variants.literal?.instruction ?? covers.find((each) => `${id}-`.startsWith(`${each}-`)) ?? id;
}
