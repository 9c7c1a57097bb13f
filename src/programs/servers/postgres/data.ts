import type { Access, Contents, SavedData, ServerData, Table } from '../data.ts';
import { accessOf, type Relation } from '../sql/access.ts';
import { sqlString } from '../sql/text.ts';
import { Admin, quoted, SqlError } from './admin.ts';
import type { Clock } from './backend.ts';
import type { Engine } from './engine.ts';
import { startupMessage } from './wire.ts';

/** Below the pid of firedrill's short sessions, which may run while this one is open. */
const PID = 98;
/** Up to so many rows, a table is restored as a whole. That also restores the order of its rows. */
const SMALL_ROWS = 200;
/** Each sequence gets a range of this size for fresh keys, and each return to that range skips so many. */
const [RANGE, SKIP] = [1_000_000, 2_000];

/** A table that only other saved states have waits in a schema whose name begins so. */
const ASIDE = 'firedrill_aside_';
const USERS_OWN = `relnamespace::regnamespace::text !~ '^(pg_|information_schema|${ASIDE})'`;
/** Creating, altering or dropping a relation writes its row of pg_class. */
const CATALOG_VERSION = `SELECT pg_current_snapshot()::text AS commits, count(*) || ' ' || coalesce(sum(xmin::text::bigint), 0) AS catalog
  FROM pg_class WHERE relnamespace <> 'pg_catalog'::regnamespace AND relkind IN ('r', 'p', 'v', 'S') AND relpersistence <> 't'`;
const CATALOG = `SELECT c.oid::int8 AS oid, format('%s.%I', relnamespace::regnamespace, relname) AS path, relname::text AS bare, relnamespace::regnamespace::text AS schema, relkind::text AS kind,
  (SELECT coalesce(json_agg(json_build_array(attname, attgenerated = '') ORDER BY attnum), '[]') FROM pg_attribute
    WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS columns,
  (SELECT coalesce(json_agg(json_build_array(indisprimary, ARRAY(SELECT attname FROM pg_attribute
    WHERE attrelid = indrelid AND attnum = ANY (indkey) ORDER BY attnum)) ORDER BY indexrelid), '[]')
    FROM pg_index WHERE indrelid = c.oid AND indisunique) AS indexes,
  (SELECT coalesce(json_object_agg(attname, confrelid::int8), '{}') FROM pg_constraint
    JOIN pg_attribute ON attrelid = conrelid AND attnum = ANY (conkey) WHERE conrelid = c.oid AND contype = 'f') AS parents,
  CASE relkind WHEN 'v' THEN (SELECT json_agg(DISTINCT refobjid::int8) FROM pg_rewrite r
    JOIN pg_depend ON classid = 'pg_rewrite'::regclass AND objid = r.oid WHERE ev_class = c.oid AND refobjid <> c.oid) END AS below
  FROM pg_class c WHERE relkind IN ('r', 'p', 'v') AND NOT relispartition AND ${USERS_OWN} ORDER BY 1`;
const SEQUENCES = `SELECT seqrelid::int8 AS oid, pg_sequence_last_value(seqrelid)::text AS last, seqstart::text AS start,
  seqmax >= 2147483647 AND seqincrement > 0 AS wide FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid WHERE ${USERS_OWN} ORDER BY 1`;

interface Described {
  readonly oid: number;
  readonly path: string;
  readonly bare: string;
  readonly schema: string;
  readonly kind: 'r' | 'p' | 'v';
  readonly columns: readonly [name: string, isStored: boolean][];
  readonly indexes: readonly [isPrimary: boolean, columns: string[]][];
  readonly parents: Readonly<Record<string, number>>;
  readonly below: readonly number[] | null;
}

interface Sequence {
  readonly oid: number;
  readonly last: string | null;
  readonly start: string;
  readonly wide: boolean;
}

/** What a database had at some moment, besides its rows. */
interface Structure {
  readonly tables: readonly Described[];
  readonly sequences: readonly Sequence[];
}

interface Stored extends Relation {
  readonly described: Described;
  /** How statements name it, without the tables that inherit from it. */
  readonly from: string;
  version: string;
  table: Table;
}

/** A number that a double cannot hold stays text. */
const exactly = (_: string, value: unknown, context?: { source?: string }): unknown =>
  typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER ? (context?.source ?? value) : value;

/** The tables of one database, through a session that stays open. Only tables that have changed are read again. */
class Database {
  relations: Relation[] = [];
  stored: Stored[] = [];
  private readonly admin: Admin;
  private readonly canPrepare: boolean;
  private readonly prefix: string;
  private seen = { commits: '', catalog: '' };
  private checkCatalog = CATALOG_VERSION;
  private checkTables = '';
  private catalogs = 0;
  private skips = 0;
  private isFresh = false;
  /** The oids of the tables that some saved state has, and of those among them that are set aside. */
  private readonly kept = new Set<number>();
  private readonly aside = new Set<number>();

  constructor(engine: Engine, name: string, prefix: string, clock: Clock) {
    this.admin = new Admin(engine.connect({ pid: PID, seed: 0, startedWallUs: clock.wallUs }), clock);
    this.canPrepare = !engine.isEmbedded;
    this.prefix = prefix;
    this.admin.ask(startupMessage('postgres', name), 'connecting');
    // As a replica, the session fires no triggers and checks no foreign keys.
    this.admin.query(
      `SET session_replication_role = replica; SET standard_conforming_strings = on; SET timezone = 'UTC'`,
    );
    this.checkCatalog = this.prepared('catalog', CATALOG_VERSION);
  }

  refresh(): void {
    const before = this.seen;
    this.seen = this.admin.query(this.checkCatalog)[0] as typeof before;
    if (this.seen.catalog !== before.catalog) this.readCatalog();
    else if (this.seen.commits === before.commits) return;
    if (this.stored.length === 0) return;
    const versions = this.admin.query(this.checkTables)[0]!['versions'] as string[];
    const changed = this.stored.filter((each, at) => each.version !== versions[at]);
    for (const [at, each] of this.stored.entries()) each.version = versions[at]!;
    this.readTables(changed);
  }

  save(): Structure {
    const tables = this.stored.map(({ described }) => described);
    for (const { oid } of tables) this.kept.add(oid);
    return { tables, sequences: this.admin.query(SEQUENCES) as unknown as Sequence[] };
  }

  restore(contents: Contents, { tables, sequences }: Structure, keys: 'same' | 'fresh'): void {
    this.restoreTables(tables);
    const changed = this.stored.filter(({ name, table }) => table !== contents.get(name));
    const statements = changed.flatMap((each) => rewriting(each, contents.get(each.name)?.rows ?? []));
    if (keys === 'same' || !this.isFresh) statements.push(...this.numbering(sequences, keys));
    if (statements.length === 0) return;
    const [last] = this.admin.query([...statements, this.checkTables].join(';'));
    for (const each of changed) {
      each.table = contents.get(each.name) ?? { ...each.table, rows: [] };
      each.version = (last!['versions'] as string[])[this.stored.indexOf(each)]!;
    }
  }

  addUniqueIndex(table: string, columns: readonly string[]): boolean {
    const stored = this.stored.find(({ name }) => name === table);
    if (stored === undefined) return false;
    try {
      this.admin.query(`CREATE UNIQUE INDEX ON ${stored.described.path} (${columns.map(quoted)})`);
      return true;
    } catch (error) {
      if (error instanceof SqlError) return false;
      throw error;
    }
  }

  /** A table that did not exist then goes away. If a later state has it, it is moved, so that it can come back with its indexes. */
  private restoreTables(tables: readonly Described[]): void {
    const wanted = new Set(tables.map(({ oid }) => oid));
    const statements: string[] = [];
    for (const { oid, path } of this.stored.map(({ described }) => described).filter(({ oid }) => !wanted.has(oid))) {
      if (!this.kept.has(oid)) statements.push(`DROP TABLE IF EXISTS ${path} CASCADE`);
      else {
        const schema = ASIDE + oid;
        statements.push(`DELETE FROM ${path}`, `CREATE SCHEMA ${schema}`, `ALTER TABLE ${path} SET SCHEMA ${schema}`);
        this.aside.add(oid);
      }
    }
    for (const { oid, bare, schema } of tables.filter(({ oid }) => this.aside.delete(oid)))
      statements.push(`ALTER TABLE ${ASIDE}${oid}.${quoted(bare)} SET SCHEMA ${schema}`, `DROP SCHEMA ${ASIDE}${oid}`);
    if (statements.length === 0) return;
    this.admin.query(statements.join(';'));
    this.isFresh = false;
    this.refresh();
  }

  private numbering(sequences: readonly Sequence[], keys: 'same' | 'fresh'): string[] {
    this.isFresh = keys === 'fresh';
    const skipped = (++this.skips * SKIP) % (RANGE / 2);
    const calls = sequences.map(({ oid, last, start, wide }, at) =>
      this.isFresh && wide && Number(last ?? start) < 1_000 * RANGE && at < 1_000
        ? `setval(${oid}, ${(Math.ceil(Number(last ?? start) / RANGE) + at) * RANGE + skipped})`
        : `setval(${oid}, ${last ?? start}, ${last !== null})`,
    );
    return calls.length === 0 ? [] : [`SELECT ARRAY[${calls}]`];
  }

  private readCatalog(): void {
    const all = this.admin.query(CATALOG) as unknown as Described[];
    const byOid = new Map(all.map((each) => [each.oid, each]));
    const nameOf = ({ path, bare }: Described): string =>
      this.prefix + (path.startsWith('public.') ? bare : path.replaceAll('"', ''));
    const below = (view: Described, depth = 0): string[] =>
      (depth > 8 ? [] : (view.below ?? []))
        .flatMap((oid) => byOid.get(oid) ?? [])
        .flatMap((each) => [nameOf(each), ...below(each, depth + 1)]);
    const relations = all.map((described): Stored => {
      const { path, bare, kind, columns, indexes, parents } = described;
      const name = nameOf(described);
      const references = Object.fromEntries(
        Object.entries(parents).flatMap(([column, oid]) => (byOid.has(oid) ? [[column, nameOf(byOid.get(oid)!)]] : [])),
      );
      const table = { name, rows: [], unique: indexes.map(([, each]) => each), references, isDeclared: true };
      const from = kind === 'r' ? `ONLY ${path}` : path;
      return {
        name,
        bare,
        columns: columns.map(([each]) => each),
        references,
        below: below(described),
        described,
        from,
        version: '',
        table,
      };
    });
    // The statements of an earlier trial may name a table that is gone.
    const gone = this.relations.filter(({ name }) => relations.every((each) => each.name !== name));
    this.relations = [...relations, ...gone];
    this.stored = relations.filter(({ described }) => described.kind !== 'v');
    const versions = this.stored.map(
      ({ from }) => `(SELECT count(*) || ' ' || coalesce(sum(xmin::text::bigint), 0) FROM ${from})`,
    );
    this.checkTables = this.prepared(
      `tables${++this.catalogs}`,
      `SELECT to_json(ARRAY[${versions}]::text[]) AS versions`,
    );
  }

  /** One statement reads them all, because a statement costs more than its rows. */
  private readTables(tables: readonly Stored[]): void {
    const selects = tables.flatMap(({ described, from, version }, at) => {
      const key = described.indexes.find(([isPrimary]) => isPrimary)?.[1];
      const id = key?.map((column) => `${sqlString(`${column}=`)} || _row.${quoted(column)}::text`).join(` || ' ' || `);
      const columns = `${at} AS at, ${id ?? 'NULL::text'} AS id, _row::text AS text, to_json(_row)::text AS json`;
      return version.startsWith('0 ') ? [] : [`SELECT ${columns} FROM ${from} AS _row`];
    });
    const found = selects.length === 0 ? [] : this.admin.query(selects.join(' UNION ALL '));
    const byTable = Map.groupBy(
      found as { at: number; id: string | null; text: string; json: string }[],
      ({ at }) => at,
    );
    for (const [at, stored] of tables.entries()) {
      const rows = (byTable.get(at) ?? []).map(({ id, text, json }) => ({
        id: id ?? text,
        text,
        cells: () => JSON.parse(json, exactly),
      }));
      stored.table = { ...stored.table, rows };
    }
  }

  private prepared(name: string, text: string): string {
    if (!this.canPrepare) return text;
    this.admin.query(`PREPARE ${name} AS ${text}`);
    return `EXECUTE ${name}`;
  }
}

/** The statements that give a table these rows. */
function rewriting({ from, described, table }: Stored, rows: Table['rows']): string[] {
  const [wanted, present] = [rows, table.rows].map((each) => new Set(each.map(({ text }) => text))) as [
    Set<string>,
    Set<string>,
  ];
  const isWhole = rows.length <= SMALL_ROWS || wanted.size < rows.length || present.size < table.rows.length;
  const added = rows.filter(({ text }) => isWhole || !present.has(text));
  const list = (some: Table['rows']): string => `ARRAY[${some.map(({ text }) => sqlString(text))}]::text[]`;
  const surplus = isWhole
    ? ''
    : ` WHERE _row::text = ANY (${list(table.rows.filter(({ text }) => !wanted.has(text)))})`;
  const columns = described.columns.flatMap(([name, isStored]) => (isStored ? [quoted(name)] : []));
  // The text of a row is exact, but it no longer fits when a column has been added or dropped since.
  const source = (): string =>
    Object.keys(added[0]!.cells()).join() === described.columns.map(([name]) => name).join()
      ? `unnest(${list(added)}::${described.path}[])`
      : `json_populate_recordset(NULL::${described.path}, ${sqlString(JSON.stringify(added.map((row) => row.cells())))})`;
  return [
    `DELETE FROM ${from} AS _row${surplus}`,
    ...(added.length === 0
      ? []
      : [`INSERT INTO ${described.path} (${columns}) OVERRIDING SYSTEM VALUE SELECT ${columns} FROM ${source()}`]),
  ];
}

/** What the data needs of its server. */
interface Running {
  readonly engine: Engine;
  /** The databases that programs use, with the main one first. */
  databases(): readonly string[];
  clock(): Clock;
  isAtRest(): boolean;
}

/** All tables of all databases that the programs use. */
export class PostgresData implements ServerData {
  private readonly server: Running;
  private readonly databases = new Map<string, Database>();
  private accesses = new Map<string, Access>();
  private relations: readonly Relation[] = [];

  constructor(server: Running) {
    this.server = server;
  }

  get isAtRest(): boolean {
    return this.server.isAtRest();
  }

  read(): Contents {
    const { engine } = this.server;
    for (const name of this.server.databases()) {
      const hasTables = [...this.databases.values()].some(({ stored }) => stored.length > 0);
      if (!this.databases.has(name))
        this.databases.set(name, new Database(engine, name, hasTables ? `${name}.` : '', this.server.clock()));
      this.databases.get(name)!.refresh();
    }
    const all = [...this.databases.values()];
    const relations = all.flatMap((each) => each.relations);
    if (relations.some((each, at) => each !== this.relations[at]))
      [this.relations, this.accesses] = [relations, new Map()];
    return new Map(all.flatMap(({ stored }) => stored.map(({ name, table }) => [name, table])));
  }

  save(): SavedData {
    const contents = this.read();
    const structures = new Map([...this.databases.values()].map((each) => [each, each.save()]));
    const restore: SavedData['restore'] = (keys) => {
      this.read();
      for (const [each, saved] of structures) each.restore(contents, saved, keys);
    };
    return { contents, restore };
  }

  addUniqueIndex(table: string, columns: readonly string[]): boolean {
    return [...this.databases.values()].some((each) => each.addUniqueIndex(table, columns));
  }

  /** By the catalog of the last reading. */
  accessOf(shape: string): Access {
    if (!this.accesses.has(shape)) this.accesses.set(shape, accessOf(shape, this.relations));
    return this.accesses.get(shape)!;
  }
}
