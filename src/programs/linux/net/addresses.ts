/** Internet addresses. Hosts reach each other over IPv4, and the only IPv6 address that they have is `::1`. */

import type { Address } from '../../kernel/calls.ts';
import { fail, padded } from '../abi.ts';

export const AF = { UNSPEC: 0, UNIX: 1, INET: 2, INET6: 10, NETLINK: 16 } as const;
export const ANYWHERE: Address = { address: '0.0.0.0', port: 0 };

const IPV6 = new Map([
  ['::', Buffer.alloc(16)],
  ['::1', Buffer.alloc(16).fill(1, 15)],
]);
/** How an IPv4 address begins on an IPv6 socket. */
const MAPPED = Buffer.alloc(12).fill(0xff, 10);

export const ipBytes = (address: string): Buffer => Buffer.from(address.split('.').map(Number));
export const ip6Bytes = (address: string): Buffer => IPV6.get(address) ?? Buffer.concat([MAPPED, ipBytes(address)]);

/** A `sockaddr_in` or a `sockaddr_in6`. */
export function inetBytes({ address, port }: Address, family: number = AF.INET): Buffer {
  const head = Buffer.of(family, 0, port >> 8, port & 0xff);
  if (family === AF.INET) return padded(16, head, ipBytes(address));
  return padded(28, padded(8, head), ip6Bytes(address));
}

export function readInet(bytes: Buffer, family: number): Address {
  if (bytes.length < 16) fail('EINVAL');
  const [given, port] = [bytes.readUInt16LE(0), bytes.readUInt16BE(2)];
  if (given === AF.INET) return { address: bytes.subarray(4, 8).join('.'), port };
  if (given !== family) fail('EAFNOSUPPORT');
  const ip = bytes.length < 24 ? fail('EINVAL') : bytes.subarray(8, 24);
  if (MAPPED.equals(ip.subarray(0, 12))) return { address: ip.subarray(12).join('.'), port };
  return {
    address: [...IPV6].find(([, each]) => each.equals(ip))?.[0] ?? ip.toString('hex').replace(/.{4}\B/g, '$&:'),
    port,
  };
}
