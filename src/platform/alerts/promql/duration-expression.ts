import { type ArithmeticOp, PromqlError } from './ast.ts';
import { arithmetic } from './binary.ts';
import { parseNumber } from './literals.ts';
import type { TokenReader } from './token-reader.ts';

const BINDS: ReadonlyMap<string, number> = new Map([
  ['+', 1],
  ['-', 1],
  ['*', 2],
  ['/', 2],
  ['%', 2],
  ['^', 3],
]);

/**
 * Seconds of a duration, which Prometheus 3 lets people reckon: `[5m * 2]`, `offset (1h / 2)`. `precedence` is undefined where only
 * one value or a parenthesis may stand, as after `offset`. `step()` and `range()` are 0, for a rule is an instant query.
 */
export function durationSeconds(reader: TokenReader, precedence: number | undefined): number {
  let left = secondsAt(reader);
  while (precedence !== undefined) {
    const { text } = reader.next;
    const binds = BINDS.get(text);
    if (binds === undefined || binds < precedence) break;
    reader.step();
    left = arithmetic(text as ArithmeticOp)(left, durationSeconds(reader, text === '^' ? binds : binds + 1));
  }
  return left;
}

function secondsAt(reader: TokenReader): number {
  const { kind, text, at } = reader.next;
  if (reader.takeSign('-')) return -durationSeconds(reader, 3);
  if (reader.takeSign('+')) return durationSeconds(reader, 3);
  if (reader.takeSign('(')) {
    const inner = durationSeconds(reader, 1);
    reader.expectSign(')');
    return inner;
  }
  if (kind === 'word') return called(reader);
  if (kind !== 'number') reader.unexpected();
  reader.step();
  const value = parseNumber(text);
  if (value === undefined) throw new PromqlError(`duration ${text} cannot be read`, at);
  return value;
}

function called(reader: TokenReader): number {
  if (reader.takeWord('step') || reader.takeWord('range')) {
    reader.expectSign('(');
    reader.expectSign(')');
    return 0;
  }
  const least = reader.takeWord('min_of');
  if (!least && !reader.takeWord('max_of')) reader.unexpected();
  reader.expectSign('(');
  const one = durationSeconds(reader, 1);
  reader.expectSign(',');
  const other = durationSeconds(reader, 1);
  reader.expectSign(')');
  return least ? Math.min(one, other) : Math.max(one, other);
}
