/** A MySQL database in a recording. Like one of SQLite it is saved in the form of PostgreSQL's dumps, and written in its own. */

import type { SavedTable } from '../databases/mysql-reader.ts';
import { inCopy } from './sqlite.ts';

const HEADING = '-- The tables of a MySQL database.';

export const isMysqlSchema = (schema: string): boolean => schema.startsWith(HEADING);

const quoted = (name: string): string => `"${name}"`;

function cellOf(value: string | Buffer | null): string {
  if (value === null) return '\\N';
  if (typeof value !== 'string') return `\\\\x${value.toString('hex')}`;
  return inCopy(value);
}

export function mysqlDumpOf(definitions: readonly string[], tables: readonly SavedTable[]): string {
  const statements = ['SET foreign_key_checks = 0', ...definitions].map((sql) => {
    const text = sql.replace(/^(CREATE (?:ALGORITHM=\w+ )?)DEFINER=\S+ /, '$1');
    return text.includes(';') ? `DELIMITER ;;\n${text};;\nDELIMITER ;\n\n` : `${text};\n\n`;
  });
  const parts = tables.flatMap(({ name, keys, references, columns, rows }) => [
    ...[
      ...keys.map((key) => `${key.isPrimary ? 'PRIMARY KEY' : 'UNIQUE'} (${key.columns.join(', ')})`),
      ...references.map(({ table }) => `REFERENCES ${quoted(table)}()`),
    ].map((key) => `-- key ON ${quoted(name)} ${key};\n`),
    `COPY ${quoted(name)} (${columns.map(quoted).join(', ')}) FROM stdin;\n`,
    ...rows.map((row) => `${row.map(cellOf).join('\t')}\n`),
    '\\.\n',
  ]);
  return `${HEADING}\n${statements.join('')}${parts.join('')}`;
}

/** MySQL's strings have the same escapes as COPY. Numbers are strings too, because a number would choose a value of an ENUM by its place. */
function sqlOf(cell: string): string {
  if (cell === '\\N') return 'NULL';
  return /^\\\\x([0-9a-f]{2}|\{\{\$dotenv \w+\}\})*$/.test(cell)
    ? `x'${cell.slice(3)}'`
    : `'${cell.replaceAll("'", "''").replaceAll('\0', '\\0')}'`;
}

export function mysqlInsertsOf(
  tables: ReadonlyMap<string, { readonly columns: string; readonly rows: readonly string[] }>,
): string {
  if (tables.size === 0) return '';
  const inserts = [...tables].map(([name, { columns, rows }]) => {
    const values = rows.map((row) => `  (${row.split('\t').map(sqlOf).join(', ')})`);
    return `INSERT INTO ${`${name} ${columns}`.replaceAll('"', '`')} VALUES\n${values.join(',\n')};\n\n`;
  });
  return [
    '-- These rows are loaded as they were, without running triggers or checking foreign keys.\n',
    "SET foreign_key_checks = 0, time_zone = '+00:00', sql_mode = 'NO_AUTO_VALUE_ON_ZERO';\n",
    'SET @firedrill_triggers = 0;\n\n',
    ...inserts,
    'SET @firedrill_triggers = 1;\n',
  ].join('');
}
