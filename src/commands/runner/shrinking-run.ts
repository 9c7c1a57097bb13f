/** In a worker: shrinks a confirmed failure, records the result, and explains it with the runs that shrinking has made. */
import { isDeepStrictEqual } from 'node:util';
import { shrinkFaults } from '../../campaign/reduce/shrink/faults-only.ts';
import { begunFaults } from '../../campaign/reduce/shrink/last-faults.ts';
import { type Attempt, attemptIn, Search, type SearchRules } from '../../campaign/reduce/shrink/search.ts';
import { costOf } from '../../campaign/search/cost.ts';
import type { ExplainRequest } from '../../campaign/workers/worker-protocol.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { failureAt } from '../../plan/same-failure.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { type TracedRun, traceRun } from '../../report/recording/trace-of-run.ts';
import type { Engine } from './engine.ts';
import { explainTraced } from './explained.ts';
import { type FurtherWork, type HandedOver, isShrinkable, SHRINKING_RUNS_MAX, type Shrinkage } from './handed-over.ts';
import { listingOf } from './same-listing.ts';

/** It travels as JSON, so the recording is in base64. */
export interface SentShrunk extends Omit<HandedOver, 'bundle'> {
  readonly account?: unknown;
  readonly recording?: string | undefined;
}

type Request = NonNullable<ExplainRequest['shrink']> & Pick<ExplainRequest, 'traceHash'>;

/** The result is that of the smallest plan. Nothing is explained if the plan's own run was cut off, or has differed. */
export async function shrinkingRun(
  plan: RunPlan,
  { first, inSteps, recordingMs, traceHash }: Request,
  engine: Engine,
  untilMs: number,
): Promise<{ readonly result: RunResult; readonly explained?: SentShrunk }> {
  const runPlan = await engine.runPlan();
  const isOver = (): boolean => performance.now() >= untilMs;
  const whole = first ?? (await runPlan(plan, { recording: false, mustStop: isOver }));
  if (whole.result.traceHash !== traceHash || whole.result.verdict !== 'failed') return { result: whole.result };
  const { named, isSame } = await listingOf(whole.result);
  const failure = failureAt(named.findings.find(({ property }) => property === named.property)!);
  const original = attemptIn({ ...whole, records: [] }, plan, failure)!;
  const rules = {
    ...rulesUntil(untilMs, original, recordingMs / Math.max(1, costOf(named))),
    keeps: ({ result }: Attempt) => isSame(result),
  };
  const search = new Search(original, failure, runPlan, rules, 0);
  if (isShrinkable(plan)) await shrinkFaults(search, inSteps);
  const putOff: FurtherWork[] = isShrinkable(plan) && search.over !== '' ? ['shrinking'] : [];
  const traced = await recordSmallest(search, isSame, isOver);
  const explained = traced && (await explainTraced(traced, search.variations, engine, untilMs));
  if (explained === undefined) putOff.push('recording');
  if (explained === undefined || isOver()) putOff.push('checks');
  const result = traced?.result ?? { ...search.best.result, plan: { ...search.best.result.plan, limits: plan.limits } };
  const sizes = { before: sizeOf(named), after: sizeOf(result), runs: search.runs - 1 };
  const isOriginal = result.traceHash === traceHash && isDeepStrictEqual(result.plan.faults, plan.faults);
  const shrunk = isOriginal ? undefined : sizes;
  const recording = explained?.recording && Buffer.from(explained.recording).toString('base64');
  return {
    result,
    explained: { detail: explained?.detail, account: explained?.bundle.account, recording, shrunk, putOff },
  };
}

const sizeOf = ({ plan, events, virtualUs }: RunResult): Shrinkage['after'] => ({
  faults: plan.faults.length,
  events,
  virtualUs,
});

/** Shrinking leaves the time that the recording of its best plan may need. The original has its recording already. */
function rulesUntil(untilMs: number, original: Attempt, msPerCost: number): SearchRules {
  // The search asks at every event.
  const costs = new WeakMap<Attempt, number>();
  const costOfBest = (best: Attempt): number => costs.get(best) ?? costs.set(best, costOf(best.result)).get(best)!;
  const allowedMs = untilMs - performance.now();
  return {
    runsMax: SHRINKING_RUNS_MAX + 1,
    wallMs: untilMs,
    nowMs: () => performance.now(),
    cancelled: () => false,
    breathe: async () => {},
    runsToEnd: true,
    reservedMs(best) {
      const recordingMs = msPerCost * costOfBest(best);
      // A plan that is too costly to record can only gain by shrinking.
      return best === original || recordingMs > allowedMs ? 0 : recordingMs;
    },
  };
}

/** This run also shows whether the faults that never began can go. They seldom matter, but a run may wait for one. */
async function recordSmallest(
  { best, variations }: Search,
  isSame: (result: RunResult) => boolean,
  isOver: () => boolean,
): Promise<TracedRun | undefined> {
  const faults = isShrinkable(best.plan) ? begunFaults(best) : best.plan.faults;
  const pruned = faults.length < best.plan.faults.length ? [{ ...best.plan, faults }] : [];
  for (const plan of [...pruned, best.plan]) {
    const traced = await traceRun(plan, variations.until(isOver)).catch(ignoreUserError);
    if (traced !== undefined && isSame(traced.result)) return traced;
  }
  return undefined;
}
