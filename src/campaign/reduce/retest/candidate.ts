/**
 * A retest passes only if it has tried the places that the failure's own step may have now. Other places are merely near
 * the failure or the changed code, and can wait for the wider search. Each kind of trigger lists both.
 */
import type { RunPlan } from '../../../plan/plan.ts';
import type { RunResult } from '../../../plan/result.ts';

/** One run at a place that may have the bug. */
export interface Candidate {
  readonly id: string;
  /** The candidates at one place share this, and those at one of its passes share `pass`. */
  readonly place: string;
  readonly pass: string;
  readonly words: string;
  /** The site at which its crash point waits. */
  readonly site?: string;
  /** Its position among the candidates at its place, the nearest first. */
  readonly rank: number;
  /** The failure's own step may be there now, so every retest makes this run. */
  readonly isOwn: boolean;
  /** Without this run of the failure's own step the answer is no pass, even if the user has limited the runs. */
  readonly isNeeded: boolean;
  /** The labels of the faults at each place that it tries. One of each list must take effect. */
  readonly labels: readonly (readonly string[])[];
  /** `nth` replaces its pass. */
  plan(nth?: number): RunPlan;
}

/** Says whether runs have hit a place of the candidates, or have never come to it. Undefined while that is open. */
export type IsReached = (place: string) => boolean | undefined;

/** Says whether so few variations pass a new site that it gets no runs (rare-sites.ts). */
export type IsRare = (site: string) => boolean;

export interface CandidateSource {
  readonly candidates: readonly Candidate[];
  /** The words of the places that stand in for stored ones which are gone. */
  readonly movedTo: readonly string[];
  /** Why its candidates do not cover all places that the failure may have now. */
  readonly doubt?: string | undefined;
  /** Learns about the present build from any run, which may have other faults than the variations. */
  observe(result: RunResult, hasOtherFaults: boolean): void;
  atMovedPlaces(plan: RunPlan): RunPlan;
}

/** Gives the passes their runs in turns. */
export function inTurns<Pass>(passes: readonly Pass[], runs: number): { pass: Pass; rank: number; turn: number }[] {
  return Array.from({ length: passes.length === 0 ? 0 : runs }, (_, rank) => ({
    pass: passes[rank % passes.length]!,
    rank,
    turn: Math.floor(rank / passes.length),
  }));
}
