/** The three kinds of advisory locks, all on the locks of the shared kernel. */

import type { LockMode } from '../../kernel/calls.ts';
import { fail } from '../abi.ts';
import { DiskFile } from '../files/disk-file.ts';
import { type OpenFile, SeekableFile, WOULD_BLOCK } from '../files/open-file.ts';
import { int, long, struct, u16 } from '../struct.ts';
import type { SyscallResult } from '../waiting.ts';
import type { Caller } from './call.ts';

const [F_GETLK, F_SETLK, F_SETLKW] = [5, 6, 7];
const [F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW] = [36, 37, 38];
export const LOCK_COMMANDS: readonly number[] = [F_GETLK, F_SETLK, F_SETLKW, F_OFD_GETLK, F_OFD_SETLK, F_OFD_SETLKW];
const [F_RDLCK, F_WRLCK, F_UNLCK] = [0, 1, 2];
const [LOCK_SH, LOCK_EX, LOCK_NB, LOCK_UN] = [1, 2, 4, 8];
const MODES: Readonly<Record<number, LockMode>> = { [F_RDLCK]: 'read', [F_WRLCK]: 'write', [F_UNLCK]: 'unlock' };
const FLOCK_MODES: Readonly<Record<number, LockMode>> = { [LOCK_SH]: 'read', [LOCK_EX]: 'write', [LOCK_UN]: 'unlock' };
const FLOCK = struct({ l_type: u16, l_whence: u16, l_start: long, l_len: long, l_pid: int });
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
): SyscallResult {
  const retry = (): number | undefined => {
    if (host.surroundings.files.locks.set(file.identity, file, holder, mode, ...range) !== undefined) return undefined;
    host.unlocked.notify();
    return 0;
  };
  return retry() ?? (waits ? { on: [host.unlocked], retry, signals: 'restart' } : WOULD_BLOCK);
}

export function flock(caller: Caller, fd: number, operation: number): SyscallResult {
  const mode = FLOCK_MODES[operation & ~LOCK_NB] ?? fail('EINVAL');
  const file = caller.descriptors.get(fd);
  if (mode !== 'unlock' && !file.isReadable && !file.isWritable) fail('EBADF');
  // Linux gives up the old lock before it asks for the new one.
  take(caller, file, holderOf(caller, file), 'unlock', WHOLE_FILE, false);
  return take(caller, file, holderOf(caller, file), mode, WHOLE_FILE, !(operation & LOCK_NB));
}

export function fcntlLock(caller: Caller, file: OpenFile, command: number, at: number): SyscallResult {
  const { memory, process, host } = caller;
  const position = file instanceof SeekableFile ? file.position : 0;
  const holder = command >= F_OFD_GETLK ? holderOf(caller, file) : -process.pid;
  const asked = memory.get(FLOCK, at);
  const mode = MODES[asked.l_type] ?? fail('EINVAL');
  const start = asked.l_start + ([0, position, file.status().size][asked.l_whence] ?? fail('EINVAL'));
  const end = start + (asked.l_len || Infinity);
  const range = [Math.min(start, end), Math.max(start, end)] as const;
  if (range[0] < 0) fail('EINVAL');
  if (command !== F_GETLK && command !== F_OFD_GETLK) {
    if (mode === 'read' ? !file.isReadable : mode === 'write' && !file.isWritable) fail('EBADF');
    return take(caller, file, holder, mode, range, command === F_SETLKW || command === F_OFD_SETLKW);
  }
  const [lock] = host.surroundings.files.locks.inWay(file.identity, holder, mode, ...range);
  if (lock === undefined) return memory.write(at, FLOCK.encode({ l_type: F_UNLCK }).subarray(0, u16.size));
  return memory.write(
    at,
    FLOCK.encode({
      l_type: lock.isExclusive ? F_WRLCK : F_RDLCK,
      l_start: lock.from,
      l_len: lock.until === Infinity ? 0 : lock.until - lock.from,
      l_pid: lock.fd < 0 ? -lock.fd : -1,
    }),
  );
}
