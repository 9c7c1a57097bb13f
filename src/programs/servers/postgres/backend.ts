import { MS, SECOND } from '../../../sim/time.ts';
import type { Address } from '../../kernel/calls.ts';
import type { Probing } from '../../kernel/tcp-timeouts.ts';
import type { Link } from '../daemon.ts';
import { NO_BYTES } from './wire.ts';

/** The simulator's end of lock-step. src/programs/servers/postgres/preload/preload.h has the layout of orders and reports. */

export const SIGNAL = { hangUp: 1, interrupt: 2, terminate: 15 } as const;

/** Files that a restart treats otherwise than the end of all sessions does. */
export const WRITTEN = { unloggedTable: 1, settings: 2 } as const;

const ORDER_BYTES = 80;
const REPORT_BYTES = 64;
const FLAG = {
  isClientGone: 1,
  freeze: 2,
  namesBlockers: 4,
  isReset: 8,
  isFull: 16,
  isStandby: 32,
  hasHungUp: 64,
} as const;
const REASONS = ['reads', 'waits', 'commits', 'exits', 'unsupported', 'pauses', 'writes'] as const;
const WORD = 2 ** 32;

export interface Clock {
  readonly wallUs: number;
  readonly monotonicUs: number;
}

/** Lets a backend run until it would wait, for its client or anything else, or commit. */
export interface Order extends Clock {
  readonly input?: Buffer;
  /** A bit for each signal. */
  readonly signals?: number;
  readonly isClientGone?: boolean;
  /** The client has closed its end. Unlike with `isClientGone`, some of its messages may still be unread. */
  readonly hasHungUp?: boolean;
  readonly isReset?: boolean;
  /** The client has not read what it was sent, so a backend that writes more must wait. */
  readonly isFull?: boolean;
  /** It stops at the nth point inside a statement. src/programs/servers/postgres/preload/statement.c lists the points. */
  readonly pauseAt?: number;
  readonly namesBlockers?: boolean;
  readonly stallUs?: number;
  readonly flushLsn?: number;
}

export interface Report {
  readonly reason: (typeof REASONS)[number];
  /** When it wants to run again without being woken, on the monotonic clock. */
  readonly dueUs: number;
  /** For the client. With the reason `unsupported`, what the statement has tried to do. */
  readonly output: Buffer;
  readonly signals: readonly (readonly [pid: number, signal: number])[];
  /** The pids of those who hold the lock that it waits for, if the order has asked. */
  readonly blockers: readonly number[];
  /** The end of a commit that is not on disk yet, or 0. */
  readonly unflushedLsn: number;
  /** How far its clock has moved during the turn. */
  readonly elapsedUs?: number;
  /** The socket's options, as the session's settings have made them. */
  readonly probing?: Probing;
  /** The bits of `WRITTEN`. */
  readonly written?: number;
  /** The points inside statements that it has passed, and how many of them were before writing a row. */
  readonly points?: number;
  readonly writes?: number;
}

/** What a backend is told when it is forked. */
export interface Identity {
  readonly pid: number;
  readonly seed: number;
  readonly startedWallUs: number;
  readonly isStandby?: boolean;
  /** The two ends of its connection. Without them it is a local one. */
  readonly ends?: readonly [client: Address, server: Address];
}

export interface Backend {
  /** `doing` names the statement, for the case that it never ends. */
  turn(order: Order, doing: () => string): Report;
}

export function freezeOrder(): Buffer {
  const bytes = Buffer.alloc(ORDER_BYTES);
  bytes.writeUInt32LE(FLAG.freeze, 52);
  return bytes;
}

export function exchange(link: Link, identity: Identity, order: Order, doing: () => string): Report {
  link.write(encode(identity, order));
  const parts: Buffer[] = [];
  let head = NO_BYTES;
  for (let length = 0; head.length < REPORT_BYTES || length < lengthOf(head); length += parts.at(-1)!.length) {
    parts.push(Buffer.from(link.read(doing)));
    if (head.length < REPORT_BYTES) head = joined(parts);
  }
  return decode(joined(parts));
}

const joined = (parts: readonly Buffer[]): Buffer => (parts.length === 1 ? parts[0]! : Buffer.concat(parts));

function lengthOf(head: Buffer): number {
  return REPORT_BYTES + head.readUInt32LE(20) + 8 * head.readUInt32LE(24) + 4 * head.readUInt32LE(28);
}

const LOCAL: Address = { address: '127.0.0.1', port: 5_432 };
const wordsOf = ({ address, port }: Address): number[] => [
  address.split('.').reduce((word, part) => word * 256 + Number(part), 0),
  port,
];

function encode({ pid, seed, startedWallUs, isStandby, ends = [LOCAL, LOCAL] }: Identity, order: Order): Buffer {
  const { wallUs, monotonicUs, input = NO_BYTES, signals = 0, stallUs = 0, flushLsn = 0 } = order;
  const flags =
    (order.isClientGone ? FLAG.isClientGone : 0) |
    (order.namesBlockers ? FLAG.namesBlockers : 0) |
    (order.hasHungUp ? FLAG.hasHungUp : 0) |
    (order.isReset ? FLAG.isReset : 0) |
    (order.isFull ? FLAG.isFull : 0) |
    (isStandby ? FLAG.isStandby : 0);
  const bytes = Buffer.allocUnsafe(ORDER_BYTES + input.length);
  let at = 0;
  for (const long of [wallUs, monotonicUs, startedWallUs, flushLsn, stallUs])
    at = bytes.writeInt32LE(Math.floor(long / WORD), bytes.writeUInt32LE(long >>> 0, at));
  for (const word of [pid, seed, signals, flags, input.length, order.pauseAt ?? 0, ...ends.flatMap(wordsOf)])
    at = bytes.writeUInt32LE(word >>> 0, at);
  input.copy(bytes, at);
  return bytes;
}

function decode(bytes: Buffer): Report {
  const longAt = (at: number): number => bytes.readInt32LE(at + 4) * WORD + bytes.readUInt32LE(at);
  const end = REPORT_BYTES + bytes.readUInt32LE(20);
  const signals: [number, number][] = [];
  const blockers: number[] = [];
  let at = end;
  for (let left = bytes.readUInt32LE(24); left > 0; left--, at += 8)
    signals.push([bytes.readInt32LE(at), bytes.readInt32LE(at + 4)]);
  for (; at < bytes.length; at += 4) blockers.push(bytes.readInt32LE(at));
  return {
    reason: REASONS[bytes.readUInt32LE(16)]!,
    dueUs: longAt(0) > Number.MAX_SAFE_INTEGER ? Infinity : longAt(0),
    output: bytes.subarray(REPORT_BYTES, end),
    signals,
    blockers,
    unflushedLsn: longAt(8),
    probing: {
      idleUs: bytes.readUInt32LE(32) * SECOND,
      intervalUs: bytes.readUInt32LE(36) * SECOND,
      count: bytes.readUInt32LE(40),
      userTimeoutUs: bytes.readUInt32LE(44) * MS,
    },
    elapsedUs: bytes.readUInt32LE(48),
    written: bytes.readUInt32LE(52),
    points: bytes.readUInt32LE(56),
    writes: bytes.readUInt32LE(60),
  };
}
