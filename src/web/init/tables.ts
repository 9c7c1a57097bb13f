/** What the simulated database says about the fields of a body: their types, their allowed values, and the rows they refer to. */
import { unlessUserError } from '../../plan/user-error.ts';
import { normal, resourceOf, singular } from './memory.ts';
import { MYSQL_COLUMNS } from './mysql.ts';
import { DATE, UUID } from './values.ts';

type Query = (text: string) => readonly Record<string, unknown>[];

export interface Statement {
  readonly database: string;
  readonly text: string;
  readonly isMysql: boolean;
}

interface Column {
  /** As SQL has to write it. */
  readonly relation: string;
  readonly table: string;
  readonly name: string;
  readonly type: string;
  readonly hasDefault: boolean;
  readonly isRequired: boolean;
  /** The labels of its enum, and its check constraint, each with the values in single quotes. */
  readonly allowed: string | null;
  /** The table that its foreign key refers to, and the query for a key of that table. */
  readonly parent: string | null;
  readonly parentKey: string | null;
}

const COLUMNS = `SELECT c.oid::regclass::text AS relation, c.relname::text AS table, a.attname::text AS name,
  format_type(a.atttypid, a.atttypmod) AS type, a.atthasdef OR a.attidentity <> '' AS "hasDefault", a.attnotnull AS "isRequired",
  coalesce(
    (SELECT string_agg(quote_literal(enumlabel), ',' ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid IN (t.oid, t.typelem)),
    (SELECT min(pg_get_constraintdef(oid)) FROM pg_constraint
      WHERE conrelid = c.oid AND contype = 'c' AND conkey = ARRAY[a.attnum] AND pg_get_constraintdef(oid) ~ ' = ')) AS allowed,
  f.parent, f.key AS "parentKey"
FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid JOIN pg_type t ON t.oid = a.atttypid
LEFT JOIN LATERAL (
  SELECT p.relname::text AS parent, format('SELECT to_json(%I)::text AS key FROM %s ORDER BY %1$I LIMIT 1', k.attname, p.oid::regclass) AS key
  FROM pg_constraint o JOIN pg_class p ON p.oid = o.confrelid JOIN pg_attribute k ON k.attrelid = p.oid AND k.attnum = o.confkey[1]
  WHERE o.conrelid = c.oid AND o.contype = 'f' AND o.conkey = ARRAY[a.attnum] ORDER BY o.conname LIMIT 1) f ON true
WHERE c.relkind IN ('r', 'p') AND a.attnum > 0 AND NOT a.attisdropped AND c.relnamespace::regnamespace::text !~ '^(pg_|information_schema)'
ORDER BY 1, a.attnum`;

const BY_TYPE: readonly (readonly [type: RegExp, fits: (value: unknown) => boolean, value: unknown])[] = [
  [/\[\]$/, Array.isArray, ['example']],
  [/^(\w*int|integer|numeric|real|double|money)\b/, (value) => typeof value === 'number', 1],
  [/^boolean/, (value) => typeof value === 'boolean', true],
  [/^(date|timestamp)/, (value) => /^\d{4}-/.test(String(value)), DATE],
  [/^time/, () => false, '10:00'],
  [/^uuid/, () => false, UUID],
  [/^json/, (value) => typeof value === 'object', {}],
];
const SET_BY_SERVICE = /^(id|uuid|(created|updated|deleted|modified)(at|on|date)?|.*(token|salt))$/;

export class Tables {
  private readonly query: Query;
  private readonly isMysql: boolean;
  private readonly columns: readonly Column[];
  /** A journey may name only rows that every run begins with, so these are read before the first request. */
  private readonly firstKeys = new Map<string, unknown>();
  readonly accounts: readonly { readonly email?: string; readonly username?: string }[];

  /** If a table of roles is empty, a statement that gives it the usual ones. */
  readonly missingRoles: Statement | undefined;

  /** Without `query`, there are no tables. */
  constructor(query: Query = () => [], isMysql = false) {
    this.isMysql = isMysql;
    this.query = query;
    this.columns = this.rows(isMysql ? MYSQL_COLUMNS : COLUMNS) as never;
    for (const text of new Set(this.columns.flatMap(({ parentKey }) => parentKey ?? [])))
      for (const { key } of this.rows(text)) this.firstKeys.set(text, JSON.parse(String(key)));
    this.missingRoles = this.insertOfRoles();
    const users = this.columns.find(({ name }) => /^(hashed)?password/.test(normal(name)))?.relation;
    this.accounts = (
      users === undefined
        ? []
        : this.rows(`SELECT ${isMysql ? '*' : 'to_json(u)::text AS row'} FROM ${users} u LIMIT 20`)
    )
      .map((each) =>
        isMysql ? JSON.stringify(each, (_, value) => (typeof value === 'bigint' ? 0 : value)) : String(each['row']),
      )
      .sort((one, other) => Number(/:"[^"]*admin/i.test(other)) - Number(/:"[^"]*admin/i.test(one)))
      .slice(0, 2)
      .map((row) => ({
        ...field('email', /"\w*mail\w*":"([^"\\{]+@[^"\\{]+)"/i.exec(row)),
        ...field('username', /"(?:user_?name|login)":"([^"\\{]+)"/i.exec(row)),
      }));
  }

  get isEmpty(): boolean {
    return this.columns.length === 0;
  }

  /** The column that a field of a route's body probably fills. */
  columnFor(path: string, name: string): Column | undefined {
    const isMeant = (column: Column): boolean =>
      normal(column.name) === normal(name) || (column.parent !== null && normal(column.name) === `${normal(name)}id`);
    const all = this.columns.filter(isMeant);
    const [first] = all;
    const isClear = all.every(({ type, allowed }) => type === first!.type && allowed === first!.allowed);
    return this.columnsOf(path).find(isMeant) ?? (isClear ? first : undefined);
  }

  /** Puts the values first that the column can hold. */
  fitting({ type, allowed, parentKey }: Column, values: readonly unknown[]): unknown[] {
    const key = this.firstKeys.get(parentKey ?? '');
    if (key !== undefined) return [key, ...values];
    const labels = [...(allowed ?? '').matchAll(/'([^'{]+)'/g)].map(([, label]) => label!);
    // An account with all rights reaches the most routes.
    const sorted = labels.toSorted((one, other) => Number(/admin/i.test(other)) - Number(/admin/i.test(one)));
    if (labels.length > 0)
      return [...sorted.slice(0, 3).map((each) => (type.endsWith('[]') ? [each] : each)), ...values];
    const [, fits, value] = BY_TYPE.find(([pattern]) => pattern.test(type)) ?? [];
    if (fits !== undefined) return [...values.filter(fits), type === 'date' ? DATE.slice(0, 10) : value, ...values];
    const length = Number(/^character.*\((\d+)\)/.exec(type)?.[1] ?? Infinity);
    return values.map((each) => (typeof each === 'string' ? each.slice(-length) : each));
  }

  /** Bodies with a null for each column that a request must probably fill: with the columns' names, and in camel case. */
  bodiesFor(path: string): Record<string, null>[] {
    const names = this.columnsOf(path)
      .filter(({ name, hasDefault }) => !hasDefault && !SET_BY_SERVICE.test(normal(name)))
      .filter(({ isRequired, type }) => isRequired || !/^timestamp/.test(type))
      .map(({ name }) => (/^(hashed)?password/.test(normal(name)) ? 'password' : name));
    const camel = names.map((name) => name.replace(/_([a-z])/g, (_, letter) => letter.toUpperCase()));
    const lists = names.length === 0 ? [] : camel.join() === names.join() ? [names] : [names, camel];
    return lists.map((list) => Object.fromEntries(list.map((name) => [name, null])));
  }

  private insertOfRoles(): Statement | undefined {
    const [isMysql, all] = [this.isMysql, this.columnsOf('/roles')];
    const isName = ({ name }: Column): boolean => /^(role)?(name|value|title|type|code|slug|)$/.test(normal(name));
    const label = all.find(isName);
    if (label === undefined || this.rows(`SELECT 1 FROM ${label.relation} LIMIT 1`).length > 0) return undefined;
    const columns = all.filter((each) => each === label || (each.isRequired && !each.hasDefault));
    const names =
      label.allowed === null ? ['admin', 'user', ...(isMysql ? [] : ['ADMIN', 'USER'])] : this.fitting(label, []);
    const cell = (column: Column, name: unknown, at: number): string => {
      if (column.type === 'uuid') return isMysql ? 'UUID()' : 'gen_random_uuid()';
      if (isMysql && /^(timestamp|boolean)/.test(column.type)) return column.type === 'boolean' ? 'TRUE' : 'NOW()';
      const [value] = column === label ? [name] : this.fitting(column, [/int/.test(column.type) ? at + 1 : name]);
      return `'${typeof value === 'object' ? '{}' : value}'`;
    };
    const rows = names.map((name, at) => `(${columns.map((column) => cell(column, name, at)).join(', ')})`);
    const mark = isMysql ? '`' : '"';
    const list = columns.map(({ name }) => mark + name.replaceAll(mark, mark + mark) + mark).join(', ');
    const database = String(
      this.rows(`SELECT ${isMysql ? 'DATABASE()' : 'current_database()::text'} AS name`)[0]!['name'],
    );
    return { database, isMysql, text: `INSERT INTO ${label.relation} (${list}) VALUES ${rows.join(', ')}` };
  }

  private columnsOf(path: string): Column[] {
    const resource = resourceOf(path);
    const nameOf = ({ table }: Column): string => singular(table.replace(/^(tbl?|app)_|_?(entity|table)$/i, ''));
    return this.columns.filter((column) => nameOf(column) === resource);
  }

  /** The database may not exist, as when the service has never connected. */
  private rows(text: string): ReturnType<Query> {
    return unlessUserError(() => this.query(text), []);
  }
}

const field = (name: string, found: RegExpExecArray | null): Record<string, string> =>
  found === null ? {} : { [name]: found[1]! };
