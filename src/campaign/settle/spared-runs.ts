/**
 * An entry for a lost write covers a run in which that file has lost data, even if another bug has lost data there too.
 * So such a run is made again with the files of the entries spared. A run that an accepted crash has ended before its data was
 * read back is made again too, and goes on after the crash. So is a run that an accepted anomaly has ended before its
 * last faults. What else fails then is another bug.
 */
import type { RunFeedback } from '../../engine/deriver.ts';
import { findSystem } from '../../engine/systems/known.ts';
import { SPARES_CRASH, SPARES_DATA, sparing } from '../../plan/losses.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { countsAsTried } from '../../plan/tried.ts';
import type { Waiver } from '../known-failures/waivers.ts';

export const SPARED = 'spared';
const CRASH = 'INV-NO-EXCEPTION';

/** Without a workload, the user's own checks would take the crash for a failure of its own. */
function goingOn(plan: RunPlan): RunPlan | undefined {
  if (plan.settings?.[SPARES_CRASH] || !findSystem(plan.system)?.hasWorkload) return undefined;
  return { ...plan, settings: { ...plan.settings, [SPARES_CRASH]: 1 } };
}

/** The run that checks what an accepted failure may have hidden, if there is one. */
export function sparedPlan(
  waivers: readonly Waiver[],
  { isAccepted, property, facts }: Pick<RunFeedback, 'isAccepted' | 'property' | 'facts'>,
  planOf: () => RunPlan,
): RunPlan | undefined {
  if (isAccepted && property === CRASH && !countsAsTried({ facts, isAccepted })) return goingOn(planOf());
  if (!isAccepted || property !== 'INV-WORKLOAD') return undefined;
  const { endsEarly: _, ...plan } = planOf();
  const files = waivers.flatMap(({ scenario, files = [] }) => (scenario === plan.scenario ? files : []));
  if (files.length > 0 && !plan.settings?.[SPARES_DATA]) return sparing(plan, [...new Set(files)], SPARES_DATA);
  return facts?.hasEndedEarly ? plan : undefined;
}
