/** The clients of a search work for at least `durationMs`. With a few early faults, most of that time shows nothing. */
import { systemOf } from '../../../engine/systems/known.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { Parts } from '../shrink/parts.ts';

/** With more of the work, the later runs would hardly pay for the one that tries the shorter plan. */
const SHARE_MAX = 0.7;

const earliestEndOf = ({ trigger, durationUs }: FaultPlan): Us =>
  (trigger.kind === 'at' ? trigger.atUs : trigger.delayUs) + durationUs;

/** The plan whose clients stop when its faults have long been over. Undefined if that would save little. */
export function withoutIdleWork(failed: RunResult): RunPlan | undefined {
  const { plan } = failed;
  const calmUs = Number(plan.settings?.['calmUs'] ?? 0);
  // Rounds, scripts and episodes decide their own lengths.
  if (plan.variant !== 'swarm' || calmUs === 0 || plan.settings?.['leastWorkMs'] || new Parts(failed).count > 0)
    return undefined;
  const neededMs = Math.ceil((Math.max(0, ...plan.faults.map(earliestEndOf)) + calmUs) / MS);
  const { durationMs = 0 } = systemOf(plan);
  if (neededMs > SHARE_MAX * durationMs) return undefined;
  return { ...plan, settings: { ...plan.settings, leastWorkMs: neededMs } };
}
