import { readOptions } from '../../options/read-options.ts';
import { type CommandResult, ok, wrongUse } from './command.ts';
import { Ending } from './misuse.ts';

/** One flag of a command. `integer` accepts a decimal integer and nothing else. */
export interface Flag {
  readonly name: string;
  readonly kind: 'switch' | 'text' | 'integer';
  readonly help: string;
  /** One letter, so that `-n 3`, `-n3` and clusters such as `-sh` work. */
  readonly short?: string;
  readonly required?: boolean;
}

export interface CommandUsage {
  /** As typed, with its subcommands: `PROGRAM replica status`. */
  readonly command: string;
  /** One sentence for `--help`. */
  readonly about: string;
  readonly flags: readonly Flag[];
  /** Names of the positional arguments, for usage and messages; the last ones may be optional. */
  readonly positionals: readonly string[];
  readonly positionalsMin: number;
  /** Whether the last positional may repeat. */
  readonly rest?: boolean;
}

/** A command's arguments after parsing. */
export class Flags {
  readonly positionals: readonly string[];
  private readonly values: ReadonlyMap<string, string | number | true>;

  constructor(values: ReadonlyMap<string, string | number | true>, positionals: readonly string[]) {
    this.values = values;
    this.positionals = positionals;
  }

  has(name: string): boolean {
    return this.values.has(name);
  }

  text(name: string): string | undefined {
    const value = this.values.get(name);
    return typeof value === 'string' ? value : undefined;
  }

  integer(name: string): number | undefined {
    const value = this.values.get(name);
    return typeof value === 'number' ? value : undefined;
  }
}

export type Parsed =
  | { readonly ok: true; readonly flags: Flags }
  | { readonly ok: false; readonly result: CommandResult };

/**
 * Parses the arguments of one of our commands, GNU style: `--name value`, `--name=value`, `-n value`, `-nvalue`,
 * clusters of switches, `--` before positionals. A mistake is a result to return at once: exit code 2 with the mistake
 * and the usage line on stderr; `--help` is one with code 0 and the help text.
 */
export function parseFlags(usage: CommandUsage, argv: readonly string[]): Parsed {
  try {
    return { ok: true, flags: flagsOf(usage, argv) };
  } catch (error) {
    if (error instanceof Ending) return { ok: false, result: error.result };
    throw error;
  }
}

function flagsOf(usage: CommandUsage, argv: readonly string[]): Flags {
  const wrong = (problem: string): never => {
    throw new Ending(wrongUse(2, `${usage.command}: ${problem}\n${usageLine(usage)}\ntry '${usage.command} --help'\n`));
  };
  const { given, operands } = readOptions<Flag & { takes: '' | '='; written: string }>(
    {
      find(written) {
        const flag = usage.flags.find(({ name, short }) => written === `--${name}` || written === `-${short}`);
        if (flag === undefined && written === '--help') throw new Ending(ok(helpText(usage)));
        return flag && { ...flag, written, takes: flag.kind === 'switch' ? '' : '=' };
      },
      reject: (problem, written) =>
        wrong(
          problem === 'unknown'
            ? `unknown flag ${written}`
            : `${written} ${problem === 'lacks-value' ? 'needs a' : 'takes no'} value`,
        ),
      // A word that begins with a dash is no value, unless it is a negative number for an integer.
      isValue: ({ kind }, word) => !/^-./.test(word) || (kind === 'integer' && /^-\d/.test(word)),
    },
    argv,
  );
  const values = new Map<string, string | number | true>();
  for (const [{ name, kind, written }, value] of given) {
    if (values.has(name)) wrong(`${written} stands twice`);
    if (kind === 'integer' && !/^-?\d{1,15}$/.test(value)) wrong(`${written} needs an integer, not ${value}`);
    values.set(name, kind === 'switch' || (kind === 'integer' ? Number(value) : value));
  }
  const { flags, positionals, positionalsMin, rest } = usage;
  for (const { name, required } of flags) if (required === true && !values.has(name)) wrong(`--${name} is missing`);
  if (operands.length < positionalsMin) wrong(`${positionals[operands.length] ?? 'an argument'} is missing`);
  if (operands.length > positionals.length && rest !== true)
    wrong(`unexpected argument ${operands[positionals.length]}`);
  return new Flags(values, operands);
}

function usageLine(usage: CommandUsage): string {
  const flags = usage.flags.map((flag) => {
    const text = flag.kind === 'switch' ? `--${flag.name}` : `--${flag.name} ${flag.kind.toUpperCase()}`;
    return flag.required === true ? text : `[${text}]`;
  });
  const names = usage.positionals.map((name, index) => (index < usage.positionalsMin ? name : `[${name}]`));
  return ['usage:', usage.command, ...flags, ...names, ...(usage.rest === true ? ['...'] : [])].join(' ');
}

/** What `--help` prints. */
export function helpText(usage: CommandUsage): string {
  const rows = usage.flags.map((flag) => {
    const short = flag.short === undefined ? '' : `-${flag.short}, `;
    return `  ${`${short}--${flag.name}${flag.kind === 'switch' ? '' : ` ${flag.kind.toUpperCase()}`}`.padEnd(28)} ${flag.help}`;
  });
  return `${[usage.about, usageLine(usage), ...rows].join('\n')}\n`;
}
