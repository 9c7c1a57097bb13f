import type { Steps } from '../kernel/process.ts';
import { Failure } from '../language/leave.ts';
import { scriptOf } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';

const KEYWORDS: readonly string[] = ['if', 'for', 'while', 'until', 'case', 'function', 'time', '[[', '{', '!'];

type Kind = 'function' | 'builtin' | 'file' | 'keyword';

function kindOf(shell: Shell, name: string): Kind | null {
  if (shell.functions.has(name)) return 'function';
  if (KEYWORDS.includes(name)) return 'keyword';
  if (shell.host.builtins.has(name)) return 'builtin';
  return pathOf(shell, name) === null ? null : 'file';
}

/** Where a program stands; null when there is none. */
export function pathOf(shell: Shell, name: string): string | null {
  const script = scriptOf(shell, name);
  if (script !== null) return (shell.tree.get(shell.path(script)).mode & 0o111) === 0 ? null : script;
  if (!shell.host.programs.has(name.replace(/^(?:\/usr)?\/s?bin\//, ''))) return null;
  return name.includes('/') ? name : `/usr/bin/${name}`;
}

/** Nothing is remembered; scripts use it to ask whether there is such a command. */
export function hash(shell: Shell, args: readonly string[]): number {
  const missing = args.find((name) => !name.startsWith('-') && kindOf(shell, name) === null);
  if (missing !== undefined) throw new Failure(`${missing}: not found`);
  return 0;
}

export function* type(shell: Shell, args: readonly string[]): Steps<number> {
  const option = args[0]?.startsWith('-') === true ? args[0] : '';
  let status = 0;
  for (const name of option === '' ? args : args.slice(1)) {
    const kind = option === '-P' && pathOf(shell, name) !== null ? 'file' : kindOf(shell, name);
    if (kind === null) {
      status = 1;
      if (option === '') yield* shell.warn(`${shell.name}: line ${shell.line}: type: ${name}: not found`);
    } else if (option === '-t') yield* shell.print(`${kind}\n`);
    else if (option === '-p' || option === '-P') yield* shell.print(kind === 'file' ? `${pathOf(shell, name)}\n` : '');
    else yield* shell.print(`${name} is ${described(shell, name, kind)}\n`);
  }
  return status;
}

function described(shell: Shell, name: string, kind: Kind): string {
  if (kind === 'file') return pathOf(shell, name) as string;
  return kind === 'function' ? 'a function' : `a shell ${kind}`;
}

/** `command -v NAME`, or a command past the function of its name. */
export function* command(shell: Shell, args: readonly string[]): Steps<number> {
  const [option, ...rest] = args;
  if (option === '-v' || option === '-V') {
    let found = false;
    for (const name of rest) {
      const kind = kindOf(shell, name);
      if (kind === null) continue;
      found = true;
      const shown = kind === 'file' ? pathOf(shell, name) : name;
      yield* shell.print(option === '-v' ? `${shown}\n` : `${name} is ${described(shell, name, kind)}\n`);
    }
    return found ? 0 : 1;
  }
  const words = option === '-p' || option === '--' ? rest : args;
  if (words.length === 0) return 0;
  yield* shell.host.interpreter.words(shell, words, false);
  return shell.status;
}

export function* builtin(shell: Shell, args: readonly string[]): Steps<number> {
  if (!shell.host.builtins.has(args[0] ?? '')) throw new Failure(`${args[0]}: not a shell builtin`);
  yield* shell.host.interpreter.words(shell, args, false);
  return shell.status;
}
