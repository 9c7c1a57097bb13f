import { readFileSync } from 'node:fs';
import { getSystemErrorName } from 'node:util';
import { UserError } from '../../plan/user-error.ts';
import { type ErrorName, fail, LimitReached, longBytes, SIGNAL } from '../abi.ts';
import { pointer, struct, u16 } from '../struct.ts';
import { type Addon, ARGUMENTS_OFFSET, FIRST_LOOK_MS, GATE_OFFSET, SHARED_AT } from './addon.ts';
import { CALL_NUMBERS } from './call-names.ts';
import { filterBytes } from './filter.ts';
import { Memory } from './memory.ts';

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

/** Of `struct tracee` in the addon. */
const [PID_OFFSET, SIGNAL_OFFSET, STATE_BYTES] = [216, 224, 352];
/** The `si_code` of the SIGTRAP that `int3` causes. */
const [SI_CODE_OFFSET, SI_KERNEL] = [SIGNAL_OFFSET + 8, 0x80];
const VECTOR_BYTES_MAX = 16_384;
/** The keys of the auxiliary vector. */
// biome-ignore format: a table
export const AUXILIARY = {
  PHDR: 3, PHNUM: 5, BASE: 7, ENTRY: 9, UID: 11, EUID: 12, GID: 13, EGID: 14, RANDOM: 25, SYSINFO_EHDR: 33,
} as const;
const [SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, ARCH_SET_CPUID] = [1, 4, 0x1012];
const FILTER = filterBytes(SHARED_AT + GATE_OFFSET + 2);
const NUL = Buffer.alloc(1);

const joined = (words: readonly Buffer[]): Buffer => Buffer.concat(words.flatMap((word) => [word, NUL]));

function forbidden(errno: string): UserError {
  return new UserError(
    `Linux programs cannot run here, because ptrace, seccomp or turning off address randomisation is forbidden (${errno})`,
    'start a Docker container with --security-opt seccomp=unconfined; elsewhere set the sysctl kernel.yama.ptrace_scope to 0 or 1, and do not run firedrill under strace -f',
  );
}

/** A real thread. It is stopped except during {@link resume}, and its registers are kept here meanwhile. */
export class Tracee {
  readonly addon: Addon;
  readonly memory: Memory;
  /** Begins with the registers. */
  readonly state: Buffer;
  private readonly halves: Int32Array;
  private readonly pid: number;
  /** The addresses of the values in the auxiliary vector, by their keys. */
  private auxiliary = new Map<number, number>();

  /** Starts a real executable, and leaves it before its first instruction. `random` is 16 bytes. */
  static spawn(addon: Addon, path: string, argv: readonly Buffer[], env: readonly Buffer[], random: Buffer): Tracee {
    const state = Buffer.alloc(STATE_BYTES);
    let result = addon.spawn(state, Buffer.from(`${path}\0`), joined(argv), joined(env));
    const tracee = new Tracee(addon, state);
    if (result === 0) result = tracee.confine(random);
    if (result === 0) return tracee;
    tracee.end();
    const errno = getSystemErrorName(result);
    if (/^E(PERM|NOSYS|INVAL)$/.test(errno)) throw forbidden(errno);
    if (/^E(NOENT|NOEXEC|ACCES|2BIG)$/.test(errno)) fail(errno as ErrorName);
    throw new LimitReached(`could not get a real process (${errno})`);
  }

  private constructor(addon: Addon, state: Buffer) {
    this.addon = addon;
    this.state = state;
    this.halves = new Int32Array(state.buffer, state.byteOffset, PID_OFFSET / 4);
    this.pid = state.readInt32LE(PID_OFFSET);
    this.memory = new Memory(addon, this.pid);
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

  /** Returns one of {@link STOP}, or a signal. */
  resume(): number {
    return this.addon.resume(this.state, 0);
  }

  /** Lets it use so much processor time before it stops with STOP.spins. */
  resumeFor(ms: number): number {
    this.addon.lookAfter(ms);
    const stop = this.resume();
    this.addon.lookAfter(FIRST_LOOK_MS);
    return stop;
  }

  /** Runs one instruction. After a stop at a system call, the first step only leaves that call. */
  step(): number {
    const stop = this.addon.resume(this.state, 1);
    // After a step through `popf`, Linux takes the flag of each further step for the program's own, and leaves it set.
    this.set(REGISTER.flags, this.getInt(REGISTER.flags) & ~TRAP_FLAG);
    return stop === SIGNAL.SIGTRAP && this.state.readInt32LE(SI_CODE_OFFSET) !== SI_KERNEL ? STOP.stepped : stop;
  }

  duplicate(sharesMemory: boolean): Tracee {
    const state = Buffer.alloc(STATE_BYTES);
    const result = this.addon.duplicate(this.state, state, Number(sharesMemory));
    if (result < 0) throw new LimitReached(`could not get a real thread (${getSystemErrorName(result)})`);
    const copy = new Tracee(this.addon, state);
    copy.auxiliary = this.auxiliary;
    return copy;
  }

  end(): void {
    this.memory.close();
    this.addon.end(this.state);
  }

  /** Has it make a real system call. */
  perform(name: string, ...values: number[]): number {
    const words = new Float64Array(7);
    words.set([CALL_NUMBERS.get(name)!, ...values]);
    return this.addon.perform(this.state, words);
  }

  /** Gives `use` a real descriptor of this thread for a real file. */
  withFile(path: string, flags: number, use: (fd: number) => number): number {
    this.addon.shared.write(`${path}\0`, ARGUMENTS_OFFSET);
    const fd = this.perform('open', SHARED_AT + ARGUMENTS_OFFSET, flags);
    if (fd < 0) throw new LimitReached(`could not map ${path} (${getSystemErrorName(fd)})`);
    const result = use(fd);
    this.perform('close', fd);
    return result;
  }

  /** The floating-point and vector registers, in the format of XSAVE. */
  vectors(): Buffer {
    const bytes = Buffer.allocUnsafe(VECTOR_BYTES_MAX);
    return bytes.subarray(0, Math.max(0, this.addon.vectors(this.pid, bytes, 0)));
  }

  setVectors(bytes: Buffer): void {
    if (this.addon.vectors(this.pid, bytes, 1) < 0) fail('EFAULT');
  }

  /** As the program has got it. Linux's own copy lacks our changes. */
  auxiliaryVector(): Buffer {
    const pairs = [...this.auxiliary].flatMap(([key, at]) => [longBytes(key), this.memory.peek(at, 8)]);
    return Buffer.concat([...pairs, Buffer.alloc(16)]);
  }

  setAuxiliary(values: Readonly<Record<number, number>>): void {
    for (const [key, at] of this.auxiliary) if (key in values) this.memory.write(at, longBytes(values[key]!));
  }

  /** The lines of its real /proc/PID/maps. */
  mappings(): { from: number; to: number; rights: string; offset: number; inode: number; path: string }[] {
    const lines = readFileSync(`/proc/${this.pid}/maps`, 'utf8').matchAll(
      /^(\w+)-(\w+) (\S+) (\S+) \S+ (\d+) *(.*)$/gm,
    );
    return [...lines].map(([, from, to, rights = '', offset, inode, path = '']) => ({
      from: Number(`0x${from}`),
      to: Number(`0x${to}`),
      rights,
      offset: Number(`0x${offset}`),
      inode: Number(inode),
      path,
    }));
  }

  /** Replaces what Linux has told the new program about the real machine, and installs the filter. */
  private confine(random: Buffer): number {
    const { memory } = this;
    let at = this.get(REGISTER.rsp) + 8;
    // The auxiliary vector follows the arguments and the environment, each of which ends with a null pointer.
    for (let ends = 0; ends < 2; at += 8) if (memory.long(at) === 0) ends++;
    for (let key = memory.long(at); key !== 0; key = memory.long((at += 16))) this.auxiliary.set(key, at + 8);
    this.setAuxiliary({ [AUXILIARY.SYSINFO_EHDR]: SHARED_AT });
    memory.write(memory.long(this.auxiliary.get(AUXILIARY.RANDOM)!), random);
    // Only some processors can trap `cpuid`. On the others this fails, and programs see the real answer.
    this.perform('arch_prctl', ARCH_SET_CPUID, 0);
    const programAt = SHARED_AT + ARGUMENTS_OFFSET;
    this.addon.shared.set(
      Buffer.concat([SOCK_FPROG.encode({ len: FILTER.length / 8, filter: programAt + SOCK_FPROG.size }), FILTER]),
      ARGUMENTS_OFFSET,
    );
    return this.perform('seccomp', SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, programAt);
  }
}
