import type { RunPlan } from '../../plan/plan.ts';

/** A finished run as a strategy sees it. */
export interface FoldedRun {
  /** Place of the plan in its generation. */
  readonly index: number;
  readonly plan: RunPlan;
  readonly events: number;
  /** Sorted, distinct features. */
  readonly coverage: readonly number[];
  readonly verdict: string;
  /** Operations that clients saw acknowledged. */
  readonly acknowledged: number;
  /** How many of the plan's faults took effect. */
  readonly faultsFired: number;
}

/** A plan and where it comes from: the name of the generator, with the parent of a mutated plan. */
export interface PlannedRun {
  readonly plan: RunPlan;
  readonly origin: string;
}

/**
 * A source of plans. Generation `g` is a function of the campaign's seed, the seeds handed in and the runs folded for
 * all generations before it, in plan order: workers only execute (R25).
 */
export interface Strategy {
  readonly name: string;
  /** One plan for each seed, in their order. Asking twice gives the same plans. */
  generation(g: number, seeds: readonly number[]): readonly PlannedRun[];
  /** Takes in the runs of generation `g`, in any order: they are sorted by `index`. */
  fold(g: number, runs: readonly FoldedRun[]): void;
}
