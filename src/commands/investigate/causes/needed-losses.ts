/** A node that fails after a power loss has often lost a write that it did not need. A run that keeps the write shows that. */

import type { LostFile, Moment } from '../../../engine/narrator.ts';
import { listIn, SPARES, SPARES_FROM_US } from '../../../plan/losses.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { Finding } from '../../../plan/result.ts';
import { shownBy } from '../../../plan/same-failure.ts';
import { countText } from '../../../report/explain/words.ts';
import { type Run, resultOf } from './changed-runs.ts';

/** The first of the suspected losses that the failure needs. All faults of `plan` have taken effect in the failed run. */
export async function checkLosses(
  plan: RunPlan,
  finding: Finding,
  moments: readonly Moment[],
  run: Run,
): Promise<{ readonly loss?: LostFile; readonly harmless: readonly LostFile[]; readonly notes: readonly string[] }> {
  const notes: string[] = [];
  const harmless: LostFile[] = [];
  const given = listIn(plan.settings?.[SPARES]);
  for (const loss of moments.flatMap((moment) => moment.loss ?? [])) {
    const spared = { [SPARES]: [...given, loss.kind].join('\n'), [SPARES_FROM_US]: given.length > 0 ? 0 : loss.fromUs };
    const changed = { ...plan, settings: { ...plan.settings, ...spared } };
    const result = await resultOf(changed, run);
    const shown = shownBy(result, finding);
    const missed = plan.faults.filter(({ label }) => !result?.faultsFired.includes(label)).length;
    if (shown === 'gone' && missed === 0) return { loss, harmless, notes };
    if (shown === 'same') harmless.push(loss);
    if (shown === 'gone')
      notes.push(
        `The failure did not come when power losses spared ${loss.kind}, but ${countText(missed, 'fault')} then no longer took effect.`,
      );
  }
  return { harmless, notes };
}
