import { Failure, notModelled } from '../../language/leave.ts';
import { unescapeFormat } from '../../text/escapes.ts';
import { basicToExtended, extendedSource } from '../../text/patterns.ts';
import { posixRegExp } from '../../text/regex.ts';

/** An expression; null stands for the last one that was used (`//`). */
type Expression = RegExp | null;

export type Address =
  | { readonly kind: 'line'; readonly line: number; readonly step: number }
  | { readonly kind: 'last' }
  | { readonly kind: 'match'; readonly expression: Expression }
  /** `addr,+3` and `addr,~4` */
  | { readonly kind: 'more' | 'multiple'; readonly count: number };

export interface SedCommand {
  readonly name: string;
  readonly from: Address | null;
  readonly to: Address | null;
  readonly negated: boolean;
  /** Text of a, i, c; file of r, w; label of b, t, T and `:`. */
  readonly text: string;
  readonly substitution: Substitution | null;
  /** Characters of `y`. */
  readonly letters: ReadonlyMap<string, string> | null;
  /** Exit code of q and Q. */
  readonly code: number;
  /** Of `{`: the index behind its block. */
  end: number;
}

export interface Substitution {
  readonly expression: Expression;
  readonly replacement: string;
  /** Which match is replaced first, and whether those behind it are, too. */
  readonly first: number;
  readonly all: boolean;
  readonly prints: boolean;
  readonly file: string;
}

/** Commands of GNU sed without arguments. */
const PLAIN = 'dDpPnNgGhHx=zFl';

/** Reads a script of sed. @throws Failure in sed's words */
export function parseSed(text: string, extended: boolean): SedCommand[] {
  return new Parser(text, extended).whole();
}

class Parser {
  private readonly text: string;
  private readonly extended: boolean;
  private at = 0;

  constructor(text: string, extended: boolean) {
    this.text = text;
    this.extended = extended;
  }

  whole(): SedCommand[] {
    const commands: SedCommand[] = [];
    const open: SedCommand[] = [];
    for (;;) {
      this.match(/(?:[\s;]|#[^\n]*)*/y);
      if (this.at >= this.text.length) break;
      const command = this.command();
      if (command.name === '}') {
        const begin = open.pop() ?? this.fail("unexpected `}'");
        begin.end = commands.length;
        continue;
      }
      commands.push(command);
      if (command.name === '{') open.push(command);
    }
    if (open.length > 0) this.fail("unmatched `{'");
    return commands;
  }

  private fail(message: string): never {
    throw new Failure(`-e expression #1, char ${this.at}: ${message}`);
  }

  private match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text);
    if (found !== null) this.at += found[0].length;
    return found;
  }

  private command(): SedCommand {
    const from = this.address();
    this.match(/ */y);
    const to = from !== null && this.match(/, */y) !== null ? (this.address() ?? this.fail("unexpected `,'")) : null;
    const negated = this.match(/ *!+ */y) !== null;
    this.match(/ */y);
    const name = this.text.charAt(this.at++);
    if (from?.kind === 'line' && from.line + from.step === 0 && to?.kind !== 'match')
      this.fail('invalid usage of line address 0');
    if (to !== null && /[qQ]/.test(name)) this.fail('command only uses one address');
    const base = { name, from, to, negated, text: '', substitution: null, letters: null, code: 0, end: 0 };
    switch (name) {
      case '{':
      case '}':
        return base;
      case 's':
        return { ...base, substitution: this.substitution() };
      case 'y':
        return { ...base, letters: this.letters() };
      case 'a':
      case 'i':
      case 'c':
        return { ...base, text: this.addedText() };
      case 'l':
        if (this.match(/ *\d/y) !== null) throw notModelled("a width for `l'");
        break;
      case 'v':
      case ':':
      case 'b':
      case 't':
      case 'T':
        return { ...base, text: (this.match(/ *([^\n;}]*)/y)?.[1] ?? '').trim() };
      case 'e':
        throw notModelled("the command `e'");
      case 'R':
      case 'W':
      case 'r':
      case 'w':
        return { ...base, text: this.match(/ *([^\n]*)/y)?.[1] ?? '' };
      case 'q':
      case 'Q':
        return { ...base, code: Number(this.match(/ *(\d*)/y)?.[1] ?? 0) };
      default:
        if (name !== '' && PLAIN.includes(name)) break;
        this.fail(name === '' ? 'missing command' : `unknown command: \`${name}'`);
    }
    if (this.match(/ *(?=[\n;}#]|$)/y) === null) this.fail('extra characters after command');
    return base;
  }

  private address(): Address | null {
    const line = this.match(/(\d+)(?:~(\d+))?/y);
    if (line !== null) return { kind: 'line', line: Number(line[1]), step: Number(line[2] ?? 0) };
    if (this.match(/\$/y) !== null) return { kind: 'last' };
    const relative = this.match(/([+~])(\d+)/y);
    if (relative !== null) return { kind: relative[1] === '+' ? 'more' : 'multiple', count: Number(relative[2]) };
    const delimiter = this.match(/\/|\\([\s\S])/y);
    if (delimiter === null) return null;
    const source = this.delimited(delimiter[1] ?? '/', true);
    const flags = this.match(/[IM]*/y)?.[0] ?? '';
    return { kind: 'match', expression: this.expression(source, flags) };
  }

  /** Text up to an unescaped delimiter, which is read as well. Within brackets of an expression it is a character. */
  private delimited(delimiter: string, isExpression: boolean): string {
    let text = '';
    let brackets = false;
    for (; ; this.at++) {
      const here = this.text[this.at];
      if (here === undefined || here === '\n')
        this.fail(isExpression ? 'unterminated address regex' : "unterminated `s' command");
      if (here === delimiter && !brackets) break;
      if (here === '\\' && !brackets) {
        const next = this.text.charAt(++this.at);
        if (next === delimiter && (isExpression || next !== '&')) text += delimiter;
        else text += `\\${next}`;
        continue;
      }
      if (isExpression && here === '[') brackets = true;
      else if (brackets && here === ']' && !/\[\^?$|\[:\w+:$/.test(text)) brackets = false;
      text += here;
    }
    this.at++;
    return text;
  }

  private expression(source: string, flags: string): Expression {
    if (source === '') return null;
    try {
      const extended = extendedSource(this.extended ? source : basicToExtended(source, 'sed'), 'sed');
      return posixRegExp(extended, `g${/i/i.test(flags) ? 'i' : ''}${/m/i.test(flags) ? 'm' : ''}`);
    } catch {
      return this.fail('Invalid preceding regular expression');
    }
  }

  private substitution(): Substitution {
    const delimiter = this.text.charAt(this.at++);
    const source = this.delimited(delimiter, true);
    const replacement = this.delimited(delimiter, false);
    const flags = this.match(/[gpiIeMm\d ]*/y)?.[0] ?? '';
    if (/([gp]).*\1|(?<!\d)0/.test(flags)) this.fail("unknown option to `s'");
    const file = this.match(/w *([^\n]*)/y)?.[1] ?? '';
    if (flags.includes('e')) throw notModelled("the flag `e'");
    if (this.match(/[ \t]*(?=[\n;}#]|$)/y) === null) this.fail("unknown option to `s'");
    const expression = this.expression(source, flags.replace(/[^iIMm]/g, ''));
    const groups = expression === null ? 9 : (new RegExp(`${expression.source}|`).exec('')?.length ?? 1) - 1;
    for (const [reference, digit] of replacement.matchAll(/\\(.)/g))
      if (Number(digit) > groups) this.fail(`invalid reference ${reference} on \`s' command's RHS`);
    return {
      expression,
      replacement,
      first: Number(/\d+/.exec(flags)?.[0] ?? 1),
      all: flags.includes('g'),
      prints: flags.includes('p'),
      file,
    };
  }

  private letters(): ReadonlyMap<string, string> {
    const delimiter = this.text.charAt(this.at++);
    const read = (): string[] => [...unescapeFormat(this.delimited(delimiter, false))];
    const [from, to] = [read(), read()];
    if (from.length !== to.length) this.fail("strings for `y' command are different lengths");
    return new Map(from.map((letter, index) => [letter, to[index] as string]));
  }

  /** `a text` on one line, or `a\` with lines behind it that end in a backslash as long as more follow. */
  private addedText(): string {
    if (this.text.slice(this.at).trim() === '') this.fail("expected \\ after `a', `c' or `i'");
    this.match(/[ \t]*(?:\\\n?)?/y);
    let text = '';
    for (; this.at < this.text.length && this.text[this.at] !== '\n'; this.at++) {
      const isEscaped = this.text[this.at] === '\\';
      const letter = this.text.charAt(isEscaped ? ++this.at : this.at);
      text += (isEscaped && { n: '\n', t: '\t' }[letter]) || letter;
    }
    return text === '' && this.text.endsWith('\\') ? '' : `${text}\n`;
  }
}
