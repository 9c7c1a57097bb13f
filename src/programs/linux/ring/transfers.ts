/** The operations that move data, and those that make connections. */

import { fail, unsupported } from '../abi.ts';
import { MESSAGE_CALLS, MSG, MSGHDR } from '../calls/messages.ts';
import { SOCKET_CALLS } from '../calls/sockets.ts';
import { read, submittedWrite } from '../calls/transfer.ts';
import { flagNames } from '../constant-names.ts';
import { FLAG, POLL, SeekableFile } from '../files/open-file.ts';
import { TcpSocket } from '../net/tcp.ts';
import { lengthOf, type Range } from '../tracing/memory.ts';
import { type SyscallResult, then } from '../waiting.ts';
import { CQE_BUFFER_SHIFT, CQE_F, IOSQE, SETUP } from './layout.ts';
import {
  handle,
  installed,
  type Operation,
  type Operations,
  repeatedly,
  type Work,
  whenPossible,
  withDescriptor,
} from './operation.ts';
import type { Request } from './request.ts';
import type { Ring } from './ring.ts';

const RWF_NOWAIT = 8;
/** These are in the field `ioprio`. */
const RECVSEND_POLL_FIRST = 1;
const RECV_MULTISHOT = 2;
const ACCEPT_MULTISHOT = 1;
const IOPRIO_CLASS_SHIFT = 13;
const IOPRIO_CLASS_IDLE = 3;
const SOCKADDR_BYTES_MAX = 128;

type Buffers = 'plain' | 'vector' | 'registered';

function rangesOf({ sqe, memory }: Request, ring: Ring, buffers: Buffers): Range[] {
  if (buffers === 'vector') return memory.ranges(sqe.addr, sqe.len);
  if (buffers === 'registered') {
    const [address, length] = ring.buffers[sqe.buf_index] ?? fail('EFAULT');
    if (sqe.addr < address || sqe.addr + sqe.len > address + length) fail('EFAULT');
  }
  return [[sqe.addr, sqe.len]];
}

/** Reads into the request's own ranges, or into a provided buffer, which is used up only if there is data. */
function fill(request: Request, ring: Ring, own: Range[], reading: (ranges: Range[]) => SyscallResult): SyscallResult {
  const { sqe, memory } = request;
  if (!(sqe.flags & IOSQE.BUFFER_SELECT)) return reading(own);
  const group = ring.bufferGroups.get(sqe.buf_index) ?? fail('ENOBUFS');
  const { addr, len, bid } = group.peek(memory) ?? fail('ENOBUFS');
  return then(reading([[addr, Math.min(lengthOf(own) || len, len)]]), (count) => {
    if (count <= 0) return count;
    group.consume();
    request.cqeFlags |= CQE_F.BUFFER | (bid << CQE_BUFFER_SHIFT);
    return count;
  });
}

function transfer(direction: 'read' | 'write', buffers: Buffers): Operation {
  const reads = direction === 'read';
  function prepare(request: Request, ring: Ring): Work {
    const { sqe, caller } = request;
    if (sqe.ioprio >> IOPRIO_CLASS_SHIFT > IOPRIO_CLASS_IDLE) fail('EINVAL');
    const ranges = rangesOf(request, ring, buffers);
    const length = lengthOf(ranges);
    request.isFailure = (result) => result < length;
    const move = (fd: number): SyscallResult => {
      const offset = request.file instanceof SeekableFile ? sqe.off : -1;
      if (reads) return fill(request, ring, ranges, (chosen) => read(caller, fd, chosen, offset));
      return submittedWrite(caller, fd, ranges, offset, sqe.op_flags);
    };
    const attempt = (): SyscallResult => withDescriptor(request, false, move);
    return () => {
      if (ring.setup & SETUP.IOPOLL && !(request.file!.flags & FLAG.O_DIRECT)) fail('EOPNOTSUPP');
      return sqe.op_flags & RWF_NOWAIT ? attempt() : whenPossible(request, reads ? POLL.IN : POLL.OUT, attempt);
    };
  }
  const dataKind = reads ? 'o' : 'b';
  return {
    fields: ['fd', 'addr', 'len', 'off'],
    kinds: `f${buffers === 'vector' ? 'p' : dataKind}nn`,
    target: 'file',
    selectsBuffers: reads && buffers !== 'registered',
    allowsIopoll: true,
    prepare,
  };
}

function checkVariant({ sqe, name }: Request, simulated: number): void {
  const others = sqe.ioprio & ~simulated;
  const prefix = name === 'IORING_OP_ACCEPT' ? 'IORING_ACCEPT_' : 'IORING_RECV';
  if (others !== 0) unsupported(`${name} with ${flagNames(prefix, others)}`, 'EINVAL');
}

/** Unlike a blocking call, a request ends after a part of its bytes, unless it has MSG_WAITALL. */
function onSocket(request: Request, events: number, length: number, call: (fd: number) => SyscallResult): Work {
  const flags = request.sqe.op_flags;
  if (flags & MSG.WAITALL) request.isFailure = (result) => result < length;
  if (flags & (MSG.WAITALL | MSG.DONTWAIT)) return () => withDescriptor(request, true, call);
  return () => whenPossible(request, events, () => withDescriptor(request, false, call));
}

function send(request: Request): Work {
  const { addr, len, op_flags, off, file_index } = request.sqe;
  const addressLength = off === 0 ? 0 : file_index & 0xffff;
  checkVariant(request, RECVSEND_POLL_FIRST);
  copyAddress(request, off, addressLength);
  return onSocket(request, POLL.OUT, len, (fd) =>
    handle(MESSAGE_CALLS['sendto']!, request, fd, addr, len, op_flags | MSG.NOSIGNAL, off, addressLength),
  );
}

function notingMore(request: Request, receiving: SyscallResult): SyscallResult {
  return then(receiving, (count) => {
    const { file } = request;
    if (count > 0 && file instanceof TcpSocket && file.poll() & POLL.IN) request.cqeFlags |= CQE_F.SOCK_NONEMPTY;
    return count;
  });
}

function recv(request: Request, ring: Ring): Work {
  const { addr, len, op_flags, ioprio, flags } = request.sqe;
  checkVariant(request, RECVSEND_POLL_FIRST | RECV_MULTISHOT);
  if (flags & IOSQE.BUFFER_SELECT && op_flags & MSG.WAITALL)
    unsupported('IORING_OP_RECV with IOSQE_BUFFER_SELECT and MSG_WAITALL', 'EINVAL');
  const call = (fd: number): SyscallResult =>
    fill(request, ring, [[addr, len]], ([range]) =>
      notingMore(request, handle(MESSAGE_CALLS['recvfrom']!, request, fd, ...range!, op_flags)),
    );
  if (!(ioprio & RECV_MULTISHOT)) return onSocket(request, POLL.IN, len, call);
  if (!(flags & IOSQE.BUFFER_SELECT) || len !== 0) fail('EINVAL');
  const attempt = repeatedly(request, ring, 1, () => withDescriptor(request, false, call));
  return () => whenPossible(request, POLL.IN, attempt);
}

function copyAddress({ memory }: Request, address: number, length: number): void {
  if (length > SOCKADDR_BYTES_MAX) fail('EINVAL');
  memory.copy(() => memory.read(address, length));
}

/** Copies a `msghdr` and its list of buffers, and returns their length. */
function copyHeader(request: Request): number {
  const { memory, sqe } = request;
  checkVariant(request, RECVSEND_POLL_FIRST);
  const { msg_iov, msg_iovlen } = memory.copy(() => memory.get(MSGHDR, sqe.addr));
  return lengthOf(memory.copy(() => memory.ranges(msg_iov, msg_iovlen)));
}

function sendmsg(request: Request): Work {
  const { addr, op_flags } = request.sqe;
  const { msg_name, msg_namelen } = request.memory.get(MSGHDR, addr);
  if (msg_name !== 0) copyAddress(request, msg_name, msg_namelen);
  return onSocket(request, POLL.OUT, copyHeader(request), (fd) =>
    handle(MESSAGE_CALLS['sendmsg']!, request, fd, addr, op_flags | MSG.NOSIGNAL),
  );
}

function recvmsg(request: Request): Work {
  const { addr, op_flags } = request.sqe;
  return onSocket(request, POLL.IN, copyHeader(request), (fd) =>
    notingMore(request, handle(MESSAGE_CALLS['recvmsg']!, request, fd, addr, op_flags)),
  );
}

function accept(request: Request, ring: Ring): Work {
  const { addr, off, op_flags, ioprio } = request.sqe;
  checkVariant(request, ACCEPT_MULTISHOT);
  const call = (fd: number): SyscallResult => handle(SOCKET_CALLS['accept4']!, request, fd, addr, off, op_flags);
  const once = (): SyscallResult => installed(request, ring, withDescriptor(request, false, call));
  return () => whenPossible(request, POLL.IN, ioprio & ACCEPT_MULTISHOT ? repeatedly(request, ring, 0, once) : once);
}

function connect(request: Request): Work {
  const { addr, off } = request.sqe;
  copyAddress(request, addr, off);
  return () => withDescriptor(request, true, (fd) => handle(SOCKET_CALLS['connect']!, request, fd, addr, off));
}

// biome-ignore format: a table
export const TRANSFERS: Operations = {
  IORING_OP_READ: transfer('read', 'plain'),
  IORING_OP_READV: transfer('read', 'vector'),
  IORING_OP_READ_FIXED: transfer('read', 'registered'),
  IORING_OP_WRITE: transfer('write', 'plain'),
  IORING_OP_WRITEV: transfer('write', 'vector'),
  IORING_OP_WRITE_FIXED: transfer('write', 'registered'),
  IORING_OP_SEND: { fields: ['fd', 'addr', 'len', 'op_flags'], kinds: 'fbnx', target: 'file', prepare: send },
  IORING_OP_RECV: { fields: ['fd', 'addr', 'len', 'op_flags'], kinds: 'fonx', target: 'file', prepare: recv, selectsBuffers: true },
  IORING_OP_SENDMSG: { fields: ['fd', 'addr', 'op_flags'], kinds: 'fpx', target: 'file', prepare: sendmsg },
  IORING_OP_RECVMSG: { fields: ['fd', 'addr', 'op_flags'], kinds: 'fpx', target: 'file', prepare: recvmsg },
  IORING_OP_ACCEPT: { fields: ['fd', 'addr', 'off', 'op_flags'], kinds: 'fppx', target: 'file', prepare: accept },
  IORING_OP_CONNECT: { fields: ['fd', 'addr', 'off'], kinds: 'fai', target: 'file', prepare: connect },
};
