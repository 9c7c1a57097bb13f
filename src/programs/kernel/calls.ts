/** The sockets and files that a host offers to its programs, whatever their language. */

import type { SyncScope } from '../../sim/disk/sector.ts';
import type { Us } from '../../sim/time.ts';

export interface Address {
  readonly address: string;
  readonly port: number;
  /** When binding a datagram socket: others that set this too may have the same port. */
  readonly isShared?: boolean;
  /** Of a Unix socket, whose address is '' and whose port is 0: absolute, or abstract with a leading NUL. */
  readonly path?: string;
}

/** From which offset on bytes were written by which line of a program. */
export type Site = readonly [offset: number, site: string];

export interface Closable {
  close(): void;
}

/** A port that is taken. */
export interface Bound extends Closable {
  readonly port: number;
}

export interface StreamEvents {
  onOpen(): void;
  /** `sites` says where the peer wrote the bytes, if it named the place. `site` is the first of them, or ''. */
  onData(bytes: Uint8Array, site: string, sites: readonly Site[]): void;
  onEnd(): void;
  /** There is room again after `write` did not take everything. */
  onDrain(): void;
  /** The connection is gone. As on Linux, only a program that reads before the end, or that writes, is told. */
  onError(code: string): void;
}

/** One end of a stream socket. `close` is close(2): it still delivers what was written, and resets if anything is unread. */
export interface StreamEnd extends Closable {
  readonly local: Address;
  readonly remote: Address;
  /** Whether the send buffer is full. `onDrain` follows. */
  readonly isFull: boolean;
  /** As write(2): returns how many bytes the send buffer took. After fewer than all, `onDrain` or `onError` follows. */
  write(bytes: Uint8Array, site?: string): number;
  end(): void;
  reset(): void;
  setReading(isReading: boolean): void;
  /** Probes a peer that has been silent for so long; 0: never. */
  keepAlive(idleUs: Us): void;
}

export interface DatagramPort extends Bound {
  /** A connected socket gives `onRefused`, and so learns that nothing is bound to the peer's port. */
  send(to: Address, bytes: Uint8Array, onRefused?: () => void): void;
}

export interface FileStatus {
  readonly kind: 'file' | 'folder' | 'link' | 'socket' | 'device';
  /** The permission bits, which are recorded and not enforced. */
  readonly mode: number;
  readonly nlink: number;
  readonly uid: number;
  readonly gid: number;
  readonly size: number;
  /** Of a file on the disk, which may have holes or reserved space. */
  readonly allocatedBytes?: number;
  readonly ino: number;
  readonly atimeMs: number;
  readonly mtimeMs: number;
  readonly ctimeMs: number;
  readonly birthtimeMs: number;
}

export interface DiskStatus {
  readonly blockBytes: number;
  readonly blocks: number;
  readonly freeBlocks: number;
}

/** What `fallocate` does with a range: whether it drops the contents, gives it blocks, and makes the file long enough. */
export interface Allocation {
  readonly clears: boolean;
  readonly reserves: boolean;
  readonly grows: boolean;
}

/** As `fs.watch` names them: a name came or went, or a file changed. */
export type FileChange = 'rename' | 'change';

/** `test` asks whether `write` would be granted. */
export type LockMode = 'read' | 'write' | 'unlock' | 'test';

/** The answer to a synchronous call in which a fault has killed the program. */
export const KILLED = 'EKILLED';

/** Calls of the file system. Paths are absolute and normal; a position of -1 is the file's own. A string is an errno. */
export interface FileCalls {
  /** Returns the lowest free descriptor. `mode` is recorded as given, so the caller applies its umask. */
  open(path: string, flags: number, mode?: number): number | string;
  close(fd: number): undefined | string;
  read(fd: number, length: number, position: number): Uint8Array | string;
  /** The count may be short. */
  write(fd: number, bytes: Uint8Array, position: number): number | string;
  fsync(fd: number, scope?: SyncScope): undefined | string;
  fallocate(fd: number, offset: number, length: number, how: Allocation): undefined | string;
  ftruncate(fd: number, size: number): undefined | string;
  /** Does not wait. Fails with `EDEADLK` if the caller's own lock is in the way, and with `EAGAIN` if another process's is. */
  lock(fd: number, mode: LockMode, from: number, count: number): undefined | string;
  stat(file: string | number): FileStatus | string;
  lstat(path: string): FileStatus | string;
  statfs(path: string): DiskStatus | string;
  utime(file: string | number, atimeMs: number, mtimeMs: number): undefined | string;
  lutime(path: string, atimeMs: number, mtimeMs: number): undefined | string;
  chmod(file: string | number, mode: number): undefined | string;
  /** -1 leaves an owner as it is. */
  chown(file: string | number, uid: number, gid: number): undefined | string;
  lchown(path: string, uid: number, gid: number): undefined | string;
  /** Makes `path` a link to `target`, which is any text. */
  symlink(path: string, target: string): undefined | string;
  readlink(path: string): { readonly path: string } | string;
  realpath(path: string): { readonly path: string } | string;
  link(path: string, to: string): undefined | string;
  rename(path: string, to: string): undefined | string;
  unlink(path: string): undefined | string;
  mkdir(path: string, mode?: number): undefined | string;
  rmdir(path: string): undefined | string;
  /** The names are sorted, unless they are wanted in the folder's own order. */
  scandir(path: string, inOwnOrder?: boolean): string[] | string;
}

export type FileCall = { [Name in keyof FileCalls]: [Name, ...Parameters<FileCalls[Name]>] }[keyof FileCalls];

/** Linux's numbers, whatever the real machine has. */
export const OPEN = {
  O_RDONLY: 0,
  O_WRONLY: 1,
  O_RDWR: 2,
  O_CREAT: 64,
  O_EXCL: 128,
  O_TRUNC: 512,
  O_APPEND: 1_024,
  O_DSYNC: 4_096,
  O_DIRECTORY: 65_536,
  O_NOFOLLOW: 131_072,
  O_SYNC: 1_052_672,
} as const;

/** Where programs begin, and where their own files seem to stand. */
export const HOME = '/app';
export const LOOPBACK = '127.0.0.1';
