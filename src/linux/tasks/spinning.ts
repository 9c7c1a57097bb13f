/**
 * Makes threads give way that wait for another one without a system call. Real time decides when such a thread is looked at,
 * but must not decide in which state it is held. docs/internals/determinism.md explains the two ways to achieve that.
 */
import { LimitReached } from '../abi.ts';
import type { LinuxHost } from '../host.ts';
import { Stepper } from '../tracing/loops.ts';
import { placeOf } from '../tracing/place.ts';
import { STOP } from '../tracing/tracee.ts';
import type { Thread } from './tasks.ts';

/** The processor time before the first look at a thread. It doubles with each look. */
const FIRST_LOOK_MS = 16;
/** This makes a long computation about a tenth slower. */
const STEPS_PER_MS = 2;
const SAMPLE_STEPS = 10_000;
/** A thread that spins again and again stays away twice as long each time. */
const [HOLD_NS, CYCLE_DOUBLINGS_MAX, BREAKPOINT_DOUBLINGS_MAX] = [100_000, 10, 7];
/** A thread gives way when it passes a breakpoint so often without a system call, and up to so many instructions later. */
const [PASSES_PER_TURN, STEPS_AFTER_MAX] = [32, 64];
/** A breakpoint is then removed, because it makes a loop thousands of times slower, which may also have real work to do. */
const PASSES_MAX = 8_192;
/** In a loop that has used up the whole limit before, this share of the limit is enough. */
const KNOWN_LOOP_SHARE = 1 / 20;
/** Stands in `Thread.call` while a thread gives way. */
const SPINNING = -2;

/** So often a run is made again for the loops of one host. */
const BREAKPOINTS_MAX = 8;

/** A turn that did not end, and an instruction of its loop. */
interface Spin {
  readonly turn: string;
  readonly address: number;
  readonly opcode: number | undefined;
}

/** By the time at which the turn begins. They outlast a run, which is made again with a breakpoint in that turn. */
const spins = new Map<number, Spin[]>();
/** Their addresses by executable, so that each seed does not wait for the whole limit again. */
const knownLoops = new Map<string, Set<number>>();
/** By executable, the length of its latest cycle. This only makes the next one quicker to find. */
const cycleLengths = new Map<string, number>();

const spinsAt = (thread: Thread): LimitReached =>
  new LimitReached(`spins without a system call, at ${placeOf(thread.tracee)}`);

export class Spinning {
  private readonly host: LinuxHost;
  private breakpoints = 0;
  /** The length of the cycle in which a thread was held last. */
  private readonly cycles = new WeakMap<Thread, number>();
  /** Of the present turn, which lasts from one stop that the scheduler sees to the next. */
  private passes = 0;
  private stepsLeft = -1;

  constructor(host: LinuxHost) {
    this.host = host;
    host.addon.lookAfter(FIRST_LOOK_MS);
  }

  beginTurn(thread: Thread): void {
    this.passes = 0;
    this.stepsLeft = -1;
    const spin = spins.size === 0 ? undefined : this.spinOfTurn(thread);
    if (spin !== undefined) this.setBreakpoint(thread, spin);
  }

  /** Resumes a thread until it stops by itself, or until it must give way, for which it returns STOP.held. */
  resume(thread: Thread): number {
    let stop: number = STOP.stepped;
    if (this.stepsLeft >= 0) stop = this.leaveBreakpoint(thread);
    else if (thread.call === SPINNING)
      stop = this.holdInCycle(thread, new Stepper(thread.tracee), this.cycles.get(thread) ?? 0);
    if (stop === STOP.stepped) stop = thread.tracee.resume();
    return stop === STOP.spins ? this.watch(thread) : stop;
  }

  private watch(thread: Thread): number {
    const { addon } = this.host;
    const { tracee } = thread;
    try {
      for (let usedMs = FIRST_LOOK_MS; ; ) {
        const stepper = new Stepper(tracee);
        const steps = usedMs * STEPS_PER_MS + (cycleLengths.get(thread.process.executable) ?? 0);
        const mayCycle = stepper.step() && stepper.repeatsRegisters(steps);
        if (mayCycle && this.holdInCycle(thread, stepper, steps) === STOP.held) return STOP.held;
        this.checkLimit(thread, stepper, usedMs / addon.turnMsMax);
        if (stepper.stop !== STOP.stepped) return stepper.stop;
        const moreMs = Math.min(usedMs, addon.turnMsMax - usedMs);
        addon.lookAfter(moreMs);
        usedMs += moreMs;
        const stop = tracee.resume();
        if (stop !== STOP.spins) return stop;
      }
    } finally {
      addon.lookAfter(FIRST_LOOK_MS);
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
    cycleLengths.set(thread.process.executable, length);
    return this.hold(thread, CYCLE_DOUBLINGS_MAX);
  }

  /** A loop that counts has left a state behind that depends on real time. So the run ends, and asks to be made again. */
  private checkLimit(thread: Thread, stepper: Stepper, usedShare: number): void {
    const { surroundings, clock } = this.host;
    const known = knownLoops.get(thread.process.executable);
    if (usedShare < (known === undefined ? 1 : KNOWN_LOOP_SHARE)) return;
    const address = stepper.hottestAddress(SAMPLE_STEPS);
    if (stepper.stop !== STOP.stepped || (usedShare < 1 && !known?.has(address))) return;
    if (!this.isAlone(thread) && this.breakpoints < BREAKPOINTS_MAX && this.spinOfTurn(thread) === undefined) {
      knownLoops.set(thread.process.executable, new Set(known).add(address));
      const spin = { turn: this.turnOf(thread), address, opcode: thread.tracee.memory.peek(address, 1)[0] };
      spins.set(clock.nowNs, [...(spins.get(clock.nowNs) ?? []), spin]);
      surroundings.conditions.askForRepetition();
    }
    throw spinsAt(thread);
  }

  private setBreakpoint({ process, tracee: { memory } }: Thread, { address, opcode }: Spin): void {
    // Generated code may not be there yet.
    if (memory.peek(address, 1)[0] !== opcode && !process.breakpoints.has(address)) return;
    this.breakpoints++;
    let left = PASSES_MAX;
    process.breakpoints.set(memory, [address], () => {
      if (++this.passes === PASSES_PER_TURN) this.stepsLeft = this.host.choose('spin', STEPS_AFTER_MAX);
      else if (this.stepsLeft > 0) this.stepsLeft--;
      return --left > 0 ? 'pass' : 'remove';
    });
  }

  private leaveBreakpoint(thread: Thread): number {
    const stepper = new Stepper(thread.tracee);
    while (this.stepsLeft > 0 && stepper.step()) this.stepsLeft--;
    this.cycles.delete(thread);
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

  /** Tells the present turn from those of all runs that went otherwise up to here. */
  private turnOf({ tid, process }: Thread): string {
    const { world, machine } = this.host.surroundings;
    return [world.seed, world.trace.hash(), machine.id, tid, ...process.argv].join();
  }

  private spinOfTurn(thread: Thread): Spin | undefined {
    return spins.get(this.host.clock.nowNs)?.find(({ turn }) => turn === this.turnOf(thread));
  }

  /** Whether there is nobody for whom it could be waiting. */
  private isAlone({ process }: Thread): boolean {
    return this.host.threads.size === 1 && process.timers.size === 0;
  }
}
