import type { RunPlan } from '../plan/plan.ts';
import type { Us } from '../sim/time.ts';

/**
 * The beginning of a run that many plans have in common. Up to `untilUs` the world draws from `seed`, and has no faults and
 * no rare behaviour. Then the plan's own seed takes over, and its triggers begin to count.
 */
export interface SharedBoot {
  readonly seed: number;
  readonly untilUs: Us;
}

/** The defaults of the settings that name a shared boot. With these, a plan has a boot of its own. */
export const OWN_BOOT = { boot: 0, bootUs: 0 } as const;

export function sharedBootOf({ settings }: RunPlan): SharedBoot | undefined {
  const untilUs = Number(settings?.['bootUs']);
  return untilUs > 0 ? { seed: Number(settings?.['boot']) | 0, untilUs } : undefined;
}
