import { notModelled } from './leave.ts';
import type { Shell } from './shell.ts';

function nameOf({ process }: Shell): string {
  return (process?.name ?? 'bash').replace(/ .*/s, '').replace(/.*\//, '').slice(0, 15);
}

function status(shell: Shell): string {
  const { process, inherited } = shell;
  if (inherited.user !== 'root') throw notModelled(`the number of the user ${inherited.user}`);
  shell.notice('firedrill: /proc/self/status has no lines about memory, signals, capabilities or processors here');
  const fields = {
    Name: nameOf(shell),
    Umask: inherited.umask.toString(8).padStart(4, '0'),
    State: 'R (running)',
    Tgid: process?.pid,
    Ngid: 0,
    Pid: process?.pid,
    PPid: process?.parent?.pid ?? 1,
    TracerPid: 0,
    Uid: '0\t0\t0\t0',
    Gid: '0\t0\t0\t0',
    Threads: 1,
  };
  return Object.entries(fields)
    .map(([name, value]) => `${name}:\t${value}\n`)
    .join('');
}

/** Files whose text depends on who opens them. */
export const OWN_PROCESS: ReadonlyMap<string, (shell: Shell) => string> = new Map([
  ['/proc/self/status', status],
  ['/proc/self/comm', (shell) => `${nameOf(shell)}\n`],
  ['/proc/self/cmdline', ({ process }) => `${process?.name} `.replaceAll(' ', '\0')],
]);
