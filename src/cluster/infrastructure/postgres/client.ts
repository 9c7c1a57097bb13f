import type { Us } from '../../../sim/time.ts';
import { Failure, failureOf } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import { attempt, NEVER, Signal, type Task } from '../runtime/tasks.ts';
import type { Result, Row } from '../sql/relation.ts';
import { DISCONNECT, type Login, QUERY } from './protocol.ts';

export interface ClientOptions extends Login {
  /** Resolved for each new connection; negative when the name has no address. */
  server(): number;
  /** For each query, and for the wait for a connection of a pool. */
  readonly timeoutUs: Us;
}

/** One session, opened by its first query, for one task at a time. Once it is closed or broken it stays so. */
export class Connection {
  isClosed = false;
  readonly server: number;
  private readonly service: Service;
  private readonly timeoutUs: Us;
  private readonly id: number;
  private login: Login | null;

  constructor(service: Service, options: ClientOptions) {
    const { server: _, timeoutUs, ...login } = options;
    this.service = service;
    this.server = options.server();
    this.timeoutUs = timeoutUs;
    this.login = login;
    this.id = service.nextDescriptor();
  }

  /** Values go into `params` as `$1`, `$2`: a new text costs a parse. Several statements are one transaction. */
  *query(sql: string, params: Row = []): Task<Result> {
    if (this.isClosed) throw new Failure('08003', 'connection already closed');
    const request = { connection: this.id, login: this.login, sql, params };
    this.login = null;
    try {
      return yield* this.service.call(this.server, QUERY, request, this.timeoutUs);
    } catch (thrown) {
      const failure = failureOf(thrown);
      if (failure.code === 'ETIMEDOUT') this.close();
      if (failure.isOfNetwork || failure.message.startsWith('FATAL:')) this.isClosed = true;
      throw failure;
    }
  }

  *transaction<Outcome>(body: (connection: Connection) => Task<Outcome>): Task<Outcome> {
    yield* this.query('BEGIN');
    const outcome = yield* attempt(body(this));
    if (outcome instanceof Failure) {
      yield* attempt(this.query('ROLLBACK'));
      throw outcome;
    }
    const { command } = yield* this.query('COMMIT');
    if (command !== 'COMMIT') throw new Failure('25P02', 'the transaction had failed and was rolled back');
    return outcome;
  }

  close(): void {
    const { service } = this;
    if (!this.isClosed && this.login === null)
      service.spawn(attempt(service.call(this.server, DISCONNECT, this.id, NEVER)));
    this.isClosed = true;
  }
}

/** Connections that tasks share. One that has died while it was idle fails its next query: nothing pings it before. */
export class Pool {
  inUse = 0;
  private readonly service: Service;
  private readonly options: ClientOptions;
  private readonly size: number;
  private readonly idle: Connection[] = [];
  private readonly freed = new Signal();

  constructor(service: Service, options: ClientOptions, size: number) {
    this.service = service;
    this.options = options;
    this.size = size;
  }

  query(sql: string, params: Row = []): Task<Result> {
    return this.borrow((connection) => connection.query(sql, params));
  }

  transaction<Outcome>(body: (connection: Connection) => Task<Outcome>): Task<Outcome> {
    return this.borrow((connection) => connection.transaction(body));
  }

  closeIdle(): void {
    for (const connection of this.idle.splice(0)) connection.close();
  }

  private *borrow<Outcome>(use: (connection: Connection) => Task<Outcome>): Task<Outcome> {
    const { service, options, size } = this;
    if (this.inUse >= size && !(yield* service.until(this.freed, () => this.inUse < size, options.timeoutUs))) {
      throw new Failure('pool-timeout', `all ${size} connections of the pool are in use`);
    }
    const connection = this.idle.pop() ?? new Connection(service, options);
    this.inUse++;
    try {
      return yield* use(connection);
    } finally {
      this.inUse--;
      // As SQLAlchemy does, one broken connection discredits the idle ones.
      if (connection.isClosed) this.closeIdle();
      else this.idle.push(connection);
      this.freed.notify();
    }
  }
}
