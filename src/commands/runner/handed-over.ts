/** What a campaign stores of a failure beside its run. */
import type { FurtherWork } from '../investigate/investigation.ts';
import type { Explained } from './explained.ts';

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

/** However small the share of the time is, a new failure may take as long as so many of its runs to be cut short. */
export const CUTTING_RUNS = 3;
