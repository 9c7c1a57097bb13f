/** What shrinking finds out, and reports show. */
import type { FaultPlan, RunPlan } from './plan.ts';

/**
 * How far a failed run is made smaller. `cut` keeps the rounds and kinds of faults that its failure needs, as a gate does.
 * `faults` drops and simplifies single faults, as `fuzz` does. `coarse` also shrinks decisions, load and numbers, as `explore` does. `whole` shrinks
 * numbers in small steps too, and looks for the nearest plans that pass.
 */
export const DEPTHS = ['none', 'cut', 'faults', 'coarse', 'whole'] as const;
export type Depth = (typeof DEPTHS)[number];

/** The depths `cut` and `faults` make at most so many runs. */
export const CUT_RUNS_MAX = 6;
export const SHRINKING_RUNS_MAX = 40;

/** How long a cluster's trial run waits for a recovery. A failing run spends up to half of its cost on the whole wait. */
export const TRIAL_WAIT_US = 5_000_000;

/** Whether the depth `faults` applies. A scenario keeps its incident, and a race is minimal when it is found. */
export const isShrinkable = ({ variant, trial, faults }: RunPlan): boolean =>
  variant === 'swarm' && trial === undefined && faults.length > 0;

export type Ended = 'done' | 'runs' | 'time' | 'cancelled';

/** What makes a plan a long story, the weightiest first. All of it is counted up to the failure. */
export interface Counts {
  readonly faults: number;
  readonly steps: number;
  /** Listed chance decisions; those that rates made while the plan still has rates. */
  readonly decisions: number;
  /** Operations that clients began. */
  readonly operations: number;
  readonly clients: number;
  readonly replicas: number;
  readonly events: number;
}

/** What is changed about the minimal plan. */
export type Change =
  | { readonly kind: 'without-fault'; readonly fault: FaultPlan }
  | { readonly kind: 'shorter-fault'; readonly fault: FaultPlan; readonly durationUs: number }
  | { readonly kind: 'without-decision'; readonly index: number }
  | { readonly kind: 'without-step'; readonly step: string }
  | { readonly kind: 'without-bug'; readonly mutant: string };

/** The minimal plan with one change, run to its end. */
export interface Neighbour {
  readonly change: Change;
  /** When the changed plan's run leaves the failing one; -1: from the start. */
  readonly fromUs: number;
  readonly passes: boolean;
  /** Why its run proves nothing; '' when it passes or fails. */
  readonly inconclusive: string;
  /** The property by which it fails instead; '' when it passes or fails alike. */
  readonly instead: string;
}
