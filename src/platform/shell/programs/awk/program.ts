import type { Steps } from '../../kernel/process.ts';
import { Failure } from '../../language/leave.ts';
import { type Code, evaluate, plain, type Run } from './code.ts';
import { ExpressionReader } from './expressions.ts';
import { ValuesMissing } from './functions.ts';
import { readTokens, type Token } from './tokens.ts';
import { isTrue, type Value } from './values.ts';

interface AwkFunction {
  readonly parameters: readonly string[];
  readonly body: Run;
}

export interface Program {
  readonly begin: readonly Run[];
  readonly end: readonly Run[];
  readonly rules: readonly Run[];
  readonly functions: ReadonlyMap<string, AwkFunction>;
}

/** Compiles a program of awk. @throws Failure in awk's words */
export function compileAwk(text: string): Program {
  return new ProgramReader(readTokens(text)).program();
}

const PRINT_RECORD: Run = function* (machine) {
  yield* machine.print(machine.record.text + machine.readText('ORS'), '', '');
  return 'on';
};

class ProgramReader extends ExpressionReader {
  /** The list of `print (a, b)`, when the last group was one. */
  private groupList: readonly Code[] | null = null;
  private ranges = 0;
  private loops = 0;
  /** What is being read: `next` and `return` do not belong everywhere. */
  private part = '';

  program(): Program {
    const begin: Run[] = [];
    const end: Run[] = [];
    const rules: Run[] = [];
    const functions = new Map<string, AwkFunction>();
    for (this.skipEnds(); this.token.kind !== 'end'; this.skipEnds()) {
      this.part = this.token.text;
      if (this.take('BEGIN') !== null) begin.push(this.block());
      else if (this.take('END') !== null) end.push(this.block());
      else if (this.take('function') !== null) {
        const name = (this.tokens[this.at++] as Token).text;
        functions.set(name, this.definition());
      } else rules.push(this.rule());
    }
    const unknown = this.tokens.find(({ kind, text }) => kind === 'call' && !functions.has(text));
    if (unknown !== undefined) throw new Failure(`function ${unknown.text} never defined`, 2);
    return { begin, end, rules, functions };
  }

  private skipEnds(): void {
    while (this.take('\n', ';') !== null);
  }

  private definition(): AwkFunction {
    const parameters: string[] = [];
    this.demand('(');
    while (this.take(')') === null)
      if (this.take(',', '\n') === null) parameters.push((this.tokens[this.at++] as Token).text);
    this.skipLines();
    return { parameters, body: this.block() };
  }

  /** `pattern { ... }`, `from, to { ... }`, either of the two alone. */
  private rule(): Run {
    const first = this.is('{') ? null : this.expression();
    let last: Code | null = null;
    if (first !== null && this.take(',') !== null) {
      this.skipLines();
      last = this.expression();
    }
    const body = this.is('{') ? this.block() : PRINT_RECORD;
    if (first === null) return body;
    const range = this.ranges++;
    return function* (machine) {
      const within = machine.openRanges.has(range);
      if (!within && !isTrue(yield* evaluate(first, machine))) return 'on';
      if (last !== null) {
        if (isTrue(yield* evaluate(last, machine))) machine.openRanges.delete(range);
        else machine.openRanges.add(range);
      }
      return yield* body(machine);
    };
  }

  private block(): Run {
    this.demand('{');
    const statements: Run[] = [];
    for (this.skipEnds(); this.take('}') === null; this.skipEnds()) statements.push(this.statement());
    return function* (machine) {
      for (const statement of statements) {
        const outcome = yield* statement(machine);
        if (outcome !== 'on') return outcome;
      }
      return 'on';
    };
  }

  private body(): Run {
    this.skipLines();
    // An empty statement: `while (x);`
    if (this.take(';') !== null) return loopOnce;
    return this.statement();
  }

  private statement(): Run {
    if (this.is('{')) return this.block();
    const keyword = this.take('if', 'while', 'do', 'for', 'next', 'nextfile', 'break', 'continue', 'exit', 'return');
    if (keyword === 'if') return this.conditional();
    if (keyword === 'while' || keyword === 'do' || keyword === 'for') {
      this.loops++;
      const rounds =
        keyword === 'do'
          ? this.doLoop()
          : keyword === 'for'
            ? this.forLoop()
            : loop(this.condition(), this.body(), null);
      this.loops--;
      return rounds;
    }
    const run = keyword === null ? this.simple() : this.leaving(keyword);
    if (!this.is('}') && this.token.kind !== 'end' && this.take(';', '\n') === null) this.fail();
    return run;
  }

  private condition(): Code {
    this.demand('(');
    const condition = this.expression();
    this.demand(')');
    return condition;
  }

  private conditional(): Run {
    const condition = this.condition();
    const then = this.body();
    const before = this.at;
    this.skipEnds();
    const otherwise = this.take('else') === null ? null : this.body();
    if (otherwise === null) this.at = before;
    return function* (machine) {
      if (isTrue(yield* evaluate(condition, machine))) return yield* then(machine);
      return otherwise === null ? 'on' : yield* otherwise(machine);
    };
  }

  private doLoop(): Run {
    const body = this.body();
    this.skipEnds();
    this.demand('while');
    const condition = this.condition();
    const again = loop(condition, body, null);
    return function* (machine) {
      const outcome = yield* body(machine);
      if (outcome === 'break') return 'on';
      return outcome === 'on' || outcome === 'continue' ? yield* again(machine) : outcome;
    };
  }

  private forLoop(): Run {
    this.demand('(');
    const [variable, word, array, end] = this.tokens.slice(this.at, this.at + 4);
    if (variable?.kind === 'name' && word?.text === 'in' && end?.text === ')') {
      this.at += 4;
      return overKeys(variable.text, (array as Token).text, this.body());
    }
    const first = this.is(';') ? null : this.simple();
    this.demand(';');
    this.skipLines();
    const condition = this.is(';') ? plain(() => 1) : this.expression();
    this.demand(';');
    this.skipLines();
    const step = this.is(')') ? null : this.simple();
    this.demand(')');
    const rounds = loop(condition, this.body(), step);
    return function* (machine) {
      if (first !== null) yield* first(machine);
      return yield* rounds(machine);
    };
  }

  private leaving(keyword: string): Run {
    if ((keyword === 'break' || keyword === 'continue') && this.loops === 0) this.fail();
    if (keyword === 'return' ? this.part !== 'function' : keyword === 'next' && /^(?:BEGIN|END)$/.test(this.part))
      this.fail();
    const hasValue =
      (keyword === 'exit' || keyword === 'return') && !this.is(';', '\n', '}') && this.token.kind !== 'end';
    const value = hasValue ? this.expression() : null;
    return function* (machine) {
      if (value !== null) {
        const result = yield* evaluate(value, machine);
        if (keyword === 'exit') machine.code = machine.number(result) & 255;
        else machine.returned = result;
      }
      if (keyword === 'nextfile') machine.leaveFile();
      return (keyword === 'nextfile' ? 'next' : keyword) as 'next';
    };
  }

  private simple(): Run {
    const keyword = this.take('print', 'printf', 'delete');
    if (keyword === 'delete') return this.deletion();
    if (keyword !== null) return this.printing(keyword === 'printf');
    const expression = this.expression();
    return function* (machine) {
      yield* evaluate(expression, machine);
      return 'on';
    };
  }

  private deletion(): Run {
    const { text } = this.tokens[this.at++] as Token;
    const keys = this.take('[') === null ? null : this.list(']');
    return function* (machine) {
      const { elements } = machine.cell(text);
      if (keys === null) elements.fill([]);
      else {
        const values: Value[] = [];
        for (const key of keys) values.push(yield* evaluate(key, machine));
        elements.delete(machine.key(values));
      }
      return 'on';
    };
  }

  protected override grouped(items: readonly Code[]): Code {
    this.groupList = items;
    return plain(() => '');
  }

  private printing(formats: boolean): Run {
    this.greaterRedirects = true;
    this.groupList = null;
    const items: Code[] = [];
    const ends = (): boolean => this.is(';', '\n', '}', '>', '>>', '|') || this.token.kind === 'end';
    while (!ends()) {
      items.push(this.expression());
      if (this.take(',') === null) break;
      this.skipLines();
      if (ends()) this.fail();
    }
    this.greaterRedirects = false;
    const operator = this.take('>', '>>', '|') ?? '';
    const target = operator === '' ? null : this.printTarget();
    const list = items.length === 1 && this.groupList !== null ? this.groupList : items;
    return function* (machine): Steps<'on'> {
      const values: Value[] = [];
      for (const item of list) values.push(yield* evaluate(item, machine));
      const name = target === null ? '' : machine.text(yield* evaluate(target, machine));
      try {
        yield* machine.print(formats ? machine.formatted(values) : machine.printed(values), operator, name);
      } catch (error) {
        if (error instanceof ValuesMissing) yield* machine.print(error.printed, operator, name);
        throw error;
      }
      return 'on';
    };
  }

  /** The file or command behind `>` or `|`: concatenations belong to it, comparisons do not. */
  private printTarget(): Code {
    this.greaterRedirects = true;
    const target = this.expression();
    this.greaterRedirects = false;
    return target;
  }
}

/** A body without anything in it. */
const loopOnce: Run = function* (machine) {
  yield* machine.charge();
  return 'on';
};

function loop(condition: Code, body: Run, step: Run | null): Run {
  return function* (machine) {
    while (isTrue(yield* evaluate(condition, machine))) {
      const outcome = yield* body(machine);
      if (outcome === 'break') break;
      if (outcome !== 'on' && outcome !== 'continue') return outcome;
      if (step !== null) yield* step(machine);
      yield* machine.charge();
    }
    return 'on';
  };
}

function overKeys(variable: string, array: string, body: Run): Run {
  return function* (machine) {
    for (const key of machine.cell(array).elements.keys()) {
      machine.assignNow({ kind: 'variable', name: variable }, undefined, key);
      const outcome = yield* body(machine);
      if (outcome === 'break') break;
      if (outcome !== 'on' && outcome !== 'continue') return outcome;
    }
    return 'on';
  };
}
