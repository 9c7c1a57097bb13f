/**
 * Runs a thread under a debugger. This lies below the scheduler and below firedrill's own breakpoints, which see only the stops
 * that they would see anyway. The debugger's breakpoints are in memory only while the thread runs.
 */
import { slowdown } from '../../../../plan/slowdown.ts';
import { SIGNAL } from '../../abi.ts';
import type { Thread } from '../../tasks/tasks.ts';
import { INT3 } from '../../tracing/breakpoints.ts';
import { REGISTER, type Runner, SI_KERNEL, STOP, TRAP_FLAG } from '../../tracing/tracee.ts';
import { DebugRegisters, type Watchpoint } from './watchpoints.ts';

/** The values of `si_code` after a step out of a system call, after any other step, and at a watchpoint. */
const [TRAP_BRKPT, TRAP_TRACE, TRAP_HWBKPT] = [1, 2, 4];
const PUSHF = /^(66|4.)?9c/;
const SYSCALL = '0f05';
/** A thread that stops all the time never uses up its processor time, so its stops stand in for that time. */
const STOPS_PER_MS = 1_000;

/** Where a thread must stop next. */
export interface Traps {
  readonly breakpoints: readonly number[];
  readonly watchpoints: readonly Watchpoint[];
  readonly isStepping: boolean;
}

export interface Debugger {
  /** Called each time that the scheduler resumes a thread. */
  resumes(thread: Thread): void;
  trapsOf(thread: Thread): Traps;
  /** Called once before an instruction, at least for those that the traps ask for. `touched` has just been hit. */
  arrives(thread: Thread, touched: Watchpoint | undefined): void;
}

/** The memory of a thread as the program has it, without firedrill's own breakpoints. It ends at the first bad address. */
export function cleanMemory({ tracee, process }: Thread, address: number, length: number): Buffer {
  const bytes = tracee.memory.peek(address, length);
  for (let at = bytes.indexOf(INT3); at >= 0; at = bytes.indexOf(INT3, at + 1))
    bytes[at] = process.breakpoints.originalAt(address + at);
  return bytes;
}

export class DebuggedThread implements Runner {
  private readonly thread: Thread;
  private readonly owner: Debugger;
  private readonly registers: DebugRegisters;
  /** The address of an instruction that has been reported and has not run yet. */
  private reported: number | undefined;
  private touched: Watchpoint | undefined;

  constructor(thread: Thread, owner: Debugger) {
    this.thread = thread;
    this.owner = owner;
    this.registers = new DebugRegisters(thread.tracee);
  }

  resume(isOneStep: boolean, lookMs: number): number {
    const { tracee } = this.thread;
    this.owner.resumes(this.thread);
    if (isOneStep) return this.execute(true, this.arrive());
    for (let stops = 0; stops < (lookMs * STOPS_PER_MS) / slowdown(); stops++) {
      const traps = this.arrive();
      const mustStep = traps.isStepping || traps.breakpoints.includes(tracee.get(REGISTER.rip));
      const stop = mustStep ? this.stepUnseen(traps) : this.runToTrap(traps);
      if (stop !== STOP.stepped) return stop;
    }
    return STOP.spins;
  }

  /** Whether the processor can watch all of these at once. */
  canWatch(watchpoints: readonly Watchpoint[]): boolean {
    return this.registers.load(watchpoints);
  }

  /** A system call of this thread is about to write these bytes. */
  beforeWrite(address: number, bytes: Uint8Array): void {
    this.touched ??= this.owner.trapsOf(this.thread).watchpoints.find((watched) => {
      const from = Math.max(address, watched.address);
      const to = Math.min(address + bytes.length, watched.address + watched.length);
      if (from >= to) return false;
      const written = bytes.subarray(from - address, to - address);
      return watched.seesReads || !this.thread.tracee.memory.peek(from, to - from).equals(written);
    });
  }

  /** At one of firedrill's own breakpoints, the instruction is reported later, when it really runs. */
  private arrive(): Traps {
    const { thread, touched } = this;
    const { tracee, process } = thread;
    const address = tracee.get(REGISTER.rip);
    const isAtOwn = process.breakpoints.has(address) && tracee.memory.peek(address, 1)[0] === INT3;
    if (!isAtOwn && address !== this.reported) {
      this.reported = address;
      this.touched = undefined;
      this.owner.arrives(thread, touched);
    }
    return this.owner.trapsOf(thread);
  }

  private execute(isOneStep: boolean, { watchpoints }: Traps): number {
    const { tracee } = this.thread;
    const address = tracee.get(REGISTER.rip);
    const bytesOf = (watched: Watchpoint): Buffer => tracee.memory.peek(watched.address, watched.length);
    const before = new Map(watchpoints.map((watched) => [watched, bytesOf(watched)]));
    this.registers.load(watchpoints);
    const stop = tracee.control.resume(isOneStep);
    const code = stop === SIGNAL.SIGTRAP ? tracee.signalCode : 0;
    const hasOnlyLeftCall = code === TRAP_BRKPT && tracee.get(REGISTER.rip) === address;
    if (!hasOnlyLeftCall) this.reported = undefined;
    if (code === TRAP_TRACE || code === TRAP_HWBKPT)
      this.touched ??= this.registers
        .triggered()
        .find((watched) => watched.seesReads || !bytesOf(watched).equals(before.get(watched)!));
    return stop;
  }

  /** Two instructions copy the flags, and would show the program that it is being stepped. */
  private stepUnseen(traps: Traps): number {
    const { tracee } = this.thread;
    const address = tracee.get(REGISTER.rip);
    const code = tracee.memory.peek(address, 2).toString('hex');
    const stop = this.execute(true, traps);
    const isStep = stop === SIGNAL.SIGTRAP && tracee.signalCode !== SI_KERNEL;
    const hasRun = tracee.get(REGISTER.rip) !== address;
    tracee.set(REGISTER.flags, tracee.getInt(REGISTER.flags) & ~TRAP_FLAG);
    if (hasRun && code === SYSCALL) tracee.set(REGISTER.r11, tracee.getInt(REGISTER.r11) & ~TRAP_FLAG);
    if (hasRun && PUSHF.test(code)) {
      const pushed = tracee.memory.read(tracee.get(REGISTER.rsp), 2);
      pushed.writeUInt16LE(pushed.readUInt16LE() & ~TRAP_FLAG);
      tracee.control.write(tracee.get(REGISTER.rsp), pushed);
    }
    return isStep ? STOP.stepped : stop;
  }

  /** Returns STOP.stepped at one of the debugger's traps. */
  private runToTrap(traps: Traps): number {
    const { tracee } = this.thread;
    const { memory } = tracee;
    const originals = new Map<number, Buffer>();
    for (const address of traps.breakpoints) {
      const original = memory.peek(address, 1);
      if ((original[0] ?? INT3) === INT3) continue;
      originals.set(address, original);
      memory.patch(address, Uint8Array.of(INT3));
    }
    const stop = this.execute(false, traps);
    // The thread may have unmapped a library meanwhile.
    for (const [address, original] of originals)
      if (memory.peek(address, 1)[0] === INT3) memory.patch(address, original);
    if (stop !== SIGNAL.SIGTRAP) return stop;
    if (tracee.signalCode === TRAP_HWBKPT) return STOP.stepped;
    const address = tracee.get(REGISTER.rip) - 1;
    if (tracee.signalCode !== SI_KERNEL || !originals.has(address)) return stop;
    tracee.set(REGISTER.rip, address);
    return STOP.stepped;
  }
}
