import { digestBytes } from './disk/digest.ts';
import type { NoteEvent, TraceEvent } from './events.ts';
import { hi32 } from './mix.ts';
import { PaddedBytes, type Written } from './padded.ts';
import type { Us } from './time.ts';
import { WordReader, wordText } from './words.ts';

/** Kinds of trace records: what an event was. The numbers enter the hash. */
export const RECORD = {
  draw: 0,
  deliver: 1,
  timer: 2,
  disk: 3,
  start: 4,
  send: 5,
  drop: 6,
  crash: 7,
  fault: 8,
  operator: 9,
  log: 10,
  mark: 11,
  write: 12,
  note: 13,
} as const;

/** One line of a recorded trace. `text` is filled only while recording. */
export interface TraceRecord {
  readonly index: number;
  readonly atUs: Us;
  readonly kind: number;
  readonly host: number;
  readonly a: number;
  readonly b: number;
  readonly c: number;
  readonly text: string;
  /** Of a statement to a real server. */
  readonly data?: StatementData;
  /** What `text` was made from. */
  readonly event?: TraceEvent;
}

/** A statement when it is answered or begins to wait, or the end of a session inside a transaction. */
export interface StatementData {
  readonly type: 'statement';
  readonly server: string;
  /** One number for each connection to this server in the run. */
  readonly session: number;
  /** The client's host, and the user's file and line that sent the statement ('' when it is not known). */
  readonly client: number;
  readonly site: string;
  /** With its parameters. */
  readonly text: string;
  /** Such as `UPDATE 1`, `SELECT 1: balance=100`, `ERROR 40001 ...` or `waits for session 3`. */
  readonly outcome: string;
  /** The statement or its answer was lost with the connection, or the transaction was rolled back unasked. */
  readonly mishap?: 'lost' | 'rollback' | undefined;
  /** Of the session afterwards. */
  readonly state: 'idle' | 'transaction' | 'failed';
  /** The true time at which the statement reached the server. */
  readonly sentUs: Us;
  /** One number for each transaction block in the run; absent outside of one. */
  readonly transaction?: number;
  /** The sessions that hold what it waits for. */
  readonly waitsFor?: readonly number[];
}

/**
 * The append-only trace of a run and its rolling 64-bit hash (R24a): two 32-bit lanes over integers only. The hash is
 * the same whether records are kept or not, and whatever checkers listen: recording only adds `text`.
 */
export class Trace {
  /** Number of folds so far; the position of a divergence. */
  count: number;
  /** Whether records (with texts) are kept. */
  readonly recording: boolean;
  readonly records: TraceRecord[];
  /** When set, the hash after every `checkpointEvery` folds is kept, to find the first divergence by bisection. */
  readonly checkpoints: number[];
  private readonly reader = new WordReader();
  private lane0: number;
  private lane1: number;

  constructor(recording: boolean) {
    this.count = 0;
    this.recording = recording;
    this.records = [];
    this.checkpoints = [];
    this.lane0 = 0x6a09e667 | 0;
    this.lane1 = 0xbb67ae85 | 0;
  }

  /** Folds one event into the hash: four integers and the time. */
  fold(atUs: Us, kind: number, host: number, a: number, b: number, c: number): void {
    let x = this.lane0;
    let y = this.lane1;
    x = Math.imul(x ^ atUs, 0x85ebca6b);
    y = Math.imul(y ^ hi32(atUs), 0xc2b2ae35);
    x = Math.imul((x ^ (kind << 16) ^ host) + ((y << 13) | (y >>> 19)), 0x27d4eb2f);
    y = Math.imul((y ^ a) + ((x << 17) | (x >>> 15)), 0x165667b1);
    x = Math.imul((x ^ b) + ((y << 11) | (y >>> 21)), 0x9e3779b1);
    y = Math.imul((y ^ c) + ((x << 7) | (x >>> 25)), 0x85ebca77);
    this.lane0 = x ^ (y >>> 15);
    this.lane1 = y ^ (x >>> 13);
    this.count++;
    if ((this.count & 1023) === 0 && this.checkpoints.length < 1 << 20) this.checkpoints.push(this.lane0);
  }

  /** Folds a write to a file, of which `file` is the key word. */
  foldWrite(atUs: Us, host: number, file: number, offsetBytes: number, bytes: Written): void {
    let digest = bytes.length;
    if (bytes instanceof PaddedBytes) {
      for (const piece of bytes.pieces) digest = Math.imul(digest, 0x9e3779b1) ^ this.digestOf(piece);
    } else digest = this.digestOf(bytes);
    this.fold(atUs, RECORD.write, host, file, offsetBytes, digest);
  }

  private digestOf(bytes: Uint8Array): number {
    return digestBytes(bytes, this.reader.wordsOf(bytes));
  }

  /** Folds a draw's result, so that the first divergent draw is found and not only its consequence. */
  foldDraw(value: number): void {
    this.lane0 = Math.imul(this.lane0 ^ value, 0x9e3779b1) ^ (this.lane1 >>> 11);
    this.lane1 = (Math.imul(this.lane1, 0x85ebca77) + this.lane0) | 0;
  }

  /** Keeps a record while recording; call {@link fold} as well for anything that is part of the hash. */
  record(
    atUs: Us,
    kind: number,
    host: number,
    a: number,
    b: number,
    c: number,
    text: string,
    event?: TraceEvent,
  ): void {
    this.records.push({ index: this.count, atUs, kind, host, a, b, c, text, ...(event && { event }) });
  }

  /** Leaves a note for explanations, if the run is recorded. Notes are no part of the hash. */
  note(atUs: Us, host: number, text: string, event: NoteEvent): void {
    if (this.recording) this.record(atUs, RECORD.note, host, 0, 0, 0, text, event);
  }

  /**
   * For a run that was stopped from outside in the middle of an event, at a point that depends on real time. The hash then
   * covers only where the run was: the time and the number of that event.
   */
  abandon(atUs: Us, events: number): void {
    this.count = this.checkpoints.length = this.lane0 = this.lane1 = 0;
    this.fold(atUs, RECORD.crash, -1, events, 0, 0);
  }

  /** Half of the hash. */
  get word(): number {
    return this.lane0;
  }

  /** The hash as 16 hexadecimal digits. */
  hash(): string {
    return wordText(this.lane0) + wordText(this.lane1);
  }
}
