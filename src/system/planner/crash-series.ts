/** What a search has learned about the plans that repeat one activity: which crash points each of them leads to. */

import type { RunPlan } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';
import { THREAD_HOLD } from '../faults/program-faults.ts';
import type { PlanOf, Series } from './strategy.ts';

const ROUNDS_MIN = 8;
/** The first run of a long activity has so many rounds, and lets its crash points pass. */
const SURVEY_ROUNDS = 3;
/** A point that a run has passed so often will be passed in the next one too. */
const SURE_PASSES = 2;

export class CrashSeries {
  hasRun = false;
  isUnderWay = false;
  readonly series: Series;
  private readonly planOf: PlanOf;
  /** The most passes of each point in one run. */
  private readonly passed = new Map<string, number>();

  constructor(series: Series, planOf: PlanOf) {
    this.series = series;
    this.planOf = planOf;
  }

  /**
   * Hits keep a run from the later steps of its activity, so what earlier runs have passed still holds. It fades only
   * after a run that has tried hardly any of its points.
   */
  learn(passed: ReadonlyMap<string, number>, hasAdvanced: boolean): void {
    const fades = this.hasRun && !hasAdvanced;
    this.hasRun = true;
    this.isUnderWay = false;
    if (fades) for (const [key, passes] of this.passed) this.passed.set(key, Math.min(passes, SURE_PASSES) / 4);
    else for (const [key, passes] of passed) this.passed.set(key, Math.max(passes, this.passed.get(key) ?? 0));
  }

  leadsTo(key: string): boolean {
    return this.passed.has(key);
  }

  /** How many of these points a further run may be expected to try. */
  yieldAmong(keys: readonly string[]): number {
    const chances = keys.map((key) => Math.min(1, (this.passed.get(key) ?? 0) / SURE_PASSES));
    return chances.reduce((sum, chance) => sum + chance, 0);
  }

  /** A plan for these open points. */
  begin(keys: readonly string[], draw: Stream): { plan: RunPlan; isSurvey: boolean } {
    const { roundsMax, isLong = false, strategy } = this.series;
    const isSurvey = isLong && !this.hasRun && roundsMax > SURVEY_ROUNDS;
    const expected = Math.ceil(this.yieldAmong(keys));
    const rounds = isSurvey ? SURVEY_ROUNDS : Math.min(roundsMax, Math.max(ROUNDS_MIN, expected));
    const plan = this.planOf(strategy(rounds, !this.hasRun), draw.int(1, 0x7fff_ffff));
    this.isUnderWay = true;
    // Threads that are held would only keep the activity from getting on.
    return { plan: { ...plan, faults: plan.faults.filter(({ kind }) => kind !== THREAD_HOLD.kind) }, isSurvey };
  }
}
