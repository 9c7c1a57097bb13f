import { statSync } from 'node:fs';
import { REGISTERS_BYTES, STATE_BYTES, type ThreadControl } from '../tracing/real-thread.ts';
import type { Action, Outcome } from './cache.ts';
import { type CachedStart, NO_BYTES } from './cached-start.ts';

const S_IWUSR = 0o200;

/** A thread of a cached start. Once that is over, it hands everything to its real thread. */
export class StandIn implements ThreadControl {
  readonly state: Buffer;
  private readonly start: CachedStart;
  private readonly number: number;
  private hasEnded = false;

  static spawn(start: CachedStart): StandIn {
    return new StandIn(start, 0, start.take({ kind: 'spawn', thread: 0, numbers: [], bytes: NO_BYTES }).output);
  }

  private constructor(start: CachedStart, number: number, state: Buffer) {
    this.start = start;
    this.number = number;
    this.state = Buffer.alloc(STATE_BYTES, state);
  }

  resume(isOneStep: boolean): number {
    const { start, state } = this;
    if (isOneStep || start.isOver) {
      const real = this.real();
      state.copy(real.state, 0, 0, REGISTERS_BYTES);
      const stop = real.resume(isOneStep);
      state.set(real.state);
      return stop;
    }
    const { clock } = start.addon;
    const { result, output } = this.take(
      'resume',
      [clock[0]!, clock[1]!, clock[2]!],
      state.subarray(0, REGISTERS_BYTES),
    );
    output.copy(state);
    for (let index = 0; index < clock.length; index++) clock[index] = output.readDoubleLE(STATE_BYTES + 8 * index);
    return result;
  }

  perform(words: readonly number[]): number {
    return this.start.isOver ? this.real().perform(words) : this.take('perform', words).result;
  }

  open(path: string, flags: number): number {
    const status = this.start.isOver ? undefined : statSync(path, { throwIfNoEntry: false });
    // Files in /proc are memory. Unless that is read-only, it belongs to one run.
    if (status === undefined || (path.startsWith('/proc/') && status.mode & S_IWUSR))
      return this.real().open(path, flags);
    const { dev, ino, size, mtimeMs, ctimeMs } = status;
    return this.take('open', [flags, dev, ino, size, mtimeMs, ctimeMs], Buffer.from(path)).result;
  }

  read(address: number, bytes: Uint8Array, length: number): number {
    if (this.hasEnded) return -1;
    if (this.start.isOver) return this.start.reals.get(this.number)?.read(address, bytes, length) ?? -1;
    const { result, output } = this.take('read', [address, length]);
    bytes.set(output);
    return result;
  }

  write(address: number, bytes: Uint8Array): number {
    if (this.hasEnded) return -1;
    if (this.start.isOver) return this.start.reals.get(this.number)?.write(address, bytes) ?? -1;
    return this.take('write', [address], bytes).result;
  }

  patch(address: number, bytes: Uint8Array): void {
    if (this.start.isOver) this.real().patch(address, bytes);
    else this.take('patch', [address], bytes);
  }

  endPatches(): void {
    this.start.reals.get(this.number)?.endPatches();
  }

  vectors(): Buffer {
    return this.start.isOver ? this.real().vectors() : Buffer.from(this.take('vectors', []).output);
  }

  setVectors(bytes: Buffer): number {
    return this.start.isOver ? this.real().setVectors(bytes) : this.take('setVectors', [], bytes).result;
  }

  procFile(name: string): string {
    if (this.start.isOver) return this.real().procFile(name);
    return this.take('procFile', [], Buffer.from(name)).output.toString();
  }

  duplicate(sharesMemory: boolean): ThreadControl {
    const { start, state } = this;
    if (!sharesMemory || start.isOver) {
      const real = this.real();
      state.copy(real.state, 0, 0, REGISTERS_BYTES);
      return real.duplicate(sharesMemory);
    }
    this.take('duplicate', [start.threadCount]);
    return new StandIn(start, start.threadCount++, state);
  }

  end(): void {
    if (this.hasEnded) return;
    if (this.start.isOver) this.start.reals.get(this.number)?.end();
    else this.take('end', []);
    this.hasEnded = true;
  }

  /** Whatever needs the real thread ends the use of the cache. */
  private real(): ThreadControl {
    this.start.finish();
    return this.start.reals.get(this.number)!;
  }

  private take(kind: Action['kind'], numbers: readonly number[], bytes: Uint8Array = NO_BYTES): Outcome {
    return this.start.take({ kind, thread: this.number, numbers, bytes });
  }
}
