import { WrongUse } from '../../language/leave.ts';
import type { Json } from './json.ts';

/** A program of jq as a tree. */
export type Filter = Marks &
  (
    | { readonly kind: 'identity' | 'descend' }
    | { readonly kind: 'literal'; readonly value: Json }
    | { readonly kind: 'variable'; readonly name: string }
    | { readonly kind: 'pipe' | 'comma'; readonly left: Filter; readonly right: Filter }
    | { readonly kind: 'index'; readonly of: Filter; readonly key: Filter }
    | { readonly kind: 'slice'; readonly of: Filter; readonly from: Filter | null; readonly to: Filter | null }
    | { readonly kind: 'iterate'; readonly of: Filter }
    | { readonly kind: 'binary'; readonly operator: string; readonly left: Filter; readonly right: Filter }
    | { readonly kind: 'negate'; readonly of: Filter }
    | { readonly kind: 'update'; readonly operator: string; readonly path: Filter; readonly value: Filter }
    | { readonly kind: 'array'; readonly of: Filter | null }
    | { readonly kind: 'object'; readonly entries: readonly { readonly key: Filter; readonly value: Filter }[] }
    | { readonly kind: 'text'; readonly format: string | null; readonly parts: readonly (string | Filter)[] }
    | { readonly kind: 'format'; readonly name: string }
    | { readonly kind: 'if'; readonly condition: Filter; readonly then: Filter; readonly otherwise: Filter | null }
    | { readonly kind: 'try'; readonly body: Filter; readonly handler: Filter | null }
    | {
        readonly kind: 'reduce';
        readonly source: Filter;
        readonly pattern: Pattern;
        readonly start: Filter;
        readonly step: Filter;
      }
    | {
        readonly kind: 'foreach';
        readonly source: Filter;
        readonly pattern: Pattern;
        readonly start: Filter;
        readonly step: Filter;
        readonly show: Filter | null;
      }
    | { readonly kind: 'bind'; readonly source: Filter; readonly pattern: Pattern; readonly body: Filter }
    | { readonly kind: 'define'; readonly definition: Definition; readonly body: Filter }
    | { readonly kind: 'call'; readonly name: string; readonly args: readonly Filter[] }
    | { readonly kind: 'label'; readonly name: string; readonly body: Filter }
    | { readonly kind: 'break'; readonly name: string }
  );

interface Marks {
  /** `.a?` and `.[]?`: only this one step may fail. */
  readonly isOptional?: boolean;
  /** What is written here that jq reads only from release 1.7 on. */
  readonly newer?: string;
}

export type Pattern =
  | { readonly kind: 'name'; readonly name: string }
  | { readonly kind: 'list'; readonly items: readonly Pattern[] }
  | {
      readonly kind: 'fields';
      readonly fields: readonly {
        readonly key: Filter;
        readonly name: string | null;
        readonly pattern: Pattern | null;
      }[];
    };

export interface Definition {
  readonly name: string;
  /** Those with a dollar are values, the others filters. */
  readonly parameters: readonly string[];
  readonly body: Filter;
}

/** A program that jq does not compile, in its words. */
export class CompileProblem extends WrongUse {
  constructor(message: string) {
    super('syntax', `error: ${message}\njq: 1 compile error`, 3);
  }
}

export type Token =
  | { readonly kind: 'word' | 'field' | 'variable' | 'format' | 'operator' | 'number' | 'end'; readonly text: string }
  | { readonly kind: 'text'; readonly text: string; readonly parts: readonly (string | readonly Token[])[] };

const WORD = /(?:[A-Za-z_]\w*::)*[A-Za-z_]\w*/y;
const OPERATOR = /\?\/\/|\/\/=|\|=|[-+*/%]=|==|!=|<=|>=|\/\/|\.\.|[-+*/%=<>|,;:?.()[\]{}]/y;

/** Divides a program into tokens; the parts of a string with `\(...)` are tokens of their own. */
export class Lexer {
  private readonly text: string;
  private at = 0;

  constructor(text: string) {
    this.text = text;
  }

  /** Up to the end, or to the parenthesis that closes an interpolation. */
  read(inner = false): Token[] {
    const tokens: Token[] = [];
    let depth = 0;
    for (;;) {
      this.match(/(?:\s|#[^\n]*)*/y);
      if (this.at >= this.text.length) break;
      if (inner && depth === 0 && this.text[this.at] === ')') break;
      const token = this.one();
      if (token.kind === 'operator') depth += Number(token.text === '(') - Number(token.text === ')');
      tokens.push(token);
    }
    tokens.push({ kind: 'end', text: '' });
    return tokens;
  }

  private match(pattern: RegExp): string | null {
    pattern.lastIndex = this.at;
    const found = pattern.exec(this.text);
    if (found === null) return null;
    this.at += found[0].length;
    return found[0];
  }

  private one(): Token {
    if (this.text[this.at] === '"') return this.string();
    const number = this.match(/(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?/y);
    if (number !== null) return { kind: 'number', text: number };
    const field = this.match(/\.[A-Za-z_]\w*/y);
    if (field !== null) return { kind: 'field', text: field.slice(1) };
    const variable = this.match(/\$(?:__loc__|[A-Za-z_]\w*)/y);
    if (variable !== null) return { kind: 'variable', text: variable.slice(1) };
    const format = this.match(/@[a-z0-9]+/y);
    if (format !== null) return { kind: 'format', text: format };
    const word = this.match(WORD);
    if (word !== null) return { kind: 'word', text: word };
    const operator = this.match(OPERATOR);
    if (operator !== null) return { kind: 'operator', text: operator };
    throw new CompileProblem(`syntax error, unexpected INVALID_CHARACTER at <top-level>, line 1:\n${this.text}`);
  }

  private string(): Token {
    this.at++;
    const parts: (string | readonly Token[])[] = [];
    let text = '';
    for (;;) {
      const piece = this.match(/(?:[^"\\]|\\[^(])+/y);
      if (piece !== null) {
        try {
          text += JSON.parse(`"${piece.replaceAll('\n', '\\n').replaceAll('\t', '\\t')}"`) as string;
        } catch {
          throw new CompileProblem(`Invalid escape at <top-level>, line 1:\n${this.text}`);
        }
      } else if (this.match(/"/y) !== null) break;
      else if (this.match(/\\\(/y) !== null) {
        parts.push(text, this.read(true));
        text = '';
        this.at++;
      } else
        throw new CompileProblem(
          `syntax error, unexpected $end, expecting QQSTRING_TEXT (Unix shell quoting issues?) at <top-level>, line 1:\n${this.text}`,
        );
    }
    parts.push(text);
    return { kind: 'text', text, parts };
  }
}
