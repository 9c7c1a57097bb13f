/** The packets of the Java Debug Wire Protocol, and the data in them. All ids have eight bytes. */
import type { Wire } from '../gdb/packets.ts';

const HANDSHAKE = 'JDWP-Handshake';
const HEADER_BYTES = 11;
const PACKET_BYTES_MAX = 1 << 24;
const REPLY_FLAG = 0x80;
/** The one command that a JVM sends: a set of events. */
const EVENTS = [64, 100];

// biome-ignore format: a table
export const ERROR = {
  invalidThread: 10, invalidObject: 20, invalidClass: 21, invalidMethod: 23, invalidLocation: 24, invalidField: 25,
  invalidFrame: 30, invalidSlot: 35, notImplemented: 99, absent: 101, illegalArgument: 103, internal: 113,
  invalidLength: 504, nativeMethod: 511,
} as const;

/** The answer to a command is an error. */
export class Refusal extends Error {
  readonly code: number;

  /** `reason` is for the user, because a debugger shows only the code. */
  constructor(code: keyof typeof ERROR, reason = '') {
    super(reason);
    this.code = ERROR[code];
  }
}

export function refuse(code: keyof typeof ERROR, reason?: string): never {
  throw new Refusal(code, reason);
}

export type Data = Buffer | readonly Data[];

export const byte = (value: number): Buffer => Buffer.of(value);
export const int = (value: number): Buffer => Buffer.from(Int32Array.of(value).buffer).reverse();
export const id = (value: number): Buffer => Buffer.from(BigInt64Array.of(BigInt(value)).buffer).reverse();
export const text = (value: string): Data => [int(Buffer.byteLength(value)), Buffer.from(value)];
export const list = <Item>(items: readonly Item[], each: (item: Item) => Data): Data => [
  int(items.length),
  items.map((item) => each(item)),
];
export const joined = (data: Data): Buffer => (Buffer.isBuffer(data) ? data : Buffer.concat(data.map(joined)));

export class Command {
  readonly number: number;
  /** The numbers of its set and of itself, as in `11.6`. */
  readonly name: string;
  private readonly bytes: Buffer;
  private at = HEADER_BYTES;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    this.number = bytes.readInt32BE(4);
    this.name = `${bytes[9]}.${bytes[10]}`;
  }

  byte(): number {
    return this.take(1).readUInt8();
  }

  int(): number {
    return this.take(4).readInt32BE();
  }

  id(): number {
    return Number(this.take(8).readBigInt64BE());
  }

  text(): string {
    return this.take(this.int()).toString();
  }

  list<Item>(each: () => Item): Item[] {
    const length = this.int();
    return length < 0 || length > this.bytes.length ? refuse('illegalArgument') : Array.from({ length }, () => each());
  }

  private take(length: number): Buffer {
    if (length < 0 || this.at + length > this.bytes.length) refuse('illegalArgument');
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }
}

export interface PolledWire extends Wire {
  /** Whether `read` would return at once. */
  hasNews(): boolean;
}

export class Connection {
  private readonly wire: PolledWire;
  private unread = Buffer.alloc(0);
  private sent = 0;

  constructor(wire: PolledWire) {
    this.wire = wire;
  }

  /** Returns whether the client speaks this protocol. */
  shakeHands(): boolean {
    for (const letter of HANDSHAKE) if (this.take(1)?.toString() !== letter) return false;
    this.wire.write(HANDSHAKE);
    return true;
  }

  hasCommand(): boolean {
    return this.unread.length > 0 || this.wire.hasNews();
  }

  /** Undefined once the client has gone, or has sent something that is no packet. */
  next(): Command | undefined {
    const header = this.take(HEADER_BYTES);
    const length = header?.readInt32BE() ?? 0;
    const rest = length >= HEADER_BYTES && length <= PACKET_BYTES_MAX ? this.take(length - HEADER_BYTES) : undefined;
    return rest && new Command(Buffer.concat([header!, rest]));
  }

  reply({ number }: Command, data: Data, error = 0): void {
    this.send(number, Buffer.of(REPLY_FLAG, error >> 8, error), data);
  }

  sendEvents(data: Data): void {
    this.send(++this.sent, Buffer.of(0, ...EVENTS), data);
  }

  private send(number: number, rest: Buffer, data: Data): void {
    const body = joined(data);
    this.wire.write(joined([int(HEADER_BYTES + body.length), int(number), rest, body]).toString('latin1'));
  }

  private take(length: number): Buffer | undefined {
    while (this.unread.length < length) {
      const more = this.wire.read();
      if (more === undefined) return undefined;
      this.unread = Buffer.concat([this.unread, Buffer.from(more, 'latin1')]);
    }
    const taken = this.unread.subarray(0, length);
    this.unread = this.unread.subarray(length);
    return taken;
  }
}
