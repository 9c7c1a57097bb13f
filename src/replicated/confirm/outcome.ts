/** What a real run is asked to do, and what it reports. The two travel between processes as JSON. */

export type DiskKind = 'ext4' | 'model';

export interface RunOrder {
  /** The folder of the reproduction, with the schedule and the parts. */
  readonly folder: string;
  /** An empty tmpfs that only this run sees. */
  readonly scratch: string;
  readonly tools: Tools;
  readonly disk: DiskKind;
  readonly isControl: boolean;
  /** The time limit. */
  readonly seconds: number;
}

/** The paths of the programs that a run needs. Those for ext4 are '' with the model. */
export type Tools = Readonly<Record<'sandbox' | 'ip' | 'mkfs' | 'mount' | 'umount', string>>;

export interface Outcome {
  readonly isSame: boolean;
  /** Every check that has failed. */
  readonly failures: readonly { readonly site: string; readonly text: string }[];
  /** It has come as far as a power loss. */
  readonly hasPowerLoss: boolean;
  /** What the run has done beside its schedule. */
  readonly added: readonly string[];
  /** The steps that did not come about. */
  readonly missed: readonly string[];
  /** Why the run could not be made, or was not finished. It then shows nothing. */
  readonly error?: string;
  /** That error is a bug of this folder, or a failure of its tools. */
  readonly isOurs?: boolean;
  /** The steps as they were played, between the lines of the programs. */
  readonly log: readonly string[];
  /** The same without the text of programs. */
  readonly steps: readonly string[];
}

export const outOfTime = (seconds: number): string => `it was not over after ${seconds} s`;

export const brokenRun = (error: string): Outcome => ({
  isSame: false,
  failures: [],
  hasPowerLoss: false,
  added: [],
  missed: [],
  error,
  log: [],
  steps: [],
});
