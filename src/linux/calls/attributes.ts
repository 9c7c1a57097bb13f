/** The calls that read and change what is known about a file. */
import type { FileCall } from '../../kernel/calls.ts';
import { checked, ERRNO, fail, longs, readLong, struct, TIMESPEC, TIMEVAL, USER_ID } from '../abi.ts';
import { DiskFile } from '../files/disk-file.ts';
import { changeAt } from '../files/opening.ts';
import { AT_FDCWD, findExisting, isExecutable } from '../files/paths.ts';
import { type Status, statBytes, statxBytes } from '../files/status.ts';
import type { Outcome } from '../waiting.ts';
import type { Caller, Calls, Handler } from './call.ts';
import { fromHere } from './names.ts';

const [NO_FOLLOW, EMPTY_PATH] = [0x100, 0x1000];
const [UTIME_NOW, UTIME_OMIT] = [(1 << 30) - 1, (1 << 30) - 2];
const [EXT4_MAGIC, PROC_MAGIC] = [0xef53, 0x9fa0];
const INODES = 1_000_000;
const X_OK = 1;

/** A file as the shared kernel names it: by its path, or by its handle. */
interface Target {
  readonly file: string | number;
  readonly status: Status;
}

function opened({ descriptors }: Caller, fd: number): Target {
  const file = descriptors.get(fd);
  return { file: file instanceof DiskFile ? file.handle : file.name, status: file.status() };
}

function named(caller: Caller, pathAt: number, flags = 0, folder = AT_FDCWD): Target {
  const asked = pathAt === 0 && flags & EMPTY_PATH ? '' : caller.memory.text(pathAt);
  const isFolderItself = asked === '' && flags & EMPTY_PATH;
  if (isFolderItself && folder !== AT_FDCWD) return opened(caller, folder);
  const { path, entry } = findExisting(caller, isFolderItself ? '.' : asked, !(flags & NO_FOLLOW), folder);
  return { file: path, status: entry.status };
}

function change(caller: Caller, call: FileCall): Outcome {
  const [, file] = call;
  if (typeof file === 'number') return caller.process.job.storage.change(call);
  // Pipes and sockets have no attributes that anything here depends on.
  return file.startsWith('/') ? changeAt(caller, call) : 0;
}

const stat = ({ memory }: Caller, { status }: Target, at: number): number => memory.write(at, statBytes(status));
const setMode = (caller: Caller, { file }: Target, mode: number): Outcome => change(caller, ['chmod', file, mode]);

/** Programs do not run as root, so they cannot give a file away. */
function setOwner(_target: Target, ...ids: number[]): number {
  return ids.every((id) => id === -1 || id === USER_ID) ? 0 : fail('EPERM');
}

function setTimes(caller: Caller, { file, status }: Target, at: number, unitNs: number): Outcome {
  const bytes = at === 0 ? longs(0, UTIME_NOW, 0, UTIME_NOW) : caller.memory.read(at, 32);
  const timeAt = (offset: number, beforeMs: number): number => {
    const fraction = readLong(bytes, offset + 8);
    if (fraction === UTIME_NOW) return Math.floor(caller.host.clock.wallUs / 1_000);
    return fraction === UTIME_OMIT ? beforeMs : readLong(bytes, offset) * 1_000 + (fraction * unitNs) / 1e6;
  };
  return change(caller, ['utime', file, timeAt(0, status.atimeMs), timeAt(16, status.mtimeMs)]);
}

function setTimesAt(caller: Caller, folder: number, pathAt: number, at: number, flags: number): Outcome {
  return setTimes(caller, pathAt === 0 ? opened(caller, folder) : named(caller, pathAt, flags, folder), at, TIMESPEC);
}

function access(caller: Caller, folder: number, pathAt: number, mode: number, flags: number): number {
  const found = findExisting(caller, caller.memory.text(pathAt), !(flags & NO_FOLLOW), folder);
  return mode & X_OK && !isExecutable(caller.process, found) ? fail('EACCES') : 0;
}

function statDisk({ process, memory }: Caller, { file }: Target, at: number): number {
  const { blockBytes, blocks, freeBlocks } = checked(process.job.storage.files.statfs('/'));
  const magic = `${file}/`.startsWith('/proc/') ? PROC_MAGIC : EXT4_MAGIC;
  const [id, nameMax, flagsAreValid] = [1, 255, 0x20];
  const fields = longs(
    magic,
    blockBytes,
    blocks,
    freeBlocks,
    freeBlocks,
    INODES,
    INODES,
    id,
    nameMax,
    blockBytes,
    flagsAreValid,
  );
  return memory.write(at, struct(120, fields));
}

/** Setting an extended attribute is refused, so no file has any. */
function withoutExtendedAttributes(
  prefix: string,
  kind: string,
  find: (caller: Caller, file: number) => Target,
): Calls {
  const giving =
    (result: number): Handler =>
    (caller, file) => {
      find(caller, file);
      return result;
    };
  return {
    [`${prefix}getxattr`]: [`${kind}s`, giving(-ERRNO.ENODATA)],
    [`${prefix}removexattr`]: [`${kind}s`, giving(-ERRNO.ENODATA)],
    [`${prefix}listxattr`]: [kind, giving(0)],
  };
}

export const ATTRIBUTE_CALLS: Calls = {
  stat: ['sp', (caller, pathAt, at) => stat(caller, named(caller, pathAt), at)],
  lstat: ['sp', (caller, pathAt, at) => stat(caller, named(caller, pathAt, NO_FOLLOW), at)],
  fstat: ['fp', (caller, fd, at) => stat(caller, opened(caller, fd), at)],
  newfstatat: ['fspx', (caller, folder, pathAt, at, flags) => stat(caller, named(caller, pathAt, flags, folder), at)],
  statx: [
    'fsxxp',
    (caller, folder, pathAt, flags, _mask, at) =>
      caller.memory.write(at, statxBytes(named(caller, pathAt, flags, folder).status)),
  ],
  statfs: ['sp', (caller, pathAt, at) => statDisk(caller, named(caller, pathAt), at)],
  fstatfs: ['fp', (caller, fd, at) => statDisk(caller, opened(caller, fd), at)],
  access: ['si', fromHere(access)],
  faccessat: ['fsi', access],
  faccessat2: ['fsix', access],
  chmod: ['sx', (caller, pathAt, mode) => setMode(caller, named(caller, pathAt), mode)],
  fchmod: ['fx', (caller, fd, mode) => setMode(caller, opened(caller, fd), mode)],
  fchmodat: ['fsx', (caller, folder, pathAt, mode) => setMode(caller, named(caller, pathAt, 0, folder), mode)],
  chown: ['sii', (caller, pathAt, user, group) => setOwner(named(caller, pathAt), user, group)],
  lchown: ['sii', (caller, pathAt, user, group) => setOwner(named(caller, pathAt, NO_FOLLOW), user, group)],
  fchown: ['fii', (caller, fd, user, group) => setOwner(opened(caller, fd), user, group)],
  fchownat: [
    'fsiix',
    (caller, folder, pathAt, user, group, flags) => setOwner(named(caller, pathAt, flags, folder), user, group),
  ],
  utimes: ['sp', (caller, pathAt, at) => setTimes(caller, named(caller, pathAt), at, TIMEVAL)],
  utimensat: ['fspx', setTimesAt],
  ...withoutExtendedAttributes('', 's', named),
  ...withoutExtendedAttributes('l', 's', (caller, pathAt) => named(caller, pathAt, NO_FOLLOW)),
  ...withoutExtendedAttributes('f', 'f', opened),
};
