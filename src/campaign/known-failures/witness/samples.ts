/** The runs from which a witness is chosen: variations of the failure, and a short search. */

import type { System } from '../../../engine/system.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';
import { LISTS_SIGNS } from '../../../plan/signs.ts';
import { ignoreUserError } from '../../../plan/user-error.ts';
import { CampaignOrder } from '../../order.ts';
import { measure } from '../../reduce/retest/measure.ts';
import { resultsOf, type Setting } from '../../reduce/retest/setting.ts';
import type { Sought } from '../../reduce/retest/sought.ts';
import { variationOf } from '../../reduce/retest/variations.ts';
import { runSearch } from '../../search/loop.ts';
import { Search } from '../../search/search.ts';
import { windowFor } from '../../search/window.ts';
import { DEFAULT_STRATEGY, strategyOf } from '../../strategy.ts';
import { PASSING_MIN } from './choice.ts';

const VARIATIONS = 8;
/** With the run of the bundle, so many runs rarely share a sign by chance. */
export const FAILING_MIN = 2;
const FAILING_ENOUGH = 3;
/** If none of so many runs passes, further ones would hardly give enough to compare with. */
const HOPELESS_RUNS = 8;

export interface Sampling {
  readonly runner: Setting;
  readonly endsAtMs: number;
}

const listingSigns = (plan: RunPlan): RunPlan => ({ ...plan, settings: { ...plan.settings, [LISTS_SIGNS]: 1 } });

/** Runs variations of a plan, until `isEnough` holds for their results. */
export async function variationsOf(
  plan: RunPlan,
  { runner, endsAtMs }: Sampling,
  isEnough: (results: readonly RunResult[]) => boolean = () => false,
): Promise<RunResult[]> {
  const numbers = Array.from({ length: VARIATIONS }, (_, at) => at + 1);
  const results: RunResult[] = [];
  for await (const [, result] of resultsOf(numbers, (each) => variationOf(plan, each), runner, endsAtMs)) {
    results.push(result);
    if (isEnough(results)) break;
  }
  return results;
}

/** The variations of a failed run that have its symptom. If they are too few, the plan is improved as for a retest. */
export async function failingVariations(
  failed: RunResult,
  sought: Sought,
  hasSymptom: (result: RunResult) => boolean,
  { runner, endsAtMs }: Sampling,
): Promise<RunResult[]> {
  const isEnough = (results: readonly RunResult[]): boolean => results.filter(hasSymptom).length >= FAILING_ENOUGH;
  const failing = (await variationsOf(failed.plan, { runner, endsAtMs }, isEnough)).filter(hasSymptom);
  if (failing.length >= FAILING_MIN) return failing;
  const execute: Setting['execute'] = async (...asked) => {
    const results = await runner.execute(...asked);
    // A shorter form of the failed run is no further sample.
    failing.push(...results.filter((each) => each.plan.seed !== failed.plan.seed && hasSymptom(each)));
    return results;
  };
  await measure(failed, sought, { ...runner, execute, runs: undefined }, endsAtMs).catch(ignoreUserError);
  return [...Map.groupBy(failing, ({ plan }) => plan.seed).values()].map(([first]) => first!);
}

/** The runs of a search like a gate's, each of which lists its signs. It goes on for a while if too few have passed. */
export async function searchedRuns(system: System, runs: number, { runner, endsAtMs }: Sampling): Promise<RunResult[]> {
  const runsMax = 2 * runs;
  const planOf = strategyOf(DEFAULT_STRATEGY, { system });
  const order = new CampaignOrder([{ scenario: planOf(1).scenario, variant: 'swarm' }], 1, runsMax);
  const limits = { window: windowFor(runs), runsMax, goesAround: false };
  const search = new Search(order, planOf, system.derivers?.() ?? [], limits);
  const results: RunResult[] = [];
  const isEnough = (): boolean => {
    const { length: passed } = results.filter(({ verdict }) => verdict === 'passed');
    return passed === 0 ? results.length >= HOPELESS_RUNS : results.length >= runs && passed >= PASSING_MIN;
  };
  await runSearch(search, {
    width: () => 1,
    batch: () => runner.width,
    isOver: () => Date.now() >= endsAtMs || isEnough(),
    async run(slots) {
      const withSigns = (slot: (typeof slots)[number]): RunPlan => listingSigns(search.planOf(slot));
      for await (const [slot, result] of resultsOf(slots, withSigns, runner, endsAtMs)) {
        results.push(result);
        search.report(slot, { ...result, isAccepted: result.verdict === 'failed' });
      }
    },
  });
  return results;
}
