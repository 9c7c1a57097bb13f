import type { Process } from '../kernel/process.ts';
import { SIGTERM, signalNumber } from '../kernel/signals.ts';
import { Failure } from '../language/leave.ts';
import type { Command, Shell } from '../language/shell.ts';
import { formatTime } from '../text/dates.ts';
import { tool } from './tool.ts';

/** Processes of the shells of this host, by pid. What a system runs there is told by the tools of its fleet. */
function processesOf(shell: Shell): Process[] {
  return [...shell.kernel.processes.values()].filter(({ host }) => host === shell.host.name);
}

const startOf = (shell: Shell, { startedUs }: Process): string =>
  formatTime('%H:%M', shell.host.wallMs() - (shell.kernel.nowUs - startedUs) / 1_000);

/** `ps`, `ps aux` and `ps -ef`. */
export const ps: Command = function* (shell, args) {
  const full = args.join('').includes('f');
  const wide = args.join('').includes('u');
  const rows = processesOf(shell).map((process) => {
    const pid = String(process.pid);
    if (wide)
      return `root     ${pid.padStart(7)}  0.0  0.0   7196  3848 ?        S    ${startOf(shell, process)}   0:00 ${process.name}`;
    const parent = String(process.parent?.pid ?? 1);
    if (full)
      return `root     ${pid.padStart(7)} ${parent.padStart(7)}  0 ${startOf(shell, process)} ?        00:00:00 ${process.name}`;
    return `${pid.padStart(7)} ?        00:00:00 ${(process.name.split(' ')[0] as string).replace(/^.*\//, '')}`;
  });
  const title = wide
    ? 'USER         PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND'
    : full
      ? 'UID          PID    PPID  C STIME TTY          TIME CMD'
      : '    PID TTY          TIME CMD';
  yield* shell.print(`${[title, ...rows].join('\n')}\n`);
  return 0;
};

function matching(shell: Shell, pattern: string | undefined, whole: boolean): Process[] {
  if (pattern === undefined)
    throw new Failure("no matching criteria specified\nTry `pgrep --help' for more information.", 2);
  const expression = new RegExp(pattern);
  return processesOf(shell).filter((process) => {
    if (process === shell.process) return false;
    return expression.test(whole ? process.name : (process.name.split(' ')[0] as string));
  });
}

export const pgrep = tool(
  {
    name: 'pgrep',
    usage: '[options] <pattern>',
    letters: 'flac',
    names: { full: 'f', 'list-name': 'l', 'list-full': 'a', count: 'c' },
    wrong: 2,
  },
  function* (shell, options, [pattern]) {
    const found = matching(shell, pattern, options.has('f'));
    if (options.has('c')) yield* shell.print(`${found.length}\n`);
    else for (const { pid, name } of found) yield* shell.print(`${pid}${options.has('l', 'a') ? ` ${name}` : ''}\n`);
    return found.length > 0 ? 0 : 1;
  },
);

export const pkill: Command = (shell, args) => {
  const signal = /^-([A-Z]+|\d+)$/.exec(args[0] ?? '')?.[1];
  const rest = signal === undefined ? args : args.slice(1);
  const found = matching(
    shell,
    rest.findLast((word) => !word.startsWith('-')),
    rest.includes('-f'),
  );
  for (const process of found) shell.kernel.kill(process, signalNumber(signal ?? '') ?? SIGTERM);
  return found.length > 0 ? 0 : 1;
};

/** Size of the disk of a host that no system describes. */
const DISK_KB = 20_971_520;
const USED_KB = 8_388_608;

export const df = tool(
  {
    name: 'df',
    usage: '[OPTION]... [FILE]...',
    letters: 'hkPTm',
    names: { 'human-readable': 'h', portability: 'P' },
  },
  function* (shell, options) {
    yield* shell.print(
      options.has('h')
        ? 'Filesystem      Size  Used Avail Use% Mounted on\n/dev/vda1        20G  8.0G   12G  40% /\n'
        : `Filesystem     1K-blocks    Used Available Use% Mounted on\n/dev/vda1       ${DISK_KB} ${USED_KB}  ${DISK_KB - USED_KB}  40% /\n`,
    );
    return 0;
  },
);
