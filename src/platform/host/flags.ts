import { readOptions } from '../options/read-options.ts';
import { operandsAgainst } from './arguments.ts';
import { type CommandContext, type CommandResult, type OperatorCommand, ok, type Wait, wrongUse } from './command.ts';
import { Ending, untilItEnds } from './misuse.ts';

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
  readonly flags?: readonly Flag[];
  /** As in a usage line: `HOST [WORDS...]`. */
  readonly operands?: string;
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

export type ProductCommand<Fleet> = OperatorCommand<Fleet> & { readonly usage: CommandUsage };

/** A command of a simulated product, which has no original. */
export function command<Fleet>(
  usage: CommandUsage,
  body: (flags: Flags, ctx: CommandContext<Fleet>) => Generator<Wait, CommandResult, boolean> | CommandResult,
): ProductCommand<Fleet> {
  const run: OperatorCommand<Fleet> = (argv, _stdin, ctx) => untilItEnds(() => body(parseFlags(usage, argv), ctx));
  return Object.assign(run, { usage });
}

/** Ends the command at `--help`, and at a mistake with exit code 2 and the usage line. */
export function parseFlags(usage: CommandUsage, argv: readonly string[]): Flags {
  const { flags = [] } = usage;
  const wrong = (problem: string): never => {
    throw new Ending(wrongUse(2, `${usage.command}: ${problem}\n${usageLine(usage)}\ntry '${usage.command} --help'\n`));
  };
  const { given, operands } = readOptions<Flag & { takes: '' | '='; written: string }>(
    {
      find(written) {
        const flag = flags.find(({ name, short }) => written === `--${name}` || written === `-${short}`);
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
  for (const { name, required } of flags) if (required === true && !values.has(name)) wrong(`--${name} is missing`);
  const {
    absent: [absent],
    extra,
  } = operandsAgainst(usage.operands, operands);
  if (absent !== undefined) wrong(`${absent.replace('...', '')} is missing`);
  if (extra !== undefined) wrong(`unexpected argument ${extra}`);
  return new Flags(values, operands);
}

function usageLine(usage: CommandUsage): string {
  const flags = (usage.flags ?? []).map((flag) => {
    const text = flag.kind === 'switch' ? `--${flag.name}` : `--${flag.name} ${flag.kind.toUpperCase()}`;
    return flag.required === true ? text : `[${text}]`;
  });
  return ['usage:', usage.command, ...flags, usage.operands ?? ''].join(' ').trimEnd();
}

/** What `--help` prints. */
function helpText(usage: CommandUsage): string {
  const rows = (usage.flags ?? []).map((flag) => {
    const short = flag.short === undefined ? '' : `-${flag.short}, `;
    return `  ${`${short}--${flag.name}${flag.kind === 'switch' ? '' : ` ${flag.kind.toUpperCase()}`}`.padEnd(28)} ${flag.help}`;
  });
  return `${[usage.about, usageLine(usage), ...rows].join('\n')}\n`;
}
