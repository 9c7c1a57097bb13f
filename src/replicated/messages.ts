/** What a run and the driver of an adapter say to each other. The run decides everything, so that all drivers act alike. */
import type { WorkloadInput } from '../engine/histories/workloads/attempt.ts';

export type Order =
  | { readonly pauseMs: number }
  | { readonly id: number; readonly node: string; readonly input: WorkloadInput; readonly timeoutMs: number };

/** How the last order ended. `malformed` says that the adapter itself is wrong. */
export type Result =
  | { readonly outcome: 'ok'; readonly output: unknown }
  | { readonly outcome: 'not-done' | 'unknown' | 'malformed'; readonly error: string };
