/** Error numbers, and the layout of the structures that Linux exchanges with programs on x86-64. */

import { constants } from 'node:os';
import { type CType, long, readLong, struct, writeLong } from './struct.ts';

/** The machine's own numbers are the right ones, because Linux programs run only on Linux. */
export const { errno: ERRNO, signals: SIGNAL } = constants;
export type ErrorName = keyof typeof ERRNO;

export const PAGE_BYTES = 4_096;
export const PROT = { NONE: 0, READ: 1, WRITE: 2, EXEC: 4 };
// biome-ignore format: a table
export const MAP = {
  SHARED: 1, PRIVATE: 2, FIXED: 0x10, ANONYMOUS: 0x20, '32BIT': 0x40, GROWSDOWN: 0x100, LOCKED: 0x2000, NORESERVE: 0x4000,
  POPULATE: 0x8000, HUGETLB: 0x4_0000, FIXED_NOREPLACE: 0x10_0000,
};
/** The one user and group of a host without an image. */
export const USER_ID = 1_000;

/** Ends a system call with an error. It is no `Error`, because taking a stack trace costs more than the call. */
export class CallFailure {
  readonly result: number;
  /** What is not simulated, if that is the reason. */
  readonly unsupported: string;

  constructor(name: ErrorName, unsupported = '') {
    this.result = -ERRNO[name];
    this.unsupported = unsupported;
  }
}

export function fail(name: ErrorName): never {
  throw new CallFailure(name);
}

/** Fails a call that Linux would carry out. The result of the run names it. */
export function unsupported(what: string, name: ErrorName = 'ENOSYS'): never {
  throw new CallFailure(name, what);
}

/** The shared kernel returns its errors as names. */
export function checked<Value>(result: Value): Exclude<Value, string> {
  return typeof result === 'string' ? fail(result as ErrorName) : (result as Exclude<Value, string>);
}

/** A program has passed a limit of the simulation, so its run can show nothing. */
export class LimitReached extends Error {}

export function longBytes(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(8);
  writeLong(bytes, 0, value);
  return bytes;
}

export function ints(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (let index = 0; index < values.length; index++) bytes.writeInt32LE(values[index]! | 0, 4 * index);
  return bytes;
}

/** The parts, followed by zeros up to `size` bytes. */
export const padded = (size: number, ...parts: Uint8Array[]): Buffer => Buffer.concat(parts, size);

export const TIMESPEC = struct({ tv_sec: long, tv_nsec: long });
export const TIMEVAL = struct({ tv_sec: long, tv_usec: long });

function inNanoseconds(unitNs: number): CType<number> {
  return {
    size: TIMESPEC.size,
    alignment: TIMESPEC.alignment,
    read(bytes, offset) {
      const seconds = readLong(bytes, offset);
      const ns = readLong(bytes, offset + long.size) * unitNs;
      return seconds < 0 || ns < 0 || ns >= 1e9 ? fail('EINVAL') : seconds * 1e9 + ns;
    },
    write(bytes, offset, ns) {
      writeLong(bytes, offset, Math.floor(ns / 1e9));
      writeLong(bytes, offset + long.size, Math.floor((ns % 1e9) / unitNs));
    },
  };
}

/** A `timespec` and a `timeval` as one number of nanoseconds. Reading an invalid one fails the call. */
export const [TIMESPEC_NS, TIMEVAL_NS] = [inNanoseconds(1), inNanoseconds(1_000)];

export function timeBytes(ns: number, type = TIMESPEC_NS): Buffer {
  const bytes = Buffer.allocUnsafe(type.size);
  type.write(bytes, 0, ns);
  return bytes;
}
