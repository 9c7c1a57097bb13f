import type { Host } from '../../../sim/api.ts';
import type { Us } from '../../../sim/time.ts';
import type { Caller } from '../runtime/calls.ts';
import { Failure } from '../runtime/failure.ts';
import { Service } from '../runtime/service.ts';
import { attempt, sleep, type Task } from '../runtime/tasks.ts';
import { parse } from '../sql/grammar.ts';
import type { Catalog, Result, Row } from '../sql/relation.ts';
import { type Entry, Instance } from './instance.ts';
import type { PostgresOptions } from './options.ts';
import { DISCONNECT, IS_READY, type Login, PROMOTE, QUERY, type Query, SCHEMA } from './protocol.ts';
import { REWIND_FILE } from './rejoin.ts';
import { FETCH, Receiver, sendWal } from './replication.ts';
import { Session } from './session.ts';
import { systemFunctions } from './system-functions.ts';
import { systemView } from './system-views.ts';
import { execute } from './tables/execute.ts';
import { done, NO_SESSION } from './tables/store.ts';
import { Transaction } from './tables/transaction.ts';

/** The default of superuser_reserved_connections. */
const RESERVED_SLOTS = 3;
const FIRST_PID = 100;

/** Sessions of programs that are not simulated: a leak, a report, a migration. */
export interface Occupants {
  readonly count: number;
  readonly application: string;
  /** What each runs once. Without it they are idle. */
  readonly sql?: string;
  /** For how long they seem to have been there. */
  readonly ageUs?: Us;
}

/** A PostgreSQL server with one database, as primary or standby: scenarios/services.md. */
export class Postgres extends Service {
  readonly instance: Instance;
  readonly receiver: Receiver;
  readonly catalog: Catalog;
  readonly sessions = new Map<number, Session>();
  isOpen = false;
  /** By the client's number for the connection; null once it has closed it. */
  private readonly connections = new Map<Caller, Map<number, Session | null>>();
  private nextPid = FIRST_PID;

  constructor(host: Host, options: PostgresOptions) {
    super(host);
    this.instance = new Instance(this, options);
    this.receiver = new Receiver(this.instance);
    const { store } = this.instance;
    this.catalog = {
      functions: systemFunctions(this),
      nowUs: () => store.current.startedUs,
      relation: (name, schema) => {
        const table = schema === '' || schema === 'public' ? store.current.table(name) : undefined;
        return table === undefined ? systemView(name, schema, this) : store.relationOf(table);
      },
    };
  }

  get isPrimary(): boolean {
    return this.instance.isPrimary;
  }

  get timeline(): number {
    return this.instance.timeline;
  }

  /** The end of its durable WAL. */
  get lsn(): number {
    return this.instance.position.lsn;
  }

  /** Reads what is committed, past slots and locks: for properties and metrics. */
  peek(sql: string, params: Row = []): Result {
    return this.runAlone(sql, params, true).result;
  }

  /** Opens as many of these sessions as there are ordinary slots, and returns what ends them. Both within `Machine.act`. */
  occupy({ count, application, sql, ageUs = 0 }: Occupants): () => void {
    const login = { user: this.instance.options.database, application };
    const length = this.isOpen ? Math.min(count, this.freeSlots() - RESERVED_SLOTS) : 0;
    const opened = Array.from(
      { length },
      () => new Session(this, { pid: this.nextPid++, login, client: this.host.id, ageUs }),
    );
    if (sql !== undefined) for (const session of opened) this.spawn(attempt(session.run(sql, [])));
    const { incarnation } = this.host;
    return () => {
      if (this.host.incarnation === incarnation) for (const session of opened) session.terminate();
    };
  }

  protected override *main(): Task {
    const { instance, host } = this;
    this.listen();
    instance.take(yield* instance.log.open());
    const isEmpty = instance.wal.length === 0;
    if (host.fileExists(REWIND_FILE) || (isEmpty && instance.options.beginsAsStandby === true))
      yield* this.copyUpstream();
    else if (isEmpty) {
      const { changes } = this.runAlone(instance.options.schema, [], false).transaction;
      yield* instance.write([instance.recordOf(changes), { isPrimary: true }]);
    } else {
      host.log('info', () => 'LOG:  database system was interrupted; automatic recovery in progress');
      // The checkpoint at the end of recovery, which is why a server does not start on a full volume.
      yield* instance.write([{ isPrimary: instance.isPrimary }]);
      host.reached('postgres-recovered');
    }
    yield* sleep(instance.options.startUs ?? 0);
    instance.redo();
    instance.reload(true);
    this.isOpen = true;
    const { isPrimary } = instance;
    host.log('info', () => `LOG:  database system is ready to accept ${isPrimary ? '' : 'read-only '}connections`);
    instance.options.observe?.({ kind: 'postgres-opened', ...instance.position, isPrimary });
    if (!isPrimary) yield* this.receiver.follow();
  }

  private *copyUpstream(): Task {
    const { instance, host } = this;
    const settings = [...instance.configured].map(([setting, value]) => ({ setting, value }));
    instance.isPrimary = false;
    const entries: Entry[] = [...(yield* this.receiver.baseBackup()), ...settings, { isPrimary: false }];
    yield* instance.log.replace(entries);
    instance.wal.length = 0;
    instance.take(entries);
    if (!host.fileExists(REWIND_FILE)) return;
    host.removeFile(REWIND_FILE);
    yield* this.disk((token) => host.fsync(REWIND_FILE, token, 0));
    host.reached('postgres-rewound');
  }

  private listen(): void {
    const { instance, receiver } = this;
    this.answer(IS_READY, () => this.isOpen);
    this.answer(SCHEMA, () => ({
      tables: [...instance.store.tables.values()].map(({ definition }) => definition),
      sequences: new Map(instance.store.sequences),
    }));
    this.serve(QUERY, (query, caller) => this.sessionOf(query, caller).run(query.sql, query.params));
    this.answer(DISCONNECT, (connection, caller) => {
      const own = this.connectionsOf(caller);
      own.get(connection)?.abandon();
      own.set(connection, null);
    });
    this.serve(FETCH, (request, caller) => {
      this.needOpen();
      return sendWal(instance, request, caller.host);
    });
    this.serve(PROMOTE, () => {
      this.needOpen();
      receiver.needRecovery();
      return receiver.promote();
    });
    this.whenCallerEnds((caller) => {
      for (const session of this.connectionsOf(caller).values()) session?.abandon();
      this.connections.delete(caller);
      if (caller.life > 0) instance.followers.delete(caller.host);
    });
  }

  private connectionsOf(caller: Caller): Map<number, Session | null> {
    const own = this.connections.get(caller) ?? new Map();
    this.connections.set(caller, own);
    return own;
  }

  private sessionOf({ connection, login }: Query, caller: Caller): Session {
    const own = this.connectionsOf(caller);
    const known = own.get(connection);
    if (known) return known;
    if (known === null || login === null) throw new Failure('ECONNRESET', 'server closed the connection unexpectedly');
    this.admit(login, caller.host);
    const session = new Session(this, { pid: this.nextPid++, login, client: caller.host, ageUs: 0 });
    own.set(connection, session);
    return session;
  }

  private admit({ user, password, database }: Login, client: number): void {
    const { options } = this.instance;
    this.needOpen();
    if (options.password !== undefined && password !== options.password && client !== this.host.id) {
      this.reject('28P01', `password authentication failed for user "${user}"`);
    }
    if (database !== undefined && database !== options.database && database !== 'postgres') {
      this.reject('3D000', `database "${database}" does not exist`);
    }
    const free = this.freeSlots();
    if (free > (user === 'postgres' || options.superusers?.includes(user) === true ? 0 : RESERVED_SLOTS)) return;
    this.host.reached('postgres-slots-exhausted');
    if (free <= 0) this.reject('53300', 'sorry, too many clients already');
    this.reject('53300', 'remaining connection slots are reserved for non-replication superuser connections');
  }

  private freeSlots(): number {
    return Number(this.instance.setting('max_connections')) - this.sessions.size;
  }

  private needOpen(): void {
    if (!this.isOpen) this.reject('57P03', 'the database system is starting up');
  }

  private reject(code: string, text: string): never {
    this.host.log('error', () => `FATAL:  ${text}`);
    throw new Failure(code, `FATAL:  ${text}`);
  }

  private runAlone(sql: string, params: Row, isReadOnly: boolean): { result: Result; transaction: Transaction } {
    const { store } = this.instance;
    const interrupted = store.current;
    const transaction = new Transaction(store.tables, NO_SESSION, this.instance.nowUs(), isReadOnly);
    store.current = transaction;
    try {
      const results = parse(sql).map((statement) => execute(statement, params, store, this.catalog));
      return { result: results.at(-1) ?? done(''), transaction };
    } finally {
      store.current = interrupted;
    }
  }
}
