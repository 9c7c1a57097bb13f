import { posix } from 'node:path';
import type { FileStatus } from '../../../../kernel/calls.ts';
import { OPEN } from '../../../../kernel/calls.ts';
import type { Internal } from '../../../outside.ts';
import { required } from '../../library/library.ts';
import { life } from '../../runtime/life.ts';
import { buffers } from '../net/stream.ts';
import { absolute, call, Failure, type Path, type Steps, textOf, unless } from './calls.ts';
import { checked, checkedMode, open } from './contents.ts';

/** The operations of Node's binding on names, folders and the status of files. */

/** For each kind of file, the bits of its mode and libuv's number for an entry of a folder. */
const KINDS = {
  file: [0o100_000, 1],
  folder: [0o40_000, 2],
  link: [0o120_000, 3],
  socket: [0o140_000, 5],
  device: [0o20_000, 6],
} as const;
export const STAT_FIELDS = 18;
const EXT4 = 0xef53;
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';
const X_OK = 1;

/** Node's `realpathSync` reads the latest status from here. */
export const statValues = new Float64Array(2 * STAT_FIELDS);

const listOf = (numbers: number[], isBig: boolean): Internal =>
  isBig ? BigInt64Array.from(numbers, BigInt) : Float64Array.from(numbers);

export function fieldsOf(status: FileStatus): number[] {
  const { kind, mode, nlink, uid, gid, ino, size, atimeMs, mtimeMs, ctimeMs, birthtimeMs } = status;
  const times = [atimeMs, mtimeMs, ctimeMs, birthtimeMs].flatMap((ms) => {
    const seconds = Math.floor(ms / 1_000);
    return [seconds, Math.round((ms - seconds * 1_000) * 1_000) * 1_000];
  });
  return [
    1,
    KINDS[kind][0] | mode,
    nlink,
    uid,
    gid,
    0,
    4_096,
    ino,
    size,
    8 * Math.ceil((status.allocatedBytes ?? size) / 4_096),
    ...times,
  ];
}

function* statusOf(steps: Steps<FileStatus>, isBig: boolean, mustExist = true): Steps<unknown> {
  const status = yield* mustExist ? steps : unless('ENOENT ENOTDIR', steps);
  if (status === undefined) return undefined;
  const fields = fieldsOf(status);
  statValues.set(fields);
  return listOf(fields, isBig);
}

/** A slash at the end of a path says that it is a folder. */
function* statPath(path: Path, follows: boolean): Steps<FileStatus> {
  const isFolder = textOf(path).endsWith('/');
  const status = yield* call(follows || isFolder ? 'stat' : 'lstat', absolute(path));
  if (isFolder && status.kind !== 'folder') throw new Failure('ENOTDIR');
  return status;
}

export function encoded(text: string, encoding: unknown): string | Buffer {
  if (encoding === 'buffer') return buffers().from(text);
  return buffers().isEncoding(encoding as string)
    ? buffers()
        .from(text)
        .toString(encoding as BufferEncoding)
    : text;
}

export function* entriesOf(folder: string, inOwnOrder = false): Steps<[name: string, type: number][]> {
  const names = yield* call('scandir', folder, inOwnOrder);
  // A real folder has the types beside the names, so they cost no further wait.
  return names.map((name) => {
    const status = life.host.fileNow(['lstat', posix.join(folder, name)]) as FileStatus | string;
    return [name, typeof status === 'string' ? 0 : KINDS[status.kind][1]];
  });
}

/** Returns the first folder that it made. */
export function* makeFolders(path: string, mode: number): Steps<string | undefined> {
  const failure = yield ['mkdir', path, mode & ~life.umask];
  if (failure === undefined) return path;
  if (failure === 'ENOENT') {
    const first = yield* makeFolders(posix.dirname(path), mode);
    yield* unless('EEXIST', call('mkdir', path, mode & ~life.umask));
    return first ?? path;
  }
  if (failure !== 'EEXIST' || (yield* call('stat', path)).kind !== 'folder') throw new Failure(failure as string);
  return undefined;
}

function* remove(path: string): Steps {
  const status = yield* unless('ENOENT', call('lstat', path));
  if (status?.kind === 'folder') {
    for (const name of yield* call('scandir', path)) yield* remove(posix.join(path, name));
    yield* call('rmdir', path);
  } else if (status !== undefined) yield* call('unlink', path);
}

const temporary = (prefix: Path): string =>
  textOf(prefix) + Array.from({ length: 6 }, () => LETTERS[life.host.random() % LETTERS.length]).join('');
/** The largest number stands for -1, which leaves an owner as it is. */
const owners = (uid: number, gid: number): [number, number] => [uid | 0, gid | 0];

export const NAMES = {
  stat: (path: Path, isBig: boolean, _: unknown, mustExist?: boolean) =>
    statusOf(statPath(path, true), isBig, mustExist),
  lstat: (path: Path, isBig: boolean, _: unknown, mustExist?: boolean) =>
    statusOf(statPath(path, false), isBig, mustExist),
  fstat: (fd: number, isBig: boolean) => statusOf(call('stat', checked(fd) <= 2 ? '/dev/null' : fd), isBig),
  *statfs(path: Path, isBig: boolean): Steps<unknown> {
    const { blockBytes, blocks, freeBlocks } = yield* call('statfs', absolute(path));
    const sizes = required('internal/fs/utils').getStatFsFromBinding([0, 1, 2]);
    const head = 'frsize' in sizes ? [EXT4, blockBytes, blockBytes] : [EXT4, blockBytes];
    return listOf([...head, blocks, freeBlocks, freeBlocks, 2 ** 20, 2 ** 19], isBig);
  },
  *access(path: Path, given?: number): Steps {
    const mode: number = checkedMode(given);
    const status = yield* statPath(path, true);
    if (mode & X_OK && (status.mode & 0o111) === 0) throw new Failure('EACCES');
  },
  *rename(from: Path, to: Path): Steps {
    yield* call('rename', absolute(from), absolute(to));
  },
  *link(from: Path, to: Path): Steps {
    yield* call('link', absolute(from), absolute(to));
  },
  *symlink(target: Path, path: Path): Steps {
    yield* call('symlink', absolute(path), textOf(target));
  },
  *readlink(path: Path, encoding: unknown): Steps<unknown> {
    return encoded((yield* call('readlink', absolute(path))).path, encoding);
  },
  *realpath(path: Path, encoding: unknown): Steps<unknown> {
    return encoded((yield* call('realpath', absolute(path))).path, encoding);
  },
  *unlink(path: Path): Steps {
    yield* call('unlink', absolute(path));
  },
  *rmdir(path: Path): Steps {
    yield* call('rmdir', absolute(path));
  },
  *rmSync(path: Path, _: number, isRecursive: boolean): Steps {
    if (isRecursive) yield* remove(absolute(path));
    else yield* unless('ENOENT', call('unlink', absolute(path)));
  },
  *mkdir(path: Path, mode: number, isRecursive: boolean): Steps<unknown> {
    if (!isRecursive) return yield* call('mkdir', absolute(path), mode & ~life.umask);
    return yield* makeFolders(absolute(path), mode);
  },
  *mkdtemp(prefix: Path, encoding: unknown): Steps<unknown> {
    const path = temporary(prefix);
    yield* call('mkdir', absolute(path), 0o700);
    return encoded(path, encoding);
  },
  *mkstemp(prefix: Path, encoding: unknown): Steps<unknown> {
    const path = temporary(prefix);
    return [encoded(path, encoding), yield* open(path, OPEN.O_RDWR | OPEN.O_CREAT | OPEN.O_EXCL, 0o600)];
  },
  *readdir(path: Path, encoding: unknown, withTypes: boolean): Steps<unknown> {
    if (!withTypes) return Array.from(yield* call('scandir', absolute(path)), (name) => encoded(name, encoding));
    const entries = yield* entriesOf(absolute(path));
    return [Array.from(entries, ([name]) => encoded(name, encoding)), Array.from(entries, ([, type]) => type)];
  },
  *chmod(path: Path, mode: number): Steps {
    yield* call('chmod', absolute(path), mode & 0o7777);
  },
  fchmod: (fd: number, mode: number) => call('chmod', checked(fd), mode & 0o7777),
  *chown(path: Path, uid: number, gid: number): Steps {
    yield* call('chown', absolute(path), ...owners(uid, gid));
  },
  *lchown(path: Path, uid: number, gid: number): Steps {
    yield* call('lchown', absolute(path), ...owners(uid, gid));
  },
  fchown: (fd: number, uid: number, gid: number) => call('chown', checked(fd), ...owners(uid, gid)),
  *utimes(path: Path, atime: number, mtime: number): Steps {
    yield* call('utime', absolute(path), atime * 1_000, mtime * 1_000);
  },
  *lutimes(path: Path, atime: number, mtime: number): Steps {
    yield* call('lutime', absolute(path), atime * 1_000, mtime * 1_000);
  },
  futimes: (fd: number, atime: number, mtime: number) => call('utime', checked(fd), atime * 1_000, mtime * 1_000),
};
