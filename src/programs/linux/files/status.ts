import { mixString } from '../../../sim/mix.ts';
import type { FileStatus } from '../../kernel/calls.ts';
import { PAGE_BYTES, TIMESPEC, USER_ID } from '../abi.ts';
import { int, long, struct, type ValueOf } from '../struct.ts';
import type { Mount } from './mounts.ts';

const TYPE_BITS = {
  none: 0,
  pipe: 0o010000,
  device: 0o020000,
  folder: 0o040000,
  file: 0o100000,
  link: 0o120000,
  socket: 0o140000,
} as const;

export interface Status extends Omit<FileStatus, 'kind'> {
  readonly kind: keyof typeof TYPE_BITS;
}

/** The time of whatever has none in the simulation: 2020-01-01. */
const LONG_AGO_MS = 1_577_836_800_000;
const [STATX_BASIC_STATS, STATX_BTIME] = [0x7ff, 0x800];
// biome-ignore format: a table
const STAT = struct({
  st_dev: long, st_ino: long, st_nlink: long, st_mode: int, st_uid: int, st_gid: int, st_rdev: long, st_size: long,
  st_blksize: long, st_blocks: long, st_atim: TIMESPEC, st_mtim: TIMESPEC, st_ctim: TIMESPEC,
}, 144);
// biome-ignore format: a table
const STATX = struct({
  stx_mask: int, stx_blksize: int, stx_attributes: long, stx_nlink: int, stx_uid: int, stx_gid: int, stx_mode: int,
  stx_ino: long, stx_size: long, stx_blocks: long, stx_attributes_mask: long,
  stx_atime: TIMESPEC, stx_btime: TIMESPEC, stx_ctime: TIMESPEC, stx_mtime: TIMESPEC,
  stx_rdev_major: int, stx_rdev_minor: int, stx_dev_major: int, stx_dev_minor: int,
}, 256);

/** For a file that is not on the simulated disk. Its inode number comes from its name, and lies above those of the disk. */
export function madeUpStatus(kind: Status['kind'], name: string, mode: number, size = 0, timeMs = LONG_AGO_MS): Status {
  const ino = (1 + (mixString(1, name) >>> 16)) * 2 ** 32 + (mixString(0, name) >>> 0);
  const times = { atimeMs: timeMs, mtimeMs: timeMs, ctimeMs: timeMs, birthtimeMs: timeMs };
  return { kind, mode, nlink: 1, uid: USER_ID, gid: USER_ID, size, ino, ...times };
}

/** The only special files that programs can make on the disk are named pipes. */
export const withPipes = (status: Status): Status => (status.kind === 'device' ? { ...status, kind: 'pipe' } : status);

/** The `d_type` of a folder's entry. */
export const entryTypeOf = ({ kind }: Status): number => TYPE_BITS[kind] >> 12;

function timeOf(ms: number): ValueOf<typeof TIMESPEC> {
  const seconds = Math.floor(ms / 1_000);
  return { tv_sec: seconds, tv_nsec: Math.min(999_999_999, Math.round((ms - seconds * 1_000) * 1e6)) };
}

const blocksOf = ({ size, allocatedBytes = size }: Status): number =>
  Math.ceil(allocatedBytes / PAGE_BYTES) * (PAGE_BYTES / 512);

export function statBytes(status: Status, { major, minor }: Mount): Buffer {
  const { kind, mode, nlink, uid, gid, size, ino, atimeMs, mtimeMs, ctimeMs } = status;
  return STAT.encode({
    st_dev: (major << 8) | minor,
    st_ino: ino,
    st_nlink: nlink,
    st_mode: TYPE_BITS[kind] | mode,
    st_uid: uid,
    st_gid: gid,
    st_size: size,
    st_blksize: PAGE_BYTES,
    st_blocks: blocksOf(status),
    st_atim: timeOf(atimeMs),
    st_mtim: timeOf(mtimeMs),
    st_ctim: timeOf(ctimeMs),
  });
}

export function statxBytes(status: Status, { major, minor }: Mount): Buffer {
  const { kind, mode, nlink, uid, gid, size, ino } = status;
  return STATX.encode({
    stx_mask: STATX_BASIC_STATS | STATX_BTIME,
    stx_blksize: PAGE_BYTES,
    stx_nlink: nlink,
    stx_uid: uid,
    stx_gid: gid,
    stx_mode: TYPE_BITS[kind] | mode,
    stx_ino: ino,
    stx_size: size,
    stx_blocks: blocksOf(status),
    stx_atime: timeOf(status.atimeMs),
    stx_btime: timeOf(status.birthtimeMs),
    stx_ctime: timeOf(status.ctimeMs),
    stx_mtime: timeOf(status.mtimeMs),
    stx_dev_major: major,
    stx_dev_minor: minor,
  });
}
