/** The table of the crash points that a search has seen and tried. It derives the runs that go for the open ones. */
import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { partsOfKey, pointsOf } from '../../plan/crash-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';
import type { CrashPlans } from './crash-plans.ts';

/** A point is given up when so many runs that were made for it have not tried it. */
const MISSES_MAX = 2;
/** A point that no run of so many campaigns has passed is no longer in the program. */
const CAMPAIGNS_KEPT = 7;
const STEMS_KEPT = 32;
/** A plan holds the table, so that must not grow without end. */
const POINTS_MAX = 10_000;
/** What an I/O error leaves on the disk is random, and shows only after a second fault. So it needs more tries. */
const TRIES_OF_ERROR = 4;
const RECENT_SEEDS = 16;
/** When no point is open, derived runs become rarer, down to one after so many seeds. */
const SEEDS_BETWEEN_MAX = 8;
/** Files are seldom where the bugs of a web service are. */
const FIRST_WITH_OWN_CLIENTS = 64;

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

export class CrashTable implements Deriver {
  readonly kind = 'crash';
  private readonly plans: CrashPlans;
  private readonly isExhaustive: boolean;
  private readonly points = new Map<string, Point>();
  /** Over all campaigns: the hits of each point, in all and in each circumstance. */
  private readonly tries = new Map<string, number>();
  /** By the name of a run that is under way: the point that it was made for, and all that are left to it. */
  private readonly pending = new Map<string, { readonly aim: string; readonly granted: readonly string[] }>();
  private recent: readonly Stem[] = [];

  /** An exhaustive table goes on after the last seed, until no point is open. */
  constructor(plans: CrashPlans, isExhaustive: boolean) {
    this.plans = plans;
    this.isExhaustive = isExhaustive;
  }

  due(seeds: number, isLast: boolean): number {
    if (this.isExhaustive) return isLast ? Infinity : 0;
    if (this.plans.hasOwnClients) return Number(seeds >= FIRST_WITH_OWN_CLIENTS && seeds % SEEDS_BETWEEN_MAX === 0);
    const between = this.open().length > 0 ? 1 : Math.min(SEEDS_BETWEEN_MAX, 1 + (this.usualTries >> 2));
    return Number(seeds > 2 && seeds % between === 0);
  }

  learn(lesson: Lesson): void {
    const { passed, tried } = pointsOf(lesson);
    const hits = [...passed.keys()].reduce((sum, key) => sum + (tried.get(key) ?? 0), 0);
    const stem = { plan: lesson.plan, passed, hits };
    for (const [key, passes] of passed) this.notePasses(key, passes, stem);
    for (const [key, count] of tried) {
      const point = this.points.get(pointIn(key));
      if (point === undefined) continue;
      point.isTriedNow = true;
      this.tries.set(key, (this.tries.get(key) ?? 0) + count);
    }
    const name = lesson.derived ?? '';
    const aim = this.points.get(this.pending.get(name)?.aim ?? '');
    if (aim?.isTriedNow === false) aim.misses++;
    this.pending.delete(name);
    if (name === '' && passed.size > 0 && lesson.verdict !== 'failed')
      this.recent = [...this.recent, stem].slice(-RECENT_SEEDS);
  }

  derive(name: string, drawOf: (label: string) => Stream): RunPlan | null {
    const draw = drawOf('crash-table');
    const open = this.open();
    const [aim = '', point] = this.aimAmong(open, draw) ?? [];
    const isWaiting = [...this.pending.values()].some((run) => run.aim !== '');
    const mayRevisit = !isWaiting && !this.isExhaustive && !this.plans.hasOwnClients && this.recent.length > 0;
    const stem = point?.stem ?? (mayRevisit ? draw.pick(this.recent) : undefined);
    if (stem === undefined) return null;
    // What a fault does at a site may depend on the data, so the least tried points come round again.
    const wanted = point === undefined ? this.leastTried(draw) : open;
    const near = wanted.map(([key]) => key).filter((key) => stem.passed.has(key));
    // Where a run has more open points than hits, repeating its beginning would only lose time.
    const from = near.length > this.plans.hitsMax && !this.isExhaustive && draw.chance(1, 2) ? '' : aim;
    // Runs that are under way at the same time would all hit the same points, so each gets a part of them.
    const own = new Set([aim, ...draw.shuffle(near).slice(0, this.plans.hitsMax)]);
    const granted = wanted.filter(([key]) => own.has(key) || (!stem.passed.has(key) && draw.chance(1, 3)));
    this.pending.set(name, { aim: from, granted: granted.map(([key]) => key) });
    const plan = stem.plan();
    const label = `points-${draw.int(0, 0x7fff_ffff).toString(36)}`;
    const crashTable = { label, from, ...this.countsFor(granted) };
    return { ...plan, faults: [...plan.faults, this.plans.sweepOfTable(plan, label, draw)], crashTable };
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
    const taken = new Set([...this.pending.values()].flatMap(({ granted }) => granted));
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
  private aimAmong(open: readonly Entry[], draw: Stream): Entry | undefined {
    const neverTried = open.filter(([key]) => !this.tries.has(key));
    const entries = neverTried.length > 0 ? neverTried : open;
    return entries.length === 0 ? undefined : entries[draw.int(0, draw.int(0, entries.length - 1))];
  }

  private countsFor(open: readonly Entry[]): Omit<NonNullable<RunPlan['crashTable']>, 'label' | 'from'> {
    const ofPoints = [...this.points.keys()].map((key) => [key, this.tries.get(key) ?? 0] as const);
    return {
      open: Object.fromEntries(open.map(([key, { passes, runs }]) => [key, runs === 0 ? 1 : Math.ceil(passes / runs)])),
      tries: Object.fromEntries([...ofPoints, ...this.tries]),
      usualTries: this.usualTries,
    };
  }
}

const newPoint = (): Point => ({ runs: 0, passes: 0, isTriedNow: false, misses: 0, age: 0, stem: undefined });

/** A key without its circumstance. */
const pointIn = (key: string): string => key.split(' ', 2).join(' ');
