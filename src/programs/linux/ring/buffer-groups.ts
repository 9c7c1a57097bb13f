/** Buffers that a program provides in advance, and from which a read picks one when it has data. */

import { pointer, struct, u16, u32 } from '../struct.ts';
import type { Memory } from '../tracing/memory.ts';

/** `io_uring_buf`. The last field of the first one in a ring is the ring's tail. */
const BUF = struct({ addr: pointer, len: u32, bid: u16, tail: u16 });

interface ProvidedBuffer {
  readonly addr: number;
  readonly len: number;
  readonly bid: number;
}

/** The buffers of IORING_OP_PROVIDE_BUFFERS. */
export class BufferList {
  readonly buffers: ProvidedBuffer[] = [];

  peek(): ProvidedBuffer | undefined {
    return this.buffers[0];
  }

  consume(): void {
    this.buffers.shift();
  }
}

/** The buffers of IORING_REGISTER_PBUF_RING, which the program lists in its own memory. */
export class BufferRing {
  private readonly address: number;
  private readonly entries: number;
  private head = 0;

  constructor(address: number, entries: number) {
    this.address = address;
    this.entries = entries;
  }

  peek(memory: Memory): ProvidedBuffer | undefined {
    if (memory.get(BUF, this.address).tail === this.head) return undefined;
    return memory.get(BUF, this.address + BUF.size * (this.head % this.entries));
  }

  consume(): void {
    this.head = (this.head + 1) & 0xffff;
  }
}
