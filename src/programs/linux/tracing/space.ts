import type { RealThread } from './real-thread.ts';

/** Linux maps downwards from here, given a stack of at most 8 MiB and no randomisation. */
export const MAPPINGS_TOP = 0x7fff_f7ff_f000;
/** Kernels differ in how many pages of their own they put below that. So the rest of this range is filled. */
export const KERNEL_PAGES_AT = 0x7fff_f7e0_0000;
/** A part of that filling may get the code that filters the bytecodes of a JVM (jvm/bytecode-traps.ts). */
export const FILTER_AT = KERNEL_PAGES_AT + 0x1_0000;
export const FILTER_CODE_BYTES = 0x8000;
export const isInFilter = (address: number): boolean => address >= FILTER_AT && address < FILTER_AT + FILTER_CODE_BYTES;
export const [STACK_TOP, STACK_BYTES] = [0x7fff_ffff_f000, 8 << 20];
/** A JVM asks about the processor in the first code that it generates, and has done so after a fraction of these. */
const CHANGES_MAX = 256;

export type Span = readonly [from: number, to: number];

/** What firedrill knows of an address space. All its threads share this. */
export class Space {
  /** The auxiliary vector that the program has got. */
  auxiliary: Buffer = Buffer.alloc(0);
  heapStart = 0;
  heapEnd = 0;
  seesRealProcessor = false;
  /** Generated code that is either writable or executable, although the program has asked for both. */
  watched: readonly Span[] = [];
  /** How often generated code will still be searched. */
  changesLeft = CHANGES_MAX;
  /** Called before firedrill writes for a thread, which no watchpoint of the processor notices. */
  onWrite: ((thread: RealThread, address: number, bytes: Uint8Array) => void) | undefined;

  copy(): Space {
    return Object.assign(new Space(), this);
  }

  isWatched(address: number): boolean {
    return this.watched.some(([from, to]) => from <= address && address < to);
  }

  unwatch(from: number, to: number): void {
    const rests = this.watched.flatMap(([start, end]): Span[] => [
      [start, Math.min(end, from)],
      [Math.max(start, to), end],
    ]);
    this.watched = rests.filter(([start, end]) => start < end);
  }
}
