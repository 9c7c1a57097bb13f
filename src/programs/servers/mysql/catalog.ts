/** The schema of a database, as statements that make it again under any name. */
import { rowsOf } from './thread.ts';
import { literal, quoted } from './values.ts';
import type { Result } from './wire.ts';

export type Ask = (sql: string) => readonly Result[];

export const SYSTEM_DATABASES = ['information_schema', 'mysql', 'performance_schema', 'sys'];

/** A stored program keeps the mode and the collation of the session that has created it. */
export interface Definition {
  readonly name: string;
  readonly sql: string;
  readonly mode: string;
  readonly collation: string;
}

export interface Entity extends Definition {
  readonly kind: 'TABLE' | 'FUNCTION' | 'PROCEDURE' | 'VIEW';
  /** In the order in which they fire. */
  readonly triggers: readonly (Definition & { readonly event: string })[];
  readonly columns: readonly { readonly name: string; readonly type: string; readonly extra: string }[];
  readonly keys: readonly { readonly isPrimary: boolean; readonly columns: readonly string[] }[];
  readonly references: readonly {
    readonly column: string;
    readonly database: string;
    readonly table: string;
    readonly cascades: boolean;
  }[];
  /** Equal for equal definitions. */
  readonly signature: string;
}

export interface Schema {
  /** What follows the name in `CREATE DATABASE`. */
  readonly options: string;
  /** By kind and name, in an order in which only a view can need a later one. */
  readonly entities: ReadonlyMap<string, Entity>;
}

const NAMES = '`(?:[^`]|``)*`(?:, ?`(?:[^`]|``)*`)*';
const namesIn = (text = ''): string[] =>
  [...text.matchAll(/`((?:[^`]|``)*)`/g)].map(([, name]) => name!.replaceAll('``', '`'));
const FOREIGN_KEY = new RegExp(String.raw`^ {2}CONSTRAINT .* FOREIGN KEY \((${NAMES})\) REFERENCES (.*?) \((.*)`, 'gm');
const SHARED_FILE = ' /*!50100 TABLESPACE `innodb_system` */';
const COUNTER = /(?<=^\).* ENGINE=\w+) AUTO_INCREMENT=(\d+)/m;

/** The next value of a table's auto-increment column, from `SHOW CREATE TABLE`. */
export const counterIn = (definition: string): bigint => BigInt(COUNTER.exec(definition)?.[1] ?? 1);

export function databasesOf(ask: Ask): string[] {
  const names = rowsOf(ask('SHOW DATABASES')).map((row) => String(row['Database']));
  return names.filter((name) => !SYSTEM_DATABASES.includes(name));
}

/** It leaves the session in that database. Only then does the server write definitions without its name. */
export function schemaOf(ask: Ask, database: string): Schema {
  const select = (columns: string, from: string, order: string): Record<string, string>[] =>
    rowsOf<Record<string, unknown>>(
      ask(`SELECT ${columns} FROM information_schema.${from} = ${literal(database)} ORDER BY ${order}`),
    ).map((row) => Object.fromEntries(Object.entries(row).map(([name, value]) => [name, String(value)])));
  const definitionOf = (kind: string, name: string): Definition => {
    const [row = {}] = rowsOf(ask(`SHOW CREATE ${kind} ${quoted(name)}`));
    const [, sql] = Object.entries(row).find(([column]) => /^(Create |SQL Original)/.test(column))!;
    const [mode, collation] = [row['sql_mode'] ?? '', row['collation_connection'] ?? 'utf8mb4_0900_ai_ci'].map(String);
    return { name, sql: String(sql), mode: mode!, collation: collation! };
  };
  ask(`SET sql_mode = ''; USE ${quoted(database)}`);
  const options = /DEFAULT CHARACTER SET \w+(?: COLLATE \w+)?/.exec(definitionOf('DATABASE', database).sql)![0];
  const tables = select(
    "table_name AS name, IF(table_type = 'VIEW', 'VIEW', 'TABLE') AS kind",
    'tables WHERE table_schema',
    '2, 1',
  );
  const routines = select('routine_name AS name, routine_type AS kind', 'routines WHERE routine_schema', '2, 1');
  const triggers = select(
    'trigger_name AS name, event_object_table AS owner, event_manipulation AS event',
    'triggers WHERE trigger_schema',
    'action_order, 1',
  );
  const columns = Map.groupBy(
    select(
      'table_name AS owner, column_name AS name, data_type AS type, extra AS extra',
      'columns WHERE table_schema',
      'ordinal_position',
    ),
    ({ owner }) => owner,
  );
  const entities = [...routines, ...tables].map(({ kind, name }): [string, Entity] => {
    const isTable = kind === 'TABLE';
    const shown = definitionOf(kind!, name!);
    const sql = isTable ? shown.sql.replace(COUNTER, '').replace(SHARED_FILE, '') : shown.sql;
    const own = triggers
      .filter(({ owner }) => isTable && owner === name)
      .map((each) => ({ ...definitionOf('TRIGGER', each['name']!), event: each['event']! }));
    const entity: Entity = {
      ...shown,
      sql,
      kind: kind as Entity['kind'],
      triggers: own,
      columns: ((isTable || kind === 'VIEW') && (columns.get(name) as unknown as Entity['columns'])) || [],
      ...keysIn(isTable ? sql : ''),
      signature: JSON.stringify([sql, shown.mode, own]),
    };
    return [`${kind} ${name}`, entity];
  });
  return { options, entities: new Map(entities) };
}

/** `SHOW CREATE TABLE` puts each key on a line of its own. A reference within the database has '' as its database. */
function keysIn(sql: string): Pick<Entity, 'keys' | 'references'> {
  const keys = [...sql.matchAll(/^ {2}(PRIMARY KEY|UNIQUE KEY `(?:[^`]|``)*`) (\(.*\))/gm)].map(
    ([, kind, columns]) => ({
      isPrimary: kind === 'PRIMARY KEY',
      columns: namesIn(columns),
    }),
  );
  const references = [...sql.matchAll(FOREIGN_KEY)].flatMap(([, columns, parent, rest]) => {
    const [table = '', database = ''] = namesIn(parent).reverse();
    const cascades = /ON (DELETE|UPDATE) (CASCADE|SET)/.test(rest!);
    return namesIn(columns).map((column) => ({ column, database, table, cascades }));
  });
  return { keys, references };
}

/** The text of a FLOAT has only six digits. */
export const rowsQueryOf = ({ name, columns }: Entity, prefix = ''): string =>
  `SELECT ${columns.map((each) => `${quoted(each.name)}${each.type === 'float' ? ' + 0e0' : ''}`)} FROM ${prefix}${quoted(name)}`;

/** Of a list with an entry for each column, those of the columns that are not generated. */
export const storedIn = <Each>({ columns }: Entity, list: readonly Each[]): Each[] =>
  list.filter((_, at) => !/(VIRTUAL|STORED) GENERATED/.test(columns[at]!.extra));

/** Drops the triggers of a database, and returns a function that creates them again. */
export function withoutTriggers(ask: Ask, database: string): () => void {
  const use = `USE ${quoted(database)}`;
  const isNeeded = ask(`SHOW TRIGGERS FROM ${quoted(database)}`)[0]!.rows.length > 0;
  const all = isNeeded ? [...schemaOf(ask, database).entities.values()].flatMap(({ triggers }) => triggers) : [];
  for (const { name } of all) ask(`DROP TRIGGER ${quoted(name)}`);
  return () => {
    for (const trigger of all) ask(use) && create(ask, trigger);
  };
}

export function create(ask: Ask, { sql, mode, collation }: Definition): void {
  ask(`SET sql_mode = ${literal(mode)}, collation_connection = ${literal(collation)}`);
  try {
    ask(sql);
  } finally {
    ask("SET NAMES utf8mb4, sql_mode = ''");
  }
}
