import type { Message } from '../../../sim/api.ts';
import { mixString } from '../../../sim/mix.ts';
import { digestOf } from './digest.ts';

/** Something that one service can ask of another. Requests and answers are never changed once they are sent. */
export interface Method<Request, Answer> {
  /** `service.verb`; it is the `kind` of its requests. */
  readonly name: string;
  readonly key: number;
  /** Never set: it carries the types. */
  readonly signature?: (request: Request) => Answer;
}

export function method<Request, Answer>(name: string): Method<Request, Answer> {
  return { name, key: mixString(0, name) | 0 };
}

/**
 * `hello` tells a caller which process listens, `refused` that none does, `closed` that the sender has ended. The numbers
 * stay clear of those of protocols that share a host with a service.
 */
export const TAG = { request: 200, answer: 201, failure: 202, hello: 203, refused: 204, closed: 205 } as const;

/** A process of a host: the incarnation of its service, or a negative number for an operator's command. 0: not known. */
export type Life = number;

export interface Address {
  readonly from: Life;
  readonly to: Life;
  /** Counts the calls of one process to one host. */
  readonly call: number;
  /** The caller waits for no call below this one. */
  readonly floor: number;
}

/** A round figure: bulk data is not sent, its services wait for as long as it would take. */
const PACKET_BYTES = 256;

export class Packet implements Message {
  readonly kind: string;
  readonly tag: number;
  readonly id0: number;
  readonly id1: number;
  readonly digest: number;
  readonly sizeBytes = PACKET_BYTES;
  readonly address: Address;
  readonly about: Method<never, unknown>;
  readonly body: unknown;

  constructor(type: keyof typeof TAG, about: Method<never, unknown>, address: Address, body: unknown) {
    this.kind = type === 'request' ? about.name : type;
    this.tag = TAG[type];
    this.id0 = type === 'request' ? address.from : address.to;
    this.id1 = address.call;
    this.digest = digestOf(about.key ^ address.call, body);
    this.address = address;
    this.about = about;
    this.body = body;
  }

  reply(type: keyof typeof TAG, from: Life, body?: unknown): Packet {
    return new Packet(type, this.about, { from, to: this.address.from, call: this.address.call, floor: 0 }, body);
  }
}
