/** Sending and receiving on sockets, with addresses, flags and passed descriptors. */

import { NO_BYTES } from '../../kernel/packet.ts';
import { fail, ints, longBytes, unsupported } from '../abi.ts';
import { FLAG, WOULD_BLOCK } from '../files/open-file.ts';
import { AF } from '../net/addresses.ts';
import { descriptorsIn, packetInfo, passedDescriptors, rightsMessage } from '../net/control-messages.ts';
import { type Message, SOCK } from '../net/socket.ts';
import { int, long, pointer, struct } from '../struct.ts';
import { lengthOf, type Range } from '../tracing/memory.ts';
import { type SyscallResult, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { destination, socketOf } from './sockets.ts';
import { offered, takenFrom, whenReady, writeAll } from './transfer.ts';

// biome-ignore format: a table
export const MSG = {
  OOB: 1, PEEK: 2, CTRUNC: 8, TRUNC: 0x20, DONTWAIT: 0x40, WAITALL: 0x100, ERRQUEUE: 0x2000, NOSIGNAL: 0x4000,
  MORE: 0x8000, WAITFORONE: 0x1_0000, FASTOPEN: 0x2000_0000, CMSG_CLOEXEC: 0x4000_0000,
};
// biome-ignore format: a table
export const MSGHDR = struct({
  msg_name: pointer, msg_namelen: int, msg_iov: pointer, msg_iovlen: long, msg_control: pointer, msg_controllen: long,
  msg_flags: int,
});
const MMSGHDR = struct({ msg_hdr: MSGHDR, msg_len: int });
const UIO_MAXIOV = 1_024;

function sendto(
  caller: Caller,
  fd: number,
  { ranges, files }: { readonly ranges: readonly Range[] } & Pick<Message, 'files'>,
  flags: number,
  [toAt, toLength]: Range,
): SyscallResult {
  const socket = socketOf(caller, fd);
  if (flags & (MSG.OOB | MSG.FASTOPEN)) unsupported(flags & MSG.OOB ? 'MSG_OOB' : 'MSG_FASTOPEN', 'EOPNOTSUPP');
  const hasMore = (flags & MSG.MORE) !== 0;
  if (hasMore && socket.type === SOCK.DGRAM && socket.family !== AF.UNIX)
    unsupported('MSG_MORE with UDP', 'EOPNOTSUPP');
  const peer = toAt === 0 || toLength === 0 ? undefined : destination(caller, socket, toAt, toLength);
  const how = { waits: socket.isBlocking && !(flags & MSG.DONTWAIT), signals: !(flags & MSG.NOSIGNAL) };
  const bytes = offered(caller, socket, ranges, how.waits);
  return writeAll(
    caller,
    socket,
    bytes,
    (rest) => socket.send({ bytes: rest, peer, hasMore, files: rest === bytes ? files : undefined }),
    how,
  );
}

function sendmsg(caller: Caller, fd: number, at: number, flags: number): SyscallResult {
  const { memory } = caller;
  const header = memory.get(MSGHDR, at);
  const ranges = memory.ranges(header.msg_iov, header.msg_iovlen);
  const control = memory.read(header.msg_control, header.msg_controllen);
  const files = passedDescriptors(control).map((each) => caller.descriptors.getAny(each));
  return sendto(caller, fd, { ranges, files }, flags, [header.msg_name, header.msg_namelen]);
}

/** `describe` writes down where the message came from, and what came with it. */
function recvfrom(
  caller: Caller,
  fd: number,
  ranges: readonly Range[],
  flags: number,
  describe: (message: Message, sender: Uint8Array) => void,
): SyscallResult {
  const socket = socketOf(caller, fd);
  const length = lengthOf(ranges);
  const waits = socket.isBlocking && !(flags & MSG.DONTWAIT);
  const needsAll = waits && socket.type === SOCK.STREAM && (flags & (MSG.WAITALL | MSG.PEEK)) === MSG.WAITALL;
  if (flags & (MSG.OOB | MSG.ERRQUEUE)) fail(flags & MSG.OOB ? 'EINVAL' : 'EAGAIN');
  let bytes = NO_BYTES;
  const outcome = whenReady(caller, socket, waits, socket.readTimeoutNs, () => {
    for (;;) {
      const receive = (): Message | null => socket.receive(length - bytes.length, (flags & MSG.PEEK) !== 0);
      const message = takenFrom(caller, socket, receive, (taken) => taken.bytes.length);
      if (message === null) return undefined;
      bytes = bytes.length === 0 ? message.bytes : Buffer.concat([bytes, message.bytes]);
      const count = caller.memory.scatter(ranges, bytes.subarray(0, length));
      describe(message, message.peer === undefined ? NO_BYTES : socket.encode(message.peer));
      for (const file of message.files ?? []) file.release();
      if (!needsAll || count === length || message.bytes.length === 0 || message.files?.length)
        return flags & MSG.TRUNC ? bytes.length : count;
    }
  });
  if (typeof outcome === 'number') return outcome;
  return { ...outcome, onTimeout: () => bytes.length || WOULD_BLOCK, onSignal: () => bytes.length || undefined };
}

function recvmsg(caller: Caller, fd: number, at: number, flags: number): SyscallResult {
  const { memory, descriptors } = caller;
  const header = memory.get(MSGHDR, at);
  const ranges = memory.ranges(header.msg_iov, header.msg_iovlen);
  const socket = socketOf(caller, fd);
  const room = header.msg_controllen;
  return recvfrom(caller, fd, ranges, flags, ({ bytes, to, files = [] }, sender) => {
    const fitting = files.slice(0, descriptorsIn(room));
    const fds = fitting.map((file) => descriptors.add(file, flags & MSG.CMSG_CLOEXEC ? FLAG.O_CLOEXEC : 0));
    const info = to === undefined ? NO_BYTES : packetInfo(socket, to);
    const control = (fds.length > 0 ? rightsMessage(fds) : info).subarray(0, room);
    const isControlCut = fds.length < files.length || info.length > room;
    const cuts = (bytes.length > lengthOf(ranges) ? MSG.TRUNC : 0) | (isControlCut ? MSG.CTRUNC : 0);
    memory.writeSized(header.msg_name, at + MSGHDR.offsetOf.msg_namelen, sender);
    memory.write(header.msg_control, control);
    memory.write(at + MSGHDR.offsetOf.msg_controllen, longBytes(control.length));
    memory.write(at + MSGHDR.offsetOf.msg_flags, ints(cuts));
  });
}

/** Returns how many messages were transferred, or the error of the first. */
function batch(
  { memory }: Caller,
  at: number,
  count: number,
  transfer: (at: number, index: number) => SyscallResult,
): SyscallResult {
  const from = (index: number): SyscallResult => {
    const entryAt = at + index * MMSGHDR.size;
    if (index >= Math.min(count, UIO_MAXIOV)) return index;
    return then(transfer(entryAt, index), (result) => {
      if (result < 0) return index || result;
      memory.write(entryAt + MMSGHDR.offsetOf.msg_len, ints(result));
      return from(index + 1);
    });
  };
  return from(0);
}

function recvmmsg(caller: Caller, fd: number, at: number, count: number, flags: number, timeAt: number): SyscallResult {
  const later = flags & MSG.WAITFORONE || timeAt !== 0 ? flags | MSG.DONTWAIT : flags;
  return batch(caller, at, count, (entryAt, index) => recvmsg(caller, fd, entryAt, index === 0 ? flags : later));
}

export const MESSAGE_CALLS: Calls = {
  sendto: [
    'fbnxai',
    (caller, fd, at, length, flags, toAt, toLength) =>
      sendto(caller, fd, { ranges: [[at, length]] }, flags, [toAt, toLength]),
  ],
  recvfrom: [
    'fonxpp',
    (caller, fd, at, length, flags, fromAt, lengthAt) =>
      recvfrom(caller, fd, [[at, length]], flags, (_message, sender) =>
        caller.memory.writeSized(fromAt, lengthAt, sender),
      ),
  ],
  sendmsg: ['fpx', sendmsg],
  recvmsg: ['fpx', recvmsg],
  sendmmsg: [
    'fpix',
    (caller, fd, at, count, flags) => batch(caller, at, count, (entryAt) => sendmsg(caller, fd, entryAt, flags)),
  ],
  recvmmsg: ['fpixp', recvmmsg],
};
