/**
 * What firedrill and the preloaded library say to each other. An order is a sequence of records that ends with `RUN`,
 * and a report is one that ends with `IDLE` or `EXIT`. preload/preload.h has the same numbers.
 */
export const KIND = {
  /** Order: the wall clock and the monotonic clock in microseconds, as two doubles. */
  CLOCK: 1,
  /** A whole order: start the server with these clocks. The id seeds its randomness. */
  START: 2,
  /** Order: a client has connected from "address port", or the server's own connection is established. */
  OPEN: 3,
  /** Order and report: bytes of a connection. */
  DATA: 4,
  /** Order and report: the end of a connection. */
  CLOSE: 5,
  /** Order: begin (id 1) or end (id 0) the state in which the server answers LOADING. */
  LOADING: 6,
  /** Order: writes to the append-only file fail (id 1) or work (id 0). */
  DISK_FULL: 7,
  /** A whole order: die at once. */
  KILL: 8,
  RUN: 9,
  /** Report: the server connects to "port host". */
  CONNECT: 10,
  /** Report: so many bytes of the append-only file are synced, as a double. */
  SYNCED: 11,
  /** Report: the server waits. The id is the time until its next timer in milliseconds, or -1. */
  IDLE: 12,
  /** Report: the server has ended. The id is its exit code, or 128 plus the signal. */
  EXIT: 13,
  /** Order: the send buffer of a connection is full (text "1"), or has room again. */
  FULL: 14,
  /** Report: a connection is kept alive, with "idle interval count" in seconds. */
  KEEP_ALIVE: 15,
} as const;

export interface LinkRecord {
  readonly kind: number;
  readonly id: number;
  /** Bytes, as latin1. */
  readonly text: string;
}

/** The kind, the id and the length of the text, as 32-bit integers. */
const HEAD_BYTES = 12;

export function packed(records: readonly LinkRecord[]): Buffer {
  const bytes = Buffer.allocUnsafe(records.reduce((sum, { text }) => sum + HEAD_BYTES + text.length, 0));
  let at = 0;
  for (const { kind, id, text } of records) {
    bytes.writeInt32LE(kind, at);
    bytes.writeInt32LE(id | 0, at + 4);
    bytes.writeInt32LE(text.length, at + 8);
    at += HEAD_BYTES + bytes.write(text, at + HEAD_BYTES, 'latin1');
  }
  return bytes;
}

/** Reads a whole report. The bytes that `read` returns need only last until its next call. */
export function readReport(read: () => Buffer): LinkRecord[] {
  const records: LinkRecord[] = [];
  let bytes = read();
  let at = 0;
  const need = (length: number): void => {
    if (bytes.length - at >= length) return;
    const pieces = [Buffer.from(bytes.subarray(at))];
    for (let have = pieces[0]!.length; have < length; have += pieces.at(-1)!.length) pieces.push(Buffer.from(read()));
    bytes = Buffer.concat(pieces);
    at = 0;
  };
  for (;;) {
    need(HEAD_BYTES);
    const [kind, id, length] = [bytes.readInt32LE(at), bytes.readInt32LE(at + 4), bytes.readInt32LE(at + 8)];
    at += HEAD_BYTES;
    need(length);
    records.push({ kind, id, text: bytes.toString('latin1', at, at + length) });
    at += length;
    if (kind === KIND.IDLE || kind === KIND.EXIT) return records;
  }
}

const doubles = Buffer.alloc(16);

export function clocksText(wallUs: number, monotonicUs: number): string {
  doubles.writeDoubleLE(wallUs, 0);
  doubles.writeDoubleLE(monotonicUs, 8);
  return doubles.toString('latin1');
}

export const doubleIn = (text: string): number => Buffer.from(text, 'latin1').readDoubleLE();
