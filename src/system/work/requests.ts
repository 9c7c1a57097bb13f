/** Follows the clients' connections and requests for the meter. Unlike the checks, it forgets a request once it is over. */
import type { Packet } from '../../programs/kernel/packet.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { type Exchange, Exchanges } from './exchanges.ts';

/** The simulated TLS is one line before the plain bytes. */
const TLS_LINE = /^FIREDRILL-TLS .*\n/;
const TLS_BEGINNING = /^(?:F[A-Z-]*(?: .*\n?)?)?$/;
const REQUEST_LINE = /^([A-Z]{3,9}) (\S+) HTTP\/1\.[01]\r\n/;
const LINE_BEGINNING = /^[A-Z]{0,9}$|^[A-Z]{3,9} [/*h][^\n]*$|^FIREDRILL-[^\n]*$/;
/** Words in lower case or camel case, with dots or dashes, and versions. Any other part of a path looks generated. */
const WORD = /^(?:v\d+|[A-Z]?[a-z_.-]*(?:[A-Z][a-z_.-]{2,})*)$/;
const PROBE =
  /^(?:HEAD|OPTIONS) |\/_*(?:health\w*|health-check|read(?:y|iness)z?|live(?:ness)?z?|ping|metrics)_*(?:\/|$)|^GET \/(?:status|up)$/i;
const ROUTE_LENGTH_MAX = 100;
/** A client that only waits for a port to open closes its connection sooner, and stops after its first success. */
const HELD_US = 50 * MS;
const KNOCKS_MAX = 3;

export interface Request {
  readonly exchange: Exchange;
  readonly path: string;
  readonly route: string;
  /** It only asks whether the service is up. */
  readonly isProbe: boolean;
  hasChangedData: boolean;
}

export class Requests {
  /** The service has not begun to answer these, and their clients still wait. */
  open: Request[] = [];
  /** When a client first sent data in another protocol than HTTP/1. */
  otherSinceUs: Us = Infinity;
  /** By host and port, as in `api:3000`: how often clients have tried to connect, unless they got through once. */
  readonly refused = new Map<string, { host: number; port: number; attempts: number }>();
  /** Whether the clients' work consists of connections without a word, as that of a subscriber may. */
  hasSilentWork = false;
  /** The services that clients have connected to. */
  readonly connected = new Set<number>();
  /** Since when connections are open on which nothing has been sent. */
  private readonly silent = new Map<string, Us>();
  private knocks = 0;
  private readonly accepted = new Set<string>();
  private readonly world: World;
  private readonly exchanges: Exchanges;
  private readonly onEnd: (request: Request) => void;
  /** Their first line is not complete yet. */
  private begun: Exchange[] = [];
  private readonly speaksHttp = new Set<string>();

  constructor(world: World, services: number, onEnd: (request: Request) => void) {
    this.world = world;
    this.exchanges = new Exchanges(world, services);
    this.onEnd = onEnd;
  }

  /** A packet between a client and a service. `isRequest`: the client sends it. */
  onSend(from: number, to: number, packet: Packet, isRequest: boolean): void {
    if (packet.kind === 'syn' && isRequest) this.tried(to, packet.toPort);
    if (packet.kind === 'accept' && !isRequest) {
      this.connected.add(from);
      this.silent.set(`${to} ${packet.connection}`, this.world.nowUs);
      this.accepted.add(this.placeOf(from, packet.fromPort));
      this.refused.delete(this.placeOf(from, packet.fromPort));
    }
    if (isRequest && this.silent.size > 0) this.followSilent(from, packet);
    if (packet.kind === 'datagram' && isRequest) this.sawOther();
    if (packet.kind === 'data' && !isRequest && !this.isHttp(to, packet.connection)) {
      // In some protocols only the service speaks.
      if (!this.begun.some((each) => each.client === to && each.connection === packet.connection)) this.sawOther();
    }
    this.exchanges.onSend(from, to, packet);
    this.update();
  }

  onDeliver(from: number, to: number, packet: Packet): void {
    this.exchanges.onDeliver(from, to, packet);
    this.update();
  }

  isHttp(client: number, connection: number): boolean {
    return this.speaksHttp.has(`${client} ${connection}`);
  }

  /** The requests that are still open have got no answer. */
  end(): void {
    if ([...this.silent.values()].some((sinceUs) => sinceUs < this.world.nowUs - HELD_US)) this.hasSilentWork = true;
    for (const request of this.open.splice(0)) this.onEnd(request);
  }

  private followSilent(client: number, { kind, connection }: Packet): void {
    const key = `${client} ${connection}`;
    const isEnd = kind === 'fin' || kind === 'reset';
    if (isEnd) this.hasSilentWork ||= (this.silent.get(key) ?? Infinity) < this.world.nowUs - HELD_US;
    if (isEnd && this.silent.has(key) && ++this.knocks > KNOCKS_MAX) this.hasSilentWork = true;
    if (isEnd || kind === 'data') this.silent.delete(key);
  }

  private placeOf(host: number, port: number): string {
    return `${this.world.machines[host]!.name}:${port}`;
  }

  private tried(host: number, port: number): void {
    const place = this.placeOf(host, port);
    if (!this.accepted.has(place))
      this.refused.set(place, { host, port, attempts: (this.refused.get(place)?.attempts ?? 0) + 1 });
  }

  private sawOther(): void {
    this.otherSinceUs = Math.min(this.otherSinceUs, this.world.nowUs);
  }

  private update(): void {
    const { all } = this.exchanges;
    if (all.length + this.begun.length > 0)
      this.begun = [...this.begun, ...all.splice(0)].filter((exchange) => !this.identify(exchange));
    if (!this.open.some(isOver)) return;
    const ended = this.open.filter(isOver);
    this.open = this.open.filter((request) => !isOver(request));
    for (const request of ended) this.onEnd(request);
  }

  /** False while too few bytes have come to tell what they are. */
  private identify(exchange: Exchange): boolean {
    const { client, connection, status, endUs } = exchange;
    const sent = exchange.sent.replace(TLS_LINE, '');
    const [, method, path] = REQUEST_LINE.exec(sent) ?? [];
    if (path !== undefined || status !== null) this.speaksHttp.add(`${client} ${connection}`);
    if (path !== undefined) {
      const route = routeOf(method!, path);
      this.open.push({ exchange, path, route, isProbe: PROBE.test(route), hasChangedData: false });
      return true;
    }
    // The rest of a body that was answered early, or the frames of a WebSocket, belong to a request that has been counted.
    const isMore = this.isHttp(client, connection);
    const isAnswered = !TLS_BEGINNING.test(exchange.answered);
    if (LINE_BEGINNING.test(sent) && !isAnswered) return endUs !== null;
    if (!isMore) this.sawOther();
    return true;
  }
}

const isOver = ({ exchange }: Request): boolean => exchange.status !== null || exchange.endUs !== null;

function routeOf(method: string, path: string): string {
  const parts = path.replace(/^\w+:\/\/[^/]*|[?#].*/g, '').split('/');
  return `${method} ${parts.map((part) => (WORD.test(part) ? part : ':id')).join('/')}`.slice(0, ROUTE_LENGTH_MAX);
}
