/** Bugs that firedrill can plant in an unchanged program, because it answers the program's calls and owns its disks. */
import type { RunPlan } from './plan.ts';
import { UserError } from './user-error.ts';

/** The setting of a plan that names its bug: a built-in canary, or `ONE_SYNC` and the words of a site. */
export const PLANTED = 'planted';

export const BUILT_IN_CANARIES = {
  'no-sync': 'every sync reports success and does nothing',
  'old-disks': 'at the last restart, all disks come back as they were after the first write',
} as const;

export type BuiltInCanary = keyof typeof BUILT_IN_CANARIES;

/** The control of `old-disks`. Both end with a restart of all services, even if the definition has none. */
export const ONLY_RESTART = 'last-restart';

/** Only the syncs at one site do nothing. Without a site all of them work, and the run only lists their sites. */
export const ONE_SYNC = 'sync at ';

export const plantedIn = ({ settings }: Pick<RunPlan, 'settings'>): string => String(settings?.[PLANTED] ?? '');

export const withPlanted = (plan: RunPlan, bug: string): RunPlan => ({
  ...plan,
  settings: { ...plan.settings, [PLANTED]: bug },
});

/** What sets the run of a planted bug apart, as in "with the canary no-sync". It is '' for any other run. */
export function canaryWords(plan: Pick<RunPlan, 'settings'>): string {
  const bug = plantedIn(plan);
  if (bug === '') return '';
  if (bug === ONLY_RESTART) return 'as the control of the canary old-disks';
  return bug in BUILT_IN_CANARIES ? `with the canary ${bug}` : 'in a test of its syncs';
}

export function plantedText(bug: string): string {
  return BUILT_IN_CANARIES[bug as BuiltInCanary] ?? `the ${bug.slice(ONE_SYNC.length)} does nothing`;
}

/** Such a run says nothing about the user's release, so it must be kept nowhere as if it did. */
export function refusePlanted(plan: Pick<RunPlan, 'settings'>, place: string): void {
  if (plantedIn(plan) === '') return;
  throw new UserError(
    `${place}: firedrill has planted a bug in this run (${plantedText(plantedIn(plan))}), so it says nothing about your system`,
    `use a run without the setting ${PLANTED}`,
  );
}
