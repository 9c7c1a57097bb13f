import type { Disk } from '../../sim/disk/disk.ts';
import { countPages } from '../../sim/disk/journal/extents.ts';
import { isOrphan, type Journal } from '../../sim/disk/journal/journal.ts';
import type { SyncScope } from '../../sim/disk/sector.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { DOMAIN, mix3, mixString } from '../../sim/mix.ts';
import { type Allocation, type DiskStatus, type FileCalls, type FileStatus, OPEN } from './calls.ts';
import type { FileChanges } from './file-changes.ts';
import { type Inode, type Inodes, inheritGroup, newInode, statusOf } from './inodes.ts';
import { Space } from './space.ts';

const BLOCK_BYTES = 4_096;
/** ext4 numbers the blocks of a file with 32 bits. */
const FILE_BYTES_MAX = (2 ** 32 - 1) * BLOCK_BYTES;

export interface OpenFile {
  /** Its name on the disk: the path; with a closing slash for a folder; `#…` once it has none. */
  name: string;
  /** The path that it had before it was deleted or replaced. */
  formerPath?: string;
  readonly flags: number;
  position: number;
  /** How many failed write-backs of the file it need not report any more. */
  errors: number;
}

/** A POSIX file system on a host's disk, which knows only names: a folder is an empty file whose name ends in a slash. */
export class Files implements Omit<FileCalls, 'lstat' | 'lutime' | 'lchown' | 'realpath' | 'lock'> {
  /** By numbers that are never used again. A process has descriptors of its own for them. */
  readonly descriptors = new Map<number, OpenFile>();
  readonly inodes: Inodes;
  readonly space: Space;
  readonly journal: Journal;
  private readonly disk: Disk;
  private readonly key: number;
  private readonly changes: FileChanges;
  private readonly unixMs: () => number;
  private nextFd = 20;

  constructor({ disk, id }: Machine, seed: number, inodes: Inodes, changes: FileChanges, unixMs: () => number) {
    this.disk = disk;
    this.key = mix3(seed, DOMAIN.program, id, 0, 0);
    this.journal = disk.journal!;
    this.space = new Space(disk, this.key);
    this.inodes = inodes;
    this.changes = changes;
    this.unixMs = unixMs;
    for (const name of disk.files()) {
      inodes.used.add(name);
      if (isOrphan(name)) disk.removeFile(name);
      // A file that the definition gives brings its folders along.
      else for (let path = parentOf(name); this.nameOf(path) === null; path = parentOf(path)) this.adopt(path, null);
    }
  }

  /** Whether a path is, was or was said not to be on this disk. */
  knows(path: string): boolean {
    const { used, claimed } = this.inodes;
    if (this.nameOf(path) !== null || used.has(path) || used.has(`${path}/`)) return true;
    for (let above = path; above !== '/'; above = parentOf(above)) if (claimed.has(above)) return true;
    return false;
  }

  /** Takes over a folder or file of the project, as durable as it was there. */
  adopt(path: string, bytes: Uint8Array | null): void {
    const name = bytes === null ? `${path}/` : path;
    this.space.unhindered(() => {
      this.create(name);
      if (bytes !== null) this.disk.poke(name, 0, bytes, false);
    });
    this.journal.settle(this.journal.cached.get(name)!);
  }

  open(path: string, flags: number, mode = 0o644): number | string {
    const name = this.nameOf(path);
    if (name === null) {
      const error = flags & OPEN.O_CREAT ? (this.checkParent(path) ?? this.create(path, mode)) : this.absent(path);
      if (error !== undefined) return error;
    } else if (flags & OPEN.O_CREAT && flags & OPEN.O_EXCL) return 'EEXIST';
    else if (isFolder(name) && flags & (OPEN.O_WRONLY | OPEN.O_RDWR)) return 'EISDIR';
    else if (!isFolder(name) && flags & OPEN.O_DIRECTORY) return 'ENOTDIR';
    else if (this.inode(name).kind === 'link') return 'ELOOP';
    else if (this.inode(name).kind === 'socket') return 'ENXIO';
    const fd = this.hold(name ?? path, flags);
    if (name !== null && flags & OPEN.O_TRUNC) this.ftruncate(fd, 0);
    return fd;
  }

  /** Opens whatever is at a path, also a link or a socket. */
  hold(path: string, flags: number): number {
    const name = this.nameOf(path) ?? path;
    const errors = this.journal.stateAt(name)?.reportedErrors ?? 0;
    this.descriptors.set(this.nextFd, { name, flags, position: 0, errors });
    return this.nextFd++;
  }

  close(fd: number): undefined | string {
    const file = this.descriptors.get(fd);
    if (file === undefined) return 'EBADF';
    this.descriptors.delete(fd);
    if (isOrphan(file.name) && this.holders(file.name).length === 0) this.disk.removeFile(file.name);
    return undefined;
  }

  /** Where a read or write goes; the file's position moves past it. */
  seek(kind: 'read' | 'write', fd: number, length: number, position: number): [name: string, offset: number] | string {
    const file = this.descriptors.get(fd);
    if (file === undefined || (file.flags & 3) === (kind === 'read' ? OPEN.O_WRONLY : OPEN.O_RDONLY)) return 'EBADF';
    if (isFolder(file.name)) return 'EISDIR';
    const size = this.disk.fileSizeBytes(file.name);
    let offset = position < 0 ? file.position : position;
    if (kind === 'write') {
      if (file.flags & OPEN.O_APPEND) offset = size;
      if (length > 0 && offset >= FILE_BYTES_MAX) return 'EFBIG';
      const inode = this.inode(file.name);
      inode.mtimeMs = inode.ctimeMs = this.unixMs();
      this.changes.note('change', file.name);
    }
    if (position < 0)
      file.position = offset + (kind === 'write' ? length : Math.max(0, Math.min(length, size - offset)));
    return [file.name, offset];
  }

  read(fd: number, length: number, position: number): Uint8Array | string {
    const at = this.seek('read', fd, length, position);
    return typeof at === 'string' ? at : (this.disk.peekCached(...at, length) ?? 'EIO');
  }

  write(fd: number, bytes: Uint8Array, position: number): number | string {
    const at = this.seek('write', fd, bytes.length, position);
    if (typeof at === 'string') return at;
    return this.store(fd, at, bytes, position, (part) => this.disk.poke(...at, part, false));
  }

  /** Puts what there is room for into the page cache with `put`, after {@link seek}. Returns the count, or an errno. */
  store(
    fd: number,
    [name, offset]: [string, number],
    bytes: Uint8Array,
    position: number,
    put: (part: Uint8Array) => string,
  ): number | string {
    const part = bytes.subarray(0, this.space.roomFor(name, offset, bytes.length));
    const error = put(part);
    const count = error === '' ? part.length : error === 'EIO' ? this.disk.shortBytes : 0;
    if (position < 0) this.descriptors.get(fd)!.position = offset + count;
    return count > 0 || error === '' ? count : error;
  }

  fsync(fd: number, scope?: SyncScope): undefined | string {
    const name = this.nameOf(fd);
    if (name === null) return 'EBADF';
    if (this.disk.fileExists(name)) this.disk.syncFile(name, scope);
    else this.journal.finishSync(name, this.journal.beginSync(), null);
    return this.takeError(fd);
  }

  /** A failed write-back is reported once to each descriptor that was open, and to later ones if nobody has been told. */
  takeError(fd: number): undefined | string {
    const file = this.descriptors.get(fd);
    const state = this.journal.stateAt(file?.name ?? '');
    if (file === undefined || state === undefined || file.errors === state.errors) return undefined;
    file.errors = state.reportedErrors = state.errors;
    return 'EIO';
  }

  ftruncate(fd: number, size: number): undefined | string {
    const at = size > FILE_BYTES_MAX ? 'EFBIG' : this.seek('write', fd, 0, 0);
    return typeof at === 'string' ? at : this.disk.truncateFile(at[0], size) || undefined;
  }

  fallocate(fd: number, offset: number, length: number, how: Allocation): undefined | string {
    const at = offset + length > FILE_BYTES_MAX ? 'EFBIG' : this.seek('write', fd, 0, 0);
    return typeof at === 'string' ? at : this.space.allocate(at[0], offset, length, how);
  }

  stat(file: string | number): FileStatus | string {
    const name = this.nameOf(file);
    if (name === null) return this.absent(file);
    const inode = this.inode(name);
    if (isFolder(name)) return statusOf(inode, BLOCK_BYTES, 2);
    const { names = [], allocated = [] } = this.journal.stateAt(name) ?? {};
    const nlink = [...names].filter((each) => !isOrphan(each)).length;
    const size = Buffer.byteLength(inode.target) || this.disk.fileSizeBytes(name);
    return { ...statusOf(inode, size, nlink), allocatedBytes: countPages(allocated) * this.disk.options.sectorBytes };
  }

  statfs(path: string): DiskStatus | string {
    if (this.nameOf(path) === null && this.journal.diskAt(path) === undefined) return this.absent(path);
    const blocks = (bytes: number): number => Math.floor(bytes / BLOCK_BYTES);
    const { disk } = this;
    const { capacityBytes } = this.journal.diskAt(path) ?? disk;
    return { blockBytes: BLOCK_BYTES, blocks: blocks(capacityBytes), freeBlocks: blocks(disk.freeBytes(path)) };
  }

  utime(file: string | number, atimeMs: number, mtimeMs: number): undefined | string {
    return this.change(file, { atimeMs, mtimeMs });
  }

  chmod(file: string | number, mode: number): undefined | string {
    return this.change(file, { mode: mode & 0o7777 });
  }

  chown(file: string | number, uid: number, gid: number): undefined | string {
    return this.change(file, { ...((uid | 0) !== -1 && { uid }), ...((gid | 0) !== -1 && { gid }) });
  }

  symlink(path: string, target: string): undefined | string {
    if (this.nameOf(path) !== null) return 'EEXIST';
    const error = target === '' ? 'ENOENT' : (this.checkParent(path) ?? this.create(path, 0o777));
    if (error !== undefined) return error;
    Object.assign(this.inode(path), { kind: 'link', target });
    this.inodes.hasSymlinks = true;
    return undefined;
  }

  /** '' for anything but a symbolic link. */
  targetOf(path: string): string {
    return this.disk.fileExists(path) ? this.inode(path).target : '';
  }

  readlink(path: string): { path: string } | string {
    if (this.nameOf(path) === null) return this.absent(path);
    return this.targetOf(path) === '' ? 'EINVAL' : { path: this.targetOf(path) };
  }

  link(path: string, to: string): undefined | string {
    const name = this.nameOf(path);
    if (name === null) return this.absent(path);
    if (this.nameOf(to) !== null) return 'EEXIST';
    const error = isFolder(name) ? 'EPERM' : (this.checkParent(to) ?? this.checkSameDisk(path, to));
    if (error !== undefined) return error;
    this.journal.link(name, to);
    this.renamed(to);
    return this.change(name, {});
  }

  rename(path: string, to: string): undefined | string {
    const name = this.nameOf(path);
    if (name === null) return this.absent(path);
    const error = this.checkParent(to) ?? this.checkSameDisk(path, to);
    if (error !== undefined || path === to) return error;
    const replaced = this.nameOf(to);
    if (replaced !== null && isFolder(replaced) !== isFolder(name)) return isFolder(name) ? 'ENOTDIR' : 'EISDIR';
    if (!isFolder(name)) {
      // Two names of one file both stay.
      if (this.disk.identityOf(name) !== this.disk.identityOf(to)) this.move(name, to);
      return undefined;
    }
    if (to.startsWith(name)) return 'EINVAL';
    if (this.inodes.builtInFolders.includes(path)) return 'EBUSY';
    if (this.below(`${to}/`).length > 0) return 'ENOTEMPTY';
    this.move(name, `${to}/`);
    return undefined;
  }

  unlink(path: string): undefined | string {
    const name = this.nameOf(path);
    if (name === null) return this.absent(path);
    return isFolder(name) ? 'EISDIR' : this.remove(name);
  }

  mkdir(path: string, mode = 0o755): undefined | string {
    if (this.nameOf(path) !== null) return 'EEXIST';
    this.inodes.claimed.add(path);
    return this.checkParent(path) ?? this.create(`${path}/`, mode);
  }

  rmdir(path: string): undefined | string {
    const names = this.scandir(path);
    if (typeof names === 'string') return names;
    if (this.inodes.builtInFolders.includes(path)) return 'EBUSY';
    return names.length > 0 ? 'ENOTEMPTY' : this.remove(`${path}/`);
  }

  scandir(path: string, inOwnOrder = false): string[] | string {
    const name = this.nameOf(path);
    if (name === null) return this.absent(path);
    if (!isFolder(name)) return 'ENOTDIR';
    const names = [...this.below(name), ...(path === '/' ? this.inodes.builtInFolders.slice(1) : [])];
    const sorted = [...new Set(names.map((each) => each.slice(name.length).split('/')[0] as string))].sort();
    return inOwnOrder ? this.inOwnOrder(sorted) : sorted;
  }

  /** As on ext4, a folder is in the order of a hash whose key differs from disk to disk. */
  inOwnOrder(names: readonly string[]): string[] {
    const hashOf = (name: string): number => mix3(this.key, DOMAIN.program, mixString(0, name), 0, 0);
    return names.toSorted((one, other) => hashOf(one) - hashOf(other));
  }

  private nameOf(file: string | number): string | null {
    if (typeof file === 'number') return this.descriptors.get(file)?.name ?? null;
    if (file === '/' || this.disk.fileExists(file)) return file;
    return this.inodes.builtInFolders.includes(file) || this.disk.fileExists(`${file}/`) ? `${file}/` : null;
  }

  private absent(file: string | number): string {
    return typeof file === 'number' ? 'EBADF' : (this.checkParent(file) ?? 'ENOENT');
  }

  private checkParent(path: string): undefined | string {
    const parent = this.nameOf(parentOf(path));
    if (parent === null) return this.absent(parentOf(path));
    if (isOrphan(parent)) return 'ENOENT';
    return isFolder(parent) ? undefined : 'ENOTDIR';
  }

  private checkSameDisk(path: string, to: string): undefined | string {
    const { journal } = this;
    if (journal.ownDisks.some(({ folders }) => folders.some((each) => `${each}/`.startsWith(`${path}/`))))
      return 'EBUSY';
    return journal.diskAt(path) === journal.diskAt(to) ? undefined : 'EXDEV';
  }

  private below(folder: string): string[] {
    return this.disk.files().filter((name) => name !== folder && name.startsWith(folder));
  }

  inode(name: string): Inode {
    const { inodes } = this;
    const file = this.disk.identityOf(name) ?? name;
    if (!inodes.byFile.has(file))
      inodes.byFile.set(file, newInode(++inodes.count, isFolder(name) ? 'folder' : 'file', this.unixMs()));
    return inodes.byFile.get(file)!;
  }

  private change(file: string | number, fields: Partial<Inode>): undefined | string {
    const name = this.nameOf(file);
    if (name === null) return this.absent(file);
    Object.assign(this.inode(name), fields, { ctimeMs: this.unixMs() });
    const changed = this.journal.cached.get(name);
    if (changed !== undefined) this.journal.touch(changed, false);
    this.changes.note('change', name);
    return undefined;
  }

  /** A name has come or gone. Returns its folder. */
  private renamed(name: string): Inode {
    const parent = parentOf(name);
    const folder = this.inode(parent === '/' ? parent : `${parent}/`);
    folder.mtimeMs = folder.ctimeMs = this.unixMs();
    this.inodes.used.add(name);
    this.changes.note('rename', name);
    return folder;
  }

  private create(name: string, mode?: number): undefined | string {
    if ((isFolder(name) || this.journal.rules().creationNeedsRoom) && this.disk.lacks(BLOCK_BYTES, name))
      return 'ENOSPC';
    this.disk.createFile(name, 0);
    const inode = Object.assign(this.inode(name), this.inodes.creator);
    inode.mode = (mode ?? inode.mode) & 0o7777;
    inheritGroup(inode, this.renamed(name));
    return undefined;
  }

  private remove(name: string): undefined {
    this.orphan(name);
    this.disk.removeFile(name);
    this.renamed(name);
  }

  private move(name: string, to: string): void {
    const moved = isFolder(name) ? [name, ...this.below(name)] : [name];
    this.orphan(to);
    this.disk.renameFile(name, to);
    for (const each of moved) {
      const target = to + each.slice(name.length);
      this.renamed(each);
      this.renamed(target);
      for (const file of this.holders(each)) file.name = target;
    }
  }

  /** Those who hold a file that loses its name go on with one that no folder has. */
  private orphan(name: string): void {
    const holders = this.holders(name);
    if (holders.length === 0 || !this.disk.fileExists(name)) return;
    const orphan = `#${++this.inodes.count}${isFolder(name) ? '/' : ''}`;
    this.journal.link(name, orphan);
    for (const file of holders) {
      file.name = orphan;
      file.formerPath = name;
    }
  }

  holders(name: string): OpenFile[] {
    return [...this.descriptors.values()].filter((file) => file.name === name);
  }
}

export function isFolder(name: string): boolean {
  return name.endsWith('/');
}

function parentOf(name: string): string {
  return name.slice(0, name.lastIndexOf('/', name.length - 2)) || '/';
}
