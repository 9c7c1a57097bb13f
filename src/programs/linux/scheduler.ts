/**
 * Runs the threads of a host's Linux programs. They are real threads, and Linux would interleave them differently in
 * each run. So all of them are kept stopped under ptrace, and this file resumes one at a time.
 *
 * A thread runs until its next stop, which is usually a system call. The call's handler (calls/table.ts) returns a
 * result or a `Wait` (waiting.ts). A waiting thread comes back into the queue when it is notified or its deadline has
 * come, and its call is then tried again. The seed chooses which thread of the queue is next, and whether a thread that
 * could go on gives way. Threads change only at stops, so a race between two plain instructions shows only if a
 * breakpoint holds a thread there.
 *
 * Each stop costs a round figure of simulated time, however long the thread has computed. The host's fine clock
 * (clock.ts) may get a little ahead of the world. Then the scheduler lets the world catch up, so that a busy host
 * cannot keep packets, timers and faults from happening.
 *
 * These rules always hold:
 *   - At most one thread runs, and no other event of the world happens meanwhile.
 *   - Each choice comes from the seed, the host and its simulated time (`choose` in host.ts). Real time may decide when
 *     a spinning thread is looked at, but never in which state it is held (tasks/spinning.ts).
 *   - The result of each call enters the run's hash, so that a replay notices a difference.
 *   - When a program exceeds a limit of the simulation, the run is given up with that reason. It is no failure of the
 *     program.
 *
 * Read waiting.ts and calls/table.ts next, and then tasks/code.ts, which resumes a thread and handles its breakpoints.
 * busy-time.ts and lateness.ts add the delays of a real machine.
 */

import { type FactLog, factsIn } from '../../plan/facts/fact-log.ts';
import { RECORD } from '../../sim/trace.ts';
import { STATE_PATH } from '../kernel/state-file.ts';
import { CallFailure, ERRNO, LimitReached, SIGNAL } from './abi.ts';
import { describe, errorName, pathIn } from './call-log.ts';
import { NO_RESULT } from './calls/call.ts';
import { argumentOf, PROBED, type SystemCall, systemCall } from './calls/table.ts';
import { DiskFile } from './files/disk-file.ts';
import { LinuxHost } from './host.ts';
import { Socket } from './net/socket.ts';
import { Strace } from './strace.ts';
import type { Surroundings } from './surroundings.ts';
import { resume } from './tasks/code.ts';
import { deliverFault, deliverSignals, restartsCall } from './tasks/delivery.ts';
import { nextSignal } from './tasks/signals.ts';
import { Spinning } from './tasks/spinning.ts';
import type { Thread } from './tasks/tasks.ts';
import type { Addon } from './tracing/addon.ts';
import { emulateInstruction } from './tracing/instructions.ts';
import { REGISTER, STOP } from './tracing/tracee.ts';
import type { SyscallResult, Wait } from './waiting.ts';

/** Round figures of our own: what a system call takes, and how far a host's clock may get ahead of the world. */
const CALL_NS = 1_000;
const LEAD_NS_MAX = 200_000;
/** A host that makes so many calls without ever being idle is polling, so each further call takes as long as a slow one. */
const BUSY_CALLS = 20_000;
const SLOW_CALL_NS = 100_000;
/** The vDSO answers so many readings of the clock between two stops. The next one is a slow call. */
const READINGS = 500;
/** At one in so many calls, a thread that could go on gives way to the others. */
const PREEMPTS_ONE_IN = 16;
const SYSCALL_BYTES = 2;

/** Runs the threads of a host, one at a time. A thread runs until its next system call, and the seed chooses who follows. */
export class Scheduler {
  readonly host: LinuxHost;
  private readonly surroundings: Surroundings;
  private readonly spinning: Spinning;
  private readonly strace: Strace;
  private readonly facts: FactLog;
  private readonly queue: Thread[] = [];
  private isDue = false;
  private busyCalls = 0;
  /** The calls on the file of states since the host was idle. */
  private freeCalls = 0;
  private isInFreeCall = false;

  constructor(surroundings: Surroundings, addon: Addon) {
    this.surroundings = surroundings;
    this.facts = factsIn(surroundings.world);
    this.strace = new Strace(surroundings);
    this.host = new LinuxHost(surroundings, addon, this.strace, (thread) => {
      this.queue.push(thread);
      if (!this.isDue) surroundings.afterIo.push(this.run);
      this.isDue = true;
    });
    this.spinning = new Spinning(this.host);
    surroundings.world.callResults.nameOf = (call) => (call < 0 ? 'nothing, and gives way' : systemCall(call).name);
  }

  private readonly run = (): void => {
    const { queue, host } = this;
    host.clock.update();
    while (queue.length > 0) {
      if (host.clock.leadNs > LEAD_NS_MAX || host.clock.nowNs < host.busy.untilNs) {
        host.clock.at(Math.max(host.clock.nowNs, host.busy.untilNs), this.run);
        return;
      }
      const thread = queue.length === 1 ? queue.pop()! : queue.splice(host.choose('thread', queue.length), 1)[0]!;
      thread.isQueued = false;
      try {
        this.runThread(thread);
      } catch (error) {
        if (!(error instanceof LimitReached)) throw error;
        this.surroundings.conditions.giveUp(`${thread.name} on ${this.surroundings.machine.name} ${error.message}`);
        return;
      }
    }
    this.isDue = false;
    this.busyCalls = 0;
    this.freeCalls = 0;
    host.busy.begin(host.clock.nowNs, (nsMax) => host.choose('work', nsMax));
  };

  private runThread(thread: Thread): void {
    const { host } = this;
    host.running = thread;
    while (canRun(thread)) {
      if (thread.wait !== null) {
        if (this.tryToFinish(thread, thread.wait)) continue;
        return;
      }
      if (!thread.isAtBreakpoint) deliverSignals(host, thread);
      if (!canRun(thread)) return;
      this.runToNextStop(thread);
      if (this.isInFreeCall) continue;
      if (thread.wait !== null) {
        if (nextSignal(thread) === undefined) return;
      } else if (
        host.clock.leadNs > LEAD_NS_MAX ||
        (this.queue.length > 0 && host.choose('preemption', PREEMPTS_ONE_IN) === 0)
      ) {
        thread.wake();
        return;
      }
    }
  }

  private runToNextStop(thread: Thread): void {
    const { clock, addon } = this.host;
    const { tracee } = thread;
    const page = addon.clock;
    page[0] = clock.nowNs;
    page[1] = clock.wallOffsetUs;
    page[2] = READINGS;
    const stop = resume(this.host, thread, this.spinning);
    this.isInFreeCall = stop === STOP.atCall && this.isFreeCall(thread);
    if (this.isInFreeCall) {
      this.freeCalls++;
      clock.nowNs = page[0];
      this.beginCall(thread);
      return;
    }
    const costNs = ++this.busyCalls > BUSY_CALLS || page[2] < 0 ? SLOW_CALL_NS : CALL_NS;
    clock.nowNs = page[0] + costNs;
    thread.process.usedNs += costNs;
    if (stop === STOP.stepped) return;
    if (stop === STOP.atCall) this.beginCall(thread);
    else if (stop === STOP.held) this.hold(thread);
    else if (stop === STOP.tooLarge) throw new LimitReached('uses more than 4 GiB of memory');
    else if (stop === STOP.vanished)
      throw new LimitReached('was killed from outside the simulation, perhaps for want of real memory');
    else if (stop === SIGNAL.SIGSYS) throw new LimitReached('makes a 32-bit system call, which is not simulated');
    else if (stop !== SIGNAL.SIGSEGV || !emulateInstruction(tracee, clock.nowNs, this.host))
      deliverFault(this.host, thread, stop);
  }

  /**
   * A node that reports its state must run as one that does not, so such a call takes no time, and nothing comes between.
   * A host that goes on reporting without ever being idle is polling, and must not stop the world.
   */
  private isFreeCall({ tracee, process }: Thread): boolean {
    if (this.surroundings.conditions.onStateLine === undefined || this.freeCalls >= BUSY_CALLS) return false;
    const call = systemCall(tracee.getInt(REGISTER.call));
    return call.takesDescriptor && process.descriptors.find(argumentOf(tracee, call, 0))?.name === STATE_PATH;
  }

  /** Keeps a thread at its breakpoint or in its loop, while the others go on. */
  private hold(thread: Thread): void {
    const { holdNs } = thread;
    if (!canRun(thread)) return;
    if (thread.spinsOnRing && !thread.isAtBreakpoint && this.host.threads.size === 1) {
      // Only a completion or a signal can end its loop, and both wake it.
      this.strace.hold(thread, () => 'has spun on an io_uring');
      this.settle(thread, { on: [this.host.ringCompletions], retry: () => NO_RESULT, signals: 'interrupt' });
      return;
    }
    this.strace.hold(thread, () => `held for ${thread.holdNs} ns`);
    this.settle(thread, this.heldFor(thread, holdNs));
  }

  private heldFor(thread: Thread, ns: number): Wait {
    const onTimeout = (): SyscallResult => {
      const nextNs = thread.nextHoldNs?.() ?? 0;
      thread.holdNs += nextNs;
      return nextNs > 0 ? this.heldFor(thread, nextNs) : NO_RESULT;
    };
    return { deadlineNs: this.host.clock.nowNs + ns, onTimeout, signals: 'wait' };
  }

  private beginCall(thread: Thread): void {
    const { conditions, machine } = this.surroundings;
    const number = thread.tracee.getInt(REGISTER.call);
    const call = systemCall(number);
    thread.repeats = number === thread.call ? thread.repeats + 1 : 0;
    thread.callBefore = thread.call;
    thread.call = number;
    this.facts.totals.systemCalls++;
    if (this.strace.isOn) this.strace.begin(thread, describeCall(thread, call));
    const file = call.takesDescriptor ? thread.process.descriptors.find(argumentOf(thread.tracee, call, 0)) : undefined;
    if (file instanceof Socket) this.host.busy.socketCalls++;
    const delayUs = this.isInFreeCall ? 0 : conditions.threadDelayUs(machine.id, file instanceof DiskFile);
    if (delayUs === 0) this.settle(thread, this.dispatch(thread, call));
    else {
      thread.process.job.steps?.isDelayed(thread.tid, call.name, file instanceof DiskFile ? file.name : '', delayUs);
      this.settle(thread, {
        deadlineNs: this.host.clock.nowNs + delayUs * 1_000,
        onTimeout: () => this.dispatch(thread, call),
        signals: 'wait',
      });
    }
  }

  private dispatch(thread: Thread, call: SystemCall): SyscallResult {
    const { tracee, process } = thread;
    const caller = { host: this.host, thread, process, memory: tracee.memory, descriptors: process.descriptors };
    const at = (index: number): number => argumentOf(tracee, call, index);
    try {
      const outcome = call.handler(caller, at(0), at(1), at(2), at(3), at(4), at(5));
      if (typeof outcome !== 'number' && call.takesDescriptor) thread.file = process.descriptors.find(at(0));
      return outcome;
    } catch (error) {
      return resultOf(thread, error);
    }
  }

  /** Returns whether the wait is over. */
  private tryToFinish(thread: Thread, wait: Wait): boolean {
    let outcome: SyscallResult | undefined;
    try {
      outcome = wait.retry?.() ?? (thread.hasTimedOut ? (wait.onTimeout?.() ?? 0) : interrupt(thread, wait));
    } catch (error) {
      outcome = resultOf(thread, error);
    }
    if (outcome === undefined) return false;
    thread.stopWaiting();
    this.settle(thread, outcome);
    return true;
  }

  private settle(thread: Thread, outcome: SyscallResult): void {
    const { world, machine } = this.surroundings;
    if (typeof outcome === 'number') {
      if (thread.file !== undefined && thread.process.job.isAlive) thread.process.descriptors.releaseFor(thread);
      thread.file = undefined;
      if (outcome !== NO_RESULT) thread.tracee.set(REGISTER.rax, outcome);
      world.callResults.add(world.nowUs, machine.id, thread.tid, thread.call, outcome, world.trace.word);
      world.trace.fold(world.nowUs, RECORD.note, machine.id, thread.tid, thread.call, outcome | 0);
      this.strace.finish(thread, outcome);
      if (outcome < 0 && thread.process.job.steps !== undefined) noteError(thread, outcome);
      return;
    }
    thread.wait = outcome;
    if (outcome.signals === 'wait') this.host.held.notify();
    // A reader must see when a sync has begun, because it covers only earlier writes.
    if (outcome.signals === 'wait' && outcome.on !== undefined) this.strace.suspend(thread);
    if (outcome.on !== undefined) for (const queue of outcome.on) queue.listeners.add(thread);
    if (outcome.deadlineNs === undefined) return;
    thread.timeout = this.host.clock.at(outcome.deadlineNs, () => {
      thread.hasTimedOut = true;
      thread.wake();
    });
  }
}

const canRun = ({ hasEnded, process }: Thread): boolean => !hasEnded && !process.isStopped && process.job.isAlive;

function describeCall({ tid, tracee, process }: Thread, call: SystemCall): (result: number) => string {
  const values = [...call.kinds].map((_, index) => argumentOf(tracee, call, index));
  return describe({ tid, memory: tracee.memory, files: process.descriptors }, call.name, call.kinds, values);
}

/** For a recorded trace, in which the last failed call often says why a program has ended. */
function noteError(thread: Thread, result: number): void {
  if (result <= NO_RESULT || !canRun(thread)) return;
  const { tracee, process } = thread;
  const call = systemCall(thread.call);
  const file = (): string => pathIn(tracee, call.kinds, (index) => argumentOf(tracee, call, index));
  process.job.steps!.endsWithError(call.name, errorName(-result), file);
}

function resultOf({ process }: Thread, error: unknown): number {
  if (!(error instanceof CallFailure)) throw error;
  if (error.unsupported !== '')
    process.job.launch.onUnsupported(error.unsupported, PROBED.includes(error.unsupported), process.executable);
  return error.result;
}

/** The result of a waiting call that a signal ends. Undefined if there is no such signal. */
function interrupt(thread: Thread, wait: Wait): number | undefined {
  const { tracee } = thread;
  const signal = nextSignal(thread);
  // A thread at a breakpoint is in no call that could be made again.
  if (thread.isAtBreakpoint) return signal?.number === SIGNAL.SIGKILL ? NO_RESULT : undefined;
  if (signal === undefined || (wait.signals === 'wait' && signal.number !== SIGNAL.SIGKILL)) return undefined;
  const partial = wait.onSignal?.();
  if (partial !== undefined || !restartsCall(thread, signal, wait.signals === 'restart'))
    return partial ?? -ERRNO.EINTR;
  tracee.set(REGISTER.rax, thread.call);
  tracee.set(REGISTER.rip, tracee.get(REGISTER.rip) - SYSCALL_BYTES);
  return NO_RESULT;
}
