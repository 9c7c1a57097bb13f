/** Reading and writing through any descriptor. */

import { scopeOfWrite } from '../../kernel/file-requests.ts';
import { ERRNO, fail, longBytes, SIGNAL, unsupported } from '../abi.ts';
import { flagNames } from '../constant-names.ts';
import { DiskFile } from '../files/disk-file.ts';
import { Epoll } from '../files/epoll.ts';
import { FLAG, type OpenFile, SeekableFile, WOULD_BLOCK } from '../files/open-file.ts';
import { PipeEnd } from '../files/pipe.ts';
import { Socket } from '../net/socket.ts';
import { TcpSocket } from '../net/tcp.ts';
import { UnixSocket } from '../net/unix.ts';
import { SI, send, signalOf } from '../tasks/signals.ts';
import { lengthOf, type Range } from '../tracing/memory.ts';
import { type SyscallResult, then, type Wait } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { tryRestOfCopy, withinFileSize } from './limits.ts';

/** What these write has been printed before. */
const COPIES_TEXT = /\/(tee|cat|cp|tail|head|grep)$/;
const COPY_BYTES = 1 << 20;
const REUSED_BYTES_MIN = 64 << 10;
const REUSED_BYTES_MAX = 4 << 20;
const [RWF_HIPRI, RWF_DSYNC, RWF_SYNC, RWF_NOWAIT] = [1, 2, 4, 8];
const [SEEK_SET, SEEK_CUR, SEEK_END, SEEK_DATA, SEEK_HOLE] = [0, 1, 2, 3, 4];

/** Tries something now and, if it `waits`, whenever the file changes. `attempt` returns undefined if it must wait. */
export function whenReady(
  { host }: Caller,
  file: OpenFile,
  waits: boolean,
  timeoutNs: number,
  attempt: () => SyscallResult | undefined,
): SyscallResult {
  const first = attempt();
  if (first !== undefined || !waits) return first ?? WOULD_BLOCK;
  const signals: Wait['signals'] = timeoutNs === Infinity ? 'restart' : 'interrupt';
  return {
    on: [file.changes],
    retry: attempt,
    deadlineNs: host.clock.nowNs + timeoutNs,
    onTimeout: () => WOULD_BLOCK,
    signals,
  };
}

/** A blocking write to a pipe or a socket goes on until all bytes are taken. */
export function writeAll(
  caller: Caller,
  file: OpenFile,
  bytes: Uint8Array,
  put: (rest: Uint8Array) => number,
  { waits = file.isBlocking, signals = true } = {},
): SyscallResult {
  const { process, thread } = caller;
  let done = 0;
  const outcome = whenReady(caller, file, waits, file.writeTimeoutNs, () => {
    const count = put(done === 0 ? bytes : bytes.subarray(done));
    if (count === WOULD_BLOCK) return undefined;
    if (count === -ERRNO.EPIPE && signals) send(process, signalOf(SIGNAL.SIGPIPE, SI.USER, process.pid), thread);
    if (count < 0) return done || count;
    done += count;
    return waits && done < bytes.length && file.status().kind !== 'none' ? undefined : done;
  });
  return typeof outcome === 'number'
    ? outcome
    : { ...outcome, onTimeout: () => done || WOULD_BLOCK, onSignal: () => done || undefined };
}

/**
 * The bytes of a write. A server may offer its whole backlog to a full socket again and again, so only what fits is read.
 * One more byte tells the socket that it is full.
 */
export function offered({ memory }: Caller, file: OpenFile, ranges: readonly Range[], waits: boolean): Buffer {
  return memory.gather(ranges, waits ? Infinity : file.room() + 1);
}

export const seekable = (file: OpenFile): SeekableFile => (file instanceof SeekableFile ? file : fail('ESPIPE'));
const checkedOffset = (offset: number): number => (offset < 0 ? fail('EINVAL') : offset);

function readable({ descriptors }: Caller, fd: number): OpenFile {
  const file = descriptors.get(fd);
  return file.isReadable ? file : fail('EBADF');
}

/** It has no effect on any file that can be read or written at all. */
const isEmptyVector = (file: OpenFile, ranges: readonly Range[]): boolean =>
  ranges.length === 0 && !(file instanceof Epoll);

function checkBuffers(file: OpenFile, ranges: readonly Range[]): void {
  if (!(file instanceof DiskFile)) return;
  for (const [at, length] of ranges) if (length > 0) file.checkAlignment(at, length);
}

function deliver({ host, memory }: Caller, file: OpenFile, ranges: readonly Range[], bytes: Uint8Array): number {
  const count = memory.scatter(ranges, bytes);
  // A store may read a gigabyte at each start, and fresh memory for each piece would keep the collector busy.
  if (file instanceof DiskFile && count >= REUSED_BYTES_MIN && count <= REUSED_BYTES_MAX)
    host.surroundings.world.spareBuffers.give(bytes);
  return count;
}

/** Reads, and notes whether that is new input. With a single byte through a local channel, a process only wakes itself. */
export function takenFrom<Taken>(
  { process: { intake }, thread }: Caller,
  file: OpenFile,
  take: () => Taken | null,
  sizeOf: (taken: Taken) => number,
): Taken | null {
  const isError = file instanceof TcpSocket && intake.meetsError(file.local.port, thread);
  const taken = take();
  const least = file instanceof PipeEnd || file instanceof UnixSocket ? 2 : file instanceof Socket ? 1 : Infinity;
  if (!isError && taken !== null && sizeOf(taken) >= least) intake.takes(thread);
  return taken;
}

/** An offset of -1 is the file's own position. */
export function read(caller: Caller, fd: number, ranges: readonly Range[], offset = -1): SyscallResult {
  if (offset !== -1) seekable(caller.descriptors.get(fd));
  const file = readable(caller, fd);
  if (isEmptyVector(file, ranges)) return 0;
  const length = lengthOf(ranges);
  checkBuffers(file, ranges);
  if (offset !== -1) return deliver(caller, file, ranges, seekable(file).readAt(checkedOffset(offset), length));
  return whenReady(caller, file, file.isBlocking, file.readTimeoutNs, () => {
    const bytes = takenFrom(
      caller,
      file,
      () => file.read(length),
      (taken) => taken.length,
    );
    return bytes === null ? undefined : deliver(caller, file, ranges, bytes);
  });
}

/** An offset of -1 is the file's own position. */
export function writeToFile(caller: Caller, file: SeekableFile, bytes: Uint8Array, offset = -1): SyscallResult {
  const allowed = withinFileSize(caller, file, bytes, offset === -1 ? offset : checkedOffset(offset));
  return offset === -1 ? file.write(allowed) : file.writeAt(offset, allowed);
}

function write(caller: Caller, fd: number, bytes: Uint8Array, offset = -1): SyscallResult {
  const file = caller.descriptors.get(fd);
  if (offset !== -1) seekable(file);
  if (!file.isWritable) fail('EBADF');
  if (fd <= 2 && (file instanceof DiskFile || file instanceof PipeEnd) && file === caller.descriptors.find(2))
    caller.process.job.launch.onRedirected?.(bytes);
  else if (file instanceof DiskFile && !COPIES_TEXT.test(caller.process.executable))
    caller.process.job.launch.onFileWritten?.(file.inode, bytes);
  return file instanceof SeekableFile
    ? writeToFile(caller, file, bytes, offset)
    : writeAll(caller, file, bytes, (rest) => file.write(rest) as number);
}

function pwritev2(caller: Caller, fd: number, at: number, count: number, offset: number, flags = 0): SyscallResult {
  return writeWithFlags(caller, fd, caller.memory.ranges(at, count), offset, flags);
}

function writeWithFlags(
  caller: Caller,
  fd: number,
  ranges: readonly Range[],
  offset: number,
  flags: number,
): SyscallResult {
  const file = caller.descriptors.get(fd);
  if (flags & ~(RWF_DSYNC | RWF_SYNC)) unsupported(`a write with ${flagNames('RWF_', flags)}`, 'EOPNOTSUPP');
  if (file.isWritable) checkBuffers(file, ranges);
  if (file.isWritable && isEmptyVector(file, ranges) && offset === -1) return 0;
  const bytes = offered(caller, file, ranges, file.isBlocking);
  if (flags === 0 || !(file instanceof DiskFile)) return write(caller, fd, bytes, offset);
  const from = file.offsetOfWrite(offset === -1 ? file.position : offset);
  return then(write(caller, fd, bytes, offset), (count) =>
    then(file.sync(scopeOfWrite(flags & RWF_SYNC ? FLAG.O_SYNC : FLAG.O_DSYNC, from, count)), () => count),
  );
}

/** A write of AIO or io_uring. With RWF_NOWAIT, ext4 takes only a direct write that does not make the file longer. */
export function submittedWrite(
  caller: Caller,
  fd: number,
  ranges: readonly Range[],
  offset: number,
  flags: number,
): SyscallResult {
  const file = caller.descriptors.get(fd);
  if (flags & RWF_NOWAIT && file instanceof DiskFile && file.isWritable) {
    if (!(file.flags & FLAG.O_DIRECT)) unsupported('a write with RWF_NOWAIT and without O_DIRECT', 'EOPNOTSUPP');
    const end = file.offsetOfWrite(offset === -1 ? file.position : offset) + lengthOf(ranges);
    if (end > file.status().size) fail('EAGAIN');
  }
  return writeWithFlags(caller, fd, ranges, offset, flags & ~(RWF_HIPRI | RWF_NOWAIT));
}

/** A copy to a later place in the same file makes that file longer, and Linux then goes on with the new bytes. */
function readForCopy(source: SeekableFile, sink: OpenFile, offset: number, length: number): Uint8Array {
  const first = source.readAt(offset, length);
  const distance = sink.identity === source.identity && sink instanceof DiskFile ? sink.position - offset : 0;
  if (distance <= 0 || first.length === 0) return first;
  const bytes = new Uint8Array(length);
  bytes.set(first);
  for (let at = Math.max(first.length, distance); at < length; at++) bytes[at] = bytes[at - distance]!;
  return bytes;
}

/** Copies from a file. Each pointer is to an offset that takes the place of the file's position, or null. */
function copy(
  caller: Caller,
  from: number,
  fromAt: number,
  to: number,
  toAt: number,
  length: number,
  triesRest = false,
): SyscallResult {
  const { memory } = caller;
  const source = readable(caller, from);
  const sink = caller.descriptors.get(to);
  if (!sink.isWritable) fail('EBADF');
  if (sink.flags & FLAG.O_APPEND && sink.status().kind !== 'pipe') fail('EINVAL');
  if (!(source instanceof SeekableFile) || source.status().kind === 'folder' || length < 0) fail('EINVAL');
  const offset = fromAt === 0 ? source.position : checkedOffset(memory.long(fromAt));
  const target = toAt === 0 ? -1 : checkedOffset(memory.long(toAt));
  const bytes = readForCopy(source, sink, offset, Math.min(length, COPY_BYTES));
  return then(write(caller, to, bytes, target), (count) => {
    if (count <= 0) return count;
    if (triesRest) tryRestOfCopy(caller, sink, undefined, count, bytes.length);
    // If both ends share one position, the write has moved it already.
    if (fromAt === 0) source.position = offset + count;
    memory.writeIfAsked(fromAt, longBytes(offset + count));
    memory.writeIfAsked(toAt, longBytes(target + count));
    return count;
  });
}

function copy_file_range(
  caller: Caller,
  from: number,
  fromAt: number,
  to: number,
  toAt: number,
  length: number,
  flags: number,
): SyscallResult {
  const [source, sink] = [caller.descriptors.get(from), caller.descriptors.get(to)];
  if (flags !== 0) fail('EINVAL');
  const kinds = [source.status().kind, sink.status().kind];
  if (kinds.some((kind) => kind !== 'file')) fail(kinds.includes('folder') ? 'EISDIR' : 'EINVAL');
  if (!source.isReadable || !sink.isWritable || sink.flags & FLAG.O_APPEND) fail('EBADF');
  const offsetOf = (file: OpenFile, at: number): number =>
    at === 0 ? seekable(file).position : caller.memory.long(at);
  const count = Math.min(length, source.status().size - offsetOf(source, fromAt));
  const overlaps = Math.abs(offsetOf(source, fromAt) - offsetOf(sink, toAt)) < count;
  if (source.identity === sink.identity && overlaps) fail('EINVAL');
  return copy(caller, from, fromAt, to, toAt, count > 0 ? count : length);
}

function lseek({ descriptors }: Caller, fd: number, offset: number, whence: number): number {
  const opened = descriptors.get(fd);
  const { kind, size } = opened.status();
  if (whence < SEEK_SET || whence > SEEK_HOLE) fail('EINVAL');
  // Devices and event files ignore a seek.
  if (kind === 'device' || kind === 'none') return 0;
  const file = seekable(opened);
  // A file system may report a file as having no holes.
  if ((whence === SEEK_DATA || whence === SEEK_HOLE) && offset >= size) fail('ENXIO');
  const positions = {
    [SEEK_SET]: offset,
    [SEEK_CUR]: file.position + offset,
    [SEEK_END]: size + offset,
    [SEEK_DATA]: offset,
    [SEEK_HOLE]: size,
  };
  const position = positions[whence]!;
  file.position = Number.isSafeInteger(position) ? checkedOffset(position) : fail('EINVAL');
  return position;
}

export const TRANSFER_CALLS: Calls = {
  read: ['fon', (caller, fd, at, length) => read(caller, fd, [[at, length]])],
  pread64: ['fonn', (caller, fd, at, length, offset) => read(caller, fd, [[at, length]], checkedOffset(offset))],
  readv: ['fpi', (caller, fd, at, count) => read(caller, fd, caller.memory.ranges(at, count))],
  preadv: [
    'fpin',
    (caller, fd, at, count, offset) => read(caller, fd, caller.memory.ranges(at, count), checkedOffset(offset)),
  ],
  preadv2: ['fpin', (caller, fd, at, count, offset) => read(caller, fd, caller.memory.ranges(at, count), offset)],
  write: ['fbn', (caller, fd, at, length) => writeWithFlags(caller, fd, [[at, length]], -1, 0)],
  pwrite64: [
    'fbnn',
    (caller, fd, at, length, offset) => writeWithFlags(caller, fd, [[at, length]], checkedOffset(offset), 0),
  ],
  writev: ['fpi', (caller, fd, at, count) => pwritev2(caller, fd, at, count, -1)],
  pwritev: ['fpin', (caller, fd, at, count, offset) => pwritev2(caller, fd, at, count, checkedOffset(offset))],
  pwritev2: ['fpinnx', (caller, fd, at, count, offset, _high, flags) => pwritev2(caller, fd, at, count, offset, flags)],
  sendfile: ['ffpn', (caller, to, from, fromAt, length) => copy(caller, from, fromAt, to, 0, length, true)],
  copy_file_range: ['fpfpnx', copy_file_range],
  lseek: ['fni', lseek],
};
