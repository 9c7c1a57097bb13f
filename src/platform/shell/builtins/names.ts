import type { Steps } from '../kernel/process.ts';
import { Failure } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import { anyFileOf, findsPrograms, scriptOf } from '../language/programs.ts';
import type { Shell } from '../language/shell.ts';
import { ESSENTIAL_FOR_ROOT, ESSENTIAL_PROGRAMS, UNOFFERED_BUILTINS } from '../language/unoffered.ts';
import { hashOrder } from '../language/variables.ts';
import { readArguments } from '../programs/tool.ts';
import { functionText } from '../syntax/print.ts';

export const KEYWORDS: readonly string[] =
  'if then else elif fi case esac for select while until do done in function time { } ! [[ ]] coproc'.split(' ');

type Kind = 'function' | 'builtin' | 'file' | 'keyword';

function kindsOf(shell: Shell, name: string): Kind[] {
  const holds = {
    keyword: KEYWORDS.includes(name),
    function: shell.functions.has(name),
    builtin: shell.host.builtins.has(name) || UNOFFERED_BUILTINS.has(name),
    file: fileOf(shell, name) !== null,
  };
  return (['keyword', 'function', 'builtin', 'file'] as const).filter((kind) => holds[kind]);
}

/** What `type` and `command -v` name, which need not be executable. */
function fileOf(shell: Shell, name: string): string | null {
  return pathOf(shell, name) ?? (shell.options.has('posix') ? null : anyFileOf(shell, name));
}

/** Where a program stands; null when there is none. */
export function pathOf(shell: Shell, name: string): string | null {
  const script = scriptOf(shell, name);
  if (script !== null) {
    const { kind, mode } = shell.tree.get(shell.path(script));
    return kind === 'folder' || (mode & 0o111) === 0 ? null : script;
  }
  const base = name.replace(/^(?:\/usr)?\/s?bin\//, '');
  const isThere = [shell.host.programs, ESSENTIAL_PROGRAMS, ESSENTIAL_FOR_ROOT].some((names) => names.has(base));
  if (!isThere || !findsPrograms(shell, name)) return null;
  const folders = shell.text('PATH').split(':');
  if (name === base && folders.find((folder) => /^(?:\/usr)?\/bin$/.test(folder)) === '/bin') return `/bin/${name}`;
  return name.includes('/') ? name : `/usr/${ESSENTIAL_FOR_ROOT.has(name) ? 'sbin' : 'bin'}/${name}`;
}

export function* hash(shell: Shell, args: readonly string[]): Steps<number> {
  const { options, operands } = readArguments({ name: 'hash', usage: '', letters: 'dlrtp:', wrong: 2 }, args);
  const hashed = new Map(options.has('r') ? [] : shell.tables.hashed);
  shell.tables = { ...shell.tables, hashed };
  if (operands.length === 0 && !options.has('r')) {
    if (!options.has('l')) yield* shell.print(hashed.size === 0 ? 'hash: hash table empty\n' : 'hits\tcommand\n');
    for (const name of hashOrder(hashed.keys(), 256)) {
      const { path, hits } = hashed.get(name) ?? {};
      yield* shell.print(
        options.has('l') ? `builtin hash -p ${path} ${name}\n` : `${String(hits).padStart(4)}\t${path}\n`,
      );
    }
  }
  let status = 0;
  for (const name of operands) {
    if (!options.has('d', 't', 'p') && (shell.functions.has(name) || shell.host.builtins.has(name))) continue;
    const path = options.has('d', 't') ? hashed.get(name)?.path : (options.text('p') ?? pathOf(shell, name));
    if (!path) status = yield* notFound(shell, 'hash', name);
    else if (options.has('t')) yield* shell.print(`${operands.length > 1 ? `${name}\t` : ''}${path}\n`);
    else if (options.has('d')) hashed.delete(name);
    else hashed.set(name, { path, hits: 0 });
  }
  return status;
}

function* notFound(shell: Shell, builtin: string, name: string): Steps<number> {
  yield* printError(shell, `${shell.place}: ${builtin}: ${name}: not found`);
  return 1;
}

export function* type(shell: Shell, args: readonly string[]): Steps<number> {
  const { options, operands } = readArguments({ name: 'type', usage: '', letters: 'afptP', wrong: 2 }, args);
  let status = 0;
  for (const name of operands) {
    const kinds = kindsOf(shell, name).filter((kind) =>
      options.has('P') ? kind === 'file' : kind !== 'function' || !options.has('f'),
    );
    if (kinds.length === 0) status = options.has('t', 'p', 'P') ? 1 : yield* notFound(shell, 'type', name);
    if (options.has('a') && kinds.includes('file')) mayDiffer(shell, `in how many folders ${name} stands`);
    for (const kind of options.has('a') ? kinds : kinds.slice(0, 1)) {
      if (options.has('t')) yield* shell.print(`${kind}\n`);
      else if (options.has('p', 'P')) yield* shell.print(kind === 'file' ? `${fileOf(shell, name)}\n` : '');
      else yield* shell.print(`${name} is ${described(shell, name, kind)}\n`);
    }
  }
  return status;
}

function described(shell: Shell, name: string, kind: Kind): string {
  if (kind === 'file')
    return shell.tables.hashed.has(name) ? `hashed (${fileOf(shell, name)})` : `${fileOf(shell, name)}`;
  const body = kind === 'function' ? shell.functions.get(name)?.command.body : undefined;
  return body === undefined ? `a shell ${kind}` : `a function\n${functionText(name, body)}`;
}

/** `command -v NAME`, or a command past the function of its name. */
export function* command(shell: Shell, args: readonly string[]): Steps<number> {
  const { options, operands: words } = readArguments(
    { name: 'command', usage: '', letters: 'pvV', stops: true, wrong: 2 },
    args,
  );
  if (options.has('p')) mayDiffer(shell, 'what command -p finds');
  if (words.length === 0) return 0;
  if (options.has('v', 'V')) {
    let found = false;
    for (const name of words) {
      const [kind] = kindsOf(shell, name);
      if (kind === undefined && options.has('V')) yield* notFound(shell, 'command', name);
      if (kind === undefined) continue;
      found = true;
      const shown = kind === 'file' ? fileOf(shell, name) : name;
      yield* shell.print(options.last('vV') === 'v' ? `${shown}\n` : `${name} is ${described(shell, name, kind)}\n`);
    }
    return found ? 0 : shell.options.has('dash') ? 127 : 1;
  }

  yield* shell.host.interpreter.words(shell, words, false);
  return shell.status;
}

export function* builtin(shell: Shell, words: readonly string[]): Steps<number> {
  const args = words[0] === '--' ? words.slice(1) : words;
  if (args.length === 0) return 0;
  if (!shell.host.builtins.has(args[0] ?? '')) throw new Failure(`${args[0]}: not a shell builtin`);
  yield* shell.host.interpreter.words(shell, args, false);
  return shell.status;
}
