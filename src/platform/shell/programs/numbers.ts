import { toText } from '../../../sim/byte-strings.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { printError } from '../language/notices.ts';
import type { Command } from '../language/shell.ts';
import { foreseen } from '../language/unoffered.ts';
import { calculate, ExpressionProblem, type Integer, isZero } from '../text/integers.ts';
import { formatText } from '../text/printf.ts';
import { Calculator } from './calculator.ts';
import { expressionOf } from './grep.ts';
import { readPath } from './inputs.ts';
import { Options, readArguments, tool } from './tool.ts';

const SEQ = {
  name: 'seq',
  usage: '[OPTION]... [FIRST [INCREMENT]] LAST',
  letters: 's:wf:',
  names: { separator: 's', 'equal-width': 'w', format: 'f' },
  stops: true,
} as const;

export const seq = foreseen(function* (shell, args) {
  const { options, words } = readSeq(args);
  const beyond = words.find((word) => /^-?inf|\de-/i.test(word) || Math.abs(Number(word)) > Number.MAX_SAFE_INTEGER);
  if (beyond !== undefined) throw notModelled(`the number ${beyond}`);
  if (
    !/^[^%]*%[-+ #0']*\d*\.?\d*[aefg][^%]*$/i.test(options.text('f')?.replaceAll('%%', '') ?? '%g') ||
    (options.has('f') && options.has('w'))
  )
    throw new Failure(`invalid format ‘${options.text('f')}’`);
  const wrong = words.find((word) => Number.isNaN(Number(word)) || /^$|\s$/.test(word));
  if (wrong !== undefined) throw new Failure(`invalid floating point argument: ‘${wrong}’`);
  if (words.length === 0 || words.length > 3)
    throw new Failure(words.length === 0 ? 'missing operand' : `extra operand '${words[3]}'`);
  const numbers = words.map(Number);
  const last = numbers.at(-1) as number;
  const first = numbers.length > 1 ? (numbers[0] as number) : 1;
  const step = numbers.length > 2 ? (numbers[1] as number) : 1;
  if (step === 0) throw new Failure(`invalid Zero increment value: '${words[1]}'`);
  const places = Math.max(0, ...words.slice(0, -1).map((word) => (word.split('.')[1] ?? '').length));
  const count = Math.floor((last - first) / step + 1e-9);
  shell.spend(Math.max(0, count) / 2);
  const texts: string[] = [];
  for (let index = 0; index <= count; index++) texts.push((first + index * step).toFixed(places));
  if (texts.length === 0) return 0;
  const format = options.text('f');
  const width = options.has('w')
    ? Math.max(
        ...[words[0], words.at(-1)].map(
          (text = '') => text.replace(/^(-?)\./, '$10.').replace(/\..*/, '').length + (places && places + 1),
        ),
      )
    : 0;
  const shown = texts.map((text) => {
    if (format !== undefined) return formatText(format.replaceAll('\\', '\\\\'), [text], 0).text;
    return text.startsWith('-') ? `-${text.slice(1).padStart(width - 1, '0')}` : text.padStart(width, '0');
  });
  yield* shell.print(`${shown.join(options.text('s') ?? '\n')}\n`);
  return 0;
}, readSeq);

function readSeq(args: readonly string[]): { options: Options; words: string[] } {
  // `seq 3 -1 1`: a number is no option.
  const at = args.findIndex((word, index) => /^-?\.?\d/.test(word) && !/^-w?[sf]$/.test(args[index - 1] ?? ''));
  const { options, operands } = readArguments(SEQ, at < 0 ? args : args.slice(0, at));
  return { options, words: [...operands, ...(at < 0 ? [] : args.slice(at))] };
}

/** `bc [-l]` for the programs of one line that runbooks give it. */
export const bc = tool(
  {
    name: 'bc',
    usage: '[-lq] [FILE]...',
    letters: 'lqsw',
    names: { mathlib: 'l', quiet: 'q' },
  },
  function* (shell, options, paths) {
    const calculator = new Calculator(options.has('l') ? 20 : 0);
    let text = '';
    for (const path of paths) text += toText(yield* readPath(shell, path));
    text += toText(yield* shell.readAll());
    if (/[^\n]$/.test(text)) throw notModelled('a last line without its end');
    for (const line of text
      .replace(/\/\*[\s\S]*?\*\/|#[^\n]*|\\\n/g, '')
      .replace(/\b(?:quit|halt)\b.*/s, '')
      .split('\n')) {
      if (line.includes('\r')) {
        yield* printError(shell, '(standard_in) 1: illegal character: ^M');
        continue;
      }
      let printed = '';
      try {
        for (const statement of line.split(';'))
          printed += calculator
            .run(statement)
            .replace(/.$/, '$&\n')
            .replace(/.{68}(?=.)/g, '$&\\\n');
      } catch (error) {
        if (!(error instanceof ExpressionProblem)) throw error;
        yield* printError(shell, `(standard_in) 1: ${error.message}`);
        // A line is read whole before any of it runs.
        if (error.message === 'syntax error') continue;
      }
      yield* shell.print(printed);
    }
    return 0;
  },
);

const EXPR_LEVELS: readonly (readonly string[])[] = [
  ['|'],
  ['&'],
  ['<', '<=', '=', '==', '!=', '>=', '>'],
  ['+', '-'],
  ['*', '/', '%'],
  [':'],
];

class Expr {
  /** Behind a `|` or `&` whose left side has decided. */
  private isIdle = false;
  private at = 0;
  private readonly words: readonly string[];

  constructor(words: readonly string[]) {
    this.words = words;
  }

  whole(): string {
    if (this.words.length === 0) throw new Failure('missing operand', 2);
    const value = this.level(0);
    if (this.at < this.words.length) throw new Failure(`syntax error: unexpected argument '${this.words[this.at]}'`, 2);
    return value;
  }

  private level(index: number): string {
    const operators = EXPR_LEVELS[index];
    if (operators === undefined) return this.operand();
    let left = this.level(index + 1);
    for (let next = this.words[this.at]; next !== undefined && operators.includes(next); next = this.words[this.at]) {
      this.at++;
      const { isIdle } = this;
      this.isIdle ||= next === (isNothing(left) ? '&' : '|');
      const right = this.level(index + 1);
      this.isIdle = isIdle;
      if (!isIdle) left = combine(next, left, right);
    }
    return left;
  }

  private take(): string {
    const word = this.words[this.at++];
    if (word === undefined) throw new Failure(`syntax error: missing argument after '${this.words.at(-1)}'`, 2);
    return word;
  }

  private operand(): string {
    const word = this.take();
    if (word === '(') {
      const value = this.level(0);
      if (this.take() !== ')') throw new Failure("syntax error: expecting ')'", 2);
      return value;
    }
    if (this.at >= this.words.length) return word;
    switch (word) {
      case '+':
        return this.take();
      case 'length':
        return String(this.take().length);
      case 'substr': {
        const [text, from, length] = [this.take(), Number(this.take()), Number(this.take())];
        return from > 0 && length > 0 ? text.slice(from - 1, from - 1 + length) : '';
      }
      case 'index': {
        const [text, letters] = [this.take(), this.take()];
        return String([...text].findIndex((letter) => letters.includes(letter)) + 1);
      }
      case 'match':
        return combine(':', this.take(), this.take());
      default:
        return word;
    }
  }
}

const isNothing = (text: string): boolean => text === '' || /^-?0+$/.test(text);
const isNumber = (text: string): boolean => /^-?\d+$/.test(text);

function combine(operator: string, left: string, right: string): string {
  if (operator === '|') return isNothing(left) ? (isNothing(right) ? '0' : right) : left;
  if (operator === '&') return isNothing(left) || isNothing(right) ? '0' : left;
  if (operator === ':') {
    const first = expressionOf([right], new Options([])).exec(left);
    const found = first?.index === 0 ? first : null;
    return right.includes('\\(') ? (found?.[1] ?? '') : String(found?.[0].length ?? 0);
  }
  const numbers = isNumber(left) && isNumber(right);
  if (/^[<>=!]/.test(operator)) {
    if (numbers) return String(calculate(operator === '=' ? '==' : operator, integer(left), integer(right)));
    const order = left < right ? -1 : left > right ? 1 : 0;
    return String(calculate(operator === '=' ? '==' : operator, order, 0));
  }
  if (!numbers) throw new Failure('non-integer argument', 2);
  if ((operator === '/' || operator === '%') && isZero(integer(right))) throw new Failure('division by zero', 2);
  const [one, other] = [BigInt(left), BigInt(right)];
  if (operator === '/' || operator === '%') return String(operator === '/' ? one / other : one % other);
  return String(operator === '*' ? one * other : operator === '+' ? one + other : one - other);
}

function integer(text: string): Integer {
  const value = Number(text);
  return Number.isSafeInteger(value) ? value : BigInt(text);
}

export const expr: Command = function* (shell, args) {
  const value = new Expr(args[0] === '--' ? args.slice(1) : args).whole();
  yield* shell.print(`${value}\n`);
  return isNothing(value) ? 1 : 0;
};
