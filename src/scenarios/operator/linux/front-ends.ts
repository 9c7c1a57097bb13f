/** Programs that do the work of another one under their own name and options. */
import { type CommandResult, ok } from '../../../platform/host/command.ts';
import { type Call, gap, rewording, type Tool, tool } from '../../../platform/host/tool.ts';
import { apt } from '../../../platform/host/tools/services/reboot.ts';

/** `reword` gives the call that does the same. */
function frontEnd(name: string, options: string, operands: string, reword: (call: Call) => string[]): Tool {
  return tool({ name, about: 'Does its work through another program of this host.', options, operands }, (call) => {
    const argv = reword(call);
    call.mayDiffer?.(`the output of ${name}, which is that of ${argv[0]} here,`);
    return { ...ok(''), exec: { host: call.onHost, argv } };
  });
}

/** Each option that was given, under the name that the other program has for it. */
const passed = ({ args }: Call, names: Readonly<Record<string, string>>): string[] =>
  Object.entries(names).flatMap(([own, other]) =>
    args.all(own).flatMap((value) => (value === '' ? [other] : [other, value])),
  );

const wget = frontEnd(
  'wget',
  `-q,--quiet -O,--output-document= --spider -T,--timeout= -t,--tries= -S,--server-response --no-verbose --header=
    --post-data= --no-check-certificate`,
  'URL',
  (call) => {
    const { args } = call;
    const [url = ''] = args.operands;
    const name = /\/\/[^/]+.*\/([^/?]+)/.exec(url)?.[1] ?? 'index.html';
    const file = args.has('--spider') ? '/dev/null' : (args.text('-O') ?? name);
    const options = passed(call, { '-T': '-m', '--header': '-H', '--post-data': '-d', '--no-check-certificate': '-k' });
    return ['curl', args.has('-q') ? '-sfLg' : '-sSfLg', '-o', file, ...options, url];
  },
);

const killall = rewording(
  (argv) => argv.map((word) => word.replace(/^-(\d+|[A-Z]{3,}\d?)$/, '--signal=$1')),
  frontEnd('killall', '-s,--signal= -q,--quiet -u,--user=', 'NAME...', (call) => [
    'pkill',
    '-x',
    ...passed(call, { '-s': '--signal', '-u': '-u' }),
    call.args.operands.map((name) => name.slice(0, 15)).join('|'),
  ]),
);

/** Without a command, the lines that follow still run as the user who has logged in. */
const su = tool(
  {
    name: 'su',
    about: 'Runs a command as another user.',
    options: '-c,--command= -l,--login -s,--shell=',
    operands: '[-] [USER]',
  },
  ({ args, onHost, mayDiffer }): CommandResult => {
    const user = args.operands.find((word) => word !== '-') ?? 'root';
    const command = args.text('-c');
    if (command === undefined && user !== 'root') mayDiffer?.(`what follows su ${user}, which goes on as root here,`);
    return { ...ok(''), exec: { host: onHost, argv: ['sudo', '-u', user, 'bash', '-c', command ?? ':'] } };
  },
);

/** Nobody types into an editor, so its file stays as it is. */
const editor = (name: string): Tool =>
  tool({ name, about: 'Changes nothing.', operands: '[FILE...]' }, ({ mayDiffer }) => {
    mayDiffer?.(`${name}, into which nobody types here,`);
    return ok('');
  });

/** A program whose operands are a command. Null from `reword` means that this use is not modelled. */
const running = (name: string, reword: (words: readonly string[]) => string[] | null): Tool =>
  tool({ name, about: 'Runs a command.', operands: 'WORD...', stops: true }, ({ args, onHost }) => {
    const argv = reword(args.operands) ?? gap(args, args.operands[0] ?? '');
    return { ...ok(''), exec: { host: onHost, argv: argv.length > 0 ? argv : ['sh'] } };
  });

const tracing = (name: string): Tool =>
  frontEnd(name, '-n -I -T -4 -p= -m= -w=', 'HOST', ({ args }) => ['mtr', '-r', '-c', '3', ...args.operands]);

const CONNECTION = { '-h': '-h', '-p': '-p', '-U': '-U' } as const;

/** PostgreSQL's own programs for single statements. */
function statement(name: string, options: string, sql: (call: Call) => string): [string, Tool] {
  const all = `-h,--host= -p,--port= -U,--username= -d,--dbname= -t,--table= -v,--verbose ${options}`;
  const run = frontEnd(name, all, '[DBNAME]', (call) => {
    const { args } = call;
    const database = sql(call).includes('DATABASE "') ? 'postgres' : (args.text('-d') ?? args.operands[0]);
    return [
      'psql',
      '-q',
      ...passed(call, CONNECTION),
      ...(database === undefined ? [] : ['-d', database]),
      '-c',
      sql(call),
    ];
  });
  return [name, run];
}

const quotedName = ({ args }: Call): string => `"${args.operands[0]?.replaceAll('"', '""')}"`;

/** For a system that has psql. */
export const PSQL_FRONT_ENDS: readonly [string, Tool][] = [
  statement('createdb', '', (call) => `CREATE DATABASE ${quotedName(call)}`),
  statement(
    'dropdb',
    '--if-exists',
    (call) => `DROP DATABASE ${call.args.has('--if-exists') ? 'IF EXISTS ' : ''}${quotedName(call)}`,
  ),
  statement('vacuumdb', '-z,--analyze -f,--full', ({ args }) =>
    ['VACUUM', args.has('-f') ? 'FULL' : '', args.has('-z') ? 'ANALYZE' : '', args.all('-t').join()].join(' '),
  ),
];

/** For a system whose pg_dump writes a plain script in every format. */
export const pgRestore = frontEnd(
  'pg_restore',
  '-h,--host= -p,--port= -U,--username= -d,--dbname= -l,--list -v,--verbose -j,--jobs= -F,--format= -O,--no-owner -x,--no-privileges,--no-acl',
  '[FILE]',
  (call) => {
    const [file = '-'] = call.args.operands;
    if (call.args.has('-l')) return ['sed', '-n', 's/^CREATE \\(TABLE [^ (]*\\).*/\\1/p', file];
    return ['psql', '-q', ...passed(call, { ...CONNECTION, '-d': '-d' }), '-f', file];
  },
);

export const FRONT_ENDS: Readonly<Record<string, Tool>> = {
  'apt-get': apt,
  // A debugging pod sees its node's files under /host, and here it runs on the node itself.
  chroot: running('chroot', ([root, ...command]) => (root === '/host' ? command : null)),
  host: frontEnd('host', '', 'NAME', ({ args }) => ['nslookup', ...args.operands]),
  htop: frontEnd('htop', '-p,--pid= -u,--user=', '', (call) => ['top', ...passed(call, { '-p': '-p', '-u': '-u' })]),
  killall,
  nano: editor('nano'),
  route: frontEnd('route', '-n', '[WORD...]', ({ args }) =>
    args.operands.length > 0 ? gap(args, 'a change of routes') : ['ip', 'route'],
  ),
  service: frontEnd('service', '--status-all', '[NAME] [COMMAND]', ({ args }) =>
    args.has('--status-all') ? ['systemctl', 'list-units'] : ['systemctl', ...args.operands.toReversed()],
  ),
  su,
  time: running('time', (command) => ['bash', '-c', 'time "$@"', 'time', ...command]),
  tracepath: tracing('tracepath'),
  traceroute: tracing('traceroute'),
  vi: editor('vi'),
  vim: editor('vim'),
  wget,
};
