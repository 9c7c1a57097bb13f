/** Lets gdb read the libraries of a program by the paths that the program uses. No other file can be opened. */
import { statSync } from 'node:fs';
import { CallFailure } from '../../abi.ts';
import type { Viewer } from '../../files/made-up.ts';
import { find } from '../../files/paths.ts';
import { readReal } from '../../files/plain-files.ts';
import { escaped, numberOf, PACKET_BYTES_MAX, textOf } from './packets.ts';

/** The numbers of gdb's File-I/O protocol. */
const [ENOENT, EBADF, EROFS] = ['F-1,2', 'F-1,9', 'F-1,1e'];
const STAT = { mode: 8, size: 28, bytes: 64 };
const READABLE_FILE = 0o100444;

function realPathOf(viewer: Viewer, asked: string): string | undefined {
  try {
    const { path } = find(viewer, asked);
    return viewer.process.code.find((code) => code.path === path)?.real;
  } catch (error) {
    if (error instanceof CallFailure) return undefined;
    throw error;
  }
}

function statusOf(real: string): string {
  const status = Buffer.alloc(STAT.bytes);
  status.writeUInt32BE(READABLE_FILE, STAT.mode);
  status.writeBigUInt64BE(BigInt(statSync(real).size), STAT.size);
  return withData(status);
}

const withData = (bytes: Buffer): string => `F${bytes.length.toString(16)};${escaped(bytes)}`;

export class CodeFiles {
  /** The real paths, by descriptor. */
  private readonly opened: string[] = [];

  /** Answers a `vFile` packet. */
  answer(viewer: Viewer, operation: string, [first = '', second, third]: readonly string[]): string {
    if (operation === 'setfs' || operation === 'close') return 'F0';
    if (operation === 'pwrite' || operation === 'unlink') return EROFS;
    if (operation === 'open') return numberOf(second) === 0 ? this.open(viewer, textOf(first)) : EROFS;
    if (operation !== 'pread' && operation !== 'fstat') return '';
    const real = this.opened[numberOf(first)];
    if (real === undefined || statSync(real, { throwIfNoEntry: false }) === undefined) return EBADF;
    if (operation === 'fstat') return statusOf(real);
    return withData(readReal(real, numberOf(third) || 0, Math.min(numberOf(second) || 0, PACKET_BYTES_MAX / 2)));
  }

  private open(viewer: Viewer, path: string): string {
    const real = realPathOf(viewer, path);
    if (real === undefined) return ENOENT;
    if (!this.opened.includes(real)) this.opened.push(real);
    return `F${this.opened.indexOf(real).toString(16)}`;
  }
}
