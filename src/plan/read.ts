import type { RunPlan } from './plan.ts';

/** The text of a plan: JSON with sorted keys, so that equal plans have equal texts. */
export function planText(plan: RunPlan): string {
  return `${JSON.stringify(sorted(plan), null, 2)}\n`;
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, inner]): [string, unknown] => [key, sorted(inner)]);
  return Object.fromEntries(entries.sort(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0)));
}
