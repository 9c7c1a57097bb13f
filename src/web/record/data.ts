/** The contents of the stores at the start of a scene: reading a dump, joining two, and writing them as files. */
import { type Collections, mergedCollections } from './collections.ts';
import { UNCOMMITTED } from './events.ts';

interface Table {
  /** As COPY takes them: `(id, "firstName")`. */
  readonly columns: string;
  /** Lines in the text format of COPY. */
  readonly rows: readonly string[];
}

export interface Data {
  /** Empty without PostgreSQL. */
  readonly schema: string;
  readonly tables: ReadonlyMap<string, Table>;
  /** The statements that set each sequence, and the value that they set. */
  readonly sequences: ReadonlyMap<string, { readonly value: number; readonly statement: string }>;
  /** Statements that run after the rows are loaded. */
  readonly afterwards: string;
  readonly redis: readonly (readonly string[])[];
  readonly mongodb: Collections;
}

const COPY = /^COPY (.+?) (\(.*\)) FROM stdin;\n([\s\S]*?)^\\\.\n/gm;
const SETVAL = /^SELECT pg_catalog\.setval\('(.+)', (-?\d+), (true|false)\);\n/gm;
const REFRESH = /^REFRESH MATERIALIZED VIEW .*;\n/gm;
/** Headings, and settings that only some versions of PostgreSQL know. */
const NOISE =
  /^--\n-- (Name|Data for Name|PostgreSQL database dump).*\n--\n|^-- (Dumped|\*not\* creating) .*\n|^\\(un)?restrict .*\n|^SET (\w+_timeout|client_\w+|xmloption|row_security|default_table\w+) = .*;\n/gm;

export function dataOf(dump: string, redis: string, mongodb = ''): Data {
  const linesOf = (all: string) =>
    all
      .split('\n')
      .filter(Boolean)
      .map((line) => JSON.parse(line));
  const [text = '', uncommitted] = dump.split(`\n${UNCOMMITTED}\n`);
  const tables = new Map<string, Table>();
  const rest = text.replace(COPY, (_, name: string, columns: string, rows: string) => {
    if (rows !== '') tables.set(name, { columns, rows: rows.split('\n').slice(0, -1) });
    return '';
  });
  const used = [...rest.matchAll(SETVAL)].filter(([, , value, isCalled]) => isCalled === 'true' || value !== '1');
  const schema = rest.replace(SETVAL, '').replace(REFRESH, '').replace(NOISE, '');
  return {
    schema: schema.replace(/\n{3,}/g, '\n\n').trim(),
    tables,
    sequences: new Map(used.map(([statement, name, value]) => [name!, { value: Number(value), statement }])),
    afterwards:
      (rest.match(REFRESH) ?? []).join('') + (uncommitted === undefined ? '' : `${UNCOMMITTED}\n${uncommitted}`),
    redis: linesOf(redis),
    mongodb: linesOf(mongodb),
  };
}

export const namesIn = (columns: string): string[] => columns.replace(/[()"]/g, '').split(', ');
/** `public."Users"` is `users`. */
export const plainName = (table: string): string => table.replace(/^.*\.|"/g, '').toLowerCase();

const statementsOn = (schema: string, table: string): string[] =>
  schema.split(';\n').filter((each) => each.includes(`ONLY ${table}\n`) || each.includes(` ON ${table} `));

/** The keys of a table, as the places of their columns. An index on `lower(email)` counts as one on `email`. */
function keysOf(schema: string, table: string, { columns }: Table): { isPrimary: boolean; places: number[] }[] {
  const names = namesIn(columns);
  return statementsOn(schema, table).flatMap((statement) => {
    const [, kind, list] = /\b(PRIMARY KEY|UNIQUE)\b[^(]*\((.*)/.exec(statement) ?? [];
    const words = list?.replace(/ WHERE .*/, '').match(/\w+/g);
    const places = (words ?? []).map((word) => names.indexOf(word)).filter((at) => at >= 0);
    return places.length === 0 ? [] : [{ isPrimary: kind !== 'UNIQUE', places }];
  });
}

/** The rows of both. Of two rows with one primary key the first stays. Undefined if another key would be violated. */
export function merged(first: Data, second: Data): Data | undefined {
  if (first.schema !== second.schema || first.afterwards !== second.afterwards) return undefined;
  const tables = new Map(first.tables);
  for (const [name, table] of second.tables) {
    const own = first.tables.get(name)?.rows ?? [];
    const keys = keysOf(first.schema, name, table).map(({ isPrimary, places }) => {
      const keyOf = (row: string): string => places.map((at) => row.split('\t')[at]).join('\t');
      const taken = new Set(own.map(keyOf));
      return { isPrimary, isTaken: (row: string) => taken.has(keyOf(row)) && !keyOf(row).includes('\\N') };
    });
    const same = new Set(own);
    const added = table.rows.filter((row) => !same.has(row) && !keys.some((key) => key.isPrimary && key.isTaken(row)));
    if (added.some((row) => keys.some((key) => key.isTaken(row)))) return undefined;
    tables.set(name, { ...table, rows: [...own, ...added] });
  }
  const sequences = [...first.sequences, ...second.sequences].sort(([, left], [, right]) => left.value - right.value);
  const keys = new Set(first.redis.map(([, key]) => key));
  const redis = [...first.redis, ...second.redis.filter(([, key]) => !keys.has(key))];
  const mongodb = mergedCollections(first.mongodb, second.mongodb);
  return mongodb && { ...first, tables, sequences: new Map(sequences), redis, mongodb };
}

/** For rows with one primary key in both, the cells of the first by those of the second. Tests often fill fixtures at random. */
export function counterparts(first: Data, second: Data): Map<string, string> {
  const cells = new Map<string, string>();
  for (const [name, table] of second.tables) {
    const key = keysOf(first.schema, name, table).find(({ isPrimary }) => isPrimary);
    const keyOf = (row: readonly string[]): string => key!.places.map((at) => row[at]).join('\t');
    const rowsOf = (own: Table | undefined): string[][] => (key && own?.rows.map((row) => row.split('\t'))) || [];
    const own = new Map(rowsOf(first.tables.get(name)).map((row) => [keyOf(row), row]));
    for (const row of rowsOf(table))
      for (const [at, cell] of own.get(keyOf(row))?.entries() ?? [])
        if (cell !== row[at] && /[a-z].|.[a-z]/i.test(cell) && /[a-z].|.[a-z]/i.test(row[at]!))
          cells.set(row[at]!, cell);
  }
  return cells;
}

/** The tables that neither a request's statement, a function, a view nor a foreign key of a used table names. */
export function unusedTables({ schema, tables }: Data, words: ReadonlySet<string>): string[] {
  const plain = /^\s*(CREATE (UNLOGGED )?TABLE|ALTER (TABLE|SEQUENCE)|CREATE (SEQUENCE|(UNIQUE )?INDEX|TRIGGER)) /;
  const code = schema
    .split(';\n\n')
    .filter((statement) => !plain.test(statement) || / (PARTITION|INHERITS) /.test(statement));
  const named = new Set(code.join(' ').toLowerCase().match(/\w+/g));
  const isUsed = (name: string): boolean => words.has(name) || named.has(name) || /\W|migrat|schema|version/.test(name);
  const used = new Set([...tables.keys()].filter((table) => isUsed(plainName(table))));
  const all = [...schema.matchAll(/^CREATE (?:UNLOGGED )?TABLE (.+) \($/gm)].map(([, name]) => name!);
  for (const table of all) if (isUsed(plainName(table))) used.add(table);
  for (const table of used)
    for (const [, parent] of statementsOn(schema, table)
      .join()
      .matchAll(/ REFERENCES ([^(]+)\(/g))
      used.add(parent!);
  return [...tables.keys()].filter((table) => !used.has(table));
}

export function rowsText({ tables, sequences, afterwards }: Omit<Data, 'schema' | 'redis' | 'mongodb'>): string {
  if (tables.size + sequences.size + afterwards.length === 0) return '';
  const copies = [...tables].map(
    ([name, { columns, rows }]) => `COPY ${name} ${columns} FROM stdin;\n${rows.join('\n')}\n\\.\n\n`,
  );
  return [
    '-- These rows are loaded as they were, without running triggers or checking foreign keys.\n',
    'SET session_replication_role = replica;\n\n',
    ...copies,
    ...[...sequences.values()].map(({ statement }) => statement),
    'RESET session_replication_role;\n',
    afterwards,
  ].join('');
}

/** One command a line, quoted as for `redis-cli`. */
export function redisText(commands: Data['redis']): string {
  const word = (text: string): string => (/^[\w:.@/-]+$/.test(text) ? text : JSON.stringify(text));
  return commands.map((words) => `${words.map(word).join(' ')}\n`).join('');
}
