import type { Thread } from '../tasks/tasks.ts';
import { Memory } from '../tracing/memory.ts';
import type { RealThread } from '../tracing/real-thread.ts';

/**
 * The memory of a program, as one of its requests sees it. Paths, addresses and lists of buffers are copied at the submission,
 * after which the program may reuse them. The data itself is read when the request is carried out.
 */
export class RequestMemory extends Memory {
  private readonly thread: Thread;
  private readonly copies: { readonly address: number; readonly bytes: Buffer }[] = [];
  private isCopying = false;

  constructor(thread: Thread) {
    super(thread.tracee.control, thread.tracee.space);
    this.thread = thread;
  }

  /** A request can outlive the thread that has submitted it. */
  protected override get control(): RealThread {
    const [living = this.thread] = this.thread.hasEnded ? this.thread.process.threads : [this.thread];
    return living.tracee.control;
  }

  /** Whatever `reading` reads stays as it is now. */
  copy<Value>(reading: () => Value): Value {
    this.isCopying = true;
    try {
      return reading();
    } finally {
      this.isCopying = false;
    }
  }

  override read(address: number, length: number): Buffer {
    const copy = this.copies.find((each) => each.address === address && each.bytes.length === length);
    const bytes = copy?.bytes ?? super.read(address, length);
    if (this.isCopying) this.copies.push({ address, bytes });
    return bytes;
  }
}
