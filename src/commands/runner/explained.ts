import { Runner } from '../../campaign/reduce/runner.ts';
import { type BundleContent, bundleOf, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import { announceWait } from '../../campaign/workers/run-progress.ts';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { progressTitle } from '../../plan/run-name.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { unlessUserError } from '../../plan/user-error.ts';
import type { Account } from '../../report/account.ts';
import type { Odds } from '../../report/explanation.ts';
import type { ReportDetail, ReportRun } from '../../report/model.ts';
import { recordingOf } from '../../report/recording/save.ts';
import { savedOdds } from '../../report/recording/saved-odds.ts';
import { isRecorded, type TracedRun, traceRun } from '../../report/recording/trace-of-run.ts';
import { outputOf } from '../../system/explain/output.ts';
import { investigate } from '../investigate/investigate.ts';
import type { FailedPlan, Shown } from '../investigate/investigation.ts';
import { detailOf } from './detail.ts';
import type { Engine } from './engine.ts';
import { explainingMs } from './explaining-time.ts';

/** All that reports show of a failure. A campaign stores this, so that they need no run. */
export interface Explained {
  readonly detail: Omit<ReportDetail, 'run'>;
  readonly bundle: BundleContent;
}

/** The recording of Linux programs goes beside their bundle, and not into the database. */
export interface ExplainedNow extends Explained {
  readonly recording?: Uint8Array | undefined;
}

/** When the further runs of explanations end, after a command has searched for so long. */
export const checksEndMs = (searchedMs: number): number => performance.now() + explainingMs(searchedMs);

/** The recording of a failed run that was watched; undefined for any other. */
export async function recordingFor(
  traced: TracedRun | undefined,
  account: Account | undefined,
  engine: Engine,
): Promise<Uint8Array | undefined> {
  if (traced?.watched === undefined || account === undefined) return undefined;
  const { plan } = traced.result;
  const output = outputOf(systemOf(plan), traced.recorded);
  const entries = plan.variant === 'swarm' ? [] : (await engine.source()).list();
  const entry = entries.find(({ id }) => id === plan.scenario);
  const scenario = entry && { entry, page: (await engine.pages?.())?.page(entry.id) ?? null };
  return recordingOf(traced, { account, output, scenario });
}

/** Makes a failed run again with its trace. Null if it then differs. No further run begins after `untilMs`. */
export async function explainAgain(
  plan: RunPlan,
  { traceHash, bundle }: Pick<ReportRun, 'traceHash' | 'bundle'>,
  engine: Engine,
  untilMs: number,
): Promise<ExplainedNow | null> {
  const runPlan = await engine.runPlan();
  const traced = await traceAgain(plan, runPlan);
  if (traced.result.traceHash !== traceHash) return null;
  return explainTraced(traced, new Runner(runPlan), engine, untilMs, savedOdds(bundle, traceHash));
}

export function traceAgain(plan: RunPlan, runPlan: RunPlanFunction): Promise<TracedRun> {
  if (isRecorded(plan)) announceWait(`running ${progressTitle(plan)} again, to record and explain its failure`);
  return traceRun(plan, runPlan);
}

export async function explainTraced(
  traced: TracedRun,
  runs: Runner,
  engine: Engine,
  untilMs: number,
  odds?: Odds,
): Promise<ExplainedNow> {
  const isFailed = traced.result.verdict === 'failed';
  const investigated = isFailed ? await investigate({ ...failedIn(traced), odds }, 'none', { runs, untilMs }) : null;
  return explainedOf(investigated?.shown ?? { traced }, engine);
}

export const failedIn = (traced: TracedRun): FailedPlan => ({
  system: systemOf(traced.result.plan),
  first: traced.recorded,
  recording: { recorded: traced.recorded, traced },
  isWatched: true,
});

/** For a run that was watched. */
export async function explainedOf(
  { traced, explanation, account }: Partial<Shown>,
  engine: Engine,
): Promise<ExplainedNow> {
  return {
    detail: maskedData(detailOf(traced!, explanation ?? null)),
    bundle: { ...bundleOf(traced!.result, engine.versions), account },
    recording: await recordingFor(traced, account, engine),
  };
}

/** The same for a run whose bundle has been written already, and now gets its account and its recording. */
export async function explainBundled(...args: Parameters<typeof explainAgain>): Promise<Explained | null> {
  const [, { bundle }] = args;
  const explained = await explainAgain(...args);
  // If this fails, the bundle without its account is still there.
  if (explained !== null && bundle !== null)
    unlessUserError(() => writeBundle(bundle, explained.bundle, explained.recording), undefined);
  return explained;
}
