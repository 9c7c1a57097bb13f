import { ByteSlab } from '../slab.ts';

/**
 * Most sectors hold a short record and zeros. So a sector's buffer may be shorter than the sector: beyond its end it reads
 * as zeros. Lengths are powers of two from this one on, or the sector's.
 */
const BUFFER_BYTES_MIN = 128;

/** A sector of zeros. */
export const NO_BYTES: Uint8Array = new Uint8Array(0);

/** Sector buffers of one disk, carved from slabs and reused. */
export class SectorPool {
  readonly sectorBytes: number;
  /** The most sectors that had a buffer at one time, in bytes: what the memory budget (R28) is charged. */
  allocatedBytes = 0;
  private heldBytes = 0;
  /** By {@link gradeOf} their length. */
  private readonly free: Uint8Array[][] = [];
  private readonly slab = new ByteSlab();

  constructor(sectorBytes: number) {
    this.sectorBytes = sectorBytes;
  }

  /** A buffer of at least that length, with arbitrary content. */
  take(lengthBytes: number): Uint8Array {
    this.heldBytes += this.sectorBytes;
    if (this.heldBytes > this.allocatedBytes) this.allocatedBytes = this.heldBytes;
    if (lengthBytes === 0) return NO_BYTES;
    const grade = gradeOf(lengthBytes);
    return this.free[grade]?.pop() ?? this.carve(grade);
  }

  release(buffer: Uint8Array): void {
    this.heldBytes -= this.sectorBytes;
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
