import { contradictions, type PlanMistake } from './contradictions.ts';
import { plan } from './form/plan.ts';
import { presentPlan } from './older-files/plans.ts';
import type { RunPlan } from './plan.ts';
import { issueWords, pathText } from './plan-issue.ts';

export type PlanReading =
  | { readonly kind: 'plan'; readonly plan: RunPlan }
  /** `mistake` is the first of `mistakes`. */
  | { readonly kind: 'mistake'; readonly mistake: PlanMistake; readonly mistakes: readonly PlanMistake[] };

const present = plan.transform(presentPlan);

const OTHER_VERSION = 'this firedrill reads version 1; run the scenario again to get a plan of this version';

/** Reads the value that a plan file holds (parsed JSON). `more` knows what this layer does not: names, a system's limits. */
export function readPlan(value: unknown, more: (plan: RunPlan) => readonly PlanMistake[] = () => []): PlanReading {
  const parsed = present.safeParse(value, { reportInput: true });
  const mistakes = parsed.success
    ? [...contradictions(parsed.data), ...more(parsed.data)]
    : parsed.error.issues.map((issue) => {
        const { problem, remedy } = issueWords(issue);
        return { path: pathText(issue.path), problem, remedy: issue.path[0] === 'version' ? OTHER_VERSION : remedy };
      });
  if (parsed.success && mistakes.length === 0) return { kind: 'plan', plan: parsed.data };
  return { kind: 'mistake', mistake: mistakes[0]!, mistakes };
}
