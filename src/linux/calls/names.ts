/** The calls that open, make, list, move and remove names. */
import { posix } from 'node:path';
import { fail, longs, roundUp, struct, unsupported } from '../abi.ts';
import { FLAG, type SeekableFile } from '../files/open-file.ts';
import { changeAt, makeSpecialFile, openAt } from '../files/opening.ts';
import { AT_FDCWD, entryAt, type Found, find, findExisting, namesIn } from '../files/paths.ts';
import { entryTypeOf } from '../files/status.ts';
import { type Outcome, then } from '../waiting.ts';
import type { Caller, Calls, Handler } from './call.ts';
import { seekable } from './transfer.ts';

const [AT_REMOVEDIR, AT_SYMLINK_FOLLOW, RENAME_NOREPLACE] = [0x200, 0x400, 1];
const [TYPE_MASK, TYPE_PIPE] = [0o170000, 0o010000];
/** The names of an open folder, as they were when it was read from its start. */
const listings = new WeakMap<SeekableFile, readonly string[]>();

/** The older form of a call whose first argument is the descriptor of a folder. */
export const fromHere =
  (handler: Handler): Handler =>
  (caller, a, b, c, d, e) =>
    handler(caller, AT_FDCWD, a, b, c, d, e);

const existing = (caller: Caller, folder: number, pathAt: number, follows = false): Found =>
  findExisting(caller, caller.memory.text(pathAt), follows, folder);

function vacant(caller: Caller, folder: number, pathAt: number): string {
  const { path, entry } = find(caller, caller.memory.text(pathAt).replace(/(?<=.)\/+$/, ''), false, folder);
  return entry === null ? path : fail('EEXIST');
}

function open(caller: Caller, folder: number, pathAt: number, flags: number, mode: number): Outcome {
  const asked = caller.memory.text(pathAt);
  const follows = !(flags & FLAG.O_NOFOLLOW) && !(flags & FLAG.O_CREAT && flags & FLAG.O_EXCL);
  if (flags & FLAG.O_CREAT && asked.endsWith('/')) fail('EISDIR');
  return openAt(caller, find(caller, asked, follows, folder), flags, mode);
}

function makeFolder(caller: Caller, folder: number, pathAt: number, mode: number): Outcome {
  return changeAt(caller, ['mkdir', vacant(caller, folder, pathAt), mode & ~caller.process.umask]);
}

function makeNode(caller: Caller, folder: number, pathAt: number, mode: number): Outcome {
  if ((mode & TYPE_MASK) !== TYPE_PIPE) unsupported('mknod of anything but a named pipe', 'EPERM');
  return makeSpecialFile(caller, vacant(caller, folder, pathAt), 'device', mode, () => 0);
}

function remove(caller: Caller, folder: number, pathAt: number, flags: number): Outcome {
  const { path } = existing(caller, folder, pathAt);
  if (flags & AT_REMOVEDIR && posix.basename(caller.memory.text(pathAt)) === '.') fail('EINVAL');
  return changeAt(caller, flags & AT_REMOVEDIR ? ['rmdir', path] : ['unlink', path], () => {
    caller.host.mapped.dropDeleted();
    return 0;
  });
}

function rename(
  caller: Caller,
  folder: number,
  pathAt: number,
  toFolder: number,
  toAt: number,
  flags: number,
): Outcome {
  if (flags & ~RENAME_NOREPLACE) unsupported(`renameat2 with the flags ${flags}`, 'EINVAL');
  const from = find(caller, caller.memory.text(pathAt), false, folder);
  const to = find(caller, caller.memory.text(toAt), false, toFolder);
  if (from.entry === null) fail('ENOENT');
  if (flags !== 0 && to.entry !== null) fail('EEXIST');
  if (to.path.startsWith(`${from.path}/`)) fail('EINVAL');
  if (from.path.startsWith(`${to.path}/`)) fail('ENOTEMPTY');
  if (from.entry.status.ino === to.entry?.status.ino) return 0;
  const finish = (): number => {
    for (const each of caller.host.processes.values())
      if (`${each.folder}/`.startsWith(`${from.path}/`)) each.folder = to.path + each.folder.slice(from.path.length);
    return 0;
  };
  const instead = (): string | undefined => (flags !== 0 && entryAt(caller, to.path) !== null ? 'EEXIST' : undefined);
  return changeAt(caller, ['rename', from.path, to.path], finish, instead);
}

function link(caller: Caller, folder: number, pathAt: number, toFolder: number, toAt: number, flags: number): Outcome {
  const { path } = existing(caller, folder, pathAt, (flags & AT_SYMLINK_FOLLOW) !== 0);
  return changeAt(caller, ['link', path, vacant(caller, toFolder, toAt)]);
}

function makeLink(caller: Caller, targetAt: number, folder: number, pathAt: number): Outcome {
  return changeAt(caller, ['symlink', vacant(caller, folder, pathAt), caller.memory.text(targetAt)]);
}

function readLink(caller: Caller, folder: number, pathAt: number, at: number, size: number): number {
  const { target } = existing(caller, folder, pathAt).entry;
  if (target === undefined || size <= 0) fail('EINVAL');
  return caller.memory.scatter([[at, size]], Buffer.from(target).subarray(0, size));
}

/** The older format has the type of an entry in its last byte, and the newer one before its name. */
function list(caller: Caller, fd: number, at: number, size: number, isOldFormat: boolean): number {
  const opened = caller.descriptors.get(fd);
  const file = opened.status().kind === 'folder' ? seekable(opened) : fail('ENOTDIR');
  if (file.position === 0 || !listings.has(file)) listings.set(file, ['.', '..', ...namesIn(caller, file.name)]);
  const names = listings.get(file)!;
  const records: Buffer[] = [];
  for (let used = 0; file.position < names.length; file.position++) {
    const name = names[file.position]!;
    const status = entryAt(caller, posix.join(file.name, name))?.status;
    if (status === undefined) continue;
    const record = struct(roundUp(20 + Buffer.byteLength(name), 8), longs(status.ino, file.position + 1));
    record.writeUInt16LE(record.length, 16);
    record.write(name, isOldFormat ? 18 : 19);
    record[isOldFormat ? record.length - 1 : 18] = entryTypeOf(status);
    if (record.length > size) fail('EINVAL');
    used += record.length;
    if (used > size) break;
    records.push(record);
  }
  return caller.memory.scatter([[at, size]], Buffer.concat(records));
}

function changeFolder({ process }: Caller, { path, entry }: Found): number {
  process.folder = entry.status.kind === 'folder' ? path : fail('ENOTDIR');
  return 0;
}

function workingFolder(caller: Caller, at: number, size: number): number {
  const bytes = Buffer.from(`${findExisting(caller, '.').path}\0`);
  return bytes.length > size ? fail('ERANGE') : caller.memory.scatter([[at, size]], bytes);
}

/** It is a deleted file on the disk, so it takes space there. */
function makeMemoryFile(caller: Caller, _nameAt: number, flags: number): Outcome {
  const path = `/tmp/.memfd-${caller.host.nextId()}`;
  const how = FLAG.O_RDWR | FLAG.O_CREAT | FLAG.O_TRUNC | (flags & 1 ? FLAG.O_CLOEXEC : 0);
  return then(openAt(caller, { path, entry: null }, how, 0o777), (fd) => changeAt(caller, ['unlink', path], () => fd));
}

export const NAME_CALLS: Calls = {
  open: ['sxx', fromHere(open)],
  openat: ['fsxx', open],
  creat: ['sx', (caller, at, mode) => open(caller, AT_FDCWD, at, FLAG.O_CREAT | FLAG.O_WRONLY | FLAG.O_TRUNC, mode)],
  memfd_create: ['sx', makeMemoryFile],
  mkdir: ['sx', fromHere(makeFolder)],
  mkdirat: ['fsx', makeFolder],
  mknod: ['sx', fromHere(makeNode)],
  mknodat: ['fsx', makeNode],
  rmdir: ['s', (caller, at) => remove(caller, AT_FDCWD, at, AT_REMOVEDIR)],
  unlink: ['s', fromHere(remove)],
  unlinkat: ['fsx', remove],
  rename: ['ss', (caller, at, toAt) => rename(caller, AT_FDCWD, at, AT_FDCWD, toAt, 0)],
  renameat: ['fsfs', rename],
  renameat2: ['fsfsx', rename],
  link: ['ss', (caller, at, toAt) => link(caller, AT_FDCWD, at, AT_FDCWD, toAt, 0)],
  linkat: ['fsfsx', link],
  symlink: ['ss', (caller, targetAt, at) => makeLink(caller, targetAt, AT_FDCWD, at)],
  symlinkat: ['sfs', makeLink],
  readlink: ['soi', fromHere(readLink)],
  readlinkat: ['fsoi', readLink],
  getdents: ['fpi', (caller, fd, at, size) => list(caller, fd, at, size, true)],
  getdents64: ['fpi', (caller, fd, at, size) => list(caller, fd, at, size, false)],
  chdir: ['s', (caller, at) => changeFolder(caller, existing(caller, AT_FDCWD, at, true))],
  fchdir: ['f', (caller, fd) => changeFolder(caller, findExisting(caller, '.', true, fd))],
  getcwd: ['on', workingFolder],
};
