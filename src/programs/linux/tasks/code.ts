/** The code that a process has mapped, and how its threads run through breakpoints. */

import { SIGNAL } from '../abi.ts';
import type { LinuxHost } from '../host.ts';
import { REGISTER, STOP } from '../tracing/tracee.ts';
import { answerForMachine, hideProcessor } from './machine.ts';
import { nextSignal } from './signals.ts';
import type { Spinning } from './spinning.ts';
import type { CodeMapping, Thread } from './tasks.ts';

/** A loop around `cpuid` or `brk` must reach the scheduler now and then. */
const UNSEEN_STOPS_MAX = 4_096;

/** To be called when a thread has mapped code from a file, before any of that code runs. */
export function addCode(host: LinuxHost, thread: Thread, code: CodeMapping): void {
  const { process } = thread;
  const end = code.address + code.length;
  process.breakpoints.forget(code.address, end);
  const kept = process.code.filter(({ address, length }) => address >= end || address + length <= code.address);
  process.code = [...kept, code];
  hideProcessor(host, thread, code);
  for (const listener of host.onCode) listener(thread, code);
}

/** Runs one instruction, also one under a breakpoint. Returns STOP.stepped, or the stop that the instruction has caused. */
function stepOver(thread: Thread): number {
  const { tracee, process } = thread;
  thread.isAtBreakpoint = false;
  process.breakpoints.lower(tracee.memory);
  // It stays lifted until a thread runs again, because an instruction that traps is read in order to emulate it.
  process.breakpoints.lift(tracee.memory, tracee.get(REGISTER.rip));
  return tracee.step();
}

/** Tells the owners of the breakpoint at which a thread stands. Returns the longest hold that one asks for, or -1. */
function hit(thread: Thread, address: number): number {
  const { tracee, process } = thread;
  let holdNs = -1;
  tracee.set(REGISTER.rip, address);
  for (const { owner, index } of process.breakpoints.at(address)) {
    const answer = owner(thread, index);
    // The owner has sent the thread elsewhere. The others hear of it when it comes back.
    if (tracee.get(REGISTER.rip) !== address) return -1;
    if (answer === 'remove') process.breakpoints.remove(tracee.memory, address, owner);
    else if (answer !== 'pass') holdNs = Math.max(holdNs, answer);
  }
  thread.isAtBreakpoint = process.breakpoints.has(address);
  return holdNs;
}

/** Resumes a thread until a stop that the scheduler must see. */
export function resume(host: LinuxHost, thread: Thread, spinning: Spinning): number {
  for (let count = 0; count < UNSEEN_STOPS_MAX; count++) {
    const stop = resumeThroughBreakpoints(thread, spinning);
    if (!answerForMachine(host, thread, stop)) return stop;
  }
  return STOP.stepped;
}

/** A breakpoint that does not hold the thread leaves no trace in the run. */
function resumeThroughBreakpoints(thread: Thread, spinning: Spinning): number {
  const { tracee, process } = thread;
  // A handler would return to the breakpoint and hit it a second time, so signals wait for this one instruction.
  if (thread.isAtBreakpoint && nextSignal(thread) !== undefined) return stepOver(thread);
  spinning.beginTurn(thread);
  for (;;) {
    if (thread.isAtBreakpoint) spinning.countStep();
    let stop = thread.isAtBreakpoint ? stepOver(thread) : STOP.stepped;
    if (stop !== STOP.stepped) return stop;
    process.breakpoints.lower(tracee.memory);
    stop = spinning.resume(thread);
    if (stop !== SIGNAL.SIGTRAP || !process.breakpoints.has(tracee.get(REGISTER.rip) - 1)) return stop;
    thread.holdNs = hit(thread, tracee.get(REGISTER.rip) - 1);
    if (thread.holdNs >= 0) return STOP.held;
  }
}
