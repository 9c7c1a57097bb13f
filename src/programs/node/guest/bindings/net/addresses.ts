import { type Address, LOOPBACK } from '../../../../kernel/calls.ts';
import { required } from '../../library/library.ts';
import { refuse } from '../../runtime/errors.ts';
import { life } from '../../runtime/life.ts';
import { here } from '../../runtime/sites.ts';

const MAPPED = '::ffff:';

export const familyOf = (address: string): number => required('net').isIP(address);

/** The address as the host's network knows it. */
export function plain(address: string): string {
  if (address.toLowerCase().startsWith(MAPPED) && address.includes('.')) return address.slice(MAPPED.length);
  if (/^[0:]+$/.test(address)) return '::';
  return /^[0:]+1$/.test(address) ? '::1' : address;
}

/** Addresses at which no server is expected: link-local ones, which clouds use for metadata, and IPv6 beyond the host. */
export const isUnreachable = (address: string): boolean =>
  address.startsWith('169.254.') || (address.includes(':') && address !== '::1');

/** Where a packet goes. There is nothing beyond the system's hosts, and a program that needs more must be told. */
export function destinationOf(given: string, port: number): Address {
  const address = { '0.0.0.0': LOOPBACK, '::': '::1' }[plain(given)] ?? plain(given);
  const isKnown = address.startsWith('127.') || isUnreachable(address) || life.host.resolve(address) !== null;
  return isKnown ? { address, port } : beyond(address, port);
}

export function beyond(host: string, port: number, remedy?: string): never {
  const what = port === 0 ? host : `${host}:${port}`;
  return refuse(`the network beyond the system's hosts (${what})`, remedy, {
    code: 'unknown-host',
    host,
    port,
    site: here(),
  });
}

/** Fills the object that `getsockname` and `getpeername` are given. A socket of IPv6 shows IPv4 as mapped addresses. */
export function describe(into: object, { address, port }: Address, isIpv6: boolean): 0 {
  const shown = isIpv6 && !address.includes(':') ? MAPPED + address : address;
  Object.assign(into, { address: shown, family: isIpv6 ? 'IPv6' : 'IPv4', port });
  return 0;
}
