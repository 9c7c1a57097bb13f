/** The two queues of the package sqlite3, one for a database and one for each statement, which decide the order of its work. */
import type { Internal } from '../../outside.ts';
import { CODE, isError, primary, type Value } from '../../sqlite/codes.ts';
import type { Connection, Statement as Prepared } from '../../sqlite/connection.ts';
import { Resource } from '../bindings/resources.ts';
import { type Callback, life } from '../runtime/life.ts';
import { bytesOf, plain, rowOf, sqlite, statementSite } from './shared.ts';

/** In the order of their numbers. */
export const CODES = `OK ERROR INTERNAL PERM ABORT BUSY LOCKED NOMEM READONLY INTERRUPT IOERR CORRUPT NOTFOUND FULL CANTOPEN PROTOCOL
  EMPTY SCHEMA TOOBIG CONSTRAINT MISMATCH MISUSE NOLFS AUTH FORMAT RANGE NOTADB`;

export function errorOf({ code, message }: Connection['failure']): Error {
  const name = `SQLITE_${CODES.split(/\s+/)[primary(code)]}`;
  return Object.assign(new Error(`${name}: ${message}`), { errno: primary(code), code: name });
}

/** A call that waits in a queue. */
interface Call {
  readonly callback: Callback | undefined;
  readonly isExclusive?: boolean;
  start(): void;
}

export function fail(target: Internal, callbacks: readonly (Callback | undefined)[], error: Error): void {
  for (const callback of callbacks) callback?.call(target, error);
  if (callbacks.every((each) => each === undefined)) target.emit('error', error);
}

const misuse = (message: string): Error => errorOf({ code: CODE.MISUSE, message });

/** Returns what gives `work` to a thread. `done` then gets its error, and sees the asynchronous context of that moment. */
function threadFor(db: Handle, sql: string) {
  const site = sql === '' ? '' : statementSite();
  return (work: () => number, done: (error: Error | null) => void): void => {
    const connection = db.connection!;
    const resource = new Resource('sqlite3');
    let failure: Connection['failure'] | undefined;
    life.holds++;
    sqlite().submit({
      connection,
      sql,
      site,
      work() {
        const code = work();
        failure = isError(code) ? connection.failure : undefined;
        return code;
      },
      done() {
        life.holds--;
        Resource.call(resource, () => done(failure === undefined ? null : errorOf(failure)));
      },
    });
  };
}

/** The state of a database. */
export class Handle {
  connection: Connection | undefined;
  isOpen = false;
  isLocked = false;
  isSerial = false;
  pending = 0;
  private readonly queue: Call[] = [];
  private readonly owner: Internal;

  constructor(owner: object) {
    this.owner = owner;
  }

  schedule(call: Call): void {
    const { isExclusive = false } = call;
    if (!this.isOpen && this.isLocked) fail(this.owner, [call.callback], misuse('Database is closed'));
    else if (!this.isOpen || ((this.isLocked || isExclusive || this.isSerial) && this.pending > 0))
      this.queue.push({ ...call, isExclusive: isExclusive || this.isSerial });
    else {
      this.isLocked = isExclusive;
      call.start();
    }
  }

  process(): void {
    const { queue } = this;
    if (!this.isOpen && this.isLocked && queue.length > 0) {
      const callbacks = queue.splice(0).map(({ callback }) => callback);
      fail(this.owner, callbacks, misuse('Database handle is closed'));
    }
    while (this.isOpen && queue.length > 0 && (this.pending === 0 || !(this.isLocked || queue[0]!.isExclusive))) {
      const call = queue.shift()!;
      this.isLocked = call.isExclusive === true;
      call.start();
      if (this.isLocked) break;
    }
  }

  /** Runs `work` while nothing else runs on the database. */
  alone(sql: string, callback: Callback | undefined, work: () => number, ended?: () => void): void {
    const inThread = threadFor(this, sql);
    const done = (error: Error | null): void => {
      this.pending--;
      this.isOpen = this.connection!.isOpen;
      if (error === null) callback?.call(this.owner, null);
      else fail(this.owner, [callback], error);
      if (error === null) ended?.();
      this.process();
    };
    const start = (): void => {
      this.pending++;
      inThread(work, done);
    };
    this.schedule({ callback, isExclusive: true, start });
  }

  /** A statement that has met a lock is kept, so that the next attempt goes on with it. */
  exec(sql: string, callback: Callback | undefined): void {
    let [rest, current] = [sql, null as Prepared | null];
    this.alone(sql, callback, () => {
      while (current !== null || rest !== '') {
        if (current === null) {
          const { code, statement, tail } = this.connection!.prepare(rest);
          if (statement === null) return code;
          [rest, current] = [tail, statement];
        }
        const code = current.toEnd();
        if (sqlite().willRetry(code)) return code;
        current.finalize();
        current = null;
        if (isError(code)) return code;
      }
      return CODE.OK;
    });
  }
}

/** Undefined leaves the parameter as it is. */
function toSql(value: unknown): Value | undefined {
  if (typeof value === 'number') return (value | 0) === value ? BigInt(value) : value;
  if (typeof value === 'boolean') return BigInt(value);
  if (typeof value === 'string' || value === null) return value;
  if (value instanceof RegExp) return String(value);
  if (ArrayBuffer.isView(value)) return bytesOf(value).slice();
  if (value instanceof Date) return Number(value);
  return Object(value) === value ? '[object Object]' : undefined;
}

function parametersOf(args: readonly unknown[]): [place: number | string, value: Value | undefined][] {
  const [first] = args;
  const isValue =
    Object(first) !== first || first instanceof RegExp || first instanceof Date || ArrayBuffer.isView(first);
  if (isValue || Array.isArray(first))
    return Array.from(isValue ? args : (first as unknown[]), (value, index) => [index + 1, toSql(value)]);
  return Object.entries(first as object).map(([name, value]) => [
    /^\d+$/.test(name) ? Number(name) : name,
    toSql(value),
  ]);
}

/** The state of a statement. */
export class Cursor {
  prepared: Prepared | null = null;
  code: number = CODE.OK;
  private isReady = false;
  private isLocked = false;
  private isFinalized = false;
  private readonly queue: Call[] = [];
  private readonly owner: Internal;
  private readonly db: Handle;

  constructor(owner: object, db: Handle, callback: Callback | undefined) {
    this.owner = owner;
    this.db = db;
    const work = (): number => {
      const { code, statement } = db.connection!.prepare(this.owner.sql);
      this.prepared = statement;
      return code;
    };
    const done = (error: Error | null): void => {
      this.isReady = error === null;
      if (error === null) callback?.call(owner, null);
      else {
        fail(owner, [callback], error);
        this.finalize();
      }
      this.end();
    };
    const start = (): void => {
      db.pending++;
      threadFor(db, '')(work, done);
    };
    db.schedule({ callback, start });
  }

  schedule(call: Call): void {
    if (this.isFinalized || !this.isReady || this.isLocked) this.queue.push(call);
    else call.start();
    if (this.isFinalized) this.dropQueue();
  }

  finalize(): void {
    this.isFinalized = true;
    this.dropQueue();
    this.prepared?.finalize();
  }

  /** Binds the arguments and runs `work` on a thread. `answer` gets the callback, if there is one and no error. */
  call(
    args: unknown[],
    steps: boolean,
    work: (prepared: Prepared, isRebound: boolean) => number,
    answer: (callback: Callback) => void,
  ) {
    const callback = typeof args.at(-1) === 'function' ? (args.pop() as Callback) : undefined;
    const parameters = parametersOf(args);
    const inThread = threadFor(this.db, steps ? this.owner.sql : '');
    let isFirst = true;
    const attempt = (): number => {
      const { prepared } = this;
      if (prepared === null) return this.withoutStatement();
      const bound = isFirst ? this.bind(prepared, parameters) : CODE.OK;
      this.code = bound || work(prepared, !isFirst || parameters.length > 0);
      isFirst = false;
      return this.code;
    };
    const done = (error: Error | null): void => {
      if (error !== null) fail(this.owner, [callback], error);
      else if (callback !== undefined) answer(callback);
      this.end();
    };
    const start = (): void => {
      this.isLocked = true;
      this.db.pending++;
      inThread(attempt, done);
    };
    this.schedule({ callback, start });
    return this.owner;
  }

  /** All rows, also after an attempt that has met a lock. */
  collect(args: unknown[], answer: (callback: Callback, rows: object[]) => void) {
    let rows: object[] = [];
    const work = (prepared: Prepared, isRebound: boolean): number => {
      if (!isRebound) prepared.reset();
      let [code, names] = [prepared.step(), undefined as string[] | undefined];
      for (rows = []; code === CODE.ROW; code = prepared.step())
        rows.push(rowNow(prepared, (names ??= prepared.names())));
      return code;
    };
    return this.call(args, true, work, (callback) => answer(callback, rows));
  }

  private withoutStatement(): number {
    this.db.connection!.failure = { code: CODE.MISUSE, message: 'not an error' };
    return CODE.MISUSE;
  }

  private bind(prepared: Prepared, parameters: ReturnType<typeof parametersOf>): number {
    if (parameters.length === 0) return CODE.OK;
    prepared.reset();
    prepared.clearBindings();
    for (const [place, value] of parameters) {
      const position = typeof place === 'number' ? place : prepared.parameters.indexOf(place) + 1;
      const code = value === undefined ? CODE.OK : prepared.bind(position, value);
      if (code !== CODE.OK) return code;
    }
    return CODE.OK;
  }

  private end(): void {
    this.isLocked = false;
    this.db.pending--;
    if (this.isFinalized) this.dropQueue();
    while (this.isReady && !this.isLocked && this.queue.length > 0) this.queue.shift()!.start();
    this.db.process();
  }

  private dropQueue(): void {
    const callbacks = this.queue.splice(0).map(({ callback }) => callback);
    if (this.isReady && callbacks.length > 0) fail(this.owner, callbacks, misuse('Statement is already finalized'));
  }
}

export function rowNow(prepared: Prepared, names = prepared.names()): object {
  return rowOf(
    names,
    prepared.row().map((value) => plain(value)),
  );
}
