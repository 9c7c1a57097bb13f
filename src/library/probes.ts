/** What services may say about themselves. Outside a simulation these do nothing, and this file loads nothing. */
import type { NodeState } from '../system/definition/cluster.ts';

/** Marks a case that the tests must reach. `explore` fails if this call was made, but `fact` was never true in any run. */
export const sometimes: (name: string, fact?: boolean) => void = () => {};

/** Fails the run when `fact` is false. `detail` is shown as JSON. */
export const always: (name: string, fact: boolean, detail?: unknown) => void = () => {};

/**
 * Performs a client's operation, and records its input and output as JSON in the run's `history`. An operation that throws
 * has an unknown outcome: it may take effect later, or never.
 */
export const operation: <Output>(input: unknown, perform: () => Promise<Output>) => Promise<Output> = (_, perform) =>
  perform();

/** With `state: 'exposed'`, firedrill calls `read` after every event of this process. It must not change anything. */
export const exposeState: (read: () => NodeState | null) => void = () => {};
