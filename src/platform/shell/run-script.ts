import { WORK_MAX } from './kernel/kernel.ts';
import { Device, Outlet } from './kernel/open-file.ts';
import type { Process, Steps } from './kernel/process.ts';
import { freshShell } from './language/parameters.ts';
import { ended, spawn } from './language/processes.ts';
import type { Shell, ShellHost } from './language/shell.ts';

/** The variables of a login as root. */
export const LOGIN_ENVIRONMENT: Readonly<Record<string, string>> = {
  HOME: '/root',
  LANG: 'C.UTF-8',
  LOGNAME: 'root',
  PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
  PWD: '/root',
  SHELL: '/bin/bash',
  USER: 'root',
};

/** A shell of root that has just logged in. Its standard input is empty. */
export function loginShell(host: ShellHost, print: (bytes: string, descriptor: 1 | 2) => void): Shell {
  const shell = freshShell(host);
  for (const [name, text] of Object.entries({ ...LOGIN_ENVIRONMENT, ...host.environment?.() }))
    shell.variables.replace(name, { text, exported: true });
  shell.files = [new Device(), new Outlet((bytes) => print(bytes, 1)), new Outlet((bytes) => print(bytes, 2))];
  const told = new Set<string>();
  shell.notice = (text) => {
    if (!told.has(text) || shell.options.has('interactive')) print(`${text}\n`, 2);
    told.add(text);
  };
  return shell;
}

/** Starts a script in a shell. Nothing of it has run before its kernel settles. */
export function startScript(shell: Shell, text: string): Process {
  shell.kernel.workLeft = WORK_MAX;
  return spawn(shell, shell.name, shell, (each) => each.host.interpreter.script(each, text));
}

/** Starts something in a fresh login on another host, with the input and output of `shell`. */
export function startOnHost(shell: Shell, host: ShellHost, body: (there: Shell) => Steps<void>): Process {
  const there = loginShell(host, () => {});
  there.startedBy(shell);
  return spawn(shell, there.name, there, body);
}

/** As {@link startOnHost}; answers its exit code. */
export function runOnHost(shell: Shell, host: ShellHost, body: (there: Shell) => Steps<void>): Steps<number> {
  return ended(startOnHost(shell, host, body));
}
