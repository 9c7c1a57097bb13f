/** Answers whether a stored failure is fixed in the present build. `replay`, `corpus run`, the gate and `bisect` all ask here. */
import { systemOf } from '../../engine/systems/known.ts';
import { isAtSite, timeOfHit } from '../../plan/crash-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import { signatureOf } from '../signature.ts';
import { firedIn, hasWorkload, type Measurement, type Runner, triggerName } from './measure.ts';
import { type Sought, soughtFinding } from './sought.ts';
import { rewritesOf, variationOf } from './variations.ts';

/** A retest ends when a build with the bug would pass so many runs with at most this probability. */
const MISS_CHANCE_WANTED = 0.01;
/** With a greater chance of a missed failure, the answer is inconclusive. */
export const MISS_CHANCE_MAX = 0.1;
/** The failure may be rarer in this build than in the one where its rate was measured. */
const PASSES_MIN = 10;
/** The runs for a failure whose rate is unknown, and the most for a rare one. */
const RUNS_USUAL = 30;
const RUNS_MAX = 100;

export interface StoredFailure {
  readonly plan: RunPlan;
  readonly sought: Sought;
  readonly measured?: Measurement | undefined;
}

interface Rate {
  readonly runs: number;
  readonly failing: readonly number[];
}

export interface Retest {
  /** `unsure`: no run had the failure, but these runs do not rule it out. */
  readonly answer: 'fails' | 'passes' | 'not-reached' | 'unsure';
  readonly runs: number;
  /** The runs that reached the trigger and passed. */
  readonly passed: number;
  readonly before: Rate | undefined;
  /** The run that has the failure. The stored plan has the number 0. */
  readonly failure?: { readonly number: number; readonly result: RunResult };
  /** The runs that failed in another way, or were lost. */
  readonly others: readonly RunResult[];
}

/** The built-in models and Node web services run a stored plan once. */
export function isRetested(plan: RunPlan): boolean {
  const isPlain = plan.trial === undefined && plan.expectedFailure === null && plan.mutant === null;
  return isPlain && (systemOf(plan.system).environment !== undefined || hasWorkload(plan));
}

/** The probability of `passes` runs without the failure, in a build where it is as frequent as before (Laplace's rule of succession). */
export function missChance({ runs, failing }: Rate, passes: number): number {
  const misses = runs - failing.length;
  let chance = 1;
  for (let done = 0; done < passes; done++) chance *= (misses + 1 + done) / (runs + 2 + done);
  return chance;
}

/** Without a measurement nobody knows which rewrite helps, so they take turns. */
function stemsOf({ plan, sought, measured }: StoredFailure): RunPlan[] {
  if (measured !== undefined) return [measured.plan];
  return [plan, ...rewritesOf(plan, hasWorkload(plan)).flatMap(({ apply }) => apply(plan, sought) ?? [])];
}

/** A run in which no fault took effect is inconclusive anyway. */
function triggerOf({ plan, measured }: StoredFailure): readonly string[] {
  // A site of a Node program is named after the call before it, so a fix that adds a sync renames it.
  if (systemOf(plan.system).environment === undefined) {
    const atSites = measured?.plan.faults.filter(isAtSite).map(triggerName) ?? [];
    return measured?.trigger.filter((name) => !atSites.includes(name)) ?? [];
  }
  const hits = plan.faults.filter(isAtSite).sort((one, other) => timeOfHit(one) - timeOfHit(other));
  return measured?.trigger ?? hits.slice(-1).map(triggerName);
}

/** The stored plan comes first, and then the variations that failed before. */
async function* runsOf(stored: StoredFailure, runner: Runner, own: RunResult | undefined) {
  const { plan, measured } = stored;
  yield { number: 0, result: own ?? (await runner.execute([plan]))[0]! };
  const runsMax = runner.runs ?? (measured?.failing.length ? RUNS_MAX : RUNS_USUAL);
  const numbers = [...new Set([0, ...(measured?.failing ?? []), ...Array(runsMax).keys()])].slice(1, runsMax);
  const stems = stemsOf(stored);
  if (numbers.length > 0)
    runner.say?.(`the plan itself does not have the failure; trying up to ${numbers.length} variations`);
  while (numbers.length > 0) {
    const batch = numbers.splice(0, runner.width);
    const results = await runner.execute(batch.map((number) => variationOf(stems[number % stems.length]!, number)));
    yield* batch.map((number, at) => ({ number, result: results[at]! }));
  }
}

/** `own` is the result of the stored plan in this build, if it has run already. */
export async function retest(stored: StoredFailure, runner: Runner, own?: RunResult): Promise<Retest> {
  const before = stored.measured;
  const trigger = triggerOf(stored);
  const tally = { runs: 0, passed: 0, others: [] as RunResult[], before };
  for await (const run of runsOf(stored, runner, own)) {
    const { result } = run;
    tally.runs++;
    if (soughtFinding(result, before?.sought ?? stored.sought)) return { ...tally, answer: 'fails', failure: run };
    const fired = firedIn(result);
    if (result.verdict === 'passed' && trigger.every((name) => fired.has(name))) tally.passed++;
    if (result.verdict === 'failed' || isLost(result)) tally.others.push(result);
    if (before && tally.passed >= PASSES_MIN && missChance(before, tally.passed) <= MISS_CHANCE_WANTED) break;
    if (isLost(result) || (tally.passed === 0 && tally.runs >= (runner.runs ?? RUNS_USUAL))) break;
  }
  return { ...tally, answer: answerOf(tally) };
}

function answerOf({ passed, others, before }: Omit<Retest, 'answer'>): Retest['answer'] {
  // Where most runs end in another failure, that one may hide the one that is sought.
  if (others.length > passed || others.some(isLost)) return 'unsure';
  if (passed === 0) return 'not-reached';
  if (before === undefined) return 'passes';
  return before.failing.length > 0 && missChance(before, passed) <= MISS_CHANCE_MAX ? 'passes' : 'unsure';
}

const runsText = (runs: number): string => `${runs} ${runs === 1 ? 'run' : 'runs'}`;

export function retestText({ answer, runs, passed, before, failure, others }: Retest): string {
  if (failure !== undefined)
    return `it still fails: ${signatureOf(failure.result)}${failure.number === 0 ? '' : `, in run ${runs}, a variation of the plan`}`;
  if (answer === 'not-reached')
    return `inconclusive: the trigger is no longer reached, since none of ${runsText(runs)} passed with the faults that the failure needs`;
  const rate =
    before === undefined
      ? '; how often they fail with the bug was not measured'
      : `, where ${before.failing.length} of ${before.runs} failed before`;
  const apart =
    others.length === 0 ? '' : `; ${others.length} more ended otherwise, the first with ${signatureOf(others[0]!)}`;
  const counts = `it reached the trigger in ${runsText(passed)} and failed in none${rate}${apart}`;
  return answer === 'unsure' ? `inconclusive: ${counts}; that does not rule the bug out` : counts;
}

/** What `--json` says of a retest. */
export function retestDocument(tested: Retest) {
  const { answer, runs, passed, others, before } = tested;
  return {
    answer,
    runs,
    passed,
    otherFailures: others.length,
    before: before === undefined ? null : { runs: before.runs, failed: before.failing.length },
    text: retestText(tested),
  };
}
