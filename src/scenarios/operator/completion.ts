import { pathsMatching } from '../../platform/shell/language/globbing.ts';
import type { Shell } from '../../platform/shell/language/shell.ts';
import { escapeForPattern } from '../../platform/shell/text/patterns.ts';
import { singleQuoted } from '../../platform/shell/text/quote.ts';
import { compareText } from '../../sim/byte-strings.ts';
import type { Shells } from './shells.ts';

/** What the last word of a line may become, and that word: a command, a subcommand, a flag, a host or a path. */
export function complete<Fleet>(
  shells: Shells<Fleet>,
  shell: Shell,
  hosts: readonly string[],
  line: string,
): [string[], string] {
  const command = line
    .replace(/^.*[;|&(`]/s, '')
    .replace(/^\s*(?:(?:sudo|do|then|if|watch|(?:ssh|timeout) +\S+) +["']?)*/, '');
  const words = command.split(/\s+/);
  const begun = words.pop() ?? '';
  const { builtins, programs } = shell.host;
  const names =
    words.length === 0
      ? [...shell.functions.keys(), ...builtins.keys(), ...programs.keys()]
      : fromHelp(shells, shell, words, begun);
  const paths = pathsMatching(shell, `${escapeForPattern(begun)}*`).map(
    (path) => path + (shell.tree.find(shell.path(path))?.kind === 'folder' ? '/' : ' '),
  );
  const found = [...new Set(names.length > 0 ? names : hosts)]
    .filter((name) => name.startsWith(begun))
    .sort(compareText);
  return [[...found.map((name) => `${name} `), ...(names.length > 0 && found.length > 0 ? [] : paths)], begun];
}

/** Flags and subcommands are read off `--help`, so that no second list of them has to be kept. */
function fromHelp<Fleet>(
  shells: Shells<Fleet>,
  { host }: Shell,
  [name = '', ...args]: readonly string[],
  begun: string,
): string[] {
  if (host.builtins.has(name) || !host.programs.has(name)) return [];
  // Of what was typed only words that the help lists are run, so that completing changes nothing.
  const help = (words: readonly string[]): string =>
    shells.run([name, ...words, '--help'].map(singleQuoted).join(' '), host.name, 0)?.stdout ?? '';
  const subcommands = [...help([]).matchAll(/^ {2}([a-z][\w-]*(?: [a-z][\w-]*)*) +[A-Z]/gm)].map((row) =>
    (row[1] as string).split(' '),
  );
  const startsWith = (long: readonly string[], short: readonly string[]): boolean =>
    short.every((word, at) => long[at] === word);
  if (!begun.startsWith('-'))
    return subcommands.filter((words) => startsWith(words, args)).flatMap((words) => words[args.length] ?? []);
  return (
    help(subcommands.findLast((words) => startsWith(args, words)) ?? []).match(/(?<=[\s[])--?[a-zA-Z][\w-]*/g) ?? []
  );
}
