import { closingBracket } from './brackets.ts';
import { calculate, ExpressionProblem, type Integer, isZero, readInteger } from './integers.ts';

/** The variables of an expression. */
interface Variables {
  /** A subscript that can be used twice: the `i++` of `a[i++] += 1` happens once. */
  settle(name: string, subscript: string | null): string | null;
  read(name: string, subscript: string | null): Integer;
  write(name: string, subscript: string | null, value: Integer): void;
}

export type Expression = (variables: Variables) => Integer;

interface Token {
  readonly kind: 'number' | 'name' | 'operator';
  readonly text: string;
  readonly subscript: string | null;
}

const TOKEN =
  /[ \t\n]*(?:(\d[\w@#]*)|([A-Za-z_]\w*)|(<<=|>>=|\*\*|\+\+|--|&&|\|\||<<|>>|[-+*/%&|^<>=!]=|[-+*/%&|^<>=!~?:,()]))/y;

const PRECEDENCE: ReadonlyMap<string, number> = new Map(
  [
    ['||'],
    ['&&'],
    ['|'],
    ['^'],
    ['&'],
    ['==', '!='],
    ['<', '>', '<=', '>='],
    ['<<', '>>'],
    ['+', '-'],
    ['*', '/', '%'],
    ['**'],
  ].flatMap((operators, level) => operators.map((operator) => [operator, level + 1] as const)),
);

const ASSIGNS = /^(?:[-+*/%&|^]|<<|>>)?=$/;

/** Compiles an expression whose substitutions have been made. @throws ExpressionProblem */
export function compileExpression(text: string): Expression {
  return new Compiler(text).whole();
}

class Compiler {
  private readonly text: string;
  private readonly tokens: readonly Token[];
  private at = 0;
  private missing: Expression | null = null;

  constructor(text: string) {
    this.text = text.trim();
    this.tokens = readTokens(text);
  }

  whole(): Expression {
    if (this.tokens.length === 0) return () => 0;
    const expression = this.list();
    if (this.at < this.tokens.length) this.fail('syntax error in expression');
    const { missing } = this;
    if (missing === null) return expression;
    return (variables) => {
      expression(variables);
      return missing(variables);
    };
  }

  /** bash computes as it reads: in `n++ + $empty` the first half has happened when it fails. */
  private missingOperand(): Expression {
    const { at } = this;
    this.missing ??= () => this.fail('syntax error: operand expected', at);
    return this.missing;
  }

  private is(operator: string): boolean {
    const token = this.tokens[this.at];
    return token?.kind === 'operator' && token.text === operator;
  }

  private take(operator: string): boolean {
    const found = this.is(operator);
    if (found) this.at++;
    return found;
  }

  private fail(message: string, at = this.at): never {
    const token = this.tokens[at]?.text ?? this.tokens.at(-1)?.text ?? '';
    throw new ExpressionProblem(`${this.text}: ${message} (error token is "${token}")`);
  }

  private list(): Expression {
    let whole = this.assignment();
    while (this.take(',')) {
      const before = whole;
      const last = this.assignment();
      whole = (variables) => {
        before(variables);
        return last(variables);
      };
    }
    return whole;
  }

  private assignment(): Expression {
    const begin = this.at;
    const target = this.choice();
    const operator = this.tokens[this.at];
    if (operator?.kind !== 'operator' || !ASSIGNS.test(operator.text)) return target;
    const name = this.tokens[begin];
    if (name?.kind !== 'name' || this.at !== begin + 1) this.fail('attempted assignment to non-variable');
    this.at++;
    const value = this.assignment();
    const calculates = operator.text.slice(0, -1);
    return (variables) => {
      const at = calculates === '' ? name.subscript : variables.settle(name.text, name.subscript);
      const old = calculates === '' ? 0 : variables.read(name.text, at);
      const given = value(variables);
      const result = calculates === '' ? given : calculate(calculates, old, given);
      variables.write(name.text, at, result);
      return result;
    };
  }

  private choice(): Expression {
    const condition = this.binary(1);
    if (!this.take('?')) return condition;
    const then = this.list();
    if (!this.take(':')) this.fail("`:' expected for conditional expression");
    const otherwise = this.choice();
    return (variables) => (isZero(condition(variables)) ? otherwise(variables) : then(variables));
  }

  private binary(lowest: number): Expression {
    let left = this.unary();
    for (;;) {
      const token = this.tokens[this.at];
      const level = token?.kind === 'operator' ? (PRECEDENCE.get(token.text) ?? 0) : 0;
      if (token === undefined || level < lowest) return left;
      this.at++;
      // A power is taken from the right.
      const right = this.binary(token.text === '**' ? level : level + 1);
      left = joined(token.text, left, right);
    }
  }

  private unary(): Expression {
    const token = this.tokens[this.at++];
    if (token === undefined) return this.missingOperand();
    if (token.kind === 'number') {
      const value = readInteger(token.text);
      return () => value;
    }
    if (token.kind === 'name') return this.variable(token);
    switch (token.text) {
      case '(': {
        const inner = this.list();
        if (!this.take(')')) this.fail("missing `)'");
        return inner;
      }
      case '++':
      case '--':
        return this.stepBefore(token.text);
      case '-': {
        const operand = this.unary();
        return (variables) => calculate('-', 0, operand(variables));
      }
      case '+':
        return this.unary();
      case '!': {
        const operand = this.unary();
        return (variables) => (isZero(operand(variables)) ? 1 : 0);
      }
      case '~': {
        const operand = this.unary();
        return (variables) => calculate('-', -1, operand(variables));
      }
      default:
        this.at--;
        return this.missingOperand();
    }
  }

  /** A variable, and `x++` or `x--`. */
  private variable({ text, subscript }: Token): Expression {
    const step = this.take('++') ? 1 : this.take('--') ? -1 : 0;
    if (step === 0) return (variables) => variables.read(text, subscript);
    return (variables) => {
      const at = variables.settle(text, subscript);
      const old = variables.read(text, at);
      variables.write(text, at, calculate('+', old, step));
      return old;
    };
  }

  private stepBefore(operator: string): Expression {
    const token = this.tokens[this.at];
    if (token?.kind !== 'name') {
      // `--5` is two signs.
      return this.unary();
    }
    this.at++;
    const step = operator === '++' ? 1 : -1;
    return (variables) => {
      const at = variables.settle(token.text, token.subscript);
      const value = calculate('+', variables.read(token.text, at), step);
      variables.write(token.text, at, value);
      return value;
    };
  }
}

function joined(operator: string, left: Expression, right: Expression): Expression {
  if (operator === '&&') return (variables) => (isZero(left(variables)) || isZero(right(variables)) ? 0 : 1);
  if (operator === '||') return (variables) => (isZero(left(variables)) && isZero(right(variables)) ? 0 : 1);
  return (variables) => calculate(operator, left(variables), right(variables));
}

function readTokens(text: string): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  for (;;) {
    TOKEN.lastIndex = at;
    const found = TOKEN.exec(text);
    if (found === null) break;
    at = TOKEN.lastIndex;
    const [, number, name, operator] = found;
    // Beside no variable, as in `5--3`, they are two signs.
    if (
      (operator === '++' || operator === '--') &&
      tokens.at(-1)?.kind !== 'name' &&
      !/^\s*[A-Za-z_]/.test(text.slice(at))
    ) {
      tokens.push({ kind: 'operator', text: text.charAt(--at), subscript: null });
      continue;
    }
    let subscript: string | null = null;
    if (name !== undefined && text[at] === '[') {
      const end = closingBracket(text, at);
      subscript = text.slice(at + 1, end);
      at = end + 1;
    }
    const kind = number !== undefined ? 'number' : name !== undefined ? 'name' : 'operator';
    tokens.push({ kind, text: (number ?? name ?? operator) as string, subscript });
  }
  // A carriage return, as behind the value of a header, is no blank.
  const rest = text.slice(at).replace(/^[ \t\n]+|[ \t\n]+$/g, '');
  if (rest !== '') {
    throw new ExpressionProblem(`${text.trim()}: syntax error: invalid arithmetic operator (error token is "${rest}")`);
  }
  return tokens;
}
