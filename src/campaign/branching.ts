import type { System } from '../engine/system.ts';
import { isCoveragePoint, isPointOfNode } from '../faults/rare-points.ts';
import type { RunPlan } from '../plan/plan.ts';
import { type Stream, stream } from '../sim/random.ts';

/** What a campaign stores of each run, as far as branching needs it. */
export interface Lesson {
  readonly verdict: string;
  readonly property?: string;
  readonly reached: readonly (readonly [mark: string, count: number])[];
  /** Given where the run may have had another plan than that of its seed. */
  readonly plan?: RunPlan;
}

/** What a campaign hands on to the next: how often each point was met, and the runs that met the rarest ones. */
export interface Memory {
  readonly visits: readonly (readonly [mark: string, visits: number])[];
  readonly stems: readonly { readonly plan: RunPlan; readonly depth: number; readonly marks: Lesson['reached'] }[];
}

/** Of each block of runs the last few are branches, so that the others stay ranges of consecutive seeds. */
const BLOCK = 16;
const BRANCHES = 4;
/** Until then every point of a model looks rare. A user's cluster gets far fewer runs, so it does not wait. */
const FIRST_BRANCH = 32;
/** Pairs are formed among this many points of a run, the rarest ones. */
const PAIRED = 8;
/** Branches of branches, up to this depth. Each adds faults, and a run with too many does little work. */
const DEPTH_MAX = 3;
/** Of so many places, drawn at random, the least visited one is taken. */
const CANDIDATES = 12;
/** The limits of a memory. */
const [STEMS_KEPT, POINTS_KEPT] = [128, 20_000];

/** A run from which others can branch. Its plan is made again when it is needed. */
interface Stem {
  readonly plan: () => RunPlan;
  readonly depth: number;
}

/** A coverage point, or a pair of points that one run has met. */
interface Place {
  /** Runs that have met it, and branches that were begun there. */
  visits: number;
  /** The newest run that has met it, and the points with how often that run reached them. */
  stem: Stem | null;
  marks: Lesson['reached'];
}

/**
 * The plans of a campaign that learns where its runs seldom get. A quarter of the runs repeat an earlier plan up to a point,
 * or pair of points, that few runs have met, and add faults there. Run `i` depends only on the runs before
 * {@link Branching.needs}, so the number of workers and the order of their results change nothing.
 */
export class Branching {
  private readonly system: System;
  private readonly drawn: (seed: number) => RunPlan;
  private readonly seedFrom: number;
  private readonly places = new Map<string, Place>();
  private readonly points: Place[] = [];
  private readonly pairs: Place[] = [];
  /** By index: results, and the stems of branches, that have not been learned from yet. */
  private readonly lessons = new Map<number, Lesson>();
  private readonly branches = new Map<number, Stem>();
  private learned = 0;
  private chosen = 0;

  constructor(system: System, drawn: (seed: number) => RunPlan, seedFrom: number) {
    this.system = system;
    this.drawn = drawn;
    this.seedFrom = seedFrom;
  }

  isBranch(index: number): boolean {
    return (index >= FIRST_BRANCH || this.system.learning !== undefined) && index % BLOCK >= BLOCK - BRANCHES;
  }

  /** How many of the first runs must have been reported before this one is planned. The gap keeps all workers busy. */
  needs(index: number): number {
    return this.isBranch(index) ? Math.max(index - 4_096, Math.floor((index * 3) / 4)) : 0;
  }

  /** Whether the results that the run needs have been reported. */
  isReady(index: number): boolean {
    const needed = this.needs(index);
    for (let at = this.learned; at < needed; at++) if (!this.lessons.has(at)) return false;
    return true;
  }

  /** Results may come in any order. */
  report(index: number, { verdict, property = '', reached, plan }: Lesson): void {
    this.lessons.set(index, { verdict, property, reached, ...(plan && { plan }) });
  }

  /** Branches must be asked for in ascending order, when they are ready. Other runs have the plan of their seed. */
  plan(index: number): RunPlan {
    if (!this.isBranch(index)) return this.fresh(index).plan();
    // A resumed campaign does not ask for the branches that it has stored, but later ones depend on them.
    for (; this.chosen <= index; this.chosen++) if (this.isBranch(this.chosen)) this.choose(this.chosen);
    return (this.branches.get(index) ?? this.fresh(index)).plan();
  }

  /** Goes on from an earlier campaign. To be called before anything else. */
  recall({ visits, stems }: Memory): void {
    for (const { plan, depth, marks } of stems) {
      const stem = { plan: () => plan, depth };
      for (const point of marks) this.visit(this.points, [point], stem);
    }
    for (const [mark, count] of visits) {
      this.visit(this.points, [[mark, 1]], null);
      this.places.get(mark)!.visits = count;
    }
  }

  /** Learns from all results up to the first that is missing. No plan may be asked for afterwards. */
  finish(): Memory {
    let end = this.learned;
    while (this.lessons.has(end)) end++;
    for (; this.chosen < end; this.chosen++) if (this.isBranch(this.chosen)) this.choose(this.chosen);
    while (this.learned < end) this.learn(this.learned++);
    const rarestFirst = this.points.toSorted((one, other) => one.visits - other.visits);
    const byStem = [...Map.groupBy(rarestFirst, ({ stem }) => stem)].filter(([stem]) => stem !== null);
    return {
      visits: rarestFirst.slice(-POINTS_KEPT).map(({ marks, visits }) => [marks[0]![0], visits]),
      stems: byStem.slice(0, STEMS_KEPT).map(([stem, places]) => ({
        plan: stem!.plan(),
        depth: stem!.depth,
        marks: places.flatMap(({ marks }) => marks),
      })),
    };
  }

  private fresh(index: number): Stem {
    return { plan: () => this.drawn(this.seedFrom + index), depth: 0 };
  }

  private choose(index: number): void {
    for (const needed = this.needs(index); this.learned < needed; this.learned++) this.learn(this.learned);
    const seed = this.seedFrom + index;
    const draw = stream(seed, 'branch/place');
    const place = leastVisited(draw, draw.chance(1, 2) ? this.points : this.pairs);
    if (place?.stem == null) return;
    place.visits++;
    const { stem } = place;
    const [mark, count] = draw.pick(place.marks);
    // Late occurrences often lie in the healing that ends every run, where no fault strikes.
    const point = { mark, nth: draw.int(1, draw.int(1, count)) };
    const plan = (): RunPlan => this.system.branch?.(stem.plan(), point, stream(seed, 'branch')) ?? this.drawn(seed);
    this.branches.set(index, { plan, depth: stem.depth + 1 });
  }

  private learn(index: number): void {
    const { verdict, property, reached, plan } = this.lessons.get(index) as Lesson;
    const run = this.branches.get(index) ?? (plan ? { plan: () => plan, depth: 0 } : this.fresh(index));
    // A history is judged late, and one known bug may fail every run that gets to a rare place.
    const isWhole = verdict === 'passed' || property === 'INV-WORKLOAD';
    const stem = isWhole && run.depth < DEPTH_MAX ? run : null;
    this.lessons.delete(index);
    this.branches.delete(index);
    const met = reached
      .filter(([mark]) => (this.system.learning === undefined ? isCoveragePoint(mark) : isPointOfNode(mark)))
      .map((point) => ({ point, visits: this.visit(this.points, [point], stem) }));
    const rarest = met.sort((one, other) => one.visits - other.visits).slice(0, PAIRED);
    const byName = rarest.map(({ point }) => point).sort(([one], [other]) => (one < other ? -1 : 1));
    for (const [at, point] of byName.entries()) {
      for (const other of byName.slice(at + 1)) this.visit(this.pairs, [point, other], stem);
    }
  }

  private visit(list: Place[], marks: Place['marks'], stem: Stem | null): number {
    const key = marks.map(([mark]) => mark).join('\n');
    let place = this.places.get(key);
    if (place === undefined) {
      place = { visits: 0, stem, marks };
      this.places.set(key, place);
      list.push(place);
    }
    if (stem !== null) Object.assign(place, { stem, marks });
    return ++place.visits;
  }
}

function leastVisited(draw: Stream, places: readonly Place[]): Place | undefined {
  if (places.length === 0) return undefined;
  const candidates = Array.from({ length: CANDIDATES }, () => draw.pick(places));
  return candidates.filter(({ stem }) => stem !== null).sort((one, other) => one.visits - other.visits)[0];
}
