import type { Arguments } from '../../arguments.ts';
import { ok } from '../../command.ts';
import { type Call, fail, gap, lines, patternOf, rewording, type Tool, tool } from '../../tool.ts';
import { type HostProcess, processTable, programOf, SIGKILL, shortName } from './process-table.ts';

/** Those that end a process, and 0, which asks whether it is there. */
const SIGNALS = [
  ['0', 0],
  ['INT', 2],
  ['KILL', SIGKILL],
  ['TERM', 15],
] as const;
const MATCHING = '-f,--full -x,--exact -i,--ignore-case -n,--newest -o,--oldest -u,-U,--euid= -P,--parent= -c,--count';

/** Sends what `--signal` names, TERM unless told. */
export function sendSignal(args: Arguments, target: HostProcess, usual = 'TERM'): void {
  const word = (args.text('--signal') ?? usual).toUpperCase().replace(/^SIG/, '');
  const [, signal] =
    SIGNALS.find(([name, number]) => word === name || word === String(number)) ?? gap(args, `signal ${word}`);
  if (signal !== 0) (target.end ?? gap(args, `the end of ${target.command}`))(signal);
}

/** Lets a tool take `-9` and `-KILL`. */
function signalling(command: Tool): Tool {
  return rewording((argv) => argv.map((word) => word.replace(/^-(\d+|[A-Z]{3,}\d?)$/, '--signal=$1')), command);
}

function matching(call: Call): HostProcess[] {
  const { args } = call;
  const [source = ''] = args.operands;
  if (args.operands.length === 0 && !args.has('-u', '-P')) {
    fail(2, `${args.name}: no matching criteria specified\nTry \`${args.name} --help' for more information.`);
  }
  const pattern = patternOf(args, args.has('-x') ? `^(${source})$` : source, args.has('-i'));
  const allows = (option: string, value: string): boolean => !args.has(option) || args.list(option).includes(value);
  const found = processTable(call).filter(
    ({ command, user, parentPid }) =>
      pattern.test(args.has('-f') ? command : shortName(command)) &&
      allows('-u', user) &&
      allows('-P', String(parentPid)),
  );
  if (args.has('-c')) call.print(`${found.length}\n`);
  if (found.length === 0 && source.length > 15 && !args.has('-f')) {
    const hint = `Try \`${args.name} -f' option to match against the complete command line.`;
    fail(
      1,
      `${args.name}: pattern that searches for process name longer than 15 characters will result in zero matches\n${hint}`,
    );
  }
  if (!args.has('-n', '-o')) return found;
  found.sort((left, right) => left.startedUs - right.startedUs);
  return args.has('-n') ? found.slice(-1) : found.slice(0, 1);
}

export const pgrep = tool(
  {
    name: 'pgrep',
    about: 'Numbers of the processes whose name matches.',
    options: `${MATCHING} -l,--list-name -a,--list-full -d,--delimiter=`,
    operands: '[PATTERN]',
  },
  (call) => {
    const { args } = call;
    const named = matching(call).map(({ pid, command }) =>
      args.has('-a', '-l') ? `${pid} ${args.has('-a') ? command : shortName(command)}` : pid,
    );
    if (named.length === 0) return { ...ok(''), code: 1 };
    return ok(args.has('-c') ? '' : `${named.join(args.text('-d') ?? '\n')}\n`);
  },
);

export const pkill = signalling(
  tool(
    {
      name: 'pkill',
      about: 'Ends the processes whose name matches.',
      options: `${MATCHING} --signal=`,
      operands: '[PATTERN]',
    },
    (call) => {
      const found = matching(call);
      for (const each of found) sendSignal(call.args, each);
      return { ...ok(''), code: found.length > 0 ? 0 : 1 };
    },
  ),
);

export const kill = signalling(
  tool(
    { name: 'kill', about: 'Ends processes of this host.', options: '-s,-n,--signal=', operands: 'PID...' },
    (call) => {
      const errors: string[] = [];
      for (const word of call.args.operands) {
        const target = processTable(call).find(({ pid }) => String(pid) === word);
        if (target === undefined) errors.push(`kill: (${word}) - No such process`);
        else sendSignal(call.args, target);
      }
      return { stdout: '', stderr: lines(errors), code: errors.length > 0 ? 1 : 0 };
    },
  ),
);

export const pidof = tool(
  { name: 'pidof', about: 'Numbers of the processes that run a program.', options: '-s -q', operands: '[PROGRAM...]' },
  (call) => {
    const { args } = call;
    const found = processTable(call).filter(({ command }) => args.operands.map(programOf).includes(programOf(command)));
    const pids = found.map(({ pid }) => pid).reverse();
    if (pids.length === 0) return { ...ok(''), code: 1 };
    return ok(args.has('-q') ? '' : `${args.has('-s') ? pids[0] : pids.join(' ')}\n`);
  },
);
