/**
 * Observes the statements that a process runs in SQLite, and saves its database. Test runners load a driver's JavaScript
 * in sandboxes of their own, but its addon always comes through `process.dlopen`.
 */
import { spawnSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import { dumpOf, type Query } from '../sqlite.ts';
import { guarded, logOnce, observe, settings, WORKER } from './log.ts';
import { currentRequest } from './requests.ts';
import { noteStore, type Store, use } from './scenes.ts';

// biome-ignore lint/suspicious/noExplicitAny: addons have no published types
type Internal = any;

const WRITE = /\b(INSERT|REPLACE|UPDATE|DELETE)\s+(?:OR\s+\w+\s+)?(?:INTO\s+|FROM\s+)?(?!SET\b|OF\b|ON\b)["`[]?(\w+)/i;
const CHANGES_SCHEMA = /^\s*(CREATE|DROP|ALTER)\b/i;
const COPY_FILES = `const [from, to] = process.argv.slice(1);
  for (const part of ['', '-wal', '-journal']) if (fs.existsSync(from + part)) fs.copyFileSync(from + part, to + part);`;

/** The hook's own statements are not the program's. */
let isSaving = false;
/** The files that a request has used. Other databases, such as a test runner's cache, are no part of the service. */
const served = new Set<string>();

class Database implements Store {
  readonly kind = 'sqlite';
  readonly title = 'SQLite';
  private readonly file: string;
  /** Runs SQL on the program's own connection, if its driver is synchronous. */
  private readonly query: Query | undefined;

  constructor(name: string, query?: Query) {
    const path = name.replace(/^file:(\/\/(?=\/))?([^?]*).*/, '$2');
    this.file = path === '' || path === ':memory:' || name.includes('mode=memory') ? ':memory:' : resolve(path);
    this.query = query;
  }

  runs(sql: string, args: readonly unknown[]): void {
    if (isSaving || (currentRequest() === undefined && !served.has(this.file))) return;
    const [, verb, table] = WRITE.exec(sql.replace(/'[^']*'/g, '')) ?? [];
    const values = args.flatMap((each) =>
      Object(each) === each && !ArrayBuffer.isView(each) ? Object.values(each!) : each,
    );
    const isShort = (value: unknown): boolean => /^(string|number|bigint)$/.test(typeof value);
    if (currentRequest() !== undefined) {
      served.add(this.file);
      noteStore(this);
      logOnce({ kind: 'sqlite', file: this.file });
      for (const word of sql.replace(/'[^']*'/g, '').match(/[a-z_]\w*/gi) ?? [])
        logOnce({ kind: 'word', word: word.toLowerCase() });
    }
    const write = CHANGES_SCHEMA.test(sql) ? sql.trim().split(/\s/)[0] : verb && `${verb.toUpperCase()} ${table}`;
    use(this, write, values.filter(isShort).map(String));
  }

  save(): Buffer | 'huge' | null {
    isSaving = true;
    try {
      const dump = Buffer.from(this.query === undefined ? this.dumpOfCopy() : dumpOf(this.query));
      return dump.length > settings.dataBytesMax ? 'huge' : dump;
    } catch (error) {
      logOnce({ kind: 'problem', text: `The SQLite database could not be saved: ${Object(error).message}` });
      return null;
    } finally {
      isSaving = false;
    }
  }

  /** Another process makes the copy, because to close the file here would end the program's locks on it. */
  private dumpOfCopy(): string {
    if (this.file === ':memory:') throw new Error('sqlite3 has it in memory. Let the tests use a file');
    const copy = `${settings.folder}/${WORKER}.copy`;
    spawnSync(process.execPath, ['-e', COPY_FILES, this.file, copy], { env: {} });
    const db = new (nodeSqlite().DatabaseSync)(copy);
    try {
      return dumpOf((sql) => db.prepare(sql).all());
    } finally {
      db.close();
      for (const part of ['', '-wal', '-journal']) rmSync(copy + part, { force: true });
    }
  }
}

/** Without the warning that some versions of Node print for it. */
function nodeSqlite(): Internal {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return process.getBuiltinModule?.('node:sqlite');
  } finally {
    process.emitWarning = emitWarning;
  }
}

/** By a connection or a statement of any driver. */
const databases = new WeakMap<object, Database>();
const texts = new WeakMap<object, string>();

function remember(statement: object, connection: object, sql: string): void {
  if (!databases.has(connection)) return;
  databases.set(statement, databases.get(connection)!);
  texts.set(statement, sql);
}

function observeStatements(prototype: object, methods: string): void {
  for (const method of methods.split(' ').filter((each) => each in prototype))
    observe(prototype, method, (self, args) => databases.get(self)?.runs(texts.get(self)!, args));
}

/** Calls the function, and then `after` with its result. */
function follow(
  owner: Internal,
  name: string,
  after: (self: Internal, args: Internal[], result: Internal) => void,
): void {
  const look = guarded(after);
  const seen = (self: unknown, args: unknown[], result: Internal): Internal => {
    look(self, args, result);
    return result;
  };
  owner[name] = new Proxy(owner[name], {
    apply: (target, self, args) => seen(self, args, Reflect.apply(target, self, args)),
    construct: (target, args, made) =>
      seen(undefined, args, Reflect.construct(target, args, made === owner[name] ? target : made)),
  });
}

/** The addon of better-sqlite3 and `node:sqlite` have nearly the same classes. */
function watchSynchronous(Connection: Internal, Statement: Internal, nameOf: (db: Internal) => string): void {
  const know = (db: Internal): void => {
    const query: Query = (sql) => (db.location ? db.prepare(sql) : db.prepare(sql, db, false, false)).all();
    if (!databases.has(db)) databases.set(db, new Database(nameOf(db), query));
  };
  follow(Connection.prototype, 'prepare', (db, [sql], statement) => {
    know(db);
    remember(statement, db, sql);
  });
  observe(Connection.prototype, 'exec', (db, [sql]) => {
    know(db);
    databases.get(db)!.runs(String(sql), []);
  });
  observeStatements(Statement.prototype, 'run get all iterate');
}

function watchSqlite3(addon: Internal): void {
  follow(addon, 'Database', (_, [name], db) => databases.set(db, new Database(name)));
  follow(addon, 'Statement', (_, [db, sql], statement) => remember(statement, db, sql));
  observe(addon.Database.prototype, 'exec', (db, [sql]) => databases.get(db)?.runs(String(sql), []));
  observeStatements(addon.Statement.prototype, 'run get all each');
}

function watchLibsql(addon: Internal): void {
  const all = (db: object, sql: string): Record<string, unknown>[] => {
    const cursor = addon.statementRowsSync.call(addon.databasePrepareSync.call(db, sql), []);
    for (const rows = []; ;) {
      // Older versions return one row, and newer ones fill an array.
      const batch: Internal[] = Array(100);
      const found = [addon.rowsNext.call(cursor, batch), ...batch].filter(Boolean);
      rows.push(...found);
      if (found.length === 0 || (batch[0] && found.length < batch.length)) return rows;
    }
  };
  follow(addon, 'databaseOpen', (_, [name], db) => databases.set(db, new Database(name, (sql) => all(db, sql))));
  follow(addon, 'databasePrepareSync', (db, [sql], statement) => remember(statement, db, sql));
  observe(addon, 'databaseExecSync', (db, [sql]) => databases.get(db)?.runs(String(sql), []));
  observeStatements(addon, 'statementRun statementGet statementRowsSync');
}

export function watchSqlite(): void {
  follow(process, 'dlopen', (_, [{ exports: addon }, file]) => {
    if (/better[-_]sqlite3/.test(file) && addon.Statement)
      watchSynchronous(addon.Database, addon.Statement, (db) => db.name);
    else if (/node_sqlite3/.test(file)) watchSqlite3(addon);
    else if (/libsql/.test(file) && addon.databaseOpen) watchLibsql(addon);
  });
  const builtIn = nodeSqlite();
  if (builtIn?.DatabaseSync.prototype.location)
    watchSynchronous(builtIn.DatabaseSync, builtIn.StatementSync, (db) => db.location() ?? '');
}
