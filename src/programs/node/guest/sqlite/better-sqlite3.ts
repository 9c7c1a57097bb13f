/** Stands in for the addon of better-sqlite3, versions 7 to 13. The package's own JavaScript runs unchanged. */

import type { Internal } from '../../outside.ts';
import { CODE, FLAG, fitsInteger, isError, type Value } from '../../sqlite/codes.ts';
import type { Connection, Statement as Prepared } from '../../sqlite/connection.ts';
import type { Definition } from '../../sqlite/functions.ts';
import { unsupported } from '../runtime/unsupported.ts';
import { bindAll, toSql } from './better-sqlite3-values.ts';
import { bufferOf, bytesOf, Caller, plain, rowOf, sqlite, survived, type UserFunction } from './shared.ts';

const ONLY_COMMENTS = /^(?:[\s;]|--.*(?:\n|$)|\/\*[\s\S]*?(?:\*\/|$))*$/;
/** The package passes this for `safeIntegers` where the database's default holds. */
const DEFAULT_INTEGERS = 2;

function toggle(args: readonly unknown[]): boolean {
  if (args.length > 0 && typeof args[0] !== 'boolean') throw new TypeError('Expected first argument to be a boolean');
  return args[0] !== false;
}

function text(value: unknown): string {
  if (typeof value !== 'string') throw new TypeError('Expected first argument to be a string');
  return value;
}

function freeze(target: object, fields: Record<string, unknown>): void {
  for (const [name, value] of Object.entries(fields)) Object.defineProperty(target, name, { value, enumerable: true });
}

/** What the package hides behind its own class `Database`. */
class Database {
  readonly connection: Connection;
  readonly caller = new Caller();
  isBusy = false;
  isUnsafe = false;
  hasSafeIntegers = false;
  iterators = 0;
  readonly #errors: () => Internal;
  readonly #logger: UserFunction | null;

  constructor(errors: () => Internal, args: readonly Internal[]) {
    const [file, name, memory, readonly, mustExist, timeoutMs, logger, buffer, fd] = args;
    if (typeof fd === 'number') unsupported('a database of better-sqlite3 on a file descriptor');
    const flags = readonly ? FLAG.READONLY : FLAG.READWRITE | (mustExist ? 0 : FLAG.CREATE);
    const opening = { flags, timeoutMs, foreignKeys: true, defensive: true, relaxesWal: true };
    this.#errors = errors;
    this.#logger = logger;
    this.connection = survived(sqlite().open('better-sqlite3', file, opening));
    if (!this.connection.isOpen) this.check(this.connection.failure.code);
    if (buffer) this.check(this.connection.deserialize('main', bytesOf(buffer), readonly));
    freeze(this, { memory, readonly, name });
  }

  get open(): boolean {
    return this.connection.isOpen;
  }

  get inTransaction(): boolean {
    return this.connection.isInTransaction;
  }

  /** `iterators` says whether open iterators forbid the call: always, or unless the mode is unsafe. */
  require(iterators?: 'none' | 'unless-unsafe'): void {
    if (!this.open) throw new TypeError('The database connection is not open');
    const isHeld = this.iterators > 0 && (iterators === 'none' || (iterators !== undefined && !this.isUnsafe));
    this.requireIdle(isHeld);
  }

  requireIdle(isHeld = false): void {
    if (this.isBusy || isHeld) throw new TypeError('This database connection is busy executing a query');
  }

  check(code: number): number {
    if (!isError(survived(code))) return code;
    const { failure, engine } = this.connection;
    this.caller.rethrow();
    throw new (this.#errors())(failure.message, engine.codeName(failure.code));
  }

  log(statement: Prepared): void {
    this.#logger?.call(undefined, statement.expandedSql);
  }

  whileBusy<Result>(action: () => Result): Result {
    this.isBusy = true;
    try {
      return action();
    } finally {
      this.isBusy = false;
    }
  }

  prepare(source: unknown, database: object, isPragma: boolean, isExplain = false): Statement {
    const sql = text(source);
    this.require(isPragma ? 'unless-unsafe' : undefined);
    const { code, statement, tail } = this.connection.prepare(sql);
    this.check(code);
    if (statement === null) throw new RangeError('The supplied SQL string contains no statements');
    if (ONLY_COMMENTS.test(tail)) return new Statement(this, statement, { source: sql, database }, isPragma, isExplain);
    statement.finalize();
    throw new RangeError('The supplied SQL string contains more than one statement');
  }

  exec(source: unknown): void {
    const sql = text(source).replace(/^[\s;]+/, '');
    this.require('unless-unsafe');
    const log = this.#logger && ((each: Prepared) => this.#logger!.call(undefined, each.expandedSql.trimStart()));
    this.check(this.whileBusy(() => this.connection.exec(sql, log ?? undefined)));
  }

  close(): void {
    if (!this.open) return;
    this.require('none');
    survived(this.connection.close());
  }

  serialize(schema: string): Buffer {
    this.require('none');
    const bytes = survived(this.connection.serialize(schema));
    if (bytes === null) throw new Error('Out of memory');
    return bufferOf(bytes);
  }

  function(action: UserFunction, ...rest: Internal[]): void {
    this.#define(rest, (toProgram, back) => this.caller.scalar(action, toProgram, back));
  }

  aggregate(
    start: unknown,
    step: UserFunction,
    inverse: UserFunction,
    result: UserFunction,
    ...rest: Internal[]
  ): void {
    const aggregate = { start, step, inverse, result };
    this.#define(rest, (toProgram, back) => this.caller.aggregate(aggregate, toProgram, back, true));
  }

  defaultSafeIntegers(...args: unknown[]): void {
    this.hasSafeIntegers = toggle(args);
  }

  unsafeMode(...args: unknown[]): void {
    if (!this.open) this.require();
    this.isUnsafe = toggle(args);
    this.connection.configure('defensive', !this.isUnsafe);
  }

  backup = (): never => unsupported('backup() of better-sqlite3');
  table = (): never => unsupported('table() of better-sqlite3');
  loadExtension = (): never => unsupported('an extension of SQLite');

  #define(
    [name, parameterCount, integers, isDeterministic, isDirectOnly]: readonly Internal[],
    bodyOf: (toProgram: (value: Value) => unknown, back: (result: unknown) => Value) => Definition['body'],
  ): void {
    this.require('none');
    const isSafe = integers === DEFAULT_INTEGERS ? this.hasSafeIntegers : integers === 1;
    const back = (result: unknown): Value => {
      const value = toSql(result);
      if (value === undefined) throw new TypeError(`User-defined function ${name}() returned an invalid value`);
      if (typeof value !== 'bigint' || fitsInteger(value)) return value;
      throw new RangeError(`User-defined function ${name}() returned a bigint that was too big`);
    };
    const body = bodyOf((value) => plain(value, isSafe), back);
    this.check(sqlite().define(this.connection, { name, parameterCount, isDeterministic, isDirectOnly, body }));
  }
}

type Mode = 'flat' | 'pluck' | 'expand' | 'raw';

class Statement {
  readonly #db: Database;
  readonly #prepared: Prepared;
  readonly #returnsData: boolean;
  #mode: Mode = 'flat';
  #isBound: boolean;
  #isLocked = false;
  #hasSafeIntegers: boolean;

  constructor(db: Database, prepared: Prepared, facts: object, isPragma: boolean, isExplain: boolean) {
    this.#db = db;
    this.#prepared = prepared;
    this.#returnsData = prepared.columnCount > 0 || isPragma;
    this.#isBound = isExplain;
    this.#hasSafeIntegers = db.hasSafeIntegers;
    freeze(this, { reader: this.#returnsData, readonly: prepared.isReadOnly, ...facts });
    Object.defineProperty(this, 'busy', { get: () => this.#isLocked && db.open, enumerable: true });
  }

  run(...args: unknown[]): object {
    const { connection } = this.#db;
    return this.#execute(args, false, (prepared) => {
      const before = connection.totalChanges;
      const code = prepared.step();
      this.#db.check(isError(code) ? code : prepared.reset());
      const changes = connection.totalChanges === before ? 0 : connection.changes;
      return { changes, lastInsertRowid: plain(connection.lastRowid, this.#hasSafeIntegers) };
    });
  }

  /** As in the addon, a commit that fails after the first row is not reported. */
  get(...args: unknown[]): unknown {
    return this.#execute(args, true, (prepared) =>
      this.#db.check(prepared.step()) === CODE.ROW ? this.#shaper()() : undefined,
    );
  }

  all(...args: unknown[]): unknown[] {
    return this.#execute(args, true, (prepared) => {
      const rows: unknown[] = [];
      for (let shape: (() => unknown) | undefined; this.#db.check(prepared.step()) === CODE.ROW;)
        rows.push((shape ??= this.#shaper())());
      return rows;
    });
  }

  iterate(...args: unknown[]): object {
    const [db, prepared] = [this.#db, this.#prepared];
    this.#begin(args, true);
    let [isAlive, shape] = [true, undefined as (() => unknown) | undefined];
    this.#isLocked = true;
    db.iterators++;
    const end = () => {
      if (isAlive) db.iterators--;
      if (isAlive) this.#end();
      isAlive = false;
      return { value: undefined, done: true };
    };
    const step = (): number => {
      if (shape === undefined) db.log(prepared);
      return db.check(prepared.step());
    };
    const next = () => {
      db.requireIdle();
      let code: number = CODE.DONE;
      try {
        if (isAlive) code = db.whileBusy(step);
      } finally {
        if (code !== CODE.ROW) end();
      }
      return isAlive ? { value: (shape ??= this.#shaper())(), done: false } : end();
    };
    const stop = () => {
      db.requireIdle();
      return end();
    };
    const iterator = Object.create({ next, return: stop, [Symbol.iterator]: () => iterator });
    freeze(iterator, { statement: this });
    return iterator;
  }

  bind(...args: unknown[]): this {
    if (this.#isBound) throw new TypeError('The bind() method can only be invoked once per statement object');
    this.#db.require();
    this.#requireIdle();
    this.#bind(args);
    this.#isBound = true;
    return this;
  }

  pluck(...args: unknown[]): this {
    return this.#setMode('pluck', args);
  }

  expand(...args: unknown[]): this {
    return this.#setMode('expand', args);
  }

  raw(...args: unknown[]): this {
    return this.#setMode('raw', args);
  }

  safeIntegers(...args: unknown[]): this {
    this.#requireIdle();
    this.#hasSafeIntegers = toggle(args);
    return this;
  }

  columns(): object[] {
    this.#requireData('columns');
    this.#db.require();
    return Array.from(this.#prepared.columns(), (column) => ({ ...column }));
  }

  toString(): string {
    return this.#isBound && this.#db.open ? this.#prepared.expandedSql : String(Reflect.get(this, 'source'));
  }

  #requireData(method: string): void {
    if (!this.#returnsData) throw new TypeError(`The ${method}() method is only for statements that return data`);
  }

  #requireIdle(): void {
    this.#db.requireIdle();
    if (this.#isLocked) throw new TypeError('This statement is busy executing a query');
  }

  #setMode(mode: Mode, args: readonly unknown[]): this {
    this.#requireData(mode);
    this.#requireIdle();
    if (toggle(args)) this.#mode = mode;
    else if (this.#mode === mode) this.#mode = 'flat';
    return this;
  }

  #begin(args: readonly unknown[], reads: boolean): void {
    if (reads && !this.#returnsData) throw new TypeError('This statement does not return data. Use run() instead');
    this.#db.require();
    this.#requireIdle();
    if (!reads) this.#db.require('unless-unsafe');
    if (!this.#isBound) this.#bind(args);
    else if (args.length > 0) throw new TypeError('This statement already has bound parameters');
  }

  #end(): void {
    this.#isLocked = false;
    survived(this.#prepared.reset());
    if (!this.#isBound) this.#prepared.clearBindings();
  }

  #execute<Result>(args: readonly unknown[], reads: boolean, action: (prepared: Prepared) => Result): Result {
    this.#begin(args, reads);
    try {
      return this.#db.whileBusy(() => {
        this.#db.log(this.#prepared);
        return action(this.#prepared);
      });
    } finally {
      this.#end();
    }
  }

  /** The first step may prepare the statement again, so the columns are known only after it. */
  #shaper(): () => unknown {
    const [prepared, mode, isSafe] = [this.#prepared, this.#mode, this.#hasSafeIntegers];
    const values = (): unknown[] => Array.from(prepared.row(), (value) => plain(value, isSafe));
    if (mode === 'raw') return values;
    if (mode === 'pluck') return () => values()[0];
    if (mode === 'flat') {
      const names = prepared.names();
      return () => rowOf(names, values());
    }
    const columns = prepared.columns();
    return () => {
      const row: Record<string, Record<string, unknown>> = {};
      for (const [at, value] of values().entries()) (row[columns[at]!.table ?? '$'] ??= {})[columns[at]!.name] = value;
      return row;
    };
  }

  #bind(args: readonly unknown[]): void {
    try {
      bindAll(this.#prepared, args);
    } catch (error) {
      this.#prepared.clearBindings();
      throw error;
    }
  }
}

export function betterSqlite3Addon(): object {
  let SqliteError: unknown;
  const initialize = (given: unknown): void => {
    SqliteError = given;
  };
  function open(...args: unknown[]): Database {
    return new Database(() => SqliteError, args);
  }
  return { Database: open, initialize, setErrorConstructor: initialize };
}
