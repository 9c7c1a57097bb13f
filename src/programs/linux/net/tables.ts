/** The tables of sockets in /proc/net, which `ss`, `netstat` and `lsof` read. */
import type { Address } from '../../kernel/calls.ts';
import { USER_ID } from '../abi.ts';
import type { LinuxHost } from '../host.ts';
import { AF, ANYWHERE, ip6Bytes, ipBytes } from './addresses.ts';
import { stateOf } from './options.ts';
import { SOCK, Socket } from './socket.ts';

const INET_HEADING = '  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode';
const UNIX_HEADING = 'Num       RefCount Protocol Flags    Type St Inode Path';
const [SS_UNCONNECTED, SS_CONNECTED, SO_ACCEPTCON] = [1, 3, 1 << 16];

const hex = (value: number, digits: number): string => value.toString(16).toUpperCase().padStart(digits, '0');

function socketsOf(host: LinuxHost, family: number): Socket[] {
  const files = [...host.processes.values()].flatMap(({ descriptors }) =>
    descriptors.numbers.map((fd) => descriptors.getAny(fd)),
  );
  return [...new Set(files)].filter((file) => file instanceof Socket).filter((socket) => socket.family === family);
}

function inetTable(host: LinuxHost, family: number, type: number): string {
  const nowhere = family === AF.INET ? ANYWHERE : { address: '::', port: 0 };
  const end = ({ address, port }: Address): string => {
    const ip = Buffer.from(family === AF.INET ? ipBytes(address) : ip6Bytes(address));
    return `${ip.swap32().toString('hex').toUpperCase()}:${hex(port, 4)}`;
  };
  const isListed = ({ local, remote, backlog }: Socket): boolean =>
    type === SOCK.DGRAM ? local.port !== 0 : remote !== null || backlog !== null;
  const sockets = socketsOf(host, family).filter((socket) => socket.type === type && isListed(socket));
  const rows = sockets.map((socket, index) => {
    const ends = `${end(socket.local)} ${end(socket.remote ?? nowhere)} ${hex(stateOf(socket), 2)}`;
    const queues = `00000000:${hex(socket.backlog?.length ?? socket.unreadBytes(), 8)} 00:00000000 00000000`;
    return `${`${index}`.padStart(4)}: ${ends} ${queues}  ${USER_ID}        0 ${socket.id} 1 ${hex(0, 16)} 0`;
  });
  return [INET_HEADING, ...rows].join('\n');
}

function unixTable(host: LinuxHost): string {
  const rows = socketsOf(host, AF.UNIX).map(({ backlog, remote, type, id, local }) => {
    const state = `${hex(backlog ? SO_ACCEPTCON : 0, 8)} ${hex(type, 4)} ${hex(remote ? SS_CONNECTED : SS_UNCONNECTED, 2)}`;
    return `${hex(0, 16)}: 00000002 00000000 ${state} ${id} ${local.path?.replaceAll('\0', '@') ?? ''}`.trimEnd();
  });
  return [UNIX_HEADING, ...rows].join('\n');
}

export const SOCKET_TABLES: readonly [path: string, text: (viewer: { host: LinuxHost }) => string][] = [
  ['/proc/net/tcp', ({ host }) => inetTable(host, AF.INET, SOCK.STREAM)],
  ['/proc/net/tcp6', ({ host }) => inetTable(host, AF.INET6, SOCK.STREAM)],
  ['/proc/net/udp', ({ host }) => inetTable(host, AF.INET, SOCK.DGRAM)],
  ['/proc/net/udp6', ({ host }) => inetTable(host, AF.INET6, SOCK.DGRAM)],
  ['/proc/net/unix', ({ host }) => unixTable(host)],
];
