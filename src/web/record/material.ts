/** Everything of a recording that goes into files, and a walk over each single value in it. */

import type { Block } from './blocks.ts';
import { type Data, namesIn, plainName } from './data.ts';
import { body, inJson, isUnderstood, json, type Place, pairs, text, url, type Visit, within } from './formats.ts';
import { isTelling, UNINSPECTED } from './sensitive.ts';
import { fromCopy, inCopy } from './sqlite.ts';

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

const at = (origin: Place['origin'], key = ''): Place => ({ origin, key, encode: (value) => value });

function header(name: string, value: string, visit: Visit): string {
  if (name === 'cookie')
    return pairs(value, at('request'), (each, place) => visit(each, { ...place, key: `${place.key}_cookie` }), ';');
  const [, scheme = '', rest = ''] = /^([A-Za-z]+ (?=\S+$|\{\{))?(.*)$/s.exec(value)!;
  return scheme + text(rest, at('request', name), visit);
}

function tables(given: Data['tables'], visit: Visit): Data['tables'] {
  return new Map(
    [...given].map(([name, table]) => {
      const places = namesIn(table.columns).map((column) => at('row', `${plainName(name)}.${column}`));
      const labelAt = places.findIndex(({ key }) => /[._](name|key|setting)$/i.test(key));
      const cell = (raw: string, index: number, row: readonly string[]): string => {
        const [own, label] = [places[index] ?? at('row'), row[labelAt] ?? ''];
        // In a table of settings, another column says what the value is. Its text is shown, so it must be a plain name.
        const isSetting = /val(ue)?$/i.test(own.key) && /^[a-z_.-]+$/i.test(label) && isTelling(label);
        const place = isSetting ? at('row', `${own.key}>${label}`) : own;
        return raw === '\\N' ? raw : within(raw, fromCopy(raw), inCopy, place, visit);
      };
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
    else if (raw === undefined && /\D/.test(token)) word = token;
    if (raw === undefined && !/^\d+$/.test(token)) return token;
    const key = origin === 'schema' ? '' : columns[column] === undefined ? word : `${table}.${columns[column]}`;
    if (raw === undefined) return key === '' ? token : visit(token, at(origin, key));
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

function block(given: Block, visit: Visit): Block {
  const type = new Map(given.headers).get('content-type') ?? '';
  return {
    ...given,
    title: visit(given.title, at('request')),
    url: url(given.url, at('request'), visit),
    headers: given.headers.map(([name, value]) => [name, header(name, value, visit)]),
    body: typeof given.body === 'string' ? body(given.body, type, at('request'), visit) : given.body,
  };
}

/** The material with each value as the visitor returns it. */
export function mapValues(material: Material, visit: Visit): Material {
  const answerBody = ({ body: value, type = '' }: Answer): string =>
    body(value, type, at('outside answer', isUnderstood(value, type) ? '' : UNINSPECTED), visit);
  const answer = (each: Answer): Answer => ({
    ...each,
    path: url(each.path, at('outside answer'), visit),
    body: answerBody(each),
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
          documents: each.documents.map((document) => json(document, at('row'), visit, `${plainName(each.name)}.`)),
        })),
      },
    })),
    common: tables(material.common, visit),
    answers: new Map([...material.answers].map(([host, answers]) => [host, answers.map(answer)])),
    schema: statements(material.schema, 'schema', visit),
  };
}
