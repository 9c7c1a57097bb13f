import type { Procedure } from '../../plan/classified.ts';
import type { Scenario, ScenarioVariant } from '../format/schema.ts';

/** `mend` where a command can stand. */
const MEND = /(?:^|[;&|({"']|\b(?:do|then|else))\s*mend\s/m;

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
  return {
    follows: safe.follows ?? (isCorrected ? 'correction' : 'text'),
    repair: mends ? 'mend' : resolve.length === 0 ? 'none' : 'commands',
  };
}

/** A file that adds a word to the id that it covers tests the same instruction in another setting. */
export function instructionOf({ id, covers, variants }: Scenario): string {
  return variants.literal?.instruction ?? covers.find((each) => `${id}-`.startsWith(`${each}-`)) ?? id;
}
