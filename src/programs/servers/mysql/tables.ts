/** All that the real server holds for the user: read into snapshots, and put back from them. */
import {
  type Ask,
  counterIn,
  create,
  databasesOf,
  type Entity,
  rowsQueryOf,
  type Schema,
  schemaOf,
  storedIn,
} from './catalog.ts';
import { Reach } from './reach.ts';
import type { RealMysql } from './real.ts';
import { changesSchema, isDynamic } from './sql-text.ts';
import { rowsOf, SqlError } from './thread.ts';
import { literalOf, quoted } from './values.ts';
import { type Result, valuesIn } from './wire.ts';

/** Well below the smallest `max_allowed_packet` that is in use. */
const INSERT_LENGTH_MAX = 1_000_000;
const NO_ROWS: Result = { columns: [], rows: [], affected: 0, insertId: 0 };
const EXISTING = /^CREATE (?:TABLE|DATABASE|SCHEMA) IF NOT EXISTS (\w+) ?(?![.\w])[^;]*;?$/i;

export interface Content {
  /** With all columns. Equal rows keep this object from one snapshot to the next. */
  readonly rows: Result;
  /** The next value of its auto-increment column. */
  readonly counter: bigint;
}

export interface Database {
  readonly schema: Schema;
  /** By the name of the table. */
  readonly contents: ReadonlyMap<string, Content>;
}

/** By name. */
export type Snapshot = ReadonlyMap<string, Database>;

const tablesOf = ({ entities }: Schema): Entity[] => [...entities.values()].filter(({ kind }) => kind === 'TABLE');
const engineOf = ({ sql }: Entity): string => /^\).* ENGINE=(\w+)/m.exec(sql)?.[1] ?? '';
const areEqual = (one: Result, other: Result): boolean =>
  one.rows.length === other.rows.length && one.rows.every((row, at) => row.equals(other.rows[at]!));

/** The storage engines in use that have no log to recover from. */
export function unloggedEnginesIn(snapshot: Snapshot): string[] {
  const engines = [...snapshot.values()].flatMap(({ schema }) => tablesOf(schema).map(engineOf));
  return ['MyISAM', 'ARCHIVE', 'CSV'].filter((each) => engines.includes(each));
}

/** It is told of every statement, so that it reads and restores only the tables that may have changed. */
export class Tables {
  reach = new Reach([]);
  private readonly real: RealMysql;
  private readonly ask: Ask;
  /** What the server had at the last reading or restoring. */
  private known: Snapshot = new Map();
  private readonly unread = new Set<string>();
  /** Since their last restoring, these may have got deleted rows and split pages, which decide about locks. */
  private readonly worn = new Set<string>();
  /** These may have been rebuilt, which shows in `information_schema`. */
  private readonly altered = new Set<string>();
  private isSchemaUnread = false;

  constructor(real: RealMysql) {
    this.real = real;
    this.ask = (sql) => real.ask(sql);
  }

  /** The server is new and empty. */
  clear(): void {
    this.know(new Map());
    this.isSchemaUnread = false;
  }

  forgetSchemas(): void {
    this.isSchemaUnread = true;
  }

  has(database: string): boolean {
    if (!this.isSchemaUnread && this.known.has(database)) return true;
    return databasesOf(this.ask).includes(database);
  }

  /** A session in `database` runs a statement. Returns the tables that it may write, for {@link wrote}. */
  saw(sql: string, shape: string, database: string): Set<string> {
    const existing = (this.isSchemaUnread ? null : EXISTING.exec(shape))?.[1] ?? '';
    const exists = /^CREATE TABLE/i.test(shape)
      ? this.known.get(database)?.contents.has(existing)
      : this.known.has(existing);
    // Many programs send this at every start.
    if (exists) return new Set();
    const written = this.reach.writtenBy(sql, shape);
    const isDdl = changesSchema(shape);
    if (isDdl)
      for (const name of /\b(DATABASE|SCHEMA)\b/i.test(shape) ? this.reach.all : this.reach.namedIn(sql))
        this.altered.add(name);
    this.isSchemaUnread ||= isDdl || isDynamic(shape) || /\bCALL\b/i.test(shape);
    this.wrote(written);
    return written;
  }

  /** Called again when the transaction has ended, because a reading in between has not seen its rows. */
  wrote(names: Iterable<string>): void {
    for (const name of names) {
      this.unread.add(name);
      this.worn.add(name);
    }
  }

  /** A restart leaves such tables without rows. No session may be open. */
  emptyMemoryTables(): void {
    this.readSchemas();
    for (const [database, { schema }] of this.known)
      for (const { name } of tablesOf(schema).filter((each) => engineOf(each) === 'MEMORY')) {
        this.ask(`TRUNCATE ${quoted(database)}.${quoted(name)}`);
        this.wrote([name.toLowerCase()]);
      }
  }

  /** What is committed. */
  snapshot(): Snapshot {
    const wasSchemaUnread = this.isSchemaUnread;
    this.readSchemas();
    if (this.unread.size === 0 && !wasSchemaUnread) return this.known;
    const databases = [...this.known].map(([database, { schema, contents }]) => {
      const all = tablesOf(schema).map((table) => {
        const old = contents.get(table.name);
        const isRead = old !== undefined && !wasSchemaUnread && !this.unread.has(table.name.toLowerCase());
        return [table.name, isRead ? old : this.read(database, table, old)] as const;
      });
      return [database, { schema, contents: new Map(all) }] as const;
    });
    this.unread.clear();
    this.known = new Map(databases);
    return this.known;
  }

  /** No transaction may be open. */
  restore(wanted: Snapshot): void {
    this.readSchemas();
    for (const name of this.known.keys()) if (!wanted.has(name)) this.ask(`DROP DATABASE IF EXISTS ${quoted(name)}`);
    this.put(wanted);
    this.know(wanted);
    for (const each of [this.unread, this.worn, this.altered]) each.clear();
  }

  /** Makes a database that the server does not have. Transactions in others may be open. */
  add(name: string, database: Database): void {
    const known = new Map([...this.known].filter(([each]) => each !== name));
    this.known = known;
    this.put(new Map([[name, database]]));
    this.know(new Map([...known, [name, database]]));
  }

  private know(snapshot: Snapshot): void {
    const { known } = this;
    const isSame =
      known.size === snapshot.size && [...known].every(([name, { schema }]) => snapshot.get(name)?.schema === schema);
    if (!isSame) this.reach = new Reach(snapshot.values());
    this.known = snapshot;
  }

  private readSchemas(): void {
    if (!this.isSchemaUnread) return;
    const before = new Set(this.reach.all);
    const databases = databasesOf(this.ask).map((name) => {
      const [old, schema] = [this.known.get(name), schemaOf(this.ask, name)];
      const isKept = (table: string): boolean =>
        old!.schema.entities.get(`TABLE ${table}`)!.signature === schema.entities.get(`TABLE ${table}`)?.signature;
      return [
        name,
        { schema, contents: new Map([...(old?.contents ?? [])].filter(([table]) => isKept(table))) },
      ] as const;
    });
    this.know(new Map(databases));
    this.isSchemaUnread = false;
    // A new trigger, view or key leads only to tables that its statement has named. Nothing is known of writes to new tables.
    this.wrote(this.reach.from([...this.worn, ...this.reach.all.filter((name) => !before.has(name))]));
  }

  private read(database: string, table: Entity, old: Content | undefined): Content {
    const prefix = `${quoted(database)}.`;
    const [rows = NO_ROWS, definition] = this.ask(
      `${rowsQueryOf(table, prefix)}; SHOW CREATE TABLE ${prefix}${quoted(table.name)}`,
    );
    const counter = counterIn(String(rowsOf([definition!])[0]!['Create Table']));
    return { rows: old !== undefined && areEqual(old.rows, rows) ? old.rows : rows, counter };
  }

  private put(wanted: Snapshot): void {
    const { ask } = this;
    let views: (() => void)[] = [];
    for (const [name, { schema, contents }] of wanted) {
      const present = this.known.get(name);
      const use = `USE ${quoted(name)}`;
      const isKept = (key: string, entity: Entity): boolean =>
        present?.schema.entities.get(key)?.signature === schema.entities.get(key)?.signature &&
        !this.altered.has(entity.name.toLowerCase());
      if (present?.schema.options !== schema.options)
        ask(`CREATE DATABASE IF NOT EXISTS ${quoted(name)}; ALTER DATABASE ${quoted(name)} ${schema.options}`);
      ask(`SET sql_mode = ''; ${use}`);
      for (const [key, entity] of [...(present?.schema.entities ?? [])].reverse())
        if (!isKept(key, entity)) this.drop(entity);
      for (const [key, entity] of schema.entities) {
        const isNew = !isKept(key, entity);
        if (isNew && !present?.schema.entities.has(key)) this.drop(entity);
        if (entity.kind === 'TABLE')
          this.putTable(
            entity,
            contents.get(entity.name)!,
            isNew ? undefined : (present!.contents.get(entity.name) ?? null),
          );
        else if (isNew && entity.kind === 'VIEW') views.push(() => ask(use) && create(ask, entity));
        else if (isNew) create(ask, entity);
      }
    }
    // A view may need one that comes later.
    while (views.length > 0) {
      const errors = views.map(errorOf);
      if (errors.every(Boolean)) throw errors[0];
      views = views.filter((_, at) => errors[at]);
    }
  }

  private drop({ kind, name }: Entity): void {
    this.ask(`DROP ${kind} IF EXISTS ${quoted(name)}`);
  }

  /** `present` is undefined for a table that must be created, and null for one whose rows are not known. */
  private putTable(table: Entity, { rows, counter }: Content, present: Content | undefined | null): void {
    const { ask } = this;
    const name = quoted(table.name);
    const isNew = present === undefined;
    if (!isNew && present?.rows === rows && !this.worn.has(table.name.toLowerCase())) {
      if (present.counter !== counter) ask(`ALTER TABLE ${name} AUTO_INCREMENT = ${counter}`);
      return;
    }
    // All triggers are created again, because that keeps their order.
    const mustPause = rows.rows.length > 0 && table.triggers.some(({ event }) => event === 'INSERT');
    if (isNew) this.real.inFittingFile(table.sql, () => ask(table.sql));
    else ask(`TRUNCATE ${name}`);
    if (mustPause && !isNew) for (const trigger of table.triggers) ask(`DROP TRIGGER ${quoted(trigger.name)}`);
    for (const sql of insertionsOf(table, rows))
      ask(`SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES'; ${sql}; SET sql_mode = ''`);
    if (isNew || mustPause) for (const trigger of table.triggers) create(ask, trigger);
    if (counter > 1 && counter !== counterIn(String(rowsOf(ask(`SHOW CREATE TABLE ${name}`))[0]!['Create Table'])))
      ask(`ALTER TABLE ${name} AUTO_INCREMENT = ${counter}`);
    if (rows.rows.length > 0) ask(`ANALYZE TABLE ${name}`);
  }
}

function errorOf(action: () => void): SqlError | undefined {
  try {
    return void action();
  } catch (error) {
    if (error instanceof SqlError) return error;
    throw error;
  }
}

/** The statements that put rows into a table. The result has all its columns, in their order. */
function insertionsOf(table: Entity, result: Result): string[] {
  const { name, columns } = table;
  const head = `INSERT INTO ${quoted(name)} (${storedIn(table, columns).map((each) => quoted(each.name))}) VALUES `;
  const statements: string[] = [];
  for (const row of result.rows) {
    const values = `(${storedIn(
      table,
      valuesIn(row, result.columns).map((value, at) => literalOf(value, result.columns[at]!)),
    )})`;
    if ((statements.at(-1)?.length ?? Infinity) + values.length > INSERT_LENGTH_MAX) statements.push(head + values);
    else statements[statements.length - 1] += `,${values}`;
  }
  return statements;
}
