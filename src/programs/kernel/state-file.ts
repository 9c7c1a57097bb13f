/** The file to which a node writes its state. It is on no disk, and writing to it takes no simulated time. */
import type { CodeStack } from '../../sim/events.ts';

export const STATE_VARIABLE = 'FIREDRILL_STATE';
export const STATE_PATH = '/dev/firedrill-state';

/** One start of a program. */
export interface StateWriter {
  readonly isAlive: boolean;
}

export interface StateListener {
  /** The file exists only in a run that has this. `stack` works only during the call. */
  onStateLine?: ((host: number, writer: StateWriter, line: string, stack: () => CodeStack) => void) | undefined;
}
