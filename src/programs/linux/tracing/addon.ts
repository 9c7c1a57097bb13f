import { readFileSync } from 'node:fs';
import { UserError } from '../../../plan/user-error.ts';

/** The numbers of src/programs/linux/native/layout.h. */
export const SHARED_AT = 0x7fff_f900_0000;
export const GATE_OFFSET = 0x1ff0;
const CLOCK_OFFSET = 0x2000;
/** The rest of the shared memory holds the arguments of the real calls that firedrill has a thread make. */
export const ARGUMENTS_OFFSET = 0x2100;
/** After so much processor time in one turn, a thread stops with STOP.spins. */
export const FIRST_LOOK_MS = 16;
/** The instructions `syscall` and `int3`. */
export const GATE = [0x0f, 0x05, 0xcc];

/** src/programs/linux/native/tracer.c describes each function. A `tracee` is the memory of its `struct tracee`. */
export interface Addon {
  readonly shared: Buffer;
  /** The fields that src/programs/linux/native/vdso.c reads. */
  readonly clock: Float64Array;
  /** The limit on the processor time between two system calls. */
  turnMsMax: number;
  /** The system calls that a filter around firedrill keeps from the simulation. */
  hiddenCalls: readonly string[];
  /** The path of the executable with which every real process begins. */
  emptyProgram: string;
  showsRealProcessor: boolean;
  /** Why all runs on this machine may differ from those on others. */
  ties: readonly string[];
  spawn(tracee: Buffer, path: Buffer): number;
  duplicate(tracee: Buffer, child: Buffer, sharesMemory: number): number;
  end(tracee: Buffer): void;
  resume(tracee: Buffer, isOneStep: number): number;
  perform(tracee: Buffer, words: Float64Array): number;
  copy(pid: number, address: number, bytes: Uint8Array, length: number, writes: number): number;
  vectors(pid: number, bytes: Uint8Array, writes: number): number;
  debugRegister(pid: number, index: number, value: number, writes: number): number;
  identify(registers: Uint32Array): void;
  lookAfter(processorMs: number): void;
  memoryFile(): number;
  nextData(fd: number, offset: number): number;
}

export function loadAddon(addonPath: string, vdsoPath: string, emptyProgram: string): Addon {
  const module = { exports: {} as Addon };
  process.dlopen(module, addonPath);
  const { shared } = module.exports;
  if (shared === undefined)
    throw new UserError(
      'Linux programs cannot run here, because the tracer gets no shared memory (memfd_create) or no thread',
      'start a container with --security-opt seccomp=unconfined, and check the limits on processes and open files',
    );
  readFileSync(vdsoPath).copy(shared, 0, 0, GATE_OFFSET);
  shared.set(GATE, GATE_OFFSET);
  module.exports.lookAfter(FIRST_LOOK_MS);
  const clock = new Float64Array(shared.buffer, CLOCK_OFFSET, 3);
  return { ...module.exports, clock, emptyProgram, hiddenCalls: [], showsRealProcessor: false, ties: [] };
}
