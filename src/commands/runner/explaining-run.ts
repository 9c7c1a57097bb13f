/** In a worker: investigates a new failure for `fuzz` or a gate. Its second run is the one that is recorded. */

import { isDeepStrictEqual } from 'node:util';
import { setActiveConfig } from '../../campaign/active-config.ts';
import { needSystem } from '../../campaign/config.ts';
import { type KnownRuns, Runner } from '../../campaign/reduce/runner.ts';
import { workerEntry } from '../../campaign/workers/pool.ts';
import { reportFurtherRun } from '../../campaign/workers/run-progress.ts';
import type { ExplainRequest, RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { RunOutcome } from '../../engine/run.ts';
import { addedSystems, register, systemOf } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { runPlan } from '../../scenarios/selection/run-any.ts';
import { investigate } from '../investigate/investigate.ts';
import { type Engine, engineWith } from './engine.ts';
import { type Explained, type ExplainedNow, explainedOf, explainTraced, failedIn, traceAgain } from './explained.ts';
import { CUTTING_RUNS, type HandedOver, type Shrinkage } from './handed-over.ts';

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

export interface SentShrunk extends Omit<HandedOver, 'bundle'>, Partial<Omit<SentSteps, 'detail'>> {
  readonly knownRuns?: KnownRuns;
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
  if (shrink !== undefined) return shrinkingRun(plan, { ...shrink, traceHash }, run, engine, untilMs);
  const traced = await traceAgain(plan, run);
  if (traced.result.traceHash !== traceHash || traced.result.verdict !== 'failed') return traced.recorded;
  const endedMs = performance.now();
  const runs = new Runner(run);
  const lastMs = Math.max(untilMs, endedMs + CUTTING_RUNS * (endedMs - startedMs));
  const depth = allowedMs === 0 ? 'none' : 'cut';
  const { shown: smallest = { traced }, result } = (await investigate(failedIn(traced), depth, {
    runs,
    untilMs,
    lastMs,
    isMidway: true,
  }))!;
  const steps = sent(await explainedOf(smallest, engine));
  const isCut = smallest.traced !== traced;
  const whole = isCut ? sent(await explainTraced(traced, runs, engine, 0)) : steps;
  const times = { recordingMs: endedMs - startedMs, checksMs: performance.now() - endedMs };
  return { ...traced.recorded, explained: { ...whole, short: isCut ? { ...steps, result } : undefined, ...times } };
}

/** The result is that of the smallest plan. Nothing is explained if the plan's own run was cut off, or has differed. */
async function shrinkingRun(
  plan: RunPlan,
  { first: given, inSteps, recordingMs, traceHash }: NonNullable<ExplainRequest['shrink']> & { traceHash: string },
  run: RunPlanFunction,
  engine: Engine,
  untilMs: number,
): Promise<{ readonly result: RunResult; readonly explained?: SentShrunk }> {
  const first = given ?? (await run(plan, { recording: false, mustStop: () => performance.now() >= untilMs }));
  const isRepeated = first.result.traceHash === traceHash && first.result.verdict === 'failed';
  const failed = { system: systemOf(plan.system), first, named: inSteps, isWatched: true };
  const budget = { runs: new Runner(run), untilMs, lastMs: untilMs, recordingMs };
  const investigated = isRepeated ? await investigate(failed, 'faults', budget) : null;
  if (investigated === null) return { result: first.result };
  const { result, runs, shown, putOff } = investigated;
  const isOriginal = result.traceHash === traceHash && isDeepStrictEqual(result.plan.faults, plan.faults);
  const shrunk = isOriginal ? undefined : { before: sizeOf(first.result), after: sizeOf(result), runs: runs - 1 };
  return {
    result,
    explained: {
      ...(shown && sent(await explainedOf(shown, engine))),
      shrunk,
      putOff,
      knownRuns: budget.runs.knownRuns,
    },
  };
}

const sizeOf = ({ plan, events, virtualUs }: RunResult): Shrinkage['after'] => ({
  faults: plan.faults.length,
  events,
  virtualUs,
});
