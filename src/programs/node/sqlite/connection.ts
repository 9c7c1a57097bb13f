/** Connections and statements, as SQLite's C interface has them. Nothing here throws: errors are codes. */
import { CODE, FLAG, isError, type Value } from './codes.ts';
import { type Engine, TRANSIENT } from './engine.ts';

/** The options of `sqlite3_db_config`. */
const CONFIG = {
  foreignKeys: 1_002,
  triggers: 1_003,
  defensive: 1_010,
  quotedStringsInDml: 1_013,
  quotedStringsInDdl: 1_014,
} as const;
const RESET_CACHE = 42;
const [FREE_ON_CLOSE, RESIZEABLE, READ_ONLY] = [1, 2, 4];
const CHOOSES_SYNC = /^\s*pragma\s+(main\s*\.\s*)?synchronous\s*[=(]/i;
/** A build without UTF-16 does not know this pragma. */
const ASKS_ENCODING = /^\s*pragma\s+(\w+\.)?encoding[\s;]*$/i;

/** How a driver opens a connection, with the defaults that its own copy of SQLite is compiled with. */
export interface Opening extends Partial<Record<keyof typeof CONFIG, boolean>> {
  readonly flags: number;
  readonly timeoutMs: number;
  /** In WAL mode, `synchronous` is NORMAL unless the program sets it. */
  readonly relaxesWal?: boolean;
}

export interface Column {
  readonly name: string;
  readonly column: string | null;
  readonly table: string | null;
  readonly database: string | null;
  readonly type: string | null;
}

/** One execution of a statement, from its first step to its end. */
export interface Execution {
  readonly connection: Connection;
  readonly sql: string;
  /** Null if it could not be prepared. */
  readonly statement: Statement | null;
  readonly values: readonly (Value | undefined)[];
  readonly wasInTransaction: boolean;
  /** The user's line, while a run is recorded. */
  site: string;
  rows: number;
  firstRow: readonly Value[] | undefined;
  code: number;
}

/** Hears what connections do. */
export interface Observer {
  /** With false the statement does not run, and fails with an I/O error. */
  begins(execution: Execution): boolean;
  ended(execution: Execution): void;
  /** Whether a statement that has just failed with this code is about to be stepped again. */
  willRetry(code: number): boolean;
}

export const UNOBSERVED: Observer = { begins: () => true, ended() {}, willRetry: () => false };

const IO_ERROR = { code: CODE.IOERR, message: 'disk I/O error' } as const;

export class Connection {
  readonly engine: Engine;
  readonly observer: Observer;
  readonly handle: number;
  /** The file; '' for a database in memory. */
  readonly path: string = '';
  /** The latest error. */
  failure: { readonly code: number; readonly message: string } = { code: CODE.OK, message: 'not an error' };
  isOpen = false;
  readonly statements = new Set<Statement>();
  private followsWal: boolean;
  private isRelaxed = false;

  constructor(engine: Engine, observer: Observer, name: string, opening: Opening) {
    const { instance, out } = engine;
    const { c } = instance;
    this.engine = engine;
    this.observer = observer;
    this.followsWal = opening.relaxesWal === true;
    // This build takes every name that begins so for a URI.
    const given = name.startsWith('file:') && (opening.flags & FLAG.URI) === 0 ? `./${name}` : name;
    const code = instance.holding(given, (at) => c.sqlite3_open_v2(at, out, opening.flags, 0));
    this.handle = instance.heap.readInt32LE(out);
    if (isError(this.checked(code))) {
      c.sqlite3_close_v2(this.handle);
      return;
    }
    this.isOpen = true;
    this.path = this.fileOf('main') ?? '';
    c.sqlite3_extended_result_codes(this.handle, 1);
    this.setTimeout(opening.timeoutMs);
    for (const option of Object.keys(CONFIG) as (keyof typeof CONFIG)[])
      this.configure(option, opening[option] ?? option === 'triggers');
    // The native builds have SQLite's usual page size, and this one has twice that.
    this.quietly('PRAGMA page_size = 4096');
  }

  get isInTransaction(): boolean {
    return this.isOpen && this.engine.instance.c.sqlite3_get_autocommit(this.handle) === 0;
  }

  get changes(): number {
    return this.engine.instance.c.sqlite3_changes(this.handle);
  }

  get totalChanges(): number {
    return this.engine.instance.c.sqlite3_total_changes(this.handle);
  }

  get lastRowid(): bigint {
    return this.engine.instance.c.sqlite3_last_insert_rowid(this.handle);
  }

  fileOf(schema: string): string | null {
    const { instance } = this.engine;
    return instance.text(instance.holding(schema, (at) => instance.c.sqlite3_db_filename(this.handle, at)));
  }

  configure(option: keyof typeof CONFIG, isOn: boolean): void {
    this.engine.instance.c.sqlite3__wasm_db_config_ip(this.handle, CONFIG[option], Number(isOn), 0);
  }

  setTimeout(ms: number): void {
    this.engine.instance.c.sqlite3_busy_timeout(this.handle, ms);
  }

  /** Returns the former limit. A negative value changes nothing. */
  limit(id: number, value: number): number {
    return this.engine.instance.c.sqlite3_limit(this.handle, id, value);
  }

  /** Keeps the message of an error, which the next call would replace. */
  checked(code: number): number {
    const { instance } = this.engine;
    if (isError(code)) this.failure = { code, message: instance.text(instance.c.sqlite3_errmsg(this.handle))! };
    return code;
  }

  /** The first statement of a text, and the rest. The statement is null after an error, and if the text has none. */
  prepare(text: string): { code: number; statement: Statement | null; tail: string } {
    const { instance, out, vfs } = this.engine;
    vfs.enter();
    const [code, handle, tail] = instance.holding(text.replace(ASKS_ENCODING, "SELECT 'UTF-8' AS encoding"), (at) => {
      const result = this.checked(instance.c.sqlite3_prepare_v2(this.handle, at, -1, out, out + 4));
      const rest = isError(result) ? '' : instance.text(instance.heap.readInt32LE(out + 4))!;
      return [result, instance.heap.readInt32LE(out), rest] as const;
    });
    if (isError(code) && !this.observer.willRetry(code))
      this.observer.ended({ ...this.execution(text, null, []), code });
    if (handle === 0) return { code, statement: null, tail };
    const statement = new Statement(this, handle, text.slice(0, text.length - tail.length));
    this.followsWal &&= !CHOOSES_SYNC.test(statement.sql);
    this.followJournal();
    return { code, statement, tail };
  }

  /** Runs all statements of a text. `before` sees each one first. */
  exec(text: string, before?: (statement: Statement) => void): number {
    for (let rest = text; rest !== '';) {
      const { code, statement, tail } = this.prepare(rest);
      if (statement === null) return code;
      before?.(statement);
      const result = statement.toEnd();
      statement.finalize();
      if (isError(result)) return result;
      rest = tail;
    }
    return CODE.OK;
  }

  execution(sql: string, statement: Statement | null, values: Execution['values']): Execution {
    const wasInTransaction = this.isInTransaction;
    const progress = { site: '', rows: 0, firstRow: undefined, code: CODE.OK };
    return { connection: this, sql, statement, values, wasInTransaction, ...progress };
  }

  /** Does what a build with SQLITE_DEFAULT_WAL_SYNCHRONOUS=1 does when it finds a database in WAL mode, or leaves that mode. */
  followJournal(): void {
    if (!this.followsWal || this.isRelaxed === this.engine.vfs.logs.includes(`${this.path}-wal`)) return;
    if (this.quietly(`PRAGMA synchronous = ${this.isRelaxed ? 'FULL' : 'NORMAL'}`)) this.isRelaxed = !this.isRelaxed;
  }

  /** Null after an error. */
  serialize(schema: string): Uint8Array | null {
    const { instance, out, vfs } = this.engine;
    vfs.enter();
    const at = instance.holding(schema, (name) => instance.c.sqlite3_serialize(this.handle, name, out, 0));
    const length = Number(instance.heap.readBigInt64LE(out));
    const bytes = at === 0 && length !== 0 ? null : new Uint8Array(instance.heap.subarray(at, at + length));
    instance.c.sqlite3_free(at);
    return bytes;
  }

  deserialize(schema: string, bytes: Uint8Array, isReadOnly: boolean): number {
    const { instance } = this.engine;
    const [at, length] = [instance.c.sqlite3_malloc(bytes.length), BigInt(bytes.length)];
    instance.heap.set(bytes, at);
    const flags = FREE_ON_CLOSE | RESIZEABLE | (isReadOnly ? READ_ONLY : 0);
    return this.checked(
      instance.holding(schema, (name) => instance.c.sqlite3_deserialize(this.handle, name, at, length, length, flags)),
    );
  }

  /** For when the file has been replaced under the connection. */
  forgetPages(): void {
    this.engine.instance.c.sqlite3_file_control(this.handle, 0, RESET_CACHE, 0);
  }

  close(): void {
    if (!this.isOpen) return;
    for (const statement of this.statements) statement.finalize();
    this.engine.vfs.enter();
    this.engine.instance.c.sqlite3_close_v2(this.handle);
    this.isOpen = false;
  }

  private quietly(sql: string): boolean {
    const { instance } = this.engine;
    return instance.holding(sql, (at) => instance.c.sqlite3_exec(this.handle, at, 0, 0, 0)) === CODE.OK;
  }
}

export class Statement {
  readonly connection: Connection;
  readonly sql: string;
  readonly isReadOnly: boolean;
  /** With their prefixes; null for `?`. */
  readonly parameters: readonly (string | null)[];
  isFinalized = false;
  private readonly handle: number;
  private values: (Value | undefined)[] = [];
  private running: Execution | null = null;

  constructor(connection: Connection, handle: number, sql: string) {
    const { instance } = connection.engine;
    const { c } = instance;
    this.connection = connection;
    this.handle = handle;
    this.sql = sql;
    this.isReadOnly = c.sqlite3_stmt_readonly(handle) !== 0;
    this.parameters = Array.from({ length: c.sqlite3_bind_parameter_count(handle) }, (_, index) =>
      instance.text(c.sqlite3_bind_parameter_name(handle, index + 1)),
    );
    connection.statements.add(this);
  }

  get columnCount(): number {
    return this.connection.engine.instance.c.sqlite3_column_count(this.handle);
  }

  get expandedSql(): string {
    const { instance } = this.connection.engine;
    const at = instance.c.sqlite3_expanded_sql(this.handle);
    const text = instance.text(at) ?? this.sql;
    instance.c.sqlite3_free(at);
    return text;
  }

  names(): string[] {
    const { instance } = this.connection.engine;
    const nameAt = (_: unknown, index: number) => instance.text(instance.c.sqlite3_column_name(this.handle, index))!;
    return Array.from({ length: this.columnCount }, nameAt);
  }

  columns(): Column[] {
    const { instance } = this.connection.engine;
    return this.names().map((name, index) => {
      const get = (what: string) => instance.text(instance.c[`sqlite3_column_${what}`](this.handle, index));
      const [column, table, database] = [get('origin_name'), get('table_name'), get('database_name')];
      return { name, column, table, database, type: get('decltype') };
    });
  }

  /** Positions count from 1. */
  bind(position: number, value: Value): number {
    const { handle, connection } = this;
    const { instance } = connection.engine;
    const { c } = instance;
    if (position > 0) this.values[position - 1] = value;
    if (value === null) return connection.checked(c.sqlite3_bind_null(handle, position));
    if (typeof value === 'number') return connection.checked(c.sqlite3_bind_double(handle, position, value));
    if (typeof value === 'bigint') return connection.checked(c.sqlite3_bind_int64(handle, position, value));
    const bind = typeof value === 'string' ? c.sqlite3_bind_text : c.sqlite3_bind_blob;
    return connection.checked(instance.holding(value, (at, length) => bind(handle, position, at, length, TRANSIENT)));
  }

  clearBindings(): void {
    this.values = [];
    this.connection.engine.instance.c.sqlite3_clear_bindings(this.handle);
  }

  step(): number {
    const { connection } = this;
    const { engine, observer } = connection;
    if (this.running === null) {
      this.running = connection.execution(this.sql, this, this.values);
      if (!observer.begins(this.running)) {
        connection.failure = IO_ERROR;
        return this.finish(IO_ERROR.code);
      }
    }
    engine.vfs.enter();
    const code = connection.checked(engine.instance.c.sqlite3_step(this.handle));
    if (code === CODE.ROW) this.running.rows++;
    return code === CODE.ROW || observer.willRetry(code) ? code : this.finish(code);
  }

  /** Steps over all rows. */
  toEnd(): number {
    let code = this.step();
    while (code === CODE.ROW) code = this.step();
    return code;
  }

  row(): Value[] {
    const { engine } = this.connection;
    const { c } = engine.instance;
    const row: Value[] = [];
    for (let index = 0, count = this.columnCount; index < count; index++)
      row.push(engine.valueAt(c.sqlite3_column_value(this.handle, index)));
    if (this.running !== null) this.running.firstRow ??= row;
    return row;
  }

  /** A statement that is left before its last row commits only now, and that may fail. */
  reset(): number {
    const { engine } = this.connection;
    engine.vfs.enter();
    const code = engine.instance.c.sqlite3_reset(this.handle);
    return this.running === null ? CODE.OK : this.finish(this.connection.checked(code));
  }

  finalize(): void {
    if (this.isFinalized) return;
    this.reset();
    this.isFinalized = true;
    this.connection.statements.delete(this);
    this.connection.engine.instance.c.sqlite3_finalize(this.handle);
  }

  private finish(code: number): number {
    const execution = Object.assign(this.running!, { code });
    this.running = null;
    this.connection.observer.ended(execution);
    if (!isError(code)) this.connection.followJournal();
    return code;
  }
}
