import { closeSync, fstatSync, ftruncateSync, readSync, writeSync } from 'node:fs';
import { LimitReached } from '../abi.ts';

/** Real memory that programs can map. It has no name in any real folder. */
export interface MemoryFile {
  /** The path by which firedrill and traced threads open it. */
  readonly path: string;
  readonly realInode: number;
  /** Returns the number of bytes, which is smaller only at the end of the file. */
  read(bytes: Uint8Array, at: number): number;
  write(bytes: Uint8Array, at: number): void;
  resize(size: number): void;
  /** The next offset that is not in a hole, or -1. */
  nextData(at: number): number;
  close(): void;
}

export const tooManyFiles = (): LimitReached =>
  new LimitReached('has mapped more files than firedrill may have open (ulimit -n)');

/** `fd` is the result of `memfd_create`. */
export function localMemoryFile(fd: number, nextData: (fd: number, at: number) => number): MemoryFile {
  if (fd < 0) throw tooManyFiles();
  return {
    path: `/proc/${process.pid}/fd/${fd}`,
    realInode: fstatSync(fd).ino,
    read: (bytes, at) => readSync(fd, bytes, 0, bytes.length, at),
    write: (bytes, at) => void writeSync(fd, bytes, 0, bytes.length, at),
    resize: (size) => ftruncateSync(fd, size),
    nextData: (at) => nextData(fd, at),
    close: () => closeSync(fd),
  };
}
