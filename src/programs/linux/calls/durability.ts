/** The calls that size files and make them durable. */

import { fail, unsupported } from '../abi.ts';
import { flagNames } from '../constant-names.ts';
import { DiskFile } from '../files/disk-file.ts';
import { LineFile } from '../files/line-file.ts';
import { isKernelPath } from '../files/made-up.ts';
import { mountOf } from '../files/mounts.ts';
import { FLAG, SeekableFile } from '../files/open-file.ts';
import { changeAt, checkNotRunning } from '../files/opening.ts';
import { findExisting } from '../files/paths.ts';
import { onDisk } from '../files/plain-files.ts';
import { type SyscallResult, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { checkFileSize } from './limits.ts';
import { seekable } from './transfer.ts';

const [FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE] = [1, 2, 0x10];
const [SYNC_FILE_RANGE_WAIT_BEFORE, SYNC_FILE_RANGE_WRITE, SYNC_FILE_RANGE_WAIT_AFTER] = [1, 2, 4];
const [POSIX_FADV_WILLNEED, POSIX_FADV_DONTNEED, POSIX_FADV_NOREUSE] = [3, 4, 5];

/** Acts on a file for which the program has no descriptor. */
function briefly({ process }: Caller, handle: number, action: (file: DiskFile) => SyscallResult): SyscallResult {
  const file = new DiskFile(process.job.storage, handle).hold();
  return then(action(file), (result) => {
    file.release();
    return result;
  });
}

export function fsync(caller: Caller, fd: number, isDataOnly: boolean): SyscallResult {
  const { storage } = caller.process.job;
  const file = caller.descriptors.get(fd);
  if (file instanceof DiskFile) return file.sync({ isDataOnly });
  if (file instanceof LineFile) return 0;
  if (!(file instanceof SeekableFile) || file.status().kind === 'device') fail('EINVAL');
  // A real folder moves to the disk when a name is made in it, which may have happened since it was opened.
  if (!storage.files.knows(file.name)) return 0;
  return briefly(caller, storage.now(['open', file.name, FLAG.O_RDONLY]) as number, (moved) => moved.sync());
}

function sync({ host }: Caller): number {
  host.mapped.collectAll();
  host.surroundings.machine.disk.syncAll();
  return 0;
}

function syncfs(caller: Caller, fd: number): number {
  const { journal } = caller.process.job.storage.files;
  const file = caller.descriptors.get(fd);
  const { name } = file;
  // Devices, pipes, sockets, /proc and /dev/shm are file systems of their own, which have nothing to sync.
  if (!['file', 'folder'].includes(file.status().kind) || isKernelPath(name)) return 0;
  if (mountOf(name, journal.ownDisks).type === 'tmpfs') return 0;
  if (journal.ownDisks.length === 0) return sync(caller);
  caller.host.mapped.collectAll();
  journal.finishDisk(journal.diskAt(name));
  return 0;
}

function ftruncate(caller: Caller, fd: number, size: number): SyscallResult {
  if (size < 0) fail('EINVAL');
  const file = caller.descriptors.get(fd);
  // Some releases of Go's SDK for assertions fall silent if this fails.
  if (file instanceof LineFile) return 0;
  if (!(file instanceof DiskFile) || !file.isWritable) fail('EINVAL');
  if (size > file.status().size) checkFileSize(caller, size);
  return file.truncate(size);
}

function truncate(caller: Caller, pathAt: number, size: number): SyscallResult {
  if (size < 0) fail('EINVAL');
  const { path, entry } = findExisting(caller, caller.memory.text(pathAt));
  checkNotRunning(caller, entry.status);
  if (entry.status.kind === 'file' && size > entry.status.size) checkFileSize(caller, size);
  return changeAt(caller, ['open', path, FLAG.O_RDWR], (handle) =>
    briefly(caller, handle, (file) => file.truncate(size)),
  );
}

function fallocate(caller: Caller, fd: number, mode: number, offset: number, length: number): SyscallResult {
  const file = caller.descriptors.get(fd);
  const punches = (mode & FALLOC_FL_PUNCH_HOLE) !== 0;
  if (offset < 0 || length <= 0) fail('EINVAL');
  if (punches && mode !== (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE)) fail('EOPNOTSUPP');
  if (!file.isWritable) fail('EBADF');
  if (!(file instanceof DiskFile)) fail(file.status().kind === 'pipe' ? 'ESPIPE' : 'ENODEV');
  if (mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE))
    unsupported(`fallocate with ${flagNames('FALLOC_FL_', mode)}`, 'EOPNOTSUPP');
  const clears = punches || (mode & FALLOC_FL_ZERO_RANGE) !== 0;
  const grows = !(mode & FALLOC_FL_KEEP_SIZE);
  if (grows && offset + length > file.status().size) checkFileSize(caller, offset + length);
  return file.allocate(offset, length, { clears, reserves: !punches, grows });
}

/** It commits no metadata and does not flush the device, so by itself it makes nothing durable. */
function sync_file_range({ descriptors }: Caller, fd: number, offset: number, length: number, flags: number): number {
  const file = descriptors.get(fd);
  const writesAndWaits = SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER;
  if (offset < 0 || length < 0 || flags & ~(writesAndWaits | SYNC_FILE_RANGE_WAIT_BEFORE)) fail('EINVAL');
  if (seekable(file).status().kind === 'device') fail('ESPIPE');
  if ((flags & writesAndWaits) === writesAndWaits)
    onDisk(file)?.writeToDevice(offset, length === 0 ? Infinity : offset + length);
  return 0;
}

function fadvise64({ descriptors }: Caller, fd: number, _offset: number, length: number, advice: number): number {
  const file = descriptors.get(fd);
  if (file.status().kind === 'pipe') fail('ESPIPE');
  if (length < 0 || advice < 0 || advice > POSIX_FADV_NOREUSE) fail('EINVAL');
  if (advice === POSIX_FADV_DONTNEED) onDisk(file)?.dropCleanPages();
  return 0;
}

export const DURABILITY_CALLS: Calls = {
  fsync: ['f', (caller, fd) => fsync(caller, fd, false)],
  fdatasync: ['f', (caller, fd) => fsync(caller, fd, true)],
  sync: ['', sync],
  syncfs: ['f', syncfs],
  ftruncate: ['fn', ftruncate],
  truncate: ['sn', truncate],
  fallocate: ['fxnn', fallocate],
  sync_file_range: ['fnnx', sync_file_range],
  fadvise64: ['fnni', fadvise64],
  readahead: ['fnn', (caller, fd, offset, length) => fadvise64(caller, fd, offset, length, POSIX_FADV_WILLNEED)],
};
