/** The calls that open, make, list, move and remove names. */

import { posix } from 'node:path';
import { isOrphan } from '../../../sim/disk/journal/journal.ts';
import { fail, padded, unsupported } from '../abi.ts';
import { flagNames } from '../constant-names.ts';
import { FLAG, type SeekableFile } from '../files/open-file.ts';
import { changeAt, checkedFlags, makeSpecialFile, openAt } from '../files/opening.ts';
import { AT_FDCWD, entryAt, type Found, find, findExisting, findName, namesIn } from '../files/paths.ts';
import { onDisk, ReadOnlyFile } from '../files/plain-files.ts';
import { entryTypeOf } from '../files/status.ts';
import { chars, long, roundUp, struct, u8, u16 } from '../struct.ts';
import { type SyscallResult, then } from '../waiting.ts';
import type { Caller, Calls, Handler } from './call.ts';
import { seekable } from './transfer.ts';

const [AT_REMOVEDIR, AT_SYMLINK_FOLLOW, AT_EMPTY_PATH, RENAME_NOREPLACE] = [0x200, 0x400, 0x1000, 1];
const [S_IFMT, S_IFIFO] = [0o170000, 0o010000];
const MFD_CLOEXEC = 1;
/** The older structure has `d_type` in its last byte, after the name. */
const LINUX_DIRENT = struct({ d_ino: long, d_off: long, d_reclen: u16, d_name: chars(0) });
const LINUX_DIRENT64 = struct({ d_ino: long, d_off: long, d_reclen: u16, d_type: u8, d_name: chars(0) });
/** The names of an open folder, as they were when it was read from its start. */
const listings = new WeakMap<SeekableFile, readonly string[]>();

/** The older form of a call whose first argument is the descriptor of a folder. */
export const fromHere =
  (handler: Handler): Handler =>
  (caller, a, b, c, d, e) =>
    handler(caller, AT_FDCWD, a, b, c, d, e);

function listingOf(caller: Caller, folder: string): string[] {
  const { files } = caller.process.job.storage;
  const names = ['.', '..', ...namesIn(caller, folder)];
  return files.knows(folder) ? files.inOwnOrder(names) : names;
}

const existing = (caller: Caller, dirfd: number, pathAt: number, follows = false): Found =>
  findExisting(caller, caller.memory.text(pathAt), follows, dirfd);

const isDot = (name: string): boolean => name === '.' || name === '..';

function vacant(caller: Caller, dirfd: number, pathAt: number, isFolder = false): string {
  const { path, entry, needsFolder } = findName(caller, caller.memory.text(pathAt), dirfd);
  if (entry !== null) fail('EEXIST');
  return needsFolder && !isFolder ? fail('ENOENT') : path;
}

function openat(caller: Caller, dirfd: number, pathAt: number, given: number, mode: number): SyscallResult {
  const flags = checkedFlags(given);
  const asked = caller.memory.text(pathAt);
  const follows = !(flags & FLAG.O_NOFOLLOW) && !(flags & FLAG.O_CREAT && flags & FLAG.O_EXCL);
  if (flags & FLAG.O_CREAT && asked.endsWith('/') && !isDot(findName(caller, asked, dirfd).last)) fail('EISDIR');
  return openAt(caller, find(caller, asked, follows, dirfd), flags, mode);
}

function mkdirat(caller: Caller, dirfd: number, pathAt: number, mode: number): SyscallResult {
  return changeAt(caller, ['mkdir', vacant(caller, dirfd, pathAt, true), mode & ~caller.process.umask]);
}

function mknodat(caller: Caller, dirfd: number, pathAt: number, mode: number): SyscallResult {
  if ((mode & S_IFMT) !== S_IFIFO) unsupported('mknod of anything but a named pipe', 'EPERM');
  return makeSpecialFile(caller, vacant(caller, dirfd, pathAt), 'device', mode, () => 0);
}

function unlinkat(caller: Caller, dirfd: number, pathAt: number, flags: number): SyscallResult {
  if (flags & ~AT_REMOVEDIR) fail('EINVAL');
  const { path, entry, last, needsFolder } = findName(caller, caller.memory.text(pathAt), dirfd);
  if (entry === null) caller.process.job.storage.looksFor(path);
  if (entry === null) fail('ENOENT');
  if (needsFolder && entry.status.kind !== 'folder') fail('ENOTDIR');
  if (flags & AT_REMOVEDIR && isDot(last)) fail(last === '.' ? 'EINVAL' : 'ENOTEMPTY');
  return changeAt(caller, flags & AT_REMOVEDIR ? ['rmdir', path] : ['unlink', path], () => {
    caller.host.mapped.dropDeleted();
    return 0;
  });
}

function renameat2(
  caller: Caller,
  dirfd: number,
  pathAt: number,
  newdirfd: number,
  toAt: number,
  flags: number,
): SyscallResult {
  if (flags & ~RENAME_NOREPLACE) unsupported(`renameat2 with ${flagNames('RENAME_', flags)}`, 'EINVAL');
  const from = findName(caller, caller.memory.text(pathAt), dirfd);
  const to = findName(caller, caller.memory.text(toAt), newdirfd);
  if (isDot(from.last)) fail('EBUSY');
  if (isDot(to.last)) fail(flags === 0 ? 'EBUSY' : 'EEXIST');
  if (from.entry === null) fail('ENOENT');
  if (flags !== 0 && to.entry !== null) fail('EEXIST');
  if ((from.needsFolder || to.needsFolder) && from.entry.status.kind !== 'folder') fail('ENOTDIR');
  if (to.path.startsWith(`${from.path}/`)) fail('EINVAL');
  if (from.path.startsWith(`${to.path}/`)) fail('ENOTEMPTY');
  if (from.entry.status.ino === to.entry?.status.ino) return 0;
  if (from.entry.status.kind !== 'folder' && to.entry?.status.kind === 'folder') fail('EISDIR');
  const finish = (): number => {
    for (const each of caller.host.processes.values())
      if (`${each.folder}/`.startsWith(`${from.path}/`)) each.folder = to.path + each.folder.slice(from.path.length);
    return 0;
  };
  const instead = (): string | undefined => (flags !== 0 && entryAt(caller, to.path) !== null ? 'EEXIST' : undefined);
  return changeAt(caller, ['rename', from.path, to.path], finish, instead);
}

function linkat(
  caller: Caller,
  dirfd: number,
  pathAt: number,
  newdirfd: number,
  toAt: number,
  flags: number,
): SyscallResult {
  if (flags & ~(AT_SYMLINK_FOLLOW | AT_EMPTY_PATH)) fail('EINVAL');
  if (flags & AT_EMPTY_PATH && caller.memory.text(pathAt) === '') unsupported('linkat with AT_EMPTY_PATH', 'ENOENT');
  const { path } = existing(caller, dirfd, pathAt, (flags & AT_SYMLINK_FOLLOW) !== 0);
  return changeAt(caller, ['link', path, vacant(caller, newdirfd, toAt)]);
}

function symlinkat(caller: Caller, targetAt: number, dirfd: number, pathAt: number): SyscallResult {
  return changeAt(caller, ['symlink', vacant(caller, dirfd, pathAt), caller.memory.text(targetAt)]);
}

/** Of a link that has been opened with O_PATH and O_NOFOLLOW. */
function targetOfOpened({ descriptors }: Caller, fd: number): string {
  const file = fd === AT_FDCWD ? fail('ENOENT') : descriptors.getAny(fd);
  return onDisk(file)?.inode.target || (file instanceof ReadOnlyFile && file.entry.target) || fail('ENOENT');
}

function readlinkat(caller: Caller, dirfd: number, pathAt: number, at: number, size: number): number {
  if (size <= 0) fail('EINVAL');
  const isOpened = caller.memory.text(pathAt) === '';
  const target = isOpened ? targetOfOpened(caller, dirfd) : existing(caller, dirfd, pathAt).entry.target;
  if (target === undefined) fail('EINVAL');
  return caller.memory.scatter([[at, size]], Buffer.from(target).subarray(0, size));
}

function getdents(caller: Caller, fd: number, at: number, size: number, isOldFormat: boolean): number {
  const opened = caller.descriptors.get(fd);
  const file = opened.status().kind === 'folder' ? seekable(opened) : fail('ENOTDIR');
  if (isOrphan(file.name)) fail('ENOENT');
  if (file.position === 0 || !listings.has(file)) listings.set(file, listingOf(caller, file.name));
  const names = listings.get(file)!;
  const { job } = caller.process;
  const records: Buffer[] = [];
  for (let used = 0; file.position < names.length; file.position++) {
    const name = names[file.position]!;
    const status = entryAt(caller, job.stored(posix.join(job.seen(file.name), name)))?.status;
    if (status === undefined) continue;
    const dirent = isOldFormat ? LINUX_DIRENT : LINUX_DIRENT64;
    const d_reclen = roundUp(LINUX_DIRENT64.offsetOf.d_name + Buffer.byteLength(name) + 1, dirent.alignment);
    const record = padded(d_reclen, dirent.encode({ d_ino: status.ino, d_off: file.position + 1, d_reclen }));
    record.write(name, dirent.offsetOf.d_name);
    record[isOldFormat ? d_reclen - 1 : LINUX_DIRENT64.offsetOf.d_type] = entryTypeOf(status);
    if (record.length > size) fail('EINVAL');
    used += record.length;
    if (used > size) break;
    records.push(record);
  }
  return caller.memory.scatter([[at, size]], Buffer.concat(records));
}

function chdir({ process }: Caller, { path, entry }: Found): number {
  process.folder = entry.status.kind === 'folder' ? path : fail('ENOTDIR');
  return 0;
}

function getcwd(caller: Caller, at: number, size: number): number {
  const bytes = Buffer.from(`${caller.process.job.seen(findExisting(caller, '.').path)}\0`);
  return bytes.length > size ? fail('ERANGE') : caller.memory.scatter([[at, size]], bytes);
}

/** It is a deleted file on the disk, so it takes space there. */
function memfd_create(caller: Caller, _nameAt: number, flags: number): SyscallResult {
  // An image need not have /tmp.
  const path = `${caller.process.job.container ? '/dev/shm' : '/tmp'}/.memfd-${caller.host.nextId()}`;
  const how = FLAG.O_RDWR | FLAG.O_CREAT | FLAG.O_TRUNC | (flags & MFD_CLOEXEC ? FLAG.O_CLOEXEC : 0);
  return then(openAt(caller, { path, entry: null }, how, 0o777), (fd) => changeAt(caller, ['unlink', path], () => fd));
}

export const NAME_CALLS: Calls = {
  open: ['sxx', fromHere(openat)],
  openat: ['fsxx', openat],
  creat: ['sx', (caller, at, mode) => openat(caller, AT_FDCWD, at, FLAG.O_CREAT | FLAG.O_WRONLY | FLAG.O_TRUNC, mode)],
  memfd_create: ['sx', memfd_create],
  mkdir: ['sx', fromHere(mkdirat)],
  mkdirat: ['fsx', mkdirat],
  mknod: ['sx', fromHere(mknodat)],
  mknodat: ['fsx', mknodat],
  rmdir: ['s', (caller, at) => unlinkat(caller, AT_FDCWD, at, AT_REMOVEDIR)],
  unlink: ['s', fromHere(unlinkat)],
  unlinkat: ['fsx', unlinkat],
  rename: ['ss', (caller, at, toAt) => renameat2(caller, AT_FDCWD, at, AT_FDCWD, toAt, 0)],
  renameat: ['fsfs', renameat2],
  renameat2: ['fsfsx', renameat2],
  link: ['ss', (caller, at, toAt) => linkat(caller, AT_FDCWD, at, AT_FDCWD, toAt, 0)],
  linkat: ['fsfsx', linkat],
  symlink: ['ss', (caller, targetAt, at) => symlinkat(caller, targetAt, AT_FDCWD, at)],
  symlinkat: ['sfs', symlinkat],
  readlink: ['soi', fromHere(readlinkat)],
  readlinkat: ['fsoi', readlinkat],
  getdents: ['fpi', (caller, fd, at, size) => getdents(caller, fd, at, size, true)],
  getdents64: ['fpi', (caller, fd, at, size) => getdents(caller, fd, at, size, false)],
  chdir: ['s', (caller, at) => chdir(caller, existing(caller, AT_FDCWD, at, true))],
  fchdir: ['f', (caller, fd) => chdir(caller, findExisting(caller, '.', true, fd))],
  getcwd: ['on', getcwd],
};
