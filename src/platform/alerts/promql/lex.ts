import { PromqlError } from './ast.ts';

export interface Token {
  readonly kind: 'word' | 'number' | 'string' | 'sign' | 'end';
  readonly text: string;
  readonly at: number;
}

const BLANK = /(?:\s+|#[^\n]*)*/y;
const WORD = /[A-Za-z_][A-Za-z0-9_]*/y;
/** Outside of brackets a metric's name may hold colons; inside them a colon parts the range from the step. */
const NAME = /[A-Za-z_:][A-Za-z0-9_:]*/y;
const NUMBER = /0[xX][0-9a-fA-F_]+|(?:\d+(?:ms|[smhdwy]))+|(?:\d[\d_]*\.?[\d_]*|\.\d[\d_]*)(?:[eE][+-]?\d+)?/y;
const STRING = /"(?:[^"\\\n]|\\[^\n])*"|'(?:[^'\\\n]|\\[^\n])*'|`[^`]*`/y;
const SIGN = /==|!=|=~|!~|>=|<=|[=<>+\-*/%^(){}[\],@:]/y;

/** Splits PromQL text into tokens; the last one has the kind `end`. Throws `PromqlError` where no token begins. */
export function tokensOf(text: string): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  let brackets = 0;
  const take = (pattern: RegExp): string => {
    pattern.lastIndex = at;
    return pattern.exec(text)?.[0] ?? '';
  };
  const push = (kind: Token['kind'], found: string): boolean => {
    if (found === '') return false;
    tokens.push({ kind, text: found, at });
    at += found.length;
    return true;
  };
  for (;;) {
    at += take(BLANK).length;
    if (at >= text.length) break;
    if (push('number', take(NUMBER))) {
      const rest = take(WORD);
      if (rest === '') continue;
      const number = tokens.at(-1)!;
      throw new PromqlError(`number ${number.text}${rest} cannot be read`, number.at);
    }
    if (push('word', take(brackets > 0 ? WORD : NAME)) || push('string', take(STRING))) continue;
    const sign = take(SIGN);
    if (sign === '[') brackets++;
    if (sign === ']') brackets--;
    if (!push('sign', sign)) {
      const quote = /^["'`]/.test(text.slice(at));
      throw new PromqlError(quote ? 'the string is not closed' : `not valid PromQL: unexpected ${told(text, at)}`, at);
    }
  }
  tokens.push({ kind: 'end', text: '', at: text.trimEnd().length });
  return tokens;
}

/** What stands at a place, short enough for a message. */
export function told(text: string, at: number): string {
  return JSON.stringify(text.slice(at).trim().slice(0, 20));
}
