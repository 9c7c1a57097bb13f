/** The source of the runs with checked scripts. Their strategies take turns, and so do the plans of each. */
import type { Deriver } from '../../engine/deriver.ts';
import { OF_CLUSTERS, SCRIPT_TURNS, type Share } from '../../faults/search/weights.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { itemAt } from '../../sim/invariant.ts';
import type { Stream } from '../../sim/random.ts';
import type { PlanOf, Strategy } from '../../system/planner/strategy.ts';

type Name = keyof typeof SCRIPT_TURNS;

export class ScriptRuns implements Deriver {
  readonly kind = 'scripts';
  readonly share: Share;
  readonly needsNoResults = true;
  private readonly plans: Readonly<Record<Name, readonly Strategy[]>>;
  private readonly planOf: PlanOf;
  /** The next strategy comes first. Each possible one has had a turn before any gets its second. */
  private readonly queue: Name[];
  private readonly counts = new Map<Name, number>();

  constructor(plans: ScriptRuns['plans'], planOf: PlanOf) {
    this.plans = plans;
    this.planOf = planOf;
    const names = (Object.keys(SCRIPT_TURNS) as Name[]).filter((name) => plans[name].length > 0);
    this.queue = [...names, ...names.flatMap((name) => Array<Name>(SCRIPT_TURNS[name] - 1).fill(name))];
    this.share = { ...OF_CLUSTERS.scripts, weight: OF_CLUSTERS.scripts.weight * Math.max(1, this.queue.length) };
  }

  /** That of the next run. */
  get strategy(): string {
    return this.queue[0] ?? '';
  }

  derive(_name: string, drawOf: (label: string) => Stream): RunPlan | null {
    const name = this.queue.shift();
    if (name === undefined) return null;
    this.queue.push(name);
    const count = this.counts.get(name) ?? 0;
    this.counts.set(name, count + 1);
    const plans = this.plans[name];
    return this.planOf(itemAt(plans, count % plans.length), drawOf(name).int(1, 0x7fff_ffff));
  }
}
