import { ByteSlab } from '../slab.ts';
import { wordsOf } from '../words.ts';

/**
 * Most sectors hold a short record and zeros. So a sector's buffer may be shorter than the sector: beyond its end it reads
 * as zeros. Lengths are powers of two from this one on, or the sector's.
 */
const BUFFER_BYTES_MIN = 128;

/** A sector of zeros. */
export const NO_BYTES: Uint8Array = new Uint8Array(0);

/** The size of a sector's record, rounded up from what V8 takes. */
export const RECORD_BYTES = 192;

/** The bytes of a whole sector as they are stored. Databases fill gigabytes with zeros to allocate them. */
export function withoutZeros(bytes: Uint8Array): Uint8Array {
  if (bytes[0] !== 0) return bytes;
  const words = wordsOf(bytes);
  for (let index = 0; index < words.length; index++) if (words[index] !== 0) return bytes;
  return NO_BYTES;
}

/** Sector buffers of one disk, carved from slabs and reused. */
export class SectorPool {
  readonly sectorBytes: number;
  /** The most sectors that had a buffer at one time, in bytes: what the memory budget (R28) is charged. */
  allocatedBytes = 0;
  /** What a sector of zeros is charged. The budgets in the models' plans count it as any other. */
  zerosBytes: number;
  private heldBytes = 0;
  /** By {@link gradeOf} their length. */
  private readonly free: Uint8Array[][] = [];
  private readonly slab = new ByteSlab();

  constructor(sectorBytes: number) {
    this.sectorBytes = sectorBytes;
    this.zerosBytes = sectorBytes;
  }

  /** A buffer of at least that length, with arbitrary content. */
  take(lengthBytes: number): Uint8Array {
    this.heldBytes += lengthBytes === 0 ? this.zerosBytes : this.sectorBytes;
    if (this.heldBytes > this.allocatedBytes) this.allocatedBytes = this.heldBytes;
    if (lengthBytes === 0) return NO_BYTES;
    const grade = gradeOf(lengthBytes);
    return this.free[grade]?.pop() ?? this.carve(grade);
  }

  release(buffer: Uint8Array): void {
    this.heldBytes -= buffer === NO_BYTES ? this.zerosBytes : this.sectorBytes;
    if (buffer !== NO_BYTES) this.free[gradeOf(buffer.length)]!.push(buffer);
  }

  /** `buffer` where it has that length, else one with the same content in its place. */
  lengthen(buffer: Uint8Array, lengthBytes: number): Uint8Array {
    if (buffer.length >= lengthBytes) return buffer;
    // Nothing is written to it before it is copied.
    this.release(buffer);
    const longer = this.take(lengthBytes);
    copyRange(longer, buffer, 0, longer.length);
    return longer;
  }

  /** {@link copyRange} into a buffer that may be too short; returns it, or the one that takes its place. */
  copy(to: Uint8Array, from: Uint8Array, low: number, high: number): Uint8Array {
    const longer = low < from.length ? this.lengthen(to, Math.min(high, from.length)) : to;
    copyRange(longer, from, low, high);
    return longer;
  }

  private carve(grade: number): Uint8Array {
    while (this.free.length <= grade) this.free.push([]);
    return this.slab.take(Math.min(BUFFER_BYTES_MIN << grade, this.sectorBytes));
  }
}

/** How often the least length must be doubled to hold so many bytes. */
function gradeOf(lengthBytes: number): number {
  let grade = 0;
  while (BUFFER_BYTES_MIN << grade < lengthBytes) grade++;
  return grade;
}

/** Copies [low, high) of a sector's buffer to `at`. `to` may end where only zeros would follow. */
export function copyRange(to: Uint8Array, from: Uint8Array, low: number, high: number, at: number = low): void {
  const end = Math.max(low, Math.min(high, from.length));
  if (end > low) to.set(end - low === from.length ? from : from.subarray(low, end), at);
  if (end < high && at + end - low < to.length) to.fill(0, at + end - low, at + high - low);
}
