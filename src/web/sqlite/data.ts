/** The SQLite databases of one host, for queries, checks and the search for races. All reading is done on copies. */
import { posix } from 'node:path';
import type { Value } from '../../programs/node/sqlite/codes.ts';
import type { Connection } from '../../programs/node/sqlite/connection.ts';
import { Copy, PARTS, SqlError } from '../../programs/node/sqlite/copy.ts';
import type { Access, Contents, SavedData, ServerData, Table } from '../../programs/servers/data.ts';
import { accessOf, type Relation } from '../../programs/servers/sql/access.ts';
import { inStandardSql } from '../../programs/servers/sqlite/store.ts';
import type { Installation } from '../../programs/supervisor/kernel.ts';
import { indexesOf } from '../../programs/supervisor/sqlite.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { requireBuild } from './build.ts';

/** Each table gets its fresh keys from a range of this size, and each restoring skips some. */
const [RANGE, SKIP] = [10_000_000, 1_000];

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** As JSON would carry it, and as the search expects a time to be written. */
function cellOf(value: Value): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (value instanceof Uint8Array) return `\\x${Buffer.from(value).toString('hex')}`;
  return typeof value === 'string' ? value.replace(/^(\d{4}-\d\d-\d\d [\d:.]+) (?=[+-]\d\d:\d\d$)/, '$1') : value;
}

interface Described extends Relation {
  readonly isView: boolean;
  readonly key: readonly string[];
  readonly unique: Table['unique'];
  /** The column that holds its rowid, if it has one, and whether that is AUTOINCREMENT. */
  readonly rowid: string | undefined;
  readonly hasSequence: boolean;
}

/** One database at one moment. */
interface Reading {
  readonly parts: readonly (Uint8Array | null)[];
  readonly relations: readonly Described[];
  readonly tables: readonly Table[];
}

/** What the data needs to know of the programs that use it. */
export interface Users {
  readonly isAtRest: boolean;
  readonly connections: readonly Connection[];
}

export class SqliteData implements ServerData {
  /** The files that programs have opened, in that order. */
  readonly paths = new Set<string>();
  /** Those that a program keeps locked, so that they cannot be restored under it. */
  readonly locked = new Set<string>();
  private readonly machine: Machine;
  private readonly installation: Installation;
  private readonly users: () => Users;
  private readonly readings = new Map<string, Reading>();
  /** By table: rowids above `last` are new, and are shown with `offset` added. */
  private shifts = new Map<string, { readonly last: number; readonly offset: number }>();
  private restorings = 0;

  constructor(machine: Machine, installation: Installation, users: () => Users) {
    this.machine = machine;
    this.installation = installation;
    this.users = users;
  }

  get isAtRest(): boolean {
    return this.users().isAtRest;
  }

  exists(path: string): boolean {
    return this.bytesOf(path) !== null;
  }

  /** Calls `action` with what is committed. */
  withCopy<Result>(path: string, action: (copy: Copy) => Result, parts = this.partsOf(path)): Result {
    const { kernel, units } = this.installation;
    const read = (part: string) => parts[PARTS.indexOf(part as '')]?.slice() ?? null;
    return Copy.with(requireBuild(units[0]!.image), read, { unixMs: kernel?.unixMs() ?? 0 }, action);
  }

  read(): Contents {
    return new Map(this.readAll().flatMap(([, { tables }]) => tables.map((table) => [table.name, table])));
  }

  save(): SavedData {
    const contents = this.read();
    const saved = new Map(this.readings);
    const restore: SavedData['restore'] = (keys) => {
      this.shifts = new Map();
      this.restorings++;
      for (const [path] of this.readAll()) this.restore(path, saved.get(path), keys === 'fresh');
    };
    return { contents, restore };
  }

  addUniqueIndex(table: string, columns: readonly string[]): boolean {
    for (const [path, reading] of this.readAll()) {
      const bare = reading.relations.find(({ name }) => name === table)?.bare;
      if (bare === undefined) continue;
      const indexed = (copy: Copy): Uint8Array => {
        copy.query(`CREATE UNIQUE INDEX ${quoted(`unique ${columns}`)} ON ${quoted(bare)} (${columns.map(quoted)})`);
        return copy.finish();
      };
      try {
        this.restorings++;
        this.restore(path, { ...reading, parts: [this.withCopy(path, indexed)] }, false);
        return true;
      } catch (error) {
        if (!(error instanceof SqlError)) throw error;
      }
    }
    return false;
  }

  accessOf(shape: string): Access {
    if (this.readings.size < this.paths.size - this.locked.size) this.readAll();
    const relations = [...this.readings.values()].flatMap((each) => each.relations);
    const access = accessOf(inStandardSql(shape), relations);
    // Such a statement looks for a row that is in its way.
    const settles = /\b(INSERT\s+OR\s+(REPLACE|IGNORE)|REPLACE\s+INTO)\b/i.test(shape);
    return settles ? { ...access, reads: [...new Set([...access.reads, ...access.writes])] } : access;
  }

  private bytesOf(path: string): Uint8Array | null {
    const { disk } = this.machine;
    const { inodes, units } = this.installation;
    if (disk.fileExists(path)) return disk.peekCached(path, 0, disk.fileSizeBytes(path));
    const ofProject = inodes.used.has(path) || inodes.claimed.has(path) ? null : units[0]!.image.project.bytes(path);
    return ofProject && new Uint8Array(ofProject);
  }

  private partsOf(path: string): Reading['parts'] {
    return PARTS.map((part) => this.bytesOf(path + part));
  }

  private readAll(): [path: string, reading: Reading][] {
    const paths = [...this.paths].filter((path) => !this.locked.has(path));
    for (const [index, path] of paths.entries()) {
      const [parts, before] = [this.partsOf(path), this.readings.get(path)];
      const isSame = (part: Uint8Array | null, at: number): boolean =>
        Buffer.compare(part ?? Buffer.alloc(0), before?.parts[at] ?? Buffer.alloc(0)) === 0;
      if (before !== undefined && parts.every(isSame)) continue;
      const prefix = index === 0 ? '' : `${posix.parse(path).name}.`;
      const readCopy = (copy: Copy): Reading => {
        const relations = describe(copy, prefix);
        const tables = relations.filter(({ isView }) => !isView).map((each) => this.tableOf(copy, each, before));
        return { parts, relations, tables };
      };
      this.readings.set(path, this.withCopy(path, readCopy, parts));
    }
    return paths.map((path) => [path, this.readings.get(path)!]);
  }

  private tableOf(copy: Copy, { name, bare, key, unique, references, rowid }: Described, before?: Reading): Table {
    const { shifts } = this;
    const rows = copy.query(`SELECT * FROM ${quoted(bare)}`).map((row) => {
      const cells = Object.fromEntries(Object.entries(row).map(([column, value]) => [column, cellOf(value)]));
      const id = key.map((column) => `${column}=${cells[column]}`).join(' ');
      for (const [column, value] of Object.entries(cells)) {
        const shift = shifts.get(column === rowid && !(column in references) ? name : (references[column] ?? ''));
        if (typeof value === 'number' && shift !== undefined && value > shift.last)
          cells[column] = value + shift.offset;
      }
      const text = JSON.stringify(cells);
      return { id: id || text, text, cells: () => cells };
    });
    const old = before?.tables.find((each) => each.name === name);
    const isSame = old?.rows.length === rows.length && old.rows.every(({ text }, at) => text === rows[at]!.text);
    return isSame ? old : { name, rows, unique, references, isDeclared: true };
  }

  /**
   * Writes the file anew under the programs, whose connections then forget what they have cached. SQLite gives a new row
   * the largest rowid plus one, and only AUTOINCREMENT can be made to skip. So other new rowids are only shown as large.
   */
  private restore(path: string, saved: Reading | undefined, isFresh: boolean): void {
    const { disk } = this.machine;
    const keyed = isFresh ? (saved?.relations ?? []).filter(({ rowid }) => rowid !== undefined) : [];
    const renumber = (copy: Copy): Uint8Array => {
      for (const { name, bare, hasSequence } of keyed) {
        const last = Number(copy.query(`SELECT max(rowid) AS last FROM ${quoted(bare)}`)[0]!['last']);
        const offset = (this.shifts.size + 1) * RANGE + ((this.restorings * SKIP) % (RANGE / 2));
        this.shifts.set(name, { last: hasSequence ? Infinity : last, offset });
        const setting = 'DELETE FROM sqlite_sequence WHERE name = $1; INSERT INTO sqlite_sequence VALUES ($1, $2)';
        if (hasSequence) copy.query(setting, [bare, BigInt(last + offset)]);
      }
      return copy.finish();
    };
    const bytes = this.withCopy(path, renumber, saved?.parts ?? []);
    const isUnchanged = this.readings.get(path) === saved && !keyed.some(({ hasSequence }) => hasSequence);
    if (isUnchanged || !disk.fileExists(path)) return;
    // Another schema under the same number would go unnoticed by prepared statements.
    if (bytes.length > 0)
      Buffer.from(bytes.buffer, bytes.byteOffset).writeUInt32BE(RANGE + SKIP * this.restorings, SCHEMA_COOKIE);
    for (const part of PARTS) disk.truncateFile(path + part, 0);
    disk.poke(path, 0, bytes, true);
    const { kernel, inodes } = this.installation;
    indexesOf(kernel!)
      .get(inodes.byFile.get(disk.identityOf(path)!)?.ino ?? -1)
      ?.clear();
    for (const connection of this.users().connections) connection.forgetPages();
  }
}

/** The offset in the header of a database. */
const SCHEMA_COOKIE = 40;

/** The tables and views. Virtual tables, such as those of full-text search, are restored but not compared. */
function describe(copy: Copy, prefix: string): Described[] {
  const listed =
    copy.query(`SELECT l.name, l.type, l.wr, s.sql FROM pragma_table_list AS l JOIN sqlite_schema AS s USING (name)
    WHERE l.schema = 'main' AND l.type IN ('table', 'view') AND s.type = l.type AND l.name NOT LIKE 'sqlite!_%' ESCAPE '!' ORDER BY l.name`);
  const nameOf = (given: unknown): string =>
    prefix + String(listed.find(({ name }) => String(name).toLowerCase() === String(given).toLowerCase())?.['name']);
  return listed.map(({ name, type, wr, sql }): Described => {
    const [bare, isView] = [String(name), type === 'view'];
    const ask = (text: string, of = bare) => (isView ? [] : copy.query(text, [of]));
    const columns = ask('SELECT name, type, pk FROM pragma_table_info(?) ORDER BY pk');
    const key = columns.filter(({ pk }) => pk !== 0n);
    const hasRowid = wr === 0n && key.length === 1 && /^integer$/i.test(String(key[0]!['type']));
    const namesIn = (rows: readonly Record<string, Value>[]): string[] => rows.map((each) => String(each['name']));
    const indexes = namesIn(ask('SELECT name FROM pragma_index_list(?) WHERE "unique"'));
    const parents = ask('SELECT "from", "table" FROM pragma_foreign_key_list(?)');
    const words = isView ? String(sql).toLowerCase().split(/\W+/) : [];
    return {
      ...{ name: prefix + bare, bare, isView, columns: namesIn(columns), key: namesIn(key) },
      references: Object.fromEntries(parents.map(({ from, table }) => [from, nameOf(table)])),
      below: namesIn(listed).flatMap((each) =>
        each !== bare && words.includes(each.toLowerCase()) ? prefix + each : [],
      ),
      unique: [
        ...(hasRowid ? [namesIn(key)] : []),
        ...indexes.map((index) => namesIn(ask('SELECT name FROM pragma_index_info(?)', index))),
      ],
      rowid: hasRowid ? namesIn(key)[0] : undefined,
      hasSequence: hasRowid && /\bAUTOINCREMENT\b/i.test(String(sql)),
    };
  });
}
