/**
 * The 64-bit integers of bash and expr: plain numbers as long as they are exact, BigInt beyond (timestamps in nanoseconds).
 */
export type Integer = number | bigint;

/** A mistake in an expression, as bash prints it. */
export class ExpressionProblem {
  readonly message: string;

  constructor(message: string) {
    this.message = message;
  }
}

const wide = (value: Integer): bigint => BigInt.asIntN(64, BigInt(value));

function narrow(value: bigint): Integer {
  const inRange = value >= BigInt(Number.MIN_SAFE_INTEGER) && value <= BigInt(Number.MAX_SAFE_INTEGER);
  return inRange ? Number(value) : value;
}

/** Operators whose result leaves the exact range at worst; they are repeated with BigInt then. */
function exactly(operator: string, one: number, other: number): number | null {
  switch (operator) {
    case '+':
      return one + other;
    case '-':
      return one - other;
    case '*':
      return one * other;
    case '/':
      return Math.trunc(one / other);
    case '%':
      return one % other;
    default:
      return null;
  }
}

function widely(operator: string, one: bigint, other: bigint): bigint {
  switch (operator) {
    case '+':
      return one + other;
    case '-':
      return one - other;
    case '*':
      return one * other;
    case '/':
      return one / other;
    case '%':
      return one % other;
    case '**':
      return power(one, other);
    case '<<':
      return one << (other & 63n);
    case '>>':
      return one >> (other & 63n);
    case '&':
      return one & other;
    case '|':
      return one | other;
    case '^':
      return one ^ other;
    default:
      throw new Error(`no operator ${operator}`);
  }
}

function power(base: bigint, exponent: bigint): bigint {
  if (exponent < 0n) throw new ExpressionProblem('exponent less than 0');
  let result = 1n;
  for (let left = exponent; left > 0n; left >>= 1n) {
    if ((left & 1n) === 1n) result = BigInt.asIntN(64, result * base);
    base = BigInt.asIntN(64, base * base);
  }
  return result;
}

export function compare(operator: string, one: Integer, other: Integer): boolean | null {
  switch (operator) {
    case '<':
      return one < other;
    case '>':
      return one > other;
    case '<=':
      return one <= other;
    case '>=':
      return one >= other;
    case '==':
      // biome-ignore lint/suspicious/noDoubleEquals: a number and a BigInt may be equal
      return one == other;
    case '!=':
      // biome-ignore lint/suspicious/noDoubleEquals: as above
      return one != other;
    default:
      return null;
  }
}

/** @throws ExpressionProblem for a division by 0 */
export function calculate(operator: string, one: Integer, other: Integer): Integer {
  const held = compare(operator, one, other);
  if (held !== null) return held ? 1 : 0;
  if ((operator === '/' || operator === '%') && isZero(other)) throw new ExpressionProblem('division by 0');
  if (typeof one === 'number' && typeof other === 'number') {
    const result = exactly(operator, one, other);
    // A result of -0 is 0 here.
    if (result !== null && Number.isSafeInteger(result)) return result + 0;
  }
  return narrow(BigInt.asIntN(64, widely(operator, wide(one), wide(other))));
}

export function isZero(value: Integer): boolean {
  return typeof value === 'number' ? value === 0 : value === 0n;
}

/** Decimal, octal (`010`), hexadecimal (`0x1f`) or `base#digits`. @throws ExpressionProblem */
export function readInteger(text: string): Integer {
  if (/^(0|[1-9]\d{0,14})$/.test(text)) return Number(text);
  const based = /^(\d+)#([\w@]+)$/.exec(text);
  if (based !== null) return readBased(text, Number(based[1]), based[2] as string);
  if (/^0[0-7]+$/.test(text)) return narrow(wide(BigInt(`0o${text.slice(1)}`)));
  if (/^0\d/.test(text)) throw new ExpressionProblem(`${text}: value too great for base (error token is "${text}")`);
  if (/^(0[xX][\da-fA-F]+|\d+)$/.test(text)) return narrow(wide(BigInt(text)));
  throw new ExpressionProblem(`${text}: syntax error: invalid arithmetic operator`);
}

function readBased(text: string, base: number, digits: string): Integer {
  if (base < 2 || base > 64) throw new ExpressionProblem(`${text}: invalid arithmetic base (error token is "${text}")`);
  let value = 0n;
  for (const digit of digits) {
    const at = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ@_'.indexOf(
      base <= 36 ? digit.toLowerCase() : digit,
    );
    if (at >= base) throw new ExpressionProblem(`${text}: value too great for base (error token is "${text}")`);
    value = value * BigInt(base) + BigInt(at);
  }
  return narrow(wide(value));
}
