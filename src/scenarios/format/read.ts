import { collecting, type Diagnostic } from '../../input/diagnostics.ts';
import { readForm } from '../../input/yaml.ts';
import { type Known, relationMistakes } from './relations.ts';
import { type Scenario, scenarioSchema } from './schema.ts';

/** Larger files are refused unread. */
export const SCENARIO_BYTES_MAX = 256 * 1024;

export type ScenarioReading =
  | { readonly ok: true; readonly scenario: Scenario }
  | { readonly ok: false; readonly diagnostics: readonly Diagnostic[] };

/**
 * Reads the text of a scenario file: YAML 1.2, the form, then what must hold between its fields and against what is
 * `known` (fault kinds, systems, alert ids). All mistakes of the first kind that has any are reported.
 */
export function readScenario(content: string, file: string, known: Known): ScenarioReading {
  const diagnostics: Diagnostic[] = [];
  const read = collecting(diagnostics, () => readForm(content, file, scenarioSchema));
  if (read === undefined) return { ok: false, diagnostics };
  const mistakes = relationMistakes(read.value, known);
  if (mistakes.length === 0) return { ok: true, scenario: read.value };
  return {
    ok: false,
    diagnostics: mistakes.map(({ path, problem, remedy }) => read.located.at(path, problem, remedy)),
  };
}
