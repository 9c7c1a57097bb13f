/** What a campaign stores of a failure beside its run. */
import type { RunResult } from '../../plan/result.ts';
import type { Explained } from './explained.ts';

export type FurtherWork = 'shrinking' | 'recording' | 'checks';

interface Size {
  readonly faults: number;
  readonly events: number;
  readonly virtualUs: number;
}

export interface Shrinkage {
  readonly before: Size;
  readonly after: Size;
  /** The variations that were tried. */
  readonly runs: number;
}

/** With `shrunk`, the bundle and the detail are those of the shrunk run. A run that was not recorded has no detail. */
export interface HandedOver extends Pick<Explained, 'bundle'> {
  readonly detail?: Explained['detail'] | undefined;
  readonly shrunk?: Shrinkage | undefined;
  /** What the time was too short for. Absent if the campaign has not come back to the failure after its second run. */
  readonly putOff?: readonly FurtherWork[];
}

/** A scenario keeps its incident, and a race is minimal when it is found. */
export const isShrinkable = ({ variant, trial, faults }: RunResult['plan']): boolean =>
  variant === 'swarm' && trial === undefined && faults.length > 0;

/** A campaign shrinks a failure with at most so many runs. */
export const SHRINKING_RUNS_MAX = 40;

/** However small the share of the time is, a new failure may take as long as so many of its runs to be cut short. */
export const CUTTING_RUNS = 3;
