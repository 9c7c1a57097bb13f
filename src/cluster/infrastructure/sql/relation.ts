/** Timestamps and dates are µs since 1970 in UTC, intervals are µs, and a position in the WAL is its bytes. */
export type Value = null | boolean | number | string;
export type Row = readonly Value[];

/** `unknown` is the type of NULL, of a quoted literal and of a parameter, until their place gives them one. */
export type Type =
  'integer' | 'numeric' | 'text' | 'boolean' | 'timestamp' | 'timestamptz' | 'date' | 'interval' | 'pg_lsn' | 'unknown';

export interface Column {
  readonly name: string;
  readonly type: Type;
  /** Left out by `*`. */
  readonly isHidden?: boolean;
}

/** Anything that can stand after FROM. */
export interface Relation {
  readonly columns: readonly Column[];
  rows(): readonly Row[];
  /** The column that says for how many real rows a row stands: `count`, `sum` and `avg` go by it, and `*` leaves it out. */
  readonly weight?: string;
  /** The rows that have this value in that column; null when no index knows. */
  find?(column: number, value: Value): readonly Row[] | null;
  /** For FOR UPDATE; false when the row is skipped. */
  readonly lock?: (row: Row, busy: 'wait' | 'skip' | 'fail') => boolean;
}

export interface SqlFunction {
  /** A number: the type of that argument. */
  readonly returns: Type | number;
  /** What the arguments are converted to. Absent: they are taken as they come. */
  readonly takes?: readonly Type[];
  /** Not called when an argument is NULL. */
  call(args: Row): Value;
}

/** What a query can name. Names are in lower case; `schema` is '' when none was written. */
export interface Catalog {
  relation(name: string, schema: string): Relation | undefined;
  /** Beside the standard ones, and before them. */
  readonly functions?: ReadonlyMap<string, SqlFunction>;
  /** µs since 1970. */
  nowUs(): number;
}

export interface Result {
  /** As PostgreSQL's command tag begins: `SELECT`, `UPDATE`, `CREATE TABLE`. */
  readonly command: string;
  /** Rows that were returned or changed. */
  readonly count: number;
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
  /** Of the statements before it in the same text. */
  readonly earlier?: readonly Result[];
}

/** Columns from a text such as `pid integer, state text`. */
export function columnsOf(text: string): Column[] {
  return text.split(',').map((each) => {
    const [name = '', type] = each.trim().split(' ');
    return { name, type: type as Type };
  });
}

/** The rows as objects, by the names of their columns. The caller vouches for the shape. */
export function recordsOf<Shape = Record<string, Value>>({ columns, rows }: Pick<Result, 'columns' | 'rows'>): Shape[] {
  return rows.map((row) => {
    const record: Record<string, Value> = {};
    for (let at = 0; at < columns.length; at++) record[(columns[at] as Column).name] = row[at] ?? null;
    return record as Shape;
  });
}
