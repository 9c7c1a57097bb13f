/** In a worker: the second run of a new failure, which also gives its explanation and its recording. */

import { setActiveConfig } from '../../campaign/active-config.ts';
import { needSystem } from '../../campaign/config.ts';
import { workerEntry } from '../../campaign/workers/pool.ts';
import { reportFurtherRun } from '../../campaign/workers/run-progress.ts';
import type { ExplainRequest, RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { RunOutcome } from '../../engine/run.ts';
import { addedSystems, register } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { runPlan } from '../../scenarios/run.ts';
import { engineWith } from './engine.ts';
import { type Explained, explainAgain } from './explained.ts';
import { type SentShrunk, shrinkingRun } from './shrinking-run.ts';

/** It travels as JSON, so the recording is in base64. */
export interface SentExplanation extends Pick<Explained, 'detail'>, Pick<Explained['bundle'], 'account'> {
  readonly recording?: string | undefined;
  /** The real time that the recorded run took, and that the checks of the explanation took. */
  readonly recordingMs: number;
  readonly checksMs: number;
}

export async function explainingRun(
  plan: RunPlan,
  { traceHash, versions, shown, allowedMs, endsAtMs = Infinity, shrink }: ExplainRequest,
): Promise<Pick<RunOutcome, 'result' | 'calls'> & { readonly explained?: SentExplanation | SentShrunk }> {
  await needSystem(plan.system);
  register(...addedSystems().map((each) => (each.id === plan.system ? { ...each, ...shown } : each)));
  const file = process.env['FIREDRILL_CONFIG'];
  if (file !== undefined) setActiveConfig({ file, isFound: true });
  let second: RunOutcome | undefined;
  let endedMs = 0;
  const startedMs = performance.now();
  const untilMs = startedMs + Math.min(allowedMs, endsAtMs - Date.now());
  const run: RunPlanFunction = async (each, options) => {
    reportFurtherRun(each);
    const outcome = await runPlan(each, options);
    // Only the checks of the explanation have a limit of time.
    if (options.mustStop === undefined) [second, endedMs] = [outcome, performance.now()];
    return outcome;
  };
  const engine = { ...engineWith(workerEntry(), versions), runPlan: async () => run };
  if (shrink !== undefined) return shrinkingRun(plan, { ...shrink, traceHash }, engine, untilMs);
  const explained = await explainAgain(plan, { traceHash, bundle: null }, engine, untilMs);
  if (explained === null) return second!;
  const recording = explained.recording && Buffer.from(explained.recording).toString('base64');
  const { detail, bundle } = explained;
  const times = { recordingMs: endedMs - startedMs, checksMs: performance.now() - endedMs };
  return { ...second!, explained: { detail, account: bundle.account, recording, ...times } };
}
