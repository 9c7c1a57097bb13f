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

/** The ports of one protocol on one host. A port is shared by those who took it for different addresses. */
export class Ports {
  private readonly taken = new Map<number, Map<string, Receiver>>();

  clear(): void {
    this.taken.clear();
  }

  get numbers(): number[] {
    return [...this.taken.keys()];
  }

  has(port: number): boolean {
    return this.taken.has(port);
  }

  find(address: string, port: number): Receiver | undefined {
    const takers = this.taken.get(port);
    return takers?.get(address) ?? takers?.get('') ?? (address === '::1' ? undefined : takers?.get(ANY_IPV4));
  }

  /** Returns what gives the port back, or null when it is taken. */
  take(address: string, port: number, receiver: Receiver): (() => void) | null {
    const name = isWildcard(address) ? '' : address;
    if (name === '' ? this.has(port) : this.find(name, port) !== undefined) return null;
    const takers = this.taken.get(port) ?? new Map<string, Receiver>();
    if (name === ANY_IPV4 && [...takers.keys()].some((other) => other !== '::1')) return null;
    this.taken.set(port, takers.set(name, receiver));
    return () => void (takers.delete(name) && takers.size === 0 && this.taken.delete(port));
  }
}
