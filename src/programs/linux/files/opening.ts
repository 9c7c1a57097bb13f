/** Opening and changing what is at a path. A real file is first copied to the simulated disk, and never changed itself. */

import { declareOpenedFile } from '../../../plan/publishing/file-names.ts';
import type { ChangingCall, Instead } from '../../kernel/file-requests.ts';
import { PASSED } from '../../kernel/overlay.ts';
import { checked, fail, unsupported } from '../abi.ts';
import type { SyscallResult } from '../waiting.ts';
import { DiskFile } from './disk-file.ts';
import { isKernelPath, type Viewer } from './made-up.ts';
import { FLAG, type OpenFile } from './open-file.ts';
import { entryAt, type Found, type Place } from './paths.ts';
import { Pipe, PipeEnd } from './pipe.ts';
import { onDisk, ReadOnlyFile } from './plain-files.ts';
import type { Status } from './status.ts';

/** These act once, and are not kept with the open file. */
const OPENING_FLAGS = FLAG.O_CREAT | FLAG.O_EXCL | FLAG.O_TRUNC | FLAG.O_CLOEXEC | FLAG.O_NOCTTY;

/** Carries out a call of the shared kernel whose paths are resolved. */
export function changeAt(
  viewer: Viewer,
  call: ChangingCall,
  finish?: (result: number) => SyscallResult,
  instead?: Instead,
): SyscallResult {
  const { overlay, storage, container } = viewer.process.job;
  const path = call[1] as string;
  const before = entryAt(viewer, path);
  const hasSecondPath = call[0] === 'rename' || call[0] === 'link';
  if (before?.text !== undefined && container === undefined) fail('EACCES');
  if (hasSecondPath) container?.requireOneMount(path, call[2]);
  for (const changed of hasSecondPath ? [path, call[2]] : [path]) {
    if (isKernelPath(changed)) fail('EACCES');
    container?.requireWritable(changed);
  }
  const answer = overlay.answer(call);
  if (answer !== PASSED) checked(answer);
  storage.copies.update(storage.files);
  const reportAndFinish = (result: number): SyscallResult => {
    viewer.host.watches.changedName(call, before);
    return finish?.(result) ?? 0;
  };
  return storage.change(call, reportAndFinish, () => {
    // Other users may have made files while this call waited for the disk.
    storage.files.inodes.creator = viewer.process.credentials.owner;
    return instead?.();
  });
}

/** Makes the file of a Unix socket or of a named pipe, and gives `finish` its inode number. */
export function makeSpecialFile(
  viewer: Viewer,
  path: string,
  kind: 'socket' | 'device',
  mode: number,
  finish: (ino: number) => number,
): SyscallResult {
  const { job, umask } = viewer.process;
  return changeAt(viewer, ['open', path, FLAG.O_CREAT | FLAG.O_EXCL, mode & ~umask], (handle) => {
    const file = new DiskFile(job.storage, handle).hold();
    file.inode.kind = kind;
    file.release();
    return finish(file.inode.ino);
  });
}

function openNamedPipe({ host, process }: Viewer, { entry }: Found, flags: number): SyscallResult {
  const { ino } = entry.status;
  const known = host.namedPipes.get(ino);
  const pipe = known !== undefined && known.readers.size + known.writers.size > 0 ? known : new Pipe(host.nextId());
  host.namedPipes.set(ino, pipe);
  if ((flags & FLAG.O_ACCMODE) === FLAG.O_WRONLY && flags & FLAG.O_NONBLOCK && pipe.readers.size === 0) fail('ENXIO');
  const end = new PipeEnd(pipe, flags & ~OPENING_FLAGS);
  const fd = process.descriptors.add(end, flags);
  const otherSide = end.isReadable ? 'writers' : 'readers';
  const before = pipe.openings[otherSide];
  if (!end.isBlocking || pipe[otherSide].size > 0) return fd;
  const retry = (): number | undefined => (pipe.openings[otherSide] > before ? fd : undefined);
  return { on: [end.changes], retry, signals: 'restart', onSignal: () => void process.descriptors.close(fd) };
}

/** The flags of an `open` that count. Linux checks them before it looks at the path. */
export function checkedFlags(flags: number): number {
  if (flags & FLAG.O_PATH) return flags & (FLAG.O_PATH | FLAG.O_DIRECTORY | FLAG.O_NOFOLLOW | FLAG.O_CLOEXEC);
  if (flags & FLAG.O_CREAT && flags & FLAG.O_DIRECTORY) fail('EINVAL');
  if (flags & FLAG.O_TMPFILE && !(flags & FLAG.O_DIRECTORY && flags & FLAG.O_ACCMODE)) fail('EINVAL');
  return flags;
}

/** Nobody may change the executable of a running process. Containers have files of their own with the same inodes. */
export function checkNotRunning({ host, process }: Viewer, { ino }: Status): void {
  for (const { executableInode, hasEnded, job } of host.processes.values())
    if (executableInode === ino && !hasEnded && job.isAlive && job.container === process.job.container) fail('ETXTBSY');
}

/** Returns the new descriptor. */
export function openAt(viewer: Viewer, { path, entry }: Place, flags: number, mode: number): SyscallResult {
  const { descriptors, job, umask } = viewer.process;
  const add = (file: OpenFile): number => {
    file.flags = (flags & ~OPENING_FLAGS) | (flags & FLAG.O_PATH ? 0 : FLAG.O_LARGEFILE);
    const isTruncated = entry !== null && (flags & FLAG.O_TRUNC) !== 0;
    if (!(flags & FLAG.O_PATH)) viewer.host.watches.opened(file, entry?.status.kind === 'folder', isTruncated);
    return descriptors.add(file, flags);
  };
  const addHandle = (handle: number): number => {
    const file = new DiskFile(job.storage, handle);
    if (flags & FLAG.O_TRUNC) job.storage.mapped.refresh(file.inode, 0, 0);
    return add(file);
  };
  // The access mode, O_APPEND and O_SYNC are applied by `DiskFile`.
  const forKernel = FLAG.O_RDWR | (flags & (FLAG.O_CREAT | FLAG.O_TRUNC | (flags & FLAG.O_CREAT ? FLAG.O_EXCL : 0)));
  if (!(flags & (FLAG.O_WRONLY | FLAG.O_TRUNC))) job.storage.looksFor(path);
  if (path === '/dev/ptmx') unsupported('a pseudo-terminal', 'ENOENT');
  if (flags & FLAG.O_TMPFILE) unsupported('O_TMPFILE', 'EOPNOTSUPP');
  if (entry === null)
    return flags & FLAG.O_CREAT
      ? changeAt(viewer, ['open', path, forKernel, mode & ~umask], addHandle)
      : fail('ENOENT');
  const { kind } = entry.status;
  const changes = (flags & (FLAG.O_ACCMODE | FLAG.O_TRUNC)) !== 0;
  if (flags & FLAG.O_CREAT && flags & FLAG.O_EXCL) fail('EEXIST');
  if (flags & FLAG.O_DIRECTORY && kind !== 'folder') fail('ENOTDIR');
  if (flags & FLAG.O_PATH)
    return entry.isOnDisk
      ? addHandle(job.storage.files.hold(path, FLAG.O_RDWR))
      : add(new ReadOnlyFile(job.storage, path, entry));
  if (kind === 'link' || kind === 'socket') fail(kind === 'link' ? 'ELOOP' : 'ENXIO');
  if (kind === 'folder' && (changes || flags & FLAG.O_CREAT)) fail('EISDIR');
  if (kind === 'folder' && flags & FLAG.O_DIRECT) fail('EINVAL');
  if (kind === 'file' && changes) checkNotRunning(viewer, entry.status);
  const opened = entry.open?.();
  // A deleted file that is opened through /proc/PID/fd gets a position of its own.
  if (opened !== undefined && onDisk(opened)) return job.storage.change(['open', opened.name, forKernel], addHandle);
  if (opened !== undefined) return kind === 'device' ? add(opened) : descriptors.add(opened, flags & FLAG.O_CLOEXEC);
  if (kind === 'pipe') return openNamedPipe(viewer, { path, entry }, flags);
  if (entry.real !== undefined && !entry.isDerived) {
    job.tree.opened.set(path, entry.real);
    declareOpenedFile(entry.real);
  }
  if (!entry.isOnDisk && !changes) return add(new ReadOnlyFile(job.storage, path, entry));
  if (!entry.isOnDisk || flags & FLAG.O_TRUNC) return changeAt(viewer, ['open', path, forKernel], addHandle);
  return addHandle(job.storage.now(['open', path, kind === 'folder' ? FLAG.O_RDONLY : FLAG.O_RDWR]) as number);
}
