import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import type { GapSubject } from '../options/gap.ts';
import { Arguments, optionsOf, type Syntax } from './arguments.ts';
import {
  type CommandContext,
  type CommandResult,
  failed,
  gapIn,
  notModelled,
  type OperatorCommand,
  ok,
  type Wait,
} from './command.ts';
import { type HostFleet, ownMachine } from './host-fleet.ts';
import { Ending, missing, unknownOption, unknownVerb, untilItEnds } from './misuse.ts';

export type Tool = OperatorCommand<HostFleet>;
/** The subcommands of a {@link suite}. */
type Verbs = readonly (readonly [string, Tool])[];
export type Steps<Result = CommandResult> = Generator<Wait, Result, boolean>;

export interface ToolSpec extends Syntax {
  /** For `--help`: what it shows of the model. */
  readonly about: string;
  /** Where its first operand is a subcommand: those that are modelled. */
  readonly verbs?: readonly string[];
}

/** One call of a tool on a host. */
export interface Call<Fleet extends HostFleet = HostFleet> extends CommandContext<Fleet> {
  readonly args: Arguments;
  readonly machine: Machine;
  readonly stdin: string;
}

/** A tool that real hosts have. Commands of a simulated product, which have no original, use flags.ts. */
export function tool<Fleet extends HostFleet = HostFleet>(
  spec: ToolSpec,
  body: (call: Call<Fleet>) => Steps | CommandResult,
): OperatorCommand<Fleet> {
  const command: OperatorCommand<Fleet> = function* (argv, stdin, ctx) {
    if (argv[0] === '--help') {
      ctx.mayDiffer?.(`the text of ${spec.name} --help`);
      return ok(helpText(spec));
    }
    return yield* untilItEnds(() =>
      body({ ...ctx, stdin, args: new Arguments(spec, argv), machine: ownMachine(ctx.fleet, ctx.onHost) }),
    );
  };
  return Object.assign(command, { lacking: (argv: readonly string[]) => lackingOf(spec, argv) });
}

function lackingOf(spec: ToolSpec, argv: readonly string[]): string | null {
  if (argv[0] === '--help') return null;
  try {
    const [verb] = new Arguments(spec, argv).operands;
    return verb !== undefined && spec.verbs?.includes(verb) === false ? gapIn(unknownVerb(spec.name, verb)) : null;
  } catch (error) {
    if (error instanceof Ending) return gapIn(error.result);
    throw error;
  }
}

function helpText({ name, about, options, operands = '' }: ToolSpec): string {
  const rows = optionsOf(options).map(
    ({ spellings, takes }) => `  ${spellings.join(', ')}${takes === '' ? '' : ' VALUE'}`,
  );
  return lines([about, `usage: ${name} [OPTIONS] ${operands}`.trimEnd(), ...rows]);
}

/** A tool made of subcommands. The `shared` options may stand before the subcommand, and are handed on to it. */
export function suite(name: string, shared: string, verbs: Verbs): Tool {
  const choose = (argv: readonly string[]): CommandResult | { run: Tool; rest: string[] } => {
    if (argv[0] === '--help' || argv[0] === 'help') {
      return ok(lines([`usage: ${name} SUBCOMMAND [OPTIONS]`, ...verbs.map(([verb]) => `  ${verb}`)]));
    }
    let at = 0;
    for (let word = argv[at]; word?.startsWith('-') === true; word = argv[at]) {
      const spelling = word.startsWith('--') ? (word.split('=')[0] as string) : word.slice(0, 2);
      const option = optionsOf(shared).find(({ spellings }) => spellings.includes(spelling));
      if (option === undefined) return unknownOption(name, spelling);
      at += option.takes !== '' && spelling === word ? 2 : 1;
    }
    const word = argv[at];
    if (word === undefined) return missing(name, 'SUBCOMMAND');
    const run = verbs.find(([verb]) => verb === word)?.[1];
    return run === undefined ? unknownVerb(name, word) : { run, rest: argv.toSpliced(at, 1) };
  };
  const command: Tool = function* (argv, stdin, ctx) {
    if (argv[0] === '--help' || argv[0] === 'help') ctx.mayDiffer?.(`the text of ${name} --help`);
    const chosen = choose(argv);
    return 'run' in chosen ? yield* chosen.run(chosen.rest, stdin, ctx) : chosen;
  };
  const lacking = (argv: readonly string[]): string | null => {
    const chosen = choose(argv);
    return 'run' in chosen ? (chosen.run.lacking?.(chosen.rest) ?? null) : gapIn(chosen);
  };
  return Object.assign(command, { lacking });
}

/** A tool whose words are first brought into the form that {@link Arguments} reads. */
export function rewording(reword: (argv: readonly string[]) => string[], command: Tool): Tool {
  const reworded: Tool = (argv, stdin, ctx) => command(reword(argv), stdin, ctx);
  return Object.assign(reworded, { lacking: (argv: readonly string[]) => command.lacking?.(reword(argv)) ?? null });
}

/** Ends a tool from anywhere within it, as the real one would. */
export function fail(code: number, text: string): never {
  throw new Ending(failed(code, `${text}\n`));
}

/** Ends a tool that was asked for more than the model has. */
export function gap({ name }: { readonly name: string }, what: string, subject?: GapSubject): never {
  throw new Ending(notModelled(name, what, subject));
}

export function lines(texts: readonly string[]): string {
  return texts.map((text) => `${text}\n`).join('');
}

export function sleep(us: Us): Wait {
  return { kind: 'sleep', us: Math.max(1, Math.floor(us)) };
}

/** Longer than any run. */
export const FOREVER_US: Us = 3_650 * 86_400 * SECOND;

export function until(poll: () => boolean, timeoutUs: Us = FOREVER_US, everyUs: Us = SECOND): Wait {
  return { kind: 'until', poll, everyUs, timeoutUs };
}

/** A pattern that was given as an argument, as far as POSIX, PCRE and JavaScript read it alike. */
export function patternOf(args: Arguments, source: string, ignoresCase = false): RegExp {
  if (/\[:\w+:\]|\\[<>]|\(\?\w/.test(source)) gap(args, `the pattern ${source}`);
  try {
    return new RegExp(source, ignoresCase ? 'i' : '');
  } catch {
    return fail(2, `${args.name}: invalid pattern: ${source}`);
  }
}
