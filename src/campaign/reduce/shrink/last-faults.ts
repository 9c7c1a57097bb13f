/** The variations that are likely to remove most faults, for a search that can afford few runs. */

import { systemOf } from '../../../engine/systems/known.ts';
import { withOnly } from '../../../faults/dropping.ts';
import { faultKind } from '../../../faults/kinds.ts';
import { isAtSite } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { ROUND } from '../../../plan/rounds.ts';
import { atItsTime } from './hits.ts';
import { shortestPrefix } from './prefix.ts';
import type { Attempt, Search } from './search.ts';
import { isSleeperOfRound, keepOneSleeper } from './sleepers.ts';

/** Most failures need one fault, or one more that prepares it. */
const LAST_COUNTS = [1, 2];

/** An armed fault watches requests, so it counts. A round that is only armed waits for its turn. */
const isInForce = ({ kind, label }: FaultPlan, { result, faultsInForce }: Attempt): boolean =>
  faultsInForce.includes(label) && (kind !== ROUND || result.faultsFired.includes(label));

/** The faults that had taken effect or were in force at the failure, in the order of the plan. */
export const begunFaults = (best: Attempt): FaultPlan[] =>
  best.plan.faults.filter((fault) => best.result.faultsFired.includes(fault.label) || isInForce(fault, best));

const isLoad = ({ kind }: FaultPlan, { system }: RunPlan): boolean =>
  kind !== ROUND && faultKind(kind, systemOf(system).faults)?.ordinary === 'load';

/** In the order in which they took effect. */
const firedFaults = ({ plan, result }: Attempt): FaultPlan[] =>
  result.faultsFired.flatMap((label) => plan.faults.find((fault) => fault.label === label) ?? []);

/** Tries only the last fault that began and those that were in force, and then one more. */
export async function keepLastFaults(search: Search): Promise<void> {
  const { plan } = search.best;
  const fired = firedFaults(search.best);
  const suspects = fired.filter((fault) => !isLoad(fault, plan) && !isSleeperOfRound(fault, plan));
  for (const count of LAST_COUNTS.filter((each) => each < suspects.length)) {
    const last = fired.slice(fired.indexOf(suspects.at(-count)!));
    // A hit counts its calls from the hit before it.
    const firstHit = last.find(isAtSite);
    const kept = plan.faults
      .filter((fault) => last.includes(fault) || isInForce(fault, search.best))
      .map((fault) => (fault === firstHit ? atItsTime(fault) : fault));
    if (kept.length < plan.faults.length && (await search.improve(withOnly(plan, kept, { closesGaps: true })))) break;
  }
  await keepOneSleeper(search);
}

/** A check may come long after the damage. Without its later faults a run stays the same up to them, so this needs no luck. */
export async function dropLastFaults(search: Search): Promise<void> {
  const { plan } = search.best;
  const fired = firedFaults(search.best);
  const suspects = fired.filter((fault) => !isLoad(fault, plan));
  await shortestPrefix(suspects.length, suspects.length - 1, async (count) => {
    const first = fired.slice(0, fired.indexOf(suspects[count]!));
    const faults = plan.faults.filter((fault) => first.includes(fault));
    return (await search.improve({ ...plan, faults })) ? 'same' : 'unclear';
  });
}
