/** The source that repeats a passed run, and cuts the power at a moment at which that run had a value or a file at risk. */

import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { EVERYBODY } from '../../faults/script.ts';
import { OF_CLUSTERS } from '../../faults/search/weights.ts';
import { partsOfKey, pointsOf, SWEEP, URGENT_FAULTS } from '../../plan/crash-points.ts';
import { nameOfFact } from '../../plan/facts/names.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import type { Us } from '../../sim/time.ts';
import { POWER_CUT, type Risk, risksOf } from '../copies/risks.ts';

/** A harmless risk comes again in most runs, so a search tests each only in so many. */
const TRIES_MAX = 3;

const FROM_START: Pick<FaultPlan, 'trigger' | 'target'> = { trigger: { kind: 'at', atUs: 0 }, target: EVERYBODY };

interface Try {
  readonly nth: number;
  readonly cost: number;
  readonly plan: RunPlan;
  /** The crash point that it is for. */
  readonly point?: string;
}

export class RiskRuns implements Deriver {
  readonly kind = 'risk';
  readonly share = OF_CLUSTERS.risk;
  private readonly longestUs: Us;
  private readonly counts = new Map<string, number>();
  private readonly hit = new Set<string>();
  private waiting: Try[] = [];

  constructor(longestUs: Us) {
    this.longestUs = longestUs;
  }

  learn(lesson: Lesson): void {
    const risks = risksOf(lesson);
    const { passed, hit } = pointsOf(lesson);
    const urgent = [...passed.keys()].filter((key) => URGENT_FAULTS.includes(partsOfKey(key).fault));
    for (const key of urgent) if (hit.has(key)) this.hit.add(key);
    const unseen = urgent.filter((key) => !this.counts.has(key));
    if (lesson.verdict !== 'passed' || risks.length + unseen.length === 0) return;
    const [plan, cost] = [lesson.plan(), lesson.cost];
    for (const point of unseen) {
      this.counts.set(point, 1);
      // The first try of a value's risk is more likely to fail.
      this.waiting.push({ nth: 2, cost, point, plan: withHitAt(point, plan) });
    }
    for (const risk of plan.faults.some(({ kind }) => kind === POWER_CUT) ? [] : risks) {
      const nth = (this.counts.get(nameOfFact('risks', risk)) ?? 0) + 1;
      this.counts.set(nameOfFact('risks', risk), nth);
      if (nth <= TRIES_MAX) this.waiting.push({ nth, cost, plan: this.withCutAt(risk, plan) });
    }
  }

  /** The added fault changes nothing while it waits, so the run comes to the same moment again. */
  derive(): RunPlan | null {
    this.waiting = this.waiting.filter(({ point = '' }) => !this.hit.has(point));
    return this.waiting.sort((one, other) => one.nth - other.nth || one.cost - other.cost).shift()?.plan ?? null;
  }

  private withCutAt(risk: Risk, plan: RunPlan): RunPlan {
    const label = `at-risk-${plan.faults.length}`;
    const cut = { label, kind: POWER_CUT, ...FROM_START, durationUs: this.longestUs, params: risk };
    return { ...plan, faults: [...plan.faults, cut] };
  }
}

/** The runs for crash points are dear and therefore few, so the points of a missing sync do not wait for those. */
function withHitAt(point: string, plan: RunPlan): RunPlan {
  const label = `at-risk-${plan.faults.length}`;
  // A sweep with a single hit would not wait for the point of the table.
  const sweep = { label, kind: SWEEP, ...FROM_START, durationUs: 0, params: { hits: 2 } };
  const crashTable = { label, from: point, takesUnseen: false, revisits: 0, open: {}, tries: {}, usualTries: 0 };
  return { ...plan, faults: [...plan.faults, sweep], crashTable };
}
