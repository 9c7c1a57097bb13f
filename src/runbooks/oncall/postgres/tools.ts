/** psql and pg_isready. They are clients of the real server, and print what psql 15 prints into a pipe. */
import { Arguments } from '../../../platform/host/arguments.ts';
import { type CommandResult, failed, ok, readingInput } from '../../../platform/host/command.ts';
import { Ending } from '../../../platform/host/misuse.ts';
import { type Call, FOREVER_US, type Steps, tool } from '../../../platform/host/tool.ts';
import { SECOND } from '../../../sim/time.ts';
import type { Fleet } from '../fleet.ts';
import { PostgresClient } from './client.ts';
import { addressIn, CONNECTION_OPTIONS, connect } from './connect.ts';
import { pgDump } from './pg-dump.ts';
import { Session } from './session.ts';

const PSQL = {
  name: 'psql',
  about: 'Runs SQL on the real PostgreSQL. Any password is accepted.',
  options: `${CONNECTION_OPTIONS} -c,--command= -f,--file= -l,--list -v,--set,--variable= -V,--version -X,--no-psqlrc
    -1,--single-transaction -a,--echo-all -e,--echo-queries -n,--no-readline -o,--output= -q,--quiet -A,--no-align --csv
    -F,--field-separator= -P,--pset= -t,--tuples-only -x,--expanded -w,--no-password -W,--password`,
  operands: '[DBNAME] [USERNAME]',
} as const;

function configure(session: Session, { args }: Call<Fleet>): void {
  const split = (text: string): [string, string | undefined] => [text.split('=')[0]!, /=(.*)/s.exec(text)?.[1]];
  Object.assign(session.layout, {
    format: args.has('--csv') ? 'csv' : args.has('-A') ? 'unaligned' : 'aligned',
    isExpanded: args.has('-x'),
    tuplesOnly: args.has('-t'),
    separator: args.text('-F') ?? '|',
  });
  for (const [name, value] of args.all('-P').map(split)) session.set(name, value);
  for (const [name, value = ''] of args.all('-v').map(split)) session.variables.set(name, value);
}

/** The exit code is that of the last `-c`. A script ends with 0 whatever fails in it, unless ON_ERROR_STOP is set. */
function* work(session: Session, { args, stdin, readFile }: Call<Fleet>): Steps<number> {
  if (args.has('-l')) return Number(!(yield* session.list('l', undefined)));
  if (!args.has('-c', '-f')) return (yield* session.script(stdin)) ? 0 : 3;
  const [commands, files] = [args.all('-c'), args.all('-f')];
  let code = 0;
  if (args.has('-1')) yield* session.client.query('BEGIN', FOREVER_US);
  for (const option of args.inOrder().filter((each) => each === '-c' || each === '-f')) {
    const word = (option === '-c' ? commands : files).shift()!;
    const [, name, rest = ''] = /^\\(\S*)\s*(.*)$/s.exec(word) ?? [];
    const text = option === '-c' ? '' : word === '-' ? stdin : readFile(word);
    if (text === null) session.errors += `psql: error: ${word}: No such file or directory\n`;
    if (option === '-f')
      code = text === null ? 1 : (yield* session.script(text, word === '-' ? '<stdin>' : word)) ? 0 : 3;
    else if (name === undefined) code = Number(!(yield* session.send(word, stdin)));
    else code = Number(!(yield* session.command({ kind: 'command', name, rest, sql: '', line: 0 })));
    if (session.client.isLost || (code !== 0 && session.stopsOnError)) return code;
  }
  if (args.has('-1')) yield* session.send('COMMIT', '', () => {});
  return code;
}

function* runPsql(call: Call<Fleet>): Steps<CommandResult> {
  const { args } = call;
  if (args.has('-V')) return ok('psql (PostgreSQL) 15\n');
  const address = addressIn(call, 'psql');
  const client = yield* connect(call, address);
  if (!(client instanceof PostgresClient)) return failed(2, `psql: error: ${client.text}\n`);
  const file = args.text('-o');
  const written: string[] = [];
  const session = new Session(call, address, client, file === undefined ? call.print : (text) => written.push(text));
  try {
    configure(session, call);
    const code = yield* work(session, call);
    if (file !== undefined) call.writeFile(file, written.join(''));
    const result = failed(session.client.isLost ? 2 : code, session.errors);
    // The step fails even where psql ends with 0, because a reader of the runbook would stop at this error.
    return session.isMisspelled ? { ...result, complaint: 'unknown-option' } : result;
  } finally {
    session.client.close();
  }
}

function readsInput(argv: readonly string[]): boolean {
  try {
    const args = new Arguments(PSQL, argv);
    const copies = args.all('-c').some((sql) => /\bfrom\s+stdin\b/i.test(sql));
    return !args.has('-c', '-f', '-l', '-V') || args.all('-f').includes('-') || copies;
  } catch (error) {
    if (error instanceof Ending) return false;
    throw error;
  }
}

const pgIsReady = tool<Fleet>(
  {
    name: 'pg_isready',
    about: 'Asks the real PostgreSQL whether it accepts connections.',
    options: `${CONNECTION_OPTIONS} -t,--timeout= -q,--quiet`,
  },
  function* (call) {
    const { args } = call;
    const address = { ...addressIn(call, 'pg_isready'), user: 'postgres', database: 'postgres' };
    const client = yield* connect(call, { ...address, timeoutUs: (args.number('-t') ?? 3) * SECOND || FOREVER_US });
    if (client instanceof PostgresClient) client.close();
    // Any answer but "cannot connect now" shows a server that takes connections, even "too many clients".
    const code =
      client instanceof PostgresClient ? 0 : client.sqlState === '' ? 2 : Number(client.sqlState === '57P03');
    const words = ['accepting connections', 'rejecting connections', 'no response'][code];
    return { stdout: args.has('-q') ? '' : `${address.host}:${address.port} - ${words}\n`, stderr: '', code };
  },
);

export const POSTGRES_TOOLS = [
  ['psql', readingInput(tool<Fleet>(PSQL, runPsql), readsInput)],
  ['pg_dump', pgDump],
  ['pg_isready', pgIsReady],
] as const;
