import type { Host } from '../../../sim/api.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import { Failure, failureOf } from './failure.ts';
import { type Life, type Method, method, Packet, TAG } from './packet.ts';
import { type Scheduler, Signal, type Task } from './tasks.ts';

/** TCP's first retransmission timeout (RFC 6298), and a cap that keeps long calls cheap. */
const RESEND_US: Us = SECOND;
const RESEND_US_MAX: Us = 32 * SECOND;

const CONNECTION = method<never, unknown>('connection');

export type Wire = Pick<Host, 'incarnation' | 'send'>;

/** A process that has called this one. */
export interface Caller {
  readonly host: number;
  readonly life: Life;
  /** Its end has become known here. That of a host without power or behind a partition does not. */
  readonly isClosed: boolean;
}

export type Handler<Request, Answer> = (request: Request, caller: Caller) => Task<Answer>;

interface Inbound extends Caller {
  isClosed: boolean;
  floor: number;
  /** By call; null while it is being worked on. */
  readonly answers: Map<number, Packet | null>;
}

interface Open {
  readonly signal: Signal;
  /** The process that it was last sent to. */
  life: Life;
  reply: Packet | null;
}

interface Outbound {
  life: Life;
  calls: number;
  floor: number;
  readonly open: Map<number, Open>;
}

/** Calls as TCP carries them: sent again when lost, handled at most once, and broken off when either process ends. */
export class Calls {
  readonly handlers = new Map<string, Handler<never, unknown>>();
  readonly closeListeners: ((caller: Caller) => void)[] = [];
  private readonly host: Host;
  private readonly wire: Wire;
  private readonly life: Life;
  private readonly scheduler: Scheduler;
  private readonly inbound = new Map<number, Map<Life, Inbound>>();
  private readonly outbound = new Map<number, Outbound>();

  constructor(host: Host, wire: Wire, scheduler: Scheduler) {
    this.host = host;
    this.wire = wire;
    this.life = wire.incarnation;
    this.scheduler = scheduler;
  }

  *call<Request, Answer>(to: number, about: Method<Request, Answer>, request: Request, timeoutUs: Us): Task<Answer> {
    if (to < 0) throw new Failure('ECONNREFUSED', 'Connection refused');
    const peer = this.peer(to);
    const call = ++peer.calls;
    const deadlineUs = this.host.monotonicUs() + timeoutUs;
    const open: Open = { signal: new Signal(), life: peer.life, reply: null };
    peer.open.set(call, open);
    try {
      // Copies that a process may have taken. One that comes straight back was not taken.
      let copies = 0;
      let pauseUs = RESEND_US;
      for (let leftUs = timeoutUs; leftUs > 0; leftUs = deadlineUs - this.host.monotonicUs()) {
        const address = { from: this.life, to: open.life, call, floor: this.floorOf(peer) };
        this.wire.send(to, new Packet('request', about, address, request));
        if (open.life !== 0) copies++;
        yield { signal: open.signal, us: Math.min(pauseUs, leftUs) };
        const { reply } = open;
        open.reply = null;
        if (reply === null) {
          if (leftUs <= pauseUs) break;
          pauseUs = Math.min(2 * pauseUs, RESEND_US_MAX);
          continue;
        }
        if (reply.tag === TAG.answer) return reply.body as Answer;
        if (reply.tag === TAG.failure) throw reply.body;
        peer.life = reply.tag === TAG.hello ? reply.address.from : 0;
        if (reply.tag === TAG.closed || copies > 1) throw new Failure('ECONNRESET', 'Connection reset by peer');
        if (reply.tag === TAG.refused) {
          // The network may have doubled the request, and the process have ended between the two.
          if (copies > 0) throw new Failure('ECONNRESET', 'Connection reset by peer');
          throw new Failure('ECONNREFUSED', 'Connection refused');
        }
        open.life = peer.life;
        copies = 0;
      }
      throw new Failure('ETIMEDOUT', 'Connection timed out');
    } finally {
      peer.open.delete(call);
    }
  }

  take(from: number, packet: Packet): void {
    if (packet.tag === TAG.request) this.takeRequest(from, packet);
    else if (packet.tag === TAG.closed) this.takeClose(from, packet);
    else if (packet.address.to === this.life) {
      const open = this.outbound.get(from)?.open.get(packet.address.call);
      if (open === undefined || (packet.tag === TAG.hello && packet.address.from <= open.life)) return;
      open.reply = packet;
      open.signal.notify();
    }
  }

  /** What the kernel sends when this process has ended, by host. */
  farewells(): [number, Packet][] {
    const closed = (to: Life) => new Packet('closed', CONNECTION, { from: this.life, to, call: 0, floor: 0 }, null);
    const callers = [...this.inbound.values()].flatMap((lives) => [...lives.values()]).filter((each) => !each.isClosed);
    return [
      ...[...this.outbound.keys()].map((host): [number, Packet] => [host, closed(0)]),
      ...callers.map(({ host, life }): [number, Packet] => [host, closed(life)]),
    ];
  }

  private peer(host: number): Outbound {
    const known = this.outbound.get(host);
    if (known !== undefined) return known;
    const peer = { life: 0, calls: 0, floor: 1, open: new Map() };
    this.outbound.set(host, peer);
    return peer;
  }

  private floorOf(peer: Outbound): number {
    while (!peer.open.has(peer.floor)) peer.floor++;
    return peer.floor;
  }

  private caller(host: number, life: Life): Inbound {
    const lives = this.inbound.get(host) ?? new Map<Life, Inbound>();
    const known = lives.get(life);
    if (known !== undefined) return known;
    // A host that has started its service anew resets the connections of the one before.
    for (const earlier of lives.values()) if (earlier.life > 0 && earlier.life < life) this.close(earlier);
    const isClosed = life > 0 && [...lives.keys()].some((other) => other > life);
    const caller = { host, life, isClosed, floor: 1, answers: new Map() };
    this.inbound.set(host, lives.set(life, caller));
    return caller;
  }

  private takeRequest(from: number, packet: Packet): void {
    const { address } = packet;
    const handler = this.handlers.get(packet.kind);
    if (handler === undefined || address.to !== this.life) {
      this.wire.send(from, packet.reply(handler === undefined ? 'refused' : 'hello', this.life));
      return;
    }
    const caller = this.caller(from, address.from);
    for (; caller.floor < address.floor; caller.floor++) caller.answers.delete(caller.floor);
    if (caller.isClosed || address.call < caller.floor) return;
    const known = caller.answers.get(address.call);
    if (known === undefined) this.scheduler.spawn(this.handle(handler, packet, caller));
    else if (known !== null) this.wire.send(from, known);
  }

  private *handle(handler: Handler<never, unknown>, packet: Packet, caller: Inbound): Task {
    const { call } = packet.address;
    caller.answers.set(call, null);
    let reply: Packet;
    try {
      reply = packet.reply('answer', this.life, yield* handler(packet.body as never, caller));
    } catch (thrown) {
      reply = packet.reply('failure', this.life, failureOf(thrown));
    }
    if (caller.isClosed || call < caller.floor) return;
    caller.answers.set(call, reply);
    this.wire.send(caller.host, reply);
  }

  private takeClose(from: number, packet: Packet): void {
    const life = packet.address.from;
    this.close(this.caller(from, life));
    const peer = this.outbound.get(from);
    if (peer?.life === life) peer.life = 0;
    for (const open of [...(peer?.open.values() ?? [])]) {
      if (open.life !== life) continue;
      open.reply = packet;
      open.signal.notify();
    }
  }

  private close(caller: Inbound): void {
    if (caller.isClosed) return;
    caller.isClosed = true;
    caller.answers.clear();
    for (const listener of this.closeListeners) listener(caller);
  }
}
