import { Failure } from '../../language/leave.ts';
import type { Key } from './array.ts';
import type { Machine } from './code.ts';
import { type Code, chosen, combined, evaluate, plain, type Target, waiting } from './code.ts';
import { asPattern, callBuiltin } from './functions.ts';
import type { Token } from './tokens.ts';
import { compare, isTrue, negated, signed, type Value } from './values.ts';

/** Reads expressions, the weakest operator first, into {@link Code}. */
export class ExpressionReader {
  protected at = 0;
  protected readonly tokens: readonly Token[];
  /** In the list of `print`, `>` names a file; in the head of a `for`, `in` belongs to the loop. */
  protected greaterRedirects = false;
  protected inLoops = false;

  constructor(tokens: readonly Token[]) {
    this.tokens = tokens;
  }

  protected get token(): Token {
    return this.tokens[this.at] as Token;
  }

  protected is(...texts: readonly string[]): boolean {
    const { kind, text } = this.token;
    return (kind === 'operator' || kind === 'keyword') && texts.includes(text);
  }

  protected take(...texts: readonly string[]): string | null {
    if (!this.is(...texts)) return null;
    return (this.tokens[this.at++] as Token).text;
  }

  protected demand(text: string): void {
    if (this.take(text) === null) this.fail();
  }

  protected fail(): never {
    const { text, kind, line } = this.token;
    throw new Failure(
      `line ${line}: syntax error at or near ${kind === 'end' ? 'end of file' : text === '\n' ? 'end of line' : text}`,
      2,
    );
  }

  protected skipLines(): void {
    while (this.take('\n') !== null);
  }

  expression(): Code {
    return this.choice();
  }

  /** An assignment takes all that follows, wherever it stands: `a && b = 1`. */
  private assignment(left: Code): Code {
    const operator = left.target === null ? null : this.take('=', '+=', '-=', '*=', '/=', '%=', '^=');
    if (operator === null) return left;
    this.skipLines();
    const sign = operator.slice(0, -1);
    const make: Make = (machine, old, value) =>
      sign === '' ? value : signed(machine.calculate(sign, old, value), old, value);
    return assigned(left.target as Target, this.expression(), make, (_, value) => value);
  }

  private choice(): Code {
    const condition = this.either();
    if (this.take('?') === null) return condition;
    this.skipLines();
    const then = this.expression();
    this.skipLines();
    this.demand(':');
    this.skipLines();
    const otherwise = this.expression();
    return chosen(condition, (_, value) => (isTrue(value) ? then : otherwise), [then, otherwise]);
  }

  private either(): Code {
    let left = this.both();
    while (this.take('||') !== null) {
      this.skipLines();
      const right = truthOf(this.both());
      left = chosen(left, (_, value) => (isTrue(value) ? 1 : right), [right]);
    }
    return left;
  }

  private both(): Code {
    let left = this.membership();
    while (this.take('&&') !== null) {
      this.skipLines();
      const right = truthOf(this.membership());
      left = chosen(left, (_, value) => (isTrue(value) ? right : 0), [right]);
    }
    return left;
  }

  private membership(): Code {
    let left = this.matching();
    while (!this.inLoops && this.take('in') !== null) left = this.isIn([left]);
    return left;
  }

  protected isIn(keys: readonly Code[]): Code {
    const { text } = this.tokens[this.at++] as Token;
    return combined(keys, (machine, values) => (machine.cell(text).elements.has(machine.key(values)) ? 1 : 0));
  }

  private matching(): Code {
    let left = this.comparison();
    for (let operator = this.take('~', '!~'); operator !== null; operator = this.take('~', '!~')) {
      const wanted = operator === '~';
      const [text, pattern] = [left, asPattern(this.comparison())];
      left = combined([text, pattern], (machine, [one, other]) =>
        machine.regex(machine.text(other)).test(machine.text(one)) === wanted ? 1 : 0,
      );
    }
    return left;
  }

  private comparison(): Code {
    let left = this.concatenation();
    const operators = ['<', '<=', '==', '!=', '>=', ...(this.greaterRedirects ? [] : ['>'])];
    while (this.is('|') && this.tokens[this.at + 1]?.text === 'getline') {
      this.at += 2;
      left = this.getline('command', left);
    }
    while (this.is(...operators)) {
      const operator = this.take(...operators) as string;
      left = combined([left, this.concatenation()], (machine, [one, other]) =>
        holds(operator, compare(one, other, machine.format)) ? 1 : 0,
      );
    }
    return left;
  }

  /** `getline`, `getline < file` and `command | getline`, each with or without a variable. */
  private getline(from: 'input' | 'file' | 'command', source: Code | null): Code {
    const begins = this.token.kind === 'name' || this.is('$');
    const target = begins ? this.primary().target : null;
    const file = from === 'input' && this.take('<') !== null ? this.primary() : null;
    const path = source ?? file;
    const kind = file === null ? from : 'file';
    return waiting(function* (machine) {
      const name = path === null ? '' : machine.text(yield* evaluate(path, machine));
      const line = yield* machine.readFrom(kind, name);
      if (typeof line === 'number') return line;
      if (target === null) machine.record.set(line);
      else yield* machine.assign(target, machine.input(line));
      return 1;
    });
  }

  private concatenation(): Code {
    let left = this.sum();
    while (this.beginsOperand()) {
      left = combined([left, this.sum()], (machine, [one, other]) => machine.text(one) + machine.text(other));
    }
    return left;
  }

  private beginsOperand(): boolean {
    const { kind } = this.token;
    if (['number', 'string', 'name', 'call', 'function'].includes(kind)) return true;
    return this.is('$', '(', '!', '-', '+', '++', '--') && !(this.is('!') && this.tokens[this.at + 1]?.text === '=');
  }

  private sum(): Code {
    return this.binary(['+', '-'], () => this.binary(['*', '/', '%'], () => this.unary()));
  }

  private binary(operators: readonly string[], operand: () => Code): Code {
    let left = operand();
    for (let operator = this.take(...operators); operator !== null; operator = this.take(...operators)) {
      const sign = operator;
      left = combined([left, operand()], (machine, [one, other]) =>
        signed(machine.calculate(sign, one, other), one, other),
      );
    }
    return left;
  }

  private unary(): Code {
    const sign = this.take('!', '-', '+');
    if (sign === null) return this.power();
    const operand = this.unary();
    if (sign === '!') return combined([operand], (_, [value]) => (isTrue(value) ? 0 : 1));
    return combined([operand], (machine, [value]) =>
      sign === '-' ? negated(value) : signed(machine.calculate(sign, 0, value), value),
    );
  }

  private power(): Code {
    const base = this.stepped();
    if (this.take('^') === null) return base;
    return combined([base, this.unary()], (machine, [one, other]) =>
      signed(machine.calculate('^', one, other), one, other),
    );
  }

  /** `x++` and `x--` */
  private stepped(): Code {
    const operand = this.primary();
    const step = operand.target === null ? null : this.take('++', '--');
    if (step === null) return this.assignment(operand);
    const by = step === '++' ? 1 : -1;
    const make: Make = (machine, old) => machine.calculate('+', old, by);
    return assigned(operand.target as Target, null, make, (machine, value) => machine.calculate('-', value, by));
  }

  protected primary(): Code {
    const { kind, text } = this.tokens[this.at++] as Token;
    switch (kind) {
      case 'number': {
        const value = Number(text);
        return plain(() => value);
      }
      case 'string':
        return plain(() => text);
      case 'regex':
        return { ...plain((machine) => (machine.regex(text).test(machine.record.text) ? 1 : 0)), regex: text };
      case 'function':
        return this.builtin(text);
      case 'call':
        return this.call(text);
      case 'name':
        return this.variable(text);
    }
    switch (text) {
      case '(':
        return this.group();
      case '$': {
        if (this.token.kind === 'number' && !Number.isInteger(Number(this.token.text))) this.fail();
        const step = this.take('++', '--');
        const index = step === null ? this.primary() : this.before(step);
        return {
          ...combined([index], (machine, [value]) => machine.record.get(machine.number(value))),
          target: { kind: 'field', index },
        };
      }
      case '++':
      case '--':
        return this.before(text);
      case '-':
      case '+':
      case '!':
        this.at--;
        return this.unary();
      case 'getline':
        return this.getline('input', null);
    }
    this.at--;
    return this.fail();
  }

  private before(step: string): Code {
    const operand = this.primary();
    if (operand.target === null) return this.fail();
    const by = step === '++' ? 1 : -1;
    const make: Make = (machine, old) => machine.calculate('+', old, by);
    return assigned(operand.target, null, make, (_, value) => value);
  }

  /** `(a)`, or `(a, b) in array`. */
  private group(): Code {
    const { greaterRedirects, inLoops } = this;
    this.greaterRedirects = this.inLoops = false;
    const items = this.list(')');
    Object.assign(this, { greaterRedirects, inLoops });
    const [only] = items;
    if (only === undefined) return this.fail();
    if (items.length === 1) return { ...only, target: null, regex: null };
    return this.take('in') === null ? this.grouped(items) : this.isIn(items);
  }

  /** `print (a, b)`: overridden where such a list has a meaning. */
  protected grouped(_items: readonly Code[]): Code {
    return this.fail();
  }

  /** Expressions up to a closing bracket, which is read as well. */
  protected list(end: string): Code[] {
    const items: Code[] = [];
    this.skipLines();
    while (this.take(end) === null) {
      if (items.length > 0) this.demand(',');
      this.skipLines();
      items.push(this.expression());
      this.skipLines();
    }
    return items;
  }

  private arguments(): Code[] {
    const { greaterRedirects, inLoops } = this;
    this.greaterRedirects = this.inLoops = false;
    const items = this.take('(') === null ? [] : this.list(')');
    Object.assign(this, { greaterRedirects, inLoops });
    return items;
  }

  private builtin(name: string): Code {
    const hasList = this.is('(');
    if (!hasList && name !== 'length') this.fail();
    return callBuiltin(name, this.arguments());
  }

  private call(name: string): Code {
    const args = this.arguments();
    return waiting((machine) => machine.call(name, args));
  }

  private variable(name: string): Code {
    if (this.take('[') === null) return plain((machine) => machine.read(name), { kind: 'variable', name });
    const keys = this.list(']');
    const key = combined(keys, (machine, values) => machine.key(values));
    return {
      ...combined([key], (machine, [at]) => machine.cell(name).elements.get(at as Key)),
      target: { kind: 'element', name, key },
    };
  }
}

/** What is stored, from the old value and the operand. */
type Make = (machine: Machine, old: Value, operand: Value) => Value;

/** An assignment; its subscript is evaluated once. `result` is what the expression itself comes to. */
function assigned(
  target: Target,
  operand: Code | null,
  make: Make,
  result: (machine: Machine, stored: Value) => Value,
): Code {
  const key = target.kind === 'element' ? target.key : target.kind === 'field' ? target.index : null;
  const store = (machine: Machine, at: Value, given: Value): Value => {
    const stored = make(machine, machine.readTarget(target, at), given);
    machine.assignNow(target, at, stored);
    return result(machine, stored);
  };
  if (operand?.now !== null && key?.now !== null) {
    return plain((machine) => store(machine, key?.now?.(machine), operand?.now?.(machine)));
  }
  return waiting(function* (machine) {
    const at = key === null ? undefined : yield* evaluate(key, machine);
    return store(machine, at, operand === null ? undefined : yield* evaluate(operand, machine));
  });
}

function holds(operator: string, order: number): boolean {
  switch (operator) {
    case '<':
      return order < 0;
    case '<=':
      return order <= 0;
    case '==':
      return order === 0;
    case '!=':
      return order !== 0;
    case '>=':
      return order >= 0;
    default:
      return order > 0;
  }
}

function truthOf(code: Code): Code {
  return combined([code], (_, [value]) => (isTrue(value) ? 1 : 0));
}
