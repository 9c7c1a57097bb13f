/**
 * Answers whether a stored failure is fixed in the present build. `replay`, `corpus run`, the gate and `bisect` all ask
 * here.
 *
 * A plan repeats its run only on the same build. Any edit of a real program shifts its schedule, so the stored plan may
 * pass although the bug is still there. A retest therefore goes on with two sorts of runs:
 *   - Variations have the same faults with other seeds and times (variations.ts). measure.ts has counted how many of
 *     them fail on the build with the bug. That rate says how many must pass now (chance.ts).
 *   - The neighbourhood aims the faults at other passes and places, because the edit may have moved the dangerous call
 *     (neighbours.ts, with site-candidates.ts for crash points, added-hits.ts for new file calls, and
 *     code-candidates.ts for places in the code). rare-sites.ts leaves out the calls that are merely seldom made.
 *
 * The answer rests on the variations, on the places at which the failure's own step can be now, and on a few of the most
 * likely others. The rest of the neighbourhood is the wider search of `--nearby`, which follows that answer. It can turn a
 * pass into another answer by what its runs show, but not by the runs that it has no time for.
 *
 * These rules always hold:
 *   - One run with the failure is enough for `fails`. sought.ts recognises it, although lines and addresses have
 *     changed.
 *   - A variation counts as passed only if its trigger, the faults that the failure needs, has taken effect.
 *   - A doubt is never a pass. The answer is `unsure` after another failure that is not accepted, a run without a verdict
 *     whose faults came, or the end of the time (retest-tally.ts). It is also `unsure` if a needed place is untried, or
 *     if the measured rate makes a miss too likely.
 *   - An accepted failure gets the run behind it, as in a search. If that cannot show the stored failure either, the
 *     run counts as one that may have had it, also in the neighbourhood (hidden-nearby.ts).
 *   - Some run must have a count for the check that had failed (check-made.ts).
 *   - Without a measurement the runs can still pass, and the text then says that the rate is unknown.
 *   - Results are taken in the order of a single job (batches.ts). Several jobs may make further runs. Those count
 *     last, and are set aside only if nothing was in question in them.
 *
 * A command may keep the runs in which nothing was in question, so that `--resume` goes on from there (progress.ts).
 *
 * The quick form of a corpus entry is the exception. It makes only the variations, tries no neighbourhood, and
 * says that it is no full retest.
 *
 * Read experiments.ts next, which chooses each further run, and then the files above. docs/internals/retests.md has the
 * method as a whole.
 */

import { systemOf } from '../../../engine/systems/known.ts';
import { countText } from '../../../plan/count-text.ts';
import { isInQuestion } from '../../../plan/outcome.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { isLost, type RunResult } from '../../../plan/result.ts';
import { activeConfig } from '../../active-config.ts';
import { Accepted } from '../../known-failures/accepted.ts';
import type { AcceptedFailure } from '../../known-failures/failure-key.ts';
import { signatureOf } from '../../known-failures/signature.ts';
import { outcomeAlone, type Settled, settle } from '../../settle/settle.ts';
import { SPARED } from '../../settle/spared-runs.ts';
import { during } from '../../workers/tasks.ts';
import type { Execute } from '../runner.ts';
import { Batches } from './batches.ts';
import { MISS_CHANCE_MAX, missChance, rulesOutHidden } from './chance.ts';
import { CheckMade } from './check-made.ts';
import { type Counts, Experiments, type StoredFailure } from './experiments.ts';
import { hasWorkload } from './measure.ts';
import { costText, goingOnText, type KeptRuns, type Progress, type RetestRunner, shareText } from './progress.ts';
import { isHidden, RetestTally, standsAgainstPass, type Tallied } from './retest-tally.ts';
import { endOf, type Setting } from './setting.ts';
import { isSameSymptom, soughtFinding } from './sought.ts';

/** After one the answer cannot be a pass. The further runs may still show the stored failure itself. */
const IN_QUESTION_MAX = 5;
/** By this share the runs that a retest needs may differ from those that it has announced. */
const ESTIMATE_SLACK = 0.25;

export interface Retest extends Counts, Tallied {
  /** `unsure`: no run had the failure, but these runs do not rule it out. */
  readonly answer: 'fails' | 'passes' | 'not-reached' | 'unsure';
  /** The run that has the failure. The stored plan has the number 0. */
  readonly failure?: { readonly number: number; readonly result: RunResult; readonly isSame: boolean };
  readonly isOutOfTime?: boolean;
  /** Why this build does not make the check that had failed. */
  readonly whyCheckIsOff?: string;
  /** How far it had come when the time ended. */
  readonly progress?: Progress;
  /** How many results were those of an earlier retest of this build. */
  readonly keptRuns: number;
}

/** The built-in models and Node web services run a stored plan once. */
export function isRetested(plan: RunPlan): boolean {
  const isPlain = plan.trial === undefined && plan.expectedFailure === null && plan.mutant === null;
  return isPlain && (systemOf(plan).environment !== undefined || hasWorkload(plan));
}

/** Makes the runs behind an accepted failure of this one. */
function settleRun(
  result: RunResult,
  acceptedFailures: readonly AcceptedFailure[],
  { execute }: Setting,
  endsAtMs: number,
): Promise<Settled> {
  return settle(result.plan, {
    acceptedFailures,
    sparedName: `${SPARED}-${result.plan.seed}`,
    run: async (plan, isOwed) => ({ result: isOwed ? (await execute([plan], endsAtMs))[0]! : result, wallMs: 0 }),
    confirm: async () => null,
  });
}

/** What the stored plan's run has cost is the best guess for the others, until some of them are kept. */
function costOf(progress: Progress, kept: KeptRuns | undefined, width: number, ownMs: number, endsAtMs: number) {
  const times = kept?.wallTimesMs ?? [];
  const runMs = times.length === 0 ? ownMs : times.reduce((sum, ms) => sum + ms) / times.length;
  return costText(progress, kept?.unused ?? 0, { runMs, width, leftMs: endsAtMs - Date.now() });
}

/** Returns a function that says what the retest needs: at first, and then whenever its runs have changed that much. */
function teller({ say, width, ownMs }: RetestRunner, kept: KeptRuns | undefined, endsAtMs: number) {
  const beganMs = Date.now();
  let [told, runMs] = [0, ownMs];
  return (progress: Progress): void => {
    if (Math.abs(progress.needed - told) <= told * ESTIMATE_SLACK) return;
    const first = 'the stored run does not have the failure, so variations of it run';
    const why = told === 0 ? first : `${countText(progress.runs, 'run')} have shown the places to try`;
    say?.(`${why}: ${costOf(progress, kept, width, (runMs ??= Date.now() - beganMs), endsAtMs)}`);
    told = progress.needed;
  };
}

/** `own` is the result of the stored plan in this build, if it has run already. */
export function retest(stored: StoredFailure, given: RetestRunner, own?: RunResult): Promise<Retest> {
  const endsAtMs = endOf(given);
  const untilMs = performance.now() + endsAtMs - Date.now();
  return during('retesting a failure', { untilMs }, () => retestUntil(endsAtMs, stored, given, own));
}

async function retestUntil(
  endsAtMs: number,
  stored: StoredFailure,
  given: RetestRunner,
  own?: RunResult,
): Promise<Retest> {
  const acceptedFailures = given.acceptedFailures ?? (await Accepted.read(activeConfig()?.file)).inForce;
  const kept = given.keeping?.(stored.measured?.plan ?? stored.plan, acceptedFailures);
  const execute: Execute = (plans, atMs) => Promise.all(plans.map((plan) => kept!.resultOf(plan, atMs)));
  const runner = kept === undefined ? given : { ...given, execute };
  const sought = stored.measured?.sought ?? stored.sought;
  const hasFailure = (result: RunResult): boolean => soughtFinding(result, sought) !== undefined;
  const experiments = new Experiments(stored, runner);
  const tally = new RetestTally();
  const check = new CheckMade();
  const batches = new Batches(experiments, runner, endsAtMs, own);
  const progress = (): Progress => ({
    runs: experiments.counts.runs,
    needed: experiments.needed,
    canGoOn: Boolean(kept?.wallTimesMs.length),
  });
  const tell = teller(runner, kept, endsAtMs);
  runner.onProgress?.(progress());
  let failure: Retest['failure'];
  let mayRun = true;
  for (let run = await batches.next(mayRun); run !== undefined; run = await batches.next(mayRun)) {
    const { experiment, result, isExtra } = run;
    // Once the answer is known, the runs that are left can only add another failure to it.
    if (failure !== undefined && (hasFailure(result) || !isInQuestion(outcomeAlone(result, acceptedFailures))))
      continue;
    const settled = await settleRun(result, hasFailure(result) ? [] : acceptedFailures, runner, endsAtMs);
    const failed = settled.map(({ run }) => run.result).find(hasFailure);
    const mayHide = isHidden(settled);
    if (!isExtra) experiments.add(experiment, result, mayHide);
    else if (failed !== undefined || mayHide || standsAgainstPass(settled)) experiments.addExtra(experiment, mayHide);
    else continue;
    for (const each of settled) check.add(each.run.result);
    if (failed === undefined) tally.add(settled);
    else failure ??= { number: experiment.number, result: failed, isSame: isSameSymptom(failed, sought) };
    if (failed || isLost(result) || (stored.measured && tally.inQuestion >= IN_QUESTION_MAX)) mayRun = false;
    if (mayRun && !stored.quick && experiments.next(1).length > 0) tell(progress());
    if (failure === undefined) runner.onProgress?.(progress());
  }
  const counts = { ...experiments.counts, ...tally.result(), keptRuns: kept?.taken ?? 0 };
  if (failure !== undefined) return { ...counts, answer: 'fails', failure };
  // A slow machine must not make a pass of fewer runs.
  if (Date.now() >= endsAtMs && !counts.isWide)
    return { ...counts, answer: 'unsure', isOutOfTime: true, progress: progress() };
  const answer = answerOf(counts);
  // Runs that have ended otherwise may not have come to the check, and their own reason says more.
  const whyCheckIsOff = answer === 'unsure' ? '' : check.whyNot(sought);
  return whyCheckIsOff === '' ? { ...counts, answer } : { ...counts, answer: 'unsure', whyCheckIsOff };
}

function answerOf({
  passed,
  nearby,
  others,
  before,
  objections,
  hidden,
  ...left
}: Omit<Retest, 'answer'>): Retest['answer'] {
  if (objections.length > 0) return 'unsure';
  // Where most runs end in another failure, that one may hide the one that is sought.
  if (others.length > passed + nearby || !rulesOutHidden(before, passed, hidden)) return 'unsure';
  // The few runs of a quick form do not show that the trigger is gone.
  if (left.isQuick) return passed > 0 && missChance(before!, passed) <= MISS_CHANCE_MAX ? 'passes' : 'unsure';
  if (passed === 0) return 'not-reached';
  if (left.unchecked !== undefined || left.doubt !== undefined) return 'unsure';
  if (before === undefined) return 'passes';
  return before.failing.length > 0 && missChance(before, passed) <= MISS_CHANCE_MAX ? 'passes' : 'unsure';
}

/** The runs that have not passed with the failure's faults. With those that have, they add up to all. */
function otherRunsTexts(tested: Retest): string[] {
  const { runs, passed, nearby, others, open, undecided, doubts, behind, keptRuns } = tested;
  const hidden = tested.hidden + tested.hiddenNearby;
  const example =
    open === undefined
      ? others[0] && `the first with ${signatureOf(others[0])}`
      : `such as one with ${signatureOf(open)}, which is not accepted`;
  // One that has failed is among the others.
  const compared = [...others, ...undecided].some(({ plan }) => plan.faults.length === 0) ? 0 : tested.comparisons;
  const missed = runs - passed - nearby - others.length - undecided.length - compared;
  return [
    ...(example === undefined ? [] : [`${others.length} more ended otherwise, ${example}`]),
    ...(behind === 0 ? [] : [`${countText(behind, 'further run')} went on behind an accepted failure`]),
    ...(hidden === 0 ? [] : [`an accepted failure may have hidden the stored one in ${countText(hidden, 'run')}`]),
    ...(undecided.length === 0 ? [] : [`${undecided.length} more had no verdict: ${doubts.join('; ')}`]),
    ...(compared === 0 ? [] : ['1 more compared the file calls without faults']),
    ...(missed === 0 ? [] : [`${missed} more missed the faults`]),
    ...(keptRuns === 0 ? [] : [`${countText(keptRuns, 'run')} came from an earlier retest of this build`]),
  ];
}

function countsText(tested: Retest): string {
  const { passed, nearby, before, movedTo, answer, nearbyLeft, isWide } = tested;
  const left = isWide ? 'the limit of the wider search has left out' : 'corpus run --nearby would add';
  const rate =
    before === undefined
      ? '; how often they fail with the bug was not measured'
      : `, where ${before.failing.length} of ${before.runs} failed before`;
  return [
    `the failure's faults took effect in ${countText(passed, 'run')}, and none failed${rate}`,
    ...(nearby === 0 ? [] : [`${countText(nearby, 'run')} with changed faults passed too`]),
    ...otherRunsTexts(tested),
    ...movedTo.map((words) => `a fault whose place is gone was tried at the ${words}`),
    ...(answer === 'passes' && nearbyLeft > 0 ? [`${left} ${countText(nearbyLeft, 'run')} at further places`] : []),
  ].join('; ');
}

function quickText(tested: Retest): string {
  const { answer, runs, passed, others, doubts, open = others[0] } = tested;
  if (answer === 'passes') {
    const text = `its quick form passed in ${countText(passed, 'run')} with the failure's faults, which is no full retest`;
    return [text, ...otherRunsTexts(tested)].join('; ');
  }
  if (doubts.length > 0) return `inconclusive: a run of its quick form had no verdict: ${doubts.join('; ')}`;
  if (open !== undefined) return `inconclusive: a run of its quick form ended with ${signatureOf(open)}`;
  if (passed > 0) return `inconclusive: ${countsText(tested)}; that does not rule the bug out`;
  return `inconclusive: its quick form passed with the failure's faults in none of ${countText(runs, 'run')}; a full retest also tries other places`;
}

export function retestText(tested: Retest): string {
  const { answer, runs, failure, progress, open, unchecked, doubt, isQuick } = tested;
  if (failure !== undefined) {
    const found = `${signatureOf(failure.result)}${failure.number === 0 ? '' : `, in run ${runs}, a variation of the plan`}`;
    return failure.isSame
      ? `it still fails: ${found}`
      : `it fails in another way, which may have the same cause: ${found}`;
  }
  if (progress !== undefined)
    return `inconclusive: its time limit ended the retest after ${shareText(progress)} without the failure; raise --for, or corpus_time in a gate's policy${goingOnText(progress)}`;
  if (tested.whyCheckIsOff)
    return `inconclusive: the check that had failed is not made, because ${tested.whyCheckIsOff}`;
  if (isQuick) return quickText(tested);
  if (answer === 'not-reached')
    return `inconclusive: none of ${countText(runs, 'run')} passed with the faults that the failure needs`;
  if (answer === 'passes') return countsText(tested);
  const reason = unchecked === undefined ? doubt : `too few runs passed at the ${unchecked}`;
  if (open !== undefined)
    return `inconclusive: another failure may hide this one, so fix or accept that first; ${countsText(tested)}`;
  const left = reason === undefined ? '' : `; ${reason}`;
  return `inconclusive: ${countsText(tested)}${left}; that does not rule the bug out`;
}

/** What `--json` says of a retest. */
export function retestDocument(tested: Retest) {
  const { answer, runs, passed, nearby, others, before, undecided, doubts } = tested;
  return {
    answer,
    runs,
    passed,
    nearby,
    ...(tested.nearbyLeft > 0 && answer === 'passes' && { nearbyLeft: tested.nearbyLeft }),
    otherFailures: others.length,
    ...(doubts.length > 0 && { undecided: undecided.length, doubts }),
    before: before === undefined ? null : { runs: before.runs, failed: before.failing.length },
    ...(tested.progress && { neededRuns: tested.progress.needed }),
    ...(tested.keptRuns > 0 && { keptRuns: tested.keptRuns }),
    ...(tested.isQuick && { quick: true }),
    text: retestText(tested),
  };
}
