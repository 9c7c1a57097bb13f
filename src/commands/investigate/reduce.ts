/** Makes a failed run smaller, as far as each depth goes. Null stands for a plan that no longer fails. */
import { cutBig } from '../../campaign/reduce/shrink/big-cuts.ts';
import { shrinkFaults } from '../../campaign/reduce/shrink/faults-only.ts';
import { begunFaults } from '../../campaign/reduce/shrink/last-faults.ts';
import { type Attempt, attemptIn, Search } from '../../campaign/reduce/shrink/search.ts';
import { shrink } from '../../campaign/reduce/shrink/shrink.ts';
import { costOf } from '../../campaign/search/cost.ts';
import { isCostly } from '../../campaign/workers/first-steps.ts';
import { systemOf } from '../../engine/systems/known.ts';
import { areOneStep, stepNameOf } from '../../plan/acts.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { failureAt } from '../../plan/same-failure.ts';
import { CUT_RUNS_MAX, type Depth, isShrinkable, SHRINKING_RUNS_MAX } from '../../plan/shrinking.ts';
import { explain } from '../../report/explain/explain.ts';
import { faultsInSteps } from '../../report/explanation.ts';
import type { Inquiry } from './inquiry.ts';
import type { Reduced } from './investigation.ts';

/** The rest of the time is for the tests of causes, which a built-in model does not get. */
const SHARE_BESIDE_CHECKS = 0.75;
/** A run that waits for its whole time costs up to so many times as much as a hasty one. */
const WHOLE_WAIT_FACTOR = 2;

/** With `waitUs`, trial runs wait only so long for a recovery. */
export const REDUCTIONS: Record<Depth, (inquiry: Inquiry, waitUs?: number) => Promise<Reduced | null>> = {
  none: async ({ failed }) => unchanged(failed),
  cut: cutShort,
  faults: (inquiry, waitUs) => searched(inquiry, waitUs, shrinkFaults, SHRINKING_RUNS_MAX),
  coarse: (inquiry, waitUs) => shrunk(inquiry, waitUs, true),
  whole: (inquiry, waitUs) => shrunk(inquiry, waitUs, false),
};

const unchanged = ({ first: { result }, recording }: Inquiry['failed']): Reduced => ({
  result,
  plans: [result.plan],
  recording,
});

function namedIn({ failed: { named, recording, system }, finding }: Inquiry): readonly string[] | undefined {
  return named ?? (recording && faultsInSteps(explain(system, recording.recorded, finding)));
}

/** Whether the depth `cut` applies. */
const canBeCut = (plan: RunPlan): boolean => isShrinkable(plan) && systemOf(plan).hasWorkload === true;

async function cutShort(inquiry: Inquiry, waitUs?: number): Promise<Reduced> {
  const { result } = inquiry.failed.first;
  if (!canBeCut(result.plan)) return unchanged(inquiry.failed);
  const reduced = await searched(inquiry, waitUs, cutBig, CUT_RUNS_MAX);
  const isCut = reduced.result.traceHash !== result.traceHash;
  // A cheap run gains too little by losing the faults that never began.
  if (isCut || (reduced.plans.length > 1 && isCostly(result))) return reduced;
  return { ...unchanged(inquiry.failed), runs: reduced.search!.runs };
}

/** The candidates run to their ends, so that the tests of causes need not repeat them. */
async function searched(
  inquiry: Inquiry,
  waitUs: number | undefined,
  passes: (search: Search, named?: readonly string[]) => Promise<void>,
  runsMax: number,
): Promise<Reduced> {
  const { failed, budget, finding } = inquiry;
  const { plan } = failed.first.result;
  const failure = failureAt(finding);
  const original = attemptIn({ ...failed.first, records: [] }, plan, failure)!;
  const rules = {
    untilMs: budget.untilMs,
    signal: budget.signal,
    waitUs,
    runsMax: Math.min(budget.runsMax ?? Infinity, runsMax) + 1,
    runsToEnd: true,
    keeps: ({ result }: Attempt) => inquiry.isSame(result),
    reservedMs: reserveFor(original, inquiry),
  };
  const search = new Search(original, failure, budget.runs, rules);
  if (isShrinkable(plan)) await passes(search, namedIn(inquiry));
  const { best, runner, over } = search;
  const { runs } = runner;
  // The recorded run also shows whether the faults that never began can go. They seldom matter, but a run may wait for one.
  const faults = isShrinkable(plan) ? begunFaults(best) : best.plan.faults;
  const ended = (isShrinkable(plan) && over) || 'done';
  return {
    result: { ...best.result, plan: { ...best.result.plan, limits: plan.limits } },
    plans: faults.length < best.plan.faults.length ? [{ ...best.plan, faults }, best.plan] : [best.plan],
    search: { failure, original: original.counts, minimal: best, runs, ended, materialised: true, neighbours: [] },
  };
}

/** The time that the recording of the best plan may need. The original has its recording already. */
function reserveFor(original: Attempt, { budget: { untilMs, recordingMs = 0 } }: Inquiry): (best: Attempt) => number {
  const allowedMs = untilMs - performance.now();
  const msPerCost = recordingMs / Math.max(1, costOf(original.result));
  return (best) => {
    const neededMs = msPerCost * costOf(best.result) * (best.isHasty ? WHOLE_WAIT_FACTOR : 1);
    // A plan that is too costly to record can only gain by shrinking.
    return best === original || neededMs > allowedMs ? 0 : neededMs;
  };
}

async function shrunk(inquiry: Inquiry, waitUs: number | undefined, isQuick: boolean): Promise<Reduced | null> {
  const { failed, budget, finding } = inquiry;
  const { system, first, enough } = failed;
  const { untilMs, recordingMs = 0, runsMax, signal, onPass, onRun } = budget;
  const step = stepNameOf(finding.args);
  const nowMs = performance.now();
  const share = system.digest === undefined ? 1 : SHARE_BESIDE_CHECKS;
  const search = await shrink(first.result.plan, inquiry.recorder, {
    runsMax,
    signal,
    waitUs,
    isQuick,
    onPass,
    onRun,
    untilMs: nowMs + share * (untilMs - nowMs - recordingMs),
    whole: { ...first, records: [] },
    failure: failureAt(finding),
    // Another bug may break the same rule in a smaller run.
    keeps: (attempt) => step.entered.length === 0 || areOneStep(step, stepNameOf(attempt.finding.args)),
    enough,
    named: namedIn(inquiry),
    hasSlowRuns: system.environment !== undefined,
  });
  if (search === null) return null;
  const { plan, result } = search.minimal;
  return { result: { ...result, plan }, plans: [plan], search };
}
