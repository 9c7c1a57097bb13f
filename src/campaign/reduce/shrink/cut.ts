/** Cuts a failed run of a cluster down to the round or episode that its failure needs. Every later run is then cheaper. */
import { systemOf } from '../../../engine/systems/known.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { Parts } from './parts.ts';
import type { Search } from './search.ts';

/** Runs a plan, and gives its result only if it has the same failure. `next` would follow if it has not. */
type Trial = (plan: RunPlan, next?: readonly RunPlan[]) => Promise<RunResult | undefined>;

export interface CutOptions {
  /** The labels of the faults among the failure's steps. Without them, the part that began last is the suspect. */
  readonly named?: readonly string[] | undefined;
  /** Parts that the failure has kept from beginning cost time only in runs that pass. This spends no run on them. */
  readonly isOnlyForFailure?: boolean;
}

/**
 * Returns the run of a shorter plan with the same failure, or else `failed`. It makes at most three runs, and one more
 * for a plan that does not end early yet.
 */
export async function cut(failed: RunResult, trial: Trial, options: CutOptions = {}): Promise<RunResult> {
  const { plan, property } = failed;
  if (plan.variant !== 'swarm' || plan.isBaseline || !systemOf(plan).hasWorkload) return failed;
  const mayEndSooner = property === 'INV-WORKLOAD' && !plan.endsEarly;
  const ended = (mayEndSooner && (await trial({ ...plan, endsEarly: true }))) || failed;
  const cuts = cutsOf(ended, options);
  for (const [at, shorter] of cuts.entries()) {
    const result = await trial(shorter, cuts.slice(at + 1));
    if (result !== undefined) return result;
  }
  return ended;
}

/** The suspect alone, then with the earlier parts that the steps name or with the one before it, and then with all before it. */
function cutsOf(failed: RunResult, { named = [], isOnlyForFailure = false }: CutOptions): RunPlan[] {
  const parts = new Parts(failed);
  const begun = parts.having(failed.faultsFired);
  const inSteps = parts.having(named).filter((part) => begun.includes(part));
  const suspect = inSteps.at(-1) ?? begun.at(-1);
  if (suspect === undefined) return [];
  const before = begun.filter((part) => part < suspect);
  const second = inSteps.length > 1 ? inSteps[0] : before.at(-1);
  const firsts = new Set([suspect, second ?? suspect, before[0] ?? suspect]);
  const hasLater = suspect < (isOnlyForFailure ? begun.at(-1)! : parts.count - 1);
  const useful = [...firsts].filter((first) => first > begun[0]! || hasLater);
  // A plan that keeps its very beginning gives the same run up to its end, so that cut needs no luck.
  return useful.map((first) => parts.planOf(first === begun[0] && first < suspect ? 0 : first, suspect));
}

/** The same as the first step of shrinking. */
export async function cutFirst(search: Search, named?: readonly string[]): Promise<void> {
  // The plan in the result of an attempt has the tighter limits of that run.
  const best = (): RunResult => ({ ...search.best.result, plan: search.best.plan });
  const trial: Trial = async (plan, next) => ((await search.weaken(plan, next)) ? best() : undefined);
  await cut(best(), trial, { named, isOnlyForFailure: true });
}
