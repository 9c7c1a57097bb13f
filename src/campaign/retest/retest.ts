/** Answers whether a stored failure is fixed in the present build. `replay`, `corpus run`, the gate and `bisect` all ask here. */
import { isDeepStrictEqual } from 'node:util';
import { systemOf } from '../../engine/systems/known.ts';
import { isAtSite, timeOfHit } from '../../plan/crash-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import { Accepted } from '../accepted.ts';
import { activeConfig } from '../active-config.ts';
import { signatureOf } from '../signature.ts';
import { failuresOf } from '../waivers.ts';
import { firedIn, hasWorkload, type Measurement, triggerName } from './measure.ts';
import { atMovedSites, movedSites, type Sites, sitesIn } from './moved-sites.ts';
import { endOf, type Runner, resultsOf } from './runner.ts';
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
  readonly isOutOfTime?: boolean;
  /** The words of the sites that have taken the place of stored ones. */
  readonly movedTo: readonly string[];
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
  if (measured !== undefined) return measured.trigger;
  // A fix that adds a sync renames the sites of a Node program, and only a measurement can find them again.
  if (systemOf(plan.system).environment === undefined) return [];
  const hits = plan.faults.filter(isAtSite).sort((one, other) => timeOfHit(one) - timeOfHit(other));
  return hits.slice(-1).map(triggerName);
}

/** The runs of a retest so far. */
class Tally {
  moved: ReadonlyMap<string, string> = new Map();
  private sites: Sites = {};
  private runs = 0;
  private readonly firedInPasses: Set<string>[] = [];
  private readonly others: RunResult[] = [];
  private readonly stored: StoredFailure;

  constructor(stored: StoredFailure) {
    this.stored = stored;
  }

  add(result: RunResult, isSought: boolean): void {
    const { measured } = this.stored;
    this.runs++;
    if (result.verdict === 'passed') this.firedInPasses.push(firedIn(result));
    if (!isSought && (result.verdict === 'failed' || isLost(result))) this.others.push(result);
    if (measured?.sites === undefined) return;
    this.sites = { ...this.sites, ...sitesIn([result]) };
    this.moved = movedSites(measured.plan, measured.sites, this.sites);
  }

  /** If a stored site turns up after all, the passes at the one that took its place no longer count. */
  get counts(): Omit<Retest, 'answer'> {
    const { runs, others, moved, stored } = this;
    const trigger = triggerOf(stored).map((name) => name.replace(/(?<= at ).+/, (site) => moved.get(site) ?? site));
    const passed = this.firedInPasses.filter((fired) => trigger.every((name) => fired.has(name))).length;
    return { runs, passed, others, before: stored.measured, movedTo: [...moved.values()].map((id) => this.sites[id]!) };
  }
}

/** The stored plan comes first, and then the variations that failed before. */
async function* runsOf(stored: StoredFailure, tally: Tally, runner: Runner, endsAtMs: number, own?: RunResult) {
  const { plan, measured } = stored;
  yield* own === undefined ? resultsOf([0], () => plan, runner, endsAtMs) : [[0, own] as const];
  const runsMax = runner.runs ?? (measured?.failing.length ? RUNS_MAX : RUNS_USUAL);
  const numbers = [...new Set([0, ...(measured?.failing ?? []), ...Array(runsMax).keys()])].slice(1, runsMax);
  const stems = stemsOf(stored);
  const planOf = (number: number): RunPlan =>
    variationOf(atMovedSites(stems[number % stems.length]!, tally.moved), number);
  if (numbers.length > 0 && Date.now() < endsAtMs)
    runner.say?.(`the plan itself does not have the failure; trying up to ${numbers.length} variations`);
  while (numbers.length > 0 && Date.now() < endsAtMs) {
    const { moved } = tally;
    for await (const run of resultsOf([...numbers], planOf, runner, endsAtMs)) {
      numbers.shift();
      yield run;
      // The rest of the batch has the former sites. It runs again, so that the answer does not depend on the jobs.
      if (!isDeepStrictEqual(moved, tally.moved)) break;
    }
  }
}

/** `own` is the result of the stored plan in this build, if it has run already. */
export async function retest(stored: StoredFailure, runner: Runner, own?: RunResult): Promise<Retest> {
  const endsAtMs = endOf(runner);
  const tally = new Tally(stored);
  for await (const [number, result] of runsOf(stored, tally, runner, endsAtMs, own)) {
    const isSought = soughtFinding(result, stored.measured?.sought ?? stored.sought) !== undefined;
    tally.add(result, isSought);
    const { counts } = tally;
    if (isSought) return { ...counts, answer: 'fails', failure: { number, result } };
    const { before, passed, runs } = counts;
    const isSure = before && passed >= PASSES_MIN && missChance(before, passed) <= MISS_CHANCE_WANTED;
    if (isSure || isLost(result) || (passed === 0 && runs >= (runner.runs ?? RUNS_USUAL))) break;
  }
  // A slow machine must not make a pass of fewer runs.
  if (Date.now() >= endsAtMs) return { ...tally.counts, answer: 'unsure', isOutOfTime: true };
  const { counts } = tally;
  const isInDoubt = await hasOpenFailure(counts.others, stored.sought.property);
  return { ...counts, answer: isInDoubt ? 'unsure' : answerOf(counts) };
}

/** Another failure of the same property may be the same bug, for example in a renamed function. One that is accepted is not. */
async function hasOpenFailure(results: readonly RunResult[], property: string): Promise<boolean> {
  const failures = results.flatMap((result) => failuresOf(systemOf(result.plan.system), result));
  const accepted = await Accepted.read(activeConfig()?.file);
  return accepted.sift(failures).some(({ finding }) => finding.property === property);
}

function answerOf({ passed, others, before }: Omit<Retest, 'answer'>): Retest['answer'] {
  // Where most runs end in another failure, that one may hide the one that is sought.
  if (others.length > passed || others.some(isLost)) return 'unsure';
  if (passed === 0) return 'not-reached';
  if (before === undefined) return 'passes';
  return before.failing.length > 0 && missChance(before, passed) <= MISS_CHANCE_MAX ? 'passes' : 'unsure';
}

const runsText = (runs: number): string => `${runs} ${runs === 1 ? 'run' : 'runs'}`;

export function retestText({ answer, runs, passed, before, failure, others, isOutOfTime, movedTo }: Retest): string {
  if (failure !== undefined)
    return `it still fails: ${signatureOf(failure.result)}${failure.number === 0 ? '' : `, in run ${runs}, a variation of the plan`}`;
  if (isOutOfTime) return `inconclusive: its time limit ended the retest after ${runsText(runs)} without the failure`;
  if (answer === 'not-reached')
    return `inconclusive: the trigger is no longer reached, since none of ${runsText(runs)} passed with the faults that the failure needs`;
  const rate =
    before === undefined
      ? '; how often they fail with the bug was not measured'
      : `, where ${before.failing.length} of ${before.runs} failed before`;
  const apart =
    others.length === 0 ? '' : `; ${others.length} more ended otherwise, the first with ${signatureOf(others[0]!)}`;
  const moved = movedTo.map((words) => `; a crash point that is gone was tried at the ${words}`).join('');
  const counts = `it reached the trigger in ${runsText(passed)} and failed in none${rate}${apart}${moved}`;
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
