import { OPEN } from '../../kernel/calls.ts';
import { ERRNO, fail } from '../abi.ts';
import { type SyscallResult, WaitQueue } from '../waiting.ts';
import { madeUpStatus, type Status } from './status.ts';

export const FLAG = {
  ...OPEN,
  O_ACCMODE: 3,
  O_NOCTTY: 0o400,
  O_NONBLOCK: 0o4000,
  O_ASYNC: 0o20000,
  O_DIRECT: 0o40000,
  O_LARGEFILE: 0o100000,
  O_NOATIME: 0o1000000,
  O_CLOEXEC: 0o2000000,
  O_PATH: 0o10000000,
  O_TMPFILE: 0o20000000,
} as const;

/** The bits of poll(2) and epoll. `IN` and `OUT` include POLLRDNORM and POLLWRNORM. */
export const POLL = {
  IN: 0x41,
  PRI: 2,
  OUT: 0x104,
  ERR: 8,
  HUP: 0x10,
  NVAL: 0x20,
  RDHUP: 0x2000,
} as const;

export const WOULD_BLOCK = -ERRNO.EAGAIN;

/** An open file description, which several descriptors of several processes may share. */
export abstract class OpenFile {
  /** What its link in /proc/PID/fd shows. */
  abstract readonly name: string;
  flags: number = FLAG.O_RDWR;
  readonly changes = new WaitQueue();
  /** SO_RCVTIMEO and SO_SNDTIMEO. */
  readTimeoutNs = Infinity;
  writeTimeoutNs = Infinity;
  isClosed = false;
  beforeClose: (() => void) | undefined;
  private holders = 0;

  /** The same for all open files that share their locks. */
  get identity(): object {
    return this;
  }

  get isReadable(): boolean {
    const access = this.flags & FLAG.O_ACCMODE;
    return (access === FLAG.O_RDONLY || access === FLAG.O_RDWR) && !(this.flags & FLAG.O_PATH);
  }

  get isWritable(): boolean {
    const access = this.flags & FLAG.O_ACCMODE;
    return access === FLAG.O_WRONLY || access === FLAG.O_RDWR;
  }

  get isBlocking(): boolean {
    return !(this.flags & FLAG.O_NONBLOCK);
  }

  hold(): this {
    this.holders++;
    return this;
  }

  release(): void {
    if (--this.holders > 0) return;
    this.beforeClose?.();
    this.isClosed = true;
    this.close();
    this.changes.notify(0);
  }

  poll(): number {
    return POLL.IN | POLL.OUT;
  }

  /** Null if it would have to wait. */
  read(_length: number): Uint8Array | null {
    return fail('EINVAL');
  }

  /** Returns how many bytes it has taken, or {@link WOULD_BLOCK}. */
  write(_bytes: Uint8Array): SyscallResult {
    return fail('EINVAL');
  }

  /** A write that does not wait would take no more than this now. */
  room(): number {
    return Infinity;
  }

  /** FIONREAD. */
  unreadBytes(): number {
    return fail('ENOTTY');
  }

  status(): Status {
    return madeUpStatus('none', this.name, 0o600);
  }

  protected close(): void {}
}

/** A file with a position. It is always ready, so epoll does not take it. */
export abstract class SeekableFile extends OpenFile {
  position = 0;

  abstract readAt(offset: number, length: number): Uint8Array;

  writeAt(_offset: number, _bytes: Uint8Array): SyscallResult {
    return fail('EBADF');
  }

  override read(length: number): Uint8Array {
    const bytes = this.readAt(this.position, length);
    this.position += bytes.length;
    return bytes;
  }

  override unreadBytes(): number {
    const { kind, size } = this.status();
    return kind === 'file' ? size - this.position : fail('ENOTTY');
  }
}

/** What is at a path. */
export interface Entry {
  readonly status: Status;
  readonly isOnDisk?: boolean;
  /** Of a symbolic link. */
  readonly target?: string;
  /** Its path on the real machine. */
  readonly real?: string;
  /** That file is made from other real files, which bundles list in its place. */
  readonly isDerived?: boolean;
  /** The contents of a file that firedrill makes up. */
  text?(): string | Uint8Array;
  /** Opens a device, or a pipe that is named in /proc/PID/fd. */
  open?(): OpenFile;
}
