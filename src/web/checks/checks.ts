/** The built-in checks. docs/guides/checks.md says what each one does and assumes. */

import { checksIn } from '../../plan/facts/check-log.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { RECORD } from '../../sim/trace.ts';
import type { Checks } from '../../system/definition/checks.ts';
import type { Resolved } from '../../system/definition/defaults.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import type { Checked, ServiceChecks } from '../../system/run/parts.ts';
import type { Exchange } from '../../system/work/exchanges.ts';
import { Repetition } from './repeat.ts';

type Name = 'requestsAnswered' | 'requestsRecover' | 'transactionsEnd' | 'connectionsBounded' | 'databasesIntact';

const ASSUMES: Readonly<Record<Name, string>> = {
  requestsAnswered: 'no correct request takes so long; a long poll would',
  requestsRecover: 'a status from 500 on means failure, and recovery needs no operator',
  transactionsEnd: 'correct code keeps no transaction or lock open for so long while no client is at work',
  connectionsBounded: 'requests that come one after the other do not need more and more connections',
  databasesIntact: 'a SQLite database must survive the faults that the definition lists',
};

/** Routes that are repeated in one run. */
const ROUTES_MAX = 32;
/** In the run without faults, a repeated request must be answered so soon to be repeated in other runs. */
const QUICK_US = 5 * SECOND;
const RETRY_US_MAX = 5 * SECOND;
/** Connections are counted once a round. Two rounds are as long as most idle timeouts of pools. */
const ROUND_US = 5 * SECOND;
/** Growth counts as endless after so many rounds, or after three that have opened so many connections. */
const ROUNDS_MAX = 24;
const GROWTH_MAX = 50;

/** What the run without faults has shown to be normal. All runs of a system share it. */
export class Baseline {
  /** Routes whose request also succeeds when it is repeated. */
  readonly routes = new Set<string>();
  /** Locks that a service holds for as long as it runs, as a leader does. */
  readonly locks = new Set<string>();
}

export class BuiltInChecks implements ServiceChecks {
  private readonly run: Checked;
  private readonly options: Checks;
  private readonly baseline: Baseline;
  private readonly isBaseline: boolean;
  private readonly waitUs: Us;
  private readonly repeatsWrites: boolean;
  private healedUs: Us = 0;
  private watched = 0;

  constructor(run: Checked, definition: Resolved<SystemDefinition>, baseline: Baseline, isBaseline: boolean) {
    const { checks, faultMsMax, atEnd, auditors } = definition;
    this.run = run;
    this.options = typeof checks === 'object' ? checks : {};
    this.baseline = baseline;
    this.isBaseline = isBaseline;
    this.waitUs = (this.options.waitMs ?? Math.max(90_000, 8 * faultMsMax)) * MS;
    this.repeatsWrites = this.options.repeatWrites ?? (atEnd === undefined && auditors === undefined);
  }

  private get nowUs(): Us {
    return this.run.engine.world.nowUs;
  }

  /** The clients may have sent too few requests for a fault that is to come many times. Those that meet it are sent again. */
  feedRepeatedFaults(left: () => number): void {
    const { engine } = this.run;
    if (left() === 0 || !(this.isOn('requestsAnswered') || this.isOn('requestsRecover'))) return;
    for (const request of this.requestsToRepeat()) {
      // The fault may let the first occasion pass.
      for (let misses = 0; misses < 2 && left() > 0 && engine.running;) {
        const before = left();
        if (this.repeat(request, QUICK_US).outcome === null) return;
        if (left() === before) misses++;
      }
    }
  }

  /** The faults have ended. From now on, requests are watched while the clients finish. */
  healed(): void {
    this.healedUs = this.nowUs;
    if (!this.isOn('requestsAnswered')) return;
    this.count('requestsAnswered', this.run.exchanges.requests().length);
    this.run.engine.repeat(this.waitUs, () => {
      this.findUnanswered();
      return this.waitUs / 8;
    });
  }

  /** The clients have ended. False when the run cannot go on. */
  atRest(): boolean {
    const { engine } = this.run;
    const repeats = this.isOn('requestsAnswered') || this.isOn('requestsRecover') || this.isOn('connectionsBounded');
    const requests = repeats ? this.requestsToRepeat() : [];
    const before = this.connections();
    for (const name of Object.keys(ASSUMES) as Name[]) {
      if (!this.isOn(name)) checksIn(engine.world).leftOut('service', name, 'the config has false under "checks"');
    }
    if (this.isBaseline) this.learn(requests);
    else for (const request of requests) if (engine.running) this.mustRecover(request);
    if (this.isOn('requestsRecover')) this.count('requestsRecover', requests.length);
    if (this.isOn('transactionsEnd')) this.count('transactionsEnd', this.run.sessions().length);
    if (engine.running && this.isOn('transactionsEnd')) this.mustEndTransactions();
    if (engine.running && this.isOn('connectionsBounded') && !this.isBaseline) this.mustStopGrowing(requests, before);
    return engine.running;
  }

  /** The services have restarted for the last time. False when the run cannot go on. */
  afterRestart(damaged: () => { on: string; file: string; problem: string } | undefined): boolean {
    const found = this.isOn('databasesIntact') ? damaged() : undefined;
    if (found !== undefined) this.fail('databasesIntact', `${found.file} of ${found.on} is corrupt`, found);
    return found === undefined;
  }

  private count(name: Name, count: number): void {
    checksIn(this.run.engine.world).compared('service', name, '', count);
  }

  private isOn(name: Name): boolean {
    return this.options[name] !== false;
  }

  private fail(name: Name, what: string, facts: Record<string, string | number>): void {
    this.run.engine.report('INV-CHECK', `${name}: ${what}`, {
      ...facts,
      assumes: `${ASSUMES[name]}; checks: { ${name}: false } turns this check off`,
    });
  }

  private note(text: string): void {
    const { trace } = this.run.engine.world;
    if (trace.recording) trace.record(this.nowUs, RECORD.operator, -1, 0, 0, 0, text);
  }

  private nameOf(host: number): string {
    return this.run.engine.world.machines[host]!.name;
  }

  /** The connections that the programs of a host hold. */
  private held(host: number) {
    return [...(this.run.kernel(host)?.sockets.connections.values() ?? [])].filter(({ events }) => events !== null);
  }

  /** A request whose connection one end has lost is not held against the service. */
  private findUnanswered(): void {
    const { all } = this.run.exchanges;
    for (; this.watched < all.length; this.watched++) {
      const exchange = all[this.watched]!;
      const { client, service, connection, startUs, status, endUs } = exchange;
      if (status !== null || endUs !== null) continue;
      if (this.nowUs - Math.max(startUs, this.healedUs) < this.waitUs) return;
      const holds = (host: number, other: number): boolean =>
        this.held(host).some(({ peer, flow }) => peer === other && flow.connection === connection);
      if (exchange.isWhole && holds(client, service) && holds(service, client)) this.unanswered(exchange);
    }
  }

  private unanswered(exchange: Exchange): void {
    const facts = { on: this.nameOf(exchange.service), path: exchange.line![1], waitedUs: this.waitUs };
    this.fail('requestsAnswered', `${exchange.route} is never answered`, facts);
  }

  /** For each route the last request that succeeded in this run, or else the last one. */
  private requestsToRepeat(): Exchange[] {
    const chosen = new Map<string, Exchange>();
    const worked = ({ status }: Exchange): boolean => status !== null && status < 500;
    for (const exchange of this.run.exchanges.all) {
      if (!exchange.isWhole || !(this.repeatsWrites || /^(GET|HEAD) /.test(exchange.sent))) continue;
      const key = keyOf(exchange);
      const other = chosen.get(key);
      const isKnown = this.isBaseline ? worked(exchange) : this.baseline.routes.has(key);
      if (isKnown && (other === undefined || worked(exchange) || !worked(other))) chosen.set(key, exchange);
    }
    return [...chosen.values()].slice(0, ROUTES_MAX);
  }

  private repeat(request: Exchange, limitUs: Us): Repetition {
    const repetition = new Repetition(this.run.kernel(request.client)!, request);
    this.run.waitFor(() => repetition.outcome !== null, this.nowUs + limitUs);
    repetition.close();
    return repetition;
  }

  /** A route that fails when it is repeated, as the creation of a unique row may, says nothing about recovery. */
  private learn(requests: readonly Exchange[]): void {
    for (const request of requests) {
      const { hasSucceeded, outcome } = this.repeat(request, QUICK_US);
      if (hasSucceeded && showsRepeatable(request, outcome as number)) this.baseline.routes.add(keyOf(request));
    }
    for (const { server, locks } of this.run.sessions()) {
      for (const lock of locks) this.baseline.locks.add(`${server} ${lock}`);
    }
  }

  private mustRecover(request: Exchange): void {
    const { engine } = this.run;
    const [method, path] = request.line!;
    const untilUs = this.nowUs + this.waitUs;
    for (let attempts = 1; engine.running; attempts++) {
      const { outcome, hasSucceeded, answer } = this.repeat(request, this.waitUs);
      if (hasSucceeded || !engine.running) return;
      const came = outcome === null ? 'no answer' : `${outcome} ${bodyOf(answer)}`.trim();
      if (attempts === 1) this.note(`the faults are over, and a check repeats ${method} ${path}: ${came}`);
      if (outcome === null && this.isOn('requestsAnswered')) this.unanswered(request);
      else if (!this.isOn('requestsRecover')) return;
      else if (this.nowUs < untilUs) {
        engine.advance(this.nowUs + Math.min((50 * MS) << Math.min(attempts, 10), RETRY_US_MAX));
        continue;
      } else {
        const facts = { on: this.nameOf(request.service), path, last: came, attempts, waitedUs: this.waitUs };
        this.fail('requestsRecover', `${request.route} keeps failing`, facts);
      }
      return;
    }
  }

  /** Sessions in a transaction or with a lock that do nothing, each under a key that stays the same while that lasts. */
  private idleHolders() {
    return new Map(
      this.run.sessions().flatMap((session) => {
        const { server, state, transaction } = session;
        const lock = session.locks.find((each) => !this.baseline.locks.has(`${server} ${each}`));
        const isHolding = state === 'idle in transaction' || (state === 'idle' && lock !== undefined);
        return isHolding
          ? [[`${server} ${session.session} ${transaction?.sinceUs ?? lock}`, { ...session, lock }]]
          : [];
      }),
    );
  }

  private mustEndTransactions(): void {
    const { engine } = this.run;
    let open = this.idleHolders();
    for (const untilUs = this.nowUs + this.waitUs; open.size > 0 && this.nowUs < untilUs;) {
      if (!engine.advance(this.nowUs + SECOND)) return;
      const still = this.idleHolders();
      open = new Map([...open].filter(([key]) => still.has(key)));
    }
    for (const { server, client, transaction, lock, statement, isEmbedded } of open.values()) {
      // A session whose client has died unnoticed is the server's to end, by TCP keep-alive or a timeout.
      const isPair = (each: { server: string; client: string }) => each.server === server && each.client === client;
      const host = engine.world.machine(client)!.id;
      const alive = this.held(host).filter(({ peer }) => this.nameOf(peer) === server).length;
      const orphans = isEmbedded ? 0 : this.run.sessions().filter(isPair).length - alive;
      if ([...open.values()].filter(isPair).length <= orphans) continue;
      const what = `a ${transaction === null ? 'lock' : 'transaction'} of ${client} stays open at ${server}`;
      const facts = { on: client, ...(lock !== undefined && { lock }), statement, waitedUs: this.waitUs };
      this.fail('transactionsEnd', what, facts);
      return;
    }
  }

  /** For each service, its connections but those from the hosts of clients, which are ours by now. */
  private connections(): object[][] {
    const services = this.run.engine.subject.servers;
    const isOfClient = (peer: number): boolean => this.run.engine.subject.surface.clientHosts.includes(peer);
    return services.map((host) => this.held(host).filter(({ peer }) => !isOfClient(peer)));
  }

  /** Most runs need one round: no connection that was opened in it is left at its end. */
  private mustStopGrowing(requests: readonly Exchange[], start: object[][]): void {
    const { engine } = this.run;
    const services = engine.subject.servers;
    if (!engine.advance(this.nowUs + ROUND_US)) return;
    const first = this.connections();
    let growing = [...services.keys()].filter((at) => first[at]!.some((each) => !start[at]!.includes(each)));
    let counts = first.map(({ length }) => length);
    for (let round = 1; growing.length > 0; round++) {
      for (const request of requests) if (engine.running) this.repeat(request, QUICK_US);
      if (!engine.advance(this.nowUs + ROUND_US)) return;
      const before = counts;
      counts = this.connections().map(({ length }) => length);
      growing = growing.filter((at) => counts[at]! > before[at]!);
      // Both ends of a connection count it, and the end that opens them is to blame.
      const at = growing.find((each) => this.opens(services[each]!, first[each]!));
      if (at === undefined || (round < ROUNDS_MAX && (round < 3 || counts[at]! - first[at]!.length < GROWTH_MAX))) {
        if (round < ROUNDS_MAX) continue;
        return;
      }
      const on = this.nameOf(services[at]!);
      const facts = { on, from: first[at]!.length, to: counts[at]!, waitedUs: round * ROUND_US };
      this.fail('connectionsBounded', `the connections of ${on} keep growing`, facts);
      return;
    }
  }

  /** Whether a host has opened any connection beyond these. Ports from 32768 on are those of the opening end. */
  private opens(host: number, known: readonly object[]): boolean {
    return this.held(host).some((each) => !known.includes(each) && each.flow.fromPort >= 32_768);
  }
}

/** With these, a service turns a request away before it looks at what is asked. */
const TURNED_AWAY = [401, 403, 407, 429];

/** A write can be repeated only if it was carried out, and its repetition got as far as the first one. */
function showsRepeatable({ sent, status }: Exchange, repeated: number): boolean {
  return /^(GET|HEAD) /.test(sent) || (status !== null && status < 400 && !TURNED_AWAY.includes(repeated));
}

const keyOf = ({ service, port, route }: Exchange): string => `${service} ${port} ${route}`;

function bodyOf(answer: string): string {
  const [head = '', body = ''] = answer.split('\r\n\r\n');
  return (/^transfer-encoding:/im.test(head) ? (body.split('\r\n')[1] ?? '') : body).slice(0, 120).replace(/\s+/g, ' ');
}
