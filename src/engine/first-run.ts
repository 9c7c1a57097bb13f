import type { RunPlan } from '../plan/plan.ts';
import type { RunResult } from '../plan/result.ts';

/** What the run without faults of a user's system has shown. Its facts count the work that it did. */
export interface FirstRun extends Pick<RunResult, 'reached' | 'facts' | 'acknowledged'> {
  /** Why it did no work, as in "in the run without faults, all 12 requests got 401"; '' when it did some. */
  readonly noWork: string;
  readonly remedy: string;
  /** It did no work and has no failure that is worth showing, so no seed needs to run. */
  readonly isFutile: boolean;
  readonly hasFailed: boolean;
  /** If it failed only after its last restart, the words that say so. They follow the verb of a sentence. */
  readonly when?: string;
  /** Absent for a system with journeys, which has a run for each. */
  readonly findings?: RunResult['findings'];
  /** The plans that show its failures again. Every search runs them, because no seed need have the same failure. */
  readonly failedPlans: readonly RunPlan[];
  /** Stands in for the one plan of `failedPlans` where there is no time to run it again. Absent for a system with journeys. */
  readonly failure?: RunResult;
  /** An earlier command has seen that failure twice, and nothing has changed since. */
  readonly isRepeated?: true;
  /** Its first boot was costly, and a start from its saved disks has been much cheaper. */
  readonly disksPay?: boolean;
  /** Its failed requests, rejected statements and printed errors, a line each. */
  readonly errors: readonly string[];
}
