/** In a worker: investigates a new failure for `fuzz` or a gate. It is confirmed, cut short and recorded. */

import { isDeepStrictEqual } from 'node:util';
import { setActiveConfig } from '../../campaign/active-config.ts';
import { needSystem } from '../../campaign/config.ts';
import { type KnownRuns, Runner } from '../../campaign/reduce/runner.ts';
import { isCostly } from '../../campaign/workers/first-steps.ts';
import { workerEntry } from '../../campaign/workers/pool.ts';
import { reportFurtherRun } from '../../campaign/workers/run-progress.ts';
import type { ExplainRequest, PoolRun, RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { RunOutcome } from '../../engine/run.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { preparedFor } from '../../engine/systems/of-plan.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { runPlan } from '../../scenarios/selection/run-any.ts';
import { cutRun, investigate } from '../investigate/investigate.ts';
import { type Engine, engineWith } from './engine.ts';
import { type ExplainedNow, explainedOf, explainTraced, failedIn, traceAgain } from './explained.ts';
import type { HandedOver, SentSteps, Shrinkage } from './handed-over.ts';

/** It has the steps of the whole run, of a short one, or of both. */
export interface SentExplanation extends Partial<SentSteps> {
  /** The run that was cut from this one. The checks of the explanation were then made on it. */
  readonly short?: (SentSteps & { readonly result: RunResult; readonly shrunk: Shrinkage }) | undefined;
  /** The real time that the second run took, and that the cut and the checks of the explanation took. */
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
  { traceHash, versions, shown, allowedMs, endsAtMs = Infinity, cut, shrink, places }: ExplainRequest,
): Promise<
  Pick<RunOutcome, 'result' | 'calls'> &
    Pick<PoolRun, 'isOfShortPlan'> & { readonly explained?: SentExplanation | SentShrunk }
> {
  await needSystem(plan.system);
  Object.assign(await preparedFor(systemOf(plan), plan), shown);
  const file = process.env['FIREDRILL_CONFIG'];
  if (file !== undefined) setActiveConfig({ file, isFound: true });
  const untilMs = performance.now() + Math.min(allowedMs, endsAtMs - Date.now());
  const run: RunPlanFunction = (each, options) => {
    reportFurtherRun(each);
    return runPlan(each, options);
  };
  const engine = { ...engineWith(workerEntry(), versions, places), runPlan: async () => run };
  if (shrink !== undefined) return shrinkingRun(plan, { ...shrink, traceHash }, run, engine, untilMs);
  return confirmingRun(plan, { traceHash, cut }, run, engine, untilMs);
}

/**
 * Recording costs more than the run itself. So a costly failure is cut short first, and only its short run is recorded.
 * If that has gone like its trial run, it is the second run. Where no cut succeeds, the steps of the whole run may still
 * name the rounds that matter.
 */
async function confirmingRun(
  plan: RunPlan,
  { traceHash, cut }: Pick<ExplainRequest, 'traceHash' | 'cut'>,
  run: RunPlanFunction,
  engine: Engine,
  untilMs: number,
): Promise<RunOutcome & Pick<PoolRun, 'isOfShortPlan'> & { readonly explained?: SentExplanation }> {
  const runs = new Runner(run);
  const startedMs = performance.now();
  const first = cut && { ...cut.first, result: { ...cut.first.result, plan } };
  const unrecorded = first && isCostly(first.result) && { system: systemOf(plan), first, isWatched: true };
  const early = unrecorded ? await cutRun(unrecorded, { runs, untilMs: startedMs + cut!.forMs }) : undefined;
  const repeatedMs = performance.now();
  const whole = early ? undefined : await traceAgain(plan, run);
  // A plan that lacks only the faults which never began may give the very same run, and has then repeated it.
  const repeated = early?.recorded.result.traceHash === traceHash ? early.traced : whole;
  const standIn = early?.isRepeated ? early.recorded : undefined;
  const second = standIn ?? repeated?.recorded ?? (await run(plan, { recording: false }));
  if (!standIn && (second.result.traceHash !== traceHash || second.result.verdict !== 'failed')) return second;
  const recordingMs = performance.now() - repeatedMs;
  const budget = cut && { runs, untilMs: performance.now() + cut.forMs / (unrecorded ? 2 : 1) };
  const short = (budget && repeated && (await cutRun(failedIn(repeated), budget))) ?? early;
  const failed = { ...failedIn(short?.traced ?? whole!), cutFrom: (first ?? second).result };
  const { shown, result } = (await investigate(failed, 'none', { runs, untilMs, isMidway: true }))!;
  const steps = sent(await explainedOf(shown!, engine));
  const ofWhole = short ? whole && sent(await explainTraced(whole, runs, engine, 0)) : steps;
  const shortSteps = short && { ...steps, result, shrunk: shrinkage(first!.result, result, short.runs) };
  const checksMs = performance.now() - startedMs - recordingMs;
  return {
    ...second,
    ...(standIn ? { isOfShortPlan: true } : { result: { ...second.result, plan } }),
    explained: { ...ofWhole, short: shortSteps, recordingMs, checksMs },
  };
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
  const failed = { system: systemOf(plan), first, named: inSteps, isWatched: true };
  const budget = { runs: new Runner(run), untilMs, lastMs: untilMs, recordingMs };
  const investigated = isRepeated ? await investigate(failed, 'faults', budget) : null;
  if (investigated === null) return { result: first.result };
  const { result, runs, shown, putOff } = investigated;
  const isOriginal = result.traceHash === traceHash && isDeepStrictEqual(result.plan.faults, plan.faults);
  const shrunk = isOriginal ? undefined : shrinkage(first.result, result, runs - 1);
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

const shrinkage = (before: RunResult, after: RunResult, runs: number): Shrinkage => ({
  before: sizeOf(before),
  after: sizeOf(after),
  runs,
});
