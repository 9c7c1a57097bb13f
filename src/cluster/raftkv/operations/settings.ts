import type { RunPlan } from '../../../plan/plan.ts';

/** How a small run stands for a large installation. */
export const SCENARIO_SETTINGS = {
  /** The server divides `snapshot_every`, `compaction_margin` and `max_size` of its file by this. */
  scale: 1,
  /** Memory that a key stands for. */
  keyBytes: 1_024,
  /** Room in the journal that a line stands for. */
  lineBytes: 256,
  /** How many there are to be when the operator is through; 0: as many as at first. */
  voters: 0,
} as const;

export function settingOf({ settings }: RunPlan, name: keyof typeof SCENARIO_SETTINGS): number {
  return Number(settings?.[name] ?? SCENARIO_SETTINGS[name]);
}
