/**
 * A SQLite database in a recording. It is saved in the form of PostgreSQL's dumps, so that its rows are joined and cleared of
 * secrets in the same way. The files that `record` writes have SQLite's own statements again.
 */

/** Runs a statement and returns its rows. */
export type Query = (sql: string) => Record<string, unknown>[];

const HEADING = '-- The tables of a SQLite database.';
/** These comments tell the keys in the words of a PostgreSQL dump. */
const KEY_LINE = /^-- key ON .*\n*/gm;
const ESCAPES: Readonly<Record<string, string>> = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' };

export const inCopy = (text: string): string => text.replace(/[\\\n\r\t]/g, (letter) => ESCAPES[letter]!);
export const fromCopy = (cell: string): string => cell.replace(/\\[\\nrt]/g, (pair) => JSON.parse(`"${pair}"`));
const quoted = (name: unknown): string => `"${String(name).replaceAll('"', '""')}"`;
const literal = (text: unknown): string => `'${String(text).replaceAll("'", "''")}'`;

export const isSqliteSchema = (schema: string): boolean => schema.startsWith(HEADING);
export const withoutKeys = (schema: string): string => schema.replace(KEY_LINE, '').trim();

export function dumpOf(query: Query): string {
  const names = (sql: string): string[] => query(sql).map(({ name }) => String(name));
  // A virtual table creates the tables that hold its data.
  const objects =
    query(`SELECT name, type, sql FROM sqlite_master AS o WHERE sql IS NOT NULL AND name NOT GLOB 'sqlite_*'
    AND NOT EXISTS (SELECT 1 FROM sqlite_master AS v WHERE v.sql LIKE 'CREATE VIRTUAL%' AND o.type = 'table' AND substr(o.name, 1, length(v.name) + 1) = v.name || '_'
      AND o.sql GLOB 'CREATE TABLE [''"]*') ORDER BY type <> 'table', rowid`);
  const tables = objects.filter(({ type }) => type === 'table').map(({ name }) => String(name));
  const parts = tables.flatMap((table) => {
    const columns = names(`SELECT name FROM pragma_table_info(${literal(table)})`);
    const primary = names(`SELECT name FROM pragma_table_info(${literal(table)}) WHERE pk > 0`);
    const unique = names(`SELECT name FROM pragma_index_list(${literal(table)}) WHERE "unique" AND origin <> 'pk'`);
    const parents = names(`SELECT "table" AS name FROM pragma_foreign_key_list(${literal(table)})`);
    const keys = [
      `PRIMARY KEY (${primary.join(', ')})`,
      ...unique.map((index) => `UNIQUE (${names(`SELECT name FROM pragma_index_info(${literal(index)})`).join(', ')})`),
      ...parents.map((parent) => `REFERENCES ${quoted(parent)}()`),
    ];
    // SQLite writes the numbers, because JavaScript would round large ones.
    const cells = columns
      .map(quoted)
      .map((each, at) => `CASE typeof(${each}) WHEN 'text' THEN '''' || ${each} ELSE quote(${each}) END AS c${at}`);
    const rows = query(`SELECT ${cells} FROM ${quoted(table)}`).map(
      (row) => `${Object.values(row).map(cellOf).join('\t')}\n`,
    );
    const copy = `COPY ${quoted(table)} (${columns.map(quoted).join(', ')}) FROM stdin;\n${rows.join('')}\\.\n`;
    return [...keys.map((key) => `-- key ON ${quoted(table)} ${key};\n`), copy];
  });
  const [{ user_version: version }] = query('PRAGMA user_version') as [{ user_version: unknown }];
  const isWal = query('PRAGMA journal_mode')[0]!['journal_mode'] === 'wal';
  const settings = [
    ...(Number(version) ? [`PRAGMA user_version = ${version}`] : []),
    ...(isWal ? ['PRAGMA journal_mode = WAL'] : []),
  ];
  return `${HEADING}\n${[...settings, ...objects.map(({ sql }) => sql)].map((each) => `${each};\n\n`).join('')}${parts.join('')}`;
}

function cellOf(value: unknown): string {
  const text = String(value);
  if (text === 'NULL') return '\\N';
  if (text.startsWith("X'")) return `\\\\x${text.slice(2, -1)}`;
  return inCopy(text.replace(/^'/, ''));
}

/** A text that looks like a number becomes one, and the column's type then turns it back. */
function sqlOf(cell: string): string {
  if (cell === '\\N') return 'NULL';
  if (/^\\\\x([0-9A-F]{2}|\{\{\$dotenv \w+\}\})*$/.test(cell)) return `x'${cell.slice(3)}'`;
  if (/^(0|-?[1-9]\d{0,17})$/.test(cell) || (/^-?\d+\.\d{1,9}$/.test(cell) && String(Number(cell)) === cell))
    return cell;
  return literal(fromCopy(cell));
}

export function insertsOf(
  tables: ReadonlyMap<string, { readonly columns: string; readonly rows: readonly string[] }>,
): string {
  if (tables.size === 0) return '';
  const inserts = [...tables].map(([name, { columns, rows }]) => {
    const values = rows.map((row) => `  (${row.split('\t').map(sqlOf).join(', ')})`);
    return `INSERT INTO ${name} ${columns} VALUES\n${values.join(',\n')};\n\n`;
  });
  return [
    '-- These rows are loaded as they were, without running triggers or checking foreign keys.\n',
    'PRAGMA firedrill_triggers = OFF;\n\n',
    ...inserts,
    'PRAGMA firedrill_triggers = ON;\n',
  ].join('');
}
