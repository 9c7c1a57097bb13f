import { findSystem } from '../../engine/systems/known.ts';
import { isExpected } from '../../plan/expected.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { planText } from '../../plan/read.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import { failuresOf, keyText, narrowSignatureOf } from '../known-failures/waivers.ts';
import type { ExplainRequest, PoolRun } from '../workers/worker-protocol.ts';

/** One plan in so many is run twice (R28: 2 %). */
const ONE_IN = 50;
/** The same for the later runs of a known failure. A run that does not repeat is more likely among failures. */
const FAILURES_ONE_IN = 10;
/** 2^32 divided by the golden ratio: multiples of it are spread evenly over 32 bits (Knuth, TAOCP 3, 6.4). */
const GOLDEN = 0x9e37_79b1;

/** Chooses the runs that are made a second time before they count (R28). */
export class SecondRuns {
  /** For each failure, the lowest index at which it has been seen. */
  private readonly firsts = new Map<string, number>();

  /**
   * `first`: no earlier run is known to have one of its failures. `sample`: chosen by its index, so that the choice depends
   * on no worker. A run that was lost was already tried twice.
   */
  reasonFor(index: number, result: RunResult): 'first' | 'sample' | undefined {
    if (isLost(result)) return undefined;
    if (result.verdict !== 'failed') return isSampled(index, ONE_IN) ? 'sample' : undefined;
    const news = identitiesOf(result).filter((identity) => index < (this.firsts.get(identity) ?? Infinity));
    for (const identity of news) this.firsts.set(identity, index);
    if (news.length > 0) return 'first';
    return isSampled(index, FAILURES_ONE_IN) ? 'sample' : undefined;
  }
}

/** Reports group failures by signature, and waivers by a key that may be narrower or wider. */
function identitiesOf(result: RunResult): string[] {
  const system = findSystem(result.plan.system);
  const keys = system === undefined ? [] : failuresOf(system, result).map(({ key }) => keyText(key));
  return [narrowSignatureOf(result), ...keys].map((each) => `${result.plan.scenario} ${isExpected(result)} ${each}`);
}

function isSampled(index: number, oneIn: number): boolean {
  return Math.imul(index, GOLDEN) >>> 0 < Math.floor(2 ** 32 / oneIn);
}

/** The plan as a bundle would keep it: read back from its text, in which keys are sorted. */
export function serialisedPlan(plan: RunPlan): RunPlan {
  return JSON.parse(planText(plan)) as RunPlan;
}

/** What two runs of one plan must have in common. */
export function sameOutcome(first: RunResult, second: RunResult): boolean {
  return (
    first.traceHash === second.traceHash &&
    first.events === second.events &&
    first.verdict === second.verdict &&
    first.reason === second.reason &&
    first.property === second.property
  );
}

/** Repeats a run. With `explain`, it also records and explains the failure. */
export async function secondRun(
  first: RunResult,
  explain: ExplainRequest | undefined,
  run: (plan: RunPlan, explain?: ExplainRequest) => Promise<PoolRun>,
): Promise<PoolRun> {
  const plan = serialisedPlan(first.plan);
  const second = await run(plan, explain);
  // A recorded run needs more memory, and its loss must not cost the failure.
  return explain !== undefined && isLost(second.result) ? run(plan) : second;
}
