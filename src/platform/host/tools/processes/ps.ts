import { MS, SECOND } from '../../../../sim/time.ts';
import type { Arguments } from '../../arguments.ts';
import { ascending, clipped } from '../../columns.ts';
import { failed, ok } from '../../command.ts';
import { type Call, gap, lines, rewording, sleep, type Tool, tool } from '../../tool.ts';
import { clockText, ctimeText, two } from '../../wall-time.ts';
import { type HostProcess, memoryOf, processTable, shortName } from './process-table.ts';

interface Column {
  readonly title: string;
  /** Negative: set to the left. */
  readonly width: number;
  readonly value: (each: HostProcess, call: Call) => number | string;
  readonly format: (value: number) => string;
}

const ageUs = (each: HostProcess, { fleet }: Call): number => Math.max(1, fleet.world.nowUs - each.startedUs);
const cpuPercent = (each: HostProcess, call: Call): number => (each.cpuUs * 100) / ageUs(each, call);
const startedMs = (each: HostProcess, call: Call): number => call.nowMs() - ageUs(each, call) / MS;
const whole = (value: number): string => String(Math.floor(value));
const percent = (value: number): string => (value < 100 ? (Math.floor(value * 10) / 10).toFixed(1) : whole(value));
const span = (us: number): string =>
  `${us < 86_400 * SECOND ? '' : `${whole(us / SECOND / 86_400)}-`}${clockText(us / MS)}`;

function column(
  names: string,
  title: string,
  width: number,
  value: Column['value'],
  format = whole,
): [string, Column][] {
  return names.split(' ').map((name) => [name, { title, width, value, format }]);
}

const COLUMNS: ReadonlyMap<string, Column> = new Map([
  ...column('pid', 'PID', 7, ({ pid }) => pid),
  ...column('ppid', 'PPID', 7, ({ parentPid }) => parentPid),
  ...column('user', 'USER', -8, ({ user }) => user),
  ...column('%cpu pcpu', '%CPU', 4, cpuPercent, percent),
  ...column('c', 'C', 2, (each, call) => Math.min(99, cpuPercent(each, call))),
  ...column('%mem pmem', '%MEM', 4, ({ bytes }, { machine }) => (bytes * 100) / memoryOf(machine).total, percent),
  ...column('vsz', 'VSZ', 6, ({ bytes }) => bytes / 1_024),
  ...column('rss', 'RSS', 5, ({ bytes }) => bytes / 1_024),
  ...column('tname tty', 'TTY', -8, () => '?'),
  ...column('ni nice', 'NI', 3, () => 0),
  ...column('pri', 'PRI', 3, () => 19),
  ...column('wchan', 'WCHAN', -6, () => '-'),
  ...column('nlwp thcount', 'NLWP', 4, () => 1),
  ...column('lstart', 'STARTED', 24, startedMs, ctimeText),
  ...column('start', 'STARTED', 8, startedMs, clockText),
  ...column('stat', 'STAT', -4, ({ state }) => state),
  ...column('state s', 'S', -1, ({ state }) => state),
  ...column('start_time', 'START', -5, startedMs, (ms) => clockText(ms).slice(0, 5)),
  ...column(
    'bsdtime',
    'TIME',
    6,
    ({ cpuUs }) => Math.floor(cpuUs / SECOND),
    (s) => `${whole(s / 60)}:${two(s % 60)}`,
  ),
  ...column('time cputime', 'TIME', 8, ({ cpuUs }) => cpuUs, span),
  ...column('etime', 'ELAPSED', 11, ageUs, (us) => span(us).replace(/^00:/, '')),
  ...column('etimes', 'ELAPSED', 7, (each, call) => ageUs(each, call) / SECOND),
  ...column('comm', 'COMMAND', -15, ({ command }) => shortName(command)),
  ...column('args command', 'COMMAND', -27, ({ command }) => command),
  ...column('cmd', 'CMD', -27, ({ command }) => command),
]);

const columnOf = (args: Arguments, name: string): Column =>
  COLUMNS.get(name.replace(/:\d+$/, '')) ?? gap(args, `the column ${name}`);

/** `bsd`: the options that were given without a dash. */
function formatOf(args: Arguments, bsd: string): string {
  if (args.has('-o')) return args.list('-o').join(' ');
  if (bsd.includes('u')) return 'user pid %cpu %mem vsz rss tname stat start_time bsdtime args';
  if (args.has('-f')) return 'user=UID pid ppid c start_time=STIME tname time cmd';
  return bsd === '' ? 'pid tname time comm=CMD' : 'pid tname stat bsdtime args';
}

function selected(call: Call, bsd: string): HostProcess[] {
  const { args } = call;
  if (args.has('-e') || bsd.includes('x')) return processTable(call);
  const own = args.has('-p', '-C', '-u') ? [] : (call.processes?.() ?? []);
  const pids = [
    ...args
      .list('-p')
      .flatMap((list) => list.split(' '))
      .map(Number),
    ...own.map(({ pid }) => pid),
  ];
  return processTable(call).filter(
    ({ pid, user, command }) =>
      pids.includes(pid) ||
      args.list('-u').includes(user) ||
      args.list('-C').map(shortName).includes(shortName(command)),
  );
}

/** A number that is too wide pushes the next cells aside, until padding takes that up again; a text is cut. */
function row(columns: readonly Column[], cells: readonly string[]): string {
  let [text, from] = ['', 0];
  for (const [at, { width }] of columns.entries()) {
    let cell = cells[at] as string;
    if (width < 0 && at < columns.length - 1) cell = width === -8 ? clipped(cell, 8) : cell.slice(0, -width);
    text = (at === 0 ? '' : `${text} `).padEnd(width < 0 ? from : from + width - cell.length) + cell;
    from += Math.abs(width) + 1;
  }
  return text;
}

const list = tool(
  {
    name: 'ps',
    about: 'The processes of this host. %CPU is the mean since each began.',
    options: '-e,-A -f -w -o,--format= -p,--pid= -C= -u,-U,--user= --sort= --no-headers,--no-heading --forest,-H -L,-T',
    operands: '[aux...]',
  },
  function* (call) {
    const { args } = call;
    const bsd = args.operands.join('');
    if (!/^[auxwf]*$/.test(bsd)) gap(args, args.operands.join(' '));
    if (bsd.includes('f') || args.has('-H', '-L') || /nlwp|thcount|wchan/.test(formatOf(args, bsd)))
      call.mayDiffer?.('ps, which draws no tree and takes each process for one thread,');
    const columns = formatOf(args, bsd)
      .split(' ')
      .map((word) => {
        const [name = '', title] = word.split('=');
        return { ...columnOf(args, name), ...(title === undefined ? {} : { title }) };
      });
    if (args.list('-p').some((list) => !/^[1-9]\d*(?: \d+)*$/.test(list)))
      return failed(1, 'error: process ID list syntax error\n');
    yield sleep(20 * MS);
    const found = selected(call, bsd);
    for (const key of args.list('--sort').reverse()) {
      const { value } = columnOf(args, key.replace(/^[-+]/, ''));
      found.sort((left, right) => ascending(value(left, call), value(right, call)) * (key.startsWith('-') ? -1 : 1));
    }
    const rows = found.map((each) =>
      columns.map(({ value, format }) => {
        const cell = value(each, call);
        return typeof cell === 'string' ? cell : format(cell);
      }),
    );
    if (!args.has('--no-headers') && columns.some(({ title }) => title !== ''))
      rows.unshift(columns.map(({ title }) => title));
    return { ...ok(lines(rows.map((cells) => row(columns, cells)))), code: found.length > 0 ? 0 : 1 };
  },
);

/** `ps -aux` is `ps aux`, as with the real one. */
export const ps: Tool = rewording(
  (argv) =>
    argv.flatMap((word) =>
      word
        .replace(/^-(au?x[wf]*)$/, '$1')
        .replace(/^(a?x)o$/, '$1\0-o')
        .split('\0'),
    ),
  list,
);
