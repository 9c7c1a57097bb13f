/** What a wrong answer or a broken invariant says about the files that power losses have changed, and plans that spare some of them. */

import { readFacts } from './finding-facts.ts';
import type { RunPlan } from './plan.ts';
import type { Finding } from './result.ts';

/** Stored entries have these words, so they must not change. */
export const CLEAN_POWER_LOSS = 'a power loss that undoes nothing';
export const A_RESTART = 'an earlier restart';
export const A_POWER_LOSS = 'an earlier power loss';

/** Whether firedrill puts `needs`, `causes` and `files` into such findings. Other checks may use those names freely. */
export const hasNeeds = (property: string): boolean => property === 'INV-WORKLOAD' || property === INVARIANT;

/** The possible causes of lost data, each as the `needs` of an accepted failure. */
export interface Causes {
  /** By the kind of file, such as `wal/*.log`. */
  readonly files: Readonly<Record<string, readonly string[]>>;
  /** The crash points that were hit. */
  readonly hits: readonly string[];
}

export function causesOf({ property, args }: Finding): Causes | undefined {
  const { causes } = readFacts(args);
  return hasNeeds(property) && causes !== undefined ? JSON.parse(causes) : undefined;
}

/** The kinds of files whose loss the failure needs, which may be none. Undefined if no run has tested that. */
export function neededFilesOf({ property, args }: Finding): readonly string[] | undefined {
  return hasNeeds(property) ? readFacts(args).files : undefined;
}

/** Settings of a plan. Power losses leave these kinds of files whole, or keep as much of their data as the file system can. */
export const SPARES = 'spares';
export const SPARES_DATA = 'sparesData';
/** Earlier power losses spare nothing, so that the run stays the same until this time. */
export const SPARES_FROM_US = 'sparesFromUs';

/** With this setting, a run goes on after a service has crashed, and reports the crash at its end. */
export const SPARES_CRASH = 'goesOnAfterCrash';

/** This setting names invariants, one on each line. A run goes on after it has broken one, and reports that at its end. */
export const SPARES_INVARIANTS = 'goesOnAfterInvariants';
export const INVARIANT = 'INV-ALWAYS';

export const listIn = (lines: string | number | undefined): string[] => (lines ? `${lines}`.split('\n') : []);

export function sparing(plan: RunPlan, files: readonly string[], setting: string): RunPlan {
  return { ...plan, settings: { ...plan.settings, [setting]: files.join('\n') } };
}
