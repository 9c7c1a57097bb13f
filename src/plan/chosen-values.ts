/** The values that a plan has for the `settings` of a user's config. */

import type { RunPlan } from './plan.ts';
import { shellWord } from './shell-word.ts';

/** Keeps the user's names apart from firedrill's own settings. */
export const CHOSEN = 'chosen.';

/** Facts list the clusters of a config as the values of a setting with this name, which no user's setting can have. */
export const CLUSTERS = '(cluster)';

export type ChosenValues = Readonly<Record<string, string>>;

/** The parts of a plan that name its values. Those that shape the cluster are in `cluster`, where no shrinking drops them. */
export interface Naming {
  readonly cluster?: Pick<RunPlan['cluster'], 'chosen'> | undefined;
  readonly settings?: RunPlan['settings'] | undefined;
}

/** By the user's names. */
export function valuesIn(plan: Naming): ChosenValues {
  const chosen = Object.entries(plan.settings ?? {}).filter(([name]) => name.startsWith(CHOSEN));
  const named = chosen.map(([name, value]) => [name.slice(CHOSEN.length), String(value)]);
  return { ...Object.fromEntries(named), ...plan.cluster?.chosen };
}

export const asSettings = (values: ChosenValues): Record<string, string> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [CHOSEN + name, value]));

/** A stored plan has sorted keys, and a cluster must have one name everywhere. */
const pairsOf = (values: ChosenValues): string[] =>
  Object.entries(values)
    .map(([name, value]) => `${name}=${value}`)
    .sort();

/** The option of `run` that names them, with a space before it. */
export const settingWords = (values: ChosenValues = {}): string =>
  Object.keys(values).length === 0 ? '' : ` --setting ${shellWord(pairsOf(values).join())}`;

/** As in `voters=5 reads=lease`. */
export const valuesText = (values: ChosenValues): string => pairsOf(values).join(' ');
