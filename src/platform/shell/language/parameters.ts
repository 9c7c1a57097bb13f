import { headText } from '../syntax/print.ts';
import { notModelled } from './leave.ts';
import { isOn, SET_LETTERS, SET_NAMES, SHOPT_NAMES } from './options.ts';
import { ScriptInput } from './script-input.ts';
import { Shell, type ShellHost } from './shell.ts';
import type { Frame } from './state.ts';
import { elementOf, type Key, keysOf, valuesOf } from './variables.ts';

/** A shell with the variables that bash sets itself. */
export function freshShell(host: ShellHost, parentPid = 1): Shell {
  const shell = new Shell(host);
  const known = {
    BASH: '/bin/bash',
    BASH_VERSION: '5.2.15(1)-release',
    EUID: '0',
    HOSTNAME: host.name,
    HOSTTYPE: 'x86_64',
    IFS: ' \t\n',
    MACHTYPE: 'x86_64-pc-linux-gnu',
    OPTERR: '1',
    PATH: '/usr/local/bin:/usr/local/sbin:/usr/bin:/usr/sbin:/bin:/sbin:.',
    OPTIND: '1',
    OSTYPE: 'linux-gnu',
    PS4: '+ ',
    SHLVL: '1',
    TERM: 'dumb',
    PPID: String(parentPid),
    UID: '0',
  };
  for (const [name, text] of Object.entries(known))
    shell.variables.replace(name, { text, exported: name === 'SHLVL', readonly: name.endsWith('ID') });
  shell.variables.replace('OLDPWD', { exported: true });
  shell.variables.replace('BASH_VERSINFO', { list: ['5', '2', '15', '1', 'release', 'x86_64-pc-linux-gnu'] });
  return shell;
}

/** Value of a parameter: a variable, a positional one or one that the shell computes. */
export function parameter(shell: Shell, name: string): string | undefined {
  const variable = shell.variables.find(name);
  if (variable !== undefined) return variable.text ?? elementOf(variable, 0);
  if (/^\d/.test(name)) return Number(name) === 0 ? shell.name : shell.positional[Number(name) - 1];
  return special(shell, name);
}

function special(shell: Shell, name: string): string | undefined {
  const { kernel, host } = shell;
  switch (name) {
    case '?':
      return String(shell.status);
    case '#':
      return String(shell.positional.length);
    case '$':
      return String(shell.pid);
    case '!':
      return shell.lastJob === 0 ? undefined : String(shell.lastJob);
    case '-':
      return (
        [...SET_LETTERS].map(([letter, option]) => (isOn(shell.options, option) ? letter : '')).join('') +
        (shell.fromArgument ? 'c' : shell.scriptInput instanceof ScriptInput ? 's' : '')
      );
    case '_':
      return shell.lastWord;
    case 'SECONDS':
      return String(Math.floor((kernel.nowUs - shell.startedUs) / 1_000_000));
    case 'LINENO':
      if (shell.numbering.isRough) shell.notice('firedrill: bash may count $LINENO otherwise within this substitution');
      return String(shell.ownLine);
    case 'RANDOM':
      return String(host.draw32() & 32_767);
    case 'SRANDOM':
      return String(host.draw32());
    case 'EPOCHSECONDS':
      return String(Math.floor(host.wallMs() / 1_000));
    case 'EPOCHREALTIME':
      return (host.wallMs() / 1_000).toFixed(6);
    case 'BASHPID':
      return String(shell.process?.pid ?? shell.pid);

    case 'BASH_SUBSHELL':
      return String(shell.depth);
    case 'BASH_COMMAND':
      return shell.command === null ? shell.statement : headText(shell.command);

    case 'SHELLOPTS':
    case 'BASHOPTS':
      return (name === 'BASHOPTS' ? SHOPT_NAMES : SET_NAMES).filter((each) => isOn(shell.options, each)).join(':');
    default:
      return computedList(shell, name)[0];
  }
}

/** With that of the script itself, where it is a file. */
export function framesOf({ frames, fromArgument, name }: Shell): readonly Frame[] {
  return fromArgument ? frames : [...frames, { name: 'main', source: name, line: 0 }];
}

function computedList(shell: Shell, name: string): string[] {
  switch (name) {
    case 'FUNCNAME':
      return shell.calls.length === 0 ? [] : framesOf(shell).map((frame) => frame.name);
    case 'PIPESTATUS':
      return shell.pipeStatus.map(String);
    case 'BASH_SOURCE':
      return framesOf(shell).map(({ source }) => source);
    case 'BASH_LINENO':
      return framesOf(shell).map(({ line }) => String(line));
    case 'GROUPS':
      return ['0'];
    case 'DIRSTACK':
      return [shell.directory, ...shell.directories];
    default:
      return [];
  }
}

/** All values of a list, a map or the positional parameters. */
export function parameterList(shell: Shell, name: string): readonly string[] {
  if (name === '@' || name === '*') return shell.positional;
  const variable = shell.variables.find(name);
  if (variable !== undefined) return valuesOf(variable);
  const computed = computedList(shell, name);
  if (computed.length > 0) return computed;
  const value = special(shell, name);
  return value === undefined ? [] : [value];
}

export function parameterKeys(shell: Shell, name: string): string[] {
  const variable = shell.variables.find(name);
  return variable === undefined ? computedList(shell, name).map((_, index) => String(index)) : keysOf(variable);
}

export function parameterElement(shell: Shell, name: string, key: Key): string | undefined {
  const variable = shell.variables.find(name);
  if (variable !== undefined) return elementOf(variable, key);
  const list = parameterList(shell, name);
  return list[Number(key) < 0 ? list.length + Number(key) : Number(key)];
}

/** Hosts have no tables of time zones. */
export function demandUtc({ variables }: Shell): void {
  const zone = variables.exported().get('TZ') ?? '';
  if (!/^(?:Etc\/)?(?:UTC|GMT|)0?$/.test(zone)) throw notModelled(`the time zone ${zone}`);
}
