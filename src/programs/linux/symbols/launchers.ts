/** Recognises the executables that run other people's code. A name proves nothing, because a user's server may be called `node`. */
import type { Elf } from './elf.ts';

/** An interpreter runs scripts or byte code. The entrypoints of images start a server through a wrapper. */
export type Launcher = 'java' | 'interpreter' | 'wrapper';

/** The functions that the `main` of Java, Node, Python, Ruby, Perl, PHP, Erlang and Bash calls or exports. */
const BY_SYMBOL: Readonly<Record<string, Launcher>> = {
  JLI_Launch: 'java',
  _ZN4node5StartEiPPc: 'interpreter',
  Py_BytesMain: 'interpreter',
  _Py_UnixMain: 'interpreter',
  Py_Main: 'interpreter',
  ruby_run_node: 'interpreter',
  perl_run: 'interpreter',
  php_cli_get_shell_callbacks: 'interpreter',
  erl_start: 'interpreter',
  shell_execve: 'interpreter',
};

/** These export nothing: dash, BusyBox, dotnet, tini, dumb-init, and gosu and su-exec. All texts of a row must be there. */
const BY_TEXTS: readonly (readonly [Launcher, ...string[]])[] = [
  ['interpreter', 'Bad substitution', 'Illegal option -%c'],
  ['interpreter', 'BusyBox v', 'applet not found'],
  ['interpreter', 'hostfxr_main_startupinfo'],
  ['wrapper', 'TINI_SUBREAPER'],
  ['wrapper', 'DUMB_INIT_SETSID'],
  ['wrapper', 'user-spec command [args]'],
];
/** They are all small, and a large server may have such a program embedded. */
const TEXT_BYTES_MAX = 1 << 20;

export function launcherOf(elf: Elf): Launcher | undefined {
  const symbol = elf.firstSymbolOf(Object.keys(BY_SYMBOL));
  if (symbol !== undefined) return BY_SYMBOL[symbol];
  if ((elf.sections.get('.rodata')?.size ?? 0) > TEXT_BYTES_MAX) return undefined;
  const constants = elf.section('.rodata');
  return BY_TEXTS.find(([, ...texts]) => texts.every((text) => constants.includes(text)))?.[0];
}
