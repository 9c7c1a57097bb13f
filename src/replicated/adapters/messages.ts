/** What a run and the driver of an adapter say to each other. The run decides everything, so that all drivers act alike. */
import type { WorkloadInput } from '../../engine/histories/workloads/attempt.ts';

export type Order =
  | { readonly pauseMs: number }
  | { readonly id: number; readonly node: string; readonly input: WorkloadInput; readonly timeoutMs: number };

/** What an adapter is asked to do. */
export interface Operation {
  readonly node: string;
  readonly input: WorkloadInput | { readonly op: 'state' };
  readonly timeoutMs: number;
}

/** It ends by the operation's timeout, and never throws. */
export type Perform = (operation: Operation) => Promise<Result>;

export interface DriverSettings {
  /** The program to start. Without one the driver loads the adapter itself. */
  readonly command: readonly string[] | undefined;
  readonly isRealNode: boolean;
  /** How many orders it follows at once, if more than one. */
  readonly lanes?: number;
  /** Set for the client that reads the nodes' states. */
  readonly stateEveryMs: number | undefined;
}

/** How the last order ended. `wrong` says that the system's answer is wrong, and `malformed` that the adapter itself is. */
export type Result =
  | { readonly outcome: 'ok'; readonly output: unknown }
  | { readonly outcome: 'not-done' | 'unknown' | 'wrong' | 'malformed'; readonly error: string };

/** Node's own error follows this if the import of an adapter fails. Drivers import only types, so a test keeps their copy equal. */
export const NOT_LOADED = 'cannot be loaded: ';
