import { collecting, type Diagnostic, type Mistake } from '../../input/diagnostics.ts';
import { readForm } from '../../input/yaml.ts';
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

/** Reads the text of a scenario file: YAML 1.2, the form, what must hold between its fields and against what is `known`. */
export function readScenario(content: string, file: string, known: Known): ScenarioReading {
  const diagnostics: Diagnostic[] = [];
  const relations = (scenario: Scenario): Mistake[] => [
    ...relationMistakes(scenario, known),
    ...(known.expanded?.(scenario) ?? []),
  ];
  const read = collecting(diagnostics, () => readForm(content, file, scenarioSchema, relations, STAND_INS));
  return read === undefined ? { ok: false, diagnostics } : { ok: true, scenario: read.value };
}
