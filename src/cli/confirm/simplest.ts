/** Each further fault is one more moment that a real run can miss, so `confirm` plays the fewest that have the failure. */
import { announceWait } from '../../campaign/workers/run-progress.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import { smallestPlans } from '../../commands/investigate/investigate.ts';
import { withKnownRuns } from '../../commands/runner/beside-bundle.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { countText } from '../../plan/count-text.ts';
import { isShrinkable } from '../../plan/shrinking.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { type Replayed, replay } from './schedule.ts';

/** A series of real runs takes about as long. */
const SEARCH_MS = 60_000;

/** Returns `whole` if no smaller plan has its failure. The schedule lists the faults that it leaves out. */
export async function simplest(
  path: string,
  whole: Replayed,
  definition: SystemDefinition,
  engine: Engine,
): Promise<Replayed> {
  const { outcome } = whole;
  const { plan } = outcome.result;
  if (!isShrinkable(plan) || plan.faults.length === 1) return whole;
  announceWait(`looking for the fewest faults that have this failure, for at most ${SEARCH_MS / 1_000} s`);
  const failed = { system: systemOf(plan), first: outcome, isWatched: false };
  const untilMs = performance.now() + SEARCH_MS;
  const plans = await withKnownRuns(path, plan, engine, (runs) => smallestPlans(failed, { runs, untilMs }));
  const expected = JSON.stringify(whole.schedule().expected);
  for (const smaller of plans.filter(({ faults }) => faults.length < plan.faults.length)) {
    const replayed = await replay(smaller, definition);
    if (replayed.outcome.result.verdict !== 'failed') continue;
    const schedule = replayed.schedule();
    if (JSON.stringify(schedule.expected) !== expected) continue;
    const share = `${plan.faults.length - smaller.faults.length} of the plan's ${countText(plan.faults.length, 'fault')}`;
    const notPlayed = [`${share}, without which the simulated run has the same failure`, ...schedule.notPlayed];
    return { ...replayed, schedule: () => ({ ...schedule, notPlayed }) };
  }
  return whole;
}
