/**
 * Makes a failing plan smaller. A search finds a failure among many faults and operations, of which it needs only a
 * few. Which ones cannot be read from the run, because removing anything changes what follows. So each pass proposes
 * simpler plans, and search.ts runs them and keeps those that fail in the same way.
 *
 * `passes` has the order. The cheap and large cuts come first, such as the faults that never took effect. The run's
 * random decisions, such as each lost packet, are then listed in the plan, so that they can be removed like faults
 * (lists.ts). The passes over decisions, faults, load, times and numbers repeat, because a gain in one often allows
 * another. Where a failure needs a coincidence that no smaller step keeps, other seeds are tried (reseed.ts). At the
 * end, neighbours.ts looks for the nearest plans that pass.
 *
 * These rules always hold:
 *   - A candidate is taken only if it is a valid plan, and its own run has the same property, check and reason
 *     (src/plan/same-failure.ts). Otherwise shrinking could drift to another bug.
 *   - With a mutant, the same candidate without the mutant must not fail. Otherwise a cluster could be shrunk into one
 *     that fails by itself.
 *   - The best plan so far always has the failure, so the budget or the user may end the search at any point. The
 *     result is small, but it is not proved to be the smallest. With `waitUs`, the caller must confirm a hasty result.
 *   - The same budget in runs gives the same plan, with any number of workers. A limit in real time does not.
 *
 * Read search.ts next, whose `compare` says what is smaller, and then ddmin.ts and the passes. faults-only.ts is the
 * short form that a campaign uses. The folder retest looks for a stored failure in another build, and the folder bisect
 * finds the commit that caused it.
 */

import { systemOf } from '../../../engine/systems/known.ts';
import { episodesIn } from '../../../plan/cluster-episodes.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { type Failure, failureAt, mainFinding } from '../../../plan/same-failure.ts';
import type { Counts, Ended, Neighbour } from '../../../plan/shrinking.ts';
import type { RunOutcome } from '../../../scenarios/run.ts';
import type { Runner } from '../runner.ts';
import { dropKinds } from './big-cuts.ts';
import { resetChoices } from './choices.ts';
import { cutFirst } from './cut.ts';
import { moveToEarlierOperations } from './earlier.ts';
import { reduceTargets } from './fewer-nodes.ts';
import { guiltySteps } from './guilty-steps.ts';
import { keepLastHits } from './hits.ts';
import { keepLastFaults } from './last-faults.ts';
import { dropBriefFaults, dropUnfired, materialise, reduceDecisions, reduceFaults, reduceSteps } from './lists.ts';
import { reduceOperations, reduceReplicas, tighten } from './load.ts';
import { softenFaults } from './milder.ts';
import { allNeighbours } from './neighbours.ts';
import { LONG, tryOtherSeeds } from './reseed.ts';
import { shrinkScalars } from './scalars.ts';
import { calmScheduling } from './scheduling.ts';
import { type Attempt, attemptIn, compare, Search, type SearchRules } from './search.ts';
import { asTriggers, pullTogether } from './times.ts';

export interface ShrinkOptions extends Pick<SearchRules, 'runsMax' | 'untilMs' | 'signal' | 'waitUs' | 'keeps'> {
  /** Hears how far the search is, after each pass. */
  readonly onPass?: ((progress: ShrinkProgress) => void) | undefined;
  /** For a test that waits for its message: numbers only shrink by large steps, and no neighbours are run. */
  readonly isQuick?: boolean;
  /** Where runs are slow, the time may end before the decisions are few. Faults matter more to a reader, so they go first. */
  readonly hasSlowRuns?: boolean;
  /** The failure to keep, where the run has several. */
  readonly failure?: Failure;
  /** Fewer faults with which an explanation has already seen the failure. */
  readonly enough?: RunPlan['faults'] | undefined;
  /** The labels of the faults among the steps of that explanation. */
  readonly named?: readonly string[] | undefined;
  /** A run of the plan that the caller has just made. */
  readonly whole?: RunOutcome;
  /** Hears of the best plan so far, before each run of the search. */
  readonly onRun?: ((best: Attempt, runs: number) => Promise<void>) | undefined;
}

interface ShrinkProgress {
  readonly pass: string;
  readonly runs: number;
  readonly counts: Counts;
}

export interface Shrunk {
  readonly failure: Failure;
  readonly original: Counts;
  readonly minimal: Attempt;
  readonly runs: number;
  /** What ended the search: nothing left to try, or a bound of the budget. */
  readonly ended: Ended;
  /** False when the run with its chance decisions listed did not fail alike: a finding about the simulator. */
  readonly materialised: boolean;
  readonly neighbours: readonly Neighbour[];
}

/** Share of the budget; the neighbours get the rest. */
const SEARCH = 0.9;
/** Into how many parts the list of decisions is cut in the first cycles; later as finely as need be. */
const LIST_PARTS = [8, 32];
const CYCLES_MAX = 8;
/** A run with more operations than this is dear: a few other seeds are tried before its numbers. */
const HUGE = 100;
const SEEDS_FEW = 8;
const SEEDS_MANY = 30;

/**
 * Makes a failing plan small by running smaller ones, in the order of R26. The failure keeps its property, site and reason. Null
 * when the plan does not fail. The same budget in runs gives the same plan; a bound in time may cut the search anywhere.
 */
export async function shrink(plan: RunPlan, runner: Runner, options: ShrinkOptions): Promise<Shrunk | null> {
  const how = { recording: false, recordDecisions: true };
  const whole = options.whole ?? (await runner.run(plan, how));
  const main = mainFinding(systemOf(plan), whole.result);
  const failure = options.failure ?? (main && failureAt(main));
  if (failure === undefined) return null;
  const isEnough = options.hasSlowRuns && whole.decisions !== undefined;
  const again = { ...whole.result.plan, limits: plan.limits };
  const stopped = isEnough ? undefined : await runner.runInTime(again, { ...how, stopAt: failure });
  const first = attemptIn(stopped ?? whole, whole.result.plan, failure);
  if (first === null) return null;
  const beforeRun = (runs: number) => options.onRun?.(search.best, runs);
  const search: Search = new Search(first, failure, runner, { ...options, beforeRun });
  search.allow(SEARCH);
  search.keptSteps = await guiltySteps(search);
  const materialised = await passes(whole.result.plan, search, options);
  const ended = search.over === '' ? 'done' : search.over;
  search.allow(1);
  await dropBriefFaults(search);
  const neighbours =
    search.over === 'cancelled' || search.over === 'time' || options.isQuick ? [] : await allNeighbours(search);
  const [minimal, { runs }] = [search.best, search.runner];
  return { failure, original: first.counts, minimal, runs, ended, materialised, neighbours };
}

async function passes(plan: RunPlan, search: Search, options: ShrinkOptions): Promise<boolean> {
  let materialised = true;
  const pass = async (name: string, run: () => Promise<unknown>): Promise<void> => {
    if (search.over !== '') return;
    await run();
    options.onPass?.({ pass: name, runs: search.runner.runs, counts: search.best.counts });
  };
  const otherSeeds = (cycle: number, seeds: number): Promise<void> =>
    pass('other seeds', async () => {
      if (!(await tryOtherSeeds(search, plan, cycle, seeds))) return;
      await materialise(search);
      await reduceDecisions(search, LIST_PARTS[0] as number);
    });
  if (options.enough !== undefined && options.enough.length < plan.faults.length)
    await search.improve({ ...plan, faults: options.enough });
  await cutFirst(search, options.named);
  const isCluster = options.hasSlowRuns || systemOf(plan).hasWorkload;
  if (isCluster) await pass('last faults', () => keepLastFaults(search));
  if (isCluster) await pass('kinds of faults', () => dropKinds(search));
  await pass('what never happened', () => dropUnfired(search));
  if (episodesIn(search.best.plan).length > 1) await pass('episodes', () => tighten(search));
  await keepLastHits(search);
  await pass('order of hosts', () => calmScheduling(search));
  await pass('rates', async () => {
    materialised = await materialise(search);
  });
  if (options.hasSlowRuns) await pass('faults', () => reduceFaults(search));
  if (options.hasSlowRuns) await pass('levels', () => resetChoices(search));
  if (options.hasSlowRuns) await pass('milder faults', () => softenFaults(search));
  if (options.hasSlowRuns) await pass('nodes', () => reduceTargets(search));
  for (let cycle = 0; cycle < CYCLES_MAX && search.over === ''; cycle++) {
    const before = search.best;
    const partsMax = LIST_PARTS[cycle] ?? Number.MAX_SAFE_INTEGER;
    if (cycle > 0) await pass('order of hosts', () => calmScheduling(search));
    await pass('decisions', () => reduceDecisions(search, partsMax));
    await pass('faults', () => reduceFaults(search));
    if (isCluster) await resetChoices(search);
    await softenFaults(search);
    await reduceTargets(search);
    await pass('steps', () => reduceSteps(search));
    await pass('sizes', () => tighten(search));
    await pass('operations', () => reduceOperations(search));
    if (search.best.counts.operations > HUGE) await otherSeeds(cycle, SEEDS_FEW);
    await pass('replicas', () => reduceReplicas(search));
    await pass('times', () => pullTogether(search));
    await pass('earlier operations', () => moveToEarlierOperations(search));
    await pass('numbers', () => shrinkScalars(search, cycle > 0, options.isQuick));
    await otherSeeds(cycle, SEEDS_MANY);
    const coarse = search.best.counts.decisions > partsMax;
    const long = search.best.counts.operations > LONG;
    if (cycle > 0 && !coarse && !long && compare(search.best.counts, before.counts) === 0) break;
  }
  await pass('triggers', () => asTriggers(search));
  return materialised;
}
