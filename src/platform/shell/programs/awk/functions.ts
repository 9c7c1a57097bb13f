import { Failure } from '../../language/leave.ts';
import { strftime } from '../../text/dates.ts';
import { floatText, integerText, unlessNegative } from '../../text/printf.ts';
import type { Machine } from './code.ts';
import { type Code, combined, evaluate, plain, waiting } from './code.ts';
import { isPositiveNan, Strnum, signed, type Value } from './values.ts';

type Builtin = (machine: Machine, values: readonly Value[]) => Value;

/** Number of arguments, at least and at most. */
const COUNTS: Readonly<Record<string, readonly [number, number]>> = {
  substr: [2, 3],
  index: [2, 2],
  sprintf: [1, Number.POSITIVE_INFINITY],
  sin: [1, 1],
  cos: [1, 1],
  atan2: [2, 2],
  exp: [1, 1],
  log: [1, 1],
  sqrt: [1, 1],
  int: [1, 1],
  rand: [0, 0],
  srand: [0, 1],
  tolower: [1, 1],
  toupper: [1, 1],
  systime: [0, 0],
  mktime: [1, 1],
  strftime: [0, 3],
};

/** Functions that only compute. */
const PURE: Readonly<Record<string, Builtin>> = {
  substr: (machine, values) => {
    const [text, from, length] = values;
    const all = machine.text(text);
    const place = Math.trunc(machine.number(from));
    const begin = Math.max(0, place - 1);
    if (values.length < 3) return all.slice(begin);
    // Against POSIX, this mawk gives more and not less for a place before the first.
    return all.slice(begin, begin + Math.max(0, Math.trunc(machine.number(length)) - Math.min(0, place)));
  },
  index: (machine, [text, part]) => machine.text(text).indexOf(machine.text(part)) + 1,
  sprintf: (machine, [format, ...values]) => formatted(machine, machine.text(format), values),
  sin: (machine, [value]) => signed(Math.sin(machine.number(value)), value),
  cos: (machine, [value]) => signed(Math.cos(machine.number(value)), value),
  atan2: (machine, [one, other]) => Math.atan2(machine.number(one), machine.number(other)),
  exp: (machine, [value]) => signed(Math.exp(machine.number(value)), value),
  log: (machine, [value]) => signed(Math.log(machine.number(value)), value),
  sqrt: (machine, [value]) => signed(Math.sqrt(machine.number(value)), value),
  int: (machine, [value]) => signed(Math.trunc(machine.number(value)), value),
  rand: (machine) => machine.draw(),
  srand: (machine, [seed]) => machine.reseed(seed === undefined ? undefined : machine.number(seed)),
  tolower: (machine, [text]) => machine.text(text).replace(/[A-Z]/g, (letter) => letter.toLowerCase()),
  toupper: (machine, [text]) => machine.text(text).replace(/[a-z]/g, (letter) => letter.toUpperCase()),
  systime: (machine) => Math.floor(machine.nowMs / 1_000),
  strftime: (machine, [format, seconds]) =>
    strftime(
      format === undefined ? '%c' : machine.text(format),
      seconds === undefined ? machine.nowMs : machine.number(seconds) * 1_000,
    ),
  mktime: (machine, [text]) => machine.instant(machine.text(text)),
};

/** A call of a function of the language. */
export function callBuiltin(name: string, args: readonly Code[]): Code {
  const [first, second, third] = args;
  switch (name) {
    case 'length':
      return first === undefined ? plain((machine) => machine.record.text.length) : lengthOf(first);
    case 'split':
      return split(args);
    case 'sub':
    case 'gsub':
      return substitution(args, name === 'gsub');
    case 'match':
      if (first === undefined || second === undefined || third !== undefined) return wrongCount(name);
      return combined([first, asPattern(second)], (machine, [text, pattern]) =>
        machine.match(machine.text(text), machine.text(pattern)),
      );
    case 'system':
    case 'close':
      if (first === undefined) return wrongCount(name);
      return waiting(function* (machine) {
        const text = machine.text(yield* evaluate(first, machine));
        return name === 'system' ? yield* machine.system(text) : yield* machine.close(text);
      });
    case 'fflush':
      return waiting(function* (machine) {
        yield* machine.flush();
        return 0;
      });
  }
  const [least, most] = COUNTS[name] as readonly [number, number];
  if (args.length < least || args.length > most) wrongCount(name);
  return combined(args, PURE[name] as Builtin);
}

function wrongCount(name: string): never {
  throw new Failure(`line 1: wrong number of arguments in call to ${name}`, 2);
}

/** An operand that is taken as a pattern: `/x/` is its text there. */
export function asPattern(code: Code): Code {
  const { regex } = code;
  return regex === null ? code : plain(() => regex);
}

/** Of an array its size, of everything else the length of its text. */
function lengthOf(code: Code): Code {
  if (code.target?.kind !== 'variable') return combined([code], (machine, [value]) => machine.text(value).length);
  const { name } = code.target;
  return plain((machine) => machine.cell(name).array?.size ?? machine.text(machine.read(name)).length);
}

function split([text, into, separator]: readonly Code[]): Code {
  if (text === undefined || into?.target?.kind !== 'variable') return wrongCount('split');
  const { name } = into.target;
  const parts = separator === undefined ? [text] : [text, asPattern(separator)];
  const isRegex = separator !== undefined && separator.regex !== null;
  return combined(parts, (machine, [value, by]) => {
    const pieces = machine.divide(
      machine.text(value),
      by === undefined ? machine.separator : machine.text(by),
      isRegex,
    );
    machine.cell(name).elements.fill(pieces.map((piece) => machine.input(piece)));
    return pieces.length;
  });
}

function substitution([pattern, replacement, where]: readonly Code[], all: boolean): Code {
  if (pattern === undefined || replacement === undefined) return wrongCount(all ? 'gsub' : 'sub');
  const field = plain((machine) => machine.record.text, { kind: 'field', index: plain(() => 0) });
  const subject = where ?? field;
  const { target } = subject;
  if (target === null) throw new Failure('line 1: syntax error at or near )', 2);
  return waiting(function* (machine) {
    const source = machine.text(yield* evaluate(asPattern(pattern), machine));
    const by = machine.text(yield* evaluate(replacement, machine));
    const text = machine.text(yield* evaluate(subject, machine));
    let count = 0;
    const expression = machine.regex(source, all ? 'g' : '');
    let lastEnd = -1;
    const result = text.replace(expression, (match, ...rest) => {
      const at: number = rest.at(-2);
      // Nothing matches emptily just behind a match.
      if (match === '' && at === lastEnd) return '';
      lastEnd = at + match.length;
      count++;
      return by.replace(/\\[\\&]|&/g, (sign) => (sign === '&' ? match : sign.charAt(1)));
    });
    if (count > 0) yield* machine.assign(target, result);
    return count;
  });
}

const CONVERSION = /%%|%([-+ #0']*)(\*|\d+)?(?:\.(\*|\d*))?[hl]?(.|$)/gs;

export class ValuesMissing extends Failure {
  /** What `printf` has written by then. */
  readonly printed: string;

  constructor(format: string, printed: string) {
    super(`run time error: not enough arguments passed to printf("${format}")`, 2);
    this.printed = printed;
  }
}

/** `sprintf` on bytes. @throws Failure when values are missing */
export function formatted(machine: Machine, format: string, values: readonly Value[]): string {
  let next = 0;
  const take = (): Value => values[next++];
  return format.replace(CONVERSION, (whole, flags = '', width, precision, letter, at) => {
    if (whole === '%%') return '%';
    if (next + whole.split('*').length > values.length || !/[cdeEfgGiosuxX]/.test(letter))
      throw new ValuesMissing(format, formatted(machine, format.slice(0, at), values));
    const wide = width === '*' ? machine.number(take()) : Number(width ?? 0);
    const exact =
      precision === '*'
        ? unlessNegative(machine.number(take()))
        : precision === undefined
          ? undefined
          : Number(precision);
    const field = { flags, width: Math.abs(wide), precision: exact };
    const text = convert(machine, letter, take(), field);
    return flags.includes('-') || wide < 0 ? text.padEnd(field.width) : text.padStart(field.width);
  });
}

function convert(machine: Machine, letter: string, value: Value, field: Parameters<typeof integerText>[2]): string {
  if (letter === 's') return machine.text(value).slice(0, field.precision);
  if (letter === 'c') {
    const isNumber = typeof value === 'number' || value instanceof Strnum;
    return isNumber ? String.fromCharCode(machine.number(value) & 255) : machine.text(value).charAt(0) || '\0';
  }
  const number = machine.number(value);
  // This mawk prints integers with 32 bits, and the nearest of those for any other.
  const [least, most] = 'di'.includes(letter) ? [1 - 2 ** 31, 2 ** 31 - 1] : [0, 2 ** 32 - 1];
  if ('diuxXo'.includes(letter))
    return integerText(letter, number > least ? Math.trunc(Math.min(most, number)) : least, field);

  return floatText(letter, isPositiveNan(value) ? 'nan' : number, field);
}
