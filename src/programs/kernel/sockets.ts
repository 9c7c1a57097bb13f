import type { IoEvent } from '../../sim/events.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { invariantBroken } from '../../sim/invariant.ts';
import type { World } from '../../sim/world.ts';
import type { Agenda } from './agenda.ts';
import { type Address, type Bound, type DatagramPort, LOOPBACK, type StreamEnd, type StreamEvents } from './calls.ts';
import type { TurnClock } from './clock.ts';
import { Connection } from './connection.ts';
import { HeldPorts } from './held-ports.ts';
import { markOf } from './io-marks.ts';
import type { Names, Silence } from './names.ts';
import type { Owner } from './owner.ts';
import { addressOn, hostAmong, isFromSegment, isLoopback, type Packet, packetOf, rebuff, reversed } from './packet.ts';
import { ANY_IPV4, destinationOf, isWildcard, Ports, type Receiver } from './ports.ts';
import type { SendFate, SendWatcher } from './send-watcher.ts';
import type { Wire } from './wire.ts';

/** Linux's ip_local_port_range. */
const PORT_MIN = 32_768;
const PORTS = 28_232;
/** Unix sockets are told apart by their paths, and share a port that TCP cannot have. */
const UNIX_PORT = 0;

/** The ports and connections of a host. They outlast its programs, but not its power. */
export class Sockets implements Wire<Connection> {
  /** The ports on which firedrill asks an agent inside a program for its coverage. */
  readonly agentPorts = new Set<number>();
  readonly host: Machine;
  readonly agenda: Agenda;
  readonly due: Connection[] = [];
  readonly readable = new Set<Connection>();
  readonly connections = new Map<number, Connection>();
  readonly heldPorts: HeldPorts;
  hasConnected = false;
  names: Names | undefined;
  conditions: { readonly sends?: SendWatcher | undefined } = {};
  private readonly world: World;
  private readonly firstSeed: number;
  private readonly clock: TurnClock;
  private readonly listening = new Ports();
  private readonly bound = new Ports();
  private readonly intercepted = new Map<number, Receiver>();
  /** Every connection that this host ever accepted, over restarts too: a late copy of its packets opens none. */
  private readonly accepted: Set<number>;
  /** Packets that wait until the host is no longer busy. */
  private readonly held: [to: number, packet: Packet][] = [];
  /** The names of coverage points are kept, because each write would otherwise join and hash one. */
  private readonly marks = new Map<string | number, string>();
  /** The connections whose packets go nowhere. */
  private readonly silenced = new Map<number, Silence>();
  private count = 0;

  constructor(world: World, host: Machine, agenda: Agenda, clock: TurnClock, accepted: Set<number>) {
    this.world = world;
    this.firstSeed = world.seed;
    this.host = host;
    this.agenda = agenda;
    this.clock = clock;
    this.accepted = accepted;
    this.heldPorts = new HeldPorts(world);
  }

  get seed(): number {
    return this.firstSeed ^ this.world.salt;
  }

  /** The TCP ports on which something listens. */
  get ports(): number[] {
    return this.listening.numbers.filter((port) => port !== UNIX_PORT);
  }

  /** Those of them that wait for clients, and not for firedrill. */
  get servicePorts(): number[] {
    return this.ports.filter((port) => !this.agentPorts.has(port));
  }

  get listeningAddresses(): string[] {
    return this.ports.flatMap((port) => this.listening.addressesOf(port));
  }

  /** Whether something listens on this port for other hosts, and not only on loopback. */
  isOpenToOthers(port: number): boolean {
    return this.listening.find(addressOn(this.host), port) !== undefined;
  }

  /** With `refusal`, the attempt fails with that errno. With `to.host`, the address is one of that host, be it its loopback. */
  connect(owner: Owner, to: Address & { host?: number }, events: StreamEvents, localPort = 0, refusal = ''): StreamEnd {
    const { path } = to;
    const asked = path ?? destinationOf(to.address);
    const balanced = this.names?.balance(asked, to.port, this.host.id);
    const chosen = typeof balanced === 'object' ? balanced : undefined;
    const address = chosen === undefined ? asked : this.addressOf(chosen.host);
    const peer = path === undefined ? (to.host ?? this.hostAt(address)) : this.host.id;
    const seen = to.host === undefined ? asked : this.addressOf(peer);
    const freePort = this.freePort();
    const fromPort = localPort || freePort;
    const toPort = path === undefined ? (chosen ?? to).port : UNIX_PORT;
    const flow = { connection: (this.host.incarnation << 20) + this.count, fromPort, toPort, address };
    const local = path === undefined ? { address: sourceOf(this.host, seen), port: fromPort } : unixAddress('');
    const remote = path === undefined ? { address: seen, port: to.port } : unixAddress(path);
    const connection = new Connection(this, owner, peer, flow, local, remote);
    const isTaken = localPort !== 0 && this.listening.has(localPort);
    const unreachable = typeof balanced === 'string' ? balanced : 'ENETUNREACH';
    const error = refusal || (peer < 0 ? unreachable : isTaken ? 'EADDRINUSE' : '');
    connection.events = events;
    if (!owner.isAlive) connection.abandon();
    else if (error !== '') connection.refuse(error);
    else {
      this.connections.set(keyOf(peer, flow.connection, fromPort), connection);
      const silence = this.names?.pods?.silenceOf({ ...flow, protocol: 'TCP', from: this.host.id, to: peer });
      if (silence !== undefined) this.silenced.set(keyOf(peer, flow.connection, fromPort), silence);
      this.passes({ type: 'connect', peer });
      this.hasConnected = true;
      connection.connect();
    }
    return connection;
  }

  listen(owner: Owner, at: Address, accept: (end: StreamEnd) => StreamEvents): Bound | string {
    return this.take(this.listening, owner, at, this.acceptor(owner, at, accept));
  }

  /** Takes the connections of other hosts to this port, in the place of the program that listens there. */
  intercept(owner: Owner, port: number, accept: (end: StreamEnd) => StreamEvents): void {
    this.intercepted.set(port, this.acceptor(owner, { address: '', port }, accept));
  }

  private acceptor(owner: Owner, at: Address, accept: (end: StreamEnd) => StreamEvents): Receiver {
    return (from, packet) => {
      const key = keyOf(from, packet.connection, packet.toPort);
      if (this.accepted.has(key)) {
        this.rebuff(from, packet);
        return;
      }
      const { address, fromPort, toPort } = packet;
      const local = at.path === undefined ? { address, port: toPort } : unixAddress(at.path);
      const source = from === this.host.id ? sourceOf(this.host, address) : this.addressOf(from);
      const remote = at.path === undefined ? { address: source, port: fromPort } : unixAddress('');
      const connection = new Connection(this, owner, from, reversed(packet), local, remote);
      this.accepted.add(key);
      this.passes({ type: 'accept', peer: from });
      this.connections.set(key, connection);
      connection.receive(packet);
      owner.enter(() => {
        connection.events = accept(connection);
        connection.events.onOpen();
      });
    };
  }

  bind(
    owner: Owner,
    at: Address,
    receive: (from: Address, bytes: Uint8Array, to: string) => void,
  ): DatagramPort | string {
    const { host } = this;
    let refused: (() => void) | undefined;
    const bound = this.take(this.bound, owner, at, (from, { kind, address, fromPort, bytes }) => {
      if (kind === 'unreachable') owner.enter(() => refused?.());
      else
        owner.enter(() =>
          receive({ address: sourceOf(this.world.machines[from]!, address), port: fromPort }, bytes, address),
        );
    });
    if (typeof bound === 'string') return bound;
    const counts: number[] = [];
    const send = (to: Address, bytes: Uint8Array, onRefused?: () => void): void => {
      refused = onRefused;
      const address = destinationOf(to.address);
      const peer = this.hostAt(address);
      if (peer < 0 || !owner.isAlive) return;
      const flow = {
        connection: (host.incarnation << 16) + bound.port,
        fromPort: bound.port,
        toPort: to.port,
        address,
      };
      if (this.names?.pods?.silenceOf({ ...flow, protocol: 'UDP', from: host.id, to: peer })) return;
      counts[peer] = (counts[peer] ?? 0) + 1;
      this.sendDatagram(owner, peer, packetOf('datagram', flow, counts[peer], onRefused ? 1 : 0, Buffer.from(bytes)));
    };
    return { ...bound, send };
  }

  fateOf(connection: Connection, owner: Owner, bytes: number, isFirst: boolean): SendFate {
    const { sends } = this.conditions;
    if (sends === undefined) return 'sent';
    const packets = () => isFromSegment(connection.flow, connection.nextSegment());
    return sends.visit({ host: this.host.id, peer: connection.peer, owner, bytes, connection, isFirst, packets });
  }

  private sendDatagram(owner: Owner, peer: number, packet: Packet): void {
    const fate = this.conditions.sends?.visit({
      host: this.host.id,
      peer,
      owner,
      bytes: packet.bytes.length,
      connection: undefined,
      isFirst: false,
      packets: () => (other) => other === packet,
    });
    if (fate !== 'lost') this.send(peer, packet);
  }

  receive(from: number, packet: Packet): void {
    const { kind, address, toPort } = packet;
    if (kind === 'datagram' || kind === 'unreachable') {
      const receiver = this.bound.find(kind === 'datagram' ? address : sourceOf(this.host, address), toPort);
      if (receiver === undefined) this.rebuff(from, packet);
      else receiver(from, packet);
      return;
    }
    const connection = this.connections.get(keyOf(from, packet.connection, toPort));
    const listener = kind === 'syn' ? this.listenerOf(from, packet) : undefined;
    if (connection !== undefined) connection.receive(packet);
    else if (listener !== undefined) listener(from, packet);
    else this.rebuff(from, packet);
  }

  private listenerOf(from: number, { address, toPort }: Packet): Receiver | undefined {
    return (from === this.host.id ? undefined : this.intercepted.get(toPort)) ?? this.listening.find(address, toPort);
  }

  /** Hands programs what has arrived for them. */
  deliver(): void {
    for (const connection of this.readable) {
      if (this.clock.isBusy) return;
      this.readable.delete(connection);
      connection.deliver();
    }
  }

  /** To be called at the end of each event. */
  flush(): void {
    if (this.clock.isBusy) return;
    if (this.held.length > 0) for (const [to, packet] of this.held.splice(0)) this.send(to, packet);
    for (let next = this.due.shift(); next !== undefined; next = this.due.shift()) next.flush();
  }

  send(to: number, packet: Packet): void {
    if (this.silenced.size > 0 && this.silenced.has(keyOf(to, packet.connection, packet.fromPort))) return;
    if (this.clock.isBusy) this.held.push([to, packet]);
    else if (this.conditions.sends?.holds(this.host.id, to, packet)) return;
    else if (this.host.isUp) this.host.send(to, packet);
    else this.world.network.send(this.host.id, to, packet);
  }

  /** Every program of the host has been killed. */
  closeAll(): void {
    for (const connection of this.connections.values()) connection.close();
    this.listening.clear();
    this.bound.clear();
  }

  /** The name begins with `IO_MARK` of the search. */
  passes(event: IoEvent): void {
    const key = event.type === 'send' && !event.isFirst ? event.peer : markOf(event);
    if (!this.marks.has(key)) this.marks.set(key, `io:${this.host.name} ${markOf(event)}`);
    this.host.reached(this.marks.get(key)!, event);
  }

  noteSplit(peer: number, bytes: number, readyBytes: number): void {
    const text = `a split read gives it only the first ${bytes} of ${readyBytes} bytes from ${this.world.machines[peer]?.name}`;
    this.world.trace.note(this.world.nowUs, this.host.id, text, { type: 'split-read' });
  }

  answersArp({ peer, flow }: Connection): boolean {
    const isVacant = this.silenced.get(keyOf(peer, flow.connection, flow.fromPort)) === 'vacant';
    return !isVacant && this.world.machines[peer]?.powered === true;
  }

  /** One of the two hosts has given up its address, so their connections get no answer any more. */
  loseTouchWith(peer: number): void {
    for (const [key, connection] of this.connections) if (connection.peer === peer) this.silenced.set(key, 'vacant');
  }

  forget(connection: Connection): void {
    const { peer, flow } = connection;
    this.heldPorts.forget(connection);
    const key = keyOf(peer, flow.connection, flow.fromPort);
    this.connections.delete(key);
    this.silenced.delete(key);
  }

  broken({ remote }: Connection, text: string): never {
    return invariantBroken(
      this.world,
      `the connection of ${this.host.name} with ${remote.address}:${remote.port} ${text}`,
    );
  }

  private addressOf(host: number): string {
    return addressOn(this.world.machines[host]!);
  }

  /** -1 for an address that no host has, or has had. */
  private hostAt(address: string): number {
    const host = this.names?.pods?.formerHostAt(address) ?? hostAmong(this.world.machines, address, this.host.id);
    return this.world.machines[host] === undefined ? -1 : host;
  }

  private rebuff(from: number, packet: Packet): void {
    const answer = rebuff(packet);
    if (answer !== null) this.send(from, answer);
  }

  freePort(): number {
    for (;;) {
      const port = PORT_MIN + (this.count++ % PORTS);
      if (!this.listening.has(port) && !this.bound.has(port)) return port;
    }
  }

  private take(ports: Ports, owner: Owner, at: Address, receiver: Receiver): Bound | string {
    const address = at.path ?? (isWildcard(at.address) ? '' : destinationOf(at.address));
    if (at.path === undefined && address !== '' && address !== ANY_IPV4 && this.hostAt(address) !== this.host.id)
      return 'EADDRNOTAVAIL';
    if (this.names?.pods?.formerHostAt(address) !== undefined) return 'EADDRNOTAVAIL';
    const port = at.path === undefined ? at.port || this.freePort() : UNIX_PORT;
    const giveBack = owner.isAlive ? ports.take(address, port, receiver, at.isShared) : null;
    if (giveBack === null) return 'EADDRINUSE';
    const bound = { port, close: () => void (owner.opened.delete(bound) && giveBack()) };
    owner.opened.add(bound);
    return bound;
  }
}

const unixAddress = (path: string): Address => ({ address: '', port: 0, path });

/** The address from which a host sends to `destination`. */
export function sourceOf(host: Machine, destination: string): string {
  if (!isLoopback(destination)) return addressOn(host);
  return destination === '::1' ? destination : LOOPBACK;
}

/** At most 64 hosts, so that this stays below 2^53. */
function keyOf(peer: number, connection: number, ownPort: number): number {
  return (connection * 64 + peer) * 65_536 + ownPort;
}
