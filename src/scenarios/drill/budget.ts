import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { isLost } from '../../plan/result.ts';
import type { RunPlans } from '../controls/edits.ts';

export interface DrillLimits {
  readonly runsMax: number;
  /** How much of the drill's wall time is used, from 0 to 1. It decides how far a drill gets, never how a run ends. */
  timeUsed(): number;
  /** How many plans the workers take at once. */
  readonly batch: number;
  /** Runs plans, and cuts them off when the time is over. Such a run is inconclusive. */
  readonly runInTime?: RunPlans;
}

/** Runs the plans of one drill and counts them against its limits. */
export class DrillBudget {
  runs = 0;
  readonly batch: number;
  private readonly limits: DrillLimits;
  private readonly runPlans: RunPlans;

  constructor(limits: DrillLimits, runPlans: RunPlans) {
    this.limits = limits;
    this.batch = limits.batch;
    this.runPlans = runPlans;
  }

  /** Whether less than this share of the runs and of the time is used. */
  isBelow(share: number): boolean {
    return this.runs < share * this.limits.runsMax && this.limits.timeUsed() < share;
  }

  all(plans: readonly RunPlan[]): Promise<readonly RunResult[]> {
    this.runs += plans.length;
    return this.runPlans(plans);
  }

  /** For runs from which nothing is concluded if they are inconclusive. */
  inTime(plans: readonly RunPlan[]): Promise<readonly RunResult[]> {
    this.runs += plans.length;
    return (this.limits.runInTime ?? this.runPlans)(plans);
  }

  async one(plan: RunPlan): Promise<RunResult> {
    return (await this.all([plan]))[0]!;
  }
}

export function failsBy({ verdict, findings }: RunResult, property: string): boolean {
  return verdict === 'failed' && findings.some((finding) => finding.property === property);
}

/** Whether a run that goes on past other findings shows that a property holds. */
export function holdsIn(result: RunResult, property: string): boolean {
  const isCutShort = isLost(result) || result.reason === 'out-of-budget' || result.reason === 'undecided';
  return !isCutShort && result.findings.every((finding) => finding.property !== property);
}
