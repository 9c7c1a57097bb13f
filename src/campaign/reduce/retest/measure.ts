/** On the build that has a bug: improves a failing plan until half of its variations fail, and measures how many do. */

import { z } from 'zod';
import { systemOf } from '../../../engine/systems/known.ts';
import { countText } from '../../../plan/count-text.ts';
import { isAtSite } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { awaitedPlace, hasMissedStep } from '../../../plan/rare-steps.ts';
import type { RunResult } from '../../../plan/result.ts';
import { shownBy } from '../../../plan/same-failure.ts';
import { UserError } from '../../../plan/user-error.ts';
import { cut } from '../shrink/cut.ts';
import { placesOf } from './code-places.ts';
import { withoutIdleWork } from './idle-work.ts';
import { sitesIn } from './moved-sites.ts';
import { FORMER_CODE, type FormerCode, Outline } from './outline.ts';
import { follows, isRepeatable } from './repetition.ts';
import { endOf, resultsOf, type Setting } from './setting.ts';
import { SITE_USAGE, type SiteUsage, usageIn, withoutFaults } from './site-usage.ts';
import { SOUGHT, type Sought, soughtFinding, soughtOf, withChecks, withCircumstance } from './sought.ts';
import { rewritesOf, variationOf, withRandomFates } from './variations.ts';

const MEASURED_RUNS = 20;
/** More would hardly shorten a retest. */
const FAILURES_ENOUGH = 7;
/** Each rewrite gets at most so many runs. */
const TRIAL_RUNS = 8;
/** The rest of the time is for the measurement. */
const TRIALS_SHARE = 0.6;
/** Trials have variations of their own, so that a new measurement does not repeat those that have chosen its plan. */
const FIRST_OF_TRIALS = 100_000;

export const MEASUREMENT = z
  .strictObject({
    sought: SOUGHT,
    /** The faults that took effect in all failing runs. */
    trigger: z.array(z.string()),
    runs: z.int().min(1),
    /** The numbers of the variations that failed. */
    failing: z.array(z.int().min(1)),
    /** All sites that its runs have passed. Earlier releases stored them only for a plan with crash points. */
    sites: z.record(z.string(), z.string()).optional(),
    /** For a plan with crash points, how its run without faults has used the sites. Earlier releases did not store it. */
    usage: SITE_USAGE.optional(),
    /** For a plan that waits for places in the code. Earlier releases did not store it. */
    code: FORMER_CODE.optional(),
    plan: z.unknown(),
  })
  .refine(({ runs, failing }) => failing.length <= runs, 'has more failing variations than runs');

export type Measurement = z.output<typeof MEASUREMENT> & { readonly plan: RunPlan };

export const hasWorkload = ({ system }: RunPlan): boolean => systemOf(system).hasWorkload === true;

/** The copies of a repeated fault have the same name. */
export function triggerName(fault: FaultPlan): string {
  const place = isAtSite(fault) ? fault.params['site'] : awaitedPlace(fault.params);
  return place ? `${fault.kind} at ${place}` : fault.kind;
}

export function firedIn(result: RunResult): Set<string> {
  const fired = result.plan.faults.filter(({ label }) => result.faultsFired.includes(label));
  return new Set(fired.filter((fault) => !hasMissedStep(result, fault)).map(triggerName));
}

interface Sampling {
  readonly sought: Sought;
  readonly runner: Setting;
  readonly endsAtMs: number;
}

interface Sample {
  readonly plan: RunPlan;
  /** By the numbers of the variations. */
  readonly results: ReadonlyMap<number, RunResult>;
  readonly failing: readonly number[];
}

const emptySample = (plan: RunPlan): Sample => ({ plan, results: new Map(), failing: [] });

const passedIn = ({ results }: Sample): number =>
  [...results.values()].filter(({ verdict }) => verdict === 'passed').length;

const rateOf = ({ failing, results }: Sample): number => failing.length / Math.max(1, results.size);

/** Adds these variations to the sample, until `isEnough` holds or the time ends. */
async function extended(
  sample: Sample,
  numbers: readonly number[],
  { sought, runner, endsAtMs }: Sampling,
  isEnough: (failed: number, runs: number) => boolean,
): Promise<Sample> {
  const { plan } = sample;
  const results = new Map(sample.results);
  const failing = [...sample.failing];
  const left = isEnough(failing.length, results.size) ? [] : numbers;
  for await (const [number, result] of resultsOf(left, (each) => variationOf(plan, each), runner, endsAtMs)) {
    results.set(number, result);
    if (soughtFinding(result, sought)) failing.push(number);
    if (isEnough(failing.length, results.size)) break;
  }
  return { plan, results, failing };
}

const numbersFrom = (first: number, count: number): number[] => Array.from({ length: count }, (_, at) => first + at);

/**
 * If half of its variations fail, a plan needs no more than the ten passes that every retest demands. A plan with crash
 * points must fail more often, because each of their other passes gets only one or two runs.
 */
const isGoodEnough = ({ faults }: RunPlan, rate: number): boolean => (faults.some(isAtSite) ? rate > 0.5 : rate >= 0.5);

/** A trial ends as soon as its plan is sure to be good enough, and halfway if none of its runs has failed, or all have. */
const isClear = (plan: RunPlan, failed: number, runs: number): boolean =>
  isGoodEnough(plan, failed / TRIAL_RUNS) || (2 * runs === TRIAL_RUNS && (failed === 0 || failed === runs));

/**
 * Returns the best plan, with the runs that count for its measurement. The best of several trials overstates its rate, so
 * only a trial without a rival counts. `whole` is the plan from which `given` was cut, if it was.
 */
async function improve(given: RunPlan, whole: RunPlan | undefined, sampling: Sampling): Promise<Sample> {
  const { sought, runner, endsAtMs } = sampling;
  const rewrites = rewritesOf(given, hasWorkload(given));
  if (whole === undefined && rewrites.every(({ apply }) => apply(given, sought) === undefined))
    return emptySample(given);
  const numbers = numbersFrom(FIRST_OF_TRIALS, Math.min(TRIAL_RUNS, runner.runs ?? TRIAL_RUNS));
  let best = emptySample(given);
  /** It also ends as soon as the plan cannot reach the rate that `wins` demands. The best plan's passes show that soonest. */
  const trial = async (plan: RunPlan, words: string, wins = (_rate: number) => true): Promise<Sample> => {
    const ordered = [...numbers.filter((number) => !best.failing.includes(number)), ...best.failing];
    const isOver = (failed: number, runs: number): boolean =>
      isClear(plan, failed, runs) || !wins((failed + numbers.length - runs) / numbers.length);
    const tried = await extended(emptySample(plan), ordered, sampling, isOver);
    const { failing, results } = tried;
    if (results.size > 0)
      runner.say?.(`trying the plan ${words}: ${failing.length} of ${countText(results.size, 'variation')} fail`);
    return tried;
  };
  best = await trial(given, whole === undefined ? 'as it is' : 'cut to the part that the failure needs');
  if (isGoodEnough(best.plan, rateOf(best))) return best;
  // The cut may have failed by luck. The whole plan costs about twice as much, so it must fail more than twice as often.
  const isTwice = (rate: number): boolean => rate > 2 * rateOf(best);
  const uncut = whole && (await trial(whole, 'as it is', isTwice));
  if (uncut !== undefined && isTwice(rateOf(uncut))) best = uncut;
  for (const { apply, words, onlyAdds } of rewrites) {
    if (isGoodEnough(best.plan, rateOf(best)) || Date.now() >= endsAtMs) break;
    const plan = apply(best.plan, sought);
    if (plan === undefined) continue;
    const tried = await trial(plan, words, (rate) => (onlyAdds ? rate >= rateOf(best) : rate > rateOf(best)));
    const isMostlyValid = 2 * (tried.failing.length + passedIn(tried)) > tried.results.size;
    if (rateOf(tried) > rateOf(best) || (onlyAdds && rateOf(tried) === rateOf(best) && isMostlyValid)) best = tried;
  }
  return emptySample(best.plan);
}

/** A repetition would wait in vain for faults that have not come. */
function withoutIdleFaults({ plan, faultsFired }: RunResult): RunPlan {
  if (plan.variant !== 'swarm') return plan;
  const faults = [...plan.faults];
  for (const fault of plan.faults.toReversed()) {
    const isAwaited = faults.some(
      ({ trigger, endsOn = trigger }) => follows(trigger, fault.label) || follows(endsOn, fault.label),
    );
    if (isRepeatable(fault, plan) && !faultsFired.includes(fault.label) && !isAwaited)
      faults.splice(faults.indexOf(fault), 1);
  }
  return { ...plan, faults };
}

function codeOf(plan: RunPlan, failed: readonly RunResult[], all: readonly RunResult[]): FormerCode | undefined {
  if (plan.faults.flatMap(placesOf).length === 0) return undefined;
  const outline = new Outline(plan);
  for (const result of all) outline.observe(result);
  const fired = plan.faults.filter(({ label }) => failed.some(({ faultsFired }) => faultsFired.includes(label)));
  return outline.kept(fired.flatMap(placesOf));
}

async function usageOf(plan: RunPlan, runner: Setting, endsAtMs: number): Promise<{ usage?: SiteUsage }> {
  const calm = withoutFaults(plan);
  for await (const [, run] of resultsOf(calm ? [calm] : [], (each) => each, runner, endsAtMs))
    return { usage: usageIn(run) };
  return {};
}

/** The run of the round or episode that the failure needs, or of fewer seconds of work, or else `failed`. */
async function shortRun(failed: RunResult, named: readonly string[], { sought, runner, endsAtMs }: Sampling) {
  const finding = soughtFinding(failed, sought)!;
  const trial = async (plan: RunPlan): Promise<RunResult | undefined> => {
    for await (const [, result] of resultsOf([plan], (each) => each, runner, endsAtMs))
      if (soughtFinding(result, sought) && shownBy(result, finding) === 'same') return result;
    return undefined;
  };
  const short = await cut(failed, trial, { named });
  const shorter = withoutIdleWork({ ...short, plan: withoutIdleFaults(short) });
  return (shorter && (await trial(shorter))) ?? short;
}

/** `failed` is a run that has the failure, and `named` are the labels of the faults among its steps. */
export async function measure(
  failed: RunResult,
  given: Sought,
  runner: Setting,
  endsAtMs = endOf(runner),
  named: readonly string[] = [],
) {
  const sought = soughtOf(soughtFinding(failed, given)!);
  const trialsEndAtMs = Date.now() + TRIALS_SHARE * (endsAtMs - Date.now());
  const trials = { sought, runner, endsAtMs: trialsEndAtMs };
  const short = await shortRun(failed, named, trials);
  // A cut that leaves out only what would have come after the failure needs no luck, so the whole plan is no rival.
  const isCut = short.plan.faults.length < failed.plan.faults.length && short.events !== failed.events;
  const stemOf = (result: RunResult): RunPlan => withRandomFates(withoutIdleFaults(result));
  const begun = await improve(stemOf(short), isCut ? stemOf(failed) : undefined, trials);
  const runsMax = runner.runs ?? MEASURED_RUNS;
  const isEnough = (count: number): boolean => runner.runs === undefined && count >= FAILURES_ENOUGH;
  runner.say?.(`measuring how often it fails, with up to ${runsMax} variations`);
  const numbers = numbersFrom(1, runsMax - begun.results.size);
  const sample = await extended(begun, numbers, { sought, runner, endsAtMs }, isEnough);
  const { plan, results } = sample;
  const failing = [...sample.failing];
  const runs = results.size;
  if (runs === 0) throw new UserError('the time ended before a variation of the plan was measured', 'raise --for');
  if (runs < runsMax && !isEnough(failing.length))
    runner.say?.(`the time ended after ${runs} of them; raise --for to measure all`);
  const failures = failing.length === 0 ? [short] : failing.map((number) => results.get(number)!);
  const fired = failures.map(firedIn);
  const trigger = [...fired[0]!].filter((name) => fired.every((each) => each.has(name)));
  // Failing runs end early. Only the run without faults has passed the sites of the last restart and its checks.
  const seen = sitesIn([systemOf(plan).firstRun ?? {}, failed, ...results.values()]);
  const sites = Object.keys(seen).length > 0 ? seen : undefined;
  const code = codeOf(plan, failures, [failed, ...results.values()]);
  const measurement: Measurement = {
    sought: withChecks(withCircumstance(sought, failures), failures),
    trigger,
    runs,
    failing,
    sites,
    ...(await usageOf(plan, runner, endsAtMs)),
    code,
    plan,
  };
  return { measurement, passed: passedIn(sample) };
}
