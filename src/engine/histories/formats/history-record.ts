/** What readers of recorded histories share: what they give, and how they say what is wrong. */
import type { AppendLogInput, LogHead } from '../models/append-log.ts';
import type { KvInput, KvOutput, KvValue } from '../models/kv.ts';
import type { Transaction } from '../models/multi-register.ts';
import type { MutexInput } from '../models/mutex.ts';
import type { RegisterInput, RegisterOutput, RegisterValue } from '../models/register.ts';
import type { Operation } from '../sequential-model.ts';

/** An operation that remembers which process (or client) ran it. */
export interface RecordedOperation<Input, Output> extends Operation<Input, Output> {
  readonly process: number;
}

/** An operation on one of several append-only streams; `eventId` stands for the event. */
export type LogInput = AppendLogInput<number> & { readonly key: string };

/** The models of recorded histories. */
export type HistoryModel = RecordedHistory['model'];

/** What a file cannot say about itself. */
export interface Reading {
  /** What `:fail` of a compare-and-set means: only that it had no effect, or that it found another value. */
  readonly failedCas: 'no-effect' | 'compared';
}

/** The forms in which histories are recorded; docs/reference/histories.md describes them. */
export type HistoryFormat = 'jepsen' | 'edn' | 'kv-text' | 'firedrill';

export type RegisterOperation = RecordedOperation<RegisterInput, RegisterOutput>;
export type KvOperation = RecordedOperation<KvInput, KvOutput>;
export type LogOperation = RecordedOperation<LogInput, LogHead>;

/**
 * A history in call order. `callSeq` and `returnSeq` are line numbers where each event has a line of its own;
 * otherwise positions: among the events, or the recorder's own numbers.
 */
export type RecordedHistory = {
  readonly kind: 'history';
  readonly format: HistoryFormat;
  readonly positions: 'line' | 'position';
} & (
  | { readonly model: 'register'; readonly operations: readonly RegisterOperation[] }
  | { readonly model: 'kv'; readonly operations: readonly KvOperation[]; readonly absent: KvValue }
  | { readonly model: 'log'; readonly operations: readonly LogOperation[] }
  | { readonly model: 'mutex'; readonly operations: readonly RecordedOperation<MutexInput, 'done'>[] }
  | {
      readonly model: 'multi-register';
      readonly operations: readonly RecordedOperation<Transaction, readonly RegisterValue[]>[];
    }
);

/** What is wrong with a history and what to do; the line, where it is not the one just read. */
export interface HistoryFault {
  readonly kind: 'fault';
  readonly problem: string;
  readonly remedy: string;
  /** 0: the whole history is meant. */
  readonly line?: number;
  readonly column?: number;
}

/** Takes what a reader has found, if anything; reading goes on, so that all mistakes are told at once. */
export type Report = (found: HistoryFault | undefined) => void;

/** Reads one format, line by line, so that a history may be larger than memory holds as text. */
export interface HistoryReader {
  /** Takes the next line without its end; `number` counts from 1. Blank lines are not handed in. */
  line(text: string, number: number): void;
  /** After the last line. What it gives counts only if nothing was reported. */
  end(): RecordedHistory | undefined;
}

const TEXT_LENGTH_MAX = 120;
const INTEGER_SHAPE = /^-?\d+$/;

export function fault(problem: string, remedy: string): HistoryFault {
  return { kind: 'fault', problem, remedy };
}

/** Quotes a piece of a file so that control characters show, and shortens it. */
export function quote(text: string): string {
  return JSON.stringify(text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}...` : text);
}

/** A decimal integer below 2^53; undefined for anything else. */
export function integer(text: string): number | undefined {
  if (!INTEGER_SHAPE.test(text)) return undefined;
  const value = Number(text);
  // `+ 0` turns -0 into 0, which is another key for Object.is and the same value for a register.
  return Number.isSafeInteger(value) ? value + 0 : undefined;
}

/** The first of several operations by their calls, for `sort`. */
export function byCall(a: Operation<unknown, unknown>, b: Operation<unknown, unknown>): number {
  return a.callSeq - b.callSeq;
}
