/** Making, naming and connecting sockets. */

import type { Address } from '../../kernel/calls.ts';
import { isLoopback } from '../../kernel/packet.ts';
import { fail, ints, unsupported } from '../abi.ts';
import { constantName } from '../constant-names.ts';
import { makeSpecialFile } from '../files/opening.ts';
import { find, findExisting } from '../files/paths.ts';
import { AF, ANYWHERE } from '../net/addresses.ts';
import { UdpSocket } from '../net/datagrams.ts';
import { NetlinkSocket } from '../net/interfaces.ts';
import { getOption, setOption } from '../net/options.ts';
import { SOCK, Socket } from '../net/socket.ts';
import { TcpSocket } from '../net/tcp.ts';
import { UnixSocket } from '../net/unix.ts';
import { struct, u16 } from '../struct.ts';
import { commandOf } from '../tasks/process-end.ts';
import type { SyscallResult } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { whenReady } from './transfer.ts';

const [IPPROTO_TCP, IPPROTO_UDP, IPPROTO_MPTCP] = [6, 17, 262];
const [SHUT_RD, SHUT_WR, SHUT_RDWR] = [0, 1, 2];
const SOCK_TYPE_MASK = 0xf;
const SOCKADDR = struct({ sa_family: u16 });

export function socketOf({ descriptors }: Caller, fd: number): Socket {
  const file = descriptors.get(fd);
  return file instanceof Socket ? file : fail('ENOTSOCK');
}

const namesFile = ({ address, path }: Address): boolean => address === '' && path !== undefined;

/** The address of another socket. */
export function destination(caller: Caller, socket: Socket, at: number, length: number): Address {
  const to = socket.decode(caller.memory.read(at, length));
  return namesFile(to) ? { ...to, address: `${findExisting(caller, to.path!).entry.status.ino}` } : to;
}

function newSocket({ host, process }: Caller, family: number, typeAndFlags: number, protocol: number): Socket {
  const type = typeAndFlags & SOCK_TYPE_MASK;
  if (family === AF.UNIX && (type === SOCK.STREAM || type === SOCK.DGRAM || type === SOCK.SEQPACKET))
    return new UnixSocket(host, type, { pid: process.pid, ...process.credentials.owner });
  if (family === AF.NETLINK && protocol === 0) return new NetlinkSocket(host.nextId(), host.surroundings.machine);
  if (family === AF.NETLINK) unsupported(`a socket for ${constantName('NETLINK_', protocol)}`, 'EPROTONOSUPPORT');
  if (family !== AF.INET && family !== AF.INET6)
    unsupported(`a socket of the family ${constantName('AF_', family)}`, 'EAFNOSUPPORT');
  if (type === SOCK.STREAM && (protocol === 0 || protocol === IPPROTO_TCP))
    return new TcpSocket(process.job, host, family);
  if (type === SOCK.DGRAM && (protocol === 0 || protocol === IPPROTO_UDP))
    return new UdpSocket(process.job, host.nextId(), family);
  return unsupported(
    protocol === IPPROTO_MPTCP
      ? 'Multipath TCP'
      : `a socket of the type ${constantName('SOCK_', type)} and the protocol ${constantName('IPPROTO_', protocol)}`,
    'EPROTONOSUPPORT',
  );
}

function socketpair(caller: Caller, family: number, type: number, protocol: number, at: number): number {
  const [one, other] = [newSocket(caller, family, type, protocol), newSocket(caller, family, type, protocol)];
  if (!(one instanceof UnixSocket && other instanceof UnixSocket)) fail('EOPNOTSUPP');
  one.pairWith(other);
  return caller.memory.write(at, ints(caller.descriptors.add(one, type), caller.descriptors.add(other, type)));
}

function bind(caller: Caller, fd: number, at: number, length: number): SyscallResult {
  const socket = socketOf(caller, fd);
  const asked = socket.decode(caller.memory.read(at, length));
  const bindAs = (address: string): number => {
    socket.bind({ ...asked, address });
    return 0;
  };
  if (!namesFile(asked)) return bindAs(asked.address);
  const { path, entry } = find(caller, asked.path!, false);
  return entry === null
    ? makeSpecialFile(caller, path, 'socket', 0o777, (ino) => bindAs(`${ino}`))
    : fail('EADDRINUSE');
}

function connect(caller: Caller, fd: number, at: number, length: number): SyscallResult {
  const socket = socketOf(caller, fd);
  const disconnects = socket instanceof UdpSocket && caller.memory.get(SOCKADDR, at).sa_family === AF.UNSPEC;
  caller.process.hasConnected ||= socket instanceof TcpSocket;
  if (!disconnects) return socket.connect(destination(caller, socket, at, length));
  socket.disconnect();
  return 0;
}

function listen(caller: Caller, fd: number): number {
  socketOf(caller, fd).listen();
  caller.process.hasListened = true;
  caller.process.job.launch.onListen?.(commandOf(caller.process));
  return 0;
}

function accept4(caller: Caller, fd: number, at: number, lengthAt: number, flags: number): SyscallResult {
  const listener = socketOf(caller, fd);
  if (listener.type === SOCK.DGRAM) fail('EOPNOTSUPP');
  return whenReady(caller, listener, listener.isBlocking, listener.readTimeoutNs, () => {
    if (caller.descriptors.isFull) fail('EMFILE');
    const socket = (listener.backlog ?? fail('EINVAL')).shift();
    if (socket === undefined) return undefined;
    const { process, thread } = caller;
    process.hasAccepted = true;
    process.intake.takes(thread);
    if (socket instanceof TcpSocket && !isLoopback(socket.remote?.address ?? '')) process.job.launch.onServed?.();
    caller.memory.writeSized(at, lengthAt, socket.encode(socket.remote ?? ANYWHERE));
    return caller.descriptors.add(socket, flags);
  });
}

function shutdown(caller: Caller, fd: number, how: number): number {
  if (how < 0 || how > SHUT_RDWR) fail('EINVAL');
  socketOf(caller, fd).shutDown(how !== SHUT_WR, how !== SHUT_RD);
  return 0;
}

function nameOf(caller: Caller, fd: number, end: 'local' | 'remote', at: number, lengthAt: number): number {
  const socket = socketOf(caller, fd);
  return caller.memory.writeSized(at, lengthAt, socket.encode(socket[end] ?? fail('ENOTCONN')));
}

function getsockopt(caller: Caller, fd: number, level: number, optname: number, at: number, lengthAt: number): number {
  const value = getOption(socketOf(caller, fd), level, optname);
  return caller.memory.writeSized(at, lengthAt, value.subarray(0, caller.memory.int(lengthAt)));
}

export const SOCKET_CALLS: Calls = {
  socket: [
    'ixi',
    (caller, family, type, protocol) => caller.descriptors.add(newSocket(caller, family, type, protocol), type),
  ],
  socketpair: ['ixip', socketpair],
  bind: ['fai', bind],
  connect: ['fai', connect],
  listen: ['fi', listen],
  accept: ['fpp', accept4],
  accept4: ['fppx', accept4],
  shutdown: ['fi', shutdown],
  getsockname: ['fpp', (caller, fd, at, lengthAt) => nameOf(caller, fd, 'local', at, lengthAt)],
  getpeername: ['fpp', (caller, fd, at, lengthAt) => nameOf(caller, fd, 'remote', at, lengthAt)],
  getsockopt: ['fiipp', getsockopt],
  setsockopt: [
    'fiibi',
    (caller, fd, level, optname, at, length) =>
      setOption(socketOf(caller, fd), level, optname, caller.memory.read(at, length)),
  ],
};
