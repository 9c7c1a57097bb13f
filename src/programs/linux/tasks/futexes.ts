import { ERRNO, ints, PAGE_BYTES } from '../abi.ts';
import { readLong } from '../struct.ts';
import type { Wait } from '../waiting.ts';
import type { Thread } from './tasks.ts';

export const FUTEX_BITSET_MATCH_ANY = -1;
const [OWNER_BITS, OWNER_DIED, HAS_WAITERS] = [0x3fff_ffff, 1 << 30, 1 << 31];
/** ROBUST_LIST_LIMIT. */
const ROBUST_LOCKS_MAX = 2_048;

interface Waiter {
  readonly thread: Thread;
  address: number;
  readonly bits: number;
  readonly isShared: boolean;
}

/** The threads of a host that wait on futexes, in the order in which they began to. */
export class Futexes {
  private readonly waiters = new Map<Thread, Waiter>();

  wait(thread: Thread, address: number, bits: number, isShared: boolean, deadlineNs: number): Wait {
    const { waiters } = this;
    waiters.set(thread, { thread, address, bits, isShared });
    return {
      retry: () => (waiters.has(thread) ? undefined : 0),
      deadlineNs,
      onTimeout: () => (waiters.delete(thread) ? -ERRNO.ETIMEDOUT : 0),
      signals: deadlineNs === Infinity ? 'restart' : 'interrupt',
      onSignal: () => void waiters.delete(thread),
    };
  }

  /**
   * Another process may have the same memory at another address. So its waiters are woken whenever the offset within the
   * page is the same. That is sometimes a spurious wake-up, which futex(2) allows.
   */
  wake({ process }: Thread, address: number, most: number, isShared: boolean, bits = FUTEX_BITSET_MATCH_ANY): number {
    let own = 0;
    let others = 0;
    for (const waiter of this.waiters.values()) {
      if (!(waiter.bits & bits)) continue;
      if (waiter.thread.process.mappings === process.mappings) {
        if (waiter.address !== address || own >= most) continue;
        own++;
      } else if (isShared && waiter.isShared && (waiter.address - address) % PAGE_BYTES === 0) others++;
      else continue;
      this.waiters.delete(waiter.thread);
      waiter.thread.wake();
    }
    return Math.min(most, own + others);
  }

  requeue({ process }: Thread, address: number, to: number, most: number): number {
    const there = [...this.waiters.values()].filter(
      (each) => each.address === address && each.thread.process.mappings === process.mappings,
    );
    for (const waiter of there.slice(0, most)) waiter.address = to;
    return Math.min(most, there.length);
  }

  /** Tells the others that a thread ends: those that join it, and those that wait for its robust mutexes. */
  release(thread: Thread): void {
    const { memory } = thread.tracee;
    this.waiters.delete(thread);
    if (thread.robustListAt !== 0) this.abandonLocks(thread);
    if (thread.clearsAt !== 0 && memory.tryWrite(thread.clearsAt, ints(0)))
      this.wake(thread, thread.clearsAt, 1, false);
  }

  private abandonLocks(thread: Thread): void {
    const { memory } = thread.tracee;
    const longAt = (address: number): number => readLong(Buffer.concat([memory.peek(address, 8)], 8), 0);
    const head = thread.robustListAt;
    let entry = longAt(head);
    for (let count = 0; entry !== head && entry !== 0 && count < ROBUST_LOCKS_MAX; count++) {
      const address = entry + longAt(head + 8);
      const word = Buffer.concat([memory.peek(address, 4)], 4).readInt32LE(0);
      entry = longAt(entry);
      if ((word & OWNER_BITS) !== thread.tid) continue;
      memory.tryWrite(address, ints((word & HAS_WAITERS) | OWNER_DIED));
      this.wake(thread, address, 1, true);
    }
  }
}
