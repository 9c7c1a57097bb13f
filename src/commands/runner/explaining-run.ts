/** In a worker: the second run of a new failure, which also gives its explanation and its recording. */

import { setActiveConfig } from '../../campaign/active-config.ts';
import { needSystem } from '../../campaign/config.ts';
import { cut } from '../../campaign/reduce/shrink/cut.ts';
import { workerEntry } from '../../campaign/workers/pool.ts';
import { reportFurtherRun } from '../../campaign/workers/run-progress.ts';
import type { ExplainRequest, RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { RunOutcome } from '../../engine/run.ts';
import { addedSystems, register, systemOf } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { Variations } from '../../plan/variations.ts';
import { explainRun } from '../../report/explain/explain.ts';
import { faultsInSteps } from '../../report/explanation.ts';
import { type TracedRun, traceRun } from '../../report/recording/trace-of-run.ts';
import { runPlan } from '../../scenarios/run.ts';
import { engineWith } from './engine.ts';
import { type Explained, type ExplainedNow, explainTraced, traceAgain } from './explained.ts';
import { CUTTING_RUNS } from './handed-over.ts';
import { listingOf } from './same-listing.ts';
import { type SentShrunk, shrinkingRun } from './shrinking-run.ts';

/** It travels as JSON, so the recording is in base64. */
interface SentSteps extends Pick<Explained, 'detail'>, Pick<Explained['bundle'], 'account'> {
  readonly recording?: string | undefined;
}

export interface SentExplanation extends SentSteps {
  /** The run that was cut from this one. The checks of the explanation were then made on it. */
  readonly short?: (SentSteps & { readonly result: RunResult }) | undefined;
  /** The real time that the recorded run took, and that the cut and the checks of the explanation took. */
  readonly recordingMs: number;
  readonly checksMs: number;
}

const sent = ({ detail, bundle, recording }: ExplainedNow): SentSteps => ({
  detail,
  account: bundle.account,
  recording: recording && Buffer.from(recording).toString('base64'),
});

export async function explainingRun(
  plan: RunPlan,
  { traceHash, versions, shown, allowedMs, endsAtMs = Infinity, shrink }: ExplainRequest,
): Promise<Pick<RunOutcome, 'result' | 'calls'> & { readonly explained?: SentExplanation | SentShrunk }> {
  await needSystem(plan.system);
  register(...addedSystems().map((each) => (each.id === plan.system ? { ...each, ...shown } : each)));
  const file = process.env['FIREDRILL_CONFIG'];
  if (file !== undefined) setActiveConfig({ file, isFound: true });
  const startedMs = performance.now();
  const untilMs = startedMs + Math.min(allowedMs, endsAtMs - Date.now());
  const run: RunPlanFunction = (each, options) => {
    reportFurtherRun(each);
    return runPlan(each, options);
  };
  const engine = { ...engineWith(workerEntry(), versions), runPlan: async () => run };
  if (shrink !== undefined) return shrinkingRun(plan, { ...shrink, traceHash }, engine, untilMs);
  const traced = await traceAgain(plan, run);
  if (traced.result.traceHash !== traceHash) return traced.recorded;
  const endedMs = performance.now();
  const variations = new Variations(run);
  const cutEndsMs = Math.max(untilMs, endedMs + CUTTING_RUNS * (endedMs - startedMs));
  const isTooLate = (): boolean => performance.now() >= cutEndsMs;
  const cutRun = allowedMs === 0 ? undefined : await recordedCut(traced, variations.until(isTooLate));
  const short = cutRun && { ...sent(await explainTraced(cutRun, variations, engine, untilMs)), result: cutRun.result };
  const whole = sent(await explainTraced(traced, variations, engine, short === undefined ? untilMs : 0));
  const times = { recordingMs: endedMs - startedMs, checksMs: performance.now() - endedMs };
  return { ...traced.recorded, explained: { ...whole, short, ...times } };
}

/** The first cut usually has the failure, so each is recorded at once. Undefined if none has it. */
async function recordedCut({ result, recorded }: TracedRun, run: RunPlanFunction): Promise<TracedRun | undefined> {
  const { named, isSame } = await listingOf(result);
  let shortest: TracedRun | undefined;
  const trial = async (plan: RunPlan): Promise<RunResult | undefined> => {
    const tried = await traceRun(plan, run).catch(ignoreUserError);
    if (tried === undefined || !isSame(tried.result)) return undefined;
    shortest = tried;
    return tried.result;
  };
  const steps = explainRun(systemOf(result.plan.system), { ...recorded, result: named });
  await cut(named, trial, { named: faultsInSteps(steps), isOnlyForFailure: true });
  return shortest;
}
