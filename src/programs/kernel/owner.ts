import type { Closable } from './calls.ts';
import type { Intake } from './intake.ts';

/** A life of a program, to what it has opened. */
export interface Owner {
  readonly isAlive: boolean;
  /** Its writes to sockets are always taken whole, because it keeps no queue of its own. */
  readonly writesWhole?: boolean;
  /** Given if the program reads whatever it is handed. */
  readonly intake?: Intake;
  /** What the host closes when it ends. */
  readonly opened: Set<Closable>;
  /** Runs a callback of the program, and all that follows from it at once. Never called from within the program. */
  enter(action: () => void): void;
}
