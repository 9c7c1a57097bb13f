/** A round puts several threads to sleep, and most failures need one of them. */
import { awaitedLabel } from '../../../faults/triggers.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { ROUND } from '../../../plan/rounds.ts';
import { THREAD_SLEEP } from '../../../plan/sleeps.ts';
import type { Search } from './search.ts';

/** Without its round, such a fault has no event to sleep through. */
export const isSleeperOfRound = ({ kind, trigger }: FaultPlan, { faults }: RunPlan): boolean =>
  kind === THREAD_SLEEP && faults.some((each) => each.kind === ROUND && each.label === awaitedLabel(trigger));

/**
 * Tries the last round with each of its sleepers alone. Under the usual load, another request then meets the sleeper, such
 * as a read in the place of a write. So the plain round, which has only writes, comes first.
 */
export async function keepOneSleeper(search: Search): Promise<void> {
  const { plan, result } = search.best;
  const all = plan.faults.filter((fault) => isSleeperOfRound(fault, plan) && result.faultsFired.includes(fault.label));
  if (all.length < 2) return;
  const round = plan.faults.find(({ label }) => label === awaitedLabel(all.at(-1)!.trigger))!;
  const own = all.filter(({ trigger }) => awaitedLabel(trigger) === round.label);
  const { traffic, ...params } = round.params;
  const plain = own.map((each) => [
    { ...each, params: { ...each.params, nth: 1 } },
    { ...round, params },
  ]);
  const others = own.filter((each) => traffic !== undefined || each.params['nth'] !== 1).map((each) => [each, round]);
  for (const faults of [...plain, ...others]) if (await search.improve({ ...plan, faults })) return;
}
