import type { TreeNode } from '../kernel/file-nodes.ts';
import { ProgramFile } from '../kernel/file-nodes.ts';
import { absolutePath } from '../kernel/file-tree.ts';
import type { Steps } from '../kernel/process.ts';
import { signalName, signalNumber } from '../kernel/signals.ts';
import { decimal, evaluate } from '../language/assign.ts';
import {
  AbandonLine,
  ExitShell,
  Failure,
  LeaveLoop,
  notModelled,
  ReturnFromFunction,
  WrongUse,
} from '../language/leave.ts';
import { mayDiffer } from '../language/notices.ts';
import { readWhole } from '../language/open.ts';
import { isOn } from '../language/options.ts';
import { framesOf } from '../language/parameters.ts';
import { reportFailure, runProgram } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';
import { runTrap } from '../language/traps.ts';
import { isZero } from '../text/integers.ts';
import { singleQuoted } from '../text/quote.ts';
import { pathOf } from './names.ts';

function number(text: string | undefined, otherwise: number): number {
  if (text === undefined) return otherwise;
  if (!/^\s*[-+]?\d+[ \t]*$/.test(text)) throw new Failure(`${text}: numeric argument required`, 2);
  return Number(BigInt.asIntN(32, BigInt(text)));
}

/** The operand of a builtin that takes one at most. */
export function onlyOperand(shell: Shell, name: string, args: readonly string[]): string | undefined {
  const [operand, more] = args[0] === '--' ? args.slice(1) : args;
  if (more !== undefined) throw new AbandonLine(`${name}: too many arguments`, 1, shell.fromArgument);
  return operand;
}

function levelsOf(shell: Shell, name: string, args: readonly string[]): number {
  const text = onlyOperand(shell, name, args) ?? '1';
  if (decimal(text) === null)
    throw new AbandonLine(`${name}: ${text}: numeric argument required`, shell.status | 128, true);
  return Number(text);
}

export function* exit(shell: Shell, args: readonly string[]): Steps<number> {
  throw new ExitShell(yield* codeOf(shell, 'exit', onlyOperand(shell, 'exit', args)));
}

export function logout(shell: Shell, args: readonly string[]): Steps<number> {
  if (shell.fromArgument) throw new Failure("not login shell: use `exit'");
  return exit(shell, args);
}

function* codeOf(shell: Shell, name: string, text: string | undefined): Steps<number> {
  try {
    return number(text, (name === 'exit' ? shell.exitStatus : null) ?? shell.status);
  } catch (error) {
    yield* reportFailure(shell, [name], error);
    return shell.status;
  }
}

export function* leave(shell: Shell, args: readonly string[]): Steps<number> {
  if (shell.frames.length === 0) {
    throw new Failure("can only `return' from a function or sourced script", 2);
  }
  throw new ReturnFromFunction(yield* codeOf(shell, 'return', onlyOperand(shell, 'return', args)));
}

function noLoop({ options }: Shell): number {
  if (options.has('dash') || options.has('posix')) return 0;
  throw new Failure("only meaningful in a `for', `while', or `until' loop", 0);
}

export function breakLoop(shell: Shell, args: readonly string[]): number {
  if (shell.loops > 0) throw new LeaveLoop(levelsOf(shell, 'break', args), false);
  return noLoop(shell);
}

export function continueLoop(shell: Shell, args: readonly string[]): number {
  if (shell.loops > 0) throw new LeaveLoop(levelsOf(shell, 'continue', args), true);
  return noLoop(shell);
}

export function letValue(shell: Shell, args: readonly string[]): number {
  if (args.length === 0) throw new Failure('expression expected');
  let isTrue = false;
  for (const text of args) isTrue = !isZero(evaluate(shell, text));
  return isTrue ? 0 : 1;
}

function rejectOption([first = '']: readonly string[]): void {
  if (/^-(?!-?$)/.test(first)) throw new WrongUse('unknown-option', `${first.slice(0, 2)}: invalid option`, 2);
}

export function* evalText(shell: Shell, args: readonly string[]): Steps<number> {
  rejectOption(args);
  // On a stack of its own, as with `source`: a text may evaluate itself.
  shell.spend(shell.process?.segments.length ?? 0);
  yield { call: shell.host.interpreter.evaluate(shell, args.slice(args[0] === '--' ? 1 : 0).join(' ')) };
  return shell.status;
}

/** `source FILE [ARGS]` */
export function* source(shell: Shell, words: readonly string[]): Steps<number> {
  const [name, ...args] = words[0] === '--' ? words.slice(1) : words;
  if (name === undefined) throw new Failure('filename argument required', 2);
  const folders = name.includes('/') || !isOn(shell.options, 'sourcepath') ? [] : shell.text('PATH').split(':');
  const isScript = (node: TreeNode | null): boolean => node?.kind === 'file' && !(node instanceof ProgramFile);
  const path =
    folders
      .map((folder) => `${folder || '.'}/${name}`)
      .find((each) => isScript(shell.tree.find(absolutePath(shell.directory, each)))) ?? name;
  const text = yield* readWhole(shell, path);
  const { positional, frames, guarded } = shell;
  if (args.length > 0) shell.positional = args;
  shell.frames = [{ name: 'source', source: path, line: shell.ownLine }, ...frames];
  try {
    shell.spend(shell.frames.length);
    yield { call: shell.host.interpreter.evaluate(shell, text, true) };
  } catch (reason) {
    if (!(reason instanceof ReturnFromFunction)) throw reason;
    shell.status = reason.code;
    shell.guarded = guarded;
  } finally {
    shell.frames = frames;
    // What the file has `set` stays, outside functions; what it has shifted does not.
    const isShifted = shell.positional.every((word, at, { length }) => word === args[args.length - length + at]);
    if (args.length > 0 && (isShifted || shell.calls.length > 0)) shell.positional = positional;
  }
  yield* runTrap(shell, 'RETURN');
  return shell.status;
}

/** `exec COMMAND`: the command takes the place of the shell. */
export function* exec(shell: Shell, args: readonly string[]): Steps<number> {
  const words = args[0] === '-a' ? args.slice(2) : args[0] === '--' ? args.slice(1) : args;
  if (words.length === 0) return 0;
  if (args[0] === '-a') mayDiffer(shell, 'the name of a process under exec -a');
  if (shell.options.has('execfail') && pathOf(shell, words[0] ?? '') === null) return yield* runProgram(shell, words);
  shell.traps.delete('EXIT');
  shell.takenOver = true;
  shell.calls = [];
  throw new ExitShell(yield* runProgram(shell, words));
}

/** Key of a trap: a number, or the name of an event that is no signal. */
function trapKey(text: string): number | string {
  const name = text.toUpperCase().replace(/^SIG/, '');
  if (name === 'EXIT' || name === '0') return 'EXIT';
  if (['ERR', 'DEBUG', 'RETURN'].includes(name)) return name;
  const key = signalNumber(text);
  if (key === null) throw new Failure(`${text}: invalid signal specification`);
  return key;
}

export function* trap(shell: Shell, args: readonly string[]): Steps<number> {
  const rest = args[0] === '--' ? args.slice(1) : args;
  if (rest.length === 0 || rest[0] === '-p') {
    const wanted = rest.slice(1).map(trapKey);
    const rank = (key: number | string): number =>
      key === 'EXIT' ? 0 : typeof key === 'number' ? key : key.charCodeAt(0);
    for (const [key, command] of [...(shell.parentTraps ?? shell.traps)].sort(
      ([one], [other]) => rank(one) - rank(other),
    )) {
      if (wanted.length > 0 && !wanted.includes(key)) continue;
      const name = typeof key === 'number' ? `SIG${signalName(key) ?? key}` : key;
      yield* shell.print(`trap -- ${singleQuoted(command)} ${name}\n`);
    }
    return 0;
  }
  rejectOption(args);
  shell.parentTraps = null;
  const [command, ...names] = rest.length === 1 || /^\d+$/.test(rest[0] ?? '') ? ['-', ...rest] : rest;
  let status = 0;
  for (const name of names) {
    try {
      const key = trapKey(name);
      if (key === signalNumber('CHLD') && command !== '-' && command !== '') throw notModelled('a trap for SIGCHLD');
      if (command === '-') shell.traps.delete(key);
      else shell.traps.set(key, command as string);
      if (shell.inherited.ignored?.includes(key) === true) shell.traps.set(key, '');
    } catch (error) {
      yield* reportFailure(shell, ['trap'], error);
      status = rest.length === 1 ? 2 : shell.status;
    }
  }
  return status;
}

export function* caller(shell: Shell, [depth]: readonly string[]): Steps<number> {
  const [called, calling] = framesOf(shell).slice(number(depth, 0));
  if (called === undefined || (depth !== undefined && calling === undefined)) return 1;
  yield* shell.print(`${called.line} ${depth === undefined ? '' : `${calling?.name} `}${calling?.source ?? 'NULL'}\n`);
  return 0;
}
