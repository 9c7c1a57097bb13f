/** One real mongod as a replica set of one member, and blocking commands to it. */
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { UserError } from '../../../plan/user-error.ts';
import { nativePart } from '../../toolchain/compile.ts';
import { Daemon, type Link } from '../daemon.ts';
import { serverFolder } from '../folder.ts';
import {
  bigintOf,
  binary,
  type Doc,
  decode,
  docOf,
  int64,
  integerOf,
  isTrue,
  listOf,
  nameOf,
  opened,
  type Value,
} from './bson.ts';
import { BODY_AT, request } from './wire.ts';

const SOCKET = 'mongodb-27017.sock';
/** The periodic jobs of the server are off, because the front does them in virtual time. */
const PARAMETERS = {
  ttlMonitorEnabled: false,
  writePeriodicNoops: false,
  diagnosticDataCollectionEnabled: false,
  disableLogicalSessionCacheRefresh: true,
  transactionLifetimeLimitSeconds: 1e9,
  maxSessions: 1e9,
  cursorTimeoutMillis: 1e12,
  maxAcceptableLogicalClockDriftSecs: 4e9,
  minSnapshotHistoryWindowInSeconds: 0,
};
/**
 * Cached plans would let one run change the order of the next one's results. The cost-based planner samples at random, and
 * the newer query engine keeps sets in hash tables. A version that lacks one of these features rejects its parameter.
 */
const QUERY_PARAMETERS = {
  internalQueryDisablePlanCache: true,
  internalQueryFrameworkControl: 'forceClassicEngine',
  internalQuerySamplingBySequentialScan: true,
};
const START_MS_MAX = 120_000;
/** A reply is opened down to the batch of its cursor, whose documents stay as they are. */
const REPLY_DEPTH = 3;
/** The data never outlives the server, so no write waits for the journal. */
export const AT_ONCE = { w: 1, j: false };

/** A write that waits in the server for another session's transaction. */
export class Parked {
  readonly line: Line;
  conflicts = 0;
  opid: Value = null;

  constructor(line: Line) {
    this.line = line;
  }
}

interface Line {
  readonly link: Link;
  /** The server's number for it. */
  id: number;
}

/** A command of firedrill's own has failed. */
export class MongoError extends Error {}

export function errorIn(reply: Doc): Doc | undefined {
  const [first] = listOf(reply.get('writeErrors'));
  return isTrue(reply.get('ok')) ? (first === undefined ? undefined : docOf(opened(first))) : reply;
}

export class RealMongo {
  /** How many commands it has got since its start. */
  commands = 0;
  /** The parts of its `hello` that describe the version. */
  limits: Record<string, Value> = {};
  private readonly daemon: Daemon;
  private clock = -1;
  private unixMs = 0;
  private idle: Line[] = [];

  constructor(binary: string) {
    const folder = serverFolder();
    const flags = ['--dbpath=data', '--replSet=rs0', '--bind_ip=127.0.0.1', `--unixSocketPrefix=${folder}`];
    flags.push('--wiredTigerCacheSizeGB=0.25', '--oplogSize=200', '--slowms=1000000000');
    // The journal would otherwise take 200 MB at once.
    flags.push('--wiredTigerEngineConfigString=log=(file_max=10MB,prealloc=false)');
    const parameters = Object.entries(PARAMETERS).map(([name, value]) => `--setParameter=${name}=${value}`);
    this.daemon = new Daemon({
      title: 'MongoDB',
      folder,
      command: [binary, ...flags, ...parameters],
      env: { LD_PRELOAD: nativePart('mongodb', folder) },
      // The second file shows that the library is loaded.
      readyFiles: [SOCKET, 'preloaded'],
    });
  }

  get isRunning(): boolean {
    return this.daemon.isRunning;
  }

  /** Starts a new server without data. */
  start(): void {
    const { folder } = this.daemon.options;
    this.stop();
    rmSync(join(folder, 'data'), { recursive: true, force: true });
    rmSync(join(folder, 'log'), { force: true });
    mkdirSync(join(folder, 'data'));
    this.clock = openSync(join(folder, 'clock'), 'w');
    this.unixMs = -1;
    this.setTime(0);
    this.daemon.start();
    this.awaitListener();
    const members = [{ _id: 0, host: '127.0.0.1:27017' }];
    this.ask('admin', { replSetInitiate: { _id: 'rs0', members, writeConcernMajorityJournalDefault: false } });
    this.until(() => isTrue(this.ask('admin', { hello: 1 }).get('isWritablePrimary')));
    const limits = [...this.ask('admin', { hello: 1 })].filter(([name]) => /^(max|min|logicalSession)/.test(name));
    this.limits = Object.fromEntries(limits);
    for (const [name, value] of Object.entries(QUERY_PARAMETERS))
      this.send({ setParameter: 1, [name]: value, $db: 'admin' });
    this.checkHooks();
    this.commands = 0;
  }

  stop(): void {
    this.daemon.stop();
    this.idle = [];
    if (this.clock >= 0) closeSync(this.clock);
    this.clock = -1;
  }

  setTime(unixUs: number): void {
    const unixMs = Math.floor(unixUs / 1_000);
    if (unixMs !== this.unixMs) writeSync(this.clock, BigInt64Array.of(BigInt(unixMs) * 1_000n), 0, 8, 0);
    this.unixMs = unixMs;
  }

  /** Runs a command that may meet a transaction. */
  run(command: object): Doc | Parked {
    const line = this.begin(command);
    return this.read(line, command) ?? this.settle(new Parked(line));
  }

  /** Lets a waiting write try once more. */
  resume(parked: Parked): Doc | Parked {
    return this.wake(parked.line) ?? this.settle(parked);
  }

  /** Ends a waiting write. What it has changed before it met the transaction stays, as on any server. */
  kill(parked: Parked): void {
    this.ask('admin', { killOp: 1, op: parked.opid });
    while (this.wake(parked.line) === undefined);
  }

  /** Runs a command that cannot meet a transaction, and returns its reply or its error. */
  send(command: object): Doc {
    const line = this.begin(command);
    let reply = this.read(line, command);
    while (reply === undefined) reply = this.wake(line);
    return reply;
  }

  /** As `send`, for a command that must succeed. */
  ask($db: string, command: object): Doc {
    const reply = this.send(command instanceof Map ? new Map(command).set('$db', $db) : { ...command, $db });
    const error = errorIn(reply);
    if (error !== undefined) throw new MongoError(String(error.get('errmsg')));
    return reply;
  }

  /** All documents of a command that opens a cursor. */
  all($db: string, command: object): Value[] {
    let cursor = docOf(this.ask($db, command).get('cursor'));
    let documents = listOf(cursor.get('firstBatch'));
    while (bigintOf(cursor.get('id')) !== 0n) {
      const collection = String(cursor.get('ns')).slice($db.length + 1);
      cursor = docOf(this.ask($db, { getMore: cursor.get('id'), collection }).get('cursor'));
      documents = documents.concat(listOf(cursor.get('nextBatch')));
    }
    return documents;
  }

  /** Change streams read only what a majority has. That follows each write a moment later, and this waits for it. */
  awaitMajority(): Doc {
    return this.ask('config', { delete: 'none', deletes: [{ q: {}, limit: 1 }], writeConcern: { w: 'majority' } });
  }

  /** A thread also sleeps for a busy spin lock. Only a further write conflict shows that it waits for a transaction. */
  private settle(parked: Parked): Doc | Parked {
    for (;;) {
      const [operation = null] = listOf(
        this.ask('admin', { currentOp: 1, connectionId: parked.line.id }).get('inprog'),
      );
      const facts = docOf(opened(operation));
      const conflicts = integerOf(facts.get('writeConflicts'));
      if (conflicts > parked.conflicts) return Object.assign(parked, { conflicts, opid: facts.get('opid') });
      const reply = this.wake(parked.line);
      if (reply !== undefined) return reply;
    }
  }

  private begin(command: object): Line {
    if (this.idle.length === 0) {
      const line = { link: this.daemon.connect(SOCKET), id: 0 };
      this.idle.push(line);
      line.id = integerOf(this.send({ hello: 1, $db: 'admin' }).get('connectionId'));
    }
    const line = this.idle.pop()!;
    this.commands++;
    line.link.write(request(command));
    return line;
  }

  private wake(line: Line): Doc | undefined {
    line.link.write(Buffer.of(1));
    return this.read(line, { 'a write that had waited': 1 });
  }

  /** Undefined if the thread has gone to sleep instead. */
  private read(line: Line, command: object): Doc | undefined {
    const doing = (): string => (command instanceof Map ? nameOf(command) : Object.keys(command)[0]!);
    let bytes = Buffer.from(line.link.read(doing));
    while (bytes.length < 4) bytes = Buffer.concat([bytes, line.link.read(doing)]);
    const size = bytes.readInt32LE(0);
    if (size === 4) return undefined;
    let filled = bytes.length;
    if (filled < size) bytes = Buffer.concat([bytes], size);
    while (filled < size) filled += line.link.read(doing).copy(bytes, filled);
    this.idle.push(line);
    return decode(bytes.subarray(BODY_AT), REPLY_DEPTH);
  }

  /** The socket exists long before the server listens on it. */
  private awaitListener(): void {
    const log = join(this.daemon.options.folder, 'log');
    this.until(() => readFileSync(log, 'utf8').includes('Waiting for connections'));
  }

  private until(isDone: () => boolean): void {
    const nap = new Int32Array(new SharedArrayBuffer(4));
    for (let waitedMs = 0; !isDone(); waitedMs += 20) {
      if (waitedMs > START_MS_MAX || existsSync(join(this.daemon.options.folder, 'ended')))
        throw new UserError(
          `MongoDB does not start: ${this.daemon.logTail()}`,
          'check that mongod runs on this machine',
        );
      Atomics.wait(nap, 0, 0, 20);
    }
  }

  /** Both hooks depend on how the server was built. A write that is not parked ends with the watchdog's error. */
  private checkHooks(): void {
    const update = { update: 'hooks', updates: [{ q: {}, u: { $currentDate: { at: true }, $inc: { n: 1 } } }] };
    const transaction = { lsid: { id: binary(Buffer.alloc(16), 4) }, txnNumber: int64(1), autocommit: false };
    this.ask('firedrill', { insert: 'hooks', documents: [{}] });
    const unixMs = Date.now() - 60_000;
    this.setTime(unixMs * 1_000);
    this.ask('firedrill', { ...update, ...transaction, startTransaction: true });
    const parked = this.run({ ...update, writeConcern: AT_ONCE, $db: 'firedrill' });
    this.ask('admin', { abortTransaction: 1, ...transaction, writeConcern: AT_ONCE });
    if (parked instanceof Parked) this.resume(parked);
    if (
      !(parked instanceof Parked) ||
      this.all('firedrill', { find: 'hooks', filter: { at: new Date(unixMs) } }).length !== 1
    )
      throw new UserError(
        `this build of MongoDB cannot be simulated: ${parked instanceof Parked ? 'it ignores the simulated clock' : 'its writes cannot be held'}`,
        'install the build of conda-forge, and name it in FIREDRILL_MONGODB',
      );
    this.ask('firedrill', { drop: 'hooks', writeConcern: AT_ONCE });
  }
}
