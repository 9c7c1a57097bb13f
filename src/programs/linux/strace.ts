/** Gives `--strace` its lines. A call shows a result only if its program has received that result. */

import { SIGNAL } from './abi.ts';
import { unfinished } from './call-log.ts';
import { NO_RESULT } from './calls/call.ts';
import type { Endings } from './host.ts';
import type { Surroundings } from './surroundings.ts';
import { nextSignal, signalName } from './tasks/signals.ts';
import type { Process, Thread } from './tasks/tasks.ts';

type Line = (result: number) => string;

export class Strace implements Endings {
  private readonly surroundings: Surroundings;
  /** The lines of the calls and holds that are under way. */
  private lines: WeakMap<Thread, { readonly line: Line; readonly isCall: boolean }> | undefined;
  private readonly ended = new WeakSet<Thread | Process>();

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
  }

  get isOn(): boolean {
    return this.surroundings.world.onSystemCall !== null;
  }

  begin(thread: Thread, line: Line): void {
    (this.lines ??= new WeakMap()).set(thread, { line, isCall: true });
  }

  /** The thread waits outside a call. The line is printed only if that wait comes to its end. */
  hold(thread: Thread, words: () => string): void {
    if (!this.isOn) return;
    (this.lines ??= new WeakMap()).set(thread, { line: () => `[${thread.tid}] --- ${words()} ---`, isCall: false });
  }

  /** Shows that a call goes on while other lines are printed. */
  suspend(thread: Thread): void {
    const line = this.lines?.get(thread)?.line;
    if (line !== undefined) this.print(unfinished(line));
  }

  finish(thread: Thread, result: number): void {
    // A line that outlasted a gap would get the result of a later call.
    if (!this.isOn) this.lines = undefined;
    const line = this.lines?.get(thread)?.line;
    this.lines?.delete(thread);
    if (line !== undefined) this.print(line(nextSignal(thread)?.number === SIGNAL.SIGKILL ? NO_RESULT : result));
  }

  endThread(thread: Thread, status: number): void {
    if (!this.isOn || this.ended.has(thread)) return;
    this.ended.add(thread);
    if (!this.lines?.get(thread)?.isCall) this.lines?.delete(thread);
    this.finish(thread, NO_RESULT);
    const signal = status & 0x7f;
    const fate = signal === 0 ? `exited with ${status >> 8}` : `killed by ${signalName(signal)}`;
    this.print(`[${thread.tid}] +++ ${fate} +++`);
  }

  endProcess(process: Process, status: number): void {
    if (!this.isOn || process.hasEnded || this.ended.has(process)) return;
    this.ended.add(process);
    for (const { line } of process.requests) if (line !== undefined) this.print(line(NO_RESULT));
    for (const thread of process.threads) this.endThread(thread, status);
  }

  private print(line: string): void {
    const { world, machine } = this.surroundings;
    world.onSystemCall?.(machine.id, line);
  }
}
