/**
 * A plan repeats the scripts and the rule files of its scenario, which may hold a secret as any script may. A published
 * plan has none of them, and a run takes them from the project again, as it does the programs.
 */

import { tagOf } from '../message-digest.ts';
import type { RunPlan } from '../plan.ts';
import { withoutUnknownWords } from './file-names.ts';
import { known } from './knowledge.ts';
import { withholdsText } from './mode.ts';

/** `place` says where the text stands, in words that fit into an error. */
type Change = (text: string, place: string) => string;

export function withScenarioTexts(plan: RunPlan, change: Change): RunPlan {
  const { operator, alerts } = plan;
  if (!operator && !alerts) return plan;
  const patterns = (texts: readonly string[], key: string, id: string): string[] =>
    texts.map((text, at) => change(text, `pattern ${at + 1} under ${key} of the step ${id}`));
  const steps = operator?.steps.map((step) => ({
    ...step,
    script: change(step.script, `the step ${step.id}`),
    expectMatch: patterns(step.expectMatch, 'match', step.id),
    expectNoMatch: patterns(step.expectNoMatch, 'no_match', step.id),
  }));
  const faults = plan.faults.map((fault) => {
    const { script } = fault.params;
    if (typeof script !== 'string') return fault;
    return { ...fault, params: { ...fault.params, script: change(script, `the script of the fault ${fault.label}`) } };
  });
  const files = alerts?.files?.map(({ file, text }) => ({ file, text: change(text, `the rule file ${file}`) }));
  return {
    ...plan,
    faults,
    operator: operator && { ...operator, steps: steps ?? [] },
    alerts: alerts && { ...alerts, ...(files && { files }) },
  };
}

/** By their places. */
export function scenarioTextsOf(plan: RunPlan): Map<string, string> {
  const texts = new Map<string, string>();
  withScenarioTexts(plan, (text, place) => {
    texts.set(place, text);
    return text;
  });
  return texts;
}

export const isReference = (text: string): boolean => /^\[withheld:[a-p]{4}\]$/.test(text);

/** It shows whether the project still has the same text. */
export const referenceTo = (text: string): string => (isReference(text) ? text : `[withheld:${tagOf(text)}]`);

export const lacksScenarioTexts = (plan: RunPlan): boolean => [...scenarioTextsOf(plan).values()].some(isReference);

/** Beside a config, the plans of the built-in models stay whole. */
export const hasPrivateTexts = ({ system }: RunPlan): boolean =>
  withholdsText() && (known.systems.size === 0 || known.systems.has(system));

export function publishedPlan(plan: RunPlan): RunPlan {
  if (!hasPrivateTexts(plan)) return plan;
  const decisions = plan.decisions?.map((each) =>
    'file' in each && each.file !== undefined ? { ...each, file: withoutUnknownWords(each.file) } : each,
  );
  return withScenarioTexts(decisions === undefined ? plan : { ...plan, decisions }, referenceTo);
}
