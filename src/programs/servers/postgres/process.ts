import { UserError } from '../../../plan/user-error.ts';
import { MS, type Us } from '../../../sim/time.ts';
import type { Site, StreamEnd, StreamEvents } from '../../kernel/calls.ts';
import type { ServerHost, ServerProcess, SessionState } from '../server.ts';
import type { Script } from '../sql/sql-files.ts';
import { shortened } from '../sql/text.ts';
import { asAdmin, type Row, SqlError } from './admin.ts';
import { type Clock, type Report, SIGNAL, WRITTEN } from './backend.ts';
import { PostgresData } from './data.ts';
import type { Engine } from './engine.ts';
import { FAULT, POINT } from './faults.ts';
import { Handshake } from './handshake.ts';
import { ADMIN_DATABASE, type Names } from './names.ts';
import { type Postmaster, Session } from './session.ts';
import { textOf } from './statements.ts';
import { fatalMessage, NO_BYTES, startupOptions } from './wire.ts';

/** A backend's pid is its session's number plus this. */
const PID_BASE = 100;
const POSTMASTER_PID = 1;
/** Recovery after a crash of the host takes up to so long; a round figure of our own. */
const RECOVERY_US_MAX = 50 * MS;
const STARTING_UP = ['57P03', 'the database system is starting up'] as const;
const TOO_MANY = ['53300', 'sorry, too many clients already'] as const;
const RESERVED = [
  '53300',
  'remaining connection slots are reserved for non-replication superuser connections',
] as const;
const OPERATORS_TOOLS = /^(psql|pg_isready|pg_dump|postgres_exporter)$/;
const REJECTIONS = [
  [FAULT.crash, ['57P03', 'the database system is in recovery mode']],
  [FAULT.startingUp, STARTING_UP],
  [FAULT.tooManyConnections, TOO_MANY],
] as const;
const ADVISORY_LOCKS = `SELECT pid, CASE objsubid WHEN 1 THEN (classid::bigint << 32 | objid::bigint)::text
  ELSE classid || ', ' || objid END AS key FROM pg_locks WHERE locktype = 'advisory' AND granted ORDER BY 1, 2`;

/** What lasts for a whole run, over all restarts of the host. */
export interface RunState {
  readonly engine: Engine;
  readonly names: Names;
  readonly port: number;
  readonly connectionsMax: number;
  /** `wal_writer_delay`: by then an asynchronous commit is on disk. */
  readonly walWriterUs: Us;
  /** `authentication_timeout`: a connection that has not asked for a session by then is closed. */
  readonly authenticationUs: Us;
  /** `superuser_reserved_connections`. Every user is a superuser here, so the operator's tools get them. */
  readonly reservedSlots: number;
  /** The bits of `WRITTEN` that any backend of the run has reported. */
  written: number;
  /** The database that `sql()` asks when no program has connected. */
  readonly usualDatabase: string;
  readonly counts: { starts: number; sessions: number; transactions: number };
  /** The run is a migration, so its end must leave the server running. */
  readonly isMigration: boolean;
  /** During a failover, what promotes the replica. */
  promote?: (() => void) | undefined;
  /** False once a later run has reset the server, which can happen while an async `atEnd` waits. */
  isLatest(): boolean;
}

/** PostgreSQL on a simulated host, from one start to the next crash. */
export class PostgresProcess implements ServerProcess, Postmaster {
  readonly host: ServerHost;
  readonly isEmbedded: boolean;
  readonly data: PostgresData;
  private readonly run: RunState;
  private readonly open = new Map<number, Session>();
  private readonly startedWallUs: number;
  private readonly readyUs: Us;
  /** The end of the latest asynchronous commit that is not on disk yet, or 0. */
  private unflushedLsn = 0;
  private hasReloaded = false;
  /** The latest time that a backend has seen, on the monotonic clock. A long statement takes it ahead of the host's. */
  private seenUs: Us = 0;

  constructor(host: ServerHost, run: RunState) {
    this.host = host;
    this.run = run;
    this.isEmbedded = run.engine.isEmbedded;
    this.startedWallUs = host.unixUs();
    this.readyUs = run.counts.starts++ === 0 ? 0 : host.nowUs + (host.random() % RECOVERY_US_MAX);
    this.data = new PostgresData({
      engine: run.engine,
      databases: () => run.names.ofPrograms,
      clock: () => this.clock(),
      isAtRest: () => [...this.open.values()].every((session) => session.isAtRest),
    });
    host.listen(run.port, (end) => this.accept(end));
  }

  clock(): Clock {
    const hostUs = this.host.monotonicUs();
    const aheadUs = Math.max(0, this.seenUs - hostUs);
    return { wallUs: this.host.unixUs() + aheadUs, monotonicUs: hostUs + aheadUs };
  }

  get hasSeveralSessions(): boolean {
    return this.open.size > 1;
  }

  numberOf(pid: number): number {
    return pid - PID_BASE;
  }

  nextTransaction(): number {
    return ++this.run.counts.transactions;
  }

  reported({ signals, unflushedLsn, elapsedUs = 0, written = 0 }: Report): void {
    this.seenUs = this.clock().monotonicUs + elapsedUs;
    this.run.written |= written;
    for (const [pid, signal] of signals) {
      if (pid === POSTMASTER_PID && signal === SIGNAL.hangUp) this.reload();
      else if (signal > 0) this.open.get(this.numberOf(pid))?.signal(signal);
    }
    if (unflushedLsn > 0 && this.unflushedLsn === 0) this.host.after(this.run.walWriterUs, () => this.writeLog());
    this.unflushedLsn = Math.max(this.unflushedLsn, unflushedLsn);
  }

  exited({ narrator }: Session): void {
    this.open.delete(narrator.number);
    narrator.ended('the session ends');
  }

  inject(kind: string): boolean {
    if (kind === FAULT.terminate && this.open.size === 0) return false;
    if (kind === FAULT.terminate || kind === FAULT.startingUp || kind === FAULT.readOnly)
      for (const session of this.open.values()) session.signal(SIGNAL.terminate);
    if (kind === FAULT.failover) this.run.promote = this.run.engine.replicate?.();
    if (kind === FAULT.crash) {
      for (const session of this.open.values()) session.abandon();
      this.crash();
    }
    return true;
  }

  heal(kind: string): void {
    if (kind === FAULT.failover) this.failOver();
    if (kind !== FAULT.readOnly) return;
    for (const session of this.open.values()) if (session.isOnStandby) session.signal(SIGNAL.terminate);
  }

  stop(cause: string): void {
    if (cause === 'end-of-run') {
      if (!this.run.isMigration && this.run.isLatest()) this.run.engine.crash();
      return;
    }
    // With every commit on disk, recovery gives the same data as ending all sessions, and costs more than a whole run.
    const { written, engine, isMigration } = this.run;
    const hasNothingToLose = this.unflushedLsn === 0 && written === 0 && !engine.hasUnloggedTables;
    // A server that exits by itself was shut down in order. It loses nothing, and its next start needs no recovery.
    const isClean = cause === 'exit' && !this.isEmbedded;
    const maySkipRecovery = isMigration || isClean || (this.host.isHealed && hasNothingToLose);
    const hasEnded = maySkipRecovery && [...this.open.values()].every((session) => session.dismiss());
    if (isClean && this.unflushedLsn > 0) this.flushAsAdmin(this.unflushedLsn);
    if (!hasEnded || (isClean && written & WRITTEN.settings)) this.crash();
  }

  load(script: Script, database?: string): void {
    this.run.names.load(script, this.clock(), this.run.usualDatabase, database);
  }

  query(text: unknown, params: unknown = [], database?: unknown): Row[] {
    if (typeof text !== 'string' || !Array.isArray(params))
      throw new UserError(
        'sql() takes a host, a string and an array of parameters',
        "call it as sql('db', 'SELECT $1', [1])",
      );
    if (!this.run.isLatest())
      throw new UserError(
        'sql(): another run has begun on this database',
        'run one test of a system at a time, or call sql() before the first await',
      );
    const { engine, names, usualDatabase } = this.run;
    const name = String(database ?? [...names.used].find((each) => each !== 'postgres') ?? usualDatabase);
    try {
      return asAdmin(engine, name, this.clock(), (admin) => admin.query(text, params));
    } catch (error) {
      // These classes are errors in the statement or the database's name, and say nothing about the system under test.
      if (!(error instanceof SqlError) || !/^(42|3D|08)/.test(error.sqlState)) throw error;
      throw new UserError(
        `sql(): ${error.message}\n  in database ${name}: ${shortened(text)}`,
        'correct the statement',
      );
    }
  }

  sessions(): SessionState[] {
    const sessions = [...this.open.values()];
    const locks = sessions.some((session) => session.mayHoldAdvisoryLocks)
      ? asAdmin(this.run.engine, ADMIN_DATABASE, this.clock(), (admin) => admin.query(ADVISORY_LOCKS))
      : [];
    return sessions.map(({ narrator: { number, transaction }, statements: { last }, end, reason }) => {
      const idle = transaction === null ? 'idle' : 'idle in transaction';
      return {
        session: number,
        client: this.host.peerOf(end).name,
        statement: last === null ? '' : textOf(last),
        site: last?.site ?? '',
        state: ({ reads: idle, waits: 'waiting' } as const)[reason as string] ?? 'active',
        transaction,
        locks: locks.filter(({ pid }) => pid === PID_BASE + number).map(({ key }) => `advisory lock ${key}`),
      };
    });
  }

  private failOver(): void {
    this.inject(FAULT.crash);
    this.run.promote?.();
    this.run.names.forget();
    this.host.note('fails over, and now has only what the replica had received', '');
  }

  /** The real postmaster must not be signalled, so each backend reads the configuration itself, later ones too. */
  private reload(): void {
    this.hasReloaded = true;
    for (const session of this.open.values()) session.signal(SIGNAL.hangUp);
  }

  /** There is no WAL writer, so a backend does its work. */
  private writeLog(): void {
    const { unflushedLsn } = this;
    this.unflushedLsn = 0;
    if (unflushedLsn === 0) return;
    const idle = [...this.open.values()].find(({ reason, cancelKey }) => reason === 'reads' && cancelKey.length > 0);
    if (idle !== undefined) idle.flush(unflushedLsn);
    else this.flushAsAdmin(unflushedLsn);
  }

  private flushAsAdmin(lsn: number): void {
    asAdmin(this.run.engine, ADMIN_DATABASE, this.clock(), (admin) => admin.flush(lsn));
  }

  private crash(): void {
    this.run.engine.crash();
    for (const { narrator } of this.open.values()) narrator.ended('PostgreSQL crashes');
    this.open.clear();
    this.unflushedLsn = 0;
  }

  private accept(end: StreamEnd): StreamEvents {
    const handshake = new Handshake((bytes) => end.write(bytes));
    let session: Session | null = null;
    /** What has arrived since the startup message, while the login is delayed. Null before that message. */
    let early: Buffer | null = null;
    let isGone = false;
    const onData = (chunk: Uint8Array, _: string, sites: readonly Site[]): void => {
      const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
      if (session !== null) session.onData(bytes, sites);
      else if (early !== null) early = Buffer.concat([early, bytes]);
      else onOpening(bytes);
    };
    const onOpening = (bytes: Buffer): void => {
      const opening = handshake.add(bytes);
      if (opening?.kind === 'cancel') this.cancel(opening.key);
      if (opening !== null && opening.kind !== 'startup') end.close();
      if (opening?.kind !== 'startup') return;
      early = opening.rest;
      deadline.close();
      const fault = this.host.pass(POINT.connect, this.host.peerOf(end).name);
      this.host.after(Number(fault?.params['ms'] ?? 0) * MS, () => {
        session = isGone ? null : this.login(end, opening.message);
        session?.onData(early ?? NO_BYTES, []);
      });
    };
    const onGone = (): void => {
      isGone = true;
      deadline.close();
      end.close();
    };
    const deadline = this.host.after(this.run.authenticationUs, onGone);
    return {
      onOpen() {},
      onData,
      onDrain: () => session?.onDrain(),
      onEnd: () => (session === null ? onGone() : session.onEnd()),
      onError: () => (session === null ? onGone() : session.onReset()),
    };
  }

  private login(end: StreamEnd, startup: Buffer): Session | null {
    const { host, run, startedWallUs } = this;
    const isStandby = host.inForce(FAULT.readOnly) !== undefined;
    // The sessions of a primary and of a standby would not see each other's transactions.
    const isChanging = !this.isEmbedded && [...this.open.values()].some(({ isOnStandby }) => isOnStandby !== isStandby);
    const rejection =
      host.nowUs < this.readyUs || isChanging ? STARTING_UP : REJECTIONS.find(([kind]) => host.inForce(kind))?.[1];
    const options = startupOptions(startup);
    const user = options.get('user') ?? '';
    const database = options.get('database') || user;
    if (rejection !== undefined) return this.reject(end, rejection[0], rejection[1]);
    if (this.open.size >= run.connectionsMax) return this.reject(end, ...TOO_MANY);
    const mayUseReserved = !host.isOperated || OPERATORS_TOOLS.test(options.get('application_name') ?? '');
    if (!mayUseReserved && this.open.size >= run.connectionsMax - run.reservedSlots)
      return this.reject(end, ...RESERVED);
    if (!/^(false|off|no|0|)$/.test(options.get('replication') ?? '')) {
      host.unsupported('a replication connection to PostgreSQL', '', 'do without it under test');
      return null;
    }
    try {
      if (user !== '') run.names.provide({ user, database }, this.clock());
    } catch (error) {
      if (error instanceof SqlError) return this.reject(end, error.sqlState, error.message);
      throw error;
    }
    const number = ++run.counts.sessions;
    // A backend in recovery cannot flush the log, which it must before it evicts a changed page.
    if (isStandby && this.open.size === 0 && !this.isEmbedded)
      asAdmin(run.engine, ADMIN_DATABASE, this.clock(), (admin) => admin.query('CHECKPOINT'));
    const ends = [end.remote, end.local] as const;
    const backend = run.engine.connect({ pid: PID_BASE + number, seed: host.random(), startedWallUs, isStandby, ends });
    const session = new Session(this, number, end, backend, startup);
    this.open.set(number, session);
    if (this.hasReloaded) session.signal(SIGNAL.hangUp);
    return session;
  }

  private reject(end: StreamEnd, sqlState: string, text: string): null {
    this.host.note(`rejects a login of ${this.host.peerOf(end).name}: FATAL ${sqlState} ${text}`, '');
    this.host.log(`FATAL:  ${text}`);
    end.write(fatalMessage(sqlState, text));
    end.close();
    return null;
  }

  private cancel(key: Buffer): void {
    const session = [...this.open.values()].find(({ cancelKey }) => cancelKey.length > 0 && cancelKey.equals(key));
    session?.narrator.tell(null, 'gets a cancel request');
    session?.signal(SIGNAL.interrupt);
  }
}
