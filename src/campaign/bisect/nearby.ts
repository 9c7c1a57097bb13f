/** On another binary a plan is another run. So each commit gets a short search among plans like the one that failed. */
import type { RunPlan, Trigger } from '../../plan/plan.ts';
import type { Finding, RunResult } from '../../plan/result.ts';
import { stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import { failureSignature } from '../signature.ts';

/** A commit counts as good when a bad one would pass so many runs with at most this probability. */
const MISS_CHANCE_WANTED = 0.01;
/** The failure may be rarer at an earlier commit than at the one where its rate was measured. */
const PASSES_MIN = 10;
const SHIFTS_US = [MS, 10 * MS, 100 * MS];

export interface Sought {
  readonly property: string;
  /** Absent where the bundle does not record one. */
  readonly signature?: string | undefined;
}

/** What the plans have done at one commit. The other runs were inconclusive, or failed in another way. */
export interface Sample {
  readonly runs: number;
  readonly passed: number;
  /** The numbers of the plans that had the failure. The bundle's own plan has the number 0. */
  readonly failing: readonly number[];
  readonly signature?: string | undefined;
}

/** The same faults a little later. Every second plan also has another seed, and so other operations and schedules. */
function nearbyPlan(plan: RunPlan, number: number): RunPlan {
  if (number === 0) return plan;
  const draw = stream(plan.seed, `nearby plan ${number}`);
  const shiftUs = draw.int(1, draw.pick(SHIFTS_US));
  const moved = (trigger: Trigger): Trigger =>
    trigger.kind === 'at' ? { ...trigger, atUs: trigger.atUs + shiftUs } : trigger;
  const keepsSeed = number % 2 === 1 && plan.faults.some(({ trigger }) => trigger.kind === 'at');
  return {
    ...plan,
    seed: keepsSeed ? plan.seed : (plan.seed + number) >>> 0,
    faults: plan.faults.map((fault) => ({ ...fault, trigger: moved(fault.trigger) })),
    faultPhaseUs: plan.faultPhaseUs + shiftUs,
  };
}

/** Lines move, and the worktree is another folder. One lost write can show as several of a workload's anomalies. */
function isSought({ property, site }: Finding, sought: Sought): boolean {
  if (property !== sought.property) return false;
  if (sought.signature === undefined || property === 'INV-WORKLOAD') return true;
  const withoutLines = (text: string): string => text.replace(/\S*\/(?=\S+:\d)|:\d+/g, '').trim();
  return withoutLines(failureSignature(property, site)) === withoutLines(sought.signature);
}

/**
 * The probability of `passes` runs without the failure, at a commit where it is as frequent as in `bad`. This is Laplace's
 * rule of succession. The bundle's own plan was chosen because it fails, so it says nothing about the rate.
 */
export function missChance(bad: Sample, passes: number): number {
  const runs = bad.runs - 1;
  const misses = runs - bad.failing.filter((number) => number > 0).length;
  let chance = 1;
  for (let done = 0; done < passes; done++) chance *= (misses + 1 + done) / (runs + 2 + done);
  return chance;
}

/** The bad revision runs all plans, to measure the rate. Other commits get its sample, and stop when their answer is clear. */
export async function sampleCommit(
  plan: RunPlan,
  { property, signature, runsMax }: Sought & { readonly runsMax: number },
  bad: Sample | undefined,
  run: (plan: RunPlan) => Promise<RunResult>,
): Promise<Sample> {
  const sample = { runs: 0, passed: 0, failing: [] as number[], signature: bad?.signature ?? signature };
  for (const number of new Set([...(bad?.failing ?? []), ...Array(runsMax).keys()])) {
    const { verdict, findings } = await run(nearbyPlan(plan, number));
    const found = findings.find((finding) => isSought(finding, { property, signature: sample.signature }));
    sample.runs++;
    if (verdict === 'passed') sample.passed++;
    if (verdict === 'failed' && found !== undefined) {
      sample.failing.push(number);
      sample.signature ??= failureSignature(property, found.site);
    }
    if (bad === undefined) continue;
    const isGood = sample.passed >= PASSES_MIN && missChance(bad, sample.passed) <= MISS_CHANCE_WANTED;
    if (isGood || sample.failing.length > 0) break;
  }
  return sample;
}
