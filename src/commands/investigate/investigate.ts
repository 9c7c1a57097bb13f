/** The one way from a failed run to its explanation: reduce it, record the smallest run, and test its causes. */

import { type Attempt, attemptIn } from '../../campaign/reduce/shrink/search.ts';
import { sameOutcome } from '../../campaign/settle/second-run.ts';
import { beginsAlike } from '../../campaign/storage/bundles/divergence.ts';
import { during } from '../../campaign/workers/tasks.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { mainFinding } from '../../plan/same-failure.ts';
import { type Depth, TRIAL_WAIT_US } from '../../plan/shrinking.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { accountOf } from '../../replicated/explain/listings/account.ts';
import { showFirstSteps } from '../../report/explain/first-steps.ts';
import { checkCauses, uncheckedNote } from './causes/checks.ts';
import { Inquiry } from './inquiry.ts';
import type {
  Budget,
  Cut,
  FailedPlan,
  FurtherWork,
  Investigation,
  Recording,
  Reduced,
  Shown,
} from './investigation.ts';
import { REDUCTIONS } from './reduce.ts';
import { listingOf, namedAfterOpenFailure } from './same-listing.ts';

/** The result of these depths takes the place of the original in the lists of a campaign or a gate. */
const LISTED: readonly Depth[] = ['cut', 'faults'];

/** Null if the run does not fail again. */
export async function investigate(failed: FailedPlan, depth: Depth, budget: Budget): Promise<Investigation | null> {
  const { result: first } = failed.first;
  const listing = LISTED.includes(depth) ? await listingOf(first) : undefined;
  const named = failed.finding ? first : (listing?.named ?? (await namedAfterOpenFailure(first)));
  const inquiry = new Inquiry(failed, budget, named, listing);
  budget.runs.keep(first.plan, first);
  const { records = [] } = failed.first;
  if (records.length > 0 && (budget.isMidway || budget.untilMs > performance.now()))
    showFirstSteps(failed.system, { result: named, records }, inquiry.finding, budget.untilMs, failed.cutFrom);
  // A hasty result is lost unless there is time to record it.
  const hasRoom = budget.untilMs - performance.now() > 2 * (budget.recordingMs ?? 0);
  const waitUs = failed.system.hasWorkload && hasRoom ? TRIAL_WAIT_US : undefined;
  return during('explaining a failure', { untilMs: budget.untilMs }, () => concluded(inquiry, depth, waitUs));
}

/** The plans with the fewest faults, for a caller that runs them itself. It explains nothing, and the last plan has failed. */
export async function smallestPlans(failed: FailedPlan, budget: Budget): Promise<Reduced['plans']> {
  const { result } = failed.first;
  budget.runs.keep(result.plan, result);
  const reduce = () => REDUCTIONS.faults(new Inquiry(failed, budget, result, undefined));
  return (await during('looking for the fewest faults', { untilMs: budget.untilMs }, reduce))?.plans ?? [];
}

/** The first two stages of the depth `cut`, for a caller that has more to do before the third. Undefined if no smaller plan has the failure. */
export async function cutRun(failed: FailedPlan, budget: Budget): Promise<Cut | undefined> {
  const { result } = failed.first;
  const listing = await listingOf(result);
  const inquiry = new Inquiry(failed, budget, listing.named, listing);
  // A caller who has the recording already has tried the hasty runs before it.
  const reduce = () => REDUCTIONS.cut(inquiry, failed.recording === undefined ? TRIAL_WAIT_US : undefined);
  const { plans, search } = (await during('cutting a failure short', { untilMs: budget.untilMs }, reduce))!;
  if (search === undefined) return undefined;
  const isSmaller = ({ faults }: RunPlan): boolean => faults.length < result.plan.faults.length;
  const recording = await firstAlike(plans.filter(isSmaller), inquiry);
  if (recording === undefined) return undefined;
  const isRepeated = search.minimal.result.traceHash !== result.traceHash && repeats(search.minimal, recording);
  return { ...recording, runs: search.runs - 1, isRepeated };
}

/** A hasty run has ended in its stall, so it is compared as far as it has come. */
function repeats({ result: trial, isHasty }: Attempt, { recorded: { result } }: Recording): boolean {
  return isHasty ? beginsAlike(trial.traceCheckpoints, result.traceCheckpoints) : sameOutcome(trial, result);
}

async function concluded(inquiry: Inquiry, depth: Depth, waitUs?: number): Promise<Investigation | null> {
  const reduced = await REDUCTIONS[depth](inquiry, waitUs);
  if (reduced === null) return null;
  const { result, search, runs = search?.runs ?? 1 } = reduced;
  const putOff: FurtherWork[] = search === undefined || search.ended === 'done' ? [] : ['shrinking'];
  const recording = reduced.recording ?? (await recordSmallest(reduced, inquiry));
  const isHasty = search?.minimal.isHasty === true;
  // A slow recovery looks like a failure to a hasty run. Only the recorded run, which waits for the whole time, confirms it.
  if (isHasty && !(recording && inquiry.isSame(recording.recorded.result))) return concluded(inquiry, depth);
  if (recording === undefined)
    return { result, runs, search, shown: undefined, putOff: [...putOff, 'recording', 'checks'] };
  const { traceHash } = recording.recorded.result;
  if (search === undefined ? traceHash !== result.traceHash : !inquiry.isSame(recording.recorded.result)) return null;
  const shown = await explained(recording, inquiry, depth, reduced);
  const { recorded } = shown;
  const isReplaced = search !== undefined && recorded.result.plan.faults.length < search.minimal.plan.faults.length;
  const smaller = (isReplaced || isHasty) && attemptIn(recorded, recorded.result.plan, search.failure);
  return {
    result: recorded.result,
    runs,
    search: smaller ? { ...search, minimal: smaller, ...(isReplaced && { neighbours: [] }) } : search,
    shown,
    putOff: inquiry.tester.isCutShort ? [...putOff, 'checks'] : putOff,
  };
}

async function firstAlike(plans: readonly RunPlan[], inquiry: Inquiry): Promise<Recording | undefined> {
  for (const plan of plans) {
    const recording = await inquiry.record(plan).catch(ignoreUserError);
    if (recording !== undefined && inquiry.isSame(recording.recorded.result)) return recording;
  }
  return undefined;
}

/** Undefined if the time ends first. */
async function recordSmallest({ plans }: Reduced, inquiry: Inquiry): Promise<Recording | undefined> {
  const smaller = await firstAlike(plans.slice(0, -1), inquiry);
  if (smaller !== undefined) return smaller;
  return inquiry.record(plans.at(-1)!).catch((error: unknown) => {
    if (inquiry.recorder.isCutShort) return undefined;
    throw error;
  });
}

async function explained(recording: Recording, inquiry: Inquiry, depth: Depth, { search }: Reduced): Promise<Shown> {
  const { system, odds, finding: given } = inquiry.failed;
  const { recorded } = recording;
  const result = given ? recorded.result : await namedAfterOpenFailure(recorded.result);
  const isShrunk = search !== undefined;
  const isFirst = !isShrunk && result.traceHash === inquiry.result.traceHash;
  const finding = isFirst ? inquiry.finding : (inquiry.findingIn(result) ?? mainFinding(system, result)!);
  const checked = await checkCauses(system, { ...recorded, result }, finding, inquiry.testRun(isShrunk), {
    odds,
    testsFaults: inquiry.budget.runsMax !== 0,
    isMinimal: !LISTED.includes(depth) && search?.ended === 'done',
    mayShow: (smaller) => isShrunk && inquiry.isSame(smaller),
  });
  const shown = (checked.smaller && inquiry.recordingOf(checked.smaller)) ?? recording;
  const notes = [...checked.explanation.notes, ...(inquiry.tester.isCutShort ? [uncheckedNote(result.plan)] : [])];
  const explanation = { ...checked.explanation, notes };
  return { ...shown, finding: checked.finding, explanation, account: accountOf(system, shown.recorded, explanation) };
}
