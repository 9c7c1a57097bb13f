/** One life of a real program on its host. native/program.c confines it, and native/calls.c reports its file calls. */
import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { posix } from 'node:path';
import { createInterface } from 'node:readline';
import type { Duplex } from 'node:stream';
import type { Disk } from './disk.ts';

export interface Ending {
  readonly code: number;
  /** The name of the signal that has killed it, or ''. */
  readonly signal: string;
}

/** A call that changes a file. Its thread waits until one of the functions is called. */
export interface HeldCall {
  readonly call: string;
  readonly path: string;
  /** The values of the workload among the bytes of a write. */
  readonly values: readonly string[];
  go(): void;
  /** Makes the call, and lets the thread wait again when it has returned. */
  goAndHold(onDone: () => void): void;
  fail(errno: 'EIO' | 'ENOSPC'): void;
  /** Lets a write store this share of its bytes. Returns false, and does nothing, if it cannot be shortened. */
  shorten(share: number): boolean;
}

export interface ProgramListener {
  onLine(line: string): void;
  onCall(call: HeldCall): void;
  /** What it writes to the file of `state: 'hook'`. */
  onState?(bytes: Buffer): void;
}

const signalNamed = (number: number): string =>
  Object.entries(constants.signals).find(([, each]) => each === number)?.[0] ?? '';

export class RealProgram {
  /** Undefined if the program was never started, because its host could not be set up. */
  readonly ended: Promise<Ending | undefined>;
  /** Of a process in the host's network namespace. */
  readonly pid: number;
  /** From now on none of its calls takes effect. */
  isCutOff = false;
  private readonly channel: Duplex;
  private readonly disk: Disk;
  private readonly listener: ProgramListener;
  /** By thread. */
  private readonly afterCall = new Map<string, () => void>();
  private ending: Ending | undefined;
  private isStopped = false;

  constructor([sandbox, ...args]: readonly string[], disk: Disk, listener: ProgramListener) {
    const child = spawn(sandbox!, args, { stdio: ['pipe', 'pipe', 'pipe', 'pipe'] });
    this.pid = child.pid!;
    this.channel = child.stdio[3] as Duplex;
    this.disk = disk;
    this.listener = listener;
    child.stdin.on('error', () => {}).end();
    for (const stream of [child.stdout, child.stderr]) createInterface(stream).on('line', listener.onLine);
    // An order may come after the program has ended.
    this.channel.on('error', () => {});
    createInterface(this.channel)
      .on('error', () => {})
      .on('line', (line) => this.onReport(line.split(' ')));
    this.ended = new Promise((resolve) => child.on('close', (code) => resolve(this.endingAt(code))));
  }

  signal(name: string, whom: 'all' | 'main'): void {
    this.order(`${whom} ${constants.signals[name as NodeJS.Signals]}`);
  }

  /** A traced program that runs must get no SIGCONT, because that ends its calls with a timeout with EINTR. */
  setStopped(isStopped: boolean): void {
    if (isStopped !== this.isStopped) this.signal(isStopped ? 'SIGSTOP' : 'SIGCONT', 'all');
    this.isStopped = isStopped;
  }

  /** A socket that is closed with an unread order loses what it has sent. The exit code then stands in for the report. */
  private endingAt(code: number | null): Ending | undefined {
    if (this.ending !== undefined || code === null || code === 126) return this.ending;
    return { code, signal: code > 128 ? signalNamed(code - 128) : '' };
  }

  private order(line: string): void {
    this.channel.write(`${line}\n`);
  }

  private onReport([type, thread = '', ...fields]: readonly string[]): void {
    if (type === 'call') this.onCall(thread, fields);
    else if (type === 'state') this.onState(thread, fields[0]!);
    else if (type === 'done') this.afterCall.get(thread)?.();
    else {
      const signal = Number(thread) & 0x7f;
      this.ending =
        signal === 0 ? { code: Number(thread) >> 8, signal: '' } : { code: 128 + signal, signal: signalNamed(signal) };
    }
  }

  private onState(thread: string, hex: string): void {
    if (this.isCutOff) return;
    this.listener.onState?.(Buffer.from(hex, 'hex'));
    this.order(`go ${thread}`);
  }

  private onCall(thread: string, [call = '', syncs, size, values = '', ...words]: readonly string[]): void {
    const { disk } = this;
    const path = posix.normalize(words.join(' '));
    const resume = (): void => this.order(`go ${thread}`);
    const keep = (): void => {
      if (this.isCutOff || disk.copies === undefined || (syncs !== '1' && call !== 'sync')) return;
      disk.onSync?.(call === 'sync' ? 'all' : 'one');
      if (call !== 'sync') this.order(`keep ${thread}`);
    };
    const goAndHold = (onDone: () => void): void => {
      this.afterCall.set(thread, () => {
        keep();
        onDone();
      });
      this.order(`watch ${thread}`);
    };
    const go = (): void => {
      if (this.isCutOff) return;
      // A write that syncs itself can be copied only afterwards.
      if (call === 'write' && syncs === '1') goAndHold(resume);
      else {
        keep();
        resume();
      }
    };
    const shorten = (share: number): boolean => {
      if (Number(size) < 2) return false;
      this.order(`short ${thread} ${Math.max(1, Math.floor(Number(size) * share))}`);
      return true;
    };
    if (this.isCutOff) return;
    if (call === 'sync' || /^\/(dev|proc)\/(?!shm\/)/.test(path)) go();
    else {
      const fail = (errno: 'EIO' | 'ENOSPC'): void => this.order(`fail ${thread} ${constants.errno[errno]}`);
      this.listener.onCall({ call, path, values: values.split(',').slice(1), go, goAndHold, fail, shorten });
    }
  }
}
