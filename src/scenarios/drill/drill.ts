import type { Danger, Drill, DrilledStep } from '../../plan/drilled.ts';
import { ignoreOutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { withoutPreconditions } from '../../plan/without.ts';
import { incidentSteps, type RunPlans } from '../controls/edits.ts';
import { DrillBudget, type DrillLimits } from './budget.ts';
import { Evidence, type FoundDanger } from './evidence.ts';
import { reduce } from './reduce.ts';
import { type Variation, variationsOf } from './variations.ts';

export interface DrillOrder extends DrillLimits {
  readonly title: string;
  readonly seeds: { readonly from: number; readonly to: number };
  planOf(seed: number): RunPlan;
  /** It may reject with `OutOfTime`. The drill then ends with the results that it has, or rejects too if it has none. */
  readonly runPlans: RunPlans;
  /** Hears of a failed variation for whose control runs there was no time. */
  unchecked?(result: RunResult, variation: Variation): void;
  /** Keeps the run of a counterexample, and returns the path of its bundle or null. */
  keep(result: RunResult): string | null;
  /** Is called at the start with two lists that grow while the drill goes on. */
  watch?(unchanged: readonly RunResult[], dangers: readonly FoundDanger[]): void;
}

/** The share of the budget after which no new variation begins, once there are counterexamples to make small. */
const SEARCH_SHARE = 0.75;

/** Varies a procedure, seed after seed, until the budget ends. `unchanged` are the runs of the procedure itself. */
export async function drillProcedure(order: DrillOrder): Promise<{ drill: Drill; unchanged: RunResult[] }> {
  const budget = new DrillBudget(order, order.runPlans);
  const evidence = new Evidence(budget, order.unchecked);
  const maySearch = (): boolean => budget.isBelow(evidence.dangers.length > 0 ? SEARCH_SHARE : 1);
  const { from, to } = order.seeds;
  const unchanged: RunResult[] = [];
  order.watch?.(unchanged, evidence.dangers);
  let isComplete = true;
  for (let seed = from; seed <= to && isComplete; seed++) {
    isComplete = seed === from || maySearch();
    if (!isComplete) break;
    const running = budget.one(order.planOf(seed));
    const passed = seed === from ? await running : await running.catch(ignoreOutOfTime);
    isComplete = passed !== undefined;
    if (passed === undefined) break;
    unchanged.push(passed);
    isComplete = passed.verdict === 'passed' && (await vary(passed, seed - from, evidence, budget, maySearch));
  }
  const dangers = new Map<FoundDanger, Danger>();
  const worstFirst = evidence.dangers.toSorted((one, other) => Number(other.harm) - Number(one.harm));
  for (const found of worstFirst) dangers.set(found, await dangerOf(found, budget, order));
  const last = unchanged.at(-1)!;
  const { scenario, system, seed } = last.plan;
  const steps = incidentSteps(last.plan).map(({ id, script }): DrilledStep => {
    const own = worstFirst.filter(({ variation }) => variation.step.id === id);
    return { id, script, ...evidence.tally(id), dangers: own.map((found) => dangers.get(found)!) };
  });
  const ending = `${last.verdict} (${last.property || last.reason})`;
  const drill = {
    scenario,
    system,
    title: order.title,
    seeds: unchanged.filter(({ verdict }) => verdict === 'passed').map(({ plan }) => plan.seed),
    runs: budget.runs,
    isComplete,
    problem: last.verdict === 'passed' ? '' : `the unchanged procedure ends ${ending} on seed ${seed}`,
    lost: evidence.lost,
    steps,
  };
  return { drill, unchanged };
}

/** Runs the variations of one seed. Returns whether the budget was enough for all. */
async function vary(
  passed: RunResult,
  round: number,
  evidence: Evidence,
  budget: DrillBudget,
  maySearch: () => boolean,
): Promise<boolean> {
  // The unchanged run has shown that the incident happens. The marks of a skipped step must not make a variation vacuous.
  const procedure = { ...withoutPreconditions(passed.plan), mustReach: [] };
  const open = variationsOf(passed, round);
  while (open.length > 0) {
    if (!maySearch()) return false;
    const batch = open.splice(0, budget.batch).filter((variation) => !evidence.isSettled(variation));
    const results = await budget.inTime(batch.map((variation) => variation.apply(procedure)));
    for (const [index, variation] of batch.entries()) {
      if (!evidence.isSettled(variation)) await evidence.weigh(variation, passed, results[index]!);
    }
    if (evidence.isCutOff || (!maySearch() && results.some(({ reason }) => reason === 'out-of-budget'))) return false;
  }
  return true;
}

async function dangerOf(found: FoundDanger, budget: DrillBudget, { keep }: DrillOrder): Promise<Danger> {
  const { variation, property, harm, noticedBy } = found;
  const { result, isSmallest } = await reduce(found, budget);
  const { plan } = result;
  const counterexample = {
    seed: plan.seed,
    faults: plan.faults.map(({ label }) => label),
    steps: incidentSteps(plan).map(({ id, on, script }) => ({ id, on, script })),
    isSmallest,
    bundle: keep(result),
  };
  return { mistake: variation.mistake, how: variation.how, property, harm, noticedBy, counterexample };
}
