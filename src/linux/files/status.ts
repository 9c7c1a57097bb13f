import type { FileStatus } from '../../kernel/calls.ts';
import { mixString } from '../../sim/mix.ts';
import { ints, longs, PAGE_BYTES, struct, USER_ID } from '../abi.ts';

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
const [DISK_MAJOR, DISK_MINOR] = [8, 1];
const STATX_BASIC_AND_BIRTH = 0xfff;

/** For a file that is not on the simulated disk. Its inode number comes from its name, and lies above those of the disk. */
export function madeUpStatus(kind: Status['kind'], name: string, mode: number, size = 0, timeMs = LONG_AGO_MS): Status {
  const ino = (1 + (mixString(1, name) >>> 16)) * 2 ** 32 + (mixString(0, name) >>> 0);
  const times = { atimeMs: timeMs, mtimeMs: timeMs, ctimeMs: timeMs, birthtimeMs: timeMs };
  return { kind, mode, nlink: 1, uid: USER_ID, gid: USER_ID, size, ino, ...times };
}

/** The `d_type` of a folder's entry. */
export const entryTypeOf = ({ kind }: Status): number => TYPE_BITS[kind] >> 12;

function timeOf(ms: number): Buffer {
  const seconds = Math.floor(ms / 1_000);
  return longs(seconds, Math.min(999_999_999, Math.round((ms - seconds * 1_000) * 1e6)));
}

const blocksOf = (size: number): number => Math.ceil(size / PAGE_BYTES) * (PAGE_BYTES / 512);

export function statBytes({ kind, mode, nlink, uid, gid, size, ino, atimeMs, mtimeMs, ctimeMs }: Status): Buffer {
  return struct(
    144,
    longs((DISK_MAJOR << 8) | DISK_MINOR, ino, nlink),
    ints(TYPE_BITS[kind] | mode, uid, gid, 0),
    longs(0, size, PAGE_BYTES, blocksOf(size)),
    ...[atimeMs, mtimeMs, ctimeMs].map(timeOf),
  );
}

export function statxBytes(status: Status): Buffer {
  const { kind, mode, nlink, uid, gid, size, ino } = status;
  return struct(
    256,
    ints(STATX_BASIC_AND_BIRTH, PAGE_BYTES, 0, 0, nlink, uid, gid, TYPE_BITS[kind] | mode),
    longs(ino, size, blocksOf(size), 0),
    ...[status.atimeMs, status.birthtimeMs, status.ctimeMs, status.mtimeMs].map(timeOf),
    ints(0, 0, DISK_MAJOR, DISK_MINOR),
  );
}
