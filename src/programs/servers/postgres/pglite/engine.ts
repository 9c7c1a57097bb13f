import { SECOND } from '../../../../sim/time.ts';
import { sqlString } from '../../sql/text.ts';
import { type Backend, type Identity, type Order, type Report, SIGNAL } from '../backend.ts';
import type { Engine } from '../engine.ts';
import {
  Fields,
  Framer,
  fatalMessage,
  int32,
  message,
  NO_BYTES,
  startupMessage,
  startupOptions,
  typeOf,
} from '../wire.ts';
import type { Instance } from './instance.ts';

/** It only wakes a session. */
const SIGURG = 23;
const WAIT_US_MAX = 60 * SECOND;
const ABORT = Buffer.concat([message('S'), message('Q', 'ROLLBACK')]);
const READY = message('Z', Buffer.from('I'));
const SETS_SESSION = /(^|;)\s*(SET\s+(?!LOCAL|TRANSACTION|CONSTRAINTS)|RESET\s)/i;
const TIMEOUT = /\b(statement|lock|transaction|idle_\w*session)_timeout\b/i;
/** All sessions share one backend, which cannot wait and never crashes. */
const UNSUPPORTED: readonly (readonly [RegExp, string])[] = [
  [/(^|;)\s*LISTEN\s/i, 'LISTEN'],
  [/(^|;)\s*COPY\s/i, 'COPY'],
  [/(^|;)\s*(PREPARE|DISCARD|DEALLOCATE)\s|\bWITH\s+HOLD\b|\bset_config\b[^;]*false/i, 'state of a session'],
  [/\bpg_(try_)?advisory_lock/i, 'a session-level advisory lock'],
  [/\bCREATE\s+(\w+\s+)?(TEMP|TEMPORARY|UNLOGGED)\s/i, 'a temporary or unlogged table'],
  [/\b(CREATE|DROP)\s+DATABASE\b/i, 'a second database'],
  [
    /\bpg_(sleep|terminate_backend|cancel_backend|backend_pid|stat_activity|locks)/i,
    'a function or view about sessions',
  ],
  [/\bsynchronous_commit\b/i, 'asynchronous commit'],
  [TIMEOUT, "a timeout of the server's"],
];

interface Client {
  readonly pid: number;
  readonly queue: Buffer[];
  readonly framer: Framer;
  /** The `SET` statements that make up its session. */
  readonly settings: string[];
  hasStarted: boolean;
  waitsSinceUs: number | null;
}

/** PGlite behind many connections. They take turns, one transaction at a time. */
export class PGliteEngine implements Engine {
  readonly hasUnloggedTables = false;
  readonly isEmbedded = true;
  readonly version: string;
  private readonly instance: Instance;
  private readonly greeting: Buffer[];
  /** Who is in a transaction, or in the middle of a request. */
  private owner: Client | null = null;
  private isInTransaction = false;
  private waiting = new Set<number>();
  /** Whose settings the backend has. */
  private configuredFor: Client | null = null;
  private isSeeded = false;
  private isSetUp = false;
  private wallUs = 0;

  constructor(instance: Instance) {
    this.instance = instance;
    const answers = instance.run(startupMessage('postgres', 'postgres'), 0);
    const status = answers.find((each) => each.includes('server_version\0'));
    this.greeting = answers.filter((each) => !'KZ'.includes(typeOf(each)));
    this.version = /\d+\.\d+/.exec(`${status}`)?.[0] ?? '';
    // A library that is loaded after the snapshot would not survive a reset.
    this.run(message('Q', "LOAD 'plpgsql'"));
  }

  reset(): void {
    this.instance.restore();
    [this.owner, this.configuredFor, this.isInTransaction, this.isSeeded] = [null, null, false, false];
    this.waiting.clear();
  }

  reopen(): void {
    this.reset();
  }

  freeze(): void {
    this.run(message('Q', 'DISCARD ALL'));
    this.instance.save();
    this.isSetUp = true;
  }

  crash(): void {
    if (this.owner !== null) this.run(ABORT);
    [this.owner, this.isInTransaction] = [null, false];
    this.waiting.clear();
  }

  connect({ pid, seed }: Identity): Backend {
    if (!this.isSeeded) {
      this.instance.seed(seed);
      this.run(message('Q', `SELECT setseed(${(seed >>> 0) / 2 ** 32})`));
      this.isSeeded = true;
    }
    const client = { pid, queue: [], framer: new Framer(), settings: [], hasStarted: false, waitsSinceUs: null };
    return { turn: (order) => this.turn(client, order) };
  }

  private turn(client: Client, { input = NO_BYTES, wallUs, monotonicUs, signals = 0, isClientGone }: Order): Report {
    const output: Buffer[] = [];
    const report = (reason: Report['reason'], dueUs = Infinity, bytes = Buffer.concat(output)): Report => {
      const woken = this.owner === null ? [...this.waiting].map((pid) => [pid, SIGURG] as const) : [];
      if (this.owner === null) this.waiting.clear();
      return { reason, dueUs, output: bytes, signals: woken, blockers: [], unflushedLsn: 0 };
    };
    const reject = (what: string): Report => report('unsupported', Infinity, Buffer.from(`on PGlite, ${what}`));
    const isTerminated = (signals & (1 << SIGNAL.terminate)) !== 0;
    const { queue } = client;
    this.wallUs = wallUs;
    if (client.hasStarted) queue.push(...client.framer.add(input));
    else if (TIMEOUT.test(`${input}`)) return reject("a timeout of the server's");
    else output.push(...this.start(client, input));
    for (; !isTerminated && queue.length > 0 && typeOf(queue[0]!) !== 'X'; queue.shift()) {
      if ((this.owner ??= client) !== client) {
        this.waiting.add(client.pid);
        client.waitsSinceUs ??= monotonicUs;
        const dueUs = client.waitsSinceUs + WAIT_US_MAX;
        return monotonicUs < dueUs ? report('waits', dueUs) : reject('a transaction beside one that stays open');
      }
      client.waitsSinceUs = null;
      const sql = sqlOf(queue[0]!);
      const unsupported = this.unsupportedIn(sql);
      if (unsupported !== undefined) return reject(unsupported);
      output.push(...this.serve(client, queue[0]!, sql));
    }
    if (!isTerminated && !isClientGone && queue.length === 0) return report('reads');
    if (isTerminated) output.push(fatalMessage('57P01', 'terminating connection due to administrator command'));
    if (this.owner === client) {
      this.run(ABORT);
      [this.owner, this.isInTransaction] = [null, false];
    }
    return report('exits');
  }

  private start(client: Client, startup: Buffer): Buffer[] {
    const options = startupOptions(startup);
    const switches = [...(options.get('options') ?? '').matchAll(/(?:-c\s*|--)([\w.]+)=(\S*)/g)];
    for (const [name, value] of [...options, ...switches.map(([, name, value]) => [name!, value!] as const)]) {
      if (!['', 'user', 'database', 'options', 'replication'].includes(name))
        client.settings.push(`SELECT set_config(${sqlString(name)}, ${sqlString(value)}, false)`);
    }
    client.hasStarted = true;
    return [...this.greeting, message('K', int32(client.pid), int32(client.pid)), READY];
  }

  private unsupportedIn(sql: string): string | undefined {
    const text = sql.replace(/'[^']*'/g, "''");
    // A script of `setup` has the backend to itself.
    if (!this.isSetUp) return /^\s*COPY\s/i.test(text) ? 'COPY' : undefined;
    const isInBlock = this.isInTransaction || /\b(BEGIN|START\s+TRANSACTION)\b/i.test(text);
    if (SETS_SESSION.test(text) && isInBlock) return 'SET inside a transaction';
    return UNSUPPORTED.find(([pattern]) => pattern.test(text))?.[1];
  }

  private serve(client: Client, request: Buffer, sql: string): Buffer[] {
    if (this.configuredFor !== client && (this.configuredFor?.settings.length || client.settings.length))
      for (const each of ['RESET ALL', 'RESET ROLE', ...client.settings]) this.run(message('Q', each));
    this.configuredFor = client;
    if (SETS_SESSION.test(sql)) client.settings.push(...sql.split(';').filter((each) => SETS_SESSION.test(each)));
    const endsRequest = 'QS'.includes(typeOf(request));
    // PGlite also says that it is ready after an error in the middle of a request.
    const answers = this.run(withOwnNames(request, client.pid)).filter((each) => endsRequest || typeOf(each) !== 'Z');
    const ready = answers.findLast((each) => typeOf(each) === 'Z');
    if (ready !== undefined) this.isInTransaction = !ready.equals(READY);
    if (ready !== undefined && !this.isInTransaction) this.owner = null;
    return answers;
  }

  private run(bytes: Buffer): Buffer[] {
    return this.instance.run(bytes, this.wallUs);
  }
}

function sqlOf(request: Buffer): string {
  const fields = new Fields(request);
  if (typeOf(request) === 'P') fields.text();
  return 'QP'.includes(typeOf(request)) ? fields.text() : '';
}

/** Two sessions may give a prepared statement the same name, so each name gets its session's pid. */
function withOwnNames(request: Buffer, pid: number): Buffer {
  const type = typeOf(request);
  const namesStatement = 'DC'.includes(type) && request.toString('latin1', 5, 6) === 'S';
  const at = { P: 5, B: request.indexOf(0, 5) + 1 }[type] ?? (namesStatement ? 6 : 0);
  if (at === 0 || request[at] === 0) return request;
  return message(type, request.subarray(5, at), Buffer.from(`${pid}_`), request.subarray(at));
}
