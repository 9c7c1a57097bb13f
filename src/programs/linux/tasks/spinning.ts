/**
 * Makes threads give way that wait for another one without a system call. Real time decides when such a thread is looked at,
 * but must not decide in which state it is held. docs/internals/determinism.md explains the two ways to achieve that.
 */

import { LimitReached } from '../abi.ts';
import type { LinuxHost } from '../host.ts';
import { FIRST_LOOK_MS } from '../tracing/addon.ts';
import { Stepper } from '../tracing/loops.ts';
import { placeOf } from '../tracing/place.ts';
import { STOP } from '../tracing/tracee.ts';
import { CountingLoops } from './counting-loops.ts';
import type { Thread } from './tasks.ts';

/** Few, because a step costs as much as a system call, and most long turns are ordinary computations. */
const STEPS_PER_MS = 2;
/** A thread that spins again and again stays away twice as long each time. */
const [HOLD_NS, CYCLE_DOUBLINGS_MAX, BREAKPOINT_DOUBLINGS_MAX] = [100_000, 10, 7];
/** Stands in `Thread.call` while a thread gives way. */
const SPINNING = -2;

/** By executable, the length of its latest cycle. This only makes the next one quicker to find. */
const cycleLengths = new Map<string, number>();

const spinsAt = (thread: Thread): LimitReached =>
  new LimitReached(`spins without a system call, at ${placeOf(thread.tracee)}`);

export class Spinning {
  private readonly host: LinuxHost;
  private readonly loops: CountingLoops;
  /** The length of the cycle in which a thread was held last. */
  private readonly cycles = new WeakMap<Thread, number>();

  constructor(host: LinuxHost) {
    this.host = host;
    this.loops = new CountingLoops(host);
  }

  /** A turn lasts from one stop that the scheduler sees to the next. */
  beginTurn(thread: Thread): void {
    this.loops.beginTurn(thread);
  }

  /** The running thread has stepped over a breakpoint, which counts like any other instruction. */
  countStep(): void {
    if (this.loops.stepsLeft > 0) this.loops.stepsLeft--;
  }

  /** Resumes a thread until it stops by itself, or until it must give way, for which it returns STOP.held. */
  resume(thread: Thread): number {
    let stop: number = STOP.stepped;
    if (this.loops.stepsLeft >= 0) stop = this.leaveBreakpoint(thread);
    else if (thread.call === SPINNING)
      stop = this.holdInCycle(thread, new Stepper(thread.tracee), this.cycles.get(thread) ?? 0);
    if (stop === STOP.stepped) stop = thread.tracee.resume();
    return stop === STOP.spins ? this.watch(thread) : stop;
  }

  /** Looks at a thread whenever the processor time of its turn has doubled. */
  private watch(thread: Thread): number {
    const { addon } = this.host;
    const { tracee } = thread;
    for (let usedMs = FIRST_LOOK_MS; ;) {
      const stepper = new Stepper(tracee);
      const steps = usedMs * STEPS_PER_MS + (cycleLengths.get(thread.process.executable) ?? 0);
      const mayCycle = stepper.step() && stepper.repeatsRegisters(steps);
      if (mayCycle && this.holdInCycle(thread, stepper, steps) === STOP.held) return STOP.held;
      const usedShare = usedMs / addon.turnMsMax;
      if (this.isAlone(thread) ? usedShare >= 1 : this.loops.isEndless(thread, stepper, usedShare))
        throw spinsAt(thread);
      if (stepper.stop !== STOP.stepped) return stepper.stop;
      const moreMs = Math.min(usedMs, addon.turnMsMax - usedMs);
      usedMs += moreMs;
      const stop = tracee.resumeFor(moreMs);
      if (stop !== STOP.spins) return stop;
    }
  }

  /** The seed chooses the place in the cycle. At a fixed place the thread might always hold the lock that another one needs. */
  private holdInCycle(thread: Thread, stepper: Stepper, stepsMax: number): number {
    const cycle = stepper.findCycle(stepsMax);
    if (cycle === undefined) return stepper.stop;
    const { length, stepsToStart } = cycle;
    stepper.step((stepsToStart + this.host.choose('spin', length)) % length);
    if (this.isAlone(thread)) throw spinsAt(thread);
    this.cycles.set(thread, length);
    thread.spinsOnRing = thread.process.requests.size > 0;
    cycleLengths.set(thread.process.executable, length);
    return this.hold(thread, CYCLE_DOUBLINGS_MAX);
  }

  private leaveBreakpoint(thread: Thread): number {
    const stepper = new Stepper(thread.tracee);
    while (this.loops.stepsLeft > 0 && stepper.step()) this.loops.stepsLeft--;
    this.cycles.delete(thread);
    thread.spinsOnRing = false;
    return stepper.stop === STOP.stepped ? this.hold(thread, BREAKPOINT_DOUBLINGS_MAX) : stepper.stop;
  }

  private hold(thread: Thread, doublingsMax: number): number {
    const { job } = thread.process;
    thread.repeats = thread.call === SPINNING ? thread.repeats + 1 : 0;
    thread.call = SPINNING;
    thread.holdNs = HOLD_NS << Math.min(thread.repeats, doublingsMax);
    if (job.steps !== undefined && thread.repeats === CYCLE_DOUBLINGS_MAX)
      job.launch.note(`thread ${thread.tid} ${spinsAt(thread).message}`);
    return STOP.held;
  }

  /** Whether there is nobody for whom it could be waiting. */
  private isAlone({ process }: Thread): boolean {
    return this.host.threads.size === 1 && process.timers.size === 0 && process.requests.size === 0;
  }
}
