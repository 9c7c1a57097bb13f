import type { Packet } from '../../programs/kernel/packet.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { ClientRequest } from '../definition/checks.ts';
import type { SystemDefinition } from '../definition/programs.ts';

/** A longer request is not kept, and so never repeated. */
const REQUEST_BYTES_MAX = 256 * 1024;
const HEAD_BYTES_MAX = 2_048;
const REQUEST_LINE = /^([A-Z]{3,7}) (\S+) HTTP\/1\.[01]\r\n/;
/** An interim answer, such as 100 Continue, is passed over. */
const STATUS_LINE = /HTTP\/1\.[01] ([2-5]\d\d|101)/;

/** One request on a client's connection, and the status of its answer. */
export class Exchange {
  readonly client: number;
  readonly service: number;
  readonly address: string;
  readonly port: number;
  readonly connection: number;
  readonly startUs: Us;
  /** The request, in Latin-1. */
  sent = '';
  answered = '';
  status: number | null = null;
  endUs: Us | null = null;

  constructor(client: number, service: number, { connection, address, toPort }: Packet, startUs: Us) {
    this.client = client;
    this.service = service;
    this.address = address;
    this.port = toPort;
    this.connection = connection;
    this.startUs = startUs;
  }

  /** Method and path; undefined where the bytes are not HTTP. */
  get line(): readonly [method: string, path: string] | undefined {
    return REQUEST_LINE.exec(this.sent)?.slice(1) as [string, string] | undefined;
  }

  /** Method and path, without the query and with `:id` for each part that has a digit. */
  get route(): string {
    const [method, path = ''] = this.line ?? [];
    return `${method} ${path.replace(/\?.*/, '').replace(/\/(?!v\d+(\/|$))[^/]*\d[^/]*/g, '/:id')}`;
  }

  /** Whether the client has sent all of an ordinary request. */
  get isWhole(): boolean {
    const bodyAt = this.sent.indexOf('\r\n\r\n') + 4;
    const head = this.sent.slice(0, bodyAt);
    if (bodyAt < 4 || this.line === undefined || /^upgrade:/im.test(head)) return false;
    if (/^transfer-encoding:.*chunked/im.test(head)) return this.sent.endsWith('0\r\n\r\n');
    return this.sent.length - bodyAt === Number(/^content-length: *(\d+)/im.exec(head)?.[1] ?? 0);
  }
}

interface Stream {
  /** The next segment that is new, in each direction. The others are retransmissions. */
  request: number;
  answer: number;
  current: Exchange | null;
}

/** Reads the HTTP/1 traffic between clients and services off the wire, so that it needs no help from any program. */
export class Exchanges {
  readonly all: Exchange[] = [];
  private readonly world: World;
  private readonly services: number;
  private readonly streams = new Map<number, Stream>();

  /** Hosts below `services` are services. */
  constructor(world: World, services: number) {
    this.world = world;
    this.services = services;
  }

  onSend(from: number, to: number, packet: Packet): void {
    const isRequest = from >= this.services;
    if (isRequest === to >= this.services) return;
    const key = keyOf(packet, from, to);
    if (isRequest && packet.kind === 'syn' && !this.streams.has(key))
      this.streams.set(key, { request: 0, answer: 0, current: null });
    const stream = this.streams.get(key);
    if (stream === undefined) return;
    if (packet.kind !== 'data') {
      if (isRequest && stream.current !== null && isEnd(packet)) stream.current.endUs ??= this.world.nowUs;
    } else if (isRequest) this.requested(stream, from, to, packet);
    else this.answered(stream, packet);
  }

  onDeliver(from: number, to: number, packet: Packet): void {
    if (from >= this.services || to < this.services) return;
    const exchange = this.streams.get(keyOf(packet, from, to))?.current;
    if (exchange && (isEnd(packet) || (packet.kind === 'data' && exchange.status !== null)))
      exchange.endUs ??= this.world.nowUs;
  }

  requests(): ClientRequest[] {
    const nameOf = (host: number): string => this.world.machines[host]!.name;
    return this.all.flatMap(({ line, client, service, status, startUs, endUs }) =>
      line === undefined
        ? []
        : [
            {
              client: nameOf(client),
              service: nameOf(service),
              method: line[0],
              path: line[1],
              status,
              startUs,
              endUs,
            },
          ],
    );
  }

  private requested(stream: Stream, from: number, to: number, packet: Packet): void {
    if (packet.sequence !== stream.request) return;
    stream.request++;
    if (stream.current === null || stream.current.status !== null) {
      stream.current = new Exchange(from, to, packet, this.world.nowUs);
      this.all.push(stream.current);
    }
    if (stream.current.sent.length < REQUEST_BYTES_MAX) stream.current.sent += latin1(packet.bytes);
  }

  private answered(stream: Stream, { sequence, bytes }: Packet): void {
    const exchange = stream.current;
    if (sequence !== stream.answer) return;
    stream.answer++;
    if (exchange === null || exchange.status !== null || exchange.answered.length > HEAD_BYTES_MAX) return;
    exchange.answered += latin1(bytes.subarray(0, HEAD_BYTES_MAX));
    exchange.status = statusIn(exchange.answered);
  }
}

export function statusIn(answer: string): number | null {
  const found = STATUS_LINE.exec(answer);
  return found === null ? null : Number(found[1]);
}

export const latin1 = ({ buffer, byteOffset, length }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, length).toString('latin1');

const isEnd = ({ kind }: Packet): boolean => kind === 'fin' || kind === 'reset';

/** The same in both directions. There are at most 64 hosts. */
const keyOf = ({ connection }: Packet, from: number, to: number): number =>
  (connection * 64 + Math.max(from, to)) * 64 + Math.min(from, to);

/** Begins to read the clients' requests. Undefined where nobody would read them. */
export function watchExchanges(world: World, definition: SystemDefinition, services: number): Exchanges | undefined {
  if (!definition.checks && definition.atEnd === undefined) return undefined;
  const exchanges = new Exchanges(world, services);
  world.network.taps.unshift(exchanges);
  return exchanges;
}
