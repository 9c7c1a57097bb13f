import { toText } from '../../../sim/byte-strings.ts';
import { ProgramFile } from '../kernel/file-nodes.ts';
import { FileProblem } from '../kernel/file-problem.ts';
import { absolutePath } from '../kernel/file-tree.ts';
import type { Process, Steps } from '../kernel/process.ts';
import { SIGPIPE, Signalled } from '../kernel/signals.ts';
import { Failure, gapOf, notModelled, WrongUse } from './leave.ts';
import { mayDiffer, noticePosix, printError } from './notices.ts';
import { freshShell } from './parameters.ts';
import { ended, finish, spawn } from './processes.ts';
import { ScriptInput } from './script-input.ts';
import type { Complaint, Shell } from './shell.ts';
import { UNOFFERED_COMMANDS } from './unoffered.ts';

/** Where programs stand; `/usr/bin/env` is `env`. */
const PROGRAM_PATH = /^(?:\/usr)?(?:\/local)?\/s?bin\/([^/]+)$/;

/** bash does not take these from its environment. */
const SET_AFRESH: readonly string[] = ['IFS', 'OPTIND', 'PPID', 'PS4'];
/** Variables by which Debian's programs behave otherwise, and those programs. */
const SETTINGS: readonly (readonly [RegExp, ...variables: string[]])[] = [
  [/^(?:du|df|ls|stat)$/, 'BLOCK_SIZE', 'TIME_STYLE', 'QUOTING_STYLE'],
  [/^(?:tar|gzip)$/, 'TAR_OPTIONS', 'GZIP'],
  [/^(?:column|ps|top)$/, 'COLUMNS'],
  [/^(?:m?awk|diff|find|journalctl|jq|ls|ps|stat|systemctl|tar|touch|uptime)$/, 'TZ'],
  [/^curl$/, 'http_proxy', 'https_proxy', 'HTTPS_PROXY'],
];

function noticeSettings(shell: Shell, program: string): void {
  for (const [programs, ...names] of SETTINGS)
    for (const name of programs.test(program) ? names : [])
      if (shell.variables.find(name)?.exported === true && !/^(?:Etc\/)?(?:UTC0?)?$/.test(shell.text(name)))
        mayDiffer(shell, `${program} under ${name}`);
}

/** The mistakes behind which coreutils point to their help. */
const HINTED =
  /^(?:(?:missing|extra) [\w ]*operand|invalid (?:time interval|floating point|mode:)|you must specify).*$/;

const WRITE_ERROR_CODES: ReadonlyMap<string, number> = new Map(
  Object.entries({ awk: 2, diff: 2, egrep: 2, fgrep: 2, grep: 2, jq: 2, ls: 2, sed: 4, sort: 2, tar: 2 }),
);

/** Whether a name can mean one of the host's programs: not once a script has taken their folders out of PATH. */
export function findsPrograms(shell: Shell, name: string): boolean {
  return name.includes('/') || /(?:^|:)(?:\/usr)?\/bin\/?(?::|$)/.test(shell.variables.find('PATH')?.text ?? '/bin');
}

/** Counts a call in the table of `hash`, and answers what is to run. */
export function hashed(shell: Shell, name: string): string {
  if (shell.variables.find('PATH')?.isTemporary === true) {
    shell.tables = { ...shell.tables, hashed: new Map() };
    return name;
  }
  const usual = `/usr/bin/${name}`;
  const known = shell.tables.hashed.get(name);
  const found = known?.path ?? (name.includes('/') ? null : scriptOf(shell, name));
  if (found === null && !shell.host.programs.has(name)) return name;
  const { path = found ?? usual, hits = 0 } = known ?? {};
  shell.tables = { ...shell.tables, hashed: new Map(shell.tables.hashed).set(name, { path, hits: hits + 1 }) };
  return path === usual ? name : path;
}

/** Runs a program, or a script that stands among the files. The first of `words` names it. */
export function* runProgram(shell: Shell, words: readonly string[]): Steps<number> {
  const [name = '', ...args] = words;
  const base = PROGRAM_PATH.exec(name)?.[1] ?? name;
  const program = findsPrograms(shell, name) ? shell.host.programs.get(base) : undefined;
  const script = scriptOf(shell, name);
  if (script !== null) return yield* runScriptFile(shell, script, args);
  if (program === undefined && UNOFFERED_COMMANDS.has(base))
    return yield* failed(shell, shell.name, words, notModelled(base));
  if (program === undefined) {
    const file = anyFileOf(shell, name);
    return yield* file === null ? unknownCommand(shell, words) : runScriptFile(shell, file, args);
  }
  noticeSettings(shell, base);
  if (/\/(?:local|sbin)\//.test(name)) mayDiffer(shell, `the folder of ${base}`);
  const process = shell.process as Process;
  const shown = process.name;
  process.name = words.join(' ');
  try {
    const result = program(shell, args);
    return typeof result === 'number' ? result : yield* result;
  } catch (error) {
    return yield* failed(shell, base, words, error);
  } finally {
    process.name = shown;
  }
}

/** What a program says at its end when it does not work out. */
function* failed(shell: Shell, name: string, words: readonly string[], error: unknown): Steps<number> {
  if (error instanceof Signalled && error.signal === SIGPIPE) return 128 + SIGPIPE;
  if (error instanceof FileProblem) {
    yield* printError(shell, `${name}: ${error.path}: ${error.reason}`);
    return error.path === 'write error' ? (WRITE_ERROR_CODES.get(name) ?? 1) : 1;
  }
  if (!(error instanceof Failure)) throw error;
  const hint = HINTED.test(error.message) ? `\nTry '${name} --help' for more information.` : '';
  const printed = `${name}: ${error.message}${hint}`;
  if (error instanceof WrongUse) complain(shell, error.kind, words, printed, error.code, gapOf(error, name));
  yield* printError(shell, printed);
  return error.code;
}

/** Says why a builtin, or without `words` the shell itself, has failed, and sets the exit code. Throws all else on. */
export function* reportFailure(shell: Shell, words: readonly string[], error: unknown): Steps<void> {
  const failure =
    error instanceof FileProblem
      ? new Failure(`${error.path === '-' ? 'read' : 'write'} error: ${error.reason}`)
      : error;
  if (!(failure instanceof Failure)) throw failure;
  noticePosix(shell, words[0] ?? '');
  const by = [shell.place, ...words.slice(0, 1)].join(': ');
  const printed = `${by}: ${failure.message}`;
  const command = words.length > 0 ? words : [shell.statement];
  if (failure instanceof WrongUse) complain(shell, failure.kind, command, printed, failure.code, gapOf(failure, by));
  yield* printError(shell, printed);
  shell.status = failure.code;
}

export function complain(
  shell: Shell,
  kind: Complaint['kind'],
  words: readonly string[],
  printed: string,
  code: number,
  gap?: Complaint['gap'],
): void {
  const more = { ...(shell.isInner && { inner: shell.statement }), ...(gap && { gap }) };
  shell.complain({ kind, host: shell.host.name, line: shell.line, ...more, command: words.join(' '), printed, code });
}

/** What programs that start another say when there is none. */
const STARTERS: ReadonlyMap<string, (name: string) => string> = new Map([
  ['env', (name: string) => `env: ‘${name}’: No such file or directory`],
  ['nohup', (name: string) => `nohup: failed to run command '${name}': No such file or directory`],
]);

function* unknownCommand(shell: Shell, words: readonly string[]): Steps<number> {
  const [name = ''] = words;
  const reason = name.includes('/') ? 'No such file or directory' : 'command not found';
  const starter = STARTERS.get(shell.process?.name.split(' ')[0] ?? '');
  const printed = starter?.(name) ?? `${shell.place}: ${name}: ${reason}`;
  complain(shell, 'unknown-command', words, printed, 127);
  yield* printError(shell, printed);
  return 127;
}

/** An executable file: by its path, or by its name in a folder of PATH. */
export function scriptOf(shell: Shell, name: string): string | null {
  if (name.includes('/')) {
    const node = shell.tree.find(absolutePath(shell.workingFolder ?? shell.directory, name));
    return node === null || node instanceof ProgramFile ? null : name;
  }
  for (const folder of shell.text('PATH').split(':')) {
    const path = `${folder === '' ? '.' : folder}/${name}`;
    const node = shell.tree.find(absolutePath(shell.directory, path));
    if (node instanceof ProgramFile) return null;
    if (node?.kind === 'file' && (node.mode & 0o111) !== 0) return path;
  }
  return null;
}

/** Where PATH has nothing executable of a name, bash settles for the first file. */
export function anyFileOf(shell: Shell, name: string): string | null {
  if (name.includes('/') || shell.options.has('dash')) return null;
  const paths = shell
    .text('PATH')
    .split(':')
    .map((folder) => `${folder || '.'}/${name}`);
  return (
    paths.find((path) => {
      const node = shell.tree.find(absolutePath(shell.directory, path));
      return node?.kind === 'file' && !(node instanceof ProgramFile);
    }) ?? null
  );
}

function* runScriptFile(shell: Shell, name: string, args: readonly string[]): Steps<number> {
  const node = shell.tree.get(shell.path(name));
  if (node.kind !== 'file' || (node.mode & 0o111) === 0) {
    const reason = node.kind === 'folder' ? 'Is a directory' : 'Permission denied';
    yield* printError(shell, `${shell.place}: ${name}: ${reason}`);
    return 126;
  }
  const text = toText(node.read());
  const [, program, option] = /^#![ \t]*([^ \t\n]+)[ \t]*(.*)/.exec(text) ?? [];
  if (program === undefined) return yield* runShell(shell, { text, name, args });
  return yield* runProgram(shell, [program, ...(option ? [option.trim()] : []), name, ...args]);
}

export interface ShellCall {
  readonly text: string;
  /** $0 */
  readonly name: string;
  readonly args: readonly string[];
  readonly options?: ReadonlySet<string>;
  /** `bash -c` */
  readonly fromArgument?: boolean;
  /** `bash -s` */
  readonly fromInput?: boolean;
}

/** A bash of its own, which knows the exported variables only. */
export function* runShell(
  shell: Shell,
  { text, name, args, options, fromArgument = false, fromInput }: ShellCall,
): Steps<number> {
  const child = freshShell(shell.host, shell.process?.pid);
  const environment = shell.variables.exported();
  // Only PWD tells a new shell through which links its folder was reached.
  const keepsPath = environment.get('PWD') === shell.directory || shell.tree.find(shell.directory) === null;
  const directory = keepsPath ? shell.directory : shell.tree.place(shell.directory).path;
  for (const [key, value] of environment.set('PWD', directory))
    if (!SET_AFRESH.includes(key)) child.variables.replace(key, { text: value, exported: true });
  for (const [key, value] of shell.functions) if (value.exported) child.functions.set(key, value);
  for (const [signal, command] of shell.traps)
    if (command === '' && typeof signal === 'number') child.traps.set(signal, command);
  if (name === 'sh' && options === undefined) child.options.add('dash');
  for (const option of options ?? []) child.options.add(option);
  if (child.options.has('dash')) for (const own of ['BASH', 'BASH_VERSION']) child.variables.delete(own);
  else child.variables.replace('SHLVL', { text: String(Number(shell.text('SHLVL')) + 1), exported: true });
  Object.assign(child, {
    directory,
    inherited: { ...shell.inherited, ignored: [...child.traps.keys()] },
    positional: args,
    name,
    fromArgument,
  });
  child.startedBy(shell);
  if (fromInput === true) child.replaceFile(0, new ScriptInput(text));
  const body = (each: Shell): Steps<void> => each.host.interpreter.script(each, text);
  if (!shell.takenOver || shell.calls.length > 0) return yield* ended(spawn(shell, name, child, body));
  // In the place of this process, so that `kill $!` and `timeout` reach the script.
  child.process = shell.process;
  child.pid = shell.process?.pid ?? 0;
  try {
    return yield* finish(child, body);
  } finally {
    child.closeFiles();
  }
}
