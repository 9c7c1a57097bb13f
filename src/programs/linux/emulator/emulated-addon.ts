/**
 * The tracer for machines on which firedrill cannot trace. The programs and src/programs/linux/native/tracer.c run in QEMU, and
 * all of the simulation stays outside. Linux holds nothing but the memory and registers of threads, so a run keeps its hash.
 */
import { getSystemErrorName } from 'node:util';
import { FLAG } from '../files/open-file.ts';
import { type Addon, ARGUMENTS_OFFSET, clockIn, FIRST_LOOK_MS, fillShared, SHARED_BYTES } from '../tracing/addon.ts';
import { CALL_NUMBERS } from '../tracing/call-names.ts';
import { emptyProgram } from '../tracing/empty-program.ts';
import type { MemoryFile } from '../tracing/memory-file.ts';
import { REGISTERS_BYTES } from '../tracing/real-thread.ts';
import { MachineFiles } from './files.ts';
import { KnownMemory } from './known-memory.ts';
import { CHUNK_BYTES, changed, filled, type Link, returned, sent, sentText } from './link.ts';
import { Watchpoints } from './watchpoints.ts';

/** About so many times longer than on a real processor, a program takes for the same work. */
export const SLOWDOWN = 20;
const EMPTY_PROGRAM = '/empty';
const AHEAD_BYTES = 16_384;

const bytesOf = ({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array =>
  new Uint8Array(buffer, byteOffset, byteLength);

export class EmulatedAddon implements Addon {
  readonly shared = Buffer.alloc(SHARED_BYTES);
  readonly clock = clockIn(this.shared);
  turnMsMax = 0;
  hiddenCalls: readonly string[] = [];
  showsRealProcessor = false;
  ties: readonly string[] = [];
  private readonly link: Link;
  private readonly files: MachineFiles;
  /** The end of the shared memory, as the machine has it. */
  private readonly sentArguments = Buffer.alloc(SHARED_BYTES - ARGUMENTS_OFFSET);
  private readonly known: KnownMemory;
  private readonly watchpoints: Watchpoints;
  private readonly ahead = Buffer.alloc(AHEAD_BYTES);
  /** By pid, the machine's descriptor of its memory. */
  private readonly patched = new Map<number, number>();

  constructor(link: Link, vdsoPath: string) {
    const empty = emptyProgram();
    this.link = link;
    this.known = new KnownMemory(link);
    this.watchpoints = new Watchpoints(link);
    this.files = new MachineFiles(link);
    this.files.create(EMPTY_PROGRAM, empty.length, () => empty);
    fillShared(this.shared, vdsoPath);
    link.tell('share', [0, sent(this.shared)]);
    this.lookAfter(FIRST_LOOK_MS);
  }

  spawn(tracee: Buffer): number {
    return this.link.ask('spawn', changed(tracee), sentText(EMPTY_PROGRAM));
  }

  duplicate(tracee: Buffer, child: Buffer, sharesMemory: number): number {
    return this.link.ask('duplicate', changed(tracee), changed(child), sharesMemory);
  }

  end(tracee: Buffer): void {
    this.watchpoints.forget(tracee.readInt32LE(REGISTERS_BYTES));
    this.link.tell('end', [sent(tracee)]);
    tracee.writeInt32LE(0, REGISTERS_BYTES);
  }

  resume(tracee: Buffer, isOneStep: number): number {
    const pid = tracee.readInt32LE(REGISTERS_BYTES);
    this.shareArguments();
    return this.watchpoints.around(pid, isOneStep, () => {
      const ahead = returned(this.ahead);
      const stop = this.link.ask('turn', changed(tracee), isOneStep, pid, changed(bytesOf(this.clock)), ahead);
      this.known.take(pid, this.ahead.subarray(0, ahead.length));
      return stop;
    });
  }

  perform(tracee: Buffer, words: Float64Array): number {
    this.shareArguments();
    return this.link.ask('perform', changed(tracee), sent(bytesOf(words)));
  }

  copy(pid: number, address: number, bytes: Uint8Array, length: number, writes: number): number {
    if (!writes && this.known.read(pid, address, bytes, length)) return length;
    let done = 0;
    do {
      const part = bytes.subarray(done, Math.min(length, done + CHUNK_BYTES));
      const count = this.link.ask('copy', pid, address + done, writes ? sent(part) : filled(part), part.length, writes);
      if (count < 0) return done || count;
      done += count;
      if (count < part.length) break;
    } while (done < length);
    return done;
  }

  patch(pid: number, address: number, bytes: Uint8Array): void {
    const { link, patched } = this;
    if (!patched.has(pid)) patched.set(pid, link.systemCall('open', sentText(`/proc/${pid}/mem`), FLAG.O_RDWR));
    for (let done = 0; done < bytes.length; done += CHUNK_BYTES) {
      const part = bytes.subarray(done, done + CHUNK_BYTES);
      const values = [CALL_NUMBERS.get('pwrite64')!, patched.get(pid)!, sent(part), part.length, address + done];
      link.tell('systemCall', values, (result) => {
        if (result < 0) throw new Error(`cannot change the code of a program (${getSystemErrorName(result)})`);
      });
    }
  }

  endPatches(pid: number): void {
    const fd = this.patched.get(pid);
    if (fd !== undefined) this.link.tell('systemCall', [CALL_NUMBERS.get('close')!, fd]);
    this.patched.delete(pid);
  }

  vectors(pid: number, bytes: Uint8Array, writes: number): number {
    return this.link.ask('vectors', pid, writes ? sent(bytes) : filled(bytes), writes);
  }

  debugRegister(pid: number, index: number, value: number, writes: number): number {
    return this.watchpoints.debugRegister(pid, index, value, writes);
  }

  identify(registers: Uint32Array): void {
    this.link.ask('identify', changed(bytesOf(registers)));
  }

  lookAfter(processorMs: number): void {
    this.link.tell('lookAfter', [processorMs * SLOWDOWN]);
  }

  procFile(pid: number, name: string): string {
    return this.files.procFile(pid, name);
  }

  pathFor(path: string, flags: number): string {
    return this.files.pathOf(path, flags);
  }

  memoryFile(): MemoryFile {
    return this.files.memoryFile();
  }

  private shareArguments(): void {
    const now = this.shared.subarray(ARGUMENTS_OFFSET);
    if (now.equals(this.sentArguments)) return;
    now.copy(this.sentArguments);
    this.link.tell('share', [ARGUMENTS_OFFSET, sent(now)]);
  }
}
