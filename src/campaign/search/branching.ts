import type { Deriver, Lesson } from '../../engine/deriver.ts';
import type { System } from '../../engine/system.ts';
import { FAULT_EPISODE, isCoveragePoint, isPointOfNode } from '../../faults/rare-points.ts';
import { OF_CLUSTERS, OF_OTHERS, type Share } from '../../faults/search/weights.ts';
import { pointsOf } from '../../plan/crash-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';

/** What a campaign hands on to the next: how often each point was met, and the runs that met the rarest ones. */
interface Memory {
  readonly visits: readonly (readonly [mark: string, visits: number])[];
  readonly stems: readonly { readonly plan: RunPlan; readonly depth: number; readonly marks: Lesson['reached'] }[];
}

/** Pairs are formed among this many points of a run, the rarest ones. */
const PAIRED = 8;
/** Branches of branches, up to this depth. Each adds faults, and a run with too many does little work. */
const DEPTH_MAX = 3;
/** Of so many places, drawn at random, the least visited one is taken. */
const CANDIDATES = 12;
/** A place may have no stem, or one that bears no more faults. */
const TRIES = 8;
/** A branch repeats its stem, which is dear if that has tried dozens of crash points. */
const TRIED_MAX = 32;
/** The limits of a memory. */
const STEMS_KEPT = 128;
const POINTS_KEPT = 20_000;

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

/** A branch repeats an earlier plan up to a point, or a pair of points, that few runs have met, and adds faults there. */
export class Branching implements Deriver {
  readonly kind = 'branch';
  readonly share: Share;
  private readonly system: System;
  private readonly places = new Map<string, Place>();
  private readonly points: Place[] = [];
  private readonly pairs: Place[] = [];
  /** The depths of the branches that have not been learned from yet, by name. */
  private readonly depths = new Map<string, number>();

  constructor(system: System) {
    this.system = system;
    this.share = (system.learning === undefined ? OF_OTHERS : OF_CLUSTERS).branch;
  }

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

  memory(): Memory {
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

  derive(name: string, streamOf: (label: string) => Stream): RunPlan | null {
    const places = streamOf('branch/place');
    let plan: RunPlan | null = null;
    for (let tries = 0; plan === null && tries < TRIES; tries++) plan = this.branch(name, places, streamOf('branch'));
    return plan;
  }

  private branch(name: string, draw: Stream, faults: Stream): RunPlan | null {
    const place = leastVisited(draw, draw.chance(1, 2) ? this.points : this.pairs);
    if (place?.stem == null) return null;
    place.visits++;
    const { stem } = place;
    const [mark, count] = draw.pick(place.marks);
    // Late occurrences often lie in the healing that ends every run, where no fault strikes.
    const point = { mark, nth: draw.int(1, draw.int(1, count)) };
    const plan = this.system.branch?.(stem.plan(), point, faults) ?? null;
    if (plan !== null) this.depths.set(name, stem.depth + 1);
    return plan;
  }

  learn({ verdict, property, reached, plan, derived = '' }: Lesson): void {
    const run = { plan, depth: this.depths.get(derived) ?? 0 };
    this.depths.delete(derived);
    // A history is judged late, and one known bug may fail every run that gets to a rare place.
    const isWhole = verdict === 'passed' || property === 'INV-WORKLOAD';
    const isCheap = pointsOf({ reached }).hit.size <= TRIED_MAX;
    const stem = isWhole && isCheap && run.depth < DEPTH_MAX ? run : null;
    const met = reached
      // The end of an episode is no step of the system, and no fault starts after the last one.
      .filter(([mark]) => mark !== FAULT_EPISODE)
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
