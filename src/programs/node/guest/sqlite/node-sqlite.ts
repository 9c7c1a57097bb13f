/** `node:sqlite`, as Node 24 has it. */
import type { Internal } from '../../outside.ts';
import { CODE, FLAG, fitsInteger, isError, type Value } from '../../sqlite/codes.ts';
import type { Connection, Statement as Prepared } from '../../sqlite/connection.ts';
import type { Definition, Returned } from '../../sqlite/functions.ts';
import { required } from '../library/library.ts';
import { outside } from '../outside.ts';
import { coded } from '../runtime/errors.ts';
import { unsupported, unsupportedAll } from '../runtime/unsupported.ts';
import { bytesOf, Caller, rowOf, sqlite, survived, type UserFunction } from './shared.ts';

/** In the order of SQLite's numbers for them. */
const LIMITS =
  'length sqlLength column exprDepth compoundSelect vdbeOp functionArg attach likePatternLength variableNumber triggerDepth';
const OF_STATEMENTS = {
  readBigInts: false,
  returnArrays: false,
  allowBareNamedParameters: true,
  allowUnknownNamedParameters: false,
};
const OF_DATABASES = {
  open: true,
  readOnly: false,
  enableForeignKeyConstraints: true,
  enableDoubleQuotedStringLiterals: false,
  allowExtension: false,
  defensive: true,
  ...OF_STATEMENTS,
};
const OF_FUNCTIONS = { useBigIntArguments: false, varargs: false, deterministic: false, directOnly: false };
/** Only this module can make statements. */
const OWN = Symbol('own');

const stateError = (message: string): Error => coded('ERR_INVALID_STATE', message);
const typeError = (name: string, kind: string): Error =>
  coded('ERR_INVALID_ARG_TYPE', `The "${name}" argument must be ${kind}.`, TypeError);
const bare = (fields: object): object => Object.assign(Object.create(null), fields);

function typed<Type>(value: Type, name: string, type: 'string' | 'boolean' | 'function'): Type {
  const actual: string = typeof value;
  if (actual !== type) throw typeError(name, `a ${type}`);
  return value;
}

function flagsOf<Flags extends Record<string, boolean>>(given: Internal, defaults: Flags): Flags {
  if (given !== undefined && Object(given) !== given) throw typeError('options', 'an object');
  const flags = Object.entries(defaults).map(([name, usual]) => [
    name,
    given?.[name] === undefined ? usual : typed(given[name], `options.${name}`, 'boolean'),
  ]);
  return Object.fromEntries(flags);
}

function toProgram(value: Value, readsBigInts: boolean): unknown {
  if (typeof value !== 'bigint') return typeof value === 'object' && value !== null ? new Uint8Array(value) : value;
  if (readsBigInts) return value;
  if (Number.isSafeInteger(Number(value))) return Number(value);
  throw coded('ERR_OUT_OF_RANGE', `Value is too large to be represented as a JavaScript number: ${value}`, RangeError);
}

function fromFunction(result: unknown): Returned {
  if (result === undefined || result === null) return null;
  if (typeof result === 'number' || typeof result === 'string') return result;
  if (typeof result === 'bigint')
    return fitsInteger(result) ? result : { error: 'BigInt value is too large for SQLite' };
  if (ArrayBuffer.isView(result)) return bytesOf(result);
  if (result instanceof Promise) return { error: 'Asynchronous user-defined functions are not supported' };
  return { error: 'Returned JavaScript value cannot be converted to a SQLite value' };
}

function check(connection: Connection, caller: Caller, code: number): number {
  if (!isError(survived(code))) return code;
  const { failure, engine } = connection;
  caller.rethrow();
  const facts = { errcode: failure.code, errstr: engine.codeText(failure.code) };
  throw Object.assign(coded('ERR_SQLITE_ERROR', failure.message), facts);
}

function getters(target: object, all: Record<string, () => unknown>): void {
  for (const [name, get] of Object.entries(all)) Object.defineProperty(target, name, { get, enumerable: true });
}

function pathOf(given: Internal): string {
  if (given?.href !== undefined && given.protocol !== 'file:')
    throw coded('ERR_INVALID_URL_SCHEME', 'The URL must be of scheme file:', TypeError);
  const path = given instanceof Uint8Array ? required('buffer').Buffer.from(given).toString() : (given?.href ?? given);
  if (typeof path === 'string' && !path.includes('\0')) return path;
  throw typeError('path', 'a string, Uint8Array, or URL without null bytes');
}

class DatabaseSync {
  readonly #path: string;
  readonly #flags: typeof OF_DATABASES;
  readonly #timeoutMs: number;
  readonly #limits: object;
  readonly #caller = new Caller();
  #current: Connection | undefined;

  constructor(path: unknown, options?: Internal) {
    this.#path = pathOf(path);
    this.#flags = flagsOf(options, OF_DATABASES);
    this.#timeoutMs = options?.timeout ?? 0;
    this.#limits = options?.limits ?? {};
    if (!Number.isInteger(this.#timeoutMs)) throw typeError('options.timeout', 'an integer');
    getters(this, {
      isOpen: () => this.#current !== undefined,
      isTransaction: () => this.#connection.isInTransaction,
      limits: () => this.#limitsNow(),
    });
    Reflect.set(this, Symbol.for('sqlite-type'), 'node:sqlite');
    if (this.#flags.open) this.open();
  }

  get #connection(): Connection {
    if (this.#current === undefined) throw stateError('database is not open');
    return this.#current;
  }

  open(): void {
    if (this.#current !== undefined) throw stateError('database is already open');
    const { readOnly, enableForeignKeyConstraints, enableDoubleQuotedStringLiterals, defensive } = this.#flags;
    const connection = sqlite().open('node:sqlite', this.#path, {
      flags: FLAG.URI | (readOnly ? FLAG.READONLY : FLAG.READWRITE | FLAG.CREATE),
      timeoutMs: this.#timeoutMs,
      foreignKeys: enableForeignKeyConstraints,
      quotedStringsInDml: enableDoubleQuotedStringLiterals,
      quotedStringsInDdl: enableDoubleQuotedStringLiterals,
      defensive,
    });
    check(connection, this.#caller, connection.isOpen ? CODE.OK : connection.failure.code);
    this.#current = connection;
    Object.assign(this.#limitsNow(), this.#limits);
  }

  close(): void {
    survived(this.#connection.close());
    this.#current = undefined;
  }

  [Symbol.dispose](): void {
    if (this.#current !== undefined) this.close();
  }

  exec(sql: string): void {
    this.#check(this.#connection.exec(typed(sql, 'sql', 'string')));
  }

  prepare(sql: string, options?: object): StatementSync {
    const connection = this.#connection;
    typed(sql, 'sql', 'string');
    const flags = flagsOf(options, flagsOf(this.#flags, OF_STATEMENTS));
    const { code, statement } = connection.prepare(sql);
    this.#check(code);
    if (statement === null) throw coded('ERR_INVALID_ARG_VALUE', 'The SQL query contains no statements.', TypeError);
    return new StatementSync(OWN, statement, this.#caller, flags);
  }

  location(schema = 'main'): string | null {
    return this.#connection.fileOf(typed(schema, 'dbName', 'string')) || null;
  }

  function(name: string, ...rest: Internal[]): void {
    const flags = flagsOf(rest.length > 1 ? rest[0] : undefined, OF_FUNCTIONS);
    const action: UserFunction = typed(rest.at(-1), 'function', 'function');
    const body = this.#caller.scalar(action, (value) => toProgram(value, flags.useBigIntArguments), fromFunction);
    this.#define(name, flags, action.length, body);
  }

  aggregate(name: string, options: Internal): void {
    const flags = flagsOf(options, OF_FUNCTIONS);
    if (options?.start === undefined) throw typeError('options.start', 'a function or a primitive value');
    typed(options.step, 'options.step', 'function');
    const given = (value: Value): unknown => toProgram(value, flags.useBigIntArguments);
    const count = Math.max(options.step.length, options.inverse?.length ?? 0, 1) - 1;
    this.#define(name, flags, count, this.#caller.aggregate(options, given, fromFunction, false));
  }

  createTagStore(capacity = 1_000): object {
    const cache = new Map<string, StatementSync>();
    const tag =
      (method: 'run' | 'get' | 'all' | 'iterate') =>
      (parts: readonly string[], ...values: unknown[]) => {
        const sql = parts.join('?');
        const statement = cache.get(sql) ?? this.prepare(sql);
        cache.delete(sql);
        if (cache.set(sql, statement).size > capacity) cache.delete(cache.keys().next().value!);
        // The first value must not be taken for the named parameters.
        return statement[method]({}, ...values);
      };
    const store = { run: tag('run'), get: tag('get'), all: tag('all'), iterate: tag('iterate') };
    getters(store, { size: () => cache.size, capacity: () => capacity, db: () => this });
    return Object.assign(store, { clear: () => cache.clear() });
  }

  enableDefensive(isOn: boolean): void {
    this.#connection.configure('defensive', typed(isOn, 'active', 'boolean'));
  }

  serialize(schema = 'main'): Uint8Array {
    const bytes = survived(this.#connection.serialize(typed(schema, 'dbName', 'string')));
    if (bytes === null) throw coded('ERR_SQLITE_ERROR', `cannot serialize ${schema}`);
    return new Uint8Array(bytes);
  }

  deserialize(bytes: Uint8Array, options?: { dbName?: string }): void {
    const connection = this.#connection;
    if (!(bytes instanceof Uint8Array)) throw typeError('buffer', 'a Uint8Array');
    for (const statement of connection.statements) statement.finalize();
    this.#check(connection.deserialize(options?.dbName ?? 'main', bytes, false));
  }

  enableLoadExtension(): void {}

  loadExtension(): never {
    unsupported('an extension of SQLite');
  }

  #check(code: number): void {
    check(this.#connection, this.#caller, code);
  }

  #define(name: string, flags: typeof OF_FUNCTIONS, count: number, body: Definition['body']): void {
    const facts = { isDeterministic: flags.deterministic, isDirectOnly: flags.directOnly, body };
    const definition = { name: typed(name, 'name', 'string'), parameterCount: flags.varargs ? -1 : count, ...facts };
    this.#check(sqlite().define(this.#connection, definition));
  }

  #limitsNow(): object {
    const limits = {};
    for (const [id, name] of LIMITS.split(' ').entries()) {
      const get = (): number => this.#connection.limit(id, -1);
      const set = (value: number): void => void this.#connection.limit(id, Math.min(value, 2 ** 31 - 1));
      Object.defineProperty(limits, name, { get, set, enumerable: true });
    }
    return limits;
  }
}

class StatementSync {
  readonly #statement: Prepared;
  readonly #caller: Caller;
  readonly #flags: typeof OF_STATEMENTS;
  /** Counts the executions, each of which ends the iterators of those before. */
  #executions = 0;

  constructor(key: symbol, statement: Prepared, caller: Caller, flags: typeof OF_STATEMENTS) {
    if (key !== OWN) throw coded('ERR_ILLEGAL_CONSTRUCTOR', 'Illegal constructor', TypeError);
    this.#statement = statement;
    this.#caller = caller;
    this.#flags = flags;
    getters(this, { sourceSQL: () => this.#prepared.sql, expandedSQL: () => this.#prepared.expandedSql });
  }

  get #prepared(): Prepared {
    if (this.#statement.isFinalized) throw stateError('statement has been finalized');
    return this.#statement;
  }

  run(...args: unknown[]): object {
    const prepared = this.#begin(args);
    const code = prepared.step();
    const ended = prepared.reset();
    this.#check(isError(code) ? code : ended);
    const { changes, lastRowid } = prepared.connection;
    if (this.#flags.readBigInts) return { changes: BigInt(changes), lastInsertRowid: lastRowid };
    return { changes, lastInsertRowid: Number(lastRowid) };
  }

  get(...args: unknown[]): unknown {
    return this.#rows(args, 1)[0];
  }

  all(...args: unknown[]): unknown[] {
    return this.#rows(args, Infinity);
  }

  iterate(...args: unknown[]): object {
    this.#begin(args);
    const execution = this.#executions;
    let isDone = false;
    const end = (): object => {
      survived(this.#prepared.reset());
      isDone = true;
      return bare({ done: true, value: null });
    };
    const next = (): object => {
      const prepared = this.#prepared;
      if (isDone) return bare({ done: true, value: null });
      if (execution !== this.#executions) throw stateError('iterator was invalidated');
      return this.#check(prepared.step()) === CODE.ROW ? bare({ done: false, value: this.#row() }) : end();
    };
    const iterators = Object.getPrototypeOf(Object.getPrototypeOf([].values()));
    return Object.create(Object.assign(Object.create(iterators), { next, return: end }));
  }

  columns(): object[] {
    return Array.from(this.#prepared.columns(), ({ column, database, name, table, type }) =>
      bare({ column, database, name, table, type }),
    );
  }

  setReadBigInts(isOn: boolean): void {
    this.#set('readBigInts', isOn);
  }

  setReturnArrays(isOn: boolean): void {
    this.#set('returnArrays', isOn);
  }

  setAllowBareNamedParameters(isOn: boolean): void {
    this.#set('allowBareNamedParameters', isOn);
  }

  setAllowUnknownNamedParameters(isOn: boolean): void {
    this.#set('allowUnknownNamedParameters', isOn, 'enabled');
  }

  #set(flag: keyof typeof OF_STATEMENTS, isOn: boolean, name: string = flag): void {
    void this.#prepared;
    this.#flags[flag] = typed(isOn, name, 'boolean');
  }

  #check(code: number): number {
    return check(this.#statement.connection, this.#caller, code);
  }

  #rows(args: readonly unknown[], limit: number): unknown[] {
    const prepared = this.#begin(args);
    const rows: unknown[] = [];
    try {
      for (let names: string[] | undefined; rows.length < limit && this.#check(prepared.step()) === CODE.ROW;)
        rows.push(this.#row((names ??= prepared.names())));
    } finally {
      survived(prepared.reset());
    }
    return rows;
  }

  #row(names = this.#statement.names()): object {
    const values = Array.from(this.#statement.row(), (value) => toProgram(value, this.#flags.readBigInts));
    return this.#flags.returnArrays ? values : rowOf(names, values, Object.create(null));
  }

  #begin(args: readonly unknown[]): Prepared {
    const prepared = this.#prepared;
    const [first] = args;
    const hasNames = Object(first) === first && !ArrayBuffer.isView(first) && !(first instanceof ArrayBuffer);
    survived(prepared.reset());
    prepared.clearBindings();
    this.#executions++;
    if (hasNames) this.#bindNamed(first as object);
    let position = 0;
    for (const value of args.slice(Number(hasNames))) {
      while (/^[^?]/.test(prepared.parameters[position++] ?? '?'));
      this.#bind(position, value);
    }
    return prepared;
  }

  #bindNamed(values: object): void {
    const { parameters } = this.#statement;
    const byBareName = new Map<string, string>();
    for (const name of this.#flags.allowBareNamedParameters ? parameters.filter((each) => each !== null) : []) {
      const [key, other = name] = [name.slice(1), byBareName.get(name.slice(1))];
      if (other !== name)
        throw stateError(
          `Cannot create bare named parameter '${key}' because of conflicting names '${other}' and '${name}'.`,
        );
      byBareName.set(key, name);
    }
    for (const [key, value] of Object.entries(values)) {
      const position = parameters.indexOf(parameters.includes(key) ? key : (byBareName.get(key) ?? '')) + 1;
      if (position > 0) this.#bind(position, value);
      else if (!this.#flags.allowUnknownNamedParameters) throw stateError(`Unknown named parameter '${key}'`);
    }
  }

  #bind(position: number, given: unknown): void {
    let value = given ?? null;
    if (typeof given === 'boolean') value = BigInt(given);
    else if (given instanceof ArrayBuffer) value = new Uint8Array(given);
    else if (ArrayBuffer.isView(given)) value = bytesOf(given);
    else if (typeof given === 'bigint' && !fitsInteger(given))
      throw coded('ERR_INVALID_ARG_VALUE', 'BigInt value is too large to bind.', TypeError);
    else if (value !== null && !['number', 'string', 'bigint'].includes(typeof given))
      throw coded('ERR_INVALID_ARG_TYPE', `Provided value cannot be bound to SQLite parameter ${position}.`, TypeError);
    this.#check(this.#statement.bind(position, value as Value));
  }
}

export function nodeSqlite(): object {
  Object.assign(
    DatabaseSync.prototype,
    unsupportedAll('sqlite.DatabaseSync', 'createSession applyChangeset setAuthorizer'),
  );
  const constants = { ...outside.binding('sqlite').constants };
  return { DatabaseSync, StatementSync, constants, ...unsupportedAll('sqlite', 'Session backup') };
}
