/** After the search: shrinks, records and explains the failures, in what is left of their share of the time. */

import { once } from 'node:events';
import { bundleOf } from '../../campaign/storage/bundles/bundle.ts';
import { keepKnownRuns } from '../../campaign/storage/bundles/known-runs.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { RunRow } from '../../campaign/storage/database/rows.ts';
import { TIMER_MS_MAX } from '../../campaign/time-limit.ts';
import { type CampaignEngine, runSingle, workersOf } from '../../campaign/workers/engine.ts';
import { announceWait } from '../../campaign/workers/run-progress.ts';
import type { ExplainRequest } from '../../campaign/workers/worker-protocol.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { countText } from '../../report/explain/words.ts';
import type { SentShrunk } from '../runner/explaining-run.ts';
import { EXPLAINING_MS_MIN } from '../runner/explaining-time.ts';
import { CUTTING_RUNS, type HandedOver, recordingIn, type Shrinkage, smallestRow } from '../runner/handed-over.ts';
import type { FuzzBundles } from './bundles.ts';

export interface HandOver {
  readonly store: CampaignStore;
  readonly id: number;
  readonly bundles: FuzzBundles;
  readonly versions: Versions;
  /** Workers of this machine. */
  readonly workers: CampaignEngine;
  readonly signal: AbortSignal;
  /** By `performance.now()`. */
  readonly untilMs: number;
  requestFor(row: RunRow, allowedMs: number): ExplainRequest;
}

/** The rest of a failure's time is for the work after its last run, which cannot be cut off. */
const SHARE_OF_RUNS = 0.9;
/** A run that is cut short already gains only if there is time to repeat it, to try a few plans, and to record the best. */
const RUNS_AFTER_CUT_MIN = 6;

/** A model's failures, races and a failed run without faults are only explained, and need no worker for that. */
export function needsHandOver({ planJson }: RunRow): boolean {
  const { system, trial, isBaseline } = JSON.parse(planJson) as RunPlan;
  return !isBuiltIn(system) && trial === undefined && !isBaseline;
}

/** The cheapest failures go first, and leave the time that they do not need to the others. */
export async function handOver(rows: readonly RunRow[], setting: HandOver): Promise<void> {
  const { store, id, workers, untilMs } = setting;
  const leftMs = (): number => untilMs - performance.now();
  const handedOf = ({ index }: RunRow) => store.explained<HandedOver>(id, index);
  const waiting = rows
    .filter((row) => needsHandOver(row) && handedOf(row)?.putOff === undefined)
    .map((row) => smallestRow(row, handedOf(row)))
    .filter((row) => (handedOf(row)?.shrunk ? RUNS_AFTER_CUT_MIN : 1) * row.wallMs < leftMs())
    .sort((one, other) => one.wallMs - other.wallMs);
  if (waiting.length === 0 || setting.signal.aborted) return;
  if (leftMs() > EXPLAINING_MS_MIN)
    announceWait(
      `shrinking and explaining ${countText(waiting.length, 'failure')} for at most ${Math.ceil(leftMs() / 1_000)} s`,
    );
  const late = new AbortController();
  const timer = setTimeout(() => late.abort(), Math.min(TIMER_MS_MAX, leftMs()));
  const signal = AbortSignal.any([setting.signal, late.signal]);
  const work = async (): Promise<void> => {
    for (let row = waiting.shift(); row !== undefined && !signal.aborted; row = waiting.shift()) {
      const fairMs = leftMs() / Math.ceil((waiting.length + 1) / workersOf(workers));
      // With less time for each, it is better to cut some of the failures short than none.
      const allowedMs = SHARE_OF_RUNS * Math.min(leftMs(), Math.max(fairMs, CUTTING_RUNS * row.wallMs));
      if (allowedMs > row.wallMs) await shrinkOne(row, allowedMs, { ...setting, signal });
    }
  };
  const working = Promise.all(Array.from({ length: workersOf(workers) }, work));
  await Promise.race([working, once(signal, 'abort')]).finally(() => clearTimeout(timer));
}

async function shrinkOne(row: RunRow, allowedMs: number, setting: HandOver): Promise<void> {
  const { store, id, bundles, versions, workers, signal } = setting;
  const job = { campaign: 'shrinking', firstIndex: row.index, explain: setting.requestFor(row, allowedMs) };
  const run = await runSingle(workers, JSON.parse(row.planJson), job).catch(ignoreUserError);
  if (run?.explained === undefined || signal.aborted) return;
  const { account, recording, knownRuns = [], ...sent } = run.explained as SentShrunk;
  const earlier = store.explained<HandedOver>(id, row.index);
  // An original with its steps tells a reader more than a smaller plan without them.
  if (sent.detail === undefined && (sent.shrunk === undefined || earlier !== undefined)) return;
  const shrunk = joined(earlier?.shrunk, sent.shrunk);
  const handed = { ...sent, shrunk, bundle: { ...bundleOf(run.result, versions), account } };
  store.setExplained(id, row.index, handed);
  const path = bundles.keep(handed, recordingIn({ recording }));
  if (path !== null) keepKnownRuns(path, run.result.plan, knownRuns);
}

function joined(first: Shrinkage | undefined, further: Shrinkage | undefined): Shrinkage | undefined {
  return first && further ? { ...further, before: first.before, runs: first.runs + further.runs } : (further ?? first);
}
