import type { Node } from 'libpg-query';
import { keyOf } from '../../sql/ordering.ts';
import type { Column, Row, Value } from '../../sql/relation.ts';

export interface ColumnDefinition extends Column {
  readonly notNull: boolean;
  readonly default: Node | null;
  /** Of a serial column. */
  readonly sequence: string | null;
  /** The length of a varchar; the precision and scale of a numeric. */
  readonly modifiers: readonly number[];
}

/** A primary key, a unique constraint or a unique index. */
export interface Key {
  readonly name: string;
  readonly columns: readonly number[];
}

export interface Definition {
  readonly name: string;
  readonly columns: readonly ColumnDefinition[];
  readonly keys: readonly Key[];
  readonly checks: readonly { readonly name: string; readonly test: Node }[];
  readonly indexes: readonly string[];
  /** The statements that made it so, for `pg_dump`. */
  readonly statements: readonly string[];
}

/** What the WAL holds. A stored row has its id behind its columns; null deletes. A redefined table keeps its rows. */
export type Change =
  | readonly [kind: 'row', table: string, id: number, row: Row | null]
  | readonly [kind: 'table', table: string, definition: Definition | null]
  | readonly [kind: 'sequence', name: string, value: number];

export function idOf(row: Row): number {
  return row[row.length - 1] as number;
}

/** null when a part is NULL: such a row collides with none. */
export function keyValue({ columns }: Key, row: Row): Value {
  if (columns.length === 1) return row[columns[0] as number] ?? null;
  const values = columns.map((column) => row[column] ?? null);
  return values.includes(null) ? null : keyOf(values);
}

/** Committed rows, with an index for each key. */
export class Table {
  readonly definition: Definition;
  readonly rows = new Map<number, Row>();
  readonly indexes: ReadonlyMap<Key, Map<Value, Row>>;

  constructor(definition: Definition, rows: Iterable<Row>) {
    this.definition = definition;
    this.indexes = new Map(definition.keys.map((key) => [key, new Map()]));
    for (const row of rows) this.put(idOf(row), row);
  }

  put(id: number, row: Row | null): void {
    const before = this.rows.get(id);
    for (const [key, index] of this.indexes) {
      if (before !== undefined) index.delete(keyValue(key, before));
      if (row !== null) index.set(keyValue(key, row), row);
    }
    if (row === null) this.rows.delete(id);
    else this.rows.set(id, row);
  }
}
