/** What a literal variant states about its document, so that its standing can be computed (docs/guides/verdicts.md). */
import { z } from 'zod';
import type { Mistake } from '../../plan/input/diagnostics.ts';
import { suggestion } from '../../plan/input/issues.ts';
import { pattern } from './schema-values.ts';

const text = z.string().trim().min(1, 'is empty');

const check = z.union(
  [
    z.strictObject({ alert: text.describe('it fires when the operator begins') }),
    z.strictObject({
      step: text.describe('a step of diagnose, which ends as it expects'),
      match: z.array(pattern).optional().describe('its output shows these, too'),
    }),
  ],
  { error: 'is neither {alert: ID} nor {step: ID, match: [PATTERN]}' },
);

export const groundsSchema = z.strictObject({
  symptoms: text.optional().describe('when the section applies, by its document; `none` for planned work'),
  checks: z.array(check).optional().describe('what shows the symptoms in a run; by default an alert of after_alert'),
  printed: text.optional().describe("the section's commands, or the alert's expression, as the document has them"),
  names: z
    .record(z.string().min(1), z.string())
    .optional()
    .describe('names in `printed`, and those that the steps use'),
  rule: text.optional().describe('the alert that `printed` is the expression of'),
  observers: z.array(text).optional().describe('steps that are not in the document, and only look or report'),
  departs: text.optional().describe('how the steps differ from the document'),
  cites: z.array(text).optional().describe('the documents, sources and manuals that the failure rests on'),
  assumes: text.optional().describe('an undocumented assumption that the failure rests on'),
  purpose: text.optional().describe('why the harm is what the step is meant to do'),
  happens: text.optional().describe("what goes wrong, in sentences for the document's author"),
  correction: text.optional().describe('the corrected commands'),
});

export type Grounds = z.output<typeof groundsSchema>;

/** The names in a variant that its grounds may refer to. */
interface Names {
  readonly alerts: readonly string[];
  readonly diagnose: readonly string[];
  readonly resolve: readonly string[];
}

export function groundsMistakes(grounds: Grounds, { alerts, diagnose, resolve }: Names): Mistake[] {
  const among = (path: Mistake['path'], name: string, what: string, names: readonly string[]): Mistake[] =>
    names.includes(name)
      ? []
      : [
          {
            path: ['variants', 'literal', 'grounds', ...path],
            problem: `${name} is not ${what} of the literal variant`,
            remedy: suggestion(name, names),
          },
        ];
  const { checks = [], observers = [], rule } = grounds;
  return [
    ...checks.flatMap((each, index) =>
      'alert' in each
        ? among(['checks', index, 'alert'], each.alert, 'an alert', alerts)
        : among(['checks', index, 'step'], each.step, 'a diagnose step', diagnose),
    ),
    ...observers.flatMap((step, index) => among(['observers', index], step, 'a step', [...diagnose, ...resolve])),
    ...(rule === undefined ? [] : among(['rule'], rule, 'an alert', alerts)),
  ];
}
