/** Decides whether the values in a node's memory belong together, or a thread may be in the middle of updating them. */
import type { Process } from '../../programs/linux/tasks/tasks.ts';
import { CALL_NUMBERS } from '../../programs/linux/tracing/call-names.ts';
import type { Us } from '../../sim/time.ts';

const POLLS = ['poll', 'ppoll', 'select', 'pselect6', 'epoll_wait', 'epoll_pwait', 'epoll_pwait2'].map((name) =>
  CALL_NUMBERS.get(name),
);

/** Whether all threads wait of their own accord, and not for the disk, for their turn or for the end of a fault. */
export function waitsFreely({ threads, isStopped }: Process): boolean {
  for (const { wait, isQueued } of threads) if (wait === null || isQueued || wait.signals === 'wait') return false;
  return !isStopped;
}

/** A single thread that waits for its next event has finished with the last one. */
export function isInEventLoop({ threads }: Process): boolean {
  return threads.size === 1 && POLLS.includes(threads.values().next().value!.call);
}

/** Measures for how long a node has rested while some of its values stayed the same. */
export class Settling {
  isSettled = false;
  private restedUs: Us = 0;

  restart(): void {
    this.restedUs = 0;
    this.isSettled = false;
  }

  /** Returns true once for the same values, when they have outlasted any update. */
  rest(forUs: Us, updateUsMax: Us): boolean {
    this.restedUs += forUs;
    if (this.isSettled || this.restedUs < updateUsMax) return false;
    this.isSettled = true;
    return true;
  }
}
