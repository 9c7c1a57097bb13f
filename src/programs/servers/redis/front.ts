import type { FaultPlan } from '../../../plan/plan.ts';
import { UserError } from '../../../plan/user-error.ts';
import { MS } from '../../../sim/time.ts';
import type { Closable, Site, StreamEnd, StreamEvents } from '../../kernel/calls.ts';
import type { ServerHost } from '../server.ts';
import { Alarm } from './alarm.ts';
import {
  asDefaultUser,
  type Command,
  classOf,
  isReplicaRequest,
  needsTimers,
  scriptIn,
  setsPasswords,
  TIMED_SETTINGS,
  unsupportedIn,
  withoutAllocatorFigures,
} from './commands.ts';
import type { Settings } from './config.ts';
import { Connection } from './connection.ts';
import type { Request } from './conversation.ts';
import { RedisData } from './data.ts';
import { Expiries } from './expiries.ts';
import { AFTER, BEFORE } from './faults.ts';
import type { RealRedis } from './real.ts';
import { KIND, type LinkRecord } from './records.ts';
import { decode, ErrorReply, encode, endOfReply, INCOMPLETE, type Reply, toBytes } from './resp.ts';
import { Steering } from './steering.ts';
import { showAnswer, showLoss, showMessage, showWaiting } from './trace.ts';
import { commandText, unfinishedText } from './words.ts';

/** The number of firedrill's own connection, far from those of clients. */
const OWN = 2_000_000_000;
/** A server that has ended by itself is started again after so long, as any service is. */
const RESTART_US = 100 * MS;
const UNSUPPORTED_REMEDY =
  'it would make the run depend on the real machine; docs/guides/redis.md lists these commands';

/** What the starts of a host share in one run. */
export interface RunState {
  readonly real: RealRedis;
  readonly settings: Settings;
  /** How many connections the host has had. */
  sessions: number;
  /** During a failover without a `replicaOf` service, the data of the replica that is not shown. */
  replicated?: Buffer | undefined;
}

/** Stands between the simulated network and the real server, from one start of the host to its next crash. */
export class Front {
  readonly connections = new Map<number, Connection>();
  /** Called when a new server process has started. */
  onBoot = (): void => {};
  readonly data = new RedisData({
    ask: (...commands) => this.ask(...commands),
    wake: () => {
      this.boot();
      this.run();
    },
  });
  private readonly host: ServerHost;
  private readonly state: RunState;
  private readonly real: RealRedis;
  private readonly alarm: Alarm;
  private readonly expiries: Expiries;
  /** The scripts that clients have sent, to name one that never ends. */
  private readonly scripts = new Set<string>();
  private checksPasswords = false;
  private listener: Closable | null = null;
  /** What the server has reported to clients while it answered firedrill's own connection. */
  private undelivered: LinkRecord[] = [];

  constructor(host: ServerHost, state: RunState) {
    this.host = host;
    this.state = state;
    this.real = state.real;
    this.alarm = new Alarm(host, state.settings, () => this.run());
    this.expiries = new Expiries(host, (...commands) => this.ask(...commands));
  }

  get isListening(): boolean {
    return this.listener !== null;
  }

  /** Takes connections, unless the server is to stay down. A replica also starts at once, because it has work of its own. */
  listen(): void {
    if (this.host.inForce('redis.down')) return;
    this.listener ??= this.host.listen(this.state.settings.port, (end) => this.accept(end));
    if (this.state.settings.replicaOf !== undefined) this.boot();
  }

  /** Starts the real server unless it runs. This waits for the first client, because many restarts never get one. */
  boot(keepsSnapshot = false): void {
    if (this.real.isUp) return;
    const { config, replicaOf, persist } = this.state.settings;
    if (persist === 'none' && !('save' in config) && !keepsSnapshot) this.real.data.dropSnapshot();
    this.checksPasswords = 'requirepass' in config || 'user' in config;
    this.alarm.isExact = replicaOf !== undefined || Object.keys(config).some((name) => TIMED_SETTINGS.test(name));
    const report = this.real.start(this.host.random(), this.host);
    if (!this.real.isUp) throw new Error(`Redis does not start again: ${this.real.lastWords()}`);
    this.deliver(report, true);
    this.onBoot();
  }

  /** Kills the real server. Its clients' connections are reset, and new ones are refused until `listen`. */
  kill(): void {
    this.killProcess();
    this.alarm.cancel();
    this.listener?.close();
    this.listener = null;
    this.undelivered = [];
    for (const { end } of this.connections.values()) end.reset();
    this.connections.clear();
  }

  /** A snapshot that the server would have taken by now is taken first, so that its sleep does not change what survives. */
  killProcess(): void {
    if (this.real.isUp && this.alarm.maySkipSnapshot) this.real.run(this.host, () => 'its timers');
    this.real.kill();
    this.real.data.noteSize(this.host.nowUs, true);
  }

  /** Lets the server do what is queued, at the present time. */
  run(doing = (): string => 'its timers', isBusy = false): void {
    this.real.data.noteSize(this.host.nowUs);
    if (this.real.isUp) this.deliver(this.real.run(this.host, doing), isBusy);
    // It may have ended during `ask`, for example because it could not write an eviction to a full disk.
    else if (this.undelivered.at(-1)?.kind === KIND.EXIT) this.deliver(this.undelivered.splice(0), false);
  }

  /**
   * Runs commands on a connection of firedrill's own, which no fault hits and no trace shows. No time passes, and nothing
   * is sent to clients before the next `run`. So it may be called during an event of another host.
   */
  ask(...commands: (readonly (string | number)[])[]): Reply[] {
    const { real } = this;
    const { requirepass } = this.state.settings.config;
    const login = requirepass === undefined ? [] : [['AUTH', toBytes(String(requirepass))]];
    const doing = (): string =>
      commands.map((words) => commandText({ name: `${words[0]}`, words: words.map(String), site: '' })).join('; ');
    real.queue(KIND.OPEN, OWN, '127.0.0.1 1');
    real.queue(KIND.DATA, OWN, [...login, ...commands].map(encode).join(''));
    const report = real.run(null, doing);
    real.queue(KIND.CLOSE, OWN);
    if (real.isUp) report.push(...real.run(null, doing));
    this.undelivered.push(...report.filter(({ id }) => id !== OWN));
    const text = report.map(({ kind, id, text }) => (kind === KIND.DATA && id === OWN ? text : '')).join('');
    let at = 0;
    const replies = [...login, ...commands].map((): Reply => {
      const end = endOfReply(text, at);
      if (end === INCOMPLETE) return new ErrorReply('the command waits, and no time passes here');
      return decode(text.slice(at, (at = end)));
    });
    return replies.slice(login.length);
  }

  /** Sends the replicas what they have missed, unless they still lag. */
  feedReplicas(): void {
    if (this.host.inForce('redis.replica-lag') || this.host.inForce('redis.failover')) return;
    for (const connection of this.connections.values()) {
      connection.send([connection.withheld]);
      connection.withheld = '';
    }
  }

  private accept(end: StreamEnd): StreamEvents {
    const connection = new Connection(++this.state.sessions, end);
    const cut = (): void => {
      this.cut(connection, {});
      this.run();
    };
    if (this.host.isSteered)
      connection.steering = new Steering(
        this.host,
        this.host.peerOf(end).name,
        (each) => this.data.accessOf(each),
        cut,
      );
    const onOpen = (): void => {
      this.boot();
      this.connections.set(connection.id, connection);
      this.real.queue(KIND.OPEN, connection.id, `${end.remote.address} ${end.remote.port}`);
    };
    return this.eventsOf(() => connection, onOpen);
  }

  /** The server connects to its primary, or to the target of MIGRATE. */
  private connect(id: number, target: string): void {
    const [port, name = ''] = target.split(' ');
    const address = this.host.resolve(name);
    if (address === null) {
      this.real.queue(KIND.CLOSE, id);
      return;
    }
    const onOpen = (): void => {
      this.real.queue(KIND.OPEN, id, `${address} ${port}`);
      this.run();
    };
    const end = this.host.connect(
      { address, port: Number(port) },
      this.eventsOf(() => connection, onOpen),
    );
    const connection: Connection = new Connection(id, end);
    this.connections.set(id, connection);
  }

  private eventsOf(connection: () => Connection, onOpen: () => void): StreamEvents {
    const onEnd = (): void => {
      if (this.connections.get(connection().id) !== connection()) return;
      this.real.queue(KIND.CLOSE, connection().id);
      this.run();
    };
    return {
      onOpen,
      onData: (bytes, _, sites) => this.receive(connection(), bytes, sites),
      onDrain: () => {
        if (this.tellFullness(connection())) this.run();
      },
      onEnd,
      onError: onEnd,
    };
  }

  private receive(connection: Connection, data: Uint8Array, sites: readonly Site[]): void {
    const { host } = this;
    const { conversation, id } = connection;
    if (this.connections.get(id) !== connection) return;
    const text = connection.withoutTls(Buffer.from(data.buffer, data.byteOffset, data.length).toString('latin1'));
    const requests = conversation.requests(text, sites, host.nowUs);
    if (connection.steering === undefined) this.execute(connection, requests);
    else
      connection.steering.before(
        requests.flatMap(({ command }) => command ?? []),
        () => this.execute(connection, requests),
      );
  }

  private execute(connection: Connection, requests: readonly Request[]): void {
    const { host } = this;
    const { conversation, id, end } = connection;
    if (this.connections.get(id) !== connection) return;
    let passed = '';
    let lost: [Command, FaultPlan] | undefined;
    for (const { command, bytes } of requests) {
      const unsupported = command === null ? '' : unsupportedIn(command);
      if (unsupported !== '') return void host.unsupported(`Redis's ${unsupported}`, command!.site, UNSUPPORTED_REMEDY);
      const fault = command === null ? undefined : host.pass(BEFORE, classOf(command), end);
      if (fault !== undefined) {
        lost = [command!, fault];
        break;
      }
      passed += (command && this.admit(connection, command)) ?? bytes;
    }
    if (passed !== '') {
      this.real.queue(KIND.DATA, id, passed);
      this.run(() => unfinishedText(conversation.unanswered, this.scripts), true);
      if (host.watchesExpiries && this.real.isUp && connection.last !== null) this.expiries.after(connection.last);
    }
    if (lost === undefined || !this.connections.has(id)) return;
    showLoss(host, connection, lost[0]);
    this.cut(connection, lost[1].params);
    this.run();
  }

  /** Takes note of a command on its way to the server. Returns other bytes for it, or null. */
  private admit(connection: Connection, command: Command): string | null {
    connection.conversation.expect(command);
    connection.last = command;
    const script = scriptIn(command);
    if (script !== undefined) this.scripts.add(script);
    connection.isReplica ||= isReplicaRequest(command.name);
    this.alarm.isExact ||= needsTimers(command);
    this.checksPasswords ||= setsPasswords(command);
    const login = this.checksPasswords ? null : asDefaultUser(command);
    return login && encode(login);
  }

  private deliver(report: readonly LinkRecord[], isBusy: boolean): void {
    const output = new Map<number, string>();
    const closed: number[] = [];
    for (const { kind, id, text } of [...this.undelivered.splice(0), ...report]) {
      if (kind === KIND.DATA) output.set(id, (output.get(id) ?? '') + text);
      else if (kind === KIND.CLOSE) closed.push(id);
      else if (kind === KIND.CONNECT) this.connect(id, text);
      else if (kind === KIND.KEEP_ALIVE) this.connections.get(id)?.keepAlive(text);
    }
    // The server's order of connections can depend on their addresses in memory.
    const cut = [...output].sort(([left], [right]) => left - right).filter(([id, text]) => !this.reply(id, text));
    for (const id of closed) {
      this.connections.get(id)?.end.close();
      this.connections.delete(id);
    }
    if (this.host.isRecording) for (const connection of this.connections.values()) showWaiting(this.host, connection);
    if (!this.real.isUp) this.restartLater(report.at(-1)!.id);
    else if (cut.length > 0) this.run();
    else this.alarm.set(this.real.timerMs, this.connections.values(), isBusy);
  }

  /** Passes the server's output on. Returns false when a fault has cut the connection instead. */
  private reply(id: number, text: string): boolean {
    const { host } = this;
    const connection = this.connections.get(id);
    if (connection === undefined) return true;
    const passed: string[] = [];
    let fault: FaultPlan | undefined;
    for (const { command, bytes } of connection.conversation.responses(text)) {
      if (command === null) showMessage(host, connection, bytes);
      else {
        fault ??= host.pass(AFTER, classOf(command), connection.end);
        showAnswer(host, connection, command, bytes, fault !== undefined);
      }
      if (fault !== undefined) continue;
      const cleaned = command === null ? bytes : withoutAllocatorFigures(command, bytes);
      if (connection.steering === undefined || connection.isReplica) passed.push(cleaned);
      else connection.steering.after({ command, bytes }, () => connection.send([cleaned]));
    }
    if (connection.isReplica) {
      connection.withheld += passed.join('');
      this.feedReplicas();
    } else if (!connection.answer(host, passed)) {
      this.cut(connection, {});
      return false;
    }
    this.tellFullness(connection);
    if (fault !== undefined) this.cut(connection, fault.params);
    return fault === undefined;
  }

  /** While a client does not read, its replies pile up in the server, which has limits for that. True after a change. */
  private tellFullness(connection: Connection): boolean {
    if (connection.isFull === connection.end.isFull || this.connections.get(connection.id) !== connection) return false;
    connection.isFull = connection.end.isFull;
    this.real.queue(KIND.FULL, connection.id, connection.isFull ? '1' : '');
    return true;
  }

  private cut(connection: Connection, params: FaultPlan['params']): void {
    if (params['by'] === 'close') connection.end.close();
    else connection.end.reset();
    this.connections.delete(connection.id);
    this.real.queue(KIND.CLOSE, connection.id);
  }

  /** The server ends on SHUTDOWN, and when it cannot write an append-only file that it must sync. */
  private restartLater(code: number): void {
    if (code > 1)
      throw new UserError(
        `the real Redis crashed with code ${code}: ${this.real.lastWords()}`,
        'try another version of the server, and report the seed to firedrill',
      );
    if (code === 0) this.host.note('exits with 0', '');
    else this.host.note(`exits with ${code}: ${this.real.lastWords().split('\n').at(-1)}`, '', { type: 'error-exit' });
    for (const connection of this.connections.values()) connection.end.close();
    this.connections.clear();
    this.kill();
    this.host.after(RESTART_US, () => this.listen());
  }
}
