import { type CommandResult, readingInput } from '../../../../platform/host/command.ts';
import { type Call, fail, gap, tool } from '../../../../platform/host/tool.ts';
import { Failure, unmodelled } from '../../runtime/failure.ts';
import { attempt, type Task } from '../../runtime/tasks.ts';
import type { Connection } from '../client.ts';
import { done } from '../tables/store.ts';
import { CONNECTION_OPTIONS, inSession } from './connect.ts';
import { type Layout, printed } from './print.ts';
import { type Piece, piecesOf, sqlOf } from './script.ts';

const SPEC = {
  name: 'psql',
  about: 'runs SQL in a session of its own',
  options: `${CONNECTION_OPTIONS} -c,--command= -f,--file= -t,--tuples-only -A,--no-align -F,--field-separator=
    -P,--pset= -q,--quiet -X,--no-psqlrc -v,--set,--variable= -1,--single-transaction -l,--list -x,--expanded`,
  operands: '[DBNAME] [USERNAME]',
} as const;

const LIST_TABLES = `SELECT schemaname AS "Schema", tablename AS "Name", 'table' AS "Type", tableowner AS "Owner"
  FROM pg_tables WHERE tablename LIKE $1 ORDER BY 2`;

export const psql = readingInput(
  tool(SPEC, (call) => {
    const { args } = call;
    const variable = args.all('-v').find((each) => !each.startsWith('ON_ERROR_STOP='));
    if (variable !== undefined) gap(args, `the variable ${variable}`);
    for (const setting of args.all('-P')) if (!setting.startsWith('null=')) gap(args, `-P ${setting}`);
    if (args.has('-c') && args.has('-f')) gap(args, '-c together with -f');
    const pieces = args.has('-c')
      ? args.all('-c').map((text) => ({ text }))
      : piecesOf(args.has('-l') ? '\\l' : scriptOf(call));
    return inSession(call, 2, (connection) => runAll(pieces, connection, call));
  }),
  (argv) => argv.includes('-') || !argv.some((word) => /^(-[tAqXw1]*[cfl]|--command|--file|--help)/.test(word)),
);

function scriptOf({ args, stdin, readFile }: Call): string {
  const textOf = (path: string): string =>
    path === '-' ? stdin : (readFile(path) ?? fail(1, `psql: error: ${path}: No such file or directory`));
  return args.has('-f') ? args.all('-f').map(textOf).join('\n') : stdin;
}

/** A script goes on after an error and ends with 0, unless ON_ERROR_STOP is set; of `-c` the last one counts. */
function* runAll(pieces: readonly Piece[], connection: Connection, { args, print }: Call): Task<CommandResult> {
  const separator = args.has('-A') ? (args.text('-F') ?? '|') : null;
  const layout = {
    tuplesOnly: args.has('-t'),
    separator,
    isExpanded: args.has('-x'),
    isQuiet: args.has('-q'),
    nullText: args.text('-P')?.slice('null='.length) ?? '',
  };
  const stops = /=(1|on|true)$/i.test(args.text('-v') ?? '');
  let [stderr, code] = ['', 0];
  if (args.has('-1')) yield* connection.query('BEGIN');
  for (const piece of pieces) {
    const outcome = yield* attempt(run(piece, connection, layout));
    code = 0;
    if (!(outcome instanceof Failure)) {
      print(outcome);
      continue;
    }
    // The views of the model have only some of their columns.
    if (outcome.code === '42703' && /\b(?:from|join)\s+(?:pg_|information_schema)/i.test(piece.text))
      unmodelled(outcome.message.replace(/^ERROR: +(.*) does not exist/, 'the $1'));
    stderr += `${outcome.message}\n`;
    if (outcome.code === NOTICE) continue;
    if (connection.isClosed) return { stdout: '', stderr: `${stderr}connection to server was lost\n`, code: 2 };
    code = Number(args.has('-c'));
    if (stops) return { stdout: '', stderr, code: code || 3 };
  }
  if (args.has('-1')) yield* connection.query('COMMIT');
  return { stdout: '', stderr, code };
}

/** Goes to stderr, and is no error. */
const NOTICE = '00000';

function* run({ text, rows }: Piece, connection: Connection, layout: Layout): Task<string> {
  if (rows !== undefined) {
    if (rows.length > 0) yield* connection.query(...sqlOf({ text, rows }));
    return printed(done('COPY', rows.length), layout);
  }
  if (!text.startsWith('\\')) {
    const result = yield* connection.query(text);
    return [...(result.earlier ?? []), result].map((each) => printed(each, layout)).join('');
  }
  const [command = '', pattern] = text.trim().split(/\s+/);
  if (command === '\\q') return '';
  if (command === '\\l')
    return printed(yield* connection.query('SELECT datname AS "Name" FROM pg_database'), layout, 'List of databases');
  if (command !== '\\dt') unmodelled(command);
  const result = yield* connection.query(LIST_TABLES, [(pattern ?? '*').replace(/^public\./, '').replaceAll('*', '%')]);
  if (result.count > 0) return printed(result, layout, 'List of relations');
  throw new Failure(NOTICE, `Did not find any ${pattern === undefined ? 'relations' : `relation named "${pattern}"`}.`);
}
