/** Counts the work of a run from outside. It adds no event and no record, so the run and its hash stay as they are. */

import type { Engine } from '../../engine/engine.ts';
import type { FactLog } from '../../plan/facts/fact-log.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { Totals } from '../../plan/facts/facts.ts';
import type { Packet } from '../../programs/kernel/packet.ts';
import type { ServerFaults } from '../../programs/servers/faults.ts';
import { NO_ANSWER, OTHER_ROUTES } from '../../report/exercised.ts';
import type { Message } from '../../sim/api.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { atFirstUse } from '../definition/load-at-once.ts';
import { Answers } from './answers.ts';
import { FaultMeter } from './fault-meter.ts';
import { type Request, Requests } from './requests.ts';
import type * as Statements from './statements.ts';

const statements = atFirstUse<typeof Statements>(new URL('./statements.ts', import.meta.url));

const ROUTES_MAX = 100;
/** For so long a service may still be at work on a request whose client has given up. */
const ORPHAN_US = 10 * SECOND;

/** What only a system of Node programs has. */
export interface ProgramHosts {
  /** The real servers, with the function that defined each. */
  readonly servers: readonly { readonly host: number; readonly name: string; readonly definedBy: string }[];
  readonly faults: ServerFaults;
  /** The nodes of a log also write for each other and in the background, so no request can be named as the cause. */
  readonly isReplicated: boolean;
  /** The TCP ports on which a host listens now. */
  ports(host: number): readonly number[];
}

export class Meter {
  readonly world: World;
  readonly services: number;
  readonly clients: readonly number[];
  /** Undefined for a system of state machines. */
  readonly programs: ProgramHosts | undefined;
  readonly requests: Requests;
  readonly answers = new Answers();
  /** Hosts that accepted a connection from another, and hosts that sent anything to another. */
  readonly visited = new Set<number>();
  readonly senders = new Set<number>();
  /** Hosts that opened a connection. */
  readonly callers = new Set<number>();
  /** By real server: whether it got a statement, and whether the clients' work or only their probes caused one. */
  readonly used = new Set<number>();
  readonly reached = new Set<number>();
  readonly probed = new Set<number>();
  /** The first errors with which servers answered statements, and how often. */
  readonly rejections = new Map<string, number>();
  /** Whether a service changed data or called an outside API. */
  hasEffects = false;
  /** Whether a service sent data to another. */
  havePeersTalked = false;
  /** By host: the ports on which it listened when the clients had ended. */
  ports: readonly (readonly number[])[] = [];
  private isCounting = true;
  private readonly faults: FaultMeter;
  /** Each route as it is published. */
  private readonly routes = new Set<string>();
  /** The classes of statements that came before the first request, and so need none. */
  private readonly background = new Set<string>();
  private hasRequests = false;
  private orphanedUs: Us = -Infinity;

  /** Hosts below `services` are services. */
  constructor(engine: Engine, services: number, clients: readonly number[], programs?: ProgramHosts) {
    const { world } = engine;
    this.world = world;
    this.services = services;
    this.clients = clients;
    this.programs = programs;
    this.requests = new Requests(world, services, (request) => this.ended(request));
    const openSince = (): Us | null =>
      this.requests.open[0]?.exchange.startUs ?? (this.routes.size > 0 ? Infinity : null);
    this.faults = new FaultMeter(engine, openSince, (kind) => this.facts?.add('faultsAtWork', { kind }));
    if (programs !== undefined) programs.faults.listener = this;
    this.count('meteredRuns');
    this.watchNetwork();
    this.watchDisks();
  }

  /** The clients have ended. What checks and auditors do from now on meets no fault, and is not counted. */
  stop(): void {
    this.requests.end();
    this.ports = this.world.machines.map(({ id }) => this.programs?.ports(id) ?? []);
    this.isCounting = false;
  }

  /** A real server or an outside API passes a point. `peer` is the host of its client. */
  passes(host: number, point: string, what: string, peer: number): void {
    const embedded = host === peer ? 'sqlite' : undefined;
    const definedBy = this.programs?.servers.find((server) => server.host === host)?.definedBy ?? embedded;
    const work = statements().workAt(definedBy, point, what);
    // The exporters and the operator of a scenario are not the system's work.
    if (work === undefined || (peer >= this.services && (peer === host || !this.clients.includes(peer)))) return;
    const key = `${host} ${point} ${what}`;
    const { open, otherSinceUs } = this.requests;
    const isAsked = open.some(({ isProbe }) => !isProbe);
    if (!isAsked && !this.hasRequests && otherSinceUs === Infinity) this.background.add(key);
    // A worker may do its part after the answer, and even after the clients have ended.
    else if (!work.isChatter && (!this.background.has(key) || (work.changesData && this.isCounting)))
      this.reached.add(host);
    if (!this.isCounting) return;
    if (isAsked || otherSinceUs < Infinity) this.reached.add(host);
    else if (open.length > 0) this.probed.add(host);
    const { name } = this.world.machines[host]!;
    if (!this.used.has(host) && definedBy !== undefined) this.facts?.add('servers', { server: name, definedBy });
    this.used.add(host);
    this.hasEffects ||= host >= this.services;
    for (const counted of work.counted) this.facts?.add(counted, { server: name });
    if (work.changesData) this.changed(open);
  }

  rejects(host: number, error: string): void {
    const text = `${this.world.machines[host]!.name} rejected a statement: ${error}`;
    if (this.isCounting && (this.rejections.size < ROUTES_MAX || this.rejections.has(text)))
      this.rejections.set(text, (this.rejections.get(text) ?? 0) + 1);
  }

  /** It is undefined once the clients have ended. */
  private get facts(): FactLog | undefined {
    return this.isCounting ? factsIn(this.world) : undefined;
  }

  private count(total: keyof Totals, more = 1): void {
    if (this.isCounting) factsIn(this.world).totals[total] += more;
  }

  private watchNetwork(): void {
    const { network } = this.world;
    network.taps.unshift({
      onSend: (from, to, message) => {
        if (this.isCounting && from !== to) this.sent(from, to, message);
      },
      onDeliver: (from, to, message) => {
        if (this.isCounting && this.programs !== undefined && this.clients.includes(to))
          this.requests.onDeliver(from, to, message as Packet);
      },
    });
  }

  private sent(from: number, to: number, message: Message): void {
    const { kind, connection } = message as Packet;
    const isTcp = this.programs !== undefined;
    const client = from < this.services ? to : from;
    const isOfClient = isTcp && Math.min(from, to) < this.services && this.clients.includes(client);
    if (isOfClient) this.requests.onSend(from, to, message as Packet, from === client);
    if (isTcp && kind === 'accept') this.visited.add(from);
    if (isTcp && kind === 'syn') this.callers.add(from);
    const hasData = !isTcp || kind === 'data' || kind === 'datagram';
    if (!hasData && kind !== 'syn') return;
    this.faults.sawTraffic(from);
    this.faults.sawTraffic(to);
    if (!hasData) return;
    this.senders.add(from);
    this.havePeersTalked ||= Math.max(from, to) < this.services;
    if (!isOfClient || !this.requests.isHttp(client, connection)) this.count('messages');
  }

  /** Programs write through the page cache, which their kernel marks. State machines send requests to the disk itself. */
  private watchDisks(): void {
    const { world, programs } = this;
    const { afterEvent, onMark } = world;
    const seen = world.machines.slice(0, this.services).map(() => ({ writes: 0, others: 0 }));
    world.onMark = (mark, host, count, event) => {
      if (mark === 'file-changed') this.wrote(host, 1);
      onMark?.(mark, host, count, event);
    };
    world.afterEvent = (host) => {
      afterEvent?.(host);
      const last = seen[host];
      if (last === undefined || !this.isCounting) return;
      const { writes, reads, fsyncs } = world.machines[host]!.disk.counters;
      if (writes !== last.writes || reads + fsyncs !== last.others) this.faults.sawDisk(host);
      if (writes > last.writes && programs === undefined) this.wrote(host, writes - last.writes);
      last.writes = writes;
      last.others = reads + fsyncs;
    };
  }

  private wrote(host: number, writes: number): void {
    if (!this.isCounting || host >= this.services) return;
    this.faults.sawDisk(host);
    if (this.programs?.servers.some((server) => server.host === host)) return;
    this.count('fileWrites', writes);
    const suspects = this.programs?.isReplicated ? [] : this.requests.open;
    this.changed(suspects.filter(({ exchange }) => exchange.service === host));
  }

  /** A change is put down to a route only where no other route can have caused it. Writes are suspected before reads. */
  private changed(open: readonly Request[]): void {
    const writes = open.filter(({ route }) => !/^(GET|HEAD|OPTIONS) /.test(route));
    const [first, ...others] = writes.length > 0 ? writes : open;
    const isClear =
      others.every(({ route }) => route === first!.route) && this.world.nowUs > this.orphanedUs + ORPHAN_US;
    this.hasEffects = true;
    if (first !== undefined && isClear)
      ([first, ...others].find((each) => !each.hasChangedData) ?? first).hasChangedData = true;
    else if (first !== undefined || this.hasRequests) this.count('otherChanges');
  }

  private ended(request: Request): void {
    const { status } = request.exchange;
    if (this.routes.size < ROUTES_MAX) this.routes.add(request.route);
    const route = this.routes.has(request.route) ? request.route : OTHER_ROUTES;
    this.hasRequests ||= !request.isProbe;
    if (status === null) this.orphanedUs = this.world.nowUs;
    this.facts?.add('requests', { status: status === null ? NO_ANSWER : `${Math.floor(status / 100)}xx`, route });
    if (request.hasChangedData) this.facts?.add('changingRoutes', { route });
    this.answers.add(request, route);
  }
}
