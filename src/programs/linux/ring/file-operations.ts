/** The operations that open, close, name and sync files. Most are a system call whose arguments are fields of the request. */

import { fail } from '../abi.ts';
import { ATTRIBUTE_CALLS } from '../calls/attributes.ts';
import type { Calls } from '../calls/call.ts';
import { DURABILITY_CALLS, fsync } from '../calls/durability.ts';
import { NAME_CALLS } from '../calls/names.ts';
import { READINESS_CALLS } from '../calls/readiness.ts';
import { SOCKET_CALLS } from '../calls/sockets.ts';
import { DiskFile } from '../files/disk-file.ts';
import { EVENT_BYTES } from '../files/epoll.ts';
import { FLAG } from '../files/open-file.ts';
import { IOSQE } from './layout.ts';
import { handle, installed, type Operation, type Operations, type Work, withDescriptor } from './operation.ts';
import type { Request } from './request.ts';
import { Ring } from './ring.ts';

const CALLS: Calls = { ...ATTRIBUTE_CALLS, ...DURABILITY_CALLS, ...NAME_CALLS, ...READINESS_CALLS, ...SOCKET_CALLS };
const FSYNC_DATASYNC = 1;
const EPOLL_CTL_DEL = 2;

function likeCall(name: string, fields: Operation['fields'], target?: 'file' | 'path'): Operation {
  const call = CALLS[name]!;
  const [kinds] = call;
  function prepare(request: Request): Work {
    const { sqe, memory } = request;
    const values = fields.map((field, index) => ('fix'.includes(kinds[index]!) ? sqe[field] | 0 : sqe[field]));
    for (const [index, value] of values.entries()) if (kinds[index] === 's') memory.copy(() => memory.text(value));
    if (target === 'path' && sqe.flags & IOSQE.FIXED_FILE) fail('EBADF');
    if (target !== 'file') return () => handle(call, request, ...values);
    return () => withDescriptor(request, true, (fd) => handle(call, request, fd, ...values.slice(1)));
  }
  return { fields, kinds, prepare, ...(target && { target }) };
}

/** Once Linux has begun one of these operations, it goes on with the linked requests whatever the result is. */
function keepingLinks(operation: Operation): Operation {
  function prepare(request: Request, ring: Ring): Work {
    const work = operation.prepare(request, ring);
    return () => {
      request.isFailure = () => false;
      return work();
    };
  }
  return { ...operation, prepare };
}

/** An operation that makes a descriptor, with the field that may have O_CLOEXEC. */
function opening(operation: Operation, flagsField: 'op_flags' | 'off'): Operation {
  function prepare(request: Request, ring: Ring): Work {
    if (request.sqe.file_index !== 0 && request.sqe[flagsField] & FLAG.O_CLOEXEC) fail('EINVAL');
    const work = operation.prepare(request, ring);
    return () => installed(request, ring, work());
  }
  return { ...operation, prepare };
}

function sync(request: Request): Work {
  const { off, len, op_flags } = request.sqe;
  const isDataOnly = op_flags === FSYNC_DATASYNC;
  if (op_flags & ~FSYNC_DATASYNC) fail('EINVAL');
  return () => {
    const { file, caller } = request;
    // Linux takes the sum as the last byte of the range.
    if (file instanceof DiskFile && off >= 0 && off + len > 0)
      return file.sync({ isDataOnly, range: { fromBytes: off, untilBytes: off + len + 1 } });
    return withDescriptor(request, true, (fd) => fsync(caller, fd, isDataOnly));
  };
}

function close({ sqe, caller: { descriptors } }: Request, { files }: Ring): Work {
  if (sqe.flags & IOSQE.FIXED_FILE) fail('EBADF');
  if (sqe.file_index === 0)
    return () => (descriptors.getAny(sqe.fd) instanceof Ring ? fail('EBADF') : descriptors.close(sqe.fd));
  if (sqe.fd !== 0) fail('EINVAL');
  return () => {
    const slot = sqe.file_index - 1;
    files.check(slot);
    if (files.find(slot) === undefined) fail('EBADF');
    files.put(slot, undefined);
    return 0;
  };
}

const EPOLL_CTL = likeCall('epoll_ctl', ['fd', 'len', 'off', 'addr']);

function epollCtl(request: Request, ring: Ring): Work {
  const { sqe, memory } = request;
  if (sqe.len !== EPOLL_CTL_DEL) memory.copy(() => memory.read(sqe.addr, EVENT_BYTES));
  return EPOLL_CTL.prepare(request, ring);
}

// biome-ignore format: a table
export const FILE_OPERATIONS: Operations = {
  IORING_OP_FSYNC: keepingLinks({ fields: ['fd', 'op_flags'], kinds: 'fx', target: 'file', prepare: sync }),
  IORING_OP_SYNC_FILE_RANGE: keepingLinks(likeCall('sync_file_range', ['fd', 'off', 'len', 'op_flags'], 'file')),
  IORING_OP_FALLOCATE: keepingLinks(likeCall('fallocate', ['fd', 'len', 'off', 'addr'], 'file')),
  IORING_OP_FADVISE: likeCall('fadvise64', ['fd', 'off', 'len', 'op_flags'], 'file'),
  IORING_OP_SHUTDOWN: keepingLinks(likeCall('shutdown', ['fd', 'len'], 'file')),
  IORING_OP_OPENAT: opening(likeCall('openat', ['fd', 'addr', 'op_flags', 'len'], 'path'), 'op_flags'),
  IORING_OP_SOCKET: opening(likeCall('socket', ['fd', 'off', 'len']), 'off'),
  IORING_OP_CLOSE: { fields: ['fd', 'file_index'], kinds: 'fi', prepare: close },
  IORING_OP_STATX: keepingLinks(likeCall('statx', ['fd', 'addr', 'op_flags', 'len', 'off'], 'path')),
  IORING_OP_RENAMEAT: keepingLinks(likeCall('renameat2', ['fd', 'addr', 'len', 'off', 'op_flags'], 'path')),
  IORING_OP_UNLINKAT: keepingLinks(likeCall('unlinkat', ['fd', 'addr', 'op_flags'], 'path')),
  IORING_OP_MKDIRAT: keepingLinks(likeCall('mkdirat', ['fd', 'addr', 'len'], 'path')),
  IORING_OP_SYMLINKAT: keepingLinks(likeCall('symlinkat', ['addr', 'fd', 'off'], 'path')),
  IORING_OP_LINKAT: keepingLinks(likeCall('linkat', ['fd', 'addr', 'len', 'off', 'op_flags'], 'path')),
  IORING_OP_EPOLL_CTL: { ...EPOLL_CTL, prepare: epollCtl },
};
