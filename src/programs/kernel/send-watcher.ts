import type { Owner } from './owner.ts';
import type { Packet } from './packet.ts';

/** A program hands bytes to a TCP connection, or sends a datagram. */
export interface SendInProgress {
  readonly host: number;
  readonly peer: number;
  readonly owner: Owner;
  readonly bytes: number;
  /** The same object for all sends on one connection. Undefined for a datagram. */
  readonly connection: object | undefined;
  /** Nothing has been sent on its connection before. */
  readonly isFirst: boolean;
  /** Returns the test for the packets that carry these bytes, or anything that follows them on their connection. */
  packets(): (packet: Packet) => boolean;
}

/** The call succeeds in each case. A connection is reset in the place of a `lost` message, and behind its `last` one. */
export type SendFate = 'sent' | 'lost' | 'last';

/** What the run decides about single messages. Most runs have none, and so pay nothing for it. */
export interface SendWatcher {
  visit(send: SendInProgress): SendFate;
  /** Whether it has taken this packet, which it will hand to the network later. */
  holds(host: number, peer: number, packet: Packet): boolean;
}
