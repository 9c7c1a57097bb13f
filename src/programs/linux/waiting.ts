/** How a system call waits. */

export interface Listener {
  /** `events` are the bits of poll(2) that may have become true. */
  wake(events: number): void;
}

const ANY_EVENT = 0xffff;

export class WaitQueue {
  readonly listeners = new Set<Listener>();

  notify(events = ANY_EVENT): void {
    for (const listener of this.listeners) listener.wake(events);
  }
}

export interface Wait {
  /** The call is tried again whenever one of these is notified. */
  readonly on?: readonly WaitQueue[];
  /** Returns undefined while the call must go on waiting. */
  retry?(): SyscallResult | undefined;
  /** On the host's monotonic clock. */
  readonly deadlineNs?: number;
  /** The default result is 0. */
  onTimeout?(): SyscallResult;
  /** What a signal with a handler does: end the call with EINTR, do so unless it has SA_RESTART, or wait for its end. */
  readonly signals: 'interrupt' | 'restart' | 'wait';
  /** May return a result in the place of EINTR. */
  onSignal?(): number | undefined;
}

/** The result of a system call, which is negative for an error, or what it waits for. */
export type SyscallResult = number | Wait;

/** Goes on with `next` when a step has its result. */
export function then(outcome: SyscallResult, next: (result: number) => SyscallResult): SyscallResult {
  if (typeof outcome === 'number') return next(outcome);
  return {
    ...outcome,
    retry() {
      const result = outcome.retry?.();
      return result === undefined ? undefined : then(result, next);
    },
    onTimeout: () => then(outcome.onTimeout?.() ?? 0, next),
  };
}
