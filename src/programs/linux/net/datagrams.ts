import type { Address, DatagramPort } from '../../kernel/calls.ts';
import { hostAmong, NO_BYTES } from '../../kernel/packet.ts';
import { destinationOf, isWildcard } from '../../kernel/ports.ts';
import { sourceOf } from '../../kernel/sockets.ts';
import { checked, fail, unsupported } from '../abi.ts';
import { POLL } from '../files/open-file.ts';
import { answerQuery, NAME_SERVER } from './name-server.ts';
import { type Message, SOCK, Socket, type SocketOwner } from './socket.ts';

const DATAGRAM_BYTES_MAX = 65_507;
/** About so many small datagrams fit into Linux's default receive buffer. Further ones are dropped. */
const QUEUE_MAX = 256;

const isSame = (one: Address, other: Address): boolean => one.address === other.address && one.port === other.port;

export abstract class DatagramSocket extends Socket {
  private readonly queue: Message[] = [];
  private hasReadAll = false;

  receive(_length: number, peeks: boolean): Message | null {
    return (
      (peeks ? this.queue[0] : this.queue.shift()) ?? (this.hasReadAll && this.isBlocking ? { bytes: NO_BYTES } : null)
    );
  }

  /** Programs wake their reader in this way, which works even though the call fails without a peer. */
  override shutDown(reading: boolean, writing: boolean): void {
    this.hasReadAll ||= reading;
    this.changes.notify();
    super.shutDown(reading, writing);
  }

  override poll(): number {
    return POLL.OUT | (this.queue.length > 0 || this.hasReadAll ? POLL.IN : 0);
  }

  override unreadBytes(): number {
    return this.queue[0]?.bytes.length ?? 0;
  }

  protected arrives(peer: Address, bytes: Uint8Array, to?: string): void {
    if (this.queue.length >= QUEUE_MAX || (this.remote !== null && !isSame(peer, this.remote))) return;
    this.queue.push({ peer, bytes, to });
    this.changes.notify(POLL.IN);
  }
}

export class UdpSocket extends DatagramSocket {
  private readonly owner: SocketOwner;
  private port: DatagramPort | null = null;
  /** The local address that it has while it is not connected. */
  private boundTo = this.local.address;

  constructor(owner: SocketOwner, id: number, family: number) {
    super(id, family, SOCK.DGRAM);
    this.owner = owner;
  }

  bind(at: Address): void {
    const { owner } = this;
    if (this.port !== null) fail('EINVAL');
    this.port = checked(
      owner.surroundings.sockets.bind(owner, this.claim(at), (from, bytes, to) => this.arrives(from, bytes, to)),
    );
    this.boundTo = at.address;
    this.local = { address: at.address, port: this.port.port };
  }

  override connect(to: Address): number {
    if (this.port === null) this.bind(this.local);
    this.remote = { address: destinationOf(to.address), port: to.port };
    const source = sourceOf(this.owner.surroundings.machine, this.remote.address);
    if (isWildcard(this.boundTo)) this.local = { address: source, port: this.local.port };
    return 0;
  }

  disconnect(): void {
    this.remote = null;
    this.local = { address: this.boundTo, port: this.local.port };
  }

  send({ bytes, peer }: Message): number {
    const to = peer ?? this.remote ?? fail('EDESTADDRREQ');
    if (bytes.length > DATAGRAM_BYTES_MAX) fail('EMSGSIZE');
    if (Number.parseInt(to.address, 10) >= 224 || to.address.endsWith('.255'))
      unsupported('multicast or broadcast', 'ENETUNREACH');
    if (this.port === null) this.bind(this.local);
    if (isSame(to, NAME_SERVER))
      answerQuery(this.owner.surroundings, Buffer.from(bytes), (answer) => this.arrives(to, answer));
    else this.port!.send(to, bytes);
    this.noteMessage(to, true, bytes);
    return bytes.length;
  }

  override receive(length: number, peeks: boolean): Message | null {
    const message = super.receive(length, peeks);
    if (message?.peer !== undefined) this.noteMessage(message.peer, false, message.bytes);
    return message;
  }

  private noteMessage({ address }: Address, isSent: boolean, bytes: Uint8Array): void {
    const { conditions, machine, world } = this.owner.surroundings;
    const peer = (): number => hostAmong(world.machines, address, machine.id);
    conditions.onMessage?.(machine.id, peer(), isSent);
    conditions.onTransfer?.({ host: machine.id, peer: peer(), isSent, stream: undefined, bytes });
  }

  protected override close(): void {
    this.port?.close();
  }
}
