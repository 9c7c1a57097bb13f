/** Counts over a whole search which faults have met which activities, and derives runs for the rarest pairs. */
import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { OF_CLUSTERS } from '../../faults/search/weights.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { countsAsTried } from '../../plan/tried.ts';
import type { Stream } from '../../sim/random.ts';
import { markOf, type Overlap } from './overlaps.ts';
import type { Chooser } from './rounds.ts';

/** A round that was planned counts a little, so that a pair which cannot come about does not get all of them. */
const PLANNED = 1 / 2;

type PlanOf = (choose: Chooser, seed: number) => RunPlan;

export class OverlapTable implements Deriver {
  readonly kind = 'overlap';
  readonly strategy = 'rounds';
  readonly share = OF_CLUSTERS.overlap;
  /** By mark: the runs in which the pair has met. */
  private readonly counts: Map<string, number>;
  private readonly planOf: PlanOf;

  constructor(overlaps: readonly Overlap[], planOf: PlanOf) {
    this.counts = new Map(overlaps.map((overlap) => [markOf(overlap), 0]));
    this.planOf = planOf;
  }

  learn(lesson: Lesson): void {
    if (countsAsTried(lesson)) for (const [mark] of lesson.reached) this.add(mark, 1);
  }

  derive(_name: string, drawOf: (label: string) => Stream): RunPlan {
    const countOf = (overlap: Overlap): number => this.counts.get(markOf(overlap))!;
    const rarest: Chooser = (overlaps, draw) => {
      const least = Math.min(...overlaps.map(countOf));
      const chosen = draw.pick(overlaps.filter((overlap) => countOf(overlap) === least));
      this.add(markOf(chosen), PLANNED);
      return chosen;
    };
    return this.planOf(rarest, drawOf('overlap').int(1, 0x7fff_ffff));
  }

  memory(): Record<string, number> {
    return Object.fromEntries(this.counts);
  }

  recall(memory: Record<string, number>): void {
    for (const [mark, count] of Object.entries(memory)) this.add(mark, count);
  }

  private add(mark: string, count: number): void {
    const before = this.counts.get(mark);
    if (before !== undefined) this.counts.set(mark, before + count);
  }
}
