import yargs, { type Argv, type FallbackCompletionFunction } from 'yargs';
import { nearest } from '../plan/nearest.ts';
import { isUserError } from '../plan/user-error.ts';
import { COMMANDS, type CommandRow } from './command-table.ts';
import { type CommandLine, commandOf, UsageMistake } from './command-values.ts';
import { asksAboutCompletion, COMPLETION_HELP, overview, shownParts, withHelpFlag } from './help.ts';

const WIDTH = 100;
const PARSING = {
  'boolean-negation': false,
  'camel-case-expansion': false,
  'dot-notation': false,
  'parse-numbers': false,
  'parse-positional-numbers': false,
  'short-option-groups': false,
};

/** The types of yargs lack this method. */
type WithUsageConfiguration = Argv & { usageConfiguration(options: { 'hide-types': boolean }): Argv };

/** Reads an argument list (without node and script). It prints nothing, but returns the text of the help and of errors. */
export async function readCommandLine(typed: readonly string[], version: string): Promise<CommandLine> {
  const argv = withHelpFlag(typed);
  if (argv.length === 0) return nothingTyped(version);
  if (asksAboutCompletion(argv)) return { kind: 'text', text: COMPLETION_HELP };
  if (argv[0] === '--get-yargs-completions') return completionsOf(argv);
  const valued = flagWithValue(argv);
  if (valued !== undefined) {
    const message = `--${valued} takes no value\n  remedy: write --${valued} alone, or leave it out`;
    return { kind: 'usage', message };
  }
  let command: CommandLine | undefined;
  const parser = (yargs() as WithUsageConfiguration)
    .usageConfiguration({ 'hide-types': true })
    .scriptName('firedrill')
    .parserConfiguration(PARSING)
    .detectLocale(false)
    .exitProcess(false)
    // yargs lays out the help after every command, wanted or not, and wrapping is most of that work.
    .wrap(argv.some((word) => /^-*h(elp)?\b/.test(word)) ? WIDTH : null)
    .strict()
    .demandCommand(1, 'no command was given')
    .help('help')
    .alias('help', 'h')
    .version(version)
    .completion('completion', false)
    .hide('help')
    .hide('version');
  const showsAll = argv.includes('--all');
  for (const row of COMMANDS) addCommand(parser, row, showsAll, (read) => (command = read));
  const outcome = await new Promise<CommandLine>((settle) => {
    const usage = (message: string): void => settle({ kind: 'usage', message });
    parser.fail((message, error) => {
      throw error ?? new UsageMistake(message);
    });
    const heard = (error: Error | undefined | null, _argv: unknown, output: string): void => {
      if (error) usage(mistakeText(error, argv));
      else if (/^Commands:$/m.test(output)) settle({ kind: 'text', text: `${overview(showsAll)}\n` });
      else if (output !== '') settle({ kind: 'text', text: `${output}\n` });
      else if (command !== undefined) settle(command);
      else usage(mistakeText(new UsageMistake('no command was given'), argv));
    };
    try {
      const parsed = parser.parse([...argv], {}, heard);
      if (parsed instanceof Promise) parsed.catch((error: Error) => usage(mistakeText(error, argv)));
    } catch (error) {
      usage(mistakeText(error as Error, argv));
    }
  });
  return outcome;
}

/** The script of `firedrill completion` asks for these. Where there are none, the shell completes files. */
function completionsOf(argv: readonly string[]): Promise<CommandLine> {
  return new Promise((settle) => {
    const parser = yargs(argv).parserConfiguration(PARSING).exitProcess(false).help(false).version(false);
    // yargs tells the kinds of such functions by their number of parameters.
    const complete: FallbackCompletionFunction = (_word, _values, usual, _done) =>
      usual((_error, words = []) => settle({ kind: 'text', text: words.map((word) => `${word}\n`).join('') }));
    parser.completion('completion', false, complete);
    for (const row of COMMANDS) addCommand(parser, row, true, () => {});
    // The line is unfinished, so its errors mean nothing.
    parser.fail(() => {}).parse();
  });
}

/** yargs takes `--json=1` for `--json=false` and says nothing: a check that was asked for would be left out. */
function flagWithValue(argv: readonly string[]): string | undefined {
  const end = argv.indexOf('--');
  const words = end < 0 ? argv : argv.slice(0, end);
  const name = words.find((word) => !word.startsWith('-'));
  const rows = COMMANDS.filter((row) => row.name === name);
  const options = (rows.length === 0 ? COMMANDS : rows).flatMap((row) => row.options);
  const flags = ['help', 'version', ...options.filter(({ flag }) => flag).map((option) => option.name)];
  for (const word of words) {
    const [, flag, given] = /^--?([^=]+)=(.*)$/s.exec(word) ?? [];
    if (flag !== undefined && flags.includes(flag) && given !== 'true' && given !== 'false') return flag;
  }
  return undefined;
}

/** Who types nothing wants to know what there is; it is still no use that could succeed. */
async function nothingTyped(version: string): Promise<CommandLine> {
  const help = await readCommandLine(['--help'], version);
  const text = help.kind === 'text' ? help.text.trimEnd() : '';
  return { kind: 'usage', message: `no command was given\n  remedy: name one of these\n\n${text}` };
}

function addCommand(parser: Argv, row: CommandRow, showsAll: boolean, onRead: (line: CommandLine) => void): void {
  parser.command(
    row.usage,
    row.summary,
    (builder) => {
      const shown = shownParts(row, showsAll);
      for (const [name, text] of row.positionals) builder.positional(name, { type: 'string', describe: text });
      for (const option of row.options) {
        builder.option(option.name, {
          describe:
            option.choices === undefined
              ? option.text
              : `${option.text} [${(option.shown ?? option.choices).join(', ')}]`,
          hidden: !shown.options.includes(option),
          type: option.flag ? 'boolean' : 'string',
          requiresArg: !option.flag,
          ...(option.short === undefined ? {} : { alias: option.short }),
          ...(option.choices === undefined ? {} : { choices: option.choices }),
        });
      }
      // In two columns, yargs would break the commands.
      for (const [line, text] of shown.examples) builder.example(`# ${text}`, '').example(line, '');
      return builder.epilogue(shown.notes);
    },
    (values) => onRead(commandOf(row, values)),
  );
}

function mistakeText(error: Error, argv: readonly string[]): string {
  if (isUserError(error)) return error.message;
  const name = argv.find((word) => !word.startsWith('-'));
  const row = COMMANDS.find((each) => each.name === name);
  const help = `firedrill ${row === undefined ? '' : `${row.name} `}--help${row === undefined || row.brief ? ' --all' : ''}`;
  const meant = suggestion(error.message, row, name);
  const unknownCommand = row === undefined && name !== undefined;
  const message = unknownCommand ? `there is no command ${name}` : error.message.trim().replaceAll(/\s*\n\s*/g, ' ');
  return `${message}\n  remedy: ${meant === undefined ? '' : `did you mean ${meant}? `}${help} lists the ${row === undefined ? 'commands' : 'options'}`;
}

/** What an unknown command or option was probably meant to be. */
function suggestion(message: string, row: CommandRow | undefined, name: string | undefined): string | undefined {
  if (row === undefined) {
    const names = COMMANDS.map((each) => each.name);
    return name === undefined ? undefined : nearest(name, names);
  }
  const unknown = /^Unknown arguments?: ([^,\s]+)/.exec(message)?.[1];
  if (unknown === undefined) return undefined;
  const option = nearest(unknown, [...row.options.map((each) => each.name), 'help', 'version']);
  return option === undefined ? undefined : `--${option}`;
}
