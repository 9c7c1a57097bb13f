/** How threads wait for each other. */
import { ERRNO, fail, ints, unsupported } from '../abi.ts';
import { ALL_BITS } from '../tasks/futexes.ts';
import type { Outcome } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

const FUTEX = { wait: 0, wake: 1, requeue: 3, compareAndRequeue: 4, wakeTwo: 5, waitBits: 9, wakeBits: 10 };
const [PRIVATE, WALL_CLOCK] = [128, 256];
/** A thread that yields again and again waits for something, so each time it stays away twice as long. */
const [YIELD_NS, YIELD_DOUBLINGS_MAX] = [2_000, 9];

/** The change and the comparison of FUTEX_WAKE_OP. Returns whether the comparison holds. */
function changeWord({ memory }: Caller, at: number, code: number): boolean {
  const old = memory.int(at);
  const [given, compared] = [(code << 8) >> 20, (code << 20) >> 20];
  const operand = code < 0 ? 1 << given : given;
  const results = [operand, old + operand, old | operand, old & ~operand, old ^ operand];
  const comparisons = [
    old === compared,
    old !== compared,
    old < compared,
    old <= compared,
    old > compared,
    old >= compared,
  ];
  memory.write(at, ints(results[(code >> 28) & 7] ?? fail('ENOSYS')));
  return comparisons[(code >> 24) & 15] ?? fail('ENOSYS');
}

/** `fourth` points to a time for the operations that wait, and is a count for the others. */
function futex(
  caller: Caller,
  at: number,
  how: number,
  value: number,
  fourth: number,
  otherAt: number,
  last: number,
): Outcome {
  const { thread, memory } = caller;
  const { futexes, clock } = caller.host;
  const operation = how & ~(PRIVATE | WALL_CLOCK);
  const isShared = !(how & PRIVATE);
  switch (operation) {
    case FUTEX.wait:
      if (memory.int(at) !== value) return -ERRNO.EAGAIN;
      return futexes.wait(thread, at, ALL_BITS, isShared, clock.nowNs + memory.time(fourth));
    case FUTEX.waitBits:
      if (memory.int(at) !== value) return -ERRNO.EAGAIN;
      return futexes.wait(thread, at, last, isShared, clock.whenShows(how & WALL_CLOCK ? 0 : 1, memory.time(fourth)));
    case FUTEX.wake:
    case FUTEX.wakeBits:
      return futexes.wake(thread, at, Math.max(1, value), isShared, operation === FUTEX.wake ? ALL_BITS : last);
    case FUTEX.requeue:
    case FUTEX.compareAndRequeue:
      if (operation === FUTEX.compareAndRequeue && memory.int(at) !== last) return -ERRNO.EAGAIN;
      return futexes.wake(thread, at, value, isShared) + futexes.requeue(thread, at, otherAt, fourth | 0);
    case FUTEX.wakeTwo: {
      const wakesOther = changeWord(caller, otherAt, last);
      return (
        futexes.wake(thread, at, value, isShared) +
        (wakesOther ? futexes.wake(thread, otherAt, fourth | 0, isShared) : 0)
      );
    }
    default:
      return unsupported(`the futex operation ${operation}`);
  }
}

function giveWay({ host, thread }: Caller): Outcome {
  return {
    deadlineNs: host.clock.nowNs + (YIELD_NS << Math.min(thread.repeats, YIELD_DOUBLINGS_MAX)),
    signals: 'wait',
  };
}

function setClearedWord({ thread }: Caller, at: number): number {
  thread.clearsAt = at;
  return thread.tid;
}

function setRobustList({ thread }: Caller, at: number): number {
  thread.robustListAt = at;
  return 0;
}

export const THREAD_CALLS: Calls = {
  futex: ['pxippx', futex],
  sched_yield: ['', giveWay],
  set_tid_address: ['p', setClearedWord],
  set_robust_list: ['pn', setRobustList],
  gettid: ['', ({ thread }) => thread.tid],
};
