import { getSystemErrorName } from 'node:util';
import { LimitReached } from '../abi.ts';
import { type Addon, ARGUMENTS_OFFSET, SHARED_AT } from './addon.ts';
import { CALL_NUMBERS } from './call-names.ts';

/** Of `struct tracee` in the addon, which begins with the registers. */
export const [REGISTERS_BYTES, SIGNAL_OFFSET, STATE_BYTES] = [216, 224, 352];
const VECTOR_BYTES_MAX = 16_384;

/** All that firedrill does to a stopped thread. src/programs/linux/native/tracer.c describes the results. */
export class RealThread {
  /** Its `struct tracee`. The thread gets these registers when it is resumed. */
  readonly state: Buffer;
  private readonly addon: Addon;
  private pid: number;

  /** `state` is what the addon has filled in for a new thread. */
  constructor(addon: Addon, state: Buffer) {
    this.addon = addon;
    this.state = state;
    this.pid = state.readInt32LE(REGISTERS_BYTES);
  }

  resume(isOneStep: boolean): number {
    return this.addon.resume(this.state, isOneStep ? 1 : 0);
  }

  /** Has it make a real system call. The words are its number and its arguments. */
  perform(words: readonly number[]): number {
    const all = new Float64Array(7);
    all.set(words);
    return this.addon.perform(this.state, all);
  }

  /** Returns a real descriptor. */
  open(path: string, flags: number): number {
    this.addon.shared.write(`${this.addon.pathFor(path, flags)}\0`, ARGUMENTS_OFFSET);
    return this.perform([CALL_NUMBERS.get('open')!, SHARED_AT + ARGUMENTS_OFFSET, flags]);
  }

  read(address: number, bytes: Uint8Array, length: number): number {
    return this.addon.copy(this.pid, address, bytes, length, 0);
  }

  write(address: number, bytes: Uint8Array): number {
    return this.addon.copy(this.pid, address, bytes, bytes.length, 1);
  }

  /** Writes even where the thread itself may not. */
  patch(address: number, bytes: Uint8Array): void {
    this.addon.patch(this.pid, address, bytes);
  }

  /** Closes the file that `patch` has opened. */
  endPatches(): void {
    this.addon.endPatches(this.pid);
  }

  /** The floating-point and vector registers, in the format of XSAVE. */
  vectors(): Buffer {
    const bytes = Buffer.allocUnsafe(VECTOR_BYTES_MAX);
    return bytes.subarray(0, Math.max(0, this.addon.vectors(this.pid, bytes, 0)));
  }

  setVectors(bytes: Buffer): number {
    return this.addon.vectors(this.pid, bytes, 1);
  }

  /** The debug registers of the processor hold watchpoints. Both methods return a negative errno after a failure. */
  debugRegister(index: number): number {
    return this.addon.debugRegister(this.pid, index, 0, 0);
  }

  setDebugRegister(index: number, value: number): number {
    return this.addon.debugRegister(this.pid, index, value, 1);
  }

  /** A file of its real folder in /proc. */
  procFile(name: string): string {
    return this.addon.procFile(this.pid, name);
  }

  duplicate(sharesMemory: boolean): RealThread {
    const state = Buffer.alloc(STATE_BYTES);
    const result = this.addon.duplicate(this.state, state, Number(sharesMemory));
    if (result < 0) throw new LimitReached(`could not get a real thread (${getSystemErrorName(result)})`);
    return new RealThread(this.addon, state);
  }

  end(): void {
    this.endPatches();
    this.addon.end(this.state);
    // Linux may give the number to another process.
    this.pid = -1;
  }
}
