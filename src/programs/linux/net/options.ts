import { fail, ints, padded, TIMEVAL_NS, USER_ID, unsupported } from '../abi.ts';
import { constantName, type Prefix } from '../constant-names.ts';
import { AF } from './addresses.ts';
import { SOCK, type Socket } from './socket.ts';
import { UnixSocket } from './unix.ts';

const [IP, SOCKET, TCP, UDP, IPV6] = [0, 1, 6, 17, 41];
const [TCP_ESTABLISHED, TCP_CLOSE, TCP_LISTEN] = [1, 7, 10];
const TCP_INFO_BYTES = 232;
const SO_SNDBUFFORCE = 32;
const SO_RCVBUFFORCE = 33;
/** net.core.rmem_max and wmem_max. */
export const BUFFER_BYTES_MAX = 4 << 20;
/** SOCK_MIN_SNDBUF and SOCK_MIN_RCVBUF. */
const BUFFER_BYTES_MIN: Readonly<Record<string, number>> = { SO_SNDBUF: 4_608, SO_RCVBUF: 2_304 };
/** Linux rejects other values. */
// biome-ignore format: a table
const RANGES: Readonly<Record<string, readonly [min: number, max: number]>> = {
  TCP_KEEPIDLE: [1, 32_767], TCP_KEEPINTVL: [1, 32_767], TCP_KEEPCNT: [1, 127], TCP_USER_TIMEOUT: [0, Infinity],
  IP_TTL: [-1, 255], IPV6_UNICAST_HOPS: [-1, 255], IPV6_TCLASS: [-1, 255],
};
/** These read back as 0 or 1. */
// biome-ignore format: a table
const SWITCHES = new Set([
  'SO_REUSEADDR', 'SO_REUSEPORT', 'SO_KEEPALIVE', 'SO_DONTROUTE', 'SO_BROADCAST', 'SO_OOBINLINE', 'TCP_NODELAY', 'TCP_CORK',
  'TCP_QUICKACK', 'IP_RECVERR', 'IP_FREEBIND', 'IP_BIND_ADDRESS_NO_PORT', 'IP_PKTINFO', 'IPV6_V6ONLY', 'IPV6_RECVPKTINFO',
  'IPV6_RECVERR',
]);

/**
 * The options that can be set. Reuse, keep-alive, lingering, timeouts, PKTINFO and IPV6_V6ONLY take effect. The others only tune performance, or
 * ask for reports of things that never happen here, so they are merely remembered. A result names TCP_CORK and
 * TCP_DEFER_ACCEPT where they would have made a difference.
 */
// biome-ignore format: a table
const SETTABLE: readonly (readonly [level: number, number: number, name: string, usual?: Buffer])[] = [
  [SOCKET, 2, 'SO_REUSEADDR'], [SOCKET, 15, 'SO_REUSEPORT'], [SOCKET, 9, 'SO_KEEPALIVE'],
  [SOCKET, 13, 'SO_LINGER', Buffer.alloc(8)],
  [SOCKET, 20, 'SO_RCVTIMEO', Buffer.alloc(16)], [SOCKET, 21, 'SO_SNDTIMEO', Buffer.alloc(16)],
  [SOCKET, 7, 'SO_SNDBUF', ints(212_992)], [SOCKET, 8, 'SO_RCVBUF', ints(212_992)],
  [SOCKET, 5, 'SO_DONTROUTE'], [SOCKET, 6, 'SO_BROADCAST'], [SOCKET, 10, 'SO_OOBINLINE'], [SOCKET, 12, 'SO_PRIORITY'],
  [TCP, 4, 'TCP_KEEPIDLE', ints(7_200)], [TCP, 5, 'TCP_KEEPINTVL', ints(75)], [TCP, 6, 'TCP_KEEPCNT', ints(9)],
  [TCP, 18, 'TCP_USER_TIMEOUT'],
  [TCP, 1, 'TCP_NODELAY'], [TCP, 2, 'TCP_MAXSEG', ints(1_448)], [TCP, 3, 'TCP_CORK'], [TCP, 9, 'TCP_DEFER_ACCEPT'],
  [TCP, 12, 'TCP_QUICKACK', ints(1)], [TCP, 23, 'TCP_FASTOPEN'], [TCP, 25, 'TCP_NOTSENT_LOWAT'],
  [IP, 1, 'IP_TOS'], [IP, 2, 'IP_TTL', ints(64)], [IP, 10, 'IP_MTU_DISCOVER', ints(1)], [IP, 11, 'IP_RECVERR'],
  [IPV6, 26, 'IPV6_V6ONLY'], [IPV6, 16, 'IPV6_UNICAST_HOPS', ints(64)], [IPV6, 67, 'IPV6_TCLASS'],
  [IP, 15, 'IP_FREEBIND'], [IP, 24, 'IP_BIND_ADDRESS_NO_PORT'], [IP, 49, 'IP_MULTICAST_ALL', ints(1)],
  [IP, 8, 'IP_PKTINFO'], [IPV6, 49, 'IPV6_RECVPKTINFO'], [IPV6, 23, 'IPV6_MTU_DISCOVER', ints(1)], [IPV6, 25, 'IPV6_RECVERR'],
];

const protocolOf = ({ family, type }: Socket): number =>
  family !== AF.INET && family !== AF.INET6 ? 0 : type === SOCK.STREAM ? TCP : UDP;
export const stateOf = ({ backlog, remote }: Socket): number =>
  backlog ? TCP_LISTEN : remote ? TCP_ESTABLISHED : TCP_CLOSE;

const READ_ONLY: readonly (readonly [level: number, number: number, name: string, read: (socket: Socket) => Buffer])[] =
  [
    [SOCKET, 3, 'SO_TYPE', ({ type }) => ints(type)],
    [SOCKET, 4, 'SO_ERROR', (socket) => ints(socket.takeError())],
    [
      SOCKET,
      17,
      'SO_PEERCRED',
      (socket) => {
        const maker = socket instanceof UnixSocket ? socket.peer?.maker : undefined;
        return maker ? ints(maker.pid, maker.uid, maker.gid) : ints(0, USER_ID, USER_ID);
      },
    ],
    [SOCKET, 30, 'SO_ACCEPTCONN', ({ backlog }) => ints(Number(backlog !== null))],
    [SOCKET, 38, 'SO_PROTOCOL', (socket) => ints(protocolOf(socket))],
    [SOCKET, 39, 'SO_DOMAIN', ({ family }) => ints(family)],
    [SOCKET, 56, 'SO_INCOMING_NAPI_ID', () => ints(0)],
    [TCP, 11, 'TCP_INFO', (socket) => padded(TCP_INFO_BYTES, Buffer.of(stateOf(socket)))],
  ];

const PREFIXES: Readonly<Record<number, Prefix>> = {
  [IP]: 'IP_',
  [SOCKET]: 'SO_',
  [TCP]: 'TCP_',
  [UDP]: 'UDP_',
  [IPV6]: 'IPV6_',
};

export const optionName = (level: number, number: number): string =>
  level in PREFIXES ? constantName(PREFIXES[level]!, number) : `${number} of level ${constantName('IPPROTO_', level)}`;

function settable(socket: Socket, level: number, number: number): { name: string; usual: Buffer } {
  if (level !== SOCKET && socket.family === AF.UNIX) fail('EOPNOTSUPP');
  if (level === IPV6 && socket.family === AF.INET) fail('ENOPROTOOPT');
  const row = SETTABLE.find((each) => each[0] === level && each[1] === number);
  if (row === undefined) unsupported(`the socket option ${optionName(level, number)}`, 'ENOPROTOOPT');
  return { name: row[2], usual: row[3] ?? ints(0) };
}

/** The value that a program reads back after it has set `given`. */
function keptValue(name: string, given: Buffer, usual: Buffer): Buffer {
  const value = given.readInt32LE(0);
  const bytesMin = BUFFER_BYTES_MIN[name];
  // Linux doubles the size of a buffer, for its own bookkeeping.
  if (bytesMin !== undefined) return ints(Math.max(bytesMin, 2 * Math.min(value >>> 0, BUFFER_BYTES_MAX)));
  if (SWITCHES.has(name)) return ints(Number(value !== 0));
  const range = RANGES[name];
  if (range === undefined) return given.subarray(0, usual.length);
  if (value < range[0] || value > range[1]) fail('EINVAL');
  return value === -1 ? usual : ints(value);
}

export function setOption(socket: Socket, level: number, number: number, value: Buffer): 0 {
  // These need CAP_NET_ADMIN, which not even root has in a container.
  if (level === SOCKET && (number === SO_SNDBUFFORCE || number === SO_RCVBUFFORCE)) fail('EPERM');
  const { name, usual } = settable(socket, level, number);
  if (value.length < usual.length) fail('EINVAL');
  if (name === 'SO_RCVTIMEO') socket.readTimeoutNs = TIMEVAL_NS.read(value, 0) || Infinity;
  if (name === 'SO_SNDTIMEO') socket.writeTimeoutNs = TIMEVAL_NS.read(value, 0) || Infinity;
  socket.options.set(name, keptValue(name, value, usual));
  socket.applyOptions(name);
  return 0;
}

export function getOption(socket: Socket, level: number, number: number): Buffer {
  const read = READ_ONLY.find((each) => each[0] === level && each[1] === number)?.[3];
  if (read !== undefined) return read(socket);
  const { name, usual } = settable(socket, level, number);
  return socket.options.get(name) ?? usual;
}
