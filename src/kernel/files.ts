import type { Disk } from '../sim/disk/disk.ts';
import type { Machine } from '../sim/host/machine.ts';
import { DOMAIN, mix3, mixString, scale } from '../sim/mix.ts';
import { type DiskStatus, type FileCalls, type FileStatus, HOME, OPEN } from './calls.ts';
import type { FileChanges } from './file-changes.ts';
import { type Inode, type Inodes, newInode, statusOf } from './inodes.ts';

const BLOCK_BYTES = 4_096;

/** Folders that every host has. */
const FOLDERS = ['/', HOME, '/tmp'];

export interface OpenFile {
  /** Its name on the disk: the path; with a closing slash for a folder; `#…` once it has none. */
  name: string;
  readonly flags: number;
  position: number;
}

/** A POSIX file system on a host's disk, which knows only names: a folder is an empty file whose name ends in a slash. */
export class Files implements Omit<FileCalls, 'lstat' | 'lutime' | 'lchown' | 'realpath' | 'lock'> {
  /** By numbers that are never used again. A process has descriptors of its own for them. */
  readonly descriptors = new Map<number, OpenFile>();
  readonly inodes: Inodes;
  private readonly disk: Disk;
  private readonly key: number;
  private readonly changes: FileChanges;
  private readonly unixMs: () => number;
  private nextFd = 20;
  /** How much of the disk others filled when a write last ran out of room. */
  private metFillBytes = -1;

  constructor({ disk, id }: Machine, seed: number, inodes: Inodes, changes: FileChanges, unixMs: () => number) {
    this.disk = disk;
    this.key = mix3(seed, DOMAIN.program, id, 0, 0);
    this.inodes = inodes;
    this.changes = changes;
    this.unixMs = unixMs;
    for (const name of disk.files()) {
      inodes.used.add(name);
      if (name.startsWith('#')) disk.removeFile(name);
      // A file that was synced has brought its folders along.
      else for (let path = parentOf(name); this.nameOf(path) === null; path = parentOf(path)) this.create(`${path}/`);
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
    const { disk } = this;
    const { fillBytes } = disk;
    const name = bytes === null ? `${path}/` : path;
    // The program has written nothing yet, so a full disk must not cost it the file.
    disk.setFill(0);
    this.create(name);
    if (bytes !== null) disk.poke(name, 0, bytes, true);
    disk.syncFile(name);
    disk.setFill(fillBytes);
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
    const fd = this.nextFd++;
    this.descriptors.set(fd, { name: name ?? path, flags, position: 0 });
    if (name !== null && flags & OPEN.O_TRUNC) this.ftruncate(fd, 0);
    return fd;
  }

  close(fd: number): undefined | string {
    const file = this.descriptors.get(fd);
    if (file === undefined) return 'EBADF';
    this.descriptors.delete(fd);
    if (file.name.startsWith('#') && this.holders(file.name).length === 0) this.disk.removeFile(file.name);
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
    return this.store(fd, at, bytes, position, (part) => this.disk.poke(...at, part, this.syncsEachWrite(fd)));
  }

  /** Puts what there is room for into the page cache with `put`, after {@link seek}. Returns the count, or an errno. */
  store(
    fd: number,
    [name, offset]: [string, number],
    bytes: Uint8Array,
    position: number,
    put: (part: Uint8Array) => string,
  ): number | string {
    const part = bytes.subarray(0, this.roomFor(name, offset, bytes.length));
    const error = put(part);
    const count = error === '' ? part.length : error === 'EIO' ? this.disk.shortBytes : 0;
    if (position < 0) this.descriptors.get(fd)!.position = offset + count;
    for (const twin of this.twins(name)) this.disk.poke(twin, offset, part.subarray(0, count), false);
    return count > 0 || error === '' ? count : error;
  }

  /** The write that fills the disk ends after some whole blocks. Later ones are left whole, and fail. */
  private roomFor(name: string, offset: number, length: number): number {
    const { disk } = this;
    const size = disk.fileSizeBytes(name);
    if (offset + length <= size || offset + length - size <= disk.freeBytes()) return length;
    const first = Math.floor(Math.max(offset, size - 1) / BLOCK_BYTES) + 1;
    let last = Math.floor((size + disk.freeBytes()) / BLOCK_BYTES);
    const most = Math.floor((offset + length - 1) / BLOCK_BYTES);
    if (last < first && first <= most && disk.fillBytes !== this.metFillBytes) {
      // Whoever fills the disk does so while this write goes on.
      last = scale(mix3(this.key, DOMAIN.program, mixString(0, name), offset | 0, length), first, most);
      disk.setFill(disk.fillBytes - (last * BLOCK_BYTES - size - disk.freeBytes()));
    }
    this.metFillBytes = disk.fillBytes;
    return last < first ? length : last * BLOCK_BYTES - offset;
  }

  syncsEachWrite(fd: number): boolean {
    return ((this.descriptors.get(fd)?.flags ?? 0) & OPEN.O_DSYNC) !== 0;
  }

  fsync(fd: number): undefined | string {
    const name = this.nameOf(fd);
    if (name === null) return 'EBADF';
    if (isFolder(name)) this.disk.syncNames();
    else for (const each of [name, ...this.twins(name)]) this.disk.syncFile(each);
    return undefined;
  }

  ftruncate(fd: number, size: number): undefined | string {
    const at = this.seek('write', fd, 0, 0);
    if (typeof at === 'string') return at;
    for (const twin of this.twins(at[0])) this.disk.truncateFile(twin, size);
    return this.disk.truncateFile(at[0], size) || undefined;
  }

  stat(file: string | number): FileStatus | string {
    const name = this.nameOf(file);
    if (name === null) return this.absent(file);
    const inode = this.inode(name);
    if (isFolder(name)) return statusOf(inode, BLOCK_BYTES, 2);
    const nlink = [name, ...this.twins(name)].filter((each) => !each.startsWith('#')).length;
    return statusOf(inode, Buffer.byteLength(inode.target) || this.disk.fileSizeBytes(name), nlink);
  }

  statfs(path: string): DiskStatus | string {
    if (this.nameOf(path) === null) return this.absent(path);
    const blocks = (bytes: number): number => Math.floor(bytes / BLOCK_BYTES);
    const { disk } = this;
    return { blockBytes: BLOCK_BYTES, blocks: blocks(disk.capacityBytes), freeBlocks: blocks(disk.freeBytes()) };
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

  /** The disk knows one name for a file. So each further name gets a copy, and every write goes to all copies. */
  link(path: string, to: string): undefined | string {
    const { disk } = this;
    const name = this.nameOf(path);
    if (name === null) return this.absent(path);
    if (this.nameOf(to) !== null) return 'EEXIST';
    const error = isFolder(name) ? 'EPERM' : (this.checkParent(to) ?? this.create(to));
    if (error !== undefined) return error;
    const bytes = this.copy(name, to);
    const durable = disk.peekDurable(name, 0, bytes.length);
    // What was synced under the old name must survive under the new one, even if more was written since.
    if (disk.hasDurableData(name) || (durable !== null && Buffer.compare(durable, bytes) === 0)) disk.syncFile(to);
    return this.change(name, { isLinked: true });
  }

  rename(path: string, to: string): undefined | string {
    const name = this.nameOf(path);
    if (name === null) return this.absent(path);
    const error = this.checkParent(to);
    if (error !== undefined || path === to) return error;
    const replaced = this.nameOf(to);
    if (replaced !== null && isFolder(replaced) !== isFolder(name)) return isFolder(name) ? 'ENOTDIR' : 'EISDIR';
    if (!isFolder(name)) {
      this.move(name, to);
      return undefined;
    }
    if (to.startsWith(name)) return 'EINVAL';
    if (FOLDERS.includes(path)) return 'EBUSY';
    if (this.below(`${to}/`).length > 0) return 'ENOTEMPTY';
    for (const each of [name, ...this.below(name)]) this.move(each, to + each.slice(path.length));
    // To the disk these are many renames, and a power loss must not part them.
    this.disk.syncNames();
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
    if (FOLDERS.includes(path)) return 'EBUSY';
    return names.length > 0 ? 'ENOTEMPTY' : this.remove(`${path}/`);
  }

  scandir(path: string): string[] | string {
    const name = this.nameOf(path);
    if (name === null) return this.absent(path);
    if (!isFolder(name)) return 'ENOTDIR';
    const names = [...this.below(name), ...(path === '/' ? FOLDERS.slice(1) : [])];
    return [...new Set(names.map((each) => each.slice(name.length).split('/')[0] as string))].sort();
  }

  private nameOf(file: string | number): string | null {
    if (typeof file === 'number') return this.descriptors.get(file)?.name ?? null;
    if (file === '/' || this.disk.fileExists(file)) return file;
    return FOLDERS.includes(file) || this.disk.fileExists(`${file}/`) ? `${file}/` : null;
  }

  private absent(file: string | number): string {
    return typeof file === 'number' ? 'EBADF' : (this.checkParent(file) ?? 'ENOENT');
  }

  private checkParent(path: string): undefined | string {
    const parent = this.nameOf(parentOf(path));
    if (parent === null) return this.absent(parentOf(path));
    return isFolder(parent) ? undefined : 'ENOTDIR';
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

  /** The other names of a file with hard links. */
  twins(name: string): string[] {
    const inode = this.inode(name);
    return inode.isLinked ? this.disk.files().filter((each) => each !== name && this.inode(each) === inode) : [];
  }

  private change(file: string | number, fields: Partial<Inode>): undefined | string {
    const name = this.nameOf(file);
    if (name === null) return this.absent(file);
    Object.assign(this.inode(name), fields, { ctimeMs: this.unixMs() });
    this.changes.note('change', name);
    return undefined;
  }

  /** A name has come or gone. */
  private renamed(name: string): void {
    const parent = parentOf(name);
    const folder = this.inode(parent === '/' ? parent : `${parent}/`);
    folder.mtimeMs = folder.ctimeMs = this.unixMs();
    this.inodes.used.add(name);
    this.changes.note('rename', name);
  }

  private create(name: string, mode?: number): undefined | string {
    const error = this.disk.createFile(name, 0);
    if (error !== '') return error;
    const inode = this.inode(name);
    inode.mode = (mode ?? inode.mode) & 0o7777;
    this.renamed(name);
    return undefined;
  }

  private remove(name: string): undefined {
    this.orphan(name);
    this.disk.removeFile(name);
    this.renamed(name);
  }

  private move(name: string, to: string): void {
    this.orphan(to);
    this.disk.renameFile(name, to);
    this.renamed(name);
    this.renamed(to);
    for (const file of this.holders(name)) file.name = to;
  }

  /** Those who hold a file that loses its name go on with a copy: the disk then sees one operation, as it should. */
  private orphan(name: string): void {
    const holders = this.holders(name);
    if (holders.length === 0 || isFolder(name)) return;
    const copy = `#${++this.inodes.count}`;
    this.copy(name, copy);
    for (const file of holders) file.name = copy;
  }

  /** The copy stands for the original: it has the same inode, and is made on a full disk too. Returns the bytes. */
  private copy(name: string, to: string): Uint8Array {
    const { disk } = this;
    const { fillBytes } = disk;
    const written = disk.peekCached(name, 0, disk.writtenBytes(name));
    const [bytes, size] = written === null ? [new Uint8Array(0), 0] : [written, disk.fileSizeBytes(name)];
    disk.setFill(0);
    disk.createFile(to, 0);
    // A log is often made long in advance. Its unwritten end takes no memory, and neither must that of its copy.
    disk.poke(to, 0, bytes, false);
    if (disk.fileSizeBytes(to) < size) disk.truncateFile(to, size);
    disk.setFill(fillBytes);
    this.inodes.byFile.set(disk.identityOf(to)!, this.inode(name));
    return bytes;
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
