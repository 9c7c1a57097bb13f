import { toBytes } from '../../../../sim/byte-strings.ts';
import { Failure } from '../../language/leave.ts';
import { unescapeFormat } from '../../text/escapes.ts';

export interface Token {
  readonly kind: 'number' | 'string' | 'regex' | 'name' | 'call' | 'function' | 'keyword' | 'operator' | 'end';
  readonly text: string;
  readonly line: number;
}

const KEYWORDS: readonly string[] = [
  'BEGIN', 'END', 'function',  'if', 'else', 'while', 'for', 'do', 'break', 'continue', 'next', 'nextfile',
  'exit', 'return', 'delete', 'in', 'getline', 'print', 'printf',
]; // biome-ignore format: two rows of words

const FUNCTIONS: readonly string[] = [
  'length',
  'substr',
  'index',
  'split',
  'sub',
  'gsub',
  'match',
  'sprintf',
  'sin',
  'cos',
  'atan2',
  'exp',
  'log',
  'sqrt',
  'int',
  'rand',
  'srand',
  'tolower',
  'toupper',
  'system',
  'close',
  'fflush',
  'strftime',
  'systime',
  'mktime',
];

/** Text with the escapes of a string; an unknown one stays as it is. */
export function unescapeAwk(text: string): string {
  return text.replace(/\\(?:[0-7]{1,3}|x[\da-fA-F]{1,2}|[abfnrtv\\"])/g, (written) => toBytes(unescapeFormat(written)));
}

const NUMBER = /(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?/y;
const OPERATOR = /&&|\|\||\+\+|--|[-+*/%^<>=!]=|!~|>>|[-+*/%^<>=!~?:,;(){}[\]$|\n]/y;

/** Where a slash divides rather than begins an expression. */
function divides(before: Token | undefined): boolean {
  if (before === undefined) return false;
  if (['number', 'string', 'name', 'regex'].includes(before.kind)) return true;
  return [')', ']', '$'].includes(before.text);
}

export function readTokens(program: string): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  let line = 1;
  const match = (pattern: RegExp): string | null => {
    pattern.lastIndex = at;
    const found = pattern.exec(program);
    if (found === null) return null;
    at += found[0].length;
    return found[0];
  };
  const add = (kind: Token['kind'], text: string): void => {
    tokens.push({ kind, text, line });
    if (text === '\n' && kind === 'operator') line++;
  };
  while (at < program.length) {
    if (match(/[ \t\r]+|\\\r?\n|#[^\n]*/y) !== null) continue;
    const number = match(NUMBER);
    if (number !== null) {
      add('number', number);
      continue;
    }
    const text = match(/"(?:[^"\\\n]|\\[\s\S])*"/y);
    if (text !== null) {
      add('string', unescapeAwk(text.slice(1, -1).replaceAll('\\\n', '')));
      continue;
    }
    const regex =
      program[at] === '/' && !divides(tokens.at(-1)) ? match(/\/(?:[^/\\\n[]|\\[\s\S]|\[\^?\]?[^\]\n]*\])*\//y) : null;
    if (regex === null && program[at] === '/' && !divides(tokens.at(-1)))
      throw new Failure(`line ${line}: runaway regular expression`, 2);
    if (regex !== null) {
      add('regex', regex.slice(1, -1).replaceAll('\\/', '/'));
      continue;
    }
    const word = match(/[A-Za-z_]\w*/y);
    if (word !== null)
      add(
        KEYWORDS.includes(word)
          ? 'keyword'
          : FUNCTIONS.includes(word)
            ? 'function'
            : program[at] === '('
              ? 'call'
              : 'name',
        word,
      );
    else {
      const operator = match(OPERATOR);
      if (operator === null) throw new Failure(`line ${line}: unexpected character '${program[at]}'`, 2);
      add('operator', operator);
    }
  }
  add('end', '');
  return tokens;
}
