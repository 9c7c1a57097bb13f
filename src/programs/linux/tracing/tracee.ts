import { getSystemErrorName } from 'node:util';
import { fail, LimitReached, MAP, PROT, SIGNAL } from '../abi.ts';
import { pointer, struct, u16 } from '../struct.ts';
import { type Addon, ARGUMENTS_OFFSET, FIRST_LOOK_MS, GATE_OFFSET, SHARED_AT, TracingForbidden } from './addon.ts';
import { CALL_NUMBERS } from './call-names.ts';
import { filterBytes } from './filter.ts';
import { Memory } from './memory.ts';
import { REGISTERS_BYTES, RealThread, SIGNAL_OFFSET, STATE_BYTES } from './real-thread.ts';
import { isInFilter, KERNEL_PAGES_AT, MAPPINGS_TOP, Space, type Span, STACK_BYTES, STACK_TOP } from './space.ts';

const SOCK_FPROG = struct({ len: u16, filter: pointer });
/** The places of the registers in `struct user_regs_struct`. */
// biome-ignore format: a table
export const REGISTER = {
  r15: 0, r14: 1, r13: 2, r12: 3, rbp: 4, rbx: 5, r11: 6, r10: 7, r9: 8, r8: 9,
  rax: 10, rcx: 11, rdx: 12, rsi: 13, rdi: 14, call: 15, rip: 16, flags: 18, rsp: 19, threadPointer: 21,
} as const;

/** Why a thread has stopped. A positive number is a signal that its own instruction has caused. */
export const STOP = { atCall: 0, vanished: -1, spins: -2, tooLarge: -3, stepped: -4, held: -5 } as const;

export const TRAP_FLAG = 0x100;

/** The `si_code` of the SIGTRAP that `int3` causes. */
export const SI_KERNEL = 0x80;
const SI_CODE_OFFSET = SIGNAL_OFFSET + 8;
const [SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, ARCH_SET_CPUID] = [1, 4, 0x1012];
const FILTER = filterBytes(SHARED_AT + GATE_OFFSET + 2);

/** A line of /proc/PID/maps. */
export interface Mapping {
  from: number;
  to: number;
  rights: string;
  offset: number;
  inode: number;
  path: string;
}

/** It is the same in every empty process of one kernel. */
interface Layout {
  /** What Linux leaves free around its own pages. */
  readonly gaps: readonly Span[];
  /** Whether a hard limit keeps Linux from letting the stack grow to its full size. */
  readonly isStackLimited: boolean;
}

/** A process that was refused one back end goes on with another, which has another kernel. */
const layouts = new WeakMap<Addon, Layout>();

function forbidden(errno: string): TracingForbidden {
  return new TracingForbidden(
    `Linux programs cannot run here, because ptrace, seccomp or turning off address randomisation is forbidden (${errno})`,
    'start a Docker container with --security-opt seccomp=unconfined; elsewhere set the sysctl kernel.yama.ptrace_scope to 0 or 1, and do not run firedrill under strace -f',
  );
}

/** Runs a thread in the place of its {@link RealThread}, and returns only the stops that this would return. */
export interface Runner {
  /** `lookMs` is the processor time after which the thread stops with STOP.spins. */
  resume(isOneStep: boolean, lookMs: number): number;
}

/** A thread of a program. It is stopped except during {@link resume}, and its registers are kept here meanwhile. */
export class Tracee {
  readonly addon: Addon;
  readonly memory: Memory;
  /** Begins with the registers. */
  readonly state: Buffer;
  private readonly halves: Int32Array;
  readonly control: RealThread;
  /** Shared with all threads that share its memory. */
  readonly space: Space;
  /** A debugger replaces this. */
  runner: Runner;

  /** Starts a real process that has a stack and no program. */
  static spawn(addon: Addon): Tracee {
    const state = Buffer.alloc(STATE_BYTES);
    let result = addon.spawn(state);
    const tracee = new Tracee(addon, new RealThread(addon, state), new Space());
    if (result === 0) result = tracee.confine();
    if (result === 0) return tracee;
    tracee.end();
    const errno = getSystemErrorName(result);
    if (/^E(PERM|NOSYS|INVAL|ACCES)$/.test(errno)) throw forbidden(errno);
    throw new LimitReached(`could not get a real process (${errno})`);
  }

  constructor(addon: Addon, control: RealThread, space: Space) {
    const { state } = control;
    this.addon = addon;
    this.control = control;
    this.runner = control;
    this.state = state;
    this.space = space;
    this.halves = new Int32Array(state.buffer, state.byteOffset, REGISTERS_BYTES / 4);
    this.memory = new Memory(control, space);
  }

  get(register: number): number {
    return (this.halves[2 * register]! >>> 0) + this.halves[2 * register + 1]! * 4_294_967_296;
  }

  /** The upper half of a register that holds an `int` may be anything. */
  getInt(register: number): number {
    return this.halves[2 * register]!;
  }

  set(register: number, value: number): void {
    this.halves[2 * register] = value;
    this.halves[2 * register + 1] = Math.floor(value / 4_294_967_296);
  }

  /** The `siginfo_t` of the signal at which it has stopped. */
  get signalInfo(): Buffer {
    return Buffer.from(this.state.subarray(SIGNAL_OFFSET));
  }

  /** The `si_code` of that signal. */
  get signalCode(): number {
    return this.state.readInt32LE(SI_CODE_OFFSET);
  }

  /** Returns one of {@link STOP}, or a signal. */
  resume(): number {
    return this.runner.resume(false, FIRST_LOOK_MS);
  }

  /** Lets it use so much processor time before it stops with STOP.spins. */
  resumeFor(ms: number): number {
    this.addon.lookAfter(ms);
    const stop = this.runner.resume(false, ms);
    this.addon.lookAfter(FIRST_LOOK_MS);
    return stop;
  }

  /** Runs one instruction. After a stop at a system call, the first step only leaves that call. */
  step(): number {
    const stop = this.runner.resume(true, FIRST_LOOK_MS);
    // After a step through `popf`, Linux takes the flag of each further step for the program's own, and leaves it set.
    this.set(REGISTER.flags, this.getInt(REGISTER.flags) & ~TRAP_FLAG);
    if (stop !== SIGNAL.SIGTRAP || this.signalCode === SI_KERNEL) return stop;
    // Steps are counted, so a run would differ if those in firedrill's own code were among them.
    return isInFilter(this.get(REGISTER.rip)) ? this.step() : STOP.stepped;
  }

  duplicate(sharesMemory: boolean): Tracee {
    return new Tracee(this.addon, this.control.duplicate(sharesMemory), sharesMemory ? this.space : this.space.copy());
  }

  end(): void {
    this.control.end();
  }

  /** Has it make a real system call. */
  perform(name: string, ...values: number[]): number {
    return this.control.perform([CALL_NUMBERS.get(name)!, ...values]);
  }

  /** Gives `use` a real descriptor of this thread for a real file. */
  withFile(path: string, flags: number, use: (fd: number) => number): number {
    const fd = this.control.open(path, flags);
    if (fd < 0) throw new LimitReached(`could not map ${path} (${getSystemErrorName(fd)})`);
    const result = use(fd);
    this.perform('close', fd);
    return result;
  }

  /** The floating-point and vector registers, in the format of XSAVE. */
  vectors(): Buffer {
    return this.control.vectors();
  }

  setVectors(bytes: Buffer): void {
    if (this.control.setVectors(bytes) < 0) fail('EFAULT');
  }

  /** The lines of its real /proc/PID/maps. */
  mappings(): Mapping[] {
    const lines = this.control.procFile('maps').matchAll(/^(\w+)-(\w+) (\S+) (\S+) \S+ (\d+) *(.*)$/gm);
    return [...lines].map(([, from, to, rights = '', offset, inode, path = '']) => ({
      from: Number(`0x${from}`),
      to: Number(`0x${to}`),
      rights,
      offset: Number(`0x${offset}`),
      inode: Number(inode),
      path,
    }));
  }

  private readLayout(): Layout {
    const own = this.mappings().filter(({ from, to }) => from >= KERNEL_PAGES_AT && to <= MAPPINGS_TOP);
    const ends = [KERNEL_PAGES_AT, ...own.flatMap(({ from, to }) => [from, to]), MAPPINGS_TOP];
    const gaps = ends.flatMap((from, at): Span[] =>
      at % 2 === 0 && from < ends[at + 1]! ? [[from, ends[at + 1]!]] : [],
    );
    const limit = /^Max stack size +(\d+)/m.exec(this.control.procFile('limits'))?.[1];
    return { gaps, isStackLimited: Number(limit) < STACK_BYTES };
  }

  /** Makes the free addresses the same on every kernel and with every limit. */
  private levelAddresses(): void {
    if (!layouts.has(this.addon)) layouts.set(this.addon, this.readLayout());
    const { gaps, isStackLimited } = layouts.get(this.addon)!;
    const flags = MAP.PRIVATE | MAP.ANONYMOUS | MAP.FIXED;
    for (const [from, to] of gaps) this.perform('mmap', from, to - from, PROT.NONE, flags, -1, 0);
    if (isStackLimited)
      this.perform('mmap', STACK_TOP - STACK_BYTES, STACK_BYTES, PROT.READ | PROT.WRITE, flags | MAP.GROWSDOWN, -1, 0);
  }

  /** Hides the real machine, and installs the filter. */
  private confine(): number {
    this.levelAddresses();
    // Only some processors can trap `cpuid`. There this shows the instructions that instructions.ts has not changed.
    this.perform('arch_prctl', ARCH_SET_CPUID, 0);
    const programAt = SHARED_AT + ARGUMENTS_OFFSET;
    this.addon.shared.set(
      Buffer.concat([SOCK_FPROG.encode({ len: FILTER.length / 8, filter: programAt + SOCK_FPROG.size }), FILTER]),
      ARGUMENTS_OFFSET,
    );
    return this.perform('seccomp', SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, programAt);
  }
}
