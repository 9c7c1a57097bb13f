/** What a campaign stores of a failure beside its run. */
import type { RunRow } from '../../campaign/storage/database/rows.ts';
import type { FurtherWork } from '../investigate/investigation.ts';
import type { Explained } from './explained.ts';

/** It travels as JSON, so the recording is in base64. */
export interface SentSteps extends Pick<Explained, 'detail'>, Pick<Explained['bundle'], 'account'> {
  readonly recording?: string | undefined;
}

export const recordingIn = ({ recording }: Pick<SentSteps, 'recording'>): Uint8Array | undefined =>
  recording === undefined ? undefined : Buffer.from(recording, 'base64');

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

/** The row as it would be for the smallest run of its failure so far. */
export function smallestRow(row: RunRow, handed: HandedOver | undefined): RunRow {
  if (handed?.shrunk === undefined) return row;
  const { before, after } = handed.shrunk;
  const { plan, expected } = handed.bundle;
  const wallMs = (row.wallMs * after.events) / Math.max(1, before.events);
  return { ...row, planJson: JSON.stringify(plan), traceHash: expected.hash, wallMs };
}

/** However small the share of the time is, a new failure may take as long as so many of its runs to be cut short. */
export const CUTTING_RUNS = 3;
