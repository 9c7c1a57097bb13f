/** Everything of a recording that goes into files, and a walk over each single value in it. */
import type { Block } from './blocks.ts';
import { type Data, namesIn, plainName } from './data.ts';

export interface Answer {
  readonly method: string;
  readonly path: string;
  readonly status: number;
  readonly type: string | undefined;
  readonly body: string;
}

export interface JourneyMaterial {
  readonly name: string;
  readonly blocks: readonly Block[];
  readonly data: Data;
}

export interface Material {
  readonly env: Readonly<Record<string, string>>;
  readonly args: readonly string[];
  readonly schema: string;
  /** The rows that all journeys start with. */
  readonly common: Data['tables'];
  /** By host. */
  readonly answers: ReadonlyMap<string, readonly Answer[]>;
  readonly journeys: readonly JourneyMaterial[];
}

export interface Place {
  readonly origin: 'environment' | 'request' | 'row' | 'outside answer' | 'schema';
  /** The name of the variable, header or field. A column has its table before it, as in `users.email`. */
  readonly key: string;
  /** How a text is written in this place, such as with the escapes of JSON. */
  encode(text: string): string;
}

export type Visit = (value: string, place: Place) => string;

/** What a journey fills in. It is the same in every encoding. */
export const VARIABLE = /(\{\{[^{}]+\}\})/;

const around = (encode: Place['encode']) => (text: string) =>
  text
    .split(VARIABLE)
    .map((part, at) => (at % 2 === 1 ? part : encode(part)))
    .join('');

/** Visits a value that is written in an encoding. It stays byte for byte as it is unless the visitor changes it. */
function within(raw: string, value: string, encode: Place['encode'], place: Place, visit: Visit): string {
  const changed = text(value, { ...place, encode: (each) => place.encode(encode(each)) }, visit);
  return changed === value ? raw : around(encode)(changed);
}

const inJson = (value: string): string => JSON.stringify(value).slice(1, -1);
const JSON_STRING = /"((?:[^"\\]|\\.)*)"(\s*:)?/g;

function fromJson(raw: string): string {
  try {
    return JSON.parse(`"${raw}"`);
  } catch {
    return raw;
  }
}

function text(value: string, place: Place, visit: Visit): string {
  if (!/^\s*(\{\s*"|\[\s*["{[])/.test(value)) return visit(value, place);
  let key = place.key;
  // All that a column such as `credentials` holds is as secret as the column.
  const outer = place.origin === 'row' || place.origin === 'environment' ? `${place.key}>` : '';
  return value.replace(JSON_STRING, (whole, raw: string, colon?: string) => {
    if (colon !== undefined) key = outer + raw;
    return colon === undefined ? `"${within(raw, fromJson(raw), inJson, { ...place, key }, visit)}"` : whole;
  });
}

const fromUrl = (raw: string): string => new URLSearchParams(`a=${raw.replaceAll('&', '%26')}`).get('a')!;
const inUrl = (value: string): string => encodeURIComponent(value.toWellFormed());

function pairs(value: string, place: Place, visit: Visit): string {
  return value.replace(
    /(\{\{[^{}]+\}\})|([^=&;\s{]+)=((?:\{\{[^{}]+\}\}|[^&;])*)/g,
    (whole, variable, key: string, raw: string) =>
      variable ? whole : `${key}=${within(raw, fromUrl(raw), inUrl, { ...place, key: fromUrl(key) }, visit)}`,
  );
}

function url(value: string, place: Place, visit: Visit): string {
  const [, path = '', query = ''] = /^((?:\{\{[^{}]+\}\}|[^?])*)(.*)$/s.exec(value)!;
  let previous = '';
  const visited = path.replace(/(?:\{\{[^{}]+\}\}|[^/])+/g, (raw) => {
    // The word before a long segment says what it is, as in /tokens/VALUE.
    const key = raw.length >= 16 ? previous : '';
    previous = raw;
    return within(raw, fromUrl(raw.replaceAll('+', '%2B')), inUrl, { ...place, key }, visit);
  });
  return visited + query.slice(0, 1) + pairs(query.slice(1), place, visit);
}

function body(value: string, type: string, place: Place, visit: Visit): string {
  if (/urlencoded/.test(type)) return pairs(value, place, visit);
  if (!/^multipart/.test(type)) return text(value, place, visit);
  return value.replace(
    /(\bname="([^"]*)".*\n(?:.+\n)*\n)([\s\S]*?)(?=\n--)/g,
    (_, head, key, content) => head + text(content, { ...place, key }, visit),
  );
}

const at = (origin: Place['origin'], key = ''): Place => ({ origin, key, encode: (value) => value });

function header(name: string, value: string, visit: Visit): string {
  if (name === 'cookie')
    return pairs(value, at('request'), (each, place) => visit(each, { ...place, key: `${place.key}_cookie` }));
  const [, scheme = '', rest = ''] = /^([A-Za-z]+ (?=\S+$|\{\{))?(.*)$/s.exec(value)!;
  return scheme + visit(rest, at('request', name));
}

const COPY_ESCAPES = { '\\': '\\\\', '\n': '\\n', '\r': '\\r', '\t': '\\t' } as Record<string, string>;
const inCopy = (value: string): string => value.replace(/[\\\n\r\t]/g, (letter) => COPY_ESCAPES[letter]!);
const fromCopy = (raw: string): string => raw.replace(/\\[\\nrt]/g, (pair) => JSON.parse(`"${pair}"`));

function tables(given: Data['tables'], visit: Visit): Data['tables'] {
  return new Map(
    [...given].map(([name, table]) => {
      const places = namesIn(table.columns).map((column) => at('row', `${plainName(name)}.${column}`));
      const cell = (raw: string, index: number): string =>
        raw === '\\N' ? raw : within(raw, fromCopy(raw), inCopy, places[index] ?? at('row'), visit);
      return [name, { ...table, rows: table.rows.map((row) => row.split('\t').map(cell).join('\t')) }];
    }),
  );
}

/** The literals of SQL. One in an INSERT has the name of its column, and any other that of the word before it. */
function statements(sql: string, origin: Place['origin'], visit: Visit): string {
  let [table, columns, column, depth, word] = ['', [] as string[], 0, 0, ''];
  const tokens = /insert\s+into\s+([\w."]+)\s*(\([^)]*\))|--.*|'((?:[^']|'')*)'|\w+|[(),;]/gi;
  return sql.replace(tokens, (token, name?: string, list?: string, raw?: string) => {
    if (name !== undefined) [table, columns] = [plainName(name), list!.match(/\w+/g) ?? []];
    else if (token === ';') [columns, depth] = [[], 0];
    else if (token === '(') column = depth++ === 0 ? 0 : column;
    else if (token === ')') depth--;
    else if (token === ',') column += Number(depth === 1);
    else if (raw === undefined) word = token;
    if (raw === undefined) return token;
    const key = origin === 'schema' ? '' : columns[column] === undefined ? word : `${table}.${columns[column]}`;
    return `'${within(raw, raw.replaceAll("''", "'"), (each) => each.replaceAll("'", "''"), at(origin, key), visit)}'`;
  });
}

function redis([command = '', key = '', ...rest]: readonly string[], visit: Visit): string[] {
  if (command === 'SELECT') return [command, key];
  const stem = key.replace(/:[^:]*$/, '');
  const quoted = (name: string): Place => ({ ...at('row', name), encode: inJson });
  const name = key.includes(':')
    ? `${visit(stem, quoted(''))}:${visit(key.slice(stem.length + 1), quoted(stem))}`
    : visit(key, quoted(''));
  if (command === 'PEXPIRE') return [command, name, ...rest];
  const keyAt = (index: number): string =>
    command !== 'HSET' ? stem : index % 2 === 1 ? `${stem}.${rest[index - 1]}` : '';
  return [command, name, ...rest.map((word, index) => text(word, quoted(keyAt(index)), visit))];
}

/** A document in Extended JSON. The texts of ids, dates and numbers stay as they are. */
function document(json: string, collection: string, visit: Visit): string {
  const path: string[] = [];
  let depth = 0;
  return json.replace(new RegExp(`${JSON_STRING.source}|[{}]`, 'g'), (whole, raw?: string, colon?: string) => {
    if (raw === undefined) depth += whole === '{' ? 1 : -1;
    else if (colon !== undefined) path[depth - 1] = raw;
    const fields = path.slice(0, depth);
    if (raw === undefined || colon !== undefined || fields.some((name) => name.startsWith('$'))) return whole;
    return `"${within(raw, fromJson(raw), inJson, at('row', `${plainName(collection)}.${fields.join('>')}`), visit)}"`;
  });
}

function block(given: Block, visit: Visit): Block {
  const type = new Map(given.headers).get('content-type') ?? '';
  return {
    ...given,
    url: url(given.url, at('request'), visit),
    headers: given.headers.map(([name, value]) => [name, header(name, value, visit)]),
    body: typeof given.body === 'string' ? body(given.body, type, at('request'), visit) : given.body,
  };
}

/** The material with each value as the visitor returns it. */
export function mapValues(material: Material, visit: Visit): Material {
  const answer = (each: Answer): Answer => ({
    ...each,
    path: url(each.path, at('outside answer'), visit),
    body: body(each.body, each.type ?? '', at('outside answer'), visit),
  });
  return {
    env: Object.fromEntries(
      Object.entries(material.env).map(([name, value]) => [name, text(value, at('environment', name), visit)]),
    ),
    args: material.args.map((word, index) => {
      const [, flag = '', value = ''] = /^(-[\w-]+=)?(.*)$/s.exec(word)!;
      return (
        flag +
        visit(value, at('environment', flag.slice(0, -1) || (/^-/.test(word) ? '' : (material.args[index - 1] ?? ''))))
      );
    }),
    journeys: material.journeys.map(({ name, blocks, data }) => ({
      name,
      blocks: blocks.map((each) => block(each, visit)),
      data: {
        ...data,
        tables: tables(data.tables, visit),
        afterwards: statements(data.afterwards, 'row', visit),
        redis: data.redis.map((words) => redis(words, visit)),
        mongodb: data.mongodb.map((each) => ({
          ...each,
          documents: each.documents.map((json) => document(json, each.name, visit)),
        })),
      },
    })),
    common: tables(material.common, visit),
    answers: new Map([...material.answers].map(([host, answers]) => [host, answers.map(answer)])),
    schema: statements(material.schema, 'schema', visit),
  };
}
