import { LOOPBACK } from './calls.ts';
import type { Packet } from './packet.ts';

export type Receiver = (from: number, packet: Packet) => void;

export const isWildcard = (address: string): boolean => address === '0.0.0.0' || address === '::' || address === '';

/** In the place of an address: every IPv4 address of the host. The plain wildcard also takes `::1`. */
export const ANY_IPV4 = 'any IPv4';

/** Where a packet to this address really goes: Linux takes a wildcard for loopback, and unwraps IPv4 in IPv6. */
export function destinationOf(address: string): string {
  if (isWildcard(address)) return address === '::' ? '::1' : LOOPBACK;
  return address.replace(/^::ffff:/i, '');
}

const covers = (name: string, address: string): boolean =>
  name === address || name === '' || (name === ANY_IPV4 && address !== '::1');

interface Taker {
  /** '' for a wildcard. */
  readonly name: string;
  readonly receiver: Receiver;
  readonly isShared: boolean;
}

/** The ports of one protocol on one host. A port is shared by those who took it for different addresses. */
export class Ports {
  private readonly taken = new Map<number, Taker[]>();

  clear(): void {
    this.taken.clear();
  }

  get numbers(): number[] {
    return [...this.taken.keys()];
  }

  /** Each as an address and a port, where `*` stands for every address. */
  addressesOf(port: number): string[] {
    return this.taken.get(port)!.map(({ name }) => `${name === '' || name === ANY_IPV4 ? '*' : name}:${port}`);
  }

  has(port: number): boolean {
    return this.taken.has(port);
  }

  find(address: string, port: number): Receiver | undefined {
    // As on Linux, the latest of those who share an address gets its datagrams.
    const takers = this.taken.get(port) ?? [];
    return (takers.findLast(({ name }) => name === address) ?? takers.findLast(({ name }) => covers(name, address)))
      ?.receiver;
  }

  /** Returns what gives the port back, or null when it is taken. */
  take(address: string, port: number, receiver: Receiver, isShared = false): (() => void) | null {
    const name = isWildcard(address) ? '' : address;
    const takers = this.taken.get(port) ?? [];
    const rivals = takers.filter((each) => covers(name, each.name) || covers(each.name, name));
    if (rivals.some((each) => !isShared || !each.isShared)) return null;
    const taker = { name, receiver, isShared };
    this.taken.set(port, [...takers, taker]);
    return () => {
      const others = this.taken.get(port)?.filter((each) => each !== taker) ?? [];
      if (others.length > 0) this.taken.set(port, others);
      else this.taken.delete(port);
    };
  }
}
