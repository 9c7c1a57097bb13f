import { type Problem, readOptions, type Takes } from '../../options/read-options.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, lackingIn, notModelled, WrongUse } from '../language/leave.ts';
import type { Command, Inner, Shell } from '../language/shell.ts';
import { REAL_OPTIONS } from './real-options.ts';

/** How a tool is called. */
export interface ToolSpec {
  readonly name: string;
  /** What follows the name in its usage line. */
  readonly usage: string;
  /** Letters as getopt(3) has them: `n:` takes a value, `i?` may have one behind it. */
  readonly letters?: string;
  /** Long names and the letters that they stand for. `strip:` is a name of its own that takes a value, `color?` one that may. */
  readonly names?: Readonly<Record<string, string>>;
  /** The real tool's short form of an option whose value is a number: `-5` is `-n 5` to `head`. */
  readonly digits?: string;
  /** The first operand ends the options: the rest is a command of its own. */
  readonly stops?: boolean;
  /** Spells out the forms that getopt cannot read: `tar czf`, `tail +2`. */
  readonly spell?: (args: readonly string[]) => readonly string[];
  /** What its operands make it run. */
  readonly runs?: (operands: readonly string[], input: string) => Inner;
  /** Throws `notModelled` for values that are not offered; also asked before a script runs. */
  readonly demand?: (options: Options, operands: readonly string[]) => void;
  /** How many operands it takes, where that has a limit. */
  readonly most?: number;
  /** Letters whose values are whole numbers. */
  readonly counts?: string;
  /** Groups of letters of which one at most may be given. */
  readonly exclusive?: readonly string[];
  /** Exit code when it is called wrongly, 1 unless told. */
  readonly wrong?: number;
}

/** Options that were given, by letter, in order. */
export class Options {
  private readonly given: readonly (readonly [string, string])[];

  /** Those that stand behind an operand. */
  readonly late: readonly string[];

  constructor(given: readonly (readonly [string, string])[], early = given.length) {
    this.late = given.slice(early).map(([letter]) => letter);
    this.given = given;
  }

  has(...letters: readonly string[]): boolean {
    return this.given.some(([letter]) => letters.includes(letter));
  }

  /** The last value of an option. */
  text(letter: string): string | undefined {
    return this.given.findLast(([each]) => each === letter)?.[1];
  }

  all(letter: string): string[] {
    return this.given.filter(([each]) => each === letter).map(([, value]) => value);
  }

  /** The last value of an option that counts something. @throws Failure when it is no such number */
  count(letter: string, least = 0, code = 1): number | undefined {
    const text = this.text(letter);
    if (text === undefined) return undefined;
    if (!/^\s*\+?\d{1,9}$/.test(text) || Number(text) < least) throw new Failure(`invalid number: '${text}'`, code);
    return Number(text);
  }

  /** Which of these was given last. */
  last(letters: string): string {
    return this.given.findLast(([letter]) => letter.length === 1 && letters.includes(letter))?.[0] ?? '';
  }
}

export type ToolBody = (shell: Shell, options: Options, operands: string[]) => Steps<number> | number;

/**
 * A tool that reads its options as GNU's do, with their messages. What the real one has and this one has not is said to
 * be missing here, so that nobody looks for the mistake in the runbook.
 */
export function tool(spec: ToolSpec, body: ToolBody): Command {
  const command: Command = function* (shell, args): Steps<number> {
    const help = args.indexOf('--help');
    if (help === 0 || (help > 0 && spec.stops !== true && !/^-[-e]$/.test(args[help - 1] ?? ''))) {
      shell.notice(`firedrill: ${spec.name} --help lists what is supported here, not the real tool's text`);
      yield* shell.print(`Usage: ${spec.name} ${spec.usage}\n${offered(spec)}`);
      return 0;
    }
    const { options, operands } = readArguments(spec, args);
    checkCall(spec, options, operands);
    const result = body(shell, options, operands);
    return typeof result === 'number' ? result : yield* result;
  };
  const { runs } = spec;
  return Object.assign(
    command,
    {
      lacking: (args: readonly string[]) =>
        args.includes('--help') ? null : lackingIn(() => readArguments(spec, args)),
    },
    runs && { runs: (args: readonly string[], input: string) => runs(readArguments(spec, args).operands, input) },
  );
}

function checkCall(
  { most, counts = '', exclusive = [], wrong }: ToolSpec,
  options: Options,
  operands: readonly string[],
): void {
  if (most !== undefined && operands.length > most) throw new Failure(`extra operand ‘${operands[most]}’`, wrong);
  for (const letter of counts) options.count(letter, 0, wrong);
  for (const group of exclusive) {
    const [one, other] = [...group].filter((letter) => options.has(letter));
    if (other !== undefined) throw new Failure(`options -${one} and -${other} are mutually exclusive`, wrong);
  }
}

function offered({ letters = '', names = {} }: ToolSpec): string {
  const shorts = letters
    .replace(/[:?]/g, '')
    .split('')
    .map((letter) => `-${letter}`);
  const all = [...shorts, ...Object.keys(names).map((name) => `--${name}`)];
  return all.length === 0 ? '' : `Options of this simulated host: ${all.join(' ')}\n`;
}

interface Option {
  /** Its letter, or a name of its own. */
  readonly key: string;
  readonly takes: Takes;
}

export function readArguments(spec: ToolSpec, words: readonly string[]): { options: Options; operands: string[] } {
  const { given, operands, early } = readOptions<Option>(
    {
      find: (spelling) =>
        spelling.startsWith('--') ? byName(spec, spelling.slice(2)) : byLetter(spec, spelling.slice(1)),
      reject: (problem, spelling) => reject(spec, problem, spelling),
      stops: spec.stops,
      digits: spec.digits === undefined ? undefined : { key: spec.digits, takes: '=' },
    },
    spec.spell?.(words) ?? words,
  );
  const options = new Options(
    given.map(([{ key }, value]) => [key, value]),
    early,
  );
  if (options.all('color').some((value) => /^(?:always|yes|force)$/.test(value))) throw notModelled('colour');
  spec.demand?.(options, operands);
  return { options, operands };
}

/** Long options to which GNU's tools may be given a value, though their letters take none. */
const MAY_HAVE_VALUE =
  /^(?:all-repeated|backup|check|classify|differences|follow|interactive|numeric-suffixes|preserve-env|preserve-root|unified)$/;

const takesOf = (sign: string | undefined): Takes | undefined => (sign === ':' ? '=' : sign === '?' ? '=?' : undefined);

function byLetter({ letters = '' }: ToolSpec, key: string): Option | undefined {
  const at = key.length === 1 && takesOf(key) === undefined ? letters.indexOf(key) : -1;
  return at < 0 ? undefined : { key, takes: takesOf(letters[at + 1]) ?? '' };
}

/** As with GNU, the beginning of a name is enough when it is clear. */
function wholeName(spec: ToolSpec, name: string): string | undefined {
  const close = Object.keys(spec.names ?? {}).filter((each) => each.startsWith(name));
  return close.includes(name) ? name : close.length === 1 && !lacks(spec, name) ? close[0] : undefined;
}

function byName(spec: ToolSpec, name: string): Option | undefined {
  const target = spec.names?.[wholeName(spec, name) ?? ''];
  if (target === undefined) return undefined;
  const key = target.replace(/[:?]/, '');
  return { key, takes: takesOf(target.at(-1)) ?? byLetter(spec, key)?.takes ?? '' };
}

function reject(spec: ToolSpec, problem: Problem, spelling: string): never {
  if (spelling.length === 2) {
    const letter = spelling.slice(1);
    if (problem === 'unknown' && lacks(spec, letter)) throw notModelled(`option ${spelling}`);
    throw wrongUse(spec, `${problem === 'unknown' ? 'invalid option' : 'option requires an argument'} -- '${letter}'`);
  }
  const name = wholeName(spec, spelling.slice(2));
  if (name === undefined)
    throw lacks(spec, spelling.slice(2))
      ? notModelled(`option '${spelling}'`)
      : wrongUse(spec, `unrecognized option '${spelling}'`);
  if (problem === 'lacks-value') throw wrongUse(spec, `option '--${name}' requires an argument`);
  throw MAY_HAVE_VALUE.test(name)
    ? notModelled(`a value of option '--${name}'`)
    : wrongUse(spec, `option '--${name}' doesn't allow an argument`);
}

/** Tools that take a bare number as an option, an old form that their help does not list: `diff -u0`, `nice --5`. */
const TAKE_NUMBERS = /^(?:diff|expand|nice|unexpand|uniq)$/;

/** Whether the real tool has an option that this one was asked for in vain. */
function lacks({ name }: ToolSpec, option: string): boolean {
  // Of a tool whose help was not recorded nobody can say that it has not.
  if (!REAL_OPTIONS.has(name)) return true;
  if (TAKE_NUMBERS.test(name) && /^\d+$/.test(option)) return true;
  const [letters = '', ...names] = `${REAL_OPTIONS.get(name)} version`.split(' ');
  return option.length === 1 ? letters.includes(option) : names.includes(option);
}

function wrongUse({ name, wrong }: ToolSpec, message: string): WrongUse {
  return new WrongUse('unknown-option', `${message}\nTry '${name} --help' for more information.`, wrong);
}
