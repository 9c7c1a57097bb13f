/** On the build that has a bug: improves a failing plan until most of its variations fail, and measures how many do. */

import { z } from 'zod';
import { systemOf } from '../../engine/systems/known.ts';
import { isAtSite } from '../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { RunPlanFunction } from '../worker-protocol.ts';
import { follows, isRepeatable } from './repetition.ts';
import { SOUGHT, type Sought, soughtFinding, soughtOf } from './sought.ts';
import { rewritesOf, variationOf } from './variations.ts';

const MEASURED_RUNS = 20;
/** Each rewrite gets so many runs. */
const TRIAL_RUNS = 8;
/** Trials have variations of their own, because the best of several trials overstates its rate. */
const FIRST_OF_TRIALS = 100_000;

/** Runs plans, in any order, and gives the results in the order of the plans. */
export type Execute = (plans: readonly RunPlan[]) => Promise<readonly RunResult[]>;

export interface Runner {
  readonly execute: Execute;
  /** How many plans can run at once. The answers do not depend on it. */
  readonly width: number;
  /** What the user has given as `--runs`. */
  readonly runs?: number | undefined;
  say?(progress: string): void;
}

/** Runs the plans in this process. */
export function oneByOne(runPlan: RunPlanFunction): Runner {
  const execute: Execute = async (plans) => {
    const results: RunResult[] = [];
    for (const plan of plans) results.push((await runPlan(plan, { recording: false })).result);
    return results;
  };
  return { execute, width: 1 };
}

export const MEASUREMENT = z
  .strictObject({
    sought: SOUGHT,
    /** The faults that took effect in all failing runs. */
    trigger: z.array(z.string()),
    runs: z.int().min(1),
    /** The numbers of the variations that failed. */
    failing: z.array(z.int().min(1)),
    plan: z.unknown(),
  })
  .refine(({ runs, failing }) => failing.length <= runs, 'has more failing variations than runs');

export type Measurement = z.output<typeof MEASUREMENT> & { readonly plan: RunPlan };

export const hasWorkload = ({ system }: RunPlan): boolean => systemOf(system).hasWorkload === true;

/** The copies of a repeated fault have the same name. */
export const triggerName = (fault: FaultPlan): string =>
  isAtSite(fault) ? `${fault.kind} at ${fault.params['site']}` : fault.kind;

export function firedIn({ plan, faultsFired }: RunResult): Set<string> {
  return new Set(plan.faults.filter(({ label }) => faultsFired.includes(label)).map(triggerName));
}

const variations = (plan: RunPlan, first: number, count: number): RunPlan[] =>
  Array.from({ length: count }, (_, at) => variationOf(plan, first + at));

async function improve(given: RunPlan, sought: Sought, runner: Runner): Promise<RunPlan> {
  const rewrites = rewritesOf(given, hasWorkload(given));
  if (rewrites.every(({ apply }) => apply(given, sought) === undefined)) return given;
  const runs = Math.min(TRIAL_RUNS, runner.runs ?? TRIAL_RUNS);
  const trial = async (plan: RunPlan, words: string) => {
    const results = await runner.execute(variations(plan, FIRST_OF_TRIALS, runs));
    const failed = results.filter((result) => soughtFinding(result, sought)).length;
    const passed = results.filter(({ verdict }) => verdict === 'passed').length;
    runner.say?.(`the plan ${words}: ${failed} of ${runs} variations fail`);
    return { plan, failed, spoiled: runs - failed - passed };
  };
  let best = await trial(given, 'as it is');
  for (const { apply, words, onlyAdds } of rewrites) {
    if (2 * best.failed > runs) break;
    const plan = apply(best.plan, sought);
    if (plan === undefined) continue;
    const tried = await trial(plan, words);
    const isNoWorse = onlyAdds && tried.failed === best.failed && tried.spoiled <= best.spoiled;
    if (tried.failed > best.failed || isNoWorse) best = tried;
  }
  return best.plan;
}

/** A repetition would wait in vain for faults that have not come. */
function withoutIdleFaults({ plan, faultsFired }: RunResult): RunPlan {
  if (plan.variant !== 'swarm') return plan;
  const faults = [...plan.faults];
  for (const fault of plan.faults.toReversed()) {
    const isAwaited = faults.some(
      ({ trigger, endsOn = trigger }) => follows(trigger, fault.label) || follows(endsOn, fault.label),
    );
    if (isRepeatable(fault) && !faultsFired.includes(fault.label) && !isAwaited)
      faults.splice(faults.indexOf(fault), 1);
  }
  return { ...plan, faults };
}

/** `failed` is a run that has the failure. */
export async function measure(failed: RunResult, given: Sought, runner: Runner) {
  const sought = soughtOf(soughtFinding(failed, given)!);
  const plan = await improve(withoutIdleFaults(failed), sought, runner);
  const runs = runner.runs ?? MEASURED_RUNS;
  const results = await runner.execute(variations(plan, 1, runs));
  const failing = results.flatMap((result, at) => (soughtFinding(result, sought) ? [at + 1] : []));
  const fired = (failing.length === 0 ? [failed] : failing.map((number) => results[number - 1]!)).map(firedIn);
  const trigger = [...fired[0]!].filter((name) => fired.every((each) => each.has(name)));
  const measurement: Measurement = { sought, trigger, runs, failing, plan };
  return { measurement, passed: results.filter(({ verdict }) => verdict === 'passed').length };
}
