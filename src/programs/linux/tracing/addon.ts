import { ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs';
import { attempt } from '../../../plan/attempt.ts';
import { noteCoarseClock } from '../../../plan/seldom.ts';
import { UserError } from '../../../plan/user-error.ts';
import { localMemoryFile, type MemoryFile } from './memory-file.ts';

/** The numbers of src/programs/linux/native/layout.h. */
export const SHARED_AT = 0x7fff_f900_0000;
export const SHARED_BYTES = 0x4000;
export const GATE_OFFSET = 0x1ff0;
const CLOCK_OFFSET = 0x2000;
/** The rest of the shared memory holds the arguments of the real calls that firedrill has a thread make. */
export const ARGUMENTS_OFFSET = 0x2100;
/** After so much processor time in one turn, a thread stops with STOP.spins. */
export const FIRST_LOOK_MS = 16;
/** The instructions `syscall` and `int3`. */
export const GATE = [0x0f, 0x05, 0xcc];

/**
 * All that firedrill does with real threads. It has two back ends: {@link loadAddon}, and src/programs/linux/emulator.
 * src/programs/linux/native/tracer.c describes most functions. A `tracee` is the memory of its `struct tracee`.
 */
export interface Addon {
  readonly shared: Buffer;
  /** The fields that src/programs/linux/native/vdso.c reads. */
  readonly clock: Float64Array;
  /** The limit on the processor time between two system calls. */
  turnMsMax: number;
  /** The system calls that a filter around firedrill keeps from the simulation. */
  hiddenCalls: readonly string[];
  showsRealProcessor: boolean;
  /** Why all runs on this machine may differ from those on others. */
  ties: readonly string[];
  spawn(tracee: Buffer): number;
  duplicate(tracee: Buffer, child: Buffer, sharesMemory: number): number;
  end(tracee: Buffer): void;
  resume(tracee: Buffer, isOneStep: number): number;
  perform(tracee: Buffer, words: Float64Array): number;
  copy(pid: number, address: number, bytes: Uint8Array, length: number, writes: number): number;
  vectors(pid: number, bytes: Uint8Array, writes: number): number;
  debugRegister(pid: number, index: number, value: number, writes: number): number;
  identify(registers: Uint32Array): void;
  lookAfter(processorMs: number): void;
  /** Writes even where the thread itself may not. */
  patch(pid: number, address: number, bytes: Uint8Array): void;
  /** Closes the file that `patch` has opened. */
  endPatches(pid: number): void;
  /** A file of the thread's real folder in /proc. */
  procFile(pid: number, name: string): string;
  /** The path by which a thread opens a real file with these flags. */
  pathFor(path: string, flags: number): string;
  /** An empty one. */
  memoryFile(): MemoryFile;
}

/** What tracer.c exports, where that differs from {@link Addon}. */
interface Exports extends Omit<Addon, 'spawn' | 'memoryFile'> {
  spawn(tracee: Buffer, path: Buffer): number;
  memoryFile(): number;
  nextData(fd: number, offset: number): number;
  shareTraps(): void;
  releaseTraps(): void;
  coarseMs(): number;
}

/** This machine or container does not let firedrill trace its children. */
export class TracingForbidden extends UserError {}

export const clockIn = (shared: Buffer): Float64Array =>
  new Float64Array(shared.buffer, shared.byteOffset + CLOCK_OFFSET, 3);

export function fillShared(shared: Buffer, vdsoPath: string): void {
  readFileSync(vdsoPath).copy(shared, 0, 0, GATE_OFFSET);
  shared.set(GATE, GATE_OFFSET);
}

/** Makes each stop of a program several times cheaper, as src/programs/linux/native/traps.c explains. */
function shareTraps(native: Exports): void {
  // `spawnSync` and `execSync` end here, also where a module has kept its own reference to them.
  const synchronous = attempt(() => Object(process).binding('spawn_sync'), undefined);
  if (synchronous === undefined) return;
  // No child may inherit the traps, and another addon may start one as soon as it is loaded.
  const starters = [
    [synchronous, 'spawn'],
    [ChildProcess.prototype, 'spawn'],
    [process, 'dlopen'],
  ];
  for (const [holder, name] of starters) {
    const start = holder[name];
    holder[name] = function (this: unknown, ...given: unknown[]): unknown {
      native.releaseTraps();
      return start.apply(this, given);
    };
  }
  native.shareTraps();
  noteCoarseClock(native.coarseMs);
}

/** The tracer in this process. `emptyProgram` is the path of the executable with which every real process begins. */
export function loadAddon(addonPath: string, vdsoPath: string, emptyProgram: string): Addon {
  const module = { exports: {} as Exports };
  process.dlopen(module, addonPath);
  const { shared, spawn, memoryFile, nextData, lookAfter } = module.exports;
  if (shared === undefined)
    throw new TracingForbidden(
      'Linux programs cannot run here, because the tracer gets no shared memory (memfd_create) or no thread',
      'start a container with --security-opt seccomp=unconfined, and check the limits on processes and open files',
    );
  fillShared(shared, vdsoPath);
  lookAfter(FIRST_LOOK_MS);
  if (process.env['FIREDRILL_SHARE_TRAPS'] !== '0') shareTraps(module.exports);
  const memoryFds = new Map<number, number>();
  return {
    ...module.exports,
    clock: clockIn(shared),
    hiddenCalls: [],
    showsRealProcessor: false,
    ties: [],
    spawn: (tracee) => spawn(tracee, Buffer.from(`${emptyProgram}\0`)),
    patch(pid, address, bytes) {
      if (!memoryFds.has(pid)) memoryFds.set(pid, openSync(`/proc/${pid}/mem`, 'r+'));
      writeSync(memoryFds.get(pid)!, bytes, 0, bytes.length, address);
    },
    endPatches(pid) {
      if (memoryFds.has(pid)) closeSync(memoryFds.get(pid)!);
      memoryFds.delete(pid);
    },
    procFile: (pid, name) => readFileSync(`/proc/${pid}/${name}`, 'utf8'),
    pathFor: (path) => path,
    memoryFile: () => localMemoryFile(memoryFile(), nextData),
  };
}
