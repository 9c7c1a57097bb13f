import type { Host } from '../../sim/api.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { type Address, type Closable, LOOPBACK, type StreamEnd, type StreamEvents } from '../syscalls.ts';
import type { Agenda } from './agenda.ts';
import type { Owner } from './owner.ts';
import { addressOf, type Flow, NO_BYTES, type Packet, packetOf } from './packet.ts';

/** Linux's defaults: the bounds of the retransmission timeout, tcp_syn_retries, tcp_retries2. */
const RETRY_US_MIN = 200 * MS;
const RETRY_US_MAX = 120 * SECOND;
const SYN_RETRIES = 6;
const DATA_RETRIES = 15;
/** As libuv sets keep-alive: ten probes, a second apart. */
const PROBES = 10;
/** Round figures of our own: what arrives in one piece, and the buffers of both ends together. */
const SEGMENT_BYTES = 16_384;
const WINDOW_SEGMENTS = 64;
const BUFFER_BYTES = 262_144;

/** What connections need of their host. */
export interface Wire {
  readonly host: Host;
  readonly agenda: Agenda;
  /** Connections that have something to send at the end of the event. */
  readonly due: Connection[];
  isPowered(host: number): boolean;
  forget(connection: Connection): void;
}

/** One end of a TCP connection: it hides loss, repetition and disorder, and shows them as delay. */
export class Connection implements StreamEnd {
  readonly local: Address;
  readonly remote: Address;
  readonly peer: number;
  readonly flow: Flow;
  /** Null once the program has let go. */
  events: StreamEvents | null = null;
  private readonly wire: Wire;
  private readonly owner: Owner;
  private state: 'connecting' | 'open' | 'gone' = 'open';
  /** Written in this event. */
  private readonly written: Uint8Array[] = [];
  /** Segments that the peer has not read, from number `confirmed` on; an empty one is the end. */
  private readonly unconfirmed: Uint8Array[] = [];
  private confirmed = 0;
  private sent = 0;
  private bufferedBytes = 0;
  private isFull = false;
  private hasEnded = false;
  /** Segments from number `read` on, with gaps. */
  private readonly arrived: (Uint8Array | undefined)[] = [];
  private read = 0;
  private hasPeerEnded = false;
  private isReading = true;
  private owesAck = false;
  private retry: Closable | null = null;
  private retries = 0;
  private unanswered = 0;
  private idle: Closable | null = null;
  private idleUs: Us = 0;

  constructor(wire: Wire, owner: Owner, peer: number, flow: Flow) {
    this.wire = wire;
    this.owner = owner;
    this.peer = peer;
    this.flow = flow;
    const isLocal = peer === wire.host.id;
    this.local = { address: isLocal ? LOOPBACK : addressOf(wire.host.id), port: flow.fromPort };
    this.remote = { address: isLocal ? LOOPBACK : addressOf(peer), port: flow.toPort };
    owner.opened.add(this);
  }

  connect(attempt = 0): void {
    this.state = 'connecting';
    // After three seconds without an answer to ARP a neighbour counts as absent.
    if (attempt >= 2 && !this.wire.isPowered(this.peer)) this.fail('EHOSTUNREACH');
    else if (attempt > SYN_RETRIES) this.fail('ETIMEDOUT');
    else {
      this.send('syn');
      this.retry = this.wire.agenda.after(SECOND << attempt, () => this.connect(attempt + 1));
    }
  }

  write(bytes: Uint8Array): boolean {
    if (this.hasEnded || this.state === 'gone' || bytes.length === 0) return true;
    this.written.push(Buffer.from(bytes));
    if (this.wire.due.at(-1) !== this) this.wire.due.push(this);
    this.bufferedBytes += bytes.length;
    this.isFull = this.bufferedBytes > BUFFER_BYTES;
    return !this.isFull;
  }

  end(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.cutSegments();
    this.unconfirmed.push(NO_BYTES);
    this.wire.due.push(this);
  }

  /** As close(2): what was written is still delivered, unless something is left unread. */
  close(): void {
    this.events = null;
    this.owner.opened.delete(this);
    this.keepAlive(0);
    if (this.state === 'connecting') this.abandon();
    else {
      this.end();
      this.deliver();
    }
  }

  reset(): void {
    this.flush();
    if (this.state === 'open') this.send('reset');
    this.abandon();
  }

  setReading(isReading: boolean): void {
    if (isReading && !this.isReading) this.wire.agenda.after(0, () => this.deliver());
    this.isReading = isReading;
  }

  keepAlive(idleUs: Us): void {
    this.idleUs = idleUs;
    this.idle?.close();
    if (idleUs > 0 && this.state === 'open') this.idle = this.wire.agenda.after(idleUs, () => this.probe(0));
  }

  receive(packet: Packet): void {
    const { kind } = packet;
    if (kind === 'reset') {
      if (this.state === 'connecting') this.fail('ECONNREFUSED');
      else this.fail(this.hasPeerEnded ? 'EPIPE' : 'ECONNRESET');
      return;
    }
    this.unanswered = 0;
    if (kind === 'syn') this.send('accept');
    if (this.state === 'connecting') {
      this.state = 'open';
      this.calm();
      this.owner.enter(() => this.events?.onOpen());
    }
    if (this.idleUs > 0) this.keepAlive(this.idleUs);
    if (packet.read > this.confirmed) this.confirm(packet.read);
    const isSegment = kind === 'data' || kind === 'fin';
    if (isSegment && packet.sequence >= this.read) this.arrived[packet.sequence - this.read] = packet.bytes;
    if (isSegment || kind === 'probe') this.owesAck = true;
    this.deliver();
  }

  /** Sends what the event has left. */
  flush(): void {
    if (this.state !== 'open') return;
    this.cutSegments();
    const { unconfirmed, confirmed } = this;
    for (const end = confirmed + Math.min(unconfirmed.length, WINDOW_SEGMENTS); this.sent < end; this.sent++) {
      const bytes = unconfirmed[this.sent - confirmed]!;
      this.send(bytes.length === 0 ? 'fin' : 'data', this.sent, bytes);
    }
    if (this.owesAck) this.send('ack');
    if (unconfirmed.length > 0) {
      const delayUs = Math.min(RETRY_US_MIN << Math.min(this.retries, 10), RETRY_US_MAX);
      this.retry ??= this.wire.agenda.after(delayUs, () => this.retransmit());
    } else if (this.hasEnded && this.hasPeerEnded) this.abandon();
  }

  private cutSegments(): void {
    const { written, unconfirmed } = this;
    if (written.length === 0) return;
    let bytes = written.length === 1 ? written.pop()! : Buffer.concat(written.splice(0));
    // TCP keeps no boundaries: a program that takes one `data` for one message must be found out.
    const key = Math.imul(this.flow.connection, 65_599) + this.confirmed + unconfirmed.length;
    const isSplit = bytes.length > 1 && this.wire.host.may('split-segment', key | 0);
    const size = Math.min(SEGMENT_BYTES, isSplit ? (bytes.length + 1) >> 1 : bytes.length);
    for (; bytes.length > size; bytes = bytes.subarray(size)) unconfirmed.push(bytes.subarray(0, size));
    unconfirmed.push(bytes);
  }

  private confirm(read: number): void {
    for (; this.confirmed < read; this.confirmed++) this.bufferedBytes -= this.unconfirmed.shift()?.length ?? 0;
    this.calm();
    if (!this.isFull || this.bufferedBytes > BUFFER_BYTES) return;
    this.isFull = false;
    this.owner.enter(() => this.events?.onDrain());
  }

  private deliver(): void {
    this.wire.due.push(this);
    while (this.state === 'open' && (this.isReading || this.events === null)) {
      const { events } = this;
      const bytes = this.arrived[0];
      if (bytes === undefined) return;
      this.arrived.shift();
      this.read++;
      this.owesAck = true;
      if (bytes.length === 0) this.hasPeerEnded = true;
      if (events !== null) this.owner.enter(() => (bytes.length === 0 ? events.onEnd() : events.onData(bytes)));
      else if (bytes.length > 0) this.reset();
    }
  }

  /** Also the probe of a peer that does not read: while it answers, the connection lasts. */
  private retransmit(): void {
    this.retry = null;
    this.retries++;
    this.sent = this.confirmed;
    if (this.unanswered++ >= DATA_RETRIES) this.fail('ETIMEDOUT');
    else this.flush();
  }

  private probe(attempt: number): void {
    // While something is unconfirmed, retransmission decides.
    if (this.unconfirmed.length > 0) return;
    if (attempt === PROBES) this.fail('ETIMEDOUT');
    else {
      this.send('probe');
      this.idle = this.wire.agenda.after(SECOND, () => this.probe(attempt + 1));
    }
  }

  private send(kind: Packet['kind'], sequence = 0, bytes = NO_BYTES): void {
    this.owesAck = false;
    this.wire.host.send(this.peer, packetOf(kind, this.flow, sequence, this.read, bytes));
  }

  private calm(): void {
    this.retry?.close();
    this.retry = null;
    this.retries = 0;
  }

  private fail(code: string): void {
    const { events } = this;
    this.abandon();
    if (events !== null) this.owner.enter(() => events.onError(code));
  }

  /** Ends without a word to anybody. */
  abandon(): void {
    this.state = 'gone';
    this.events = null;
    this.calm();
    this.idle?.close();
    this.owner.opened.delete(this);
    this.wire.forget(this);
  }
}
