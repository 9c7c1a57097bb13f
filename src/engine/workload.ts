import type { RunPlan } from '../plan/plan.ts';

/** Something of a system that `bench` measures, with all its properties on (R29). */
export interface Workload {
  readonly name: string;
  /**
   * `load`: the fault phase of one plan, without what it takes to build it. `runs`: whole runs, drawing their plans
   * included. `day`: one plan of 24 virtual hours, in which memory must not grow.
   */
  readonly measures: 'load' | 'runs' | 'day';
  /** The plans of one pass. */
  plans(): readonly RunPlan[];
}
