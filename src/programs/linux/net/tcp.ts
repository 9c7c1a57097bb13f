import { DOMAIN, mix2, scale } from '../../../sim/mix.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import type { Address, Bound, StreamEvents } from '../../kernel/calls.ts';
import type { Connection } from '../../kernel/connection.ts';
import type { PortClaim } from '../../kernel/held-ports.ts';
import { hostAmong, isLoopback, NO_BYTES, packetOf } from '../../kernel/packet.ts';
import { ANY_IPV4, destinationOf, isWildcard } from '../../kernel/ports.ts';
import { checked, ERRNO, type ErrorName, fail, unsupported } from '../abi.ts';
import { ByteQueue } from '../files/byte-queue.ts';
import { POLL, WOULD_BLOCK } from '../files/open-file.ts';
import type { SyscallResult } from '../waiting.ts';
import { type Message, SOCK, Socket, type SocketOwner } from './socket.ts';

/** Linux's default for tcp_rmem. */
const RECEIVE_BYTES = 131_072;
/** How long a server may take to wake up for a new connection. A round figure of our own. */
const WAKE_US_MAX = 2 * MS;
/** Linux holds a partial segment back for at most so long. */
const CORK_US = 200 * MS;
const CORKED =
  'a program left data under TCP_CORK or MSG_MORE. They were sent at once, and Linux may hold them for 200 ms.';
const HELD = 'is already in use by an earlier connection for up to a minute, and SO_REUSEADDR is not set';
const DEFERRED = 'a server with TCP_DEFER_ACCEPT spoke first. Linux delays such a connection until the client sends.';

const covers = (one: string, other: string): boolean =>
  one === other || one === '::' || (one === ANY_IPV4 && other !== '::1');
const overlap = (one: Address, other: Address): boolean =>
  one.port === other.port && (covers(one.address, other.address) || covers(other.address, one.address));

/** What the TCP sockets of a host share. */
export interface TcpTable {
  /** The sockets on which `bind` was called. The shared kernel learns of a port only when it is used. */
  readonly bound: Set<TcpSocket>;
  nextId(): number;
}

/** Translates the calls on a socket to a connection or a listener of the shared kernel. */
export class TcpSocket extends Socket implements StreamEvents {
  private readonly owner: SocketOwner;
  private readonly table: TcpTable;
  private readonly unread = new ByteQueue();
  private state: 'new' | 'connecting' | 'open' | 'gone' = 'new';
  private connection: Connection | null = null;
  private listener: Bound | null = null;
  private wasAccepted = false;
  /** What a server sends before that is a greeting, and no answer. */
  private hasReceived = false;
  /** A `connect` that did not wait reports its end when it is called again. */
  private owesResult = false;
  private hasPeerEnded = false;
  private hasReadAll = false;
  private hasWrittenAll = false;
  /** Since when Linux would hold sent bytes back, because the program has announced more. */
  private corkedUs: number | undefined;

  constructor(owner: SocketOwner, table: TcpTable, family: number) {
    super(table.nextId(), family, SOCK.STREAM);
    this.owner = owner;
    this.table = table;
  }

  bind({ address, port }: Address): void {
    const { world, machine, sockets } = this.owner.surroundings;
    if (this.local.port !== 0) fail('EINVAL');
    if (!isWildcard(address) && hostAmong(world.machines, address, machine.id) !== machine.id) {
      if (this.option('IP_FREEBIND') !== 0) unsupported("IP_FREEBIND with another host's address", 'EADDRNOTAVAIL');
      fail('EADDRNOTAVAIL');
    }
    const both = (other: TcpSocket, option: string): boolean => this.option(option) !== 0 && other.option(option) !== 0;
    const mayShare = (other: TcpSocket): boolean =>
      both(other, 'SO_REUSEPORT') || (both(other, 'SO_REUSEADDR') && !other.backlog);
    if (!this.othersAt({ address, port }).every(mayShare)) fail('EADDRINUSE');
    if (port !== 0 && this.isHeldByConnection({ address, port })) {
      this.owner.steps?.refuses(`port ${port} ${HELD}`);
      fail('EADDRINUSE');
    }
    this.local = { address, port: port || sockets.freePort() };
    this.table.bound.add(this);
  }

  override listen(): void {
    if (this.state !== 'new') fail('EINVAL');
    if (this.backlog !== null) return;
    if (this.local.port === 0) this.bind(this.local);
    this.takePort();
    this.backlog = [];
  }

  override connect(to: Address): SyscallResult {
    const { owner } = this;
    if (this.state === 'new' && this.backlog === null) {
      const host = isLoopback(destinationOf(to.address)) ? owner.launch.localhost?.get(to.port) : undefined;
      const target = host === undefined ? to : { ...to, host };
      this.connection = owner.surroundings.sockets.connect(owner, target, this, this.local.port) as Connection;
      this.local = this.connection.local;
      this.state = 'connecting';
      this.owesResult = true;
      if (!this.isBlocking) return -ERRNO.EINPROGRESS;
    }
    if (!this.owesResult) fail('EISCONN');
    const retry = (): number | undefined => this.resultOfConnect();
    return retry() ?? (this.isBlocking ? { on: [this.changes], retry, signals: 'restart' } : -ERRNO.EALREADY);
  }

  send({ bytes, hasMore = false }: Message): number {
    const { connection } = this;
    if (this.state === 'connecting') return WOULD_BLOCK;
    this.noticeReset();
    if (this.error !== '') return -this.takeError();
    if (this.state !== 'open' || this.hasWrittenAll) return -ERRNO.EPIPE;
    if (bytes.length === 0) return 0;
    const count = connection!.write(bytes);
    if (count === 0) return WOULD_BLOCK;
    this.owner.steps?.sends(connection!.remote, this.wasAccepted && this.hasReceived, bytes.subarray(0, count));
    this.noteMessage(true, bytes, count);
    this.noteCork(hasMore || this.option('TCP_CORK') !== 0);
    if (this.wasAccepted && !this.hasReceived && this.option('TCP_DEFER_ACCEPT') > 0)
      this.owner.launch.onIgnored?.(DEFERRED);
    return count;
  }

  receive(length: number, peeks: boolean): Message | null {
    const { unread } = this;
    if (unread.length > 0) {
      const bytes = peeks ? unread.peek(length) : unread.take(length);
      if (unread.length < RECEIVE_BYTES) this.connection?.setReading(true);
      this.noteMessage(false, bytes, peeks ? 0 : bytes.length);
      return { bytes };
    }
    if (this.error !== 'EPIPE') this.failIfError();
    if (this.state === 'new') fail('ENOTCONN');
    return this.hasReadAll ? { bytes: NO_BYTES } : null;
  }

  override shutDown(reading: boolean, writing: boolean): void {
    this.noticeReset();
    if (this.backlog !== null) {
      if (reading) this.stopListening();
    } else if (this.state !== 'open' || (this.hasPeerEnded && this.hasWrittenAll)) fail('ENOTCONN');
    else {
      this.hasReadAll ||= reading;
      this.hasWrittenAll ||= writing;
      if (writing) this.noteCork(false);
      if (writing) this.connection!.end();
    }
    this.changes.notify();
  }

  override poll(): number {
    if (this.backlog !== null) return this.backlog.length > 0 ? POLL.IN : 0;
    if (this.state === 'new') return POLL.OUT | POLL.HUP;
    if (this.state === 'connecting') return 0;
    this.noticeReset();
    let events = this.unread.length > 0 ? POLL.IN : 0;
    if (this.hasReadAll) events |= POLL.IN | POLL.RDHUP;
    if (this.hasWrittenAll || !this.connection!.isFull) events |= POLL.OUT;
    if (this.hasReadAll && this.hasWrittenAll) events |= POLL.HUP;
    return this.error === '' ? events : events | POLL.ERR;
  }

  override room(): number {
    return this.connection?.room ?? Infinity;
  }

  override unreadBytes(): number {
    return this.backlog === null ? this.unread.length : fail('EINVAL');
  }

  override applyOptions(changed?: string): void {
    if (changed === 'TCP_CORK' ? this.option(changed) === 0 : changed === 'TCP_NODELAY') this.noteCork(false);
    this.connection?.setProbing({
      idleUs: this.option('SO_KEEPALIVE') === 0 ? 0 : this.option('TCP_KEEPIDLE', 7_200) * SECOND,
      intervalUs: this.option('TCP_KEEPINTVL', 75) * SECOND,
      count: this.option('TCP_KEEPCNT', 9),
      userTimeoutUs: this.option('TCP_USER_TIMEOUT') * MS,
    });
  }

  onOpen(): void {
    this.state = 'open';
    this.remote = this.connection!.remote;
    this.applyOptions();
    this.changes.notify(POLL.OUT);
  }

  onData(bytes: Uint8Array): void {
    this.hasReceived = true;
    if (this.corkedUs !== undefined) this.owner.launch.onIgnored?.(CORKED);
    this.unread.push(bytes);
    if (this.unread.length >= RECEIVE_BYTES) this.connection!.setReading(false);
    this.changes.notify(POLL.IN);
  }

  onEnd(): void {
    if (this.corkedUs !== undefined) this.owner.launch.onIgnored?.(CORKED);
    this.hasReadAll = this.hasPeerEnded = true;
    this.changes.notify();
  }

  onDrain(): void {
    this.changes.notify(POLL.OUT);
  }

  onError(code: string): void {
    if (this.state === 'gone') return;
    this.state = 'gone';
    this.remote = null;
    this.error = code as ErrorName;
    this.hasReadAll = this.hasWrittenAll = true;
    this.changes.notify();
  }

  protected override close(): void {
    const lingersForNoTime = this.option('SO_LINGER') !== 0 && this.options.get('SO_LINGER')!.readInt32LE(4) === 0;
    this.noteCork(false);
    this.table.bound.delete(this);
    this.stopListening();
    if (this.unread.length > 0 || lingersForNoTime) this.connection?.abort();
    this.connection?.close();
  }

  /** Bytes are never held back here. That makes a difference only if the peer reacts, or if the rest comes late. */
  private noteCork(isCorked: boolean): void {
    const { surroundings, launch } = this.owner;
    const { nowUs } = surroundings.world;
    if (nowUs - (this.corkedUs ?? nowUs) >= CORK_US) launch.onIgnored?.(CORKED);
    this.corkedUs = isCorked ? (this.corkedUs ?? nowUs) : undefined;
  }

  private noteMessage(isSent: boolean, bytes: Uint8Array, count: number): void {
    const { conditions, machine } = this.owner.surroundings;
    const { peer, flow } = this.connection!;
    const host = machine.id;
    conditions.onMessage?.(host, peer, isSent);
    if (conditions.onTransfer === undefined) return;
    const stream = `${flow.connection} ${isSent ? flow.fromPort : flow.toPort}`;
    conditions.onTransfer({ host, peer, isSent, stream, bytes: bytes.subarray(0, count) });
  }

  /** After the end of the stream, the shared kernel reports a reset only when it is asked. */
  private noticeReset(): void {
    if (this.hasReadAll && this.connection?.error) this.onError(this.connection.error);
  }

  private resultOfConnect(): number | undefined {
    if (this.state === 'connecting') return undefined;
    this.owesResult = false;
    if (this.state === 'open') return 0;
    this.state = 'new';
    this.hasReadAll = this.hasWrittenAll = false;
    return -(this.takeError() || ERRNO.ECONNABORTED);
  }

  private othersAt(at: Address): TcpSocket[] {
    const own = this.claim(at);
    return [...this.table.bound].filter((each) => each !== this && overlap(own, each.claim(each.local)));
  }

  private isHeldByConnection(at: Address): boolean {
    const own = this.claim(at);
    const mayShare = ({ reusesAddress, reusesPort }: PortClaim): boolean =>
      (reusesAddress && this.option('SO_REUSEADDR') !== 0) || (reusesPort && this.option('SO_REUSEPORT') !== 0);
    const claims = this.owner.surroundings.sockets.heldPorts.claims();
    return claims.some((claim) => overlap(own, claim) && claim.isInForce() && !mayShare(claim));
  }

  /** The other listeners that share its address and port through SO_REUSEPORT. A listener on a wildcard shares nothing with one on an address. */
  private fellowListeners(): TcpSocket[] {
    const { address } = this.claim(this.local);
    return this.othersAt(this.local).filter(
      (each) => each.backlog !== null && each.claim(each.local).address === address,
    );
  }

  private takePort(): void {
    const { owner } = this;
    const claim: PortClaim = {
      ...this.claim(this.local),
      reusesAddress: this.option('SO_REUSEADDR') !== 0,
      reusesPort: this.option('SO_REUSEPORT') !== 0,
      isInForce: () => owner.isAlive || !owner.hasOwnNetwork,
    };
    // A connection holds only its own address, also if its listener has the wildcard.
    const claims = new Map<string, PortClaim>();
    const claimAt = ({ address }: Address): PortClaim => {
      if (!claims.has(address)) claims.set(address, { ...claim, address });
      return claims.get(address)!;
    };
    const at = { ...this.claim(this.local), isShared: claim.reusesPort };
    const bound = owner.surroundings.sockets.listen(owner, at, (end) => {
      const listeners = [...this.fellowListeners(), this];
      const chosen = listeners[end.remote.port % listeners.length]!;
      const socket = new TcpSocket(owner, this.table, chosen.family);
      socket.connection = end as Connection;
      owner.surroundings.sockets.heldPorts.add(socket.connection, claimAt(end.local));
      socket.local = end.local;
      socket.wasAccepted = true;
      for (const [name, value] of chosen.options) socket.options.set(name, value);
      chosen.offerAfterHandshake(socket, socket.connection);
      return socket;
    });
    this.listener = checked(bound);
  }

  /** The client's last packet of the handshake establishes the server's end, so the client is always connected first. */
  private offerAfterHandshake(socket: TcpSocket, connection: Connection): void {
    const { peer, flow } = connection;
    const { world, machine, agenda, sockets } = this.owner.surroundings;
    if (peer === machine.id) {
      // Within a host the handshake is one step, so neither end can see that the other is not ready.
      sockets.receive(peer, packetOf('accept', flow));
      this.offer(socket);
      return;
    }
    // Half of the servers wake up late, when the first request may be there too.
    const lateUs = scale(mix2(world.seed, DOMAIN.linuxThreads, peer, flow.connection), -WAKE_US_MAX, WAKE_US_MAX);
    connection.afterHandshake(() => (lateUs > 0 ? agenda.after(lateUs, () => this.offer(socket)) : this.offer(socket)));
  }

  private offer(socket: TcpSocket): void {
    if (this.backlog === null) socket.connection!.abort();
    else {
      this.backlog.push(socket);
      this.changes.notify(POLL.IN);
    }
  }

  private stopListening(): void {
    for (const socket of this.backlog ?? []) (socket as TcpSocket).connection!.abort();
    this.dropBacklog();
    if (this.listener === null) return;
    this.listener.close();
    this.listener = null;
    this.fellowListeners()
      .find(({ owner }) => owner.isAlive)
      ?.takePort();
  }
}
