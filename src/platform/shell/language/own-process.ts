import { FolderNode, LinkNode, SpecialNode } from '../kernel/file-nodes.ts';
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

/** Processes take turns, so the links and descriptors in /proc/self can be those of the one that names a path there. */
export function showOwnProcess(shell: Shell, path: string): void {
  if (/^\/proc\/\d+(?:\/|$)/.test(path) && shell.tree.find(path) === null && shell.tree.find('/proc/1') === null)
    shell.notice(`firedrill: ${path} is missing here even while that process runs; ask kill -0 or ps`);
  else if (/^\/(?:proc\/(?!self\b)|sys\/)/.test(path) && shell.tree.find(path) === null)
    shell.notice(`firedrill: line ${shell.line}: ${path} is not modelled; a real host may have it`);
  else if (/^\/proc\/(?:meminfo|cpuinfo|sys\/|\d+\/(?:status|io|limits))|^\/sys\/.*cpu\.stat/.test(path))
    shell.notice(`firedrill: line ${shell.line}: ${path} has only what is modelled, or Debian's defaults`);
  if (!/^\/proc\/self(?:\/|$)/.test(path)) return;
  const own = shell.tree.find('/proc/self');
  if (own?.kind !== 'folder') return;
  const nowMs = shell.host.wallMs();
  const program = shell.host.programs.has(nameOf(shell)) ? nameOf(shell) : 'bash';
  own.put('exe', new LinkNode(nowMs, `/usr/bin/${program}`));
  own.put('cwd', new LinkNode(nowMs, shell.directory));
  const descriptors = new FolderNode(nowMs);
  const refuse = (): never => {
    throw notModelled(`opening a descriptor by way of ${path}`);
  };
  for (const [number, file] of shell.files.entries())
    if (file !== undefined) descriptors.put(String(number), new SpecialNode(nowMs, refuse));
  own.put('fd', descriptors);
  if (path.startsWith('/proc/self/fd'))
    shell.notice('firedrill: /proc/self/fd has only the numbers of the descriptors that the script has open, no links');
}
