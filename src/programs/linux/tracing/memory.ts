import { isUtf8 } from 'node:buffer';
import { fail, ints, PAGE_BYTES, TIMESPEC_NS, unsupported } from '../abi.ts';
import { type CType, readLong } from '../struct.ts';
import type { RealThread } from './real-thread.ts';
import type { Space } from './space.ts';

const PATH_BYTES_MAX = 4_095;
const TEXT_STEP_BYTES = 256;
const LENGTH_MAX = 0x7fff_ffff;
const RANGES_MAX = 1_024;

/** An `iovec`. */
export type Range = readonly [address: number, length: number];

export const lengthOf = (ranges: readonly Range[]): number =>
  ranges.reduce((sum, [, length]) => (length < 0 ? fail('EINVAL') : sum + length), 0);

/** The memory of a stopped thread. A bad address fails the system call with EFAULT. */
export class Memory {
  private readonly own: RealThread;
  private readonly space: Space;
  private readonly word = Buffer.alloc(16);

  constructor(control: RealThread, space: Space) {
    this.own = control;
    this.space = space;
  }

  /** The thread through which it is reached. */
  protected get control(): RealThread {
    return this.own;
  }

  read(address: number, length: number): Buffer {
    if (length < 0 || length > LENGTH_MAX) fail('EINVAL');
    return this.fill(Buffer.allocUnsafe(length), address, length);
  }

  /** Returns 0, which is the result of most calls that end with it. */
  write(address: number, bytes: Uint8Array): 0 {
    return this.tryWrite(address, bytes) ? 0 : fail('EFAULT');
  }

  /** For a pointer that may be null. */
  writeIfAsked(address: number, bytes: Uint8Array): 0 {
    return address === 0 ? 0 : this.write(address, bytes);
  }

  tryWrite(address: number, bytes: Uint8Array): boolean {
    this.space.onWrite?.(this.control, address, bytes);
    if (bytes.length === 0 || this.control.write(address, bytes) === bytes.length) return true;
    // The program takes its generated code for writable, even while a page of it is only executable.
    if (!this.space.isWatched(address) || this.peek(address, bytes.length).length < bytes.length) return false;
    this.patch(address, bytes);
    return true;
  }

  /** Writes to code, which the thread itself may only read. The page becomes a private copy, so no file changes. */
  patch(address: number, bytes: Uint8Array): void {
    this.control.patch(address, bytes);
  }

  close(): void {
    this.control.endPatches();
  }

  /** As many of the bytes as can be read. */
  peek(address: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    return bytes.subarray(0, Math.max(0, this.control.read(address, bytes, length)));
  }

  get<Value>(type: CType<Value>, address: number): Value {
    return type.read(this.read(address, type.size), 0);
  }

  int(address: number): number {
    return this.fill(this.word, address, 4).readInt32LE(0);
  }

  long(address: number): number {
    return readLong(this.fill(this.word, address, 8), 0);
  }

  mask(address: number): bigint {
    return this.fill(this.word, address, 8).readBigUInt64LE(0);
  }

  /** In nanoseconds. A null pointer is a time without end. */
  time(address: number, type = TIMESPEC_NS): number {
    return address === 0 ? Infinity : type.read(this.fill(this.word, address, type.size), 0);
  }

  /** The bytes before the next NUL. */
  terminated(address: number, lengthMax: number): Buffer {
    const parts: Buffer[] = [];
    for (let at = address; at - address <= lengthMax;) {
      const part = this.read(at, Math.min(TEXT_STEP_BYTES, PAGE_BYTES - (at % PAGE_BYTES)));
      const end = part.indexOf(0);
      if (end >= 0) return Buffer.concat([...parts, part.subarray(0, end)]);
      parts.push(part);
      at += part.length;
    }
    return fail('ENAMETOOLONG');
  }

  text(address: number): string {
    const bytes = this.terminated(address, PATH_BYTES_MAX);
    return isUtf8(bytes) ? bytes.toString() : unsupported('a path that is not UTF-8', 'EILSEQ');
  }

  ranges(address: number, count: number): Range[] {
    if (count < 0 || count > RANGES_MAX) fail('EINVAL');
    const bytes = this.read(address, 16 * count);
    return Array.from({ length: count }, (_, index) => [readLong(bytes, 16 * index), readLong(bytes, 16 * index + 8)]);
  }

  gather(ranges: readonly Range[], lengthMax = Infinity): Buffer {
    const total = lengthOf(ranges);
    if (total > LENGTH_MAX) fail('EINVAL');
    const bytes = Buffer.allocUnsafe(Math.min(total, lengthMax));
    let done = 0;
    for (const [address, length] of ranges) {
      const count = Math.min(length, bytes.length - done);
      this.fill(done === 0 ? bytes : bytes.subarray(done), address, count);
      done += count;
    }
    return bytes;
  }

  /** Returns the number of bytes. */
  scatter(ranges: readonly Range[], bytes: Uint8Array): number {
    let done = 0;
    for (const [address, length] of ranges) {
      this.write(address, bytes.subarray(done, done + length));
      done += length;
    }
    return bytes.length;
  }

  /** Fills a buffer whose size is at `lengthAddress`, and puts the full length there, as for the address of a socket. */
  writeSized(address: number, lengthAddress: number, bytes: Uint8Array): 0 {
    if (address === 0) return 0;
    const room = this.int(lengthAddress);
    this.write(address, room < 0 ? fail('EINVAL') : bytes.subarray(0, room));
    return this.write(lengthAddress, ints(bytes.length));
  }

  private fill(bytes: Buffer, address: number, length: number): Buffer {
    return length === 0 || this.control.read(address, bytes, length) === length ? bytes : fail('EFAULT');
  }
}
