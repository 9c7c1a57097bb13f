/** Whether a project needs MySQL, the variables that lead its service to the simulated one, and the columns of its tables. */
import type { Package, Variables } from '../../system/project/package.ts';
import { startsOnSqlite } from './sqlite.ts';

export const MYSQL_PLACE = { host: 'mysql', port: 3_306 } as const;

const CLIENTS = [
  'mysql2',
  'mysql',
  'mariadb',
  'promise-mysql',
  'serverless-mysql',
  '@fastify/mysql',
  '@mikro-orm/mysql',
];
const MYSQL_URL = /^(mysql2?|mariadb):\/\/(?:([\w.%-]+(?::[\w.%-]*)?)@|[^/]*@)?[^/?]*\/?([^?]*)/;
const ABOUT = '^(?:\\w+_)?(?:DB|DATABASE|MYSQL|MARIA(?:DB)?|SQL|TYPEORM|RDS|(?:JAWS|CLEAR)DB)(?:_\\w*?)??_?';

export const mysqlClientOf = ({ manifest }: Package): string | undefined =>
  CLIENTS.find((name) => name in (manifest.dependencies ?? {}));

/** A project that can also use PostgreSQL gets that. Its first boot shows whether it connects to MySQL all the same. */
export const needsMysql = (own: Package, hasPostgres: boolean, declared: Variables): boolean =>
  !hasPostgres && mysqlClientOf(own) !== undefined && !startsOnSqlite(own, declared);

/** With PostgreSQL, only the variables that name MySQL are about it. */
export function mysqlVariables(
  own: Package,
  declared: Variables,
  used: readonly string[],
  hasPostgres: boolean,
): Variables {
  const variables: Record<string, string> = {};
  for (const name of new Set([...Object.keys(declared), ...used])) {
    const given = declared[name] ?? '';
    const capitals = name.replace(/([a-z])([A-Z])/g, '$1_$2').toUpperCase();
    const isOthers =
      /MONGO|REDIS|INFLUX|DYNAMO/.test(capitals) ||
      /^(mongodb|redis)/.test(given) ||
      (hasPostgres && !/MYSQL|MARIA/.test(capitals));
    const is = (ending: string): boolean =>
      !isOthers && new RegExp(`${ABOUT}(?:${ending})(?:_(?:DEV|DEVELOPMENT|TEST|LOCAL|PROD))?$`).test(capitals);
    const isKind = is('DIALECT|TYPE|DRIVER|ENGINE') || capitals === 'DIALECT' || capitals === 'TYPEORM_CONNECTION';
    // An example file often has a description in the place of a value.
    const isUsable = /^[\w-]+$/.test(given);
    if (isKind || is('CLIENT')) {
      if (!/^(mysql2?|mariadb)$/.test(given)) variables[name] = isKind || !own.uses('mysql2') ? 'mysql' : 'mysql2';
    } else if (MYSQL_URL.test(given) || is('UR[LI]|CONN(ECT(ION)?)?_?STR(ING)?')) variables[name] = urlFor(given);
    else if (is('HOST(NAME)?|SERVER')) variables[name] = MYSQL_PLACE.host;
    else if (is('PORT')) variables[name] = String(MYSQL_PLACE.port);
    else if (
      !isUsable &&
      (is('USER(NAME)?|PASS(WORD)?|PWD|NAME|DB|DATABASE|SCHEMA') ||
        (!hasPostgres && /^(USER(NAME)?|PASSWORD|DATABASE|DB)$/.test(capitals)))
    )
      variables[name] = 'app';
  }
  return variables;
}

function urlFor(given: string): string {
  const [, scheme = 'mysql', login = 'app:app', database = ''] = MYSQL_URL.exec(given) ?? [];
  return `${scheme}://${login}@${MYSQL_PLACE.host}:${MYSQL_PLACE.port}/${/^[\w-]+$/.test(database) ? database : 'app'}`;
}

const quotedIn = (column: string): string => `CONCAT('\`', REPLACE(${column}, '\`', '\`\`'), '\`')`;

/** The same as `tables.ts` asks of PostgreSQL, with its names of types. */
export const MYSQL_COLUMNS = `SELECT ${quotedIn('c.table_name')} AS relation, c.table_name AS \`table\`, c.column_name AS name,
  CASE WHEN column_type IN ('tinyint(1)', 'bit(1)') THEN 'boolean' WHEN data_type IN ('decimal', 'float') THEN 'numeric'
    WHEN data_type = 'datetime' THEN 'timestamp' WHEN column_type = 'char(36)' THEN 'uuid'
    WHEN data_type LIKE '%char' THEN CONCAT('character(', character_maximum_length, ')') ELSE CAST(data_type AS CHAR) END AS type,
  column_default IS NOT NULL OR extra <> '' AS hasDefault, is_nullable = 'NO' AS isRequired,
  IF(data_type IN ('enum', 'set'), CAST(column_type AS CHAR), NULL) AS allowed, referenced_table_name AS parent,
  CONCAT('SELECT CAST(JSON_EXTRACT(JSON_ARRAY(MIN(', ${quotedIn('referenced_column_name')}, ')), ''$[0]'') AS CHAR) AS \`key\` FROM ',
    ${quotedIn('referenced_table_name')}, ' HAVING COUNT(*) > 0') AS parentKey
FROM information_schema.columns c LEFT JOIN information_schema.key_column_usage k ON k.table_schema = c.table_schema
  AND k.table_name = c.table_name AND k.column_name = c.column_name AND referenced_table_name IS NOT NULL
WHERE c.table_schema = DATABASE() ORDER BY 1, c.ordinal_position, parent`;
