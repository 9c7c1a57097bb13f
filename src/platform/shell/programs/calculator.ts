import { notModelled } from '../language/leave.ts';
import { compare, ExpressionProblem } from '../text/integers.ts';

/** A decimal number: digits without their point, and how many of them stand behind it. */
interface Decimal {
  readonly digits: bigint;
  readonly scale: number;
}

const TOKEN = /\s*(\d*\.\d+|\d+\.?|[a-z]\w*|[<>=!]=|&&|\|\||[-+*/%^]=|\+\+|--|[-+*/%^()<>=!,])/y;
const LEVELS: readonly (readonly string[])[] = [
  ['||'],
  ['&&'],
  ['<', '>', '<=', '>=', '==', '!='],
  ['+', '-'],
  ['*', '/', '%'],
];

const power = (scale: number): bigint => 10n ** BigInt(scale);
const widen = (value: Decimal, scale: number): bigint => value.digits * power(scale - value.scale);
const number = (text: string): Decimal => {
  const [whole = '', fraction = ''] = text.split('.');
  return { digits: BigInt(whole + fraction || '0'), scale: fraction.length };
};
const truth = (holds: boolean): Decimal => ({ digits: holds ? 1n : 0n, scale: 0 });

function cut(value: Decimal, scale: number): Decimal {
  return value.scale <= scale ? value : { digits: value.digits / power(value.scale - scale), scale };
}

/** The expressions of bc: decimal numbers of any length, cut off at `scale`. */
export class Calculator {
  private scale: number;
  private readonly variables = new Map<string, Decimal>();
  private tokens: string[] = [];
  private at = 0;

  constructor(scale: number) {
    this.scale = scale;
  }

  /** Runs one statement; answers what it prints. @throws ExpressionProblem */
  run(text: string): string {
    const lacking = /\b(?:[io]base|define|for|if|last|print|while|[acejls](?=\())\b|\+\+|--|["[{A-F]/.exec(text);
    if (lacking !== null) throw notModelled(`\`${lacking[0]}'`);
    this.tokens = this.readTokens(text);
    this.at = 0;
    const [name, equals] = this.tokens;
    if (name === undefined) return '';
    if (/\w\s*=[^=(]*(?:[<>&|]|[=!]=)/.test(text)) throw notModelled('an assignment within a comparison');
    const value = this.assignment();
    if (this.at < this.tokens.length) throw new ExpressionProblem('syntax error');
    return /^[a-z]/.test(name) && /^(=|[-+*/%^]=)$/.test(equals ?? '') ? '' : shown(value);
  }

  private readTokens(text: string): string[] {
    const tokens: string[] = [];
    TOKEN.lastIndex = 0;
    let end = 0;
    for (let found = TOKEN.exec(text); found !== null; found = TOKEN.exec(text)) {
      tokens.push(found[1] as string);
      end = TOKEN.lastIndex;
    }
    if (text.slice(end).trim() !== '') throw new ExpressionProblem('syntax error');
    return tokens;
  }

  private assignment(): Decimal {
    const [name, equals] = this.tokens.slice(this.at, this.at + 2);
    if (name === undefined || !/^[a-z]/.test(name) || !/^(=|[-+*/%^]=)$/.test(equals ?? '')) return this.level(0);
    this.at += 2;
    const given = this.assignment();
    const value = equals === '=' ? given : this.combine((equals as string).charAt(0), this.read(name), given);
    if (name === 'scale') this.scale = Number(cut(value, 0).digits);
    else this.variables.set(name, value);
    return value;
  }

  private read(name: string): Decimal {
    if (name === 'scale') return { digits: BigInt(this.scale), scale: 0 };
    return this.variables.get(name) ?? { digits: 0n, scale: 0 };
  }

  private level(index: number): Decimal {
    const operators = LEVELS[index];
    if (operators === undefined) return this.raised();
    let left = this.level(index + 1);
    for (let next = this.tokens[this.at]; next !== undefined && operators.includes(next); next = this.tokens[this.at]) {
      this.at++;
      left = this.combine(next, left, this.level(index + 1));
    }
    return left;
  }

  private raised(): Decimal {
    const base = this.unary();
    if (this.tokens[this.at] !== '^') return base;
    this.at++;
    return this.combine('^', base, this.raised());
  }

  private unary(): Decimal {
    const token = this.tokens[this.at++];
    if (token === '-') {
      const value = this.unary();
      return { digits: -value.digits, scale: value.scale };
    }
    if (token === '!') return truth(this.level(2).digits === 0n);
    if (token === '(') return this.closed(this.assignment());
    if (token !== undefined && /^[\d.]/.test(token)) return number(token);
    if (token === undefined || !/^[a-z]/.test(token)) throw new ExpressionProblem('syntax error');
    if (this.tokens[this.at] !== '(') return this.read(token);
    this.at++;
    return this.call(token, this.closed(this.assignment()));
  }

  private closed(value: Decimal): Decimal {
    if (this.tokens[this.at++] !== ')') throw new ExpressionProblem('syntax error');
    return value;
  }

  private call(name: string, value: Decimal): Decimal {
    if (name === 'length') return { digits: BigInt(String(value.digits).replace('-', '').length), scale: 0 };
    if (name === 'scale') return { digits: BigInt(value.scale), scale: 0 };
    if (name !== 'sqrt') throw new ExpressionProblem(`Function ${name} not defined.`);
    if (value.digits < 0n) throw new ExpressionProblem('Square root of a negative number');
    const scale = Math.max(this.scale, value.scale);
    return { digits: root(widen(value, 2 * scale)), scale };
  }

  private combine(operator: string, left: Decimal, right: Decimal): Decimal {
    const scale = Math.max(left.scale, right.scale);
    const [one, other] = [widen(left, scale), widen(right, scale)];
    switch (operator) {
      case '+':
        return { digits: one + other, scale };
      case '-':
        return { digits: one - other, scale };
      case '*': {
        const product = { digits: left.digits * right.digits, scale: left.scale + right.scale };
        return cut(product, Math.min(product.scale, Math.max(this.scale, scale)));
      }
      case '/':
        return this.divide(left, right);
      case '%': {
        const quotient = this.divide(left, right);
        return this.combine('-', left, { digits: quotient.digits * right.digits, scale: quotient.scale + right.scale });
      }
      case '^':
        return this.power(left, Number(cut(right, 0).digits));
      case '&&':
        return truth(one !== 0n && other !== 0n);
      case '||':
        return truth(one !== 0n || other !== 0n);
      default:
        return truth(compare(operator, one, other) === true);
    }
  }

  private divide(left: Decimal, right: Decimal): Decimal {
    if (right.digits === 0n) throw new ExpressionProblem('Divide by zero');
    return {
      digits: (left.digits * power(this.scale + right.scale)) / (right.digits * power(left.scale)),
      scale: this.scale,
    };
  }

  private power(base: Decimal, exponent: number): Decimal {
    if (exponent > 10_000) throw notModelled('so high a power');
    if (exponent < 0)
      return this.divide(
        { digits: 1n, scale: 0 },
        { digits: base.digits ** BigInt(-exponent), scale: base.scale * -exponent },
      );
    const value = { digits: base.digits ** BigInt(exponent), scale: base.scale * exponent };
    return cut(value, Math.min(value.scale, Math.max(this.scale, base.scale)));
  }
}

/** The greatest integer whose square is not above `value` (Newton). */
function root(value: bigint): bigint {
  if (value < 2n) return value;
  let guess = 1n << BigInt(Math.ceil(value.toString(2).length / 2));
  for (;;) {
    const next = (guess + value / guess) >> 1n;
    if (next >= guess) return guess;
    guess = next;
  }
}

/** As bc prints: no zero before the point. */
function shown({ digits, scale }: Decimal): string {
  if (digits === 0n) return '0';
  const text = String(digits < 0n ? -digits : digits).padStart(scale + 1, '0');
  const whole = text.slice(0, text.length - scale).replace(/^0$/, '');
  const fraction = scale === 0 ? '' : `.${text.slice(-scale)}`;
  return `${digits < 0n ? '-' : ''}${whole}${fraction}`;
}
