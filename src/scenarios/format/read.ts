import { addedSystems } from '../../engine/systems/known.ts';
import { collecting, type Diagnostic, type Mistake } from '../../plan/input/diagnostics.ts';
import { readForm } from '../../plan/input/yaml.ts';
import { UserError } from '../../plan/user-error.ts';
import { ignoredKeys } from './ignored-keys.ts';
import { fillOwnDefaults, RECOVERY } from './own-defaults.ts';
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

const RECOVERY_REMEDY =
  'write FILE.md#heading, with the path from the root of the system, and give each placeholder a value in operations.values';

/** Puts the commands of runbooks into the steps that point at them, and answers the pointers that lead nowhere. */
function readPublished(scenario: Scenario, file: string, { published }: Known, usesRecovery: boolean): Mistake[] {
  const { safe, literal } = scenario.variants;
  const parts = [
    [[], scenario],
    [['variants', 'safe'], safe],
    [['variants', 'literal'], literal],
  ] as const;
  const mistakes: Mistake[] = [];
  const folder = file.replace(/[^/]*$/, '');
  const { values = {}, replicated } = addedSystems().find(({ id }) => id === scenario.system)?.own ?? {};
  for (const [path, part] of parts) {
    for (const phase of ['prepare', 'diagnose', 'resolve'] as const) {
      for (const [at, step] of (part?.[phase] ?? []).entries()) {
        if (published === undefined || !step.run.includes('.md#')) continue;
        const config = usesRecovery && part === scenario && phase === 'resolve' ? replicated?.recovery : undefined;
        const text = published(step.run, config?.root ?? folder, values);
        if ('places' in text) Object.assign(step, text);
        else if (config !== undefined)
          throw new UserError(`defineSystem: operations.recovery.${step.id}: ${text.problem}`, RECOVERY_REMEDY);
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
    ...readPublished(scenario, file, known, Object(written).resolve === RECOVERY),
    ...relationMistakes(scenario, known),
    ...ignoredKeys(written, scenario),
    ...(known.expanded?.(scenario) ?? []),
  ];
  const read = collecting(diagnostics, () =>
    readForm(content, file, scenarioSchema, relations, STAND_INS, fillDefaults),
  );
  return read === undefined ? { ok: false, diagnostics } : { ok: true, scenario: read.value };
}
