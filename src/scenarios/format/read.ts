import { addedSystems } from '../../engine/systems/known.ts';
import { collecting, type Diagnostic, type Mistake } from '../../plan/input/diagnostics.ts';
import { readForm } from '../../plan/input/yaml.ts';
import { ignoredKeys } from './ignored-keys.ts';
import { fillOwnDefaults } from './own-defaults.ts';
import { type Known, relationMistakes } from './relations.ts';
import { type Scenario, scenarioSchema } from './schema.ts';

export type ScenarioReading =
  | { readonly ok: true; readonly scenario: Scenario }
  | { readonly ok: false; readonly diagnostics: readonly Diagnostic[] };

/** Keys that nothing else in a scenario depends on. */
const STAND_INS = {
  title: '-',
  severity: 'P0',
  why: '-',
  covers: ['x'],
  must_reach: ['ack'],
  recovered: { within: '1s' },
};

/** Puts the commands of runbooks into the steps that point at them, and answers the pointers that lead nowhere. */
function readPublished(scenario: Scenario, file: string, { published }: Known): Mistake[] {
  const { safe, literal } = scenario.variants;
  const parts = [
    [[], scenario],
    [['variants', 'safe'], safe],
    [['variants', 'literal'], literal],
  ] as const;
  const mistakes: Mistake[] = [];
  const values = addedSystems().find(({ id }) => id === scenario.system)?.own?.values ?? {};
  for (const [path, part] of parts) {
    for (const phase of ['prepare', 'diagnose', 'resolve'] as const) {
      for (const [at, step] of (part?.[phase] ?? []).entries()) {
        if (published === undefined || !step.run.includes('.md#')) continue;
        const text = published(step.run, file, values);
        if ('places' in text) Object.assign(step, text);
        else mistakes.push({ path: [...path, phase, at, 'run'], ...text });
      }
    }
  }
  return mistakes;
}

/** Reads the text of a scenario file: YAML 1.2, the form, what must hold between its fields and against what is `known`. */
export function readScenario(content: string, file: string, known: Known): ScenarioReading {
  const diagnostics: Diagnostic[] = [];
  let written: unknown;
  const fillDefaults = (value: unknown): void => {
    written = structuredClone(value);
    fillOwnDefaults(value);
  };
  const relations = (scenario: Scenario): Mistake[] => [
    ...readPublished(scenario, file, known),
    ...relationMistakes(scenario, known),
    ...ignoredKeys(written, scenario),
    ...(known.expanded?.(scenario) ?? []),
  ];
  const read = collecting(diagnostics, () =>
    readForm(content, file, scenarioSchema, relations, STAND_INS, fillDefaults),
  );
  return read === undefined ? { ok: false, diagnostics } : { ok: true, scenario: read.value };
}
