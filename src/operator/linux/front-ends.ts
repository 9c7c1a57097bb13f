/** Programs that do the work of another one under their own name and options. */
import { type CommandResult, ok } from '../../cluster/host/command.ts';
import { type Call, gap, rewording, type Tool, tool } from '../../cluster/host/tool.ts';
import { apt } from '../../cluster/host/tools/services/reboot.ts';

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

const tracing = (name: string): Tool =>
  frontEnd(name, '-n -I -T -4 -p= -m= -w=', 'HOST', ({ args }) => ['mtr', '-r', '-c', '3', ...args.operands]);

export const FRONT_ENDS: Readonly<Record<string, Tool>> = {
  'apt-get': apt,
  host: frontEnd('host', '', 'NAME', ({ args }) => ['nslookup', ...args.operands]),
  htop: frontEnd('htop', '-p,--pid= -u,--user=', '', (call) => ['top', ...passed(call, { '-p': '-p', '-u': '-u' })]),
  killall,
  route: frontEnd('route', '-n', '[WORD...]', ({ args }) =>
    args.operands.length > 0 ? gap(args, 'a change of routes') : ['ip', 'route'],
  ),
  service: frontEnd('service', '--status-all', '[NAME] [COMMAND]', ({ args }) =>
    args.has('--status-all') ? ['systemctl', 'list-units'] : ['systemctl', ...args.operands.toReversed()],
  ),
  su,
  tracepath: tracing('tracepath'),
  traceroute: tracing('traceroute'),
  wget,
};
