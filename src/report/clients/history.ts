/** What the clients of a workload saw, as the views draw it. Its size does not grow with the number of operations. */
export interface ClientHistory {
  /** Of the whole run. */
  readonly count: number;
  /** In the order of their calls: those that contradict each other, and those nearest to the steps of the failure. */
  readonly operations: readonly ClientOperation[];
  /** When the last write was acknowledged, or -1. */
  readonly lastWriteUs: number;
  /** For each interval of `intervalUs` from the start, how many operations ended in it, in the order of {@link ENDINGS}. */
  readonly answers: readonly (readonly number[])[];
  readonly intervalUs: number;
  /** Of points that a plot would draw on top of each other, only one is kept. */
  readonly latencies: readonly (readonly [callUs: number, tookUs: number, ending: Ending])[];
  /** Of each node that reports a commit number: that number at the end of each interval, or -1 without one. */
  readonly commits: readonly { readonly node: string; readonly numbers: readonly number[] }[];
  readonly leaders: readonly Leadership[];
}

/** `written` is an acknowledged write, and `answered` is any other success. */
export const ENDINGS = ['written', 'answered', 'not-done', 'unknown'] as const;
export type Ending = (typeof ENDINGS)[number];

export interface ClientOperation {
  readonly client: string;
  readonly callUs: number;
  /** When the answer came, or when the client gave up. */
  readonly endUs: number;
  readonly ending: Ending;
  readonly text: string;
  /** The request and its outcome, in a few words each. */
  readonly label?: readonly string[] | undefined;
  /** Of one that contradicts others: its number in the steps, from 1. */
  readonly number?: number;
  /** So many operations before this one are left out. */
  readonly skipped?: number;
}

/** A time in which a node has reported that it leads. */
export interface Leadership {
  readonly node: string;
  readonly fromUs: number;
  readonly toUs: number;
}

export const isContradicting = ({ number }: ClientOperation): boolean => number !== undefined;

export const numberedText = ({ number, text }: ClientOperation): string =>
  number === undefined ? text : `#${number} ${text}`;
