import { DOMAIN, mix1, mix2, mix3, scale } from '../../sim/mix.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import type { Address, Closable, Site, StreamEnd, StreamEvents } from './calls.ts';
import { Inbox } from './inbox.ts';
import type { Owner } from './owner.ts';
import { type Flow, NO_BYTES, type Packet, packetOf } from './packet.ts';
import { BUFFER_BYTES, EDGES_KEPT, SEGMENT_BYTES, WINDOW_SEGMENTS } from './tcp-sizes.ts';
import {
  DATA_RETRIES,
  NO_PROBING,
  type Probing,
  RETRY_US_MAX,
  RETRY_US_MIN,
  SYN_RETRIES,
  SYNACK_RETRIES,
} from './tcp-timeouts.ts';
import type { Wire } from './wire.ts';

/** How late a reader may come, how far apart two pieces may arrive, and how long a reset waits for data that it overtook. */
const LATE_US_MAX = 10 * MS;
const APART_US_MAX = 500;
const OVERTAKEN_US = 5 * MS;

/** One end of a TCP connection: it hides loss, repetition and disorder, and shows them as delay. */
export class Connection implements StreamEnd {
  readonly local: Address;
  readonly remote: Address;
  readonly peer: number;
  readonly flow: Flow;
  /** Null once the program has let go. */
  events: StreamEvents | null = null;
  isFull = false;
  private readonly wire: Wire<Connection>;
  private owner: Owner;
  private state: 'connecting' | 'open' | 'gone' = 'open';
  /** Written in this event. */
  private readonly written: Uint8Array[] = [];
  /** Segments that the peer has not read, from number `confirmed` on; an empty one is the end. */
  private readonly unconfirmed: Uint8Array[] = [];
  private confirmed = 0;
  private sent = 0;
  private bufferedBytes = 0;
  private writtenBytes = 0;
  private readonly sites: Site[] = [];
  private readonly edges: number[] = [];
  private hasEnded = false;
  private isClosed = false;
  /** Why the connection is gone, until the program has been told. */
  error = '';
  private readonly inbox = new Inbox();
  /** The reader is late, and has been for the bytes at this offset. */
  private isLate = false;
  private lateAt = -1;
  private hasPeerEnded = false;
  private isReading = true;
  private onAnswer: (() => void) | null = null;
  private owesAck = false;
  private retry: Closable | null = null;
  private retries = 0;
  private unanswered = 0;
  private idle: Closable | null = null;
  private probing: Probing = NO_PROBING;
  /** Since when the peer has confirmed nothing of what it was sent. */
  private stalledUs: Us = 0;

  constructor(wire: Wire<Connection>, owner: Owner, peer: number, flow: Flow, local: Address, remote: Address) {
    this.wire = wire;
    this.owner = owner;
    this.peer = peer;
    this.flow = flow;
    this.local = local;
    this.remote = remote;
    owner.opened.add(this);
  }

  connect(attempt = 0): void {
    this.state = 'connecting';
    // After three seconds without an answer to ARP a neighbour counts as absent.
    if (attempt >= 2 && !this.wire.answersArp(this)) this.fail('EHOSTUNREACH');
    else if (attempt > SYN_RETRIES) this.fail('ETIMEDOUT');
    else {
      this.send('syn');
      this.retry = this.wire.agenda.after(SECOND << attempt, () => this.connect(attempt + 1));
    }
  }

  /** The attempt to connect fails without a packet. */
  refuse(code: string): void {
    this.state = 'connecting';
    this.retry = this.wire.agenda.after(0, () => this.fail(code));
  }

  /** How many bytes its buffer can take. Those that nobody will read need no room. */
  get room(): number {
    return this.hasEnded || this.state === 'gone' || !this.owner.isAlive ? Infinity : BUFFER_BYTES - this.bufferedBytes;
  }

  write(bytes: Uint8Array, site = ''): number {
    if (this.error !== '') {
      this.isFull = true;
      this.wire.readable.add(this);
      return 0;
    }
    const { room } = this;
    if (room === Infinity) return bytes.length;
    const count = this.owner.writesWhole ? bytes.length : Math.min(bytes.length, room);
    this.isFull = bytes.length > room;
    if (count === 0) return 0;
    const fate = this.wire.fateOf(this, this.owner, bytes.length, this.writtenBytes === 0);
    if (fate !== 'lost') this.append(bytes, count, site);
    if (fate !== 'sent') this.sever(true);
    return count;
  }

  /** The number of the segment with which the next write will begin. */
  nextSegment(): number {
    this.cutSegments();
    return this.confirmed + this.unconfirmed.length;
  }

  private append(bytes: Uint8Array, count: number, site: string): void {
    // Not by `site`, which is known only while a trace is recorded: a plan must run alike without one.
    this.wire.passes({ type: 'send', peer: this.peer, isFirst: this.writtenBytes === 0 });
    this.written.push(Buffer.from(count < bytes.length ? bytes.subarray(0, count) : bytes));
    if (site !== (this.sites.at(-1)?.[1] ?? '')) this.sites.push([this.writtenBytes, site]);
    if (this.edges.push(this.writtenBytes) > 2 * EDGES_KEPT) this.edges.splice(0, EDGES_KEPT);
    if (this.wire.due.at(-1) !== this) this.wire.due.push(this);
    this.bufferedBytes += count;
    this.writtenBytes += count;
  }

  end(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    if (!this.hasPeerEnded && !this.inbox.hasEnd) this.wire.heldPorts.endsFirst(this);
    this.wire.passes({ type: 'shutdown' });
    this.cutSegments();
    this.unconfirmed.push(NO_BYTES);
    this.wire.due.push(this);
  }

  passTo(owner: Owner): void {
    if (this.owner.opened.delete(this)) owner.opened.add(this);
    this.owner = owner;
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.events = null;
    this.owner.opened.delete(this);
    this.keepAlive(0);
    if (this.state !== 'open') this.abandon();
    else if (this.inbox.hasBytes) this.abort();
    else {
      this.end();
      this.deliver();
    }
  }

  reset(): void {
    if (this.owner.isAlive) this.abort();
  }

  /** Whether a program holds it, and it is open. */
  get isEstablished(): boolean {
    return this.state === 'open' && !this.isClosed;
  }

  /** Something between the two ends resets both, as a firewall or a load balancer does. */
  sever(isBehindData = false): void {
    if (isBehindData) this.flush();
    this.send('reset', isBehindData ? this.sent : 0);
    this.fail('ECONNRESET');
  }

  setReading(isReading: boolean): void {
    if (isReading && !this.isReading) this.wire.readable.add(this);
    this.isReading = isReading;
  }

  keepAlive(idleUs: Us): void {
    this.setProbing({ ...this.probing, idleUs });
  }

  setProbing(probing: Probing): void {
    const { idleUs } = (this.probing = probing);
    this.idle?.close();
    if (idleUs > 0 && this.state === 'open') this.idle = this.wire.agenda.after(idleUs, () => this.probe(0));
  }

  /** Calls `action` when the peer has answered, as it does with the third packet of a handshake. */
  afterHandshake(action: () => void, attempt = 0): void {
    const timeout = this.wire.agenda.after(SECOND << attempt, () => {
      if (this.state === 'open' && attempt < SYNACK_RETRIES) this.afterHandshake(action, attempt + 1);
      else this.abandon();
    });
    this.onAnswer = () => {
      this.onAnswer = null;
      timeout.close();
      action();
    };
    this.send('probe');
  }

  receive(packet: Packet): void {
    const { kind } = packet;
    if (kind === 'reset') {
      if (this.state === 'connecting') this.fail('ECONNREFUSED');
      else if (!this.inbox.lacks(packet.sequence)) this.onReset();
      else this.wire.agenda.after(OVERTAKEN_US, () => this.onReset());
      return;
    }
    this.unanswered = 0;
    if (kind === 'syn') this.send('accept');
    else this.onAnswer?.();
    if (this.state === 'connecting') {
      this.state = 'open';
      this.calm();
      this.wire.passes({ type: 'connected' });
      this.owner.enter(() => this.events?.onOpen());
    }
    if (this.probing.idleUs > 0) this.setProbing(this.probing);
    if (packet.read > this.confirmed) this.confirm(packet.read);
    const isSegment = kind === 'data' || kind === 'fin';
    if (isSegment) {
      if (packet.sequence >= this.inbox.read + WINDOW_SEGMENTS)
        this.wire.broken(this, 'got a segment beyond its window');
      if (this.hasPeerEnded && packet.sequence >= this.inbox.read)
        this.wire.broken(this, 'got a segment after the end');
      this.inbox.put(packet);
      this.wire.readable.add(this);
    }
    if (isSegment || kind === 'probe') this.owesAck = true;
    this.wire.due.push(this);
  }

  /** Hands the program what one read after another would return. */
  deliver(): void {
    const { inbox, owner } = this;
    if (this.isClosed) this.discard();
    while (this.events !== null && this.isReading && !this.isLate && !this.hasPeerEnded) {
      const [events, readyBytes] = [this.events, inbox.readyBytes()];
      const count = readyBytes > 0 ? this.chooseRead(readyBytes) : readyBytes;
      if (count < 0) break;
      const bytes = inbox.take(count);
      if (bytes.length !== count) this.wire.broken(this, `reads ${bytes.length} bytes in the place of ${count}`);
      const sites = inbox.sitesOfLast(count);
      this.owesAck = true;
      this.hasPeerEnded = count === 0;
      if (owner.intake?.meetsError(this.local.port) === false && count > 0) owner.intake.takes();
      owner.enter(() => (count === 0 ? events.onEnd() : events.onData(bytes, sites[0]?.[1] ?? '', sites)));
    }
    this.wire.due.push(this);
    const { events, error } = this;
    if (error === '' || events === null) return;
    if (!this.isFull && (!this.isReading || this.isLate || this.hasPeerEnded)) return;
    this.abandon();
    owner.intake?.meetsError(this.local.port);
    owner.enter(() => events.onError(error));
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
      const leftUs = (this.probing.userTimeoutUs || Infinity) - this.stalledUs;
      const delayUs = Math.max(0, Math.min(RETRY_US_MIN << Math.min(this.retries, 10), RETRY_US_MAX, leftUs));
      this.retry ??= this.wire.agenda.after(delayUs, () => this.retransmit(delayUs));
    } else if (this.hasEnded && this.hasPeerEnded) {
      this.wire.heldPorts.hasFinished(this);
      this.abandon();
    }
  }

  private cutSegments(): void {
    const { written, unconfirmed } = this;
    if (written.length === 0) return;
    let bytes = written.length === 1 ? written.pop()! : Buffer.concat(written.splice(0));
    for (; bytes.length > SEGMENT_BYTES; bytes = bytes.subarray(SEGMENT_BYTES))
      unconfirmed.push(bytes.subarray(0, SEGMENT_BYTES));
    unconfirmed.push(bytes);
  }

  private confirm(read: number): void {
    const { unconfirmed, written } = this;
    if (read > this.confirmed + unconfirmed.length) this.wire.broken(this, 'got an acknowledgement of unwritten data');
    for (; this.confirmed < read; this.confirmed++) this.bufferedBytes -= unconfirmed.shift()!.length;
    if (unconfirmed.length + written.length === 0 && this.bufferedBytes !== 0)
      this.wire.broken(this, `counts ${this.bufferedBytes} bytes in an empty buffer`);
    this.calm();
    if (!this.isFull || this.bufferedBytes >= BUFFER_BYTES) return;
    this.isFull = false;
    this.owner.enter(() => this.events?.onDrain());
  }

  /** How many of the ready bytes the next read returns, since TCP keeps no boundaries. -1 if the reader comes later. */
  private chooseRead(readyBytes: number): number {
    const { host, seed } = this.wire;
    const { offset } = this.inbox;
    const key = mix3(0, DOMAIN.program, this.peer, this.flow.connection, offset | 0) | 0;
    const isLate = this.lateAt !== offset && host.may('late-read', key);
    if (!isLate && !(readyBytes > 1 && host.may('split-segment', key))) return readyBytes;
    const draw = mix2(seed, DOMAIN.program, host.id, key);
    this.isLate = true;
    this.lateAt = offset;
    this.wire.agenda.after(scale(draw, 1, isLate ? LATE_US_MAX : APART_US_MAX), () => {
      this.isLate = false;
      this.wire.readable.add(this);
    });
    const count = isLate ? -1 : this.inbox.cut(readyBytes, mix1(draw, DOMAIN.program, 0));
    if (!isLate) this.wire.noteSplit(this.peer, count, readyBytes);
    return count;
  }

  /** Nobody reads any more: bytes are answered with a reset, and the end of the stream is acknowledged. */
  private discard(): void {
    if (this.inbox.hasBytes) this.abort();
    else if (this.inbox.readyBytes() === 0) {
      this.inbox.take(0);
      this.owesAck = this.hasPeerEnded = true;
    }
  }

  /** Resets the connection, also for a program that has been killed. */
  abort(): void {
    this.flush();
    if (this.state === 'open') this.send('reset', this.sent);
    this.abandon();
  }

  private onReset(): void {
    if (this.state === 'open') this.fail(this.hasPeerEnded || this.inbox.hasEnd ? 'EPIPE' : 'ECONNRESET');
  }

  /** Also the probe of a peer that does not read: while it answers, the connection lasts. */
  private retransmit(waitedUs: Us): void {
    this.stalledUs += waitedUs;
    this.retry = null;
    this.retries++;
    this.sent = this.confirmed;
    const { userTimeoutUs } = this.probing;
    if (userTimeoutUs > 0 ? this.stalledUs >= userTimeoutUs : this.unanswered++ >= DATA_RETRIES) this.fail('ETIMEDOUT');
    else this.flush();
  }

  private probe(attempt: number): void {
    // While something is unconfirmed, retransmission decides.
    if (this.unconfirmed.length > 0) return;
    const { idleUs, intervalUs, count, userTimeoutUs } = this.probing;
    const isDead = userTimeoutUs > 0 ? attempt > 0 && idleUs + attempt * intervalUs >= userTimeoutUs : attempt >= count;
    if (isDead) this.fail('ETIMEDOUT');
    else {
      this.send('probe');
      this.idle = this.wire.agenda.after(intervalUs, () => this.probe(attempt + 1));
    }
  }

  private send(kind: Packet['kind'], sequence = 0, bytes = NO_BYTES): void {
    this.owesAck = false;
    this.wire.send(this.peer, packetOf(kind, this.flow, sequence, this.inbox.read, bytes, this.sites, this.edges));
  }

  private calm(): void {
    this.retry?.close();
    this.retry = null;
    this.retries = this.stalledUs = 0;
  }

  /** The program can still read what has arrived, and then learns of the error. */
  private fail(code: string): void {
    // Whoever waits for a connection is told like one who waits to write.
    if (this.state === 'connecting') this.isFull = true;
    this.error = code;
    this.wire.passes({ type: 'socket-error', code });
    this.stop();
    this.wire.readable.add(this);
  }

  private stop(): void {
    if (this.state !== 'gone') this.wire.forget(this);
    this.state = 'gone';
    this.calm();
    this.idle?.close();
  }

  /** Ends without a word to anybody. */
  abandon(): void {
    this.stop();
    this.events = null;
    this.owner.opened.delete(this);
  }
}
