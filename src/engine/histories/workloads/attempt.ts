/** The operations of the ready workloads, and what their checkers say about them. */

import { firstIndex } from '../../../plan/first-index.ts';
import type { Operation } from '../sequential-model.ts';

/** One step of a transaction on lists. */
export type ListStep =
  | { readonly op: 'append'; readonly key: string; readonly value: string }
  | { readonly op: 'read'; readonly key: string };

/** An entry of a log. Offsets grow, and may have gaps. */
export interface LogEntry {
  readonly offset: number;
  readonly value: string;
}

/** A change that a watch of keys delivers. A delete has the value null. */
export interface WatchEvent {
  readonly revision: number;
  readonly key: string;
  readonly value: string | null;
}

/** The answer to a read or a poll of history that is gone. `compacted` is the first position that the node still has. */
export interface Compacted {
  readonly compacted: number;
}

/** A message of a queue. The adapter gets its `receipt` back with the acknowledgement. */
export interface Delivery {
  readonly value: string;
  readonly receipt?: unknown;
}

/** An operation that a workload generates. No value is written twice in a run. */
export type WorkloadInput =
  | { readonly op: 'get'; readonly key: string; readonly level?: string }
  | { readonly op: 'put'; readonly key: string; readonly value: string }
  | { readonly op: 'cas'; readonly key: string; readonly from: string; readonly to: string }
  | { readonly op: 'delete'; readonly key: string }
  | { readonly op: 'lease'; readonly key: string; readonly value: string }
  | { readonly op: 'renew'; readonly key?: string; readonly owner?: string }
  | { readonly op: 'append'; readonly value: string; readonly partition?: number }
  | { readonly op: 'read'; readonly from: number; readonly partition?: number; readonly level?: string }
  | { readonly op: 'commit'; readonly offset: number; readonly partition?: number }
  | { readonly op: 'committed'; readonly partition?: number }
  | { readonly op: 'trim'; readonly before: number; readonly partition?: number }
  | { readonly op: 'watch'; readonly watcher: string; readonly from: number; readonly partition?: number }
  | { readonly op: 'poll'; readonly watcher: string; readonly from: number; readonly partition?: number }
  | { readonly op: 'unwatch'; readonly watcher: string }
  | { readonly op: 'dump' }
  | { readonly op: 'fill'; readonly count: number }
  | { readonly op: 'add'; readonly value: string }
  | { readonly op: 'list'; readonly level?: string }
  | { readonly op: 'enqueue'; readonly value: string }
  | { readonly op: 'receive' }
  | { readonly op: 'acknowledge'; readonly message: string; readonly receipt?: unknown }
  | { readonly op: 'acquire'; readonly owner: string }
  | { readonly op: 'release'; readonly owner: string }
  | { readonly op: 'transact'; readonly steps: readonly ListStep[] }
  | {
      readonly op: 'write';
      readonly name: string;
      /** The token that its generator has got. All attempts with one token are one operation. */
      readonly value: string;
      readonly input: unknown;
      readonly isRepeat?: true;
    }
  | { readonly op: 'query'; readonly name: string; readonly input: unknown }
  | { readonly op: 'action'; readonly name: string; readonly via?: string };

export type InputOf<Op> = Extract<WorkloadInput, { readonly op: Op }>;

/** An operation of the kind `own`. Its `input` and its output are the team's, and may be any JSON. */
export type OwnInput = InputOf<'write' | 'query'>;

/** An operation with its outcome. One that is `not-done` had no effect, and an `unknown` one may take effect at any time. */
export interface Attempt<Input = WorkloadInput> extends Operation<Input, unknown> {
  readonly client: number;
  /** The node that was asked, where that is known. */
  readonly node?: string;
  /** Tells the processes of that node apart. It is set only if the same one ran from the call to the answer. */
  process?: number;
  /** It is set if no fault, restart, election or action came between this time and the answer. */
  calmSinceUs?: number;
  /** Operations with the same number have no restart of any node and no clock fault between them. */
  epoch?: number;
  readonly callUs: number;
  outcome: 'ok' | 'not-done' | 'unknown';
  output: unknown;
  returnSeq: number;
  returnUs: number | null;
  /** A read of a node that has had its time to catch up. What it lacks is lost. */
  isFinal?: boolean;
}

export interface Anomaly {
  /** The same for all anomalies of a kind. */
  readonly name: string;
  readonly text: string;
  /** The few operations that contradict each other. */
  readonly attempts: readonly Attempt<unknown>[];
  /** Where those operations only reveal an older problem: what the history shows of its beginning. */
  readonly course?: Course;
  /** The kind of operation whose answer is impossible, where one check covers several kinds. */
  readonly op?: string;
  /** What that operation has returned in the place of the right value, where the history shows it. */
  readonly answer?: 'missing' | 'stale';
  /** The whole reply of that operation and the right one, where a team's own model has rejected it. */
  readonly replies?: { readonly got: string; readonly want: string };
  /** A value that is in a log twice, or has moved as if others were. */
  readonly duplicate?: { readonly value: string; readonly hasOnlyMoved: boolean };
  /** The change to the config that allows it, where that is not its name under `allow`. */
  readonly edit?: string;
  /** The larger anomaly that earlier versions reported for this history. Users have stored its name and circumstance. */
  readonly former?: Anomaly;
}

export interface Course {
  /** The problem, as far as the history shows it, arose between these times. */
  readonly fromUs: number;
  readonly untilUs: number;
  /** The first is the moment at which the problem showed. The next, if there is one, is at about `fromUs`. */
  readonly facts: readonly { readonly atUs: number; readonly text: string }[];
}

/** Null: the history is valid. `too-large`: the checker gave up. */
export type Judgement = Anomaly | null | 'too-large';

export function anomaly(name: string, text: string, ...attempts: (Attempt<unknown> | undefined)[]): Anomaly {
  const shown = [...new Set(attempts)].filter((each) => each !== undefined);
  return { name, text, attempts: shown.sort((one, other) => one.callSeq - other.callSeq) };
}

export function only<Op extends WorkloadInput['op']>(
  history: readonly Attempt[],
  ...ops: Op[]
): Attempt<InputOf<Op>>[] {
  return history.filter((each): each is Attempt<InputOf<Op>> => ops.includes(each.input.op as Op));
}

/** An adapter may complete these operations without any answer from the node. */
export function isOfWatch({ op }: { readonly op: string }): boolean {
  return op === 'watch' || op === 'poll' || op === 'unwatch';
}

export const isOwn = (input: WorkloadInput): input is OwnInput => input.op === 'write' || input.op === 'query';

/** The key of `readLevels` that a read has. The usual reads have none. */
export const levelOf = (input: WorkloadInput): string | undefined => ('level' in input ? input.level : undefined);

export const nameAtLevel = (op: string, level: string | undefined): string =>
  level === undefined ? op : `${op} (${level})`;

/** The name under which an operation is counted. */
export const nameOf = (input: WorkloadInput): string =>
  isOwn(input) ? input.name : nameAtLevel(input.op, levelOf(input));

/** Whether reading this from JSON may have changed a whole number, so that two different ones would look equal. */
export function hasRoundedNumber(value: unknown): boolean {
  let isRounded = false;
  JSON.stringify(value, (_, each) => {
    isRounded ||= Number.isInteger(each) && !Number.isSafeInteger(each);
    return each;
  });
  return isRounded;
}

export function writtenValue({ input }: Attempt): string | undefined {
  if (input.op === 'cas') return input.to;
  return 'value' in input ? input.value : undefined;
}

export function processOf({ node, process }: Attempt): string | undefined {
  return process === undefined ? undefined : `${node} ${process}`;
}

export function partitionOf({ input }: Attempt): number | undefined {
  return 'partition' in input ? input.partition : undefined;
}

/** The entries or events that a read or a poll has returned. */
export function itemsOf<Item extends LogEntry | WatchEvent>({ output }: Attempt): readonly Item[] {
  return Array.isArray(output) ? output : [];
}

export function compactionOf({ output }: Attempt): number | undefined {
  return (output as Partial<Compacted> | null | undefined)?.compacted;
}

/** The index of the first item of a sorted list whose position is at least `from`. */
export function firstFrom<Item>(items: readonly Item[], from: number, positionOf: (item: Item) => number): number {
  return firstIndex(0, items.length, (at) => positionOf(items[at]!) >= from);
}

export function isOk({ outcome }: Attempt<unknown>): boolean {
  return outcome === 'ok';
}

/** When an operation that has succeeded got its answer. */
export function returnOf({ returnUs }: Attempt<unknown>): number {
  if (returnUs === null) throw new Error('an invariant of firedrill is broken: an operation has no answer');
  return returnUs;
}

/** The operations that have succeeded, in the order of their answers. */
export function answersOf<Each extends Attempt>(attempts: readonly Each[]): Each[] {
  return attempts.filter(isOk).sort((one, other) => one.returnSeq - other.returnSeq);
}

/** The anomaly of a read that returns a value although `write`, the only operation that writes it, cannot have done so. */
export function unwritten(value: string, write: Attempt | undefined, read: Attempt): Anomaly | null {
  if (write === undefined || write.callSeq > read.returnSeq)
    return anomaly(
      'invented',
      `a read returned ${JSON.stringify(value.slice(0, 200))}, which no client had written`,
      read,
    );
  if (write.outcome !== 'not-done') return null;
  return anomaly('rejected write', `a read returned ${value}, whose write was reported as not done`, write, read);
}

/** Two operations of which the first was acknowledged before the second began, and yet has the higher rank. */
export function inversion<Each extends Attempt>(
  attempts: readonly Each[],
  rankOf: (attempt: Each) => number,
): [earlier: Each, later: Each] | null {
  let lastCalled: Each | undefined;
  for (const attempt of attempts.toSorted((one, other) => rankOf(one) - rankOf(other))) {
    if (lastCalled !== undefined && attempt.returnSeq < lastCalled.callSeq) return [attempt, lastCalled];
    if (lastCalled === undefined || attempt.callSeq > lastCalled.callSeq) lastCalled = attempt;
  }
  return null;
}
