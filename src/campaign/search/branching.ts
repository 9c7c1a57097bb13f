import type { Deriver, Lesson } from '../../engine/deriver.ts';
import type { System } from '../../engine/system.ts';
import { FAULT_EPISODE, isCoveragePoint } from '../../faults/rare-points.ts';
import type { Targets } from '../../faults/search/targets.ts';
import { OF_OTHERS } from '../../faults/search/weights.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';

/** Pairs are formed among this many points of a run, the rarest ones. */
const PAIRED = 8;
/** Branches of branches, up to this depth. Each adds faults, and a run with too many does little work. */
const DEPTH_MAX = 3;
/** Of so many random targets, the least tried one is taken. */
const CANDIDATES = 12;
/** A target may have no run, or one that bears no more faults. */
const ATTEMPTS = 8;

/** A branch repeats an earlier plan up to a point, or a pair of points, that few runs have met, and adds faults there. */
export class Branching implements Deriver {
  readonly kind = 'branch';
  readonly share = OF_OTHERS.branch;
  private readonly system: System;
  /** The depths of the branches that have not been learned from yet, by name. */
  private readonly depths = new Map<string, number>();

  constructor(system: System) {
    this.system = system;
  }

  derive(name: string, streamOf: (label: string) => Stream, targets: Targets): RunPlan | null {
    const draw = streamOf('branch/place');
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const all = targets.all(draw.chance(1, 2) ? 'mark' : 'pair of marks');
      const candidates = Array.from({ length: all.length && CANDIDATES }, () => draw.pick(all));
      const [target] = candidates.filter(({ run }) => run !== undefined).sort((one, other) => one.tries - other.tries);
      if (target === undefined) continue;
      const run = target.try().run!;
      const mark = draw.pick(target.key.split('\n'));
      // Late occurrences often lie in the healing that ends every run, where no fault strikes.
      const point = { mark, nth: draw.int(1, draw.int(1, run.passed.get(mark)!)) };
      const plan = this.system.branch!(run.plan(), point, streamOf('branch'));
      if (plan === null) continue;
      this.depths.set(name, run.depth + 1);
      return plan;
    }
    return null;
  }

  learn({ verdict, property, reached, plan, cost, derived = '' }: Lesson, targets: Targets): void {
    const depth = this.depths.get(derived) ?? 0;
    this.depths.delete(derived);
    // The end of an episode is no step of the system, and no fault starts after the last one.
    const passed = new Map(reached.filter(([mark]) => mark !== FAULT_EPISODE && isCoveragePoint(mark)));
    // A history is judged late, and one known bug may fail every run that gets to a rare place.
    const isWhole = verdict === 'passed' || property === 'INV-WORKLOAD';
    const run = isWhole && depth < DEPTH_MAX ? { plan, cost, depth, passed } : undefined;
    const met = [...passed.keys()].map((mark) => targets.get('mark', mark).reach(1, run).try());
    const rarest = met.sort((one, other) => one.tries - other.tries).slice(0, PAIRED);
    const marks = rarest.map(({ key }) => key).sort();
    for (const [at, mark] of marks.entries()) {
      for (const other of marks.slice(at + 1)) targets.get('pair of marks', `${mark}\n${other}`).reach(1, run).try();
    }
  }
}
