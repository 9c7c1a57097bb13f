import type { Address } from '../../kernel/calls.ts';
import type { Owner } from '../../kernel/owner.ts';
import { ANY_IPV4 } from '../../kernel/ports.ts';
import { ERRNO, type ErrorName, fail } from '../abi.ts';
import { OpenFile } from '../files/open-file.ts';
import { madeUpStatus, type Status } from '../files/status.ts';
import type { Steps } from '../steps.ts';
import type { Launch, Surroundings } from '../surroundings.ts';
import type { SyscallResult } from '../waiting.ts';
import { AF, ANYWHERE, inetBytes, readInet } from './addresses.ts';

export const SOCK = { STREAM: 1, DGRAM: 2, RAW: 3, SEQPACKET: 5 } as const;

/** A program, to its sockets. */
export interface SocketOwner extends Owner {
  readonly surroundings: Surroundings;
  readonly launch: Launch;
  readonly steps: Steps | undefined;
  /** Its network namespace ends with it. */
  readonly hasOwnNetwork: boolean;
}

export interface Message {
  readonly bytes: Uint8Array;
  /** The receiver of a message that is sent, or the sender of one that is received. */
  readonly peer?: Address | undefined;
  /** The address to which a received datagram was sent. */
  readonly to?: string | undefined;
  /** MSG_MORE. */
  readonly hasMore?: boolean;
  /** The descriptors that go with it over a Unix socket. */
  readonly files?: readonly OpenFile[] | undefined;
}

export abstract class Socket extends OpenFile {
  readonly id: number;
  readonly name: string;
  readonly family: number;
  readonly type: number;
  /** The options that the program has set, by name. */
  readonly options = new Map<string, Buffer>();
  local: Address;
  remote: Address | null = null;
  /** The connections that wait to be accepted. Null unless it listens. */
  backlog: Socket[] | null = null;
  protected error: ErrorName | '' = '';

  constructor(id: number, family: number, type: number) {
    super();
    this.id = id;
    this.name = `socket:[${id}]`;
    this.family = family;
    this.type = type;
    this.local = family === AF.INET6 ? { address: '::', port: 0 } : ANYWHERE;
  }

  abstract bind(at: Address): void;
  /** Returns how many bytes it has taken, or a negative errno. */
  abstract send(message: Message): number;
  /** Null if it would have to wait. A datagram is returned whole, even if it is longer. */
  abstract receive(length: number, peeks: boolean): Message | null;

  connect(_to: Address): SyscallResult {
    return fail('EOPNOTSUPP');
  }

  listen(): void {
    fail('EOPNOTSUPP');
  }

  shutDown(_reading: boolean, _writing: boolean): void {
    if (this.remote === null) fail('ENOTCONN');
  }

  /** An option has changed. */
  applyOptions(_changed?: string): void {}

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
    return inetBytes(address, this.family);
  }

  decode(bytes: Buffer): Address {
    return readInet(bytes, this.family);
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

  /** What binding to an address takes, in the terms of the shared kernel. */
  protected claim({ address, port }: Address): Address {
    if (address === ANYWHERE.address) return { address: ANY_IPV4, port };
    return { address: address === '::' && this.option('IPV6_V6ONLY') !== 0 ? '::1' : address, port };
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
