import { compares, holdsOf } from '../language/condition.ts';
import { Failure, WrongUse } from '../language/leave.ts';
import type { Shell } from '../language/shell.ts';

const UNARY = /^-[a-hknoprstuvwxzGLNORS]$/;
const BINARY = /^(?:=|==|!=|<|>|-(?:eq|ne|lt|le|gt|ge|nt|ot|ef))$/;

/** `test` and `[`: up to four arguments their number decides what they mean (POSIX). */
export function test(shell: Shell, args: readonly string[]): number {
  try {
    return new Expression(shell, args).holds() ? 0 : 1;
  } catch (error) {
    // Whatever is wrong with an expression is 2, never "does not hold".
    if (error instanceof Failure && !(error instanceof WrongUse)) throw new Failure(error.message, 2);
    throw error;
  }
}

export function bracket(shell: Shell, args: readonly string[]): number {
  if (args.at(-1) !== ']') throw new Failure("missing `]'", 2);
  return test(shell, args.slice(0, -1));
}

class Expression {
  private readonly shell: Shell;
  private readonly args: readonly string[];
  private at = 0;

  constructor(shell: Shell, args: readonly string[]) {
    this.shell = shell;
    this.args = args;
  }

  holds(): boolean {
    const [first = '', second = '', third = ''] = this.args;
    switch (this.args.length) {
      case 0:
        return false;
      case 1:
        return first !== '';
      case 2:
        if (first === '!') return second === '';
        if (!UNARY.test(first)) throw new Failure(`${first}: unary operator expected`);
        return holdsOf(this.shell, first, second);
      case 3:
        if (BINARY.test(second)) return compares(this.shell, first, second, third);
        if (second === '-a') return first !== '' && third !== '';
        if (second === '-o') return first !== '' || third !== '';
        if (first === '(' && third === ')') return second !== '';
        break;
    }
    if (first === '!' && this.args.length <= 4) return !new Expression(this.shell, this.args.slice(1)).holds();
    if (first === '(' && this.args.length === 4 && this.args[3] === ')')
      return new Expression(this.shell, [second, third]).holds();
    const held = this.either();
    if (this.at < this.args.length) throw new Failure('too many arguments');
    return held;
  }

  private either(): boolean {
    let held = this.all();
    while (this.take('-o')) held = this.all() || held;
    return held;
  }

  private all(): boolean {
    let held = this.one();
    while (this.take('-a')) held = this.one() && held;
    return held;
  }

  private one(): boolean {
    if (this.take('!')) return !this.one();
    if (this.take('(')) {
      const held = this.either();
      if (!this.take(')')) throw new Failure("`)' expected");
      return held;
    }
    const [first, second = '', third = ''] = this.args.slice(this.at);
    if (first === undefined) throw new Failure('argument expected');
    if (BINARY.test(second) && this.at + 2 < this.args.length) {
      this.at += 3;
      return compares(this.shell, first, second, third);
    }
    if (UNARY.test(first) && this.at + 1 < this.args.length) {
      this.at += 2;
      return holdsOf(this.shell, first, second);
    }
    this.at++;
    return first !== '';
  }

  private take(word: string): boolean {
    if (this.args[this.at] !== word) return false;
    this.at++;
    return true;
  }
}
