/** The source that repeats a passed run, and cuts the power at a moment at which that run had a value at risk. */
import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { EVERYBODY } from '../../faults/script.ts';
import { OF_CLUSTERS } from '../../faults/search/weights.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import type { Us } from '../../sim/time.ts';
import { markOfRisk, POWER_CUT, type Risk, risksIn } from '../copies/risks.ts';

/** A harmless risk comes again in most runs, so a search tests each only in so many. */
const TRIES_MAX = 3;

interface Try {
  readonly risk: Risk;
  readonly nth: number;
  readonly plan: RunPlan;
}

export class RiskRuns implements Deriver {
  readonly kind = 'risk';
  readonly share = OF_CLUSTERS.risk;
  private readonly longestUs: Us;
  private readonly counts = new Map<string, number>();
  private readonly waiting: Try[] = [];

  constructor(longestUs: Us) {
    this.longestUs = longestUs;
  }

  learn(lesson: Lesson): void {
    for (const risk of lesson.verdict === 'passed' ? risksIn(lesson.reached) : []) {
      const nth = (this.counts.get(markOfRisk(risk)) ?? 0) + 1;
      if (nth > TRIES_MAX) continue;
      const plan = lesson.plan();
      if (plan.faults.some(({ kind }) => kind === POWER_CUT)) return;
      this.counts.set(markOfRisk(risk), nth);
      this.waiting.push({ risk, nth, plan });
    }
  }

  /** The added fault changes nothing while it waits, so the run comes to the same moment again. */
  derive(): RunPlan | null {
    const first = this.waiting.sort((one, other) => one.nth - other.nth).shift();
    if (first === undefined) return null;
    const { plan, risk } = first;
    const cut: FaultPlan = {
      label: `at-risk-${plan.faults.length}`,
      kind: POWER_CUT,
      trigger: { kind: 'at', atUs: 0 },
      target: EVERYBODY,
      durationUs: this.longestUs,
      params: risk,
    };
    return { ...plan, faults: [...plan.faults, cut] };
  }
}
