/** The table of the crash points that a search has seen and tried. It derives the runs that go for the open ones. */

import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { AFTER_LAST_SEED, type Share } from '../../faults/search/weights.ts';
import { pairOf, partsOfKey, pointsOf, UNDOES_RENAME } from '../../plan/crash-points.ts';
import type { CrashTablePlan, FaultPlan, RunPlan } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';
import { UNFINISHED_SYNC } from '../faults/call-kinds.ts';
import type { CrashPlans } from './crash-plans.ts';
import type { CrashSeries } from './crash-series.ts';

/** A point is given up when so many runs that were made for it have not tried it. */
const MISSES_MAX = 2;
/** A point that no run of so many campaigns has passed is no longer in the program. */
const CAMPAIGNS_KEPT = 7;
/** A sweep with a single hit would be part of a script. */
const HITS_MIN = 2;
const STEMS_KEPT = 32;
/** A plan holds the table, so that must not grow without end. */
const POINTS_MAX = 10_000;
/** What an I/O error leaves on the disk is random, and shows only after a second fault. So it needs more tries. */
const TRIES_OF_ERROR = 4;
const RECENT_SEEDS = 16;
/** An open point is hit within this share of its usual passes, because the hits before it shorten the work. */
const EARLY_SHARE = 1 / 8;
/** Most hits of a run are kept for the open points. */
const REVISITS = 8;
/** Few enough for some rounds of a series to end without a hit. */
const POINTS_AGAIN = 12;
/** A series is not worth its run for fewer points. */
const YIELD_MIN = 3;
/** A series that has not run yet is taken to lead to so many. */
const YIELD_UNKNOWN = 16;

/** A run that can be repeated to get to its points. */
interface Stem {
  plan(): RunPlan;
  readonly passed: ReadonlyMap<string, number>;
  /** The hits that a repetition has to go through, at most. */
  readonly hits: number;
}

interface Point {
  /** The runs of this search that have passed it, and their passes. */
  runs: number;
  passes: number;
  isTriedNow: boolean;
  misses: number;
  /** The campaigns since the last one that passed it. */
  age: number;
  stem: Stem | undefined;
}

interface Memory {
  readonly tries: Readonly<Record<string, number>>;
  readonly ages: Readonly<Record<string, number>>;
  readonly stems: readonly { readonly plan: RunPlan; readonly points: readonly string[] }[];
}

type Entry = readonly [key: string, point: Point];

/** What a derived run is made for. */
interface Errand extends Pick<CrashTablePlan, 'from' | 'takesUnseen' | 'revisits'> {
  readonly plan: RunPlan;
  readonly series?: CrashSeries;
  /** What differs from the usual fault of a run with a table. */
  readonly sweep?: Partial<FaultPlan>;
  /** The points that it is expected to pass. Other runs leave them alone while it is under way. */
  readonly own: readonly Entry[];
  /** Those that it hits too if it comes by. */
  readonly others: readonly Entry[];
}

export class CrashTable implements Deriver {
  readonly kind = 'crash';
  readonly share: Share;
  private readonly plans: CrashPlans;
  private readonly isExhaustive: boolean;
  private readonly points = new Map<string, Point>();
  /** Over all campaigns: the hits of each point, in all and in each circumstance. */
  private readonly tries = new Map<string, number>();
  private readonly series: readonly CrashSeries[];
  /** By the names of the runs that are under way. */
  private readonly pending = new Map<string, Errand>();
  private turn = 0;
  /** Many hits may bring an accepted failure about, which ends a run before anything checks them. Later runs make fewer. */
  private hitsMax: number;
  private recent: readonly Stem[] = [];

  /** An exhaustive table goes on after the last seed, until no point is open. */
  constructor(plans: CrashPlans, series: readonly CrashSeries[], isExhaustive: boolean) {
    this.series = series;
    this.plans = plans;
    this.hitsMax = plans.hitsMax;
    this.isExhaustive = isExhaustive;
    this.share = isExhaustive ? AFTER_LAST_SEED : plans.share;
  }

  learn(lesson: Lesson): void {
    const { passed, hit, tried } = pointsOf(lesson);
    const hits = [...passed.keys()].reduce((sum, key) => sum + (hit.get(key) ?? 0), 0);
    const stem = { plan: lesson.plan, passed, hits };
    for (const [key, passes] of passed) this.notePasses(key, passes, stem);
    for (const [key, count] of tried) {
      const point = this.points.get(pointIn(key));
      if (point === undefined) continue;
      point.isTriedNow = true;
      this.tries.set(key, (this.tries.get(key) ?? 0) + count);
    }
    const name = lesson.derived ?? '';
    const errand = this.pending.get(name);
    const aim = this.points.get(errand?.from ?? '');
    errand?.series?.learn(passed, errand.own.filter(([key]) => tried.has(key)).length >= YIELD_MIN);
    const isCutShort = errand !== undefined && lesson.isAccepted === true && tried.size < hit.size;
    const mayDoBetter = isCutShort && hits > HITS_MIN && this.hitsMax > HITS_MIN;
    if (aim?.isTriedNow === false && !mayDoBetter) aim.misses++;
    if (isCutShort) this.hitsMax = Math.max(HITS_MIN, Math.min(hits, this.hitsMax) >> 1);
    else if (errand !== undefined && tried.size > 0) this.hitsMax = Math.min(this.plans.hitsMax, this.hitsMax + 1);
    this.pending.delete(name);
    if (name === '' && passed.size > 0 && lesson.verdict !== 'failed')
      this.recent = [...this.recent, stem].slice(-RECENT_SEEDS);
  }

  derive(name: string, drawOf: (label: string) => Stream): RunPlan | null {
    const draw = drawOf('crash-table');
    const open = this.open();
    const again = this.turn % 3 === 2 ? (this.atSyncs(draw) ?? this.seriesAgain(open, draw)) : undefined;
    const errand = again ?? (open.length > 0 ? this.errandAmong(open, draw) : this.revisit(draw));
    if (errand === undefined) return null;
    this.turn++;
    this.pending.set(name, errand);
    const { plan } = errand;
    const label = `points-${draw.int(0, 0x7fff_ffff).toString(36)}`;
    const crashTable = this.tableFor(errand, label);
    const sweep = { ...this.plans.sweepOfTable(plan, label, draw), ...errand.sweep };
    const params = { ...sweep.params, hits: this.hitsMax };
    return { ...plan, faults: [...plan.faults, { ...sweep, params }], crashTable };
  }

  memory(): Memory {
    const kept = new Map([...this.points].filter(([, { age }]) => age < CAMPAIGNS_KEPT));
    const rarestFirst = this.inOrder([...kept].filter(([, { stem, misses }]) => stem && misses < MISSES_MAX));
    const byStem = [...Map.groupBy(rarestFirst, ([, { stem }]) => stem!)].slice(0, STEMS_KEPT);
    return {
      tries: Object.fromEntries([...this.tries].filter(([key]) => kept.has(pointIn(key)))),
      ages: Object.fromEntries([...kept].map(([key, { age }]) => [key, age])),
      stems: byStem.map(([stem, entries]) => ({ plan: stem.plan(), points: entries.map(([key]) => key) })),
    };
  }

  recall(memory: unknown): void {
    const { tries, ages, stems } = memory as Memory;
    for (const [key, count] of Object.entries(tries)) this.tries.set(key, count);
    for (const [key, age] of Object.entries(ages)) this.points.set(key, { ...newPoint(), age: age + 1 });
    for (const { plan, points } of stems) {
      // With a new build it may take another way, so any run of this search is the better stem.
      const stem = { plan: () => plan, passed: new Map(points.map((key) => [key, 1])), hits: Infinity };
      for (const key of points) this.points.get(key)!.stem = stem;
    }
  }

  /** An unfinished sync does harm only with certain data, so it needs many tries. Clusters get theirs from `storm`. */
  private atSyncs(draw: Stream): Errand | undefined {
    const { plans, recent } = this;
    if (!plans.mayLeaveSyncs || this.series.length > 0 || recent.length === 0) return undefined;
    const params = { hits: plans.hitsMax, within: 2, only: UNFINISHED_SYNC };
    return { ...this.onStem(draw.pick(recent), [], draw), sweep: { params } };
  }

  /** An interrupted action does harm only with certain data, so the rare points of its series get further tries. */
  private seriesAgain(open: readonly Entry[], draw: Stream): Errand | undefined {
    const free = this.series.filter(({ series, isUnderWay }) => series.isOfAction && !isUnderWay);
    if (this.isExhaustive || free.length === 0 || this.series.some(({ hasRun }) => !hasRun)) return undefined;
    const series = free[Math.floor(this.turn / 3) % free.length]!;
    const ascending = this.inOrder([...this.points].filter(([key]) => series.leadsTo(key)));
    const own = draw.shuffle(ascending.slice(0, ascending.length >> 1)).slice(0, POINTS_AGAIN);
    const { plan } = series.begin(keysOf(ascending.slice(0, 2 * POINTS_AGAIN)), draw);
    return { plan, series, from: '', own, others: this.oneOfEachOpenPair(open), takesUnseen: true, revisits: 0 };
  }

  private errandAmong(open: readonly Entry[], draw: Stream): Errand {
    const { turn } = this;
    const pairs = this.oneOfEachOpenPair(draw.shuffle(open));
    const renames = open.filter(undoesRename);
    const newRenames = renames.filter(([key]) => !this.tries.has(key));
    // In a cluster, further hits would often bring the node a snapshot that hides its damage.
    if (newRenames.length > 0 && turn % 4 === 3 && this.series.length > 0)
      return { ...this.repetition(newRenames[0]!, newRenames, draw), takesUnseen: false, revisits: 0 };
    // The first run takes the points that all runs pass, so that they disturb no series.
    const series = turn % 4 === 0 ? undefined : this.inSeries([...pairs, ...renames], draw);
    if (series !== undefined) return series;
    if (pairs.length === 0) return this.inSeries(open, draw) ?? this.repetition(this.aimAmong(open, draw), open, draw);
    const wanted = this.series.length > 0 && pairs.length > this.plans.hitsMax / 2 ? pairs : open;
    return this.repetition(this.aimAmong(pairs, draw), wanted, draw);
  }

  /** The series that promises most of these points. */
  private inSeries(wanted: readonly Entry[], draw: Stream): Errand | undefined {
    const isCommon = ([key]: Entry): boolean =>
      this.recent.filter(({ passed }) => passed.has(key)).length > this.recent.length / 2;
    // Any run can try the common points, and their hits would hold a long activity up.
    const rare = wanted.filter((entry) => !isCommon(entry));
    const wantedIn = ({ series }: CrashSeries): readonly Entry[] => (series.isLong ? rare : wanted);
    const worthOf = (each: CrashSeries): number =>
      each.hasRun ? each.yieldAmong(keysOf(wantedIn(each))) : YIELD_UNKNOWN;
    const free = this.series.filter((each) => !each.isUnderWay && worthOf(each) >= YIELD_MIN);
    const [series] = free.toSorted((one, other) => worthOf(other) - worthOf(one));
    if (series === undefined) return undefined;
    const { plan, isSurvey } = series.begin(keysOf(wantedIn(series)), draw);
    const others = isSurvey ? wanted.filter(undoesRename) : wantedIn(series);
    const own = others.filter((entry) => (series.hasRun ? series.leadsTo(entry[0]) : isCommon(entry)));
    const { hitsFrom } = series.series;
    const sweep = hitsFrom ? { trigger: hitsFrom } : {};
    return { plan, series, sweep, from: '', own, others, takesUnseen: !isSurvey, revisits: 0 };
  }

  /** Repeats an earlier run up to a point. */
  private repetition(aim: Entry, wanted: readonly Entry[], draw: Stream): Errand {
    const [from, { stem }] = aim;
    const errand = this.onStem(stem!, wanted, draw);
    // Where a run has more open points than hits, repeating its beginning would only lose time.
    const beginsAnywhere = errand.own.length === this.plans.hitsMax && !this.isExhaustive && draw.chance(1, 2);
    return { ...errand, from: beginsAnywhere ? '' : from, own: [aim, ...errand.own] };
  }

  /** What a fault does at a site may depend on the data, so the least tried points come round again. */
  private revisit(draw: Stream): Errand | undefined {
    const isWaiting = [...this.pending.values()].some(({ from }) => from !== '');
    if (isWaiting || this.isExhaustive || this.plans.hasOwnClients || this.recent.length === 0) return undefined;
    return this.onStem(draw.pick(this.recent), this.leastTried(draw), draw);
  }

  private onStem(stem: Stem, wanted: readonly Entry[], draw: Stream): Errand {
    const own = draw.shuffle(wanted.filter(([key]) => stem.passed.has(key))).slice(0, this.plans.hitsMax);
    const others = wanted.filter(([key]) => !stem.passed.has(key));
    return { plan: stem.plan(), from: '', own, others, takesUnseen: true, revisits: REVISITS };
  }

  /** For each site and kind of fault that this search has not tried, the point that runs pass most often. */
  private oneOfEachOpenPair(open: readonly Entry[]): Entry[] {
    const tried = [...this.points].filter(([, { isTriedNow }]) => isTriedNow);
    const closed = new Set([...tried, ...this.taken].map(([key]) => pairOf(key)));
    const ascending = open.toSorted((one, other) => one[1].runs - other[1].runs);
    const byPair = new Map(ascending.map((entry) => [pairOf(entry[0]), entry]));
    return this.inOrder([...byPair.values()].filter(([key]) => !closed.has(pairOf(key))));
  }

  private get taken(): Entry[] {
    return [...this.pending.values()].flatMap(({ own }) => own);
  }

  private notePasses(key: string, passes: number, stem: Stem): void {
    if (!this.points.has(key) && this.points.size < POINTS_MAX) this.points.set(key, newPoint());
    const point = this.points.get(key);
    if (point === undefined) return;
    point.runs++;
    point.passes += passes;
    point.age = 0;
    // A run that passes a site often can try all its faults.
    const worthOf = (each: Stem): number => Math.min(8, each.passed.get(key)!) / (8 + each.hits);
    if (point.stem === undefined || point.misses > 0 || worthOf(stem) >= worthOf(point.stem)) point.stem = stem;
  }

  /** The points that this search can still try, without those of the runs that are under way. */
  private open(): Entry[] {
    const taken = new Set(this.taken.map(([key]) => key));
    const isOpen = ([key, { isTriedNow, misses, stem }]: Entry): boolean =>
      !isTriedNow && misses < MISSES_MAX && stem !== undefined && !taken.has(key);
    return this.inOrder([...this.points].filter(isOpen));
  }

  private get usualTries(): number {
    const ascending = [...this.points.keys()].map((key) => this.tries.get(key) ?? 0).sort((one, other) => one - other);
    return ascending[ascending.length >> 1] ?? 0;
  }

  private leastTried(draw: Stream): Entry[] {
    const triesOf = ([key]: Entry): number =>
      (this.tries.get(key) ?? 0) / (partsOfKey(key).fault === 'error' ? TRIES_OF_ERROR : 1);
    const ascending = draw.shuffle([...this.points]).toSorted((one, other) => triesOf(one) - triesOf(other));
    return ascending.slice(0, this.plans.hitsMax >> 1);
  }

  /** Points that no campaign has tried come first, and among them the rare ones. */
  private inOrder(entries: readonly Entry[]): Entry[] {
    const rankOf = ([key]: Entry): number => Number(this.tries.has(key));
    return entries.toSorted((one, other) => rankOf(one) - rankOf(other) || one[1].passes - other[1].passes);
  }

  /** Mostly one of the first. Always taking the rarest would spend a whole run on each of them. */
  private aimAmong(open: readonly Entry[], draw: Stream): Entry {
    const neverTried = open.filter(([key]) => !this.tries.has(key));
    const entries = neverTried.length > 0 ? neverTried : open;
    return entries[draw.int(0, draw.int(0, entries.length - 1))]!;
  }

  private tableFor({ from, own, others, takesUnseen, revisits }: Errand, label: string): CrashTablePlan {
    // A common point waits, so that the system gets to its rare work.
    const oneInOf = ({ passes, runs }: Point): number => Math.max(1, Math.ceil((EARLY_SHARE * passes) / (runs || 1)));
    const ofPoints = [...this.points.keys()].map((key) => [key, this.tries.get(key) ?? 0] as const);
    return {
      label,
      from,
      takesUnseen,
      revisits,
      open: Object.fromEntries([...own, ...others].map(([key, point]) => [key, oneInOf(point)])),
      tries: Object.fromEntries([...ofPoints, ...this.tries]),
      usualTries: this.usualTries,
    };
  }
}

const keysOf = (entries: readonly Entry[]): string[] => entries.map(([key]) => key);

const undoesRename = ([key]: Entry): boolean => partsOfKey(key).fault === UNDOES_RENAME;

const newPoint = (): Point => ({ runs: 0, passes: 0, isTriedNow: false, misses: 0, age: 0, stem: undefined });

/** A key without its circumstance. */
const pointIn = (key: string): string => key.split(' ', 2).join(' ');
