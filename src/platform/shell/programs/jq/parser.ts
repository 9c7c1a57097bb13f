import { CompileProblem, type Definition, type Filter, Lexer, type Pattern, type Token } from './syntax.ts';

const KEYWORDS: readonly string[] = [
  'def', 'if', 'then', 'elif', 'else', 'end', 'as', 'reduce', 'foreach', 'try', 'catch', 'label', 'import', 'include',
  'and', 'or', '__loc__',
]; // biome-ignore format: two rows of words

/** Binary operators from the weakest; those in `RIGHT` group from the right, `NONE` do not group at all. */
const LEVELS: readonly (readonly string[])[] = [
  ['//'],
  ['=', '|=', '+=', '-=', '*=', '/=', '%=', '//='],
  ['or'],
  ['and'],
  ['==', '!=', '<', '<=', '>', '>='],
  ['+', '-'],
  ['*', '/', '%'],
];
const RIGHT = 0;
const NONE: readonly number[] = [1, 4];

const IDENTITY: Filter = { kind: 'identity' };

/** @throws CompileProblem */
export function parseJq(text: string): Filter {
  return new Parser(new Lexer(text).read(), text).program();
}

/** Definitions without a program behind them. */
export function parseDefinitions(text: string): readonly Definition[] {
  return new Parser(new Lexer(text).read(), text).definitions();
}

class Parser {
  private readonly tokens: readonly Token[];
  private readonly source: string;
  private at = 0;

  constructor(tokens: readonly Token[], source: string) {
    this.tokens = tokens;
    this.source = source;
  }

  program(): Filter {
    if (this.peek().kind === 'end') return IDENTITY;
    const filter = this.pipe();
    if (this.peek().kind !== 'end') this.fail();
    return filter;
  }

  definitions(): readonly Definition[] {
    const definitions: Definition[] = [];
    while (this.take('def')) definitions.push(this.definition());
    return definitions;
  }

  private peek(): Token {
    return this.tokens[this.at] as Token;
  }

  private fail(): never {
    const { kind, text } = this.peek();
    const what = kind === 'end' ? '$end' : kind === 'operator' ? `'${text}'` : text;
    throw new CompileProblem(
      `syntax error, unexpected ${what} (Unix shell quoting issues?) at <top-level>, line 1:\n${this.source}`,
    );
  }

  private is(text: string): boolean {
    return (this.peek().kind === 'operator' || this.peek().kind === 'word') && this.peek().text === text;
  }

  private take(text: string): boolean {
    if (!this.is(text)) return false;
    this.at++;
    return true;
  }

  private demand(text: string): void {
    if (!this.take(text)) this.fail();
  }

  private name(kind: Token['kind']): string {
    if (this.peek().kind !== kind) this.fail();
    return (this.tokens[this.at++] as Token).text;
  }

  private definition(): Definition {
    const name = this.name('word');
    const parameters: string[] = [];
    if (this.take('(')) {
      do parameters.push(this.peek().kind === 'variable' ? `$${this.name('variable')}` : this.name('word'));
      while (this.take(';'));
      this.demand(')');
    }
    this.demand(':');
    const body = this.pipe();
    this.demand(';');
    return { name, parameters, body };
  }

  private pipe(): Filter {
    if (this.take('def')) return { kind: 'define', definition: this.definition(), body: this.pipe() };
    if (this.take('label')) {
      const name = this.name('variable');
      this.demand('|');
      return { kind: 'label', name, body: this.pipe() };
    }
    const left = this.comma();
    return this.take('|') ? { kind: 'pipe', left, right: this.pipe() } : left;
  }

  private comma(): Filter {
    let left = this.level(0);
    while (this.take(',')) left = { kind: 'comma', left, right: this.level(0) };
    return left;
  }

  private level(index: number): Filter {
    const operators = LEVELS[index];
    if (operators === undefined) return this.unary();
    let left = this.level(index + 1);
    for (;;) {
      const operator = operators.find((each) => this.is(each));
      if (operator === undefined) return left;
      this.at++;
      const right = this.level(index === RIGHT ? index : index + 1);
      if (
        operator === '/' &&
        left.kind === 'literal' &&
        typeof left.value === 'number' &&
        left.value !== 0 &&
        right.kind === 'literal' &&
        right.value === 0
      )
        throw new CompileProblem(`Division by zero? at <top-level>, line 1:\n${this.source}`);
      left =
        index === 1
          ? { kind: 'update', operator: operator.slice(0, -1), path: left, value: right }
          : { kind: 'binary', operator, left, right };
      if (NONE.includes(index) && operators.some((each) => this.is(each))) this.fail();
    }
  }

  private unary(): Filter {
    if (this.take('-')) return { kind: 'negate', of: this.level(LEVELS.length - 1) };
    return this.postfix();
  }

  /** `binds`: whether `as` belongs to the term; that of `reduce` does not. */
  private postfix(binds = true): Filter {
    let filter = this.term();
    for (;;) {
      if (this.peek().kind === 'field')
        filter = { kind: 'index', of: filter, key: { kind: 'literal', value: this.name('field') } };
      else if (this.is('.') && this.tokens[this.at + 1]?.kind === 'text') {
        this.at++;
        filter = { kind: 'index', of: filter, key: this.text(null) };
      } else if (this.is('[') || (this.is('.') && this.tokens[this.at + 1]?.text === '[')) {
        const marks = this.take('.') ? { newer: 'a dot before [' } : {};
        this.at++;
        filter = { ...this.brackets(filter), ...marks };
      } else if (this.take('?'))
        filter =
          ['index', 'slice', 'iterate'].includes(filter.kind) && !/^[)?]$/.test(this.tokens[this.at - 2]?.text ?? '')
            ? { ...filter, isOptional: true }
            : { kind: 'try', body: filter, handler: null };
      else if (binds && this.is('as')) return this.binding(filter);
      else return filter;
    }
  }

  /** `term as $x | body` binds more closely than operators do: `1 + . as $x | $x`. */
  private binding(source: Filter): Filter {
    this.at++;
    const pattern = this.pattern();
    this.demand('|');
    return { kind: 'bind', source, pattern, body: this.pipe() };
  }

  private brackets(of: Filter): Filter {
    if (this.take(']')) return { kind: 'iterate', of };
    if (this.take(':')) {
      const to = this.pipe();
      this.demand(']');
      return { kind: 'slice', of, from: null, to };
    }
    const key = this.pipe();
    if (this.take(':')) {
      const to = this.is(']') ? null : this.pipe();
      this.demand(']');
      return { kind: 'slice', of, from: key, to };
    }
    this.demand(']');
    return { kind: 'index', of, key };
  }

  private text(format: string | null): Filter {
    const token = this.tokens[this.at++] as Token;
    if (token.kind !== 'text') return this.fail();
    const parts = token.parts.map((part) =>
      typeof part === 'string' ? part : new Parser(part, this.source).program(),
    );
    return parts.length === 1 ? { kind: 'literal', value: token.text } : { kind: 'text', format, parts };
  }

  private term(): Filter {
    const { kind, text } = this.peek();
    if (kind === 'text') return this.text(null);
    if (kind === 'end') return this.fail();
    this.at++;
    switch (kind) {
      case 'number':
        return { kind: 'literal', value: Number(text) };
      case 'field':
        return { kind: 'index', of: IDENTITY, key: { kind: 'literal', value: text } };
      case 'variable':
        return { kind: 'variable', name: text };
      case 'format':
        return this.peek().kind === 'text' ? this.text(text) : { kind: 'format', name: text };
      case 'word':
        return this.word(text);
    }
    switch (text) {
      case '..':
        return { kind: 'descend' };
      case '.':
        if (this.peek().kind === 'text') return { kind: 'index', of: IDENTITY, key: this.text(null) };
        return IDENTITY;
      case '(': {
        const inner = this.pipe();
        this.demand(')');
        return inner;
      }
      case '[': {
        if (this.take(']')) return { kind: 'array', of: null };
        const items = this.pipe();
        this.demand(']');
        return { kind: 'array', of: items };
      }
      case '{':
        return this.object();
    }
    this.at--;
    return this.fail();
  }

  private word(name: string): Filter {
    switch (name) {
      case 'if':
        return this.conditional();
      case 'try': {
        const body = this.postfix();
        return {
          kind: 'try',
          body,
          handler: this.take('catch') ? this.postfix() : null,
        };
      }
      case 'reduce':
      case 'foreach':
        return this.fold(name);
      case 'break':
        return { kind: 'break', name: this.name('variable') };
      case 'null':
      case 'true':
      case 'false':
        return { kind: 'literal', value: JSON.parse(name) as null | boolean };
    }
    if (KEYWORDS.includes(name)) {
      this.at--;
      return this.fail();
    }
    const args: Filter[] = [];
    if (this.take('(')) {
      do args.push(this.pipe());
      while (this.take(';'));
      this.demand(')');
    }
    return { kind: 'call', name, args };
  }

  private conditional(): Filter {
    const condition = this.pipe();
    this.demand('then');
    const then = this.pipe();
    if (this.take('elif')) return { kind: 'if', condition, then, otherwise: this.conditional() };
    // jq 1.6 wants an else.
    this.demand('else');
    const otherwise = this.pipe();
    this.demand('end');
    return { kind: 'if', condition, then, otherwise };
  }

  private fold(name: 'reduce' | 'foreach'): Filter {
    const source = this.postfix(false);
    this.demand('as');
    const pattern = this.pattern();
    this.demand('(');
    const start = this.pipe();
    this.demand(';');
    const step = this.pipe();
    const show = name === 'foreach' && this.take(';') ? this.pipe() : null;
    this.demand(')');
    if (name === 'reduce') return { kind: 'reduce', source, pattern, start, step };
    return { kind: 'foreach', source, pattern, start, step, show };
  }

  private pattern(): Pattern {
    if (this.peek().kind === 'variable') return { kind: 'name', name: this.name('variable') };
    if (this.take('[')) {
      const items: Pattern[] = [];
      do items.push(this.pattern());
      while (this.take(','));
      this.demand(']');
      return { kind: 'list', items };
    }
    this.demand('{');
    const fields: { key: Filter; name: string | null; pattern: Pattern | null }[] = [];
    do {
      const name = this.peek().kind === 'variable' ? this.name('variable') : null;
      const key: Filter = name === null ? this.key() : { kind: 'literal', value: name };
      fields.push({ key, name, pattern: this.take(':') ? this.pattern() : null });
    } while (this.take(','));
    this.demand('}');
    return { kind: 'fields', fields };
  }

  private key(): Filter {
    if (this.peek().kind === 'text') return this.text(null);
    if (this.peek().kind === 'word') return { kind: 'literal', value: this.name('word') };
    this.demand('(');
    const key = this.pipe();
    this.demand(')');
    return key;
  }

  /** `{a, $b, "c": 1, (k): v, @base64 "x": 2}` */
  private object(): Filter {
    const entries: { key: Filter; value: Filter }[] = [];
    while (!this.take('}')) {
      if (entries.length > 0) this.demand(',');
      if (this.take('}')) break;
      const { kind } = this.peek();
      if (kind === 'variable') {
        const name = this.name('variable');
        entries.push({ key: { kind: 'literal', value: name }, value: { kind: 'variable', name } });
        continue;
      }
      const key: Filter = this.key();
      const value: Filter = this.take(':') ? this.objectValue() : { kind: 'index', of: IDENTITY, key };
      entries.push({ key, value });
    }
    return { kind: 'object', entries };
  }

  /** A value within braces: pipes are allowed, commas divide entries. */
  private objectValue(): Filter {
    const { at } = this;
    let left = this.unary();
    if (
      /^(?:if|try|reduce|foreach)$/.test(this.tokens[at]?.kind === 'word' ? this.tokens[at].text : '') ||
      !['|', ',', '}'].some((end) => this.is(end))
    ) {
      this.at = at;
      left = { ...this.level(0), newer: 'an expression without parentheses as a value in { }' };
    }
    return this.take('|') ? { kind: 'pipe', left, right: this.objectValue() } : left;
  }
}
