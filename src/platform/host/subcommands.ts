import { type CommandResult, type OperatorCommand, ok, wrongUse } from './command.ts';
import type { CommandUsage, ProductCommand } from './flags.ts';

/** Those behind the program's name, such as `replica status`. */
const wordsOf = ({ usage }: { readonly usage: CommandUsage }): string[] => usage.command.split(' ').slice(1);

/**
 * A program made of subcommands. The one with the most matching words runs; without any, the list goes to stderr with
 * exit code 2 (stdout and 0 for `--help`).
 */
export function program<Fleet>(
  name: string,
  about: string,
  table: readonly ProductCommand<Fleet>[],
): OperatorCommand<Fleet> {
  return function* (argv, stdin, ctx): ReturnType<OperatorCommand<Fleet>> {
    let best: ProductCommand<Fleet> | null = null;
    for (const each of table) {
      const matches = wordsOf(each).every((word, index) => argv[index] === word);
      if (matches && (best === null || wordsOf(each).length > wordsOf(best).length)) best = each;
    }
    if (best !== null) return yield* best(argv.slice(wordsOf(best).length), stdin, ctx);
    if (argv[0] === '--help' || argv[0] === 'help') return ok(listText(name, about, table));
    return unknown(name, about, table, argv);
  };
}

function unknown<Fleet>(
  name: string,
  about: string,
  table: readonly ProductCommand<Fleet>[],
  argv: readonly string[],
): CommandResult {
  const words = argv.filter((word) => !word.startsWith('-')).slice(0, 3);
  const problem = words.length === 0 ? 'a subcommand is missing' : `unknown subcommand ${words.join(' ')}`;
  return wrongUse(2, `${name}: ${problem}\n${listText(name, about, table)}`);
}

function listText<Fleet>(name: string, about: string, table: readonly ProductCommand<Fleet>[]): string {
  const rows = table.map((each) => `  ${wordsOf(each).join(' ').padEnd(32)} ${each.usage.about}\n`);
  return `${about}\nusage: ${name} SUBCOMMAND [FLAGS]\n${rows.join('')}`;
}
