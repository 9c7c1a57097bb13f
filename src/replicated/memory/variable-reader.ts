import { PAGE_BYTES } from '../../programs/linux/abi.ts';
import { readLong } from '../../programs/linux/struct.ts';
import type { Variable } from '../../programs/linux/symbols/variable-paths.ts';
import type { RealThread } from '../../programs/linux/tracing/real-thread.ts';
import type { Integer } from './formulas.ts';

/** Neighbouring integers, which one call fetches. They are at these offsets from a base, or from a pointer. */
interface Span {
  readonly pointer: Slot | undefined;
  from: number;
  bytes: Buffer;
}

/** An integer or a pointer, with the halves of its last value. */
interface Slot {
  readonly span: Span;
  readonly offset: number;
  readonly length: number;
  low: number;
  high: number;
}

const pointerIn = ({ span, offset }: Slot): number => readLong(span.bytes, offset - span.from);

/** Programs use the largest unsigned number of 64 bits for "none", so it counts as -1. */
class SlotInteger implements Integer {
  private readonly slot: Slot;
  private readonly isSigned: boolean;

  constructor(slot: Slot, isSigned: boolean) {
    this.slot = slot;
    this.isSigned = isSigned;
  }

  get value(): number {
    const { length, low, high } = this.slot;
    if (length === 8) return high * 0x1_0000_0000 + (low >>> 0);
    return this.isSigned || low >= 0 ? low : Number(BigInt.asUintN(8 * length, BigInt(low)));
  }

  get hasAllBits(): boolean {
    const { length, low, high } = this.slot;
    return low === -1 && (length < 8 || high === -1);
  }

  exact(): bigint {
    const { length, low, high } = this.slot;
    return length === 8 ? (BigInt(high) << 32n) + BigInt(low >>> 0) : BigInt(this.value);
  }
}

/** Reads the same variables thousands of times in a run. They seldom change, so that case allocates nothing. */
export class VariableReader {
  /** False while a pointer on the way is null or invalid. */
  isValid = false;
  /** A text that changes when a pointer on the way does. */
  addresses = '';
  /** By path. */
  readonly integers = new Map<string, Integer>();
  private readonly base: number;
  /** A span follows the one that has its pointer. */
  private readonly spans: Span[] = [];
  private readonly slots: Slot[] = [];

  constructor(base: number, variables: ReadonlyMap<string, Variable>) {
    this.base = base;
    for (const [path, { offsets, bytes, isSigned }] of variables) {
      let pointer: Slot | undefined;
      for (const offset of offsets.slice(0, -1)) pointer = this.slotAt(pointer, offset, 8);
      this.integers.set(path, new SlotInteger(this.slotAt(pointer, offsets.at(-1)!, bytes), isSigned));
    }
  }

  /** Returns whether anything has changed. */
  refresh(thread: RealThread): boolean {
    const wasValid = this.isValid;
    this.isValid = this.fetch(thread);
    if (!this.isValid) return wasValid;
    let hasChanged = !wasValid;
    for (const slot of this.slots) {
      const { span, offset, length } = slot;
      const low = span.bytes.readIntLE(offset - span.from, Math.min(length, 4));
      const high = length === 8 ? span.bytes.readInt32LE(offset - span.from + 4) : 0;
      hasChanged ||= low !== slot.low || high !== slot.high;
      slot.low = low;
      slot.high = high;
    }
    if (hasChanged && this.spans.some(({ pointer }) => pointer !== undefined))
      this.addresses = this.spans.map(({ pointer }) => pointer && pointerIn(pointer)).join();
    return hasChanged;
  }

  private fetch(thread: RealThread): boolean {
    for (const { pointer, from, bytes } of this.spans) {
      const base = pointer === undefined ? this.base : pointerIn(pointer);
      if (pointer !== undefined && !(base > 0 && Number.isSafeInteger(base))) return false;
      if (thread.read(base + from, bytes, bytes.length) !== bytes.length) return false;
    }
    return true;
  }

  private slotAt(pointer: Slot | undefined, offset: number, length: number): Slot {
    const known = this.slots.find(
      (each) => each.span.pointer === pointer && each.offset === offset && each.length === length,
    );
    if (known !== undefined) return known;
    // No unmapped page fits between variables that are so near.
    const near = this.spans.find((each) => each.pointer === pointer && Math.abs(offset - each.from) < PAGE_BYTES);
    const span = near ?? { pointer, from: offset, bytes: Buffer.alloc(0) };
    if (near === undefined) this.spans.push(span);
    const end = Math.max(span.from + span.bytes.length, offset + length);
    span.from = Math.min(span.from, offset);
    span.bytes = Buffer.alloc(end - span.from);
    this.slots.push({ span, offset, length, low: 0, high: 0 });
    return this.slots.at(-1)!;
  }
}
