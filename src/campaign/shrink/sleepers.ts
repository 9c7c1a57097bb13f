/** A round puts several threads to sleep, and most failures need one of them. */
import { awaitedLabel } from '../../faults/triggers.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { ROUND } from '../../plan/rounds.ts';
import { THREAD_SLEEP } from '../../plan/sleeps.ts';
import type { Search } from './search.ts';

const PASSES = 3;

/** Without its round, such a fault has no event to sleep through. */
export const isSleeperOfRound = ({ kind, trigger }: FaultPlan, { faults }: RunPlan): boolean =>
  kind === THREAD_SLEEP && faults.some((each) => each.kind === ROUND && each.label === awaitedLabel(trigger));

/**
 * Tries the last round with each of its sleepers alone. Without the other faults, another request comes by at the sleeper's
 * pass, such as a read in the place of a write. So the next passes are tried too.
 */
export async function keepOneSleeper(search: Search): Promise<void> {
  const { plan, result } = search.best;
  const all = plan.faults.filter((fault) => isSleeperOfRound(fault, plan) && result.faultsFired.includes(fault.label));
  if (all.length < 2) return;
  const round = plan.faults.find(({ label }) => label === awaitedLabel(all.at(-1)!.trigger))!;
  for (let later = 0; later < PASSES; later++)
    for (const sleeper of all.filter(({ trigger }) => awaitedLabel(trigger) === round.label)) {
      const params = { ...sleeper.params, nth: Number(sleeper.params['nth'] ?? 1) + later };
      if (await search.improve({ ...plan, faults: [{ ...sleeper, params }, round] })) return;
    }
}
