import type { Arguments } from '../../../../platform/host/arguments.ts';
import { ok } from '../../../../platform/host/command.ts';
import { lines, tool } from '../../../../platform/host/tool.ts';
import { Failure } from '../../runtime/failure.ts';
import type { Service } from '../../runtime/service.ts';
import { NEVER, type Task } from '../../runtime/tasks.ts';
import { isLike } from '../../sql/operators.ts';
import type { Column, Result, Row } from '../../sql/relation.ts';
import { textOf } from '../../sql/values.ts';
import type { Connection } from '../client.ts';
import { SCHEMA } from '../protocol.ts';
import { CONNECTION_OPTIONS, inSession } from './connect.ts';
import { copyLine } from './script.ts';

export const pgDump = tool(
  {
    name: 'pg_dump',
    about: 'writes tables as a script that psql restores',
    options: `${CONNECTION_OPTIONS} -t,--table= -f,--file= -a,--data-only -s,--schema-only -c,--clean --if-exists
      --inserts,--column-inserts -O,--no-owner -x,--no-privileges,--no-acl -v,--verbose -F,--format= -Z,--compress=`,
    operands: '[DBNAME]',
  },
  function* (call) {
    if (call.args.has('-F', '-Z')) call.mayDiffer?.('the format of pg_dump, which always writes a plain script here,');
    const body = yield* inSession(call, 1, (connection, service) => dump(connection, service, call.args));
    const text = lines([
      '--\n-- PostgreSQL database dump\n--\n',
      ...body,
      '--\n-- PostgreSQL database dump complete\n--\n',
    ]);
    const file = call.args.text('-f');
    if (file === undefined) return ok(text);
    call.writeFile(file, text);
    return ok('');
  },
);

const quoted = (name: string): string => (/^[a-z_][a-z\d_]*$/.test(name) ? name : `"${name}"`);

function* dump(connection: Connection, service: Service, args: Arguments): Task<string[]> {
  const schema = () => service.call(connection.server, SCHEMA, null, NEVER);
  const patterns = args.has('-t') ? args.all('-t').map((each) => each.replace(/^public\./, '')) : ['*'];
  const tables = (yield* schema()).tables.filter(({ name }) => patterns.some((each) => isLike(name, each, '*', '?')));
  if (tables.length === 0 && args.has('-t')) throw new Failure('42P01', 'no matching tables were found');
  if (tables.length === 0) return [];
  const names = tables.map(({ name }) => `public.${quoted(name)}`);
  // Once the locks are held nothing waits, so all tables are read at one instant.
  const reads = names.map((name) => `SELECT * FROM ${name};`).join('');
  const last = yield* connection.query(`LOCK TABLE ${names.join()} IN ACCESS SHARE MODE; ${reads}`);
  const [, ...results] = [...(last.earlier ?? []), last];
  const { sequences } = yield* schema();
  return tables.flatMap(({ statements, columns }, at) => {
    const name = names[at] as string;
    const counters = columns.flatMap(({ sequence }) => {
      const value = sequences.get(sequence ?? '');
      return value === undefined ? [] : [`SELECT pg_catalog.setval('public.${sequence}', ${value});`];
    });
    return [
      ...(args.has('-c') ? [`DROP TABLE ${args.has('--if-exists') ? 'IF EXISTS ' : ''}${name};`] : []),
      ...(args.has('-a') ? [] : statements.map((text) => `${text.replace(/ IF NOT EXISTS/i, '')};\n`)),
      ...(args.has('-s') ? [] : [...data(name, results[at] as Result, args.has('--inserts')), '', ...counters]),
    ];
  });
}

function data(table: string, { columns, rows }: Result, asInserts: boolean): string[] {
  const target = `${table} (${columns.map(({ name }) => quoted(name)).join(', ')})`;
  if (asInserts) return rows.map((row) => `INSERT INTO ${target} VALUES (${literals(row, columns)});`);
  return [`COPY ${target} FROM stdin;`, ...rows.map((row) => copyLine(row, columns)), '\\.'];
}

function literals(row: Row, columns: readonly Column[]): string {
  return columns
    .map(({ type }, at) => (row[at] === null ? 'NULL' : `'${textOf(row[at] ?? null, type).replaceAll("'", "''")}'`))
    .join(', ');
}
