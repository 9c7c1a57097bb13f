/**
 * How much later than asked a timed wait ends. Linux promises only that it ends no sooner, and a busy machine is often late.
 * The figures are round ones of our own. They also spare many stops of runtimes that poll.
 */
import type { LinuxHost } from './host.ts';
import type { Thread } from './tasks/tasks.ts';
import { CALL_NUMBERS } from './tracing/call-names.ts';
import type { Wait } from './waiting.ts';

/** Linux lets a sleep end so much later, to wake several threads together. */
export const TIMER_SLACK_NS = 50_000;
const [SLEEP_LATE_NS_MAX, MONITOR_LATE_NS_MAX, POLL_LATE_NS_MAX] = [600_000, 20_000_000, 1_000_000];
const POLL_LATE_SHARE = 1 / 8;
const FUTEX = CALL_NUMBERS.get('futex');

/** Event loops round their timeouts down to milliseconds, and must wait a second time if they wake exactly then. */
export function pollDeadline({ clock }: LinuxHost, timeoutNs: number): number {
  return clock.nowNs + timeoutNs + Math.min(POLL_LATE_NS_MAX, Math.floor(timeoutNs * POLL_LATE_SHARE));
}

function hasHeldThread({ threads }: LinuxHost): boolean {
  for (const { wait } of threads.values()) if (wait?.signals === 'wait') return true;
  return false;
}

/**
 * A thread that is woken only to sleep for less than the timer slack measures no time. It watches the other threads, as Go's
 * monitor does. So it may be very late, but not while one of them is held up, as by the disk, because then it has work.
 */
export function sleepUntil(host: LinuxHost, thread: Thread, endNs: number, onSignal: () => undefined): Wait {
  const lateBy = (nsMax: number): number =>
    Math.max(endNs, host.clock.nowNs) + TIMER_SLACK_NS + host.choose('lateness', nsMax);
  const usual = (): Wait => ({ deadlineNs: lateBy(SLEEP_LATE_NS_MAX), signals: 'interrupt', onSignal });
  if (thread.callBefore !== FUTEX || endNs - host.clock.nowNs >= TIMER_SLACK_NS || hasHeldThread(host)) return usual();
  return {
    on: [host.held],
    retry: () => (hasHeldThread(host) ? usual() : undefined),
    deadlineNs: lateBy(MONITOR_LATE_NS_MAX),
    signals: 'interrupt',
    onSignal,
  };
}
