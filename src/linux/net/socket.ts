import type { Address } from '../../kernel/calls.ts';
import type { Owner } from '../../kernel/owner.ts';
import { ERRNO, type ErrorName, fail, struct } from '../abi.ts';
import { OpenFile } from '../files/open-file.ts';
import { madeUpStatus, type Status } from '../files/status.ts';
import type { Steps } from '../steps.ts';
import type { Launch, Surroundings } from '../surroundings.ts';
import type { Outcome } from '../waiting.ts';

export const FAMILY = { none: 0, unix: 1, inet: 2, inet6: 10, netlink: 16 } as const;
export const SOCKET_TYPE = { stream: 1, datagram: 2, raw: 3, packets: 5 } as const;
export const ANYWHERE: Address = { address: '0.0.0.0', port: 0 };

/** A program, to its sockets. */
export interface SocketOwner extends Owner {
  readonly surroundings: Surroundings;
  readonly launch: Launch;
  readonly steps: Steps | undefined;
}

export interface Message {
  readonly bytes: Uint8Array;
  /** The receiver of a message that is sent, or the sender of one that is received. */
  readonly peer?: Address | undefined;
  /** The descriptors that go with it over a Unix socket. */
  readonly files?: readonly OpenFile[] | undefined;
}

export const ipBytes = (address: string): Buffer => Buffer.from(address.split('.').map(Number));

/** A `sockaddr_in`. */
export function inetBytes({ address, port }: Address): Buffer {
  return struct(16, Buffer.of(FAMILY.inet, 0, port >> 8, port & 0xff), ipBytes(address));
}

export abstract class Socket extends OpenFile {
  readonly name: string;
  readonly family: number;
  readonly type: number;
  /** The options that the program has set, by name. */
  readonly options = new Map<string, Buffer>();
  local: Address = ANYWHERE;
  remote: Address | null = null;
  /** The connections that wait to be accepted. Null unless it listens. */
  backlog: Socket[] | null = null;
  protected error: ErrorName | '' = '';

  constructor(id: number, family: number, type: number) {
    super();
    this.name = `socket:[${id}]`;
    this.family = family;
    this.type = type;
  }

  abstract bind(at: Address): void;
  /** Returns how many bytes it has taken, or a negative errno. */
  abstract send(message: Message): number;
  /** Null if it would have to wait. A datagram is returned whole, even if it is longer. */
  abstract receive(length: number, peeks: boolean): Message | null;

  connect(_to: Address): Outcome {
    return fail('EOPNOTSUPP');
  }

  listen(): void {
    fail('EOPNOTSUPP');
  }

  shutDown(_reading: boolean, _writing: boolean): void {
    if (this.remote === null) fail('ENOTCONN');
  }

  /** An option has changed. */
  applyOptions(): void {}

  option(name: string, usual = 0): number {
    return this.options.get(name)?.readInt32LE(0) ?? usual;
  }

  /** SO_ERROR, which is reported once. */
  takeError(): number {
    const { error } = this;
    this.error = '';
    return error === '' ? 0 : ERRNO[error];
  }

  encode(address: Address): Buffer {
    return inetBytes(address);
  }

  decode(bytes: Buffer): Address {
    if (bytes.length < 16) fail('EINVAL');
    if (bytes.readUInt16LE(0) !== FAMILY.inet) fail('EAFNOSUPPORT');
    return { address: bytes.subarray(4, 8).join('.'), port: bytes.readUInt16BE(2) };
  }

  override read(length: number): Uint8Array | null {
    const message: Message | null = length === 0 ? { bytes: new Uint8Array(0) } : this.receive(length, false);
    for (const file of message?.files ?? []) file.release();
    return message?.bytes.subarray(0, length) ?? null;
  }

  override write(bytes: Uint8Array): number {
    return this.send({ bytes });
  }

  override status(): Status {
    return madeUpStatus('socket', this.name, 0o777);
  }

  protected failIfError(): void {
    const { error } = this;
    this.error = '';
    if (error !== '') fail(error);
  }

  /** Closes the connections that were never accepted. */
  protected dropBacklog(): void {
    for (const socket of this.backlog ?? []) socket.hold().release();
    this.backlog = null;
  }
}
