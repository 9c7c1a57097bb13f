/** Work that a program has submitted, and for which no thread waits. */

import type { Closable } from '../kernel/calls.ts';
import { CallFailure, LimitReached } from './abi.ts';
import type { Caller } from './calls/call.ts';
import type { Listener, SyscallResult, Wait } from './waiting.ts';

/** Turns the failure of a step into its negative errno. */
export function outcomeOf({ process }: Caller, step: () => SyscallResult): SyscallResult {
  try {
    return step();
  } catch (error) {
    if (!(error instanceof CallFailure)) throw error;
    if (error.unsupported !== '') process.job.launch.onUnsupported(error.unsupported, false, process.executable);
    return error.result;
  }
}

/** Follows the handler of a system call through its waits to its result, as the scheduler does for a thread. */
export class Background implements Listener {
  wait: Wait | null = null;
  /** If this is set, only these bits of poll(2) wake it. */
  events: number | undefined;
  private readonly caller: Caller;
  private readonly onDone: (result: number) => void;
  private timeout: Closable | null = null;
  private waking: Closable | null = null;

  constructor(caller: Caller, onDone: (result: number) => void) {
    this.caller = caller;
    this.onDone = onDone;
  }

  /** Takes a step, in the place of whatever it has been waiting for. */
  run(step: () => SyscallResult): void {
    const { host, process } = this.caller;
    this.stop();
    if (!process.job.isAlive) return;
    const outcome = outcomeOf(this.caller, step);
    if (!process.job.isAlive) return;
    if (typeof outcome === 'number') {
      this.onDone(outcome);
      return;
    }
    this.wait = outcome;
    for (const queue of outcome.on ?? []) queue.listeners.add(this);
    if (outcome.deadlineNs !== undefined)
      this.timeout = host.clock.at(outcome.deadlineNs, () => this.resume(() => outcome.onTimeout?.() ?? 0));
  }

  wake(events: number): void {
    if (this.events !== undefined && (events & this.events) === 0) return;
    const wait = this.wait!;
    // The next step may meet a crash, which must not happen in the middle of the disk's event.
    this.waking ??= this.caller.host.clock.at(0, () => this.resume(() => wait.retry?.() ?? wait));
  }

  stop(): void {
    for (const queue of this.wait?.on ?? []) queue.listeners.delete(this);
    this.timeout?.close();
    this.waking?.close();
    this.wait = this.timeout = this.waking = null;
  }

  private resume(step: () => SyscallResult): void {
    const { host, thread } = this.caller;
    const { conditions, machine } = host.surroundings;
    host.clock.update();
    host.running = thread;
    host.isInBackground = true;
    try {
      this.run(step);
    } catch (error) {
      if (!(error instanceof LimitReached)) throw error;
      conditions.giveUp(`${thread.name} on ${machine.name} ${error.message}`);
    } finally {
      host.isInBackground = false;
    }
  }
}
