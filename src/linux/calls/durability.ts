/** The calls that size files and make them durable. */

import { fail, unsupported } from '../abi.ts';
import { AssertionFile } from '../debugging/assertion-file.ts';
import { DiskFile } from '../files/disk-file.ts';
import { FLAG, SeekableFile } from '../files/open-file.ts';
import { changeAt } from '../files/opening.ts';
import { findExisting } from '../files/paths.ts';
import { type Outcome, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { seekable } from './transfer.ts';

const [FALLOC_FL_KEEP_SIZE, FALLOC_FL_PUNCH_HOLE, FALLOC_FL_ZERO_RANGE] = [1, 2, 0x10];

/** Acts on a file for which the program has no descriptor. */
function briefly({ process }: Caller, handle: number, action: (file: DiskFile) => Outcome): Outcome {
  const file = new DiskFile(process.job.storage, handle).hold();
  return then(action(file), (result) => {
    file.release();
    return result;
  });
}

export function fsync(caller: Caller, fd: number): Outcome {
  const { storage } = caller.process.job;
  const file = caller.descriptors.get(fd);
  if (file instanceof DiskFile) return file.sync();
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

function ftruncate({ descriptors }: Caller, fd: number, size: number): Outcome {
  const file = descriptors.get(fd);
  // Some releases of Go's SDK for assertions fall silent if this fails.
  if (file instanceof AssertionFile) return 0;
  return file instanceof DiskFile && file.isWritable && size >= 0 ? file.truncate(size) : fail('EINVAL');
}

function truncate(caller: Caller, pathAt: number, size: number): Outcome {
  if (size < 0) fail('EINVAL');
  const { path } = findExisting(caller, caller.memory.text(pathAt));
  return changeAt(caller, ['open', path, FLAG.O_RDWR], (handle) =>
    briefly(caller, handle, (file) => file.truncate(size)),
  );
}

/** The simulated disk reserves the whole size of a file, and nothing beyond it. */
function fallocate({ descriptors, host }: Caller, fd: number, mode: number, offset: number, length: number): Outcome {
  const file = seekable(descriptors.get(fd));
  if (offset < 0 || length <= 0) fail('EINVAL');
  if (!(file instanceof DiskFile) || !file.isWritable) fail('EBADF');
  const { size } = file.status();
  host.mapped.collect(file.inode, offset, length);
  const written = Math.min(size, host.surroundings.machine.disk.writtenBytes(file.name));
  const zeros = mode & (FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE) ? Math.min(length, written - offset) : 0;
  if (mode & ~(FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE | FALLOC_FL_ZERO_RANGE))
    unsupported(`fallocate with the mode ${mode}`, 'EOPNOTSUPP');
  const grow = (): Outcome =>
    mode & FALLOC_FL_KEEP_SIZE || offset + length <= size ? 0 : file.truncate(offset + length, true);
  return then(zeros > 0 ? file.store(offset, new Uint8Array(zeros), offset) : 0, grow);
}

/** These only start or advise on I/O, and promise nothing about what survives. */
function fadvise64({ descriptors }: Caller, fd: number): number {
  seekable(descriptors.get(fd));
  return 0;
}

export const DURABILITY_CALLS: Calls = {
  fsync: ['f', fsync],
  fdatasync: ['f', fsync],
  sync: ['', sync],
  syncfs: ['f', sync],
  ftruncate: ['fn', ftruncate],
  truncate: ['sn', truncate],
  fallocate: ['fxnn', fallocate],
  sync_file_range: ['fnnx', fadvise64],
  fadvise64: ['fnni', fadvise64],
  readahead: ['fnn', fadvise64],
};
