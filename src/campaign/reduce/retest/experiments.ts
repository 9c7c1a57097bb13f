/** The runs of one retest: which come next, and what those so far have shown. */

import { isDeepStrictEqual } from 'node:util';
import { systemOf } from '../../../engine/systems/known.ts';
import { hitsInOrder } from '../../../plan/crash-points.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { awaitedPlace } from '../../../plan/rare-steps.ts';
import type { RunResult } from '../../../plan/result.ts';
import type { Candidate } from './candidate.ts';
import { MISS_CHANCE_AT_CALL, MISS_CHANCE_WANTED, missChance, type Rate, rulesOutHidden } from './chance.ts';
import { HiddenNearby, type NearbyPlan } from './hidden-nearby.ts';
import { firedIn, hasWorkload, type Measurement, triggerName } from './measure.ts';
import { Neighbours, wasHit } from './neighbours.ts';
import { Outline } from './outline.ts';
import { RareSites } from './rare-sites.ts';
import type { Setting } from './setting.ts';
import { plannedAtSites } from './site-candidates.ts';
import { UsageComparison, withoutFaults } from './site-usage.ts';
import type { Sought } from './sought.ts';
import { rewritesOf, variationOf, withRandomFates } from './variations.ts';

/** The failure may be rarer in this build than where its rate was measured. The passes of the neighbourhood count too. */
const PASSES_MIN = 6;
/** If the failure's own runs are fewer, the most likely further places get the rest. That tries all places of a small edit. */
const RUNS_FOR_ANSWER = 12;
/** A retest that is longer anyway gives so many further places their runs. */
const SPARE_PLACES = 4;
/** The variations for a failure whose rate is unknown, and the most for a rare one. */
const RUNS_USUAL = 30;
const RUNS_MAX = 100;
/** A variation of a quick form can miss the trigger, as the first does when that has moved. So many others may then step in. */
const QUICK_SPARES = 2;
/** So many variations may run to show that a new site is rare. That is cheaper than the runs at one sync. */
const RUNS_FOR_SITES = 10;
/** The runs at a call that may have become the failing one. */
const RUNS_AT_CALL = { min: 2, max: 8 };
/** The runs of the neighbourhood have numbers, and so seeds, of their own. */
const FIRST_NEARBY = 200_000;

export interface StoredFailure {
  readonly plan: RunPlan;
  readonly sought: Sought;
  readonly measured?: Measurement | undefined;
  /** With this, only variations of the measured plan run, and these come first. That is no full retest. */
  readonly quick?: readonly number[] | undefined;
}

export interface Experiment {
  /** That of the variation. The stored plan has the number 0. */
  readonly number: number;
  readonly plan: RunPlan;
  /** For a run of the neighbourhood, the plan of which it is a variation. */
  readonly nearby?: NearbyPlan;
}

export interface Counts {
  readonly runs: number;
  /** The runs of the stored plan and its variations that reached the trigger and passed. */
  readonly passed: number;
  /** The passed runs with other passes, other sites or rewritten plans. The measured rate does not apply to them. */
  readonly nearby: number;
  readonly before: Rate | undefined;
  /** The variations that an accepted failure has ended before they could show the stored one. */
  readonly hidden: number;
  /** The same for the runs of the neighbourhood. */
  readonly hiddenNearby: number;
  /** The words of the places that stand in for stored ones which are gone. */
  readonly movedTo: readonly string[];
  /** The words of a place that may have the bug now, and was not tested enough. */
  readonly unchecked: string | undefined;
  /** Why the failure's place may be none of those that were tried. */
  readonly doubt: string | undefined;
  readonly isQuick: boolean;
  /** The runs without faults, which compare the file calls with those of the build that had the bug. */
  readonly comparisons: number;
  /** The first answer is complete, and the wider search has begun. */
  readonly isWide: boolean;
  /** The runs at further places that have not been made. */
  readonly nearbyLeft: number;
  /** The variations that would make the best quick form. There are none without a measurement. */
  readonly quickForm: readonly number[];
}

interface Pass {
  readonly number: number;
  readonly events: number;
  readonly fired: ReadonlySet<string>;
}

/** A run in which no fault took effect is inconclusive anyway. */
function triggerOf({ plan, measured }: StoredFailure): readonly string[] {
  if (measured !== undefined) return measured.trigger;
  const steps = plan.faults.filter(({ params }) => awaitedPlace(params) !== '');
  if (steps.length > 0) return steps.slice(-1).map(triggerName);
  // A fix that adds a sync renames the sites of a Node program, and only a measurement can find them again.
  if (systemOf(plan).environment === undefined) return [];
  const hits = hitsInOrder(plan.faults);
  return hits.slice(-1).map(triggerName);
}

function rewritten(plan: RunPlan, sought: Sought): RunPlan[] {
  const stem = withRandomFates(plan);
  const rewrites = rewritesOf(stem, hasWorkload(stem)).flatMap(({ apply }) => apply(stem, sought) ?? []);
  return stem === plan ? rewrites : [stem, ...rewrites];
}

function runsAtCall(measured: Rate | undefined): number {
  let runs = RUNS_AT_CALL.min;
  while (measured && runs < RUNS_AT_CALL.max && missChance(measured, runs) > MISS_CHANCE_AT_CALL) runs++;
  return runs;
}

export class Experiments {
  private readonly stored: StoredFailure;
  private readonly runsMax: number;
  private readonly mayExceedRuns: boolean;
  private readonly neighbours: Neighbours;
  private readonly rareSites: RareSites;
  private readonly usage: UsageComparison;
  /** The plans whose variations take turns, and the numbers of the variations that are left. */
  private readonly stems: readonly RunPlan[];
  private numbers: number[];
  /** An edit may have made the measured plan a poor one, so these get the passes that are lacking, and in the wider search a run each. */
  private readonly otherPlans: RunPlan[];
  private readonly passes: Pass[] = [];
  private hidden = 0;
  private readonly hiddenNearby: HiddenNearby;
  private readonly runsEach: number;
  private readonly wantsWide: boolean;
  private isWide = false;
  private readonly runs = { usual: 0, nearby: 0, extra: 0 };
  /** Those of the runs nearby that were at no place of the failure's own step. */
  private furtherRuns = 0;
  private nearbyPassed = 0;

  constructor(stored: StoredFailure, { runs: runsMax, mayExceedRuns = false, nearby = false, release }: Setting) {
    const { plan, sought, measured, quick } = stored;
    this.stored = stored;
    this.runsMax = runsMax ?? Infinity;
    this.mayExceedRuns = mayExceedRuns;
    this.wantsWide = nearby && quick === undefined;
    this.runsEach = runsAtCall(measured);
    this.hiddenNearby = new HiddenNearby(measured);
    // Without a measurement nobody knows which rewrite helps, so they take turns.
    this.stems = measured ? [measured.plan] : [plan, ...rewritten(plan, sought)];
    const otherPlans = measured ? rewritten(measured.plan, sought) : [];
    this.otherPlans = otherPlans.filter((each) => !isDeepStrictEqual(each, measured?.plan));
    this.rareSites = new RareSites(measured);
    this.usage = new UsageComparison(measured?.usage);
    this.neighbours = new Neighbours(
      withRandomFates(this.stems[0]!),
      measured?.sought ?? sought,
      measured,
      new Outline(plan, release),
      this.usage,
      this.runsEach,
      this.rareSites,
    );
    // The stored plan comes first, and then the variations that failed before.
    const count = runsMax ?? (measured?.failing.length ? RUNS_MAX : RUNS_USUAL);
    const all = Array.from({ length: count }, (_, at) => at + 1);
    this.numbers = [...new Set([...(quick ?? [0]), ...(measured?.failing ?? []), ...all])].slice(0, count);
  }

  /** The next runs, as far as those before them tell. Variations and the other places take turns. */
  next(count: number): Experiment[] {
    const { usual, nearby } = this.runs;
    const { quick } = this.stored;
    if (quick)
      return this.numbers.slice(0, Math.min(count, this.quickRunsLeft(quick))).map((each) => this.variation(each));
    if (usual === 0) return [{ number: 0, plan: this.stored.plan }];
    if (usual + nearby >= this.runsMax) return this.mayExceedRuns ? this.neededNearby(count) : [];
    const variations = this.needsVariations ? this.numbers.slice(0, count).map((each) => this.variation(each)) : [];
    const near = this.nearby(count);
    const next: Experiment[] = [];
    for (let run = usual + nearby; run < Math.min(usual + nearby + count, this.runsMax); run++) {
      const [first, second] = run % 2 === 1 ? [variations, near] : [near, variations];
      next.push(...(first.length > 0 ? first : second).splice(0, 1));
    }
    return next;
  }

  add(experiment: Experiment, result: RunResult, isHidden: boolean): void {
    this.count(experiment, result, isHidden);
    if (this.wantsWide && !this.isWide)
      this.isWide = !(this.needsVariations && this.numbers.length > 0) && this.nearby(1).length === 0;
    this.rareSites.mayWait = this.mayTellRareSites;
  }

  private count({ number, nearby }: Experiment, result: RunResult, isHidden: boolean): void {
    const hasPassed = result.verdict === 'passed';
    const isUncut = number === 0 && this.stored.measured !== undefined;
    this.neighbours.observe(result, isUncut || number >= FIRST_NEARBY);
    if (nearby === undefined) {
      this.runs.usual++;
      this.numbers.shift();
      if (isHidden) this.hidden++;
      if (hasPassed) this.passes.push({ number, events: result.events, fired: firedIn(result) });
      if (number > 0) this.rareSites.add(result, this.reached.at(-1)?.number === number);
      return;
    }
    this.runs.nearby++;
    if (hasPassed && !nearby.isComparison) this.nearbyPassed++;
    const { neighbour, isRepeated } = nearby;
    if (neighbour?.isOwn === false && !isRepeated) this.furtherRuns++;
    if (nearby.isComparison) this.usage.add(result);
    else if (neighbour !== undefined) this.neighbours.add(neighbour, result);
    else if (!isRepeated) this.otherPlans.shift();
    const isClean = hasPassed && (neighbour === undefined || wasHit(neighbour, result));
    this.hiddenNearby.add(nearby, isHidden ? 'hidden' : isClean ? 'passed' : 'other');
  }

  /** For a run that a single job would not have made, and in which something was in question. */
  addExtra({ number, nearby }: Experiment, isHidden: boolean): void {
    this.runs.extra++;
    this.numbers = this.numbers.filter((each) => each !== number);
    if (!isHidden) return;
    if (nearby === undefined) this.hidden++;
    else this.hiddenNearby.add(nearby, 'hidden');
  }

  get counts(): Counts {
    const { movedTo, unchecked = this.hiddenNearby.unchecked, doubt } = this.neighbours;
    return {
      runs: this.runs.usual + this.runs.nearby + this.runs.extra,
      passed: this.reached.length,
      nearby: this.nearbyPassed,
      before: this.stored.measured,
      hidden: this.hidden,
      hiddenNearby: this.hiddenNearby.count,
      movedTo,
      unchecked,
      doubt,
      isQuick: this.stored.quick !== undefined,
      comparisons: Number(this.stored.measured?.usage !== undefined && !this.usage.awaitsRun),
      isWide: this.isWide,
      nearbyLeft: this.stored.quick
        ? 0
        : this.neighbours.left.further.length + (this.isWide ? this.otherPlans.length : 0),
      quickForm: this.quickForm,
    };
  }

  /** About how many runs a pass takes, with those that are made. Each run may show further places to try. */
  get needed(): number {
    const { stored, runs, runsMax } = this;
    const made = runs.usual + runs.nearby + runs.extra;
    if (stored.quick) return Math.min(runsMax, made + this.passesLeft);
    if (made === 0) return Math.min(runsMax, plannedRuns(stored));
    const { own, further } = this.neighbours.left;
    const wider = this.wantsWide ? further.length + this.otherPlans.length : Math.min(further.length, this.spareRuns);
    // Mostly the numbers have not shifted.
    if (this.comparison && !this.wantsWide)
      return Math.min(runsMax, Math.max(made + this.passesLeft + 1, RUNS_FOR_ANSWER));
    const nearby = own.length + wider + this.hiddenNearby.repeated.length;
    const left = Math.max(this.variationsLeft + nearby, PASSES_MIN - this.reached.length - this.nearbyPassed);
    return Math.max(made, Math.min(runsMax, made + left));
  }

  /** The runs that the first answer needs in any case, with those that are made. */
  private get ownRuns(): number {
    const { usual, nearby } = this.runs;
    return usual + nearby - this.furtherRuns + this.passesLeft + this.neighbours.left.own.length;
  }

  /** The run that can show that a crash point's numbers have not shifted. It is worth making where their runs are many. */
  private get comparison(): NearbyPlan | undefined {
    const isUseful = this.usage.awaitsRun && this.ownRuns > RUNS_FOR_ANSWER && this.neighbours.left.own.length > 0;
    const plan = isUseful ? withoutFaults(this.stems[0]!) : undefined;
    return plan && { plan, isComparison: true };
  }

  /** How many more runs the further places get before the first answer. */
  private get spareRuns(): number {
    const own = this.ownRuns;
    const spare = own > RUNS_FOR_ANSWER ? SPARE_PLACES * this.runsEach : RUNS_FOR_ANSWER - own;
    return Math.max(0, spare - this.furtherRuns);
  }

  /** The variations that the measured rate still needs, if all of them pass. */
  private get passesLeft(): number {
    const { measured } = this.stored;
    if (measured === undefined) return this.numbers.length;
    const passed = this.passedVariations.length;
    let left = 0;
    while (left < this.numbers.length && missChance(measured, passed + left, this.hidden) > MISS_CHANCE_WANTED) left++;
    return left;
  }

  private get variationsLeft(): number {
    const forSites = this.mayTellRareSites && this.rareSites.hasDoubt ? RUNS_FOR_SITES + 1 - this.runs.usual : 0;
    return Math.max(this.passesLeft, forSites);
  }

  /** The passes with the trigger. If a stored site turns up after all, the passes at the one that took its place no longer count. */
  private get reached(): Pass[] {
    const moved = this.neighbours.movedSites;
    const trigger = triggerOf(this.stored).map((name) => name.replace(/(?<= at ).+/, (id) => moved.get(id) ?? id));
    return this.passes.filter(({ fired }) => trigger.every((name) => fired.has(name)));
  }

  /** The shortest passes, preferably of variations that failed with the bug. One is enough if all of them did. */
  private get quickForm(): number[] {
    if (this.stored.measured === undefined) return [];
    const { failing, runs } = this.stored.measured;
    const rank = ({ number }: Pass): number => (failing.includes(number) ? 0 : 1);
    const best = this.passedVariations.sort((one, other) => rank(one) - rank(other) || one.events - other.events);
    return best.slice(0, failing.length === runs ? 1 : 2).map(({ number }) => number);
  }

  /** The measured rate is that of the variations, and not of the stored plan. */
  private get passedVariations(): Pass[] {
    return this.reached.filter(({ number }) => number > 0);
  }

  private quickRunsLeft(quick: readonly number[]): number {
    const usual = this.hidden > 0 ? RUNS_USUAL : this.reached.length > 0 ? RUNS_MAX : quick.length + QUICK_SPARES;
    const runsMax = this.runsMax === Infinity ? usual : this.runsMax;
    return Math.max(0, Math.min(this.passesLeft, runsMax - this.runs.usual));
  }

  /** Whether further variations can still show that too few runs were hidden to have been those with the bug. */
  private get mayHideFailure(): boolean {
    const { stored, hidden, runs, runsMax } = this;
    if (hidden === 0 || (runs.usual >= RUNS_USUAL && runsMax === Infinity)) return false;
    return stored.measured !== undefined && !rulesOutHidden(stored.measured, this.reached.length, hidden);
  }

  /** With `--runs`, the end could come while a site still waits. */
  private get mayTellRareSites(): boolean {
    return this.isWide && this.runsMax === Infinity && this.runs.usual <= RUNS_FOR_SITES && this.numbers.length > 0;
  }

  private get needsVariations(): boolean {
    if (this.lacksEvidence) return true;
    return (
      this.reached.length > 0 && this.reached.length + this.nearbyPassed + this.nearby(PASSES_MIN).length < PASSES_MIN
    );
  }

  private get lacksEvidence(): boolean {
    if (this.mayHideFailure || (this.mayTellRareSites && this.rareSites.hasDoubt)) return true;
    const { stored, runs, runsMax } = this;
    if (this.reached.length === 0) return runs.usual < RUNS_USUAL || runsMax !== Infinity;
    return !stored.measured || missChance(stored.measured, this.passedVariations.length) > MISS_CHANCE_WANTED;
  }

  private variation(number: number): Experiment {
    const stem = this.neighbours.atMovedPlaces(this.stems[number % this.stems.length]!);
    return { number, plan: variationOf(stem, number) };
  }

  /** The further places come last, when it is known how many runs are left for them. */
  private nearby(count: number): Experiment[] {
    const { comparison } = this;
    if (comparison) return [{ nearby: comparison, number: FIRST_NEARBY + this.runs.nearby, plan: comparison.plan }];
    const { own, further } = this.neighbours.left;
    if (this.isWide) return this.numbered([...own, ...further], this.otherPlans, count);
    const hasVariations = this.lacksEvidence && this.numbers.length > 0;
    if (hasVariations) return this.numbered(own, [], count);
    const candidates = [...own, ...further.slice(0, this.spareRuns)];
    const lacking =
      this.reached.length > 0 ? PASSES_MIN - this.reached.length - this.nearbyPassed - candidates.length : 0;
    return this.numbered(candidates, this.otherPlans.slice(0, Math.max(0, lacking)), count);
  }

  private neededNearby(count: number): Experiment[] {
    const needed = this.neighbours.left.own.filter(({ isNeeded }) => isNeeded);
    return this.numbered(needed, [], count);
  }

  private numbered(candidates: readonly Candidate[], plans: readonly RunPlan[], count: number): Experiment[] {
    const { neighbours } = this;
    const first = candidates.slice(0, count).map((candidate) => neighbours.neighbourOf(candidate));
    const all: NearbyPlan[] = [
      ...first.map((neighbour) => ({ neighbour, plan: neighbour.plan })),
      ...plans.map((plan) => ({ plan: neighbours.atMovedPlaces(plan) })),
      ...this.hiddenNearby.repeated,
    ];
    return all.slice(0, count).map((each, at) => {
      const number = FIRST_NEARBY + this.runs.nearby + at;
      return { nearby: each, number, plan: variationOf(each.plan, number) };
    });
  }
}

/** About how many runs a retest takes to pass. A trigger that has moved needs more. */
export function plannedRuns({ measured }: StoredFailure): number {
  if (!measured?.failing.length) return RUNS_USUAL;
  let passes = 1;
  while (passes < RUNS_MAX && missChance(measured, passes) > MISS_CHANCE_WANTED) passes++;
  const atSites = plannedAtSites(measured.plan, runsAtCall(measured));
  const withUsage = Math.min(1 + passes + atSites, Math.max(RUNS_FOR_ANSWER, 1 + passes));
  return Math.max(PASSES_MIN, measured.usage ? withUsage : 1 + passes + atSites);
}
