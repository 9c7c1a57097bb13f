import { posix } from 'node:path';
import { mixString } from '../../sim/mix.ts';
import { type FileCall, OPEN } from './calls.ts';
import type { Files } from './files.ts';
import { newInode, statusOf } from './inodes.ts';

/** The call is the disk's business. */
export const PASSED = Symbol('passed');

const WRITING = OPEN.O_WRONLY | OPEN.O_RDWR | OPEN.O_CREAT | OPEN.O_TRUNC;
/** Calls that change what is at their path, or make something there. */
const CHANGING = /^(mkdir|symlink|link|chmod|chown|utime|unlink|rmdir|rename)$/;
/** Above the numbers that the disk gives to open files. */
const FIRST_NUMBER = 1_000_000_000;

/** A real file or folder that programs can see. */
export interface Real {
  /** Its path on the real machine; '' for a folder that only leads to linked packages. */
  readonly path: string;
  /** Its path for programs, with all links followed. */
  readonly target: string;
  readonly isFolder: boolean;
  readonly size: number;
  /** The text of a symbolic link. Only Linux programs see links among the real files. */
  readonly link?: string | undefined;
  /** What its copy on the disk must keep, because programs have seen it. */
  readonly kept?: { readonly ino: number; readonly mode: number };
}

/** The real files below a host's disk, by the paths that programs use. */
export interface Project {
  at(path: string): Real | null;
  names(folder: string): readonly string[];
  bytes(file: string): Uint8Array | null;
  /** These gain the paths that programs have asked about, and the folders that they have listed. */
  readonly looked?: Set<string>;
  readonly listed?: Set<string>;
}

interface Opened {
  readonly path: string;
  position: number;
}

/**
 * The project lies below a host's disk as an image lies below a container. Reading it takes no time and meets no fault.
 * Whatever a program changes is first copied to the disk, which from then on decides what is at that path.
 */
export class Overlay {
  private readonly project: Project;
  private readonly files: Files;
  private readonly opened = new Map<number, Opened>();
  private nextNumber = FIRST_NUMBER;

  constructor(project: Project, files: Files) {
    this.project = project;
    this.files = files;
  }

  /** The result of a call, or {@link PASSED}. */
  answer(call: FileCall): unknown {
    const [name, target] = call;
    if (typeof target === 'number')
      return this.opened.has(target) ? this.onOpened(call, this.opened.get(target)!) : PASSED;
    if (call[0] === 'scandir') return this.scandir(target, call[2]);
    if (call[0] === 'open' ? call[2] & WRITING : CHANGING.test(name)) return this.prepare(call, target);
    const real = this.below(target);
    if (real === null) return this.isBelowFile(target) ? 'ENOTDIR' : PASSED;
    if (call[0] === 'open') {
      if (call[2] & OPEN.O_DIRECTORY && !real.isFolder) return 'ENOTDIR';
      this.opened.set(this.nextNumber, { path: target, position: 0 });
      return this.nextNumber++;
    }
    if (name === 'statfs') return this.files.statfs(this.files.journal.diskAt(target) ? target : '/');
    return name === 'stat' ? status(real) : 'EINVAL';
  }

  private onOpened(call: FileCall, file: Opened): unknown {
    const real = this.project.at(file.path)!;
    switch (call[0]) {
      case 'read': {
        const whole = real.isFolder ? null : this.project.bytes(file.path);
        if (whole === null) return real.isFolder ? 'EISDIR' : 'EACCES';
        const from = call[3] < 0 ? file.position : call[3];
        const bytes = new Uint8Array(whole.subarray(from, from + call[2]));
        if (call[3] < 0) file.position += bytes.length;
        return bytes;
      }
      case 'stat':
        return status(real);
      case 'close':
        this.opened.delete(call[1]);
        return undefined;
      case 'fsync':
        // The names that a program has made in a folder of the project are on the disk.
        return real.isFolder && this.files.knows(file.path) ? this.syncFolder(file.path) : undefined;
      default:
        return call[0] === 'write' ? 'EBADF' : 'EROFS';
    }
  }

  private syncFolder(path: string): unknown {
    const number = this.files.open(path, OPEN.O_RDONLY);
    return typeof number === 'string' ? number : (this.files.fsync(number) ?? this.files.close(number));
  }

  /** Copies to the disk all that a changing call touches. */
  private prepare(call: FileCall, path: string): unknown {
    const [name] = call;
    const isTaken = name === 'mkdir' || name === 'symlink' || (call[0] === 'open' && call[2] & OPEN.O_EXCL);
    if (isTaken && this.below(path) !== null) return 'EEXIST';
    if (name === 'rmdir' && this.namesBelow(path).length > 0) return 'ENOTEMPTY';
    if (call[0] === 'rename' || call[0] === 'link') {
      if (this.namesBelow(call[2]).length > 0) return 'ENOTEMPTY';
      // If a power loss undoes the rename, the former file must be there again.
      this.copyUp(call[2]);
    }
    if (name === 'rename') this.copyTree(path);
    else this.copyUp(path);
    return PASSED;
  }

  private below(path: string): Real | null {
    this.project.looked?.add(path);
    const real = this.project.at(path);
    return real === null || this.files.knows(path) ? null : real;
  }

  private isBelowFile(path: string): boolean {
    return this.below(posix.dirname(path))?.isFolder === false;
  }

  /** The names in a folder of the project that the disk has not taken over. */
  private namesBelow(path: string): string[] {
    this.project.looked?.add(path);
    if (!this.project.at(path)?.isFolder) return [];
    this.project.listed?.add(path);
    return this.project.names(path).filter((name) => !this.files.knows(`${path}/${name}`));
  }

  private scandir(path: string, inOwnOrder = false): unknown {
    const real = this.below(path);
    if (real !== null) return real.isFolder ? this.namesBelow(path) : 'ENOTDIR';
    const names = this.namesBelow(path);
    if (names.length === 0) return PASSED;
    const above = this.files.scandir(path);
    if (typeof above === 'string') return above;
    const all = [...above, ...names].sort();
    return inOwnOrder ? this.files.inOwnOrder(all) : all;
  }

  /** With the folders that lead to it, also when there is nothing at the path itself. */
  private copyUp(path: string): void {
    if (path === '/' || this.files.knows(path)) return;
    this.copyUp(posix.dirname(path));
    const real = this.project.at(path);
    if (real !== null) this.files.adopt(path, real.isFolder ? null : (this.project.bytes(path) ?? new Uint8Array(0)));
    if (real?.kept) Object.assign(this.files.inode(real.isFolder ? `${path}/` : path), real.kept);
    if (real?.link === undefined) return;
    Object.assign(this.files.inode(path), { kind: 'link', target: real.link });
    this.files.inodes.hasSymlinks = true;
  }

  private copyTree(path: string): void {
    this.copyUp(path);
    if (this.project.at(path)?.isFolder) for (const name of this.project.names(path)) this.copyTree(`${path}/${name}`);
  }
}

/** No real time or number of a file reaches a program. */
function status({ target, isFolder, size }: Real): unknown {
  return statusOf(newInode(mixString(0, target) >>> 0, isFolder ? 'folder' : 'file', 0), size);
}
