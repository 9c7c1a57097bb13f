/** What the help shows. Without `--all`, that is the commands of the main job and their usual options. */
import { COMMAND_GROUPS, COMMANDS, type CommandRow } from './command-table.ts';

const TITLE = 'firedrill: find and replay failures of a replicated log, in a deterministic simulation';

/** yargs adds this command, and has no help for it. */
export const COMPLETION_HELP = `firedrill completion

print the script with which bash or zsh completes firedrill's commands and options

Examples:
  firedrill completion >> ~/.bashrc
`;

export const asksAboutCompletion = (argv: readonly string[]): boolean =>
  argv.find((word) => word !== 'help') === 'completion' && argv.some((word) => /^(help|--help|-h)$/.test(word));

/** yargs can group options but not commands, so this text replaces its list of commands. */
export function overview(showsAll: boolean): string {
  return [TITLE, '', ...(showsAll ? allCommands() : mainCommands())].join('\n');
}

function mainCommands(): string[] {
  const main = COMMANDS.flatMap(({ name, brief }) => (brief === undefined ? [] : [{ name, ...brief }]));
  const width = Math.max(...main.map(({ summary }) => summary.length));
  return [
    ...main.map(({ name, summary, typical }) => `  ${name.padEnd(8)}${summary.padEnd(width)}  ${name} ${typical}`),
    '',
    'Options:       firedrill COMMAND --help',
    'All commands:  firedrill help --all',
    'Exit codes:    0 passed, 1 failed, 2 inconclusive, 64 bad input',
  ];
}

function allCommands(): string[] {
  const width = Math.max(...COMMANDS.map(({ name }) => name.length));
  return [
    ...COMMAND_GROUPS.flatMap(([job, rows]) => [
      `${job}:`,
      ...rows.map(({ name, summary }) => `  ${name.padEnd(width)}  ${summary}`),
      '',
    ]),
    'Options:     firedrill COMMAND --help --all',
    'Completion:  firedrill completion >> ~/.bashrc',
    'Version:     firedrill --version',
    'Exit codes:  0 everything ended as expected, 1 something did not, 2 only inconclusive runs,',
    '             3 nondeterminism, 64 bad input, 70 firedrill itself failed.',
    '             If several apply, the first of 70, 64, 3, 1, 2 is used.',
  ];
}

/** The parts of a command that its help shows. An example is left out together with its options. */
export function shownParts(row: CommandRow, showsAll: boolean): Pick<CommandRow, 'options' | 'examples' | 'notes'> {
  const { brief } = row;
  if (showsAll || brief === undefined) return row;
  const isUsual = (word: string): boolean => !word.startsWith('--') || brief.options.includes(word.slice(2));
  return {
    options: row.options.filter(({ name }) => brief.options.includes(name)),
    examples: row.examples.filter(([line]) => line.split(' ').every(isUsual)),
    notes: `${brief.notes}\n\nAll options: firedrill ${row.name} --help --all`,
  };
}

/** yargs knows `help` only as the last word. Users also write `help fuzz`, and `--all` alone. */
export function withHelpFlag(argv: readonly string[]): readonly string[] {
  if (argv.length === 1 && argv[0] === '--all') return ['--help', '--all'];
  return argv[0] === 'help' && COMMANDS.some(({ name }) => argv.includes(name)) ? [...argv.slice(1), '--help'] : argv;
}
