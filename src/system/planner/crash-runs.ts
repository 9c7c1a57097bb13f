/** The source of the runs that go for the crash points which a search has seen, but not yet tried. */
import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { type Run, rarestFirst, type Target, type Targets } from '../../faults/search/targets.ts';
import { AFTER_LAST_SEED, type Share } from '../../faults/search/weights.ts';
import { pairOf, partsOfKey, pointsOf } from '../../plan/crash-points.ts';
import type { CrashTablePlan, FaultPlan, RunPlan } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';
import { UNFINISHED_SYNC } from '../faults/call-kinds.ts';
import type { CrashPlans } from './crash-plans.ts';

/** A point is given up when so many runs that were made for it have not tried it. */
const MISSES_MAX = 2;
/** A sweep with a single hit would be part of a script. */
const HITS_MIN = 2;
/** What an I/O error leaves on the disk is random, and shows only after a second fault. So it needs more tries. */
const TRIES_OF_ERROR = 4;
const RECENT_SEEDS = 16;
/** An open point is hit within this share of its usual passes, because the hits before it shorten the work. */
const EARLY_SHARE = 1 / 8;
/** Most hits of a run are kept for the open points. */
const REVISITS = 8;
/** Repeating an activity is not worth a run for fewer new points. */
const YIELD_MIN = 3;
/** One in so many runs of a cluster may go for I/O errors alone. */
const ERRORS_EVERY = 3;

/** What a run is made for. */
interface Purpose {
  readonly plan: RunPlan;
  /** Its hits begin here, or else anywhere. */
  readonly first?: Target | undefined;
  /** It hits these if it comes by. Other runs leave those alone that it is expected to pass. */
  readonly wanted: readonly Target[];
  readonly expected: readonly Target[];
  readonly activity?: { yield: number };
  readonly isForErrors?: true;
  /** What differs from the usual fault of such a run. */
  readonly sweep?: Partial<FaultPlan>;
}

export class CrashRuns implements Deriver {
  readonly kind = 'crash';
  readonly share: Share;
  private readonly plans: CrashPlans;
  private readonly isExhaustive: boolean;
  /** Plans that repeat activities of a cluster, with the number of new points that the last such run has tried. */
  private readonly activities: { readonly planOf: (seed: number) => RunPlan; yield: number }[];
  private readonly underWay = new Map<string, Purpose>();
  /** Many hits may bring an accepted failure about, which ends a run before anything checks them. Later runs make fewer. */
  private hitsMax: number;
  private recent: readonly Run[] = [];
  private runs = 0;
  private derived = 0;

  /** An exhaustive search goes on after the last seed, until no point is open. */
  constructor(plans: CrashPlans, activities: readonly ((seed: number) => RunPlan)[], isExhaustive: boolean) {
    this.activities = activities.map((planOf) => ({ planOf, yield: Number.MAX_VALUE }));
    this.plans = plans;
    this.hitsMax = plans.hitsMax;
    this.isExhaustive = isExhaustive;
    this.share = isExhaustive ? AFTER_LAST_SEED : plans.share;
  }

  learn(lesson: Lesson, targets: Targets): void {
    const { passed, hit, tried } = pointsOf(lesson);
    const run = { plan: lesson.plan, cost: lesson.cost, depth: 0, passed };
    const points = [...passed].map(([key, passes]) => targets.get('crash point', key).reach(passes, run));
    this.runs++;
    const news = points.filter(({ key, isTriedNow }) => !isTriedNow && tried.has(key)).length;
    for (const [key, count] of tried)
      (passed.has(key) ? targets.get('crash point', key) : targets.get('circumstance', key).reach(count)).try(count);
    if (lesson.derived === undefined && passed.size > 0 && lesson.verdict !== 'failed')
      this.recent = [...this.recent, run].slice(-RECENT_SEEDS);
    const purpose = this.underWay.get(lesson.derived ?? '');
    if (purpose === undefined) return;
    this.underWay.delete(lesson.derived!);
    const hits = points.reduce((sum, { key }) => sum + (hit.get(key) ?? 0), 0);
    const isCutShort = lesson.isAccepted === true && tried.size < hit.size;
    const mayDoBetter = isCutShort && hits > HITS_MIN && this.hitsMax > HITS_MIN;
    if (purpose.first?.isTriedNow === false && !mayDoBetter) purpose.first.misses++;
    if (purpose.activity !== undefined) purpose.activity.yield = news;
    if (isCutShort) this.hitsMax = Math.max(HITS_MIN, Math.min(hits, this.hitsMax) >> 1);
    else if (tried.size > 0) this.hitsMax = Math.min(this.plans.hitsMax, this.hitsMax + 1);
  }

  derive(name: string, drawOf: (label: string) => Stream, targets: Targets): RunPlan | null {
    const draw = drawOf('crash-table');
    const all = targets.all('crash point');
    const taken = new Set([...this.underWay.values()].flatMap(({ expected }) => expected));
    const open = targets.ownFirst(
      all.filter((each) => !each.isTriedNow && each.misses < MISSES_MAX && each.run && !taken.has(each)),
    );
    const purpose =
      this.atErrors(open, draw) ??
      this.inActivity(open, draw) ??
      this.atSyncs(draw) ??
      this.repetition(open, all, draw) ??
      this.again(targets.ownFirst(all), draw);
    if (purpose === undefined) return null;
    this.derived++;
    this.underWay.set(name, purpose);
    const { plan } = purpose;
    const label = `points-${draw.int(0, 0x7fff_ffff).toString(36)}`;
    const sweep = { ...this.plans.sweepOfTable(plan, label, draw), ...purpose.sweep };
    const params = { ...sweep.params, hits: this.hitsMax };
    return { ...plan, faults: [...plan.faults, { ...sweep, params }], crashTable: tableFor(purpose, targets, label) };
  }

  /** Few sites can have an I/O error. One run reaches them all, unless hits at the many other points keep ending the work. */
  private atErrors(open: readonly Target[], draw: Stream): Purpose | undefined {
    const errors = open.filter(({ key }) => partsOfKey(key).fault === 'error');
    if (this.activities.length === 0 || this.derived % ERRORS_EVERY > 0 || errors.length < YIELD_MIN) return undefined;
    // Each run passes the sites of the boot and of the log, so the rare ones decide.
    const worthOf = ({ passed, cost }: Run): number =>
      errors.reduce((sum, { key, runs }) => sum + (passed.has(key) ? 1 / runs : 0), 0) / Math.sqrt(cost);
    const [best] = errors.map(({ run }) => run!).sort((one, other) => worthOf(other) - worthOf(one));
    return { ...this.repeating(best!, errors, draw), isForErrors: true };
  }

  /** A hit ends the work that it interrupts, so each point of a snapshot transfer needs a transfer of its own. */
  private inActivity(open: readonly Target[], draw: Stream): Purpose | undefined {
    const [activity] = this.activities.toSorted((one, other) => other.yield - one.yield);
    if (activity === undefined || activity.yield < YIELD_MIN || (open.length > 0 && draw.chance(1, 3)))
      return undefined;
    activity.yield = 0;
    const plan = activity.planOf(draw.int(1, 0x7fff_ffff));
    // Any run can try the boot and the common points, and their hits would hold the activity up.
    const wanted = open.filter(({ runs }) => 2 * runs <= this.runs);
    return { plan, activity, wanted, expected: [], sweep: { trigger: plan.faults[0]!.trigger } };
  }

  /** An unfinished sync does harm only with certain data, so it needs many tries. Clusters get theirs from `storm`. */
  private atSyncs(draw: Stream): Purpose | undefined {
    const isWanted = this.plans.mayLeaveSyncs && this.activities.length === 0 && this.recent.length > 0;
    if (!isWanted || !draw.chance(1, 3)) return undefined;
    const sweep = { params: { within: 2, only: UNFINISHED_SYNC } };
    return { ...this.repeating(draw.pick(this.recent), [], draw), sweep };
  }

  /** Repeats an earlier run up to an open point. Those come first whose site has not had their kind of fault. */
  private repetition(open: readonly Target[], all: readonly Target[], draw: Stream): Purpose | undefined {
    if (open.length === 0) return undefined;
    const closed = new Set(all.filter(({ isTriedNow }) => isTriedNow).map(({ key }) => pairOf(key)));
    const byPair = new Map(draw.shuffle(open).map((each) => [pairOf(each.key), each]));
    const pairs = [...byPair].flatMap(([pair, each]) => (closed.has(pair) ? [] : each));
    const ascending = rarestFirst(pairs.length > 0 ? pairs : open);
    const candidates = ascending.filter(({ tries }) => tries === 0 || ascending[0]!.tries > 0);
    // Always taking the rarest would spend a whole run on each of them.
    const first = candidates[draw.int(0, draw.int(0, candidates.length - 1))]!;
    const arePairsEnough = this.activities.length > 0 && pairs.length > this.plans.hitsMax / 2;
    const purpose = this.repeating(first.run!, arePairsEnough ? pairs : open, draw);
    // Where a run has more open points than hits, repeating its beginning would only lose time.
    const beginsAnywhere = purpose.expected.length === this.plans.hitsMax && !this.isExhaustive && draw.chance(1, 2);
    return beginsAnywhere ? purpose : { ...purpose, first, expected: [first, ...purpose.expected] };
  }

  /** What a fault does at a site may depend on the data, so the least tried points are tried again. */
  private again(all: readonly Target[], draw: Stream): Purpose | undefined {
    const isWaiting = [...this.underWay.values()].some(({ first }) => first !== undefined);
    if (isWaiting || this.isExhaustive || this.plans.hasOwnClients || this.recent.length === 0) return undefined;
    const triesOf = ({ key, tries }: Target): number =>
      tries / (partsOfKey(key).fault === 'error' ? TRIES_OF_ERROR : 1);
    const ascending = draw.shuffle(all).toSorted((one, other) => triesOf(one) - triesOf(other));
    return this.repeating(draw.pick(this.recent), ascending.slice(0, this.plans.hitsMax >> 1), draw);
  }

  private repeating({ plan, passed }: Run, points: readonly Target[], draw: Stream): Purpose {
    const expected = draw.shuffle(points.filter(({ key }) => passed.has(key))).slice(0, this.plans.hitsMax);
    return { plan: plan(), expected, wanted: points.filter(({ key }) => !passed.has(key)) };
  }
}

function tableFor(purpose: Purpose, targets: Targets, label: string): CrashTablePlan {
  const { first, wanted, expected, activity, isForErrors = false } = purpose;
  const points = targets.all('crash point');
  // A common point waits, so that the system gets to its rare work.
  const oneInOf = ({ passes, runs }: Target): number => Math.max(1, Math.ceil((EARLY_SHARE * passes) / (runs || 1)));
  return {
    label,
    from: first?.key ?? '',
    takesUnseen: !isForErrors,
    revisits: activity === undefined && !isForErrors ? REVISITS : 0,
    open: Object.fromEntries([...expected, ...wanted].map((point) => [point.key, oneInOf(point)])),
    tries: Object.fromEntries([...points, ...targets.all('circumstance')].map(({ key, tries }) => [key, tries])),
    usualTries: rarestFirst(points)[points.length >> 1]?.tries ?? 0,
  };
}
