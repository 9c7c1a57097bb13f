/**
 * Generates calls for fixtures/linux/c/interpreter.c. No path leaves the folder of its sequence, and no mode takes a
 * right from the owner, so root and other users get the same answers.
 */
import { statfsSync } from 'node:fs';
import { release, tmpdir } from 'node:os';
import * as fc from 'fast-check';
import { CALL_NUMBERS } from '../../../src/programs/linux/tracing/call-names.ts';

type Word = string | number;
type Choice = Word | fc.Arbitrary<Word>;
/** How the interpreter shows the result, the name of the call, and its arguments. */
export type Call = readonly [how: Word, name: string, ...args: Word[]];

// biome-ignore format: a table
export const O = {
  WRONLY: 1, RDWR: 2, CREAT: 0o100, EXCL: 0o200, NOCTTY: 0o400, TRUNC: 0o1000, APPEND: 0o2000, NONBLOCK: 0o4000,
  DSYNC: 0o10000, ASYNC: 0o20000, DIRECT: 0o40000, LARGEFILE: 0o100000, DIRECTORY: 0o200000, NOFOLLOW: 0o400000,
  NOATIME: 0o1000000, CLOEXEC: 0o2000000, SYNC: 0o4010000, PATH: 0o10000000, TMPFILE: 0o20200000,
};
const [HERE, NOFOLLOW, REMOVEDIR, FOLLOW, EMPTY_PATH] = [-100, 0x100, 0x200, 0x400, 0x1000];
// biome-ignore format: a table
export const F = { DUPFD: 0, GETFD: 1, SETFD: 2, GETFL: 3, SETFL: 4, OFD_GETLK: 36, OFD_SETLK: 37, GETPIPE_SZ: 1032 };
const [FIONREAD, FIOCLEX] = [0x541b, 0x5451];
const IS_EXT4 = statfsSync(tmpdir()).type === 0xef53;
const REJECTS_CREATING_FOLDERS = release().localeCompare('6.4', 'en', { numeric: true }) >= 0;

const any = (...words: Word[]): fc.Arbitrary<Word> => fc.constantFrom(...words);
const slots = (...numbers: number[]): fc.Arbitrary<Word> => any(...numbers.map((slot) => `$${slot}`));
const mostly = (usual: fc.Arbitrary<Word>, rare: fc.Arbitrary<Word>): fc.Arbitrary<Word> =>
  fc.oneof({ arbitrary: usual, weight: 3 }, rare);
const texts = (list: string): fc.Arbitrary<Word> => any(...list.split(' ').map((text) => `"${text}`));

const OPENED = [0, 1, 2, 3, 4, 5];
const [PIPE_IN, PIPE_OUT, SOCKET, EVENTS, EPOLL, NOTHING, CLOSED] = [6, 7, 8, 9, 10, 11, 12];
const OTHERS = [PIPE_IN, PIPE_OUT, SOCKET, EVENTS, EPOLL, NOTHING, CLOSED];
const fd = fc.oneof(slots(...OPENED), slots(...OPENED, ...OTHERS));
/** Other processes share /dev/null, and the inode behind all event files. */
const ownFd = slots(...OPENED, PIPE_IN, SOCKET, CLOSED);
/** Releases of Linux differ in whether an eventfd takes more than 8 bytes. */
const target = fd.filter((word) => word !== `$${EVENTS}`);
const from = mostly(any(HERE), fd);
const slot = any(...OPENED);
const NAMES = 'a b d d/a link given key linked conf conf/a conf/given';
const path = mostly(texts(NAMES), texts('. a/ d/ d/. link/ link/a a/b conf/ b/ '));
const size = any(0, 1, 8, 100, 5_000);
const offset = mostly(any(0, 3, 4_096), any(-2));
const mode = any(0o700, 0o755, 0o777);
const empty = '"';

function flagsOf(names: (keyof typeof O)[], oneIn: number): fc.Arbitrary<number> {
  const each = names.map((name) => fc.nat(oneIn - 1).map((drawn) => (drawn === 0 ? O[name] : 0)));
  return fc.tuple(...each).map((bits) => bits.reduce((all, bit) => all | bit, 0));
}

const openFlags = fc
  .tuple(
    fc.constantFrom(0, 0, 0, O.WRONLY, O.RDWR, O.RDWR, O.RDWR, 3),
    flagsOf(['CREAT'], 3),
    flagsOf(['EXCL', 'TRUNC', 'APPEND', 'DIRECTORY', 'NOFOLLOW', 'PATH'], 6),
    flagsOf(['NOCTTY', 'NONBLOCK', 'DSYNC', 'ASYNC', 'LARGEFILE', 'NOATIME', 'CLOEXEC', 'SYNC'], 8),
  )
  .map((parts) => parts.reduce((all, bits) => all | bits))
  .filter((flags) => REJECTS_CREATING_FOLDERS || !(flags & O.CREAT && flags & O.DIRECTORY));
const withFlag = (flag: number): fc.Arbitrary<Word> => openFlags.map((flags) => flags | flag);

const call = (...choices: Choice[]): fc.Arbitrary<Call> =>
  fc.tuple(...choices.map((each) => (typeof each === 'object' ? each : fc.constant(each)))) as never;

const OPENING = call(slot, 'openat', from, path, openFlags, mode);

const ON_NAMES = [
  call('c', 'openat', from, path, withFlag(REJECTS_CREATING_FOLDERS ? O.TMPFILE : 0), mode),
  // What O_DIRECT demands of transfers depends on the device, so the file is closed at once.
  call('c', 'openat', from, path, withFlag(IS_EXT4 ? O.DIRECT : 0), mode),
  call('r', 'mkdirat', from, path, mode),
  call('r', 'unlinkat', from, path, any(0, 0, REMOVEDIR, 1)),
  call('r', 'renameat2', from, path, from, path, any(0, 0, 1)),
  call('r', 'linkat', from, path, from, path, any(0, FOLLOW, 1)),
  call('r', 'symlinkat', texts(NAMES), from, path),
  call('d', 'readlinkat', from, path, '@', any(0, 2, 100)),
  call('s', 'newfstatat', from, path, '@', any(0, NOFOLLOW, EMPTY_PATH)),
  call('r', 'faccessat', from, path, any(0, 1, 6, 8)),
  call('r', 'fchmodat', from, path, mode),
  call('r', 'truncate', path, offset),
];

const ON_DESCRIPTORS = [
  call('d', 'read', fd, '@', size),
  call('d', 'pread64', fd, '@', size, offset),
  call('d', 'readv', fd, 'V', any(0, 1)),
  call('r', 'write', target, '@', size),
  call('r', 'write', `$${EVENTS}`, '@', any(0, 1, 8)),
  call('r', 'pwrite64', fd, '@', size, offset),
  call('r', 'writev', target, 'V', any(0, 1)),
  call('r', 'lseek', fd, offset, any(0, 1, 2, 9)),
  call('r', any('fsync', 'fdatasync'), fd),
  call('r', 'sync_file_range', fd, offset, size, any(0, 2, 7, 8)),
  call('r', 'ftruncate', fd, offset),
  call('r', 'fallocate', fd, any(0, 1, 3), offset, size),
  call('r', 'fadvise64', fd, 0, size, any(0, 4, 9)),
  call('s', 'fstat', fd, '@'),
  call('s', 'newfstatat', fd, empty, '@', EMPTY_PATH),
  call('z', 'fstatfs', fd, '@'),
  call('d', 'readlinkat', fd, empty, '@', 100),
  call('l', 'getdents64', fd, '@', 4_096),
  call('r', 'fchdir', fd),
  call('r', 'fchmod', ownFd, mode),
  call('r', 'fchown', ownFd, -1, -1),
  call('r', 'fchownat', ownFd, empty, -1, -1, EMPTY_PATH),
  call('r', 'utimensat', slots(...OPENED, CLOSED), 0, 0, 0),
  call('r', 'flock', ownFd, any(5, 6, 8, 4)),
  call('r', 'fcntl', ownFd, F.OFD_SETLK, any('L0', 'L1', 'L2')),
  call('k', 'fcntl', ownFd, F.OFD_GETLK, any('L0', 'L1')),
  call('r', 'fcntl', fd, any(F.GETFD, F.SETFD, F.GETFL, F.GETPIPE_SZ), 1),
  call('r', 'fcntl', fd, F.SETFL, any(O.NONBLOCK, O.NONBLOCK | O.APPEND)),
  call('r', 'ioctl', fd, FIOCLEX),
  call('z', 'ioctl', slots(...OPENED, PIPE_IN, SOCKET, CLOSED), FIONREAD, '@'),
  call(slot, any('dup', 'fcntl'), ownFd, F.DUPFD, 0),
  call('m', 'mmap', 0, 4_096, any(1, 3), any(1, 2), fd, 0),
  call('p', 'poll', any(...[...OPENED, ...OTHERS].map((each) => `P${each}`)), 1, 0),
  call('r', 'epoll_ctl', `$${EPOLL}`, any(1, 2), fd, 'E'),
  call('r', 'sendfile', slots(...OPENED, PIPE_OUT, SOCKET, CLOSED), slots(...OPENED, CLOSED), 0, any(1, 100)),
  call('r', 'copy_file_range', fd, 0, fd, 0, any(1, 100), 0),
  call('z', 'getsockname', slots(...OPENED, PIPE_IN, EVENTS, NOTHING, CLOSED), '@', '@'),
];

/** Each sequence begins with a descriptor of every kind that has a name. */
export const BEGINNING: readonly Call[] = [
  ['r', 'mkdirat', HERE, '"d', 0o777],
  ['r', 'symlinkat', '"a', HERE, '"link'],
  [0, 'openat', HERE, '"a', O.RDWR | O.CREAT, 0o666],
  ['r', 'pwrite64', '$0', '@', 20, 0],
  [1, 'openat', HERE, '"d', 0],
  [2, 'openat', HERE, '"given', 0],
  [3, 'openat', HERE, '"a', O.PATH],
  [4, 'openat', HERE, '"conf', O.PATH],
  [5, 'openat', HERE, '"link', O.PATH | O.NOFOLLOW],
];

export function sequencesOf(count: number, seed: number): Promise<Call[][]> {
  const one = fc.oneof(
    OPENING,
    { arbitrary: fc.oneof(...ON_NAMES), weight: 2 },
    { arbitrary: fc.oneof(...ON_DESCRIPTORS), weight: 3 },
  );
  return fc.sample(fc.array(one, { minLength: 80, maxLength: 80 }), { seed, numRuns: count, unbiased: true });
}

export const lineOf = ([how, name, ...args]: Call): string => [how, CALL_NUMBERS.get(name), ...args].join(' ');
