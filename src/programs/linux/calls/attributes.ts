/** The calls that read and change what is known about a file. */

import type { ChangingCall } from '../../kernel/file-requests.ts';
import { checked, ERRNO, fail, TIMESPEC } from '../abi.ts';
import { ASSERTION_PATH } from '../debugging/assertion-file.ts';
import { type Mount, mountOf } from '../files/mounts.ts';
import type { OpenFile } from '../files/open-file.ts';
import { changeAt } from '../files/opening.ts';
import { AT_FDCWD, findExisting, isExecutable } from '../files/paths.ts';
import { onDisk } from '../files/plain-files.ts';
import { type Status, statBytes, statxBytes } from '../files/status.ts';
import { array, long, struct } from '../struct.ts';
import { CAPABILITY } from '../tasks/credentials.ts';
import type { SyscallResult } from '../waiting.ts';
import type { Caller, Calls, Handler } from './call.ts';
import { fromHere } from './names.ts';

const [AT_SYMLINK_NOFOLLOW, AT_EMPTY_PATH] = [0x100, 0x1000];
const [UTIME_NOW, UTIME_OMIT] = [(1 << 30) - 1, (1 << 30) - 2];
const INODES = 1_000_000;
const [X_OK, W_OK, R_OK] = [1, 2, 4];
const [NAME_MAX, ST_VALID] = [255, 0x20];
// biome-ignore format: a table
const STATFS = struct({
  f_type: long, f_bsize: long, f_blocks: long, f_bfree: long, f_bavail: long, f_files: long, f_ffree: long,
  f_fsid: long, f_namelen: long, f_frsize: long, f_flags: long,
}, 120);

/** A file as the shared kernel names it: by its path, or by its handle. */
interface Target {
  readonly file: string | number;
  readonly status: Status;
  readonly mount: Mount;
}

const mountAt = ({ process }: Caller, path: string): Mount => mountOf(path, process.job.storage.files.journal.ownDisks);

function targetOf(caller: Caller, file: OpenFile): Target {
  return { file: onDisk(file)?.handle ?? file.name, status: file.status(), mount: mountAt(caller, file.name) };
}

const opened = (caller: Caller, fd: number): Target => targetOf(caller, caller.descriptors.get(fd));
const placed = (caller: Caller, fd: number): Target => targetOf(caller, caller.descriptors.getAny(fd));

function named(caller: Caller, pathAt: number, flags = 0, dirfd = AT_FDCWD): Target {
  const asked = pathAt === 0 && flags & AT_EMPTY_PATH ? '' : caller.memory.text(pathAt);
  const isFolderItself = asked === '' && flags & AT_EMPTY_PATH;
  if (isFolderItself && dirfd !== AT_FDCWD) return placed(caller, dirfd);
  const { path, entry } = findExisting(caller, isFolderItself ? '.' : asked, !(flags & AT_SYMLINK_NOFOLLOW), dirfd);
  return { file: path, status: entry.status, mount: mountAt(caller, path) };
}

function change(caller: Caller, call: ChangingCall): SyscallResult {
  const [, file] = call;
  if (typeof file === 'number') return caller.process.job.storage.change(call);
  // The SDK for C++ drops all assertions if it cannot set the mode of their file.
  if (file === ASSERTION_PATH) return 0;
  // Pipes and sockets have no attributes that anything here depends on.
  return file.startsWith('/') ? changeAt(caller, call) : 0;
}

const stat = ({ memory }: Caller, { status, mount }: Target, at: number, encode = statBytes): number =>
  memory.write(at, encode(status, mount));

function isInImage({ process: { job } }: Caller, file: Target['file']): boolean {
  return (
    typeof file === 'string' &&
    file.startsWith('/') &&
    Boolean(job.container?.entry(file)) &&
    !job.storage.files.knows(file)
  );
}

function chmod(caller: Caller, { file }: Target, mode: number): SyscallResult {
  if (!isInImage(caller, file)) return change(caller, ['chmod', file, mode]);
  return caller.process.job.container!.changeAttributes(String(file), { mode: mode & 0o7777 });
}

function chown(caller: Caller, { file, status }: Target, user: number, group: number): number {
  const { credentials, job } = caller.process;
  const uid = user === -1 ? status.uid : user;
  const gid = group === -1 ? status.gid : group;
  // Even with the same owner the inode changes, so that its next sync commits the journal.
  const isSame = uid === status.uid && gid === status.gid;
  const isOwner = uid === status.uid && uid === credentials.owner.uid;
  const isMember = gid === credentials.owner.gid || credentials.groups.includes(gid);
  if (!isSame && !credentials.has(CAPABILITY.CHOWN) && !(isOwner && isMember)) fail('EPERM');
  if (isInImage(caller, file)) return isSame ? 0 : job.container!.changeAttributes(String(file), { uid, gid });
  // Scripts also give their standard output away, whose owner does not matter here.
  if (typeof file === 'number' || (file.startsWith('/') && job.storage.files.knows(file)))
    job.storage.now(['chown', file, uid, gid]);
  return 0;
}

/** `unitNs` is 1 for two of `timespec`, and 1,000 for two of `timeval`, which has the same layout. */
function utimes(caller: Caller, { file, status }: Target, at: number, unitNs: number): SyscallResult {
  const [atime, mtime] = at === 0 ? [] : caller.memory.get(array(TIMESPEC, 2), at);
  const inMs = (time: typeof atime, beforeMs: number): number => {
    if (time === undefined || time.tv_nsec === UTIME_NOW) return Math.floor(caller.host.clock.wallUs / 1_000);
    return time.tv_nsec === UTIME_OMIT ? beforeMs : time.tv_sec * 1_000 + (time.tv_nsec * unitNs) / 1e6;
  };
  return change(caller, ['utime', file, inMs(atime, status.atimeMs), inMs(mtime, status.mtimeMs)]);
}

function utimensat(caller: Caller, dirfd: number, pathAt: number, at: number, flags: number): SyscallResult {
  return utimes(caller, pathAt === 0 ? opened(caller, dirfd) : named(caller, pathAt, flags, dirfd), at, 1);
}

function faccessat2(caller: Caller, dirfd: number, pathAt: number, mode: number, flags: number): number {
  if (mode & ~(R_OK | W_OK | X_OK)) fail('EINVAL');
  const found = findExisting(caller, caller.memory.text(pathAt), !(flags & AT_SYMLINK_NOFOLLOW), dirfd);
  if (mode & W_OK && caller.process.job.container?.isReadOnly(found.path)) fail('EROFS');
  return mode & X_OK && !isExecutable(caller.process, found) ? fail('EACCES') : 0;
}

function statfs({ process, memory }: Caller, { mount }: Target, at: number): number {
  const { files } = process.job.storage;
  const disk = checked(files.statfs(files.journal.diskAt(mount.folder) ? mount.folder : '/'));
  const { blockBytes, blocks, freeBlocks } = mount.type === 'proc' ? { ...disk, blocks: 0, freeBlocks: 0 } : disk;
  const bytes = STATFS.encode({
    f_type: mount.magic,
    f_bsize: blockBytes,
    f_blocks: blocks,
    f_bfree: freeBlocks,
    f_bavail: freeBlocks,
    f_files: INODES,
    f_ffree: INODES,
    f_fsid: 1,
    f_namelen: NAME_MAX,
    f_frsize: blockBytes,
    f_flags: ST_VALID,
  });
  return memory.write(at, bytes);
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
  lstat: ['sp', (caller, pathAt, at) => stat(caller, named(caller, pathAt, AT_SYMLINK_NOFOLLOW), at)],
  fstat: ['fp', (caller, fd, at) => stat(caller, placed(caller, fd), at)],
  newfstatat: ['fspx', (caller, dirfd, pathAt, at, flags) => stat(caller, named(caller, pathAt, flags, dirfd), at)],
  statx: [
    'fsxxp',
    (caller, dirfd, pathAt, flags, _mask, at) => stat(caller, named(caller, pathAt, flags, dirfd), at, statxBytes),
  ],
  statfs: ['sp', (caller, pathAt, at) => statfs(caller, named(caller, pathAt), at)],
  fstatfs: ['fp', (caller, fd, at) => statfs(caller, placed(caller, fd), at)],
  access: ['si', fromHere(faccessat2)],
  faccessat: ['fsi', faccessat2],
  faccessat2: ['fsix', faccessat2],
  chmod: ['sx', (caller, pathAt, mode) => chmod(caller, named(caller, pathAt), mode)],
  fchmod: ['fx', (caller, fd, mode) => chmod(caller, opened(caller, fd), mode)],
  fchmodat: ['fsx', (caller, dirfd, pathAt, mode) => chmod(caller, named(caller, pathAt, 0, dirfd), mode)],
  chown: ['sii', (caller, pathAt, user, group) => chown(caller, named(caller, pathAt), user, group)],
  lchown: [
    'sii',
    (caller, pathAt, user, group) => chown(caller, named(caller, pathAt, AT_SYMLINK_NOFOLLOW), user, group),
  ],
  fchown: ['fii', (caller, fd, user, group) => chown(caller, opened(caller, fd), user, group)],
  fchownat: [
    'fsiix',
    (caller, dirfd, pathAt, user, group, flags) => chown(caller, named(caller, pathAt, flags, dirfd), user, group),
  ],
  utimes: ['sp', (caller, pathAt, at) => utimes(caller, named(caller, pathAt), at, 1_000)],
  utimensat: ['fspx', utimensat],
  ...withoutExtendedAttributes('', 's', named),
  ...withoutExtendedAttributes('l', 's', (caller, pathAt) => named(caller, pathAt, AT_SYMLINK_NOFOLLOW)),
  ...withoutExtendedAttributes('f', 'f', opened),
};
