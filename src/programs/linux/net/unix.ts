import type { Address } from '../../kernel/calls.ts';
import { NO_BYTES } from '../../kernel/packet.ts';
import { ERRNO, fail } from '../abi.ts';
import { POLL, WOULD_BLOCK } from '../files/open-file.ts';
import { AF } from './addresses.ts';
import { type Message, SOCK, Socket } from './socket.ts';

/** Linux's default for the send buffer. */
const BUFFER_BYTES = 212_992;
const ADDRESS_BYTES_MAX = 110;
const UNNAMED: Address = { address: '', port: 0, path: '' };

/** What the Unix sockets of a host share. */
export interface UnixTable {
  /** By their `address`, which is an abstract name or the inode number of their file. `path` is what the program gave. */
  readonly named: Map<string, UnixSocket>;
  nextId(): number;
}

/** A Unix socket. Like a pipe it is a buffer in memory, and no fault of the network reaches it. */
export class UnixSocket extends Socket {
  /** The process that made it, for SO_PEERCRED. */
  readonly maker: { readonly pid: number; readonly uid: number; readonly gid: number };
  peer: UnixSocket | null = null;
  private readonly table: UnixTable;
  private readonly queue: Message[] = [];
  private readonly blockedSenders = new Set<UnixSocket>();
  private queuedBytes = 0;
  private hasReadAll = false;
  private hasWrittenAll = false;

  constructor(table: UnixTable, type: number, maker: UnixSocket['maker']) {
    super(table.nextId(), AF.UNIX, type);
    this.table = table;
    this.maker = maker;
    this.local = UNNAMED;
  }

  private get hasConnections(): boolean {
    return this.type !== SOCK.DGRAM;
  }

  pairWith(other: UnixSocket): void {
    this.peer = other;
    this.remote = other.local;
    other.peer = this;
    other.remote = this.local;
  }

  override encode({ path = '' }: Address): Buffer {
    const name = path === '' || path.startsWith('\0') ? Buffer.from(path, 'latin1') : Buffer.from(`${path}\0`);
    return Buffer.concat([Buffer.of(AF.UNIX, 0), name]);
  }

  override decode(bytes: Buffer): Address {
    if (bytes.length < 2 || bytes.length > ADDRESS_BYTES_MAX || bytes.readUInt16LE(0) !== AF.UNIX) fail('EINVAL');
    if (bytes[2]) return { address: '', port: 0, path: bytes.toString('utf8', 2).split('\0')[0]! };
    const path = bytes.toString('latin1', 2) || `\0${this.table.nextId().toString(16).padStart(5, '0')}`;
    return { address: path, port: 0, path };
  }

  bind(at: Address): void {
    if (this.local !== UNNAMED) fail('EINVAL');
    if (this.table.named.has(at.address)) fail('EADDRINUSE');
    this.table.named.set(at.address, this);
    this.local = at;
  }

  override listen(): void {
    if (!this.hasConnections) fail('EOPNOTSUPP');
    if (this.local === UNNAMED || this.peer !== null) fail('EINVAL');
    this.backlog ??= [];
  }

  override connect(to: Address): number {
    const other = this.find(to);
    if (!this.hasConnections) {
      this.peer = other;
      this.remote = other.local;
      return 0;
    }
    if (other.backlog === null) fail('ECONNREFUSED');
    if (this.peer !== null) fail('EISCONN');
    const accepted = new UnixSocket(this.table, this.type, other.maker);
    accepted.local = other.local;
    this.pairWith(accepted);
    other.backlog.push(accepted);
    other.changes.notify(POLL.IN);
    return 0;
  }

  send({ bytes, peer: to, files }: Message): number {
    const other = to === undefined || this.hasConnections ? (this.peer ?? fail('ENOTCONN')) : this.find(to);
    const isStream = this.type === SOCK.STREAM;
    if (this.hasWrittenAll) return -ERRNO.EPIPE;
    if (other.isClosed) fail('ECONNREFUSED');
    if (!isStream && bytes.length > BUFFER_BYTES) fail('EMSGSIZE');
    if (isStream && bytes.length === 0) return 0;
    const room = BUFFER_BYTES - other.queuedBytes;
    if (room <= bytes.length) other.blockedSenders.add(this);
    if (room <= 0) return WOULD_BLOCK;
    const taken = isStream ? bytes.subarray(0, room) : bytes;
    const peer = this.local === UNNAMED ? undefined : this.local;
    other.queue.push({ bytes: taken, peer, files: files?.map((file) => file.hold()) });
    other.queuedBytes += taken.length;
    other.changes.notify(POLL.IN);
    return taken.length;
  }

  receive(length: number, peeks: boolean): Message | null {
    const queue = peeks ? [...this.queue] : this.queue;
    if (queue.length === 0) {
      this.failIfError();
      if (this.hasConnections && this.peer === null) fail('EINVAL');
      return this.hasReadAll ? { bytes: NO_BYTES } : null;
    }
    const message = this.type === SOCK.STREAM ? takeBytes(queue, length) : queue.shift()!;
    if (peeks) return { ...message, files: message.files?.map((file) => file.hold()) };
    this.queuedBytes -= message.bytes.length;
    this.wakeSenders();
    return message;
  }

  override shutDown(reading: boolean, writing: boolean): void {
    this.ends(reading, writing);
    if (this.hasConnections) this.peer?.ends(writing, reading);
  }

  override poll(): number {
    if (this.backlog !== null) return this.backlog.length > 0 ? POLL.IN : 0;
    let events = this.queue.length > 0 ? POLL.IN : 0;
    if (this.hasReadAll) events |= POLL.IN | POLL.RDHUP;
    if ((this.peer?.queuedBytes ?? 0) < BUFFER_BYTES) events |= POLL.OUT;
    if ((this.hasReadAll && this.hasWrittenAll) || (this.hasConnections && this.peer === null)) events |= POLL.HUP;
    return this.error === '' ? events : events | POLL.ERR;
  }

  override unreadBytes(): number {
    return this.hasConnections ? this.queuedBytes : (this.queue[0]?.bytes.length ?? 0);
  }

  protected override close(): void {
    const { named } = this.table;
    if (named.get(this.local.address) === this) named.delete(this.local.address);
    if (this.hasConnections && this.peer !== null && this.queue.length > 0) this.peer.error = 'ECONNRESET';
    for (const { files = [] } of this.queue.splice(0)) for (const file of files) file.release();
    this.queuedBytes = 0;
    this.dropBacklog();
    this.shutDown(true, true);
    this.wakeSenders();
  }

  private wakeSenders(): void {
    this.peer?.changes.notify(POLL.OUT);
    for (const sender of this.blockedSenders) sender.changes.notify(POLL.OUT);
    if (this.queuedBytes < BUFFER_BYTES) this.blockedSenders.clear();
  }

  private ends(reading: boolean, writing: boolean): void {
    this.hasReadAll ||= reading;
    this.hasWrittenAll ||= writing;
    this.changes.notify();
  }

  private find({ address }: Address): UnixSocket {
    const other = this.table.named.get(address) ?? fail('ECONNREFUSED');
    return other.type === this.type ? other : fail('EPROTOTYPE');
  }
}

/** One read of a stream joins messages, and ends with the first that carries descriptors. */
function takeBytes(queue: Message[], length: number): Message {
  const parts: Uint8Array[] = [];
  const { peer } = queue[0]!;
  let files: Message['files'];
  for (let left = length; left > 0 && queue.length > 0 && !files?.length;) {
    const next = queue.shift()!;
    if (next.bytes.length > left) queue.unshift({ bytes: next.bytes.subarray(left), peer });
    parts.push(next.bytes.subarray(0, left));
    files = next.files;
    left -= next.bytes.length;
  }
  return { bytes: Buffer.concat(parts), peer, files };
}
