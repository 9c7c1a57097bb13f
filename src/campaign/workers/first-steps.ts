/**
 * Takes the first steps of a failure to the terminal, from whichever process records it. They come before the further runs
 * that shrink the failure and test its causes, which may take minutes.
 */
import type { RunResult } from '../../plan/result.ts';
import { costOf } from '../search/cost.ts';

/** A cheaper run takes about a second or less, so a replay shows its steps at once. */
const COST_MIN = 10_000;

/** From a worker, before its answer. */
export interface StepsMessage {
  readonly kind: 'steps';
  readonly traceHash: string;
  readonly text: string;
  readonly quotes?: readonly string[];
}

/** By the hash of the run. A failure that is expected or accepted has no entry. */
const printers = new Map<string, (text: string) => void>();
let send: ((message: StepsMessage) => void) | undefined;

export const isCostly = (result: RunResult): boolean => costOf(result) >= COST_MIN;

/** Has the steps of this failure printed as soon as a run has recorded them. */
export function awaitSteps(result: RunResult, print: (text: string) => void): void {
  if (result.verdict === 'failed' && isCostly(result)) printers.set(result.traceHash, print);
}

/** For a worker, which does not know what its command waits for. */
export function sendStepsWith(sender: typeof send): void {
  send = sender;
}

export const areStepsAwaited = (result: RunResult): boolean =>
  send === undefined ? printers.has(result.traceHash) : isCostly(result);

export function showSteps(traceHash: string, text: string): void {
  send?.({ kind: 'steps', traceHash, text });
  printers.get(traceHash)?.(text);
  printers.delete(traceHash);
}
