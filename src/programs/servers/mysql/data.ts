/** The tables as the search for races sees them. */
import { unlessUserError } from '../../../plan/user-error.ts';
import type { Access, Contents, Row, SavedData, ServerData, Table } from '../data.ts';
import { accessOf, type Relation } from '../sql/access.ts';
import type { Entity } from './catalog.ts';
import type { Content, Snapshot, Tables } from './tables.ts';
import { plainOf, quoted } from './values.ts';
import { type Result, valuesIn } from './wire.ts';

/** Each table gets a range of this size for fresh keys, and each return to that range skips so many. */
const [RANGE, SKIP] = [1_000_000n, 2_000n];
const INT_MAX = 2n ** 31n - 1n;

interface Running {
  readonly tables: Tables;
  /** The tables of this database are called by their bare names. */
  mainDatabase(): string;
  isAtRest(): boolean;
  restore(snapshot: Snapshot): void;
  /** Runs a statement in the main database. */
  run(sql: string): void;
}

export class MysqlData implements ServerData {
  private readonly server: Running;
  private readonly tables = new WeakMap<Result, Table>();
  /** The statements of an earlier trial may name a table that is gone, so none is forgotten. */
  private readonly relations = new Map<string, Relation & { readonly signature: string }>();
  private readonly accesses = new Map<string, Access>();
  private isFresh = false;
  private skips = 0n;

  constructor(server: Running) {
    this.server = server;
  }

  get isAtRest(): boolean {
    return this.server.isAtRest();
  }

  read(): Contents {
    return this.contentsOf(this.server.tables.snapshot());
  }

  save(): SavedData {
    const saved = this.server.tables.snapshot();
    const restore: SavedData['restore'] = (keys) => {
      this.server.restore(keys === 'same' ? saved : this.renumbered(saved));
      this.isFresh = keys === 'fresh';
    };
    return { contents: this.contentsOf(saved), restore };
  }

  addUniqueIndex(table: string, columns: readonly string[]): boolean {
    const sql = `ALTER TABLE ${table.split('.').map(quoted).join('.')} ADD UNIQUE (${columns.map(quoted)})`;
    return unlessUserError(() => this.server.run(sql), false) !== false;
  }

  /** By the catalog of the last reading. */
  accessOf(shape: string): Access {
    if (this.accesses.has(shape)) return this.accesses.get(shape)!;
    const { reach } = this.server.tables;
    const relations = [...this.relations.values()];
    const standard = shape
      .replace(/\b(LOW_PRIORITY|HIGH_PRIORITY|IGNORE|QUICK) /gi, '')
      .replace(/^INSERT (?!INTO\b)/i, 'INSERT INTO ')
      .replace(/^REPLACE (INTO )?/i, 'MERGE INTO ')
      .replace(/\bON DUPLICATE KEY UPDATE\b/i, 'ON CONFLICT DO UPDATE SET');
    const plain = accessOf(standard, relations);
    // Neither the target of these statements, nor what triggers and routines write, is where standard SQL has it.
    const hasOtherTargets = /^(UPDATE (?:(?! SET ).)*(,| JOIN )|DELETE (?!FROM\b)|DELETE .* USING |CALL )/i.test(
      standard,
    );
    const named = new Set(hasOtherTargets ? [] : reach.namedIn(shape));
    const reached = reach.writtenBy(shape, shape);
    const more = relations.filter(({ bare }) => reached.has(bare.toLowerCase()) && !named.has(bare.toLowerCase()));
    const adding = (list: readonly string[], suffix = ''): string[] => [
      ...new Set([...list, ...more.map(({ name }) => name + suffix)]),
    ];
    const access = {
      ...plain,
      reads: adding(plain.reads),
      writes: adding(plain.writes),
      removes: hasOtherTargets ? adding(plain.removes) : plain.removes,
      columns: adding(plain.columns, '.*'),
    };
    this.accesses.set(shape, access);
    return access;
  }

  /** While keys are fresh, each counter goes on from where it is. */
  private renumbered(saved: Snapshot): Snapshot {
    const present = this.isFresh ? this.server.tables.snapshot() : undefined;
    const skipped = this.isFresh ? 0n : (++this.skips * SKIP) % (RANGE / 2n);
    let at = 0n;
    const databases = [...saved].map(([database, { schema, contents }]) => {
      const all = [...contents].map(([name, content]): [string, Content] => {
        const { columns } = schema.entities.get(`TABLE ${name}`)!;
        if (!columns.some(({ extra, type }) => extra.includes('auto_increment') && /^(big)?int$/.test(type)))
          return [name, content];
        const first = ((content.counter + RANGE - 1n) / RANGE + at++) * RANGE + skipped;
        const reached = present?.get(database)?.contents.get(name)?.counter ?? 0n;
        return [name, first + RANGE > INT_MAX ? content : { ...content, counter: reached > first ? reached : first }];
      });
      return [database, { schema, contents: new Map(all) }] as const;
    });
    return new Map(databases);
  }

  private contentsOf(snapshot: Snapshot): Contents {
    const main = this.server.mainDatabase();
    const nameOf = (database: string, table: string): string => (database === main ? table : `${database}.${table}`);
    const contents = new Map<string, Table>();
    for (const [database, { schema, contents: stored }] of snapshot)
      for (const entity of schema.entities.values()) {
        if (entity.columns.length === 0) continue;
        const { signature, kind, sql } = entity;
        const name = nameOf(database, entity.name);
        const references = Object.fromEntries(
          entity.references.map((each) => [each.column, nameOf(each.database || database, each.table)]),
        );
        if (this.relations.get(name)?.signature !== signature) {
          const { reach } = this.server.tables;
          const reached = reach.from(kind === 'VIEW' ? reach.namedIn(sql) : [], false);
          const below = [...stored.keys()]
            .filter((each) => reached.has(each.toLowerCase()))
            .map((each) => nameOf(database, each));
          const columns = entity.columns.map((each) => each.name);
          this.relations.set(name, { name, bare: entity.name, columns, references, below, signature });
          this.accesses.clear();
        }
        if (kind === 'VIEW') continue;
        const { rows } = stored.get(entity.name)!;
        const unique = entity.keys.map(({ columns }) => columns);
        if (this.tables.get(rows)?.name !== name)
          this.tables.set(rows, { name, rows: rowsOf(entity, rows), unique, references, isDeclared: true });
        contents.set(name, this.tables.get(rows)!);
      }
    return contents;
  }
}

function rowsOf({ columns, keys }: Entity, result: Result): Row[] {
  const key = keys.find(({ isPrimary }) => isPrimary)?.columns;
  return result.rows.map((row) => {
    const cells = Object.fromEntries(
      valuesIn(row, result.columns).map((bytes, at) => {
        const value = plainOf(bytes, result.columns[at]!);
        const cell =
          value instanceof Buffer ? value.toString('hex') : typeof value === 'bigint' ? String(value) : value;
        return [columns[at]!.name, cell];
      }),
    );
    const text = JSON.stringify(cells);
    return { id: key?.map((column) => `${column}=${cells[column]}`).join(' ') ?? text, text, cells: () => cells };
  });
}
