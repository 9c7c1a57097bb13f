/** Sending and receiving on sockets, with addresses, flags and passed descriptors. */
import { NO_BYTES } from '../../kernel/packet.ts';
import { fail, ints, longs, readLong, roundUp, struct, unsupported } from '../abi.ts';
import { FLAG, type OpenFile, WOULD_BLOCK } from '../files/open-file.ts';
import { type Message, SOCKET_TYPE } from '../net/socket.ts';
import { lengthOf, type Range } from '../tracing/memory.ts';
import { type Outcome, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { destination, socketOf } from './sockets.ts';
import { whenReady, writeAll } from './transfer.ts';

// biome-ignore format: a table
const MSG = {
  OOB: 1, PEEK: 2, CTRUNC: 8, TRUNC: 0x20, DONTWAIT: 0x40, WAITALL: 0x100, ERRQUEUE: 0x2000, NOSIGNAL: 0x4000,
  WAITFORONE: 0x1_0000, FASTOPEN: 0x2000_0000, CMSG_CLOEXEC: 0x4000_0000,
};
/** Offsets in `struct mmsghdr`, which begins with a `struct msghdr`. */
const AT = {
  name: 0,
  nameLength: 8,
  ranges: 16,
  rangeCount: 24,
  control: 32,
  controlLength: 40,
  flags: 48,
  result: 56,
};
const BATCH_ENTRY_BYTES = 64;
const CONTROL_HEADER_BYTES = 16;
/** SOL_SOCKET and SCM_RIGHTS. */
const RIGHTS = ints(1, 1);

function send(caller: Caller, fd: number, { bytes, files }: Message, flags: number, [toAt, toLength]: Range): Outcome {
  const socket = socketOf(caller, fd);
  if (flags & (MSG.OOB | MSG.FASTOPEN)) unsupported(flags & MSG.OOB ? 'MSG_OOB' : 'MSG_FASTOPEN', 'EOPNOTSUPP');
  const peer = toAt === 0 || toLength === 0 ? undefined : destination(caller, socket, toAt, toLength);
  const how = { waits: socket.isBlocking && !(flags & MSG.DONTWAIT), signals: !(flags & MSG.NOSIGNAL) };
  return writeAll(
    caller,
    socket,
    bytes,
    (rest) => socket.send({ bytes: rest, peer, files: rest === bytes ? files : undefined }),
    how,
  );
}

function passedFiles({ descriptors }: Caller, control: Buffer): OpenFile[] {
  const files: OpenFile[] = [];
  for (let at = 0; at + CONTROL_HEADER_BYTES <= control.length; ) {
    const length = readLong(control, at);
    if (length < CONTROL_HEADER_BYTES || at + length > control.length) fail('EINVAL');
    if (!RIGHTS.equals(control.subarray(at + 8, at + 16)))
      unsupported('a control message other than SCM_RIGHTS', 'EINVAL');
    for (let offset = CONTROL_HEADER_BYTES; offset + 4 <= length; offset += 4)
      files.push(descriptors.get(control.readInt32LE(at + offset)));
    at += roundUp(length, 8);
  }
  return files;
}

function sendMessage(caller: Caller, fd: number, at: number, flags: number): Outcome {
  const { memory } = caller;
  const header = memory.read(at, AT.flags);
  const bytes = memory.gather(memory.ranges(readLong(header, AT.ranges), readLong(header, AT.rangeCount)));
  const files = passedFiles(caller, memory.read(readLong(header, AT.control), readLong(header, AT.controlLength)));
  return send(caller, fd, { bytes, files }, flags, [readLong(header, AT.name), header.readInt32LE(AT.nameLength)]);
}

/** `describe` writes down where the message came from, and what came with it. */
function receive(
  caller: Caller,
  fd: number,
  ranges: readonly Range[],
  flags: number,
  describe: (message: Message, sender: Uint8Array) => void,
): Outcome {
  const socket = socketOf(caller, fd);
  const length = lengthOf(ranges);
  const waits = socket.isBlocking && !(flags & MSG.DONTWAIT);
  const needsAll = waits && socket.type === SOCKET_TYPE.stream && (flags & (MSG.WAITALL | MSG.PEEK)) === MSG.WAITALL;
  if (flags & (MSG.OOB | MSG.ERRQUEUE)) fail(flags & MSG.OOB ? 'EINVAL' : 'EAGAIN');
  let bytes = NO_BYTES;
  const outcome = whenReady(caller, socket, waits, socket.readTimeoutNs, () => {
    for (;;) {
      const message = socket.receive(length - bytes.length, (flags & MSG.PEEK) !== 0);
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

function receiveMessage(caller: Caller, fd: number, at: number, flags: number): Outcome {
  const { memory, descriptors } = caller;
  const header = memory.read(at, AT.flags);
  const ranges = memory.ranges(readLong(header, AT.ranges), readLong(header, AT.rangeCount));
  const room = readLong(header, AT.controlLength);
  return receive(caller, fd, ranges, flags, ({ bytes, files = [] }, sender) => {
    const fitting = files.slice(0, Math.max(0, Math.floor((room - CONTROL_HEADER_BYTES) / 4)));
    const fds = fitting.map((file) => descriptors.add(file, flags & MSG.CMSG_CLOEXEC ? FLAG.O_CLOEXEC : 0));
    const length = CONTROL_HEADER_BYTES + 4 * fds.length;
    const control =
      fds.length === 0 ? NO_BYTES : struct(Math.min(room, roundUp(length, 8)), longs(length), RIGHTS, ints(...fds));
    const cuts = (bytes.length > lengthOf(ranges) ? MSG.TRUNC : 0) | (fds.length < files.length ? MSG.CTRUNC : 0);
    memory.writeSized(readLong(header, AT.name), at + AT.nameLength, sender);
    memory.write(readLong(header, AT.control), control);
    memory.write(at + AT.controlLength, Buffer.concat([longs(control.length), ints(cuts)]));
  });
}

/** Returns how many messages were transferred, or the error of the first. */
function batch(
  { memory }: Caller,
  at: number,
  count: number,
  transfer: (at: number, index: number) => Outcome,
): Outcome {
  const from = (index: number): Outcome => {
    const entryAt = at + index * BATCH_ENTRY_BYTES;
    if (index >= Math.min(count, 1_024)) return index;
    return then(transfer(entryAt, index), (result) => {
      if (result < 0) return index || result;
      memory.write(entryAt + AT.result, ints(result));
      return from(index + 1);
    });
  };
  return from(0);
}

function receiveBatch(caller: Caller, fd: number, at: number, count: number, flags: number, timeAt: number): Outcome {
  const later = flags & MSG.WAITFORONE || timeAt !== 0 ? flags | MSG.DONTWAIT : flags;
  return batch(caller, at, count, (entryAt, index) => receiveMessage(caller, fd, entryAt, index === 0 ? flags : later));
}

export const MESSAGE_CALLS: Calls = {
  sendto: [
    'fbnxai',
    (caller, fd, at, length, flags, toAt, toLength) =>
      send(caller, fd, { bytes: caller.memory.read(at, length) }, flags, [toAt, toLength]),
  ],
  recvfrom: [
    'fonxpp',
    (caller, fd, at, length, flags, fromAt, lengthAt) =>
      receive(caller, fd, [[at, length]], flags, (_message, sender) =>
        caller.memory.writeSized(fromAt, lengthAt, sender),
      ),
  ],
  sendmsg: ['fpx', sendMessage],
  recvmsg: ['fpx', receiveMessage],
  sendmmsg: [
    'fpix',
    (caller, fd, at, count, flags) => batch(caller, at, count, (entryAt) => sendMessage(caller, fd, entryAt, flags)),
  ],
  recvmmsg: ['fpixp', receiveBatch],
};
