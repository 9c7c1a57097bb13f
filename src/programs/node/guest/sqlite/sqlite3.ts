/** Stands in for the addon of the package sqlite3. As there, statements run on the thread pool. */
import type { Internal } from '../../outside.ts';
import { CODE, FLAG } from '../../sqlite/codes.ts';
import type { Statement as Prepared } from '../../sqlite/connection.ts';
import { inPool, Resource } from '../bindings/resources.ts';
import { type Callback, life } from '../runtime/life.ts';
import { unsupported } from '../runtime/unsupported.ts';
import { sqlite, statementSite } from './shared.ts';
import { CODES, Cursor, errorOf, fail, Handle, rowNow } from './sqlite3-queues.ts';

const TIMEOUT_MS = 1_000;
/** In the order of their numbers. */
const LIMITS = `LENGTH SQL_LENGTH COLUMN EXPR_DEPTH COMPOUND_SELECT VDBE_OP FUNCTION_ARG ATTACHED LIKE_PATTERN_LENGTH
  VARIABLE_NUMBER TRIGGER_DEPTH WORKER_THREADS`;

function callbackIn(given: unknown, position: number): Callback | undefined {
  if (given !== undefined && typeof given !== 'function')
    throw new TypeError(`Argument ${position} must be a function`);
  return given as Callback | undefined;
}

const handles = new WeakMap<object, Handle>();

class NativeDatabase {
  constructor(filename: unknown, ...rest: unknown[]) {
    if (typeof filename !== 'string') throw new TypeError('String expected');
    const mode = Number.isInteger(rest[0]) ? (rest.shift() as number) : FLAG.READWRITE | FLAG.CREATE | FLAG.FULLMUTEX;
    const callback = typeof rest[0] === 'function' ? (rest[0] as Callback) : undefined;
    const [db, self, resource] = [new Handle(this), this as Internal, new Resource('sqlite3')];
    const opening = { flags: mode, timeoutMs: TIMEOUT_MS, quotedStringsInDml: true, quotedStringsInDdl: true };
    const process = sqlite();
    handles.set(this, db);
    Object.defineProperties(this, { filename: { value: filename }, mode: { value: mode } });
    const opened = (): void => {
      db.connection = process.open('sqlite3', filename, opening);
      db.isOpen = db.connection.isOpen;
      if (!process.isAlive) return;
      if (!db.isOpen) {
        fail(this, [callback], errorOf(db.connection.failure));
        return;
      }
      callback?.call(this, null);
      self.emit('open');
      db.process();
    };
    inPool(0, () => Resource.call(resource, opened));
  }

  get open(): boolean {
    return handles.get(this)!.isOpen;
  }

  close(callback?: unknown): this {
    const db = handles.get(this)!;
    const work = (): number => {
      const connection = db.connection!;
      if (connection.statements.size === 0) connection.close();
      else
        connection.failure = {
          code: CODE.BUSY,
          message: 'unable to close due to unfinalized statements or unfinished backups',
        };
      return connection.isOpen ? CODE.BUSY : CODE.OK;
    };
    db.alone('', callbackIn(callback, 0), work, () => (this as Internal).emit('close'));
    return this;
  }

  exec(sql: unknown, callback?: unknown): this {
    if (typeof sql !== 'string') throw new TypeError('Argument 0 must be a string');
    handles.get(this)!.exec(sql, callbackIn(callback, 1));
    return this;
  }

  wait(given?: unknown): this {
    const [db, callback] = [handles.get(this)!, callbackIn(given, 0)];
    const start = (): void => {
      callback?.call(this, null);
      db.process();
    };
    db.schedule({ callback, isExclusive: true, start });
    return this;
  }

  serialize(callback?: unknown): this {
    return inMode(this, true, callbackIn(callback, 0));
  }

  parallelize(callback?: unknown): this {
    return inMode(this, false, callbackIn(callback, 0));
  }

  configure(option: string, ...values: number[]): this {
    return configure(this, option, values);
  }

  interrupt(): never {
    unsupported('interrupt() of sqlite3');
  }

  loadExtension(): never {
    unsupported('an extension of SQLite');
  }
}

function inMode<Owner extends object>(owner: Owner, isSerial: boolean, callback: Callback | undefined): Owner {
  const db = handles.get(owner)!;
  const before = db.isSerial;
  db.isSerial = isSerial;
  callback?.call(owner);
  if (callback !== undefined) db.isSerial = before;
  db.process();
  return owner;
}

function configure<Owner extends object>(owner: Owner, option: string, values: readonly number[]): Owner {
  const db = handles.get(owner)!;
  // These events are mostly used for logging, so the program goes on without them, and the result says so.
  if (['trace', 'profile', 'change'].includes(option))
    life.host.unsupported(`the event '${option}' of sqlite3`, statementSite());
  else if (option !== 'busyTimeout' && option !== 'limit')
    throw new TypeError(`${option} is not a valid configuration option`);
  else if (!values.every((value) => typeof value === 'number')) throw new TypeError('Value must be an integer');
  else {
    const [first = 0, second = 0] = values;
    const start = () => (option === 'limit' ? db.connection!.limit(first, second) : db.connection!.setTimeout(first));
    db.schedule({ callback: undefined, start });
  }
  db.process();
  return owner;
}

class NativeStatement {
  readonly #cursor: Cursor;
  readonly #database: object;

  constructor(database: object, sql: unknown, callback?: unknown) {
    if (!handles.has(database)) throw new TypeError('Database object expected');
    if (typeof sql !== 'string') throw new TypeError('SQL query expected');
    if (callback !== undefined && typeof callback !== 'function') throw new TypeError('Callback expected');
    Object.defineProperty(this, 'sql', { value: sql });
    this.#database = database;
    this.#cursor = new Cursor(this, handles.get(database)!, callback as Callback | undefined);
  }

  bind(...args: unknown[]): this {
    return this.#cursor.call(
      args,
      false,
      () => CODE.OK,
      (callback) => callback.call(this, null),
    );
  }

  reset(callback?: unknown): this {
    const work = (prepared: Prepared): number => prepared.reset() && CODE.OK;
    return this.#cursor.call([callbackIn(callback, 0) ?? []], false, work, (done) => done.call(this, null));
  }

  run(...args: unknown[]): this {
    let facts = {};
    const work = (prepared: Prepared, isRebound: boolean): number => {
      if (!isRebound) prepared.reset();
      const code = prepared.step();
      facts = { lastID: Number(prepared.connection.lastRowid), changes: prepared.connection.changes };
      return code;
    };
    return this.#cursor.call(args, true, work, (callback) => callback.call(Object.assign(this, facts), null));
  }

  get(...args: unknown[]): this {
    let rows: object[] = [];
    const work = (prepared: Prepared, isRebound: boolean): number => {
      const code = this.#cursor.code === CODE.DONE && !isRebound ? CODE.DONE : prepared.step();
      rows = code === CODE.ROW ? [rowNow(prepared)] : [];
      return code;
    };
    return this.#cursor.call(args, true, work, (callback) => callback.call(this, null, ...rows));
  }

  all(...args: unknown[]): this {
    return this.#cursor.collect(args, (callback, rows) => callback.call(this, null, rows));
  }

  each(...args: unknown[]): this {
    const hasTwo = typeof args.at(-1) === 'function' && typeof args.at(-2) === 'function';
    const completed = hasTwo ? (args.pop() as Callback) : undefined;
    return this.#cursor.collect(args, (callback, rows) => {
      for (const row of rows) callback.call(this, null, row);
      completed?.call(this, null, rows.length);
    });
  }

  finalize(given?: unknown): object {
    const callback = callbackIn(given, 0);
    const start = (): void => {
      this.#cursor.finalize();
      if (sqlite().isAlive) callback?.call(this);
    };
    this.#cursor.schedule({ callback, start });
    return this.#database;
  }
}

export function sqlite3Addon(): object {
  const numbered = (names: string, prefix: string) => names.split(/\s+/).map((name, at) => [prefix + name, at]);
  const flags = ['READONLY', 'READWRITE', 'CREATE', 'FULLMUTEX', 'URI', 'SHAREDCACHE', 'PRIVATECACHE'] as const;
  return {
    // The package adds its own methods to these classes.
    Database: class Database extends NativeDatabase {},
    Statement: class Statement extends NativeStatement {},
    Backup: class Backup {
      constructor() {
        unsupported('backup() of sqlite3');
      }
    },
    ...Object.fromEntries(flags.map((name) => [`OPEN_${name}`, FLAG[name]])),
    ...Object.fromEntries([...numbered(CODES, ''), ...numbered(LIMITS, 'LIMIT_')]),
    get VERSION(): string {
      return sqlite().engine.build.version;
    },
  };
}
