/** The three kinds of advisory locks, all on the locks of the shared kernel. */
import type { LockMode } from '../../kernel/calls.ts';
import { fail, ints, longs, readLong } from '../abi.ts';
import { DiskFile } from '../files/disk-file.ts';
import { type OpenFile, SeekableFile, WOULD_BLOCK } from '../files/open-file.ts';
import type { Outcome } from '../waiting.ts';
import type { Caller } from './call.ts';

const [F_GETLK, F_SETLK, F_SETLKW] = [5, 6, 7];
/** F_OFD_GETLK and its two fellows have numbers that are higher by this. */
const OF_OPEN_FILE = 31;
export const LOCK_COMMANDS: readonly number[] = [F_GETLK, F_SETLK, F_SETLKW].flatMap((each) => [
  each,
  each + OF_OPEN_FILE,
]);
const MODES: readonly LockMode[] = ['read', 'write', 'unlock'];
const FLOCK_MODES: Readonly<Record<number, LockMode>> = { 1: 'read', 2: 'write', 8: 'unlock' };
const LOCK_NB = 4;
/** The locks of `flock` never meet those of `fcntl`, so they take a range that no file has. */
const WHOLE_FILE = [-2, -1] as const;

/** Above the handles of files on the disk. */
const FIRST_HOLDER = 2 ** 40;
const holders = new WeakMap<OpenFile, number>();

/** The number under which an open file holds its locks. The shared kernel ends those of its own files itself. */
function holderOf({ host }: Caller, file: OpenFile): number {
  if (file instanceof DiskFile) return file.handle;
  if (holders.has(file)) return holders.get(file)!;
  const holder = FIRST_HOLDER + host.nextId();
  holders.set(file, holder);
  file.changes.listeners.add({
    wake() {
      if (!file.isClosed) return;
      host.surroundings.files.locks.release(holder);
      host.unlocked.notify();
    },
  });
  return holder;
}

/** `holder` is the number of an open file, or the negated pid of a process. */
function take(
  { host }: Caller,
  file: OpenFile,
  holder: number,
  mode: LockMode,
  range: readonly [number, number],
  waits: boolean,
): Outcome {
  const retry = (): number | undefined => {
    if (host.surroundings.files.locks.set(file.identity, file, holder, mode, ...range) !== undefined) return undefined;
    host.unlocked.notify();
    return 0;
  };
  return retry() ?? (waits ? { on: [host.unlocked], retry, signals: 'restart' } : WOULD_BLOCK);
}

export function lockWhole(caller: Caller, fd: number, operation: number): Outcome {
  const file = caller.descriptors.get(fd);
  const mode = FLOCK_MODES[operation & ~LOCK_NB] ?? fail('EINVAL');
  // Linux gives up the old lock before it asks for the new one.
  take(caller, file, holderOf(caller, file), 'unlock', WHOLE_FILE, false);
  return take(caller, file, holderOf(caller, file), mode, WHOLE_FILE, !(operation & LOCK_NB));
}

export function lockRange(caller: Caller, file: OpenFile, asked: number, at: number): Outcome {
  const { memory, process, host } = caller;
  const position = file instanceof SeekableFile ? file.position : 0;
  const [command, holder] =
    asked > OF_OPEN_FILE ? [asked - OF_OPEN_FILE, holderOf(caller, file)] : [asked, -process.pid];
  const bytes = memory.read(at, 24);
  const mode = MODES[bytes.readInt16LE(0)] ?? fail('EINVAL');
  const start = readLong(bytes, 8) + ([0, position, file.status().size][bytes.readInt16LE(2)] ?? fail('EINVAL'));
  const end = start + (readLong(bytes, 16) || Infinity);
  const range = [Math.min(start, end), Math.max(start, end)] as const;
  if (range[0] < 0) fail('EINVAL');
  if (command !== F_GETLK) {
    if (mode === 'read' ? !file.isReadable : mode === 'write' && !file.isWritable) fail('EBADF');
    return take(caller, file, holder, mode, range, command === F_SETLKW);
  }
  const [lock] = host.surroundings.files.locks.inWay(file.identity, holder, mode, ...range);
  if (lock === undefined) return memory.write(at, Buffer.of(MODES.indexOf('unlock'), 0));
  const length = lock.until === Infinity ? 0 : lock.until - lock.from;
  return memory.write(
    at,
    Buffer.concat([longs(Number(lock.isExclusive), lock.from, length), ints(lock.fd < 0 ? -lock.fd : -1)]),
  );
}
