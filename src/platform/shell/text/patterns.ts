import { toBytes } from '../../../sim/byte-strings.ts';
import { notModelled } from '../language/leave.ts';
import { unescapeAnsi } from './escapes.ts';

/** Members of `[[:class:]]` in ASCII. By their `\u` regex.ts tells them from ranges that a script wrote. */
const CLASSES: ReadonlyMap<string, string> = new Map([
  ['alpha', 'A-Z\\u0061-z'],
  ['ascii', '\\x00-\\x7f'],
  ['digit', '0-9'],
  ['alnum', 'A-Z\\u0061-z0-9'],
  ['upper', '\\u0041-Z'],
  ['lower', '\\u0061-z'],
  ['space', ' \\t\\n\\r\\f\\v'],
  ['blank', ' \\t'],
  ['punct', '!-\\/:-@\\[-`\\u007b-~'],
  ['xdigit', '0-9A-Fa-f'],
  ['word', 'A-Za-z0-9_'],
  ['cntrl', '\\x00-\\x1f\\x7f'],
  ['print', '\\u0020-~'],
  ['graph', '\\u0021-~'],
]);

interface Bracket {
  readonly source: string;
  readonly end: number;
}

/** Who reads a pattern: they differ in what a backslash means. */
export type Dialect = 'glob' | 'grep' | 'sed' | 'awk';

/** How sed and awk spell a character behind a backslash, within brackets too. */
const SPELT: Readonly<Partial<Record<Dialect, RegExp>>> = {
  sed: /^(?:(?:\\x[89a-fA-F][\da-fA-F])+|\\(?:[afnrtv]|x[\da-fA-F]{1,2}|o[0-7]{1,3}|d\d{1,3}|c.))/,
  awk: /^\\(?:[abfnrtv]|x[\da-fA-F]{1,2}|[0-7]{1,3})/,
};

/** The character that an escape at this place spells, and the length of the escape. */
export function speltAt(text: string, at: number, dialect: Dialect): readonly [string, number] | null {
  const written = text[at] === '\\' ? SPELT[dialect]?.exec(text.slice(at))?.[0] : undefined;
  if (written === undefined) return null;
  const letter =
    unescapeAnsi(
      written.replace(/^\\o/, '\\').replace(/^\\d(\d+)/, (_, digits) => `\\${Number(digits).toString(8)}`),
    ) || '\0';
  return [dialect === 'awk' ? toBytes(letter) : letter, written.length];
}

function memberAt(text: string, at: number, dialect: Dialect): readonly [letter: string, length: number] {
  if (/^\[([=.]).\1\]/.test(text.slice(at, at + 5))) return [text.charAt(at + 2), 5];
  const isEscape =
    text[at] === '\\' && (dialect === 'glob' || dialect === 'awk' || (dialect === 'sed' && text[at + 1] === '\\'));
  return speltAt(text, at, dialect) ?? (isEscape ? [text.charAt(at + 1), 2] : [text.charAt(at), 1]);
}

/** The bracket expression that begins at `from`; null when it never ends. @throws SyntaxError, but not for a glob */
function readBracket(text: string, from: number, dialect: Dialect): Bracket | null {
  const isNegated = text[from + 1] === '^' || (text[from + 1] === '!' && dialect === 'glob');
  const first = from + (isNegated ? 2 : 1);
  const isStrict = dialect === 'grep' || dialect === 'sed';
  let source = isNegated ? '[^' : '[';
  for (let at = first; at < text.length;) {
    if (text[at] === ']' && at > first) return { source: `${source}]`, end: at + 1 };
    if (dialect === 'glob' && /^\[:\w+\\:\]/.test(text.slice(at)))
      throw notModelled('a quoted colon in a character class');
    const name = text[at] === '[' ? /^\[:(\w+):\]/.exec(text.slice(at))?.[1] : undefined;
    if (name !== undefined) {
      if (dialect !== 'glob' && (!CLASSES.has(name) || name === 'word' || name === 'ascii'))
        throw new SyntaxError('Invalid character class name');
      source += CLASSES.get(name) ?? '';
      at += name.length + 4;
      if (isStrict && text[at] === '-' && text[at + 1] !== ']') throw new SyntaxError('Invalid range end');
      continue;
    }
    const [low, length] = memberAt(text, at, dialect);
    at += length;
    if (text[at] !== '-' || text[at + 1] === ']') {
      source += escapeInClass(low);
      continue;
    }
    const [high, more] = memberAt(text, at + 1, dialect);
    at += more + 1;

    if (isStrict && (high < low || (text[at] === '-' && text[at + 1] !== ']')))
      throw new SyntaxError('Invalid range end');
    if (low <= high) source += `${escapeInClass(low)}-${escapeInClass(high)}`;
    else if (dialect === 'awk') source += [low, '-', high].map(escapeInClass).join('');
  }
  return null;
}

function escapeInClass(letter: string): string {
  return /[\\\][^-]/.test(letter) ? `\\${letter}` : letter;
}

export function escapeForRegExp(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
}

/** A shell pattern as the source of a regular expression. Extended patterns (`+(a|b)`) count unless they are escaped. */
export function globSource(pattern: string, lazy = false): string {
  const open: string[] = [];
  let source = '';
  for (let at = 0; at < pattern.length; at++) {
    const here = pattern[at] as string;
    if ('?*+@!'.includes(here) && pattern[at + 1] === '(' && pattern.includes(')', at)) {
      open.push(here);
      source += here === '!' ? '(?:(?!(?:' : '(?:';
      at++;
    } else if (here === ')' && open.length > 0) {
      const kind = open.pop() as string;
      if (kind === '!' && at < pattern.length - 1) throw notModelled('!( ) before the end of a pattern');
      source += kind === '!' ? ')$)[^]*?)' : `)${kind === '@' ? '' : kind}`;
    } else if (here === '|' && open.length > 0) source += '|';
    else if (here === '*') source += lazy ? '[^]*?' : '[^]*';
    else if (here === '?') source += '[^]';
    else if (here === '\\' && at + 1 < pattern.length) source += escapeForRegExp(pattern[++at] as string);
    else {
      const bracket = here === '[' ? readBracket(pattern, at, 'glob') : null;
      source += bracket?.source ?? escapeForRegExp(here);
      if (bracket !== null) at = bracket.end - 1;
    }
  }
  if (open.length > 0) throw notModelled(`the unclosed pattern ${pattern}`);
  return source;
}

/**
 * An extended regular expression of POSIX, with what GNU adds, as a JavaScript one. To the awk of Debian 12 braces
 * are characters. Only grep itself is `lenient` about a repetition of nothing and a lone brace. @throws SyntaxError
 */
export function extendedSource(expression: string, dialect: Dialect = 'grep', lenient = false): string {
  const open: number[] = [];
  let source = '';
  let groups = 0;
  /** Where in `source` that begins which a repetition would repeat; -1 when there is nothing. */
  let last = -1;
  for (let at = 0; at < expression.length;) {
    const here = expression[at] as string;
    const times = (dialect === 'awk' ? /^[*+?]/ : /^(?:[*+?]|\{(?:\d+|\d*,\d*)\})/).exec(expression.slice(at))?.[0];
    if (!lenient && (times === undefined ? here === '{' && dialect !== 'awk' : last < 0))
      throw new SyntaxError('Invalid preceding regular expression');
    if (times !== undefined) {
      if (last >= 0) source = source.slice(0, last) + repeated(source.slice(last), times.replace('{,', '{0,'));
      at += times.length;
    } else if ('(|^$'.includes(here) || (here === ')' && (open.length > 0 || dialect === 'sed'))) {
      if (dialect === 'awk' && /[|)]/.test(here) && last < 0 && !/[$^]$/.test(source))
        throw new SyntaxError('missing operand');
      if (here === '(') open.push(source.length);
      if (here === ')') groups++;
      last = here === ')' ? (open.pop() ?? -1) : -1;
      source += here;
      at++;
    } else {
      const atom = readAtom(expression, at, dialect);
      if (Number(/^\(\?:\\(\d)/.exec(atom.source)?.[1]) > groups + open.length)
        throw new SyntaxError('Invalid back reference');
      last = source.length;
      source += atom.source;
      at = atom.end;
    }
  }
  return source;
}

/** `.*?` is not lazy here: it is one repetition of another. */
function repeated(source: string, times: string): string {
  const before = /^(?!\\.$).+([*+?}])$/s.exec(source)?.[1];
  if (before === undefined) return source + times;
  return before === '}' || times.length > 1
    ? `(?:${source})${times}`
    : source.slice(0, -1) + (before === times ? times : '*');
}

/** What GNU's expressions have behind a backslash; any other character means itself. */
const ESCAPES: Readonly<Record<string, string>> = {
  b: '(?:\\b)',
  B: '(?:\\B)',
  s: '\\s',
  S: '\\S',
  w: '\\w',
  W: '\\W',
  '<': '(?:\\b(?=\\w))',
  '>': '(?:\\b(?<=\\w))',
  '`': '(?:(?<![^]))',
  "'": '(?:(?![^]))',
};

function readAtom(text: string, at: number, dialect: Dialect): Bracket {
  const here = text.charAt(at);
  if (here === '[') {
    const bracket = readBracket(text, at, dialect);
    if (bracket === null) throw new SyntaxError('Unmatched [');
    if (dialect === 'sed' && /^\[:\w+:\]/.test(text.slice(at))) throw new SyntaxError('a class outside brackets');
    return bracket;
  }
  if (here !== '\\') return { source: here === '.' ? here : escapeForRegExp(here), end: at + 1 };
  const spelt = speltAt(text, at, dialect);
  if (spelt !== null) return { source: escapeForRegExp(spelt[0]), end: at + spelt[1] };
  const letter = text[at + 1];
  if (dialect === 'awk') return { source: escapeForRegExp(letter ?? '\\'), end: at + 2 };
  if (letter === undefined) throw new SyntaxError('Trailing backslash');
  return {
    source: /[1-9]/.test(letter) ? `(?:\\${letter})` : (ESCAPES[letter] ?? escapeForRegExp(letter)),
    end: at + 2,
  };
}

/** `[:digit:]` and its kin within the brackets of a Perl expression. */
export function withoutClasses(expression: string): string {
  return expression.replace(/\[:(\w+):\]/g, (whole, name: string) => CLASSES.get(name) ?? whole);
}

/** A basic regular expression, in which `\(` groups and `(` is a character, as an extended one. */
export function basicToExtended(expression: string, dialect: Dialect = 'grep'): string {
  let extended = '';
  let depth = 0;
  for (let at = 0; at < expression.length; at++) {
    const here = expression[at] as string;
    if (here === '[') {
      const bracket = readBracket(expression, at, dialect);
      extended += bracket === null ? '[' : expression.slice(at, bracket.end);
      if (bracket !== null) at = bracket.end - 1;
    } else if (here === '\\') {
      const next = expression[++at] ?? '';
      depth += Number(next === '(') - Number(next === ')');
      if (depth < 0 || (next === '{' && !/^\{[\d,]+\\\}/.test(expression.slice(at))))
        throw new SyntaxError(`Unmatched \\${next}`);
      const repeatsNothing = /[+?]/.test(next) && /(^|\\\(|\\\|)\^?$/.test(expression.slice(0, at - 1));
      extended += /[(){}+?|]/.test(next) && !repeatsNothing ? next : `\\${next}`;
    } else if ('(){}+?|'.includes(here)) extended += `\\${here}`;
    else if (here === '*' && /(^|\\\(|\\\|)\^?$/.test(expression.slice(0, at))) extended += '\\*';
    else if (here === '^' && !/(^|\\\(|\\\||\n)$/.test(expression.slice(0, at))) extended += '\\^';
    else if (here === '$' && !/^(\\\)|\\\||\n|$)/.test(expression.slice(at + 1))) extended += '\\$';
    else extended += here;
  }
  return extended;
}

/** Text that means itself in a shell pattern. */
export function escapeForPattern(text: string): string {
  return /[^\w/]/.test(text) ? text.replace(/[^\w/\u0080-\uffff]/g, '\\$&') : text;
}
