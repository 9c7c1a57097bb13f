/** psql's commands that list things, such as \dt. They ask the real catalog, and have the columns of psql 15. */
import type { Steps } from '../../../platform/host/tool.ts';
import { sqlString } from '../../../programs/servers/sql/text.ts';
import type { Table } from './table.ts';

/** Runs a statement; null where it has failed. */
export type Ask = (sql: string) => Steps<Table | null>;

/** A pattern of psql as a condition on a column. */
function matching(column: string, pattern = '*'): string {
  const plain = pattern.startsWith('"') ? pattern.replaceAll('"', '') : pattern.toLowerCase();
  return `${column} ~ ${sqlString(`^(${plain.replaceAll('*', '.*').replaceAll('?', '.')})$`)}`;
}

export function relationsLike(pattern: string | undefined): string {
  if (pattern === undefined) return `nspname !~ '^(pg_|information_schema$)' AND pg_table_is_visible(c.oid)`;
  const [name, schema] = pattern.split('.').reverse();
  const where = schema === undefined ? 'pg_table_is_visible(c.oid)' : matching('nspname', schema);
  return `${matching('c.relname', name)} AND ${where}`;
}

export const RELATIONS = 'pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace';
const KINDS: Readonly<Record<string, string>> = { t: 'rp', i: 'iI', v: 'v', m: 'm', s: 'S', '': 'rpvmSf' };
const KIND_NAME = `CASE c.relkind WHEN 'r' THEN 'table' WHEN 'p' THEN 'partitioned table' WHEN 'v' THEN 'view'
  WHEN 'm' THEN 'materialized view' WHEN 'i' THEN 'index' WHEN 'I' THEN 'partitioned index' WHEN 'S' THEN 'sequence'
  ELSE 'foreign table' END`;

function relationsSql(kind: string, isLong: boolean, pattern: string | undefined): string {
  const table = `, (SELECT relname FROM pg_index JOIN pg_class t ON t.oid = indrelid WHERE indexrelid = c.oid) AS "Table"`;
  const method = /[vs]/.test(kind) ? '' : `, (SELECT amname FROM pg_am WHERE oid = c.relam) AS "Access method"`;
  const more = `, CASE c.relpersistence WHEN 'p' THEN 'permanent' WHEN 't' THEN 'temporary' ELSE 'unlogged' END AS "Persistence"
    ${method}, pg_size_pretty(pg_table_size(c.oid)) AS "Size", obj_description(c.oid, 'pg_class') AS "Description"`;
  return `SELECT nspname AS "Schema", c.relname AS "Name", ${KIND_NAME} AS "Type", pg_get_userbyid(c.relowner) AS "Owner"
    ${kind === 'i' ? table : ''} ${isLong ? more : ''} FROM ${RELATIONS}
    WHERE strpos('${KINDS[kind]}', c.relkind::text) > 0 AND ${relationsLike(pattern)} ORDER BY 1, 2`;
}

const databasesSql = (isLong: boolean, pattern: string | undefined): string => {
  const more = `, pg_size_pretty(pg_database_size(d.oid)) AS "Size", spcname AS "Tablespace",
    shobj_description(d.oid, 'pg_database') AS "Description"`;
  return `SELECT datname AS "Name", pg_get_userbyid(datdba) AS "Owner", pg_encoding_to_char(encoding) AS "Encoding",
    datcollate AS "Collate", datctype AS "Ctype", NULL AS "ICU Locale", 'libc' AS "Locale Provider",
    array_to_string(datacl, E'\\n') AS "Access privileges" ${isLong ? more : ''}
    FROM pg_database d JOIN pg_tablespace t ON t.oid = dattablespace
    WHERE datname <> 'firedrill_template' AND ${matching('datname', pattern)} ORDER BY 1`;
};

const rolesSql = (_: boolean, pattern: string | undefined): string =>
  `SELECT rolname AS "Role name", concat_ws(', ', CASE WHEN rolsuper THEN 'Superuser' END,
    CASE WHEN NOT rolinherit THEN 'No inheritance' END, CASE WHEN rolcreaterole THEN 'Create role' END,
    CASE WHEN rolcreatedb THEN 'Create DB' END, CASE WHEN NOT rolcanlogin THEN 'Cannot login' END,
    CASE WHEN rolreplication THEN 'Replication' END, CASE WHEN rolbypassrls THEN 'Bypass RLS' END) AS "Attributes",
    ARRAY(SELECT pg_get_userbyid(roleid) FROM pg_auth_members WHERE member = r.oid) AS "Member of"
    FROM pg_roles r WHERE rolname !~ '^pg_' AND ${matching('rolname', pattern)} ORDER BY 1`;

const schemasSql = (_: boolean, pattern: string | undefined): string =>
  `SELECT nspname AS "Name", pg_get_userbyid(nspowner) AS "Owner" FROM pg_namespace
    WHERE nspname !~ '^(pg_|information_schema$)' AND ${matching('nspname', pattern)} ORDER BY 1`;

const extensionsSql = (_: boolean, pattern: string | undefined): string =>
  `SELECT extname AS "Name", extversion AS "Version", nspname AS "Schema", obj_description(e.oid, 'pg_extension') AS "Description"
    FROM pg_extension e JOIN pg_namespace n ON n.oid = extnamespace WHERE ${matching('extname', pattern)} ORDER BY 1`;

const LISTS = new Map<string, readonly [title: string, sql: typeof rolesSql]>([
  ['l', ['List of databases', databasesSql]],
  ['list', ['List of databases', databasesSql]],
  ['du', ['List of roles', rolesSql]],
  ['dn', ['List of schemas', schemasSql]],
  ['dx', ['List of installed extensions', extensionsSql]],
]);

export const isListing = (command: string): boolean => /^(l|list|d[unxtivms]?)\+?$/.test(command);

/** Whether psql shows more for a command than these tables do. */
export const isShortened = (command: string, pattern: string | undefined): boolean =>
  /^d[unx]\+$/.test(command) || (command === 'd+' && pattern !== undefined);

/** The tables that a command prints, or psql's words for having found nothing. */
export function* describe(command: string, pattern: string | undefined, ask: Ask): Steps<Table[] | string> {
  const [name, isLong] = [command.replace('+', ''), command.endsWith('+')];
  if (name === 'd' && pattern !== undefined) return yield* relationsInDetail(pattern, ask);
  const [title, sql] = LISTS.get(name) ?? ['List of relations', relationsSql.bind(null, name.slice(1))];
  const table = yield* ask(sql(isLong, pattern));
  if (table === null) return [];
  if (table.rows.length > 0 || LISTS.has(name)) return [{ ...table, title, ...(name === 'du' && { footers: [] }) }];
  return pattern === undefined ? 'Did not find any relations.' : `Did not find any relation named "${pattern}".`;
}

const columnsSql = (oid: string): string =>
  `SELECT attname AS "Column", format_type(atttypid, atttypmod) AS "Type",
    (SELECT collname FROM pg_collation c, pg_type t WHERE c.oid = attcollation AND t.oid = atttypid
      AND attcollation <> typcollation) AS "Collation", CASE WHEN attnotnull THEN 'not null' END AS "Nullable",
    CASE attidentity WHEN 'a' THEN 'generated always as identity' WHEN 'd' THEN 'generated by default as identity'
      ELSE (SELECT pg_get_expr(adbin, adrelid, true) FROM pg_attrdef WHERE adrelid = attrelid AND adnum = attnum) END AS "Default"
    FROM pg_attribute WHERE attrelid = ${oid} AND attnum > 0 AND NOT attisdropped ORDER BY attnum`;

const footersSql = (oid: string): string =>
  `SELECT heading, line FROM (
    SELECT 1 AS place, 'Indexes:' AS heading, NOT indisprimary AS later, format('"%s"%s %s%s', indexrelid::regclass,
      CASE WHEN indisprimary THEN ' PRIMARY KEY,' WHEN EXISTS (SELECT FROM pg_constraint WHERE conindid = indexrelid
        AND contype = 'u') THEN ' UNIQUE CONSTRAINT,' WHEN indisunique THEN ' UNIQUE,' END,
      substring(pg_get_indexdef(indexrelid, 0, true) FROM ' USING (.*)'), CASE WHEN NOT indisvalid THEN ' INVALID' END) AS line
    FROM pg_index WHERE indrelid = ${oid}
    UNION ALL SELECT 2 + (contype = 'f')::int, CASE contype WHEN 'f' THEN 'Foreign-key constraints:' ELSE 'Check constraints:' END,
      false, format('"%s" %s', conname, pg_get_constraintdef(oid, true))
    FROM pg_constraint WHERE conrelid = ${oid} AND contype IN ('c', 'f')
    UNION ALL SELECT 4, 'Referenced by:', false,
      format('TABLE "%s" CONSTRAINT "%s" %s', conrelid::regclass, conname, pg_get_constraintdef(oid, true))
    FROM pg_constraint WHERE confrelid = ${oid}
    UNION ALL SELECT 5, 'Triggers:', false, substring(pg_get_triggerdef(oid, true) FROM ' TRIGGER (.*)')
    FROM pg_trigger WHERE tgrelid = ${oid} AND NOT tgisinternal) footers ORDER BY place, later, line`;

function* relationsInDetail(pattern: string, ask: Ask): Steps<Table[] | string> {
  const found = yield* ask(
    `SELECT c.oid, ${KIND_NAME}, nspname || '.' || c.relname FROM ${RELATIONS} WHERE ${relationsLike(pattern)} ORDER BY 3`,
  );
  if (found?.rows.length === 0) return `Did not find any relation named "${pattern}".`;
  const tables: Table[] = [];
  for (const [oid, kind, name] of (found?.rows ?? []) as string[][]) {
    const columns = yield* ask(columnsSql(oid!));
    const rows = (yield* ask(footersSql(oid!)))?.rows ?? [];
    const footers = rows.flatMap(([heading, line], at) => [
      ...(heading === rows[at - 1]?.[0] ? [] : [heading!]),
      `    ${line}`,
    ]);
    if (columns !== null)
      tables.push({ ...columns, title: `${kind![0]!.toUpperCase()}${kind!.slice(1)} "${name}"`, footers });
  }
  return tables;
}
