/** Settings for which a definition lists several values. A plan records the one that its seed chose. */
import type { RunPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import type { Definition } from './definition.ts';

/** Keeps the user's names apart from firedrill's own settings. */
export const CHOSEN = 'chosen.';

type Values = readonly (string | number)[];

function choose(definition: object, pick: (values: Values, name: string) => string | number): Record<string, string> {
  const listed = Object.entries<Values>(Reflect.get(definition, 'settings') ?? {});
  return Object.fromEntries(listed.map(([name, values]) => [CHOSEN + name, String(pick(values, name))]));
}

/** What holds where a plan says nothing: the first values, all clients and short values. */
export function usualSettings(definition: Definition<unknown>): Record<string, string | number> {
  return { ...choose(definition, ([first]) => first!), ...(definition.workload && { clients: 0, valueBytes: 0 }) };
}

export function withChosenSettings(plan: RunPlan, definition: Definition<unknown>): RunPlan {
  const chosen = choose(definition, (values, name) => stream(plan.seed, CHOSEN + name).pick(values));
  return Object.keys(chosen).length === 0 ? plan : { ...plan, settings: { ...chosen, ...plan.settings } };
}

/** Replaces each `{{name}}` of a listed setting. Other braces stay, because a program may have templates of its own. */
export function withSettings(text: string, definition: Definition<unknown>, plan: RunPlan): string {
  return text.replace(/\{\{(\w+)\}\}/g, (whole, name) =>
    String(plan.settings?.[CHOSEN + name] ?? usualSettings(definition)[CHOSEN + name] ?? whole),
  );
}
