/** What a derived run leaves out, so that a known failure does not end it. */
import { pairOf, partsOfKey } from './crash-points.ts';
import type { RunPlan } from './plan.ts';

/** The other keys are kinds of faults, values of settings, and those of `keysOfPoint`. */
export const LAST_RESTART_KEY = 'last-restart';
export const WATCHES_KEY = 'watches';
export const ANY_SITE = '*';

/** The sets of crash points that this one belongs to: its site with its kind of fault, its fault anywhere, and its kind anywhere. */
export function keysOfPoint(point: string): string[] {
  const anywhere = `${ANY_SITE} ${partsOfKey(point).fault}`;
  return [pairOf(point), anywhere, pairOf(anywhere)];
}

export const avoids = (plan: RunPlan, key: string): boolean => plan.avoids?.some((each) => each.key === key) === true;

export const avoidsPoint = (plan: RunPlan, point: string): boolean =>
  plan.avoids !== undefined && keysOfPoint(point).some((key) => avoids(plan, key));

/** The definition for the run of this plan. */
export function asPlanned<Definition extends object>(definition: Definition, plan: RunPlan): Definition {
  return avoids(plan, LAST_RESTART_KEY) ? { ...definition, finalRestart: false } : definition;
}
