/** Error numbers, and the layout of the structures that Linux exchanges with programs on x86-64. */
import { constants } from 'node:os';

/** The machine's own numbers are the right ones, because Linux programs run only on Linux. */
export const { errno: ERRNO, signals: SIGNAL } = constants;
export type ErrorName = keyof typeof ERRNO;

export const PAGE_BYTES = 4_096;
/** The one user and group of a host. */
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

const TWO_TO_32 = 4_294_967_296;

/** Exact up to 2^53, which holds every address, size and time that matters here. */
export function readLong(bytes: Buffer, offset: number): number {
  return bytes.readUInt32LE(offset) + bytes.readInt32LE(offset + 4) * TWO_TO_32;
}

export function writeLong(bytes: Buffer, offset: number, value: number): void {
  bytes.writeInt32LE(value | 0, offset);
  bytes.writeInt32LE(Math.floor(value / TWO_TO_32) | 0, offset + 4);
}

export function longs(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(8 * values.length);
  for (let index = 0; index < values.length; index++) writeLong(bytes, 8 * index, values[index]!);
  return bytes;
}

export function ints(...values: number[]): Buffer {
  const bytes = Buffer.allocUnsafe(4 * values.length);
  for (let index = 0; index < values.length; index++) bytes.writeInt32LE(values[index]! | 0, 4 * index);
  return bytes;
}

/** A structure of `size` bytes that begins with the parts and ends with zeros. */
export const struct = (size: number, ...parts: Uint8Array[]): Buffer => Buffer.concat(parts, size);

export const roundUp = (value: number, unit: number): number => Math.ceil(value / unit) * unit;

/** The unit of the second field of a `timespec` and of a `timeval`, in nanoseconds. */
export const [TIMESPEC, TIMEVAL] = [1, 1_000];

export function timeBytes(ns: number, unitNs = TIMESPEC): Buffer {
  return longs(Math.floor(ns / 1e9), Math.floor((ns % 1e9) / unitNs));
}

export function readTime(bytes: Buffer, offset = 0, unitNs = TIMESPEC): number {
  const seconds = readLong(bytes, offset);
  const ns = readLong(bytes, offset + 8) * unitNs;
  return seconds < 0 || ns < 0 || ns >= 1e9 ? fail('EINVAL') : seconds * 1e9 + ns;
}
