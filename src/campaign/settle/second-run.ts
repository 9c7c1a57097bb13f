import { isExpected } from '../../plan/expected.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { planText } from '../../plan/read.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import { narrowSignatureOf } from '../known-failures/failure-key.ts';
import { Symptoms, symptomOf } from '../known-failures/symptoms.ts';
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
  private readonly symptoms = new Symptoms();

  /**
   * `first`: no earlier run is known to have its failure. `sample`: chosen by its index, so that the choice depends
   * on no worker. A run that was lost was already tried twice. A doubt must not wait, because an interrupt would drop it.
   */
  reasonFor(index: number, result: RunResult, isAccepted = false): 'first' | 'sample' | undefined {
    if (result.verdict === 'inconclusive' && result.reason !== 'vacuous') return undefined;
    if (result.verdict !== 'failed') return isSampled(index, ONE_IN) ? 'sample' : undefined;
    // Reports list one failure for each of these. The lines around a message, and what else has failed, vary for one bug.
    const group = `${result.plan.scenario} ${isExpected(result)} ${isAccepted} ${narrowSignatureOf(result)}`;
    const identity = `${group} ${this.symptoms.numberOf(group, symptomOf(result))}`;
    if (index >= (this.firsts.get(identity) ?? Infinity))
      return isSampled(index, FAILURES_ONE_IN) ? 'sample' : undefined;
    this.firsts.set(identity, index);
    return 'first';
  }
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

/** A short plan has been compared with its own first run already. */
export const differsFrom = (first: RunResult, second: PoolRun): boolean =>
  !second.isOfShortPlan && !sameOutcome(first, second.result);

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
