/** Stands in for the addon of libsql, versions 0.3 to 0.5, for local files. `@libsql/client` uses it for `file:` URLs. */

import type { Internal } from '../../outside.ts';
import { CODE, FLAG, fitsInteger, isError, primary, type Value } from '../../sqlite/codes.ts';
import type { Connection, Statement as Prepared } from '../../sqlite/connection.ts';
import { life } from '../runtime/life.ts';
import { unsupported } from '../runtime/unsupported.ts';
import { bytesOf, plain, rowOf, sqlite, survived } from './shared.ts';

/** The package asks for so many rows at a time. */
const BATCH_ROWS = 100;

interface Database {
  readonly connection: Connection;
  isOpen: boolean;
  hasSafeIntegers: boolean;
}

interface Statement {
  readonly prepared: Prepared;
  isRaw: boolean;
  hasSafeIntegers: boolean;
}

function check(connection: Connection, code: number): number {
  if (!isError(survived(code))) return code;
  const { failure, engine } = connection;
  const facts = { libsqlError: true, code: engine.codeName(failure.code), rawCode: failure.code };
  throw Object.assign(new Error(failure.message), facts);
}

/** A statement that has met a lock may stay in progress until it is collected. Here that happens after the present turn. */
function step(prepared: Prepared): number {
  const code = prepared.step();
  if (primary(code) === CODE.BUSY) life.host.after(0, () => prepared.isFinalized || prepared.reset());
  return check(prepared.connection, code);
}

function opened({ connection, isOpen }: Database): Connection {
  if (!isOpen) throw new TypeError('The database connection is not open');
  return connection;
}

function toSql(value: unknown): Value {
  if (value === undefined || value === null) return null;
  if (typeof value === 'bigint' && !fitsInteger(value)) throw new RangeError('Loss of precision reading BigInt (0)');
  if (typeof value === 'number' || typeof value === 'string' || typeof value === 'bigint') return value;
  if (value instanceof Uint8Array) return bytesOf(value);
  throw new Error('SQLite3 can only bind numbers, strings, bigints, buffers, and null');
}

/** The addon ignores surplus values, and leaves missing ones null. */
function begin(statement: Statement, given: Internal): Prepared {
  const prepared = live(statement);
  const { parameters } = prepared;
  const values = Array.isArray(given) ? given : parameters.map((name) => given?.[name?.slice(1) ?? '']);
  survived(prepared.reset());
  prepared.clearBindings();
  for (const [index, value] of Array.from(values, toSql).entries()) prepared.bind(index + 1, value);
  return prepared;
}

function rowNow({ prepared, isRaw, hasSafeIntegers }: Statement, isOfList: boolean): object {
  const values = Array.from(prepared.row(), (value) => {
    // The addon reads a text only up to its first NUL.
    if (typeof value === 'string') return value.split('\0', 1)[0];
    const isBytes = typeof value === 'object' && value !== null;
    return isBytes && isOfList && !isRaw ? new Uint8Array(value).buffer : plain(value, hasSafeIntegers);
  });
  return isRaw ? values : rowOf(prepared.names(), values);
}

const FUNCTIONS = {
  databaseOpen(path: string, _token: string, _cipher: string, key = '', timeoutMs = 0): Database {
    if (/^(libsql|https?|wss?):/.test(path)) unsupported('a remote database of libsql');
    if (key !== '') unsupported('an encrypted database of libsql');
    const flags = FLAG.READWRITE | FLAG.CREATE | FLAG.URI;
    const connection = survived(sqlite().open('libsql', path, { flags, timeoutMs, foreignKeys: true }));
    if (connection.isOpen) return { connection, isOpen: true, hasSafeIntegers: false };
    const problem = `Unable to open connection to local database ${path}: ${connection.failure.code}`;
    throw Object.assign(new Error(`ConnectionFailed(${JSON.stringify(problem)})`), { code: '' });
  },
  databaseInTransaction: ({ connection }: Database): boolean => connection.isInTransaction,
  databaseClose(this: Database): void {
    this.isOpen = false;
    survived(this.connection.close());
  },
  databaseExecSync(this: Database, sql: string): void {
    check(this.connection, opened(this).exec(sql));
  },
  databasePrepareSync(this: Database, sql: string): Statement {
    const { code, statement } = opened(this).prepare(sql);
    check(this.connection, code);
    if (statement !== null) return { prepared: statement, isRaw: false, hasSafeIntegers: this.hasSafeIntegers };
    throw Object.assign(new Error('not an error'), { libsqlError: true, code: 'SQLITE_OK', rawCode: CODE.OK });
  },
  databaseDefaultSafeIntegers(this: Database, isOn: boolean): void {
    this.hasSafeIntegers = isOn;
  },
  statementIsReader(this: Statement): boolean {
    return live(this).columnCount > 0;
  },
  statementRaw(this: Statement, isOn: boolean): void {
    if (live(this).columnCount === 0) throw new Error('The raw() method is only for statements that return data');
    this.isRaw = isOn;
  },
  statementSafeIntegers(this: Statement, isOn: boolean): void {
    this.hasSafeIntegers = isOn;
  },
  statementColumns(this: Statement): object[] {
    return Array.from(live(this).columns(), (column) => ({ ...column }));
  },
  statementRun(this: Statement, given: unknown): object {
    const { connection } = live(this);
    const before = connection.totalChanges;
    const code = step(begin(this, given));
    if (code === CODE.ROW) check(connection, this.prepared.reset());
    const changes = connection.totalChanges === before ? 0 : connection.changes;
    return { changes, duration: 0, lastInsertRowid: Number(connection.lastRowid) };
  },
  statementGet(this: Statement, given: unknown): unknown {
    if (step(begin(this, given)) !== CODE.ROW) return undefined;
    const row = rowNow(this, false);
    survived(this.prepared.reset());
    return this.isRaw ? row : Object.assign(row, { _metadata: { duration: 0 } });
  },
  statementRowsSync(this: Statement, given: unknown): object {
    begin(this, given);
    return { statement: this, isDone: false };
  },
  /** Before version 0.4.7 it returned one row. */
  rowsNext(this: { statement: Statement; isDone: boolean }, into?: unknown[]): unknown {
    const prepared = live(this.statement);
    const next = (): unknown => {
      this.isDone ||= step(prepared) !== CODE.ROW;
      return this.isDone ? undefined : rowNow(this.statement, true);
    };
    if (into === undefined) return next();
    for (let at = 0; at < BATCH_ROWS; at++) into[at] = next();
    return undefined;
  },
};

/** The addon closes a connection only when its statements have been collected, and that moment cannot be simulated. */
function live({ prepared }: Statement): Prepared {
  return prepared.isFinalized ? unsupported('a statement of libsql after its database was closed') : prepared;
}

export const libsqlAddon = (): object =>
  new Proxy(FUNCTIONS, {
    get: (known, name: string) =>
      Reflect.get(known, name) ??
      (/^([A-Z]|database|statement|rows|connect)/.test(String(name))
        ? function missing() {
            unsupported(`${name} of libsql`);
          }
        : undefined),
  });
