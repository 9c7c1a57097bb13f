/** How threads wait for each other. */

import { ERRNO, fail, ints, unsupported } from '../abi.ts';
import { CLOCK } from '../clock.ts';
import { constantName } from '../constant-names.ts';
import { FUTEX_BITSET_MATCH_ANY } from '../tasks/futexes.ts';
import type { SyscallResult } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

const FUTEX = { WAIT: 0, WAKE: 1, REQUEUE: 3, CMP_REQUEUE: 4, WAKE_OP: 5, WAIT_BITSET: 9, WAKE_BITSET: 10 };
const [FUTEX_PRIVATE_FLAG, FUTEX_CLOCK_REALTIME] = [128, 256];
/** A thread that yields again and again waits for something, so each time it stays away twice as long. */
const [YIELD_NS, YIELD_DOUBLINGS_MAX] = [2_000, 9];

/** The change and the comparison of FUTEX_WAKE_OP. Returns whether the comparison holds. */
function changeWord({ memory }: Caller, uaddr: number, code: number): boolean {
  const old = memory.int(uaddr);
  const [oparg, cmparg] = [(code << 8) >> 20, (code << 20) >> 20];
  const operand = code < 0 ? 1 << oparg : oparg;
  const results = [operand, old + operand, old | operand, old & ~operand, old ^ operand];
  const comparisons = [old === cmparg, old !== cmparg, old < cmparg, old <= cmparg, old > cmparg, old >= cmparg];
  memory.write(uaddr, ints(results[(code >> 28) & 7] ?? fail('ENOSYS')));
  return comparisons[(code >> 24) & 15] ?? fail('ENOSYS');
}

/** `val2` points to a time for the operations that wait, and is a count for the others. */
function futex(
  caller: Caller,
  uaddr: number,
  futex_op: number,
  val: number,
  val2: number,
  uaddr2: number,
  val3: number,
): SyscallResult {
  const { thread, memory } = caller;
  const { futexes, clock } = caller.host;
  const operation = futex_op & ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME);
  const isShared = !(futex_op & FUTEX_PRIVATE_FLAG);
  switch (operation) {
    case FUTEX.WAIT:
      if (memory.int(uaddr) !== val) return -ERRNO.EAGAIN;
      return futexes.wait(thread, uaddr, FUTEX_BITSET_MATCH_ANY, isShared, clock.nowNs + memory.time(val2));
    case FUTEX.WAIT_BITSET:
      if (memory.int(uaddr) !== val) return -ERRNO.EAGAIN;
      return futexes.wait(
        thread,
        uaddr,
        val3,
        isShared,
        clock.whenShows(futex_op & FUTEX_CLOCK_REALTIME ? CLOCK.REALTIME : CLOCK.MONOTONIC, memory.time(val2)),
      );
    case FUTEX.WAKE:
    case FUTEX.WAKE_BITSET:
      return futexes.wake(
        thread,
        uaddr,
        Math.max(1, val),
        isShared,
        operation === FUTEX.WAKE ? FUTEX_BITSET_MATCH_ANY : val3,
      );
    case FUTEX.REQUEUE:
    case FUTEX.CMP_REQUEUE:
      if (operation === FUTEX.CMP_REQUEUE && memory.int(uaddr) !== val3) return -ERRNO.EAGAIN;
      return futexes.wake(thread, uaddr, val, isShared) + futexes.requeue(thread, uaddr, uaddr2, val2 | 0);
    case FUTEX.WAKE_OP: {
      const wakesOther = changeWord(caller, uaddr2, val3);
      return (
        futexes.wake(thread, uaddr, val, isShared) + (wakesOther ? futexes.wake(thread, uaddr2, val2 | 0, isShared) : 0)
      );
    }
    default:
      return unsupported(`the futex operation ${constantName('FUTEX_', operation)}`);
  }
}

function sched_yield({ host, thread }: Caller): SyscallResult {
  return {
    deadlineNs: host.clock.nowNs + (YIELD_NS << Math.min(thread.repeats, YIELD_DOUBLINGS_MAX)),
    signals: 'wait',
  };
}

function set_tid_address({ thread }: Caller, uaddr: number): number {
  thread.clearsAt = uaddr;
  return thread.tid;
}

function set_robust_list({ thread }: Caller, uaddr: number): number {
  thread.robustListAt = uaddr;
  return 0;
}

export const THREAD_CALLS: Calls = {
  futex: ['pxippx', futex],
  sched_yield: ['', sched_yield],
  set_tid_address: ['p', set_tid_address],
  set_robust_list: ['pn', set_robust_list],
  gettid: ['', ({ thread }) => thread.tid],
};
