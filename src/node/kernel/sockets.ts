import type { Host } from '../../sim/api.ts';
import {
  type Address,
  type Bound,
  type DatagramPort,
  LOOPBACK,
  type StreamEnd,
  type StreamEvents,
} from '../syscalls.ts';
import type { Agenda } from './agenda.ts';
import { Connection, type Wire } from './connection.ts';
import type { Owner } from './owner.ts';
import { addressOf, hostAt, type Packet, packetOf, rebuff, reversed } from './packet.ts';

/** Linux's ip_local_port_range. */
const PORT_MIN = 32_768;
const PORTS = 28_232;

type Receiver = (from: number, packet: Packet) => void;

/** The ports and connections of a host. */
export class Sockets implements Wire {
  readonly host: Host;
  readonly agenda: Agenda;
  readonly due: Connection[] = [];
  readonly connections = new Map<number, Connection>();
  readonly isPowered: (host: number) => boolean;
  private readonly listening = new Map<number, Receiver>();
  private readonly bound = new Map<number, Receiver>();
  /** Every connection that this host ever accepted, over restarts too: a late copy of its packets opens none. */
  private readonly accepted: Set<number>;
  private count = 0;

  constructor(host: Host, agenda: Agenda, accepted: Set<number>, isPowered: (host: number) => boolean) {
    this.host = host;
    this.agenda = agenda;
    this.accepted = accepted;
    this.isPowered = isPowered;
  }

  connect(owner: Owner, to: Address, events: StreamEvents): StreamEnd {
    const fromPort = this.freePort();
    const flow = { connection: (this.host.incarnation << 20) + this.count, fromPort, toPort: to.port };
    const connection = new Connection(this, owner, hostAt(to.address, this.host.id), flow);
    if (!owner.isAlive) {
      connection.abandon();
      return connection;
    }
    this.connections.set(keyOf(connection.peer, flow.connection, fromPort), connection);
    connection.events = events;
    connection.connect();
    return connection;
  }

  listen(owner: Owner, at: Address, accept: (end: StreamEnd) => StreamEvents): Bound | null {
    return this.take(this.listening, owner, at.port, (from, packet) => {
      const key = keyOf(from, packet.connection, packet.toPort);
      if (this.accepted.has(key) || (at.address === LOOPBACK && from !== this.host.id)) {
        this.rebuff(from, packet);
        return;
      }
      const connection = new Connection(this, owner, from, reversed(packet));
      this.accepted.add(key);
      this.connections.set(key, connection);
      connection.receive(packet);
      owner.enter(() => {
        connection.events = accept(connection);
        connection.events.onOpen();
      });
    });
  }

  bind(owner: Owner, port: number, receive: (from: Address, bytes: Uint8Array) => void): DatagramPort | null {
    const { host } = this;
    const bound = this.take(this.bound, owner, port, (from, { fromPort, bytes }) => {
      owner.enter(() => receive({ address: from === host.id ? LOOPBACK : addressOf(from), port: fromPort }, bytes));
    });
    if (bound === null) return null;
    const counts: number[] = [];
    const send = (to: Address, bytes: Uint8Array): void => {
      const peer = hostAt(to.address, host.id);
      const flow = { connection: (host.incarnation << 16) + bound.port, fromPort: bound.port, toPort: to.port };
      counts[peer] = (counts[peer] ?? 0) + 1;
      if (owner.isAlive) host.send(peer, packetOf('datagram', flow, counts[peer], 0, Buffer.from(bytes)));
    };
    return { ...bound, send };
  }

  receive(from: number, packet: Packet): void {
    const { kind, toPort } = packet;
    if (kind === 'datagram') {
      this.bound.get(toPort)?.(from, packet);
      return;
    }
    const connection = this.connections.get(keyOf(from, packet.connection, toPort));
    if (connection !== undefined) connection.receive(packet);
    else if (kind === 'syn' && this.listening.has(toPort)) this.listening.get(toPort)?.(from, packet);
    else this.rebuff(from, packet);
  }

  /** To be called at the end of each event. */
  flush(): void {
    for (let next = this.due.shift(); next !== undefined; next = this.due.shift()) next.flush();
  }

  forget({ peer, flow }: Connection): void {
    this.connections.delete(keyOf(peer, flow.connection, flow.fromPort));
  }

  private rebuff(from: number, packet: Packet): void {
    const answer = rebuff(packet);
    if (answer !== null) this.host.send(from, answer);
  }

  private freePort(): number {
    for (;;) {
      const port = PORT_MIN + (this.count++ % PORTS);
      if (!this.listening.has(port) && !this.bound.has(port)) return port;
    }
  }

  private take(ports: Map<number, Receiver>, owner: Owner, wanted: number, receiver: Receiver): Bound | null {
    const port = wanted === 0 ? this.freePort() : wanted;
    if (ports.has(port) || !owner.isAlive) return null;
    const bound = { port, close: () => void (owner.opened.delete(bound) && ports.delete(port)) };
    ports.set(port, receiver);
    owner.opened.add(bound);
    return bound;
  }
}

/** At most 64 hosts, so that this stays below 2^53. */
function keyOf(peer: number, connection: number, ownPort: number): number {
  return (connection * 64 + peer) * 65_536 + ownPort;
}
