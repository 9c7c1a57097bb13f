/** Making, copying, closing and setting up descriptors. */

import { fail, ints, PAGE_BYTES, SIGNAL, unsupported } from '../abi.ts';
import { constantName, flagNames } from '../constant-names.ts';
import { EventFile } from '../files/counters.ts';
import { LineFile, TERMINAL_QUESTIONS } from '../files/line-file.ts';
import { FLAG, type OpenFile, SeekableFile } from '../files/open-file.ts';
import { Pipe, PipeEnd } from '../files/pipe.ts';
import { askInterfaces } from '../net/interfaces.ts';
import { Socket } from '../net/socket.ts';
import { roundUp } from '../struct.ts';
import { SI, send, signalOf } from '../tasks/signals.ts';
import type { Listener, SyscallResult } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { fcntlLock, flock, LOCK_COMMANDS } from './locks.ts';

const F = {
  DUPFD: 0,
  GETFD: 1,
  SETFD: 2,
  GETFL: 3,
  SETFL: 4,
  SETOWN: 8,
  DUPFD_CLOEXEC: 1030,
  SETPIPE_SZ: 1031,
  GETPIPE_SZ: 1032,
};
/** The commands that a descriptor of O_PATH takes. */
const FOR_PATHS = [F.DUPFD, F.DUPFD_CLOEXEC, F.GETFD, F.SETFD, F.GETFL];
const [FIONREAD, FIONBIO, FIONCLEX, FIOCLEX, FICLONE] = [0x541b, 0x5421, 0x5450, 0x5451, 0x4004_9409];
const TERMINAL_REQUESTS = 0x54;
const [SIOCOUTQ, FIOASYNC] = [0x5411, 0x5452];
const CHANGEABLE_FLAGS = FLAG.O_APPEND | FLAG.O_NONBLOCK | FLAG.O_DIRECT | FLAG.O_ASYNC | FLAG.O_NOATIME;
const CLOSE_RANGE_CLOEXEC = 4;
const FD_CLOEXEC = 1;
const EFD_SEMAPHORE = 1;

function setCloseOnExec({ descriptors }: Caller, fd: number, closes: boolean): number {
  if (closes) descriptors.closeOnExec.add(fd);
  else descriptors.closeOnExec.delete(fd);
  return 0;
}

function setFlags(file: OpenFile, which: number, flags: number): number {
  file.flags = (file.flags & ~which) | (flags & which);
  return 0;
}

/** The listeners that send SIGIO for files with O_ASYNC. */
const owners = new WeakMap<OpenFile, Listener>();

function setOwner({ host }: Caller, file: OpenFile, pid: number): number {
  if (pid < 0) unsupported('F_SETOWN with a process group', 'EINVAL');
  const wake = (events: number): void => {
    const owner = host.processes.get(pid);
    if (owner && events !== 0 && file.flags & FLAG.O_ASYNC) send(owner, signalOf(SIGNAL.SIGIO, SI.KERNEL));
  };
  if (owners.has(file)) file.changes.listeners.delete(owners.get(file)!);
  owners.set(file, { wake });
  file.changes.listeners.add(owners.get(file)!);
  return 0;
}

function fcntl(caller: Caller, fd: number, command: number, argument: number): SyscallResult {
  const { descriptors } = caller;
  const file = FOR_PATHS.includes(command) ? descriptors.getAny(fd) : descriptors.get(fd);
  const value = argument | 0;
  switch (command) {
    case F.DUPFD:
    case F.DUPFD_CLOEXEC:
      if (value < 0 || value >= descriptors.limit) fail('EINVAL');
      return descriptors.add(file, command === F.DUPFD ? 0 : FLAG.O_CLOEXEC, value);
    case F.GETFD:
      return Number(descriptors.closeOnExec.has(fd));
    case F.SETFD:
      return setCloseOnExec(caller, fd, (value & FD_CLOEXEC) !== 0);
    case F.GETFL:
      return file.flags;
    case F.SETFL:
      // A file that is always ready sends no SIGIO, so Linux leaves that flag alone.
      return setFlags(file, CHANGEABLE_FLAGS & ~(file instanceof SeekableFile ? FLAG.O_ASYNC : 0), value);
    case F.SETOWN:
      return setOwner(caller, file, value);
    case F.SETPIPE_SZ:
    case F.GETPIPE_SZ:
      if (!(file instanceof PipeEnd)) fail('EBADF');
      if (command === F.SETPIPE_SZ) file.pipe.capacity = roundUp(Math.max(1, value), PAGE_BYTES);
      return file.pipe.capacity;
    default:
      return LOCK_COMMANDS.includes(command)
        ? fcntlLock(caller, file, command, argument)
        : unsupported(`fcntl with ${constantName('F_', command)}`, 'EINVAL');
  }
}

function ioctl(caller: Caller, fd: number, request: number, at: number): number {
  const { descriptors, memory, host } = caller;
  const file = descriptors.get(fd);
  if (request === FIONREAD) return memory.write(at, ints(file.unreadBytes()));
  if (request === FIONBIO) return setFlags(file, FLAG.O_NONBLOCK, memory.int(at) === 0 ? 0 : FLAG.O_NONBLOCK);
  if (request === FIOASYNC) return setFlags(file, FLAG.O_ASYNC, memory.int(at) === 0 ? 0 : FLAG.O_ASYNC);
  if (request === FIOCLEX || request === FIONCLEX) return setCloseOnExec(caller, fd, request === FIOCLEX);
  if (file instanceof LineFile && TERMINAL_QUESTIONS.has(request))
    return memory.write(at, Buffer.alloc(TERMINAL_QUESTIONS.get(request)!));
  // These are Linux's own answers: ext4 cannot share blocks, and no other descriptor is a terminal.
  if (request === FICLONE) fail('EOPNOTSUPP');
  if (((request >> 8) & 0xff) === TERMINAL_REQUESTS && request !== SIOCOUTQ) fail('ENOTTY');
  const answer = file instanceof Socket ? askInterfaces(host.surroundings.machine, memory, request, at) : undefined;
  return answer ?? unsupported(`ioctl with ${constantName('', request)}`, 'ENOTTY');
}

function pipe2({ host, descriptors, memory }: Caller, at: number, flags: number): number {
  if (flags & ~(FLAG.O_CLOEXEC | FLAG.O_NONBLOCK)) unsupported(`pipe2 with ${flagNames('O_', flags)}`, 'EINVAL');
  const pipe = new Pipe(host.nextId());
  const ends = [FLAG.O_RDONLY, FLAG.O_WRONLY].map((mode) => descriptors.add(new PipeEnd(pipe, mode), flags));
  return memory.write(at, ints(...ends));
}

function close_range(caller: Caller, first: number, last: number, flags: number): number {
  if (first >>> 0 > last >>> 0) fail('EINVAL');
  for (const fd of caller.descriptors.numbers.filter((each) => each >= first >>> 0 && each <= last >>> 0)) {
    if (flags & CLOSE_RANGE_CLOEXEC) setCloseOnExec(caller, fd, true);
    else caller.descriptors.close(fd);
  }
  return 0;
}

function dup3({ descriptors }: Caller, fd: number, to: number, flags: number): number {
  const file = descriptors.getAny(fd);
  return fd === to ? fd : descriptors.put(to, file, flags);
}

export const DESCRIPTOR_CALLS: Calls = {
  close: ['f', ({ descriptors }, fd) => descriptors.close(fd)],
  close_range: ['iix', close_range],
  dup: ['f', ({ descriptors }, fd) => descriptors.add(descriptors.getAny(fd), 0)],
  dup2: ['fi', dup3],
  dup3: ['fix', (caller, fd, to, flags) => (fd === to ? fail('EINVAL') : dup3(caller, fd, to, flags))],
  fcntl: ['fip', fcntl],
  ioctl: ['fxp', ioctl],
  flock: ['fi', flock],
  pipe: ['p', pipe2],
  pipe2: ['px', pipe2],
  eventfd: ['i', ({ descriptors }, count) => descriptors.add(new EventFile(count >>> 0, false), 0)],
  eventfd2: [
    'ix',
    ({ descriptors }, count, flags) =>
      descriptors.add(new EventFile(count >>> 0, (flags & EFD_SEMAPHORE) !== 0), flags),
  ],
};
