/** Members of `[[:class:]]` in the C locale, as a JavaScript class has them. */
const CLASSES: ReadonlyMap<string, string> = new Map([
  ['alpha', 'a-zA-Z'],
  ['digit', '0-9'],
  ['alnum', 'a-zA-Z0-9'],
  ['upper', 'A-Z'],
  ['lower', 'a-z'],
  ['space', ' \\t\\n\\r\\f\\v'],
  ['blank', ' \\t'],
  ['punct', '!-\\/:-@\\[-`{-~'],
  ['xdigit', '0-9A-Fa-f'],
  ['word', 'A-Za-z0-9_'],
  ['cntrl', '\\x00-\\x1f\\x7f'],
  ['print', '\\x20-\\x7e'],
  ['graph', '\\x21-\\x7e'],
]);

interface Bracket {
  readonly source: string;
  readonly end: number;
}

/** Who reads a pattern: they differ in what a backslash means. */
export type Dialect = 'glob' | 'grep' | 'sed' | 'awk';

/** Letters behind a backslash that mean what they mean to JavaScript; any other letter means itself. */
const ESCAPES: Readonly<Record<Dialect, string>> = { glob: '', grep: 'bBsSwW', sed: 'bBsSwWfnrtvx', awk: 'fnrtvx' };

/** The bracket expression that begins at `from`; null when it never ends. */
function readBracket(text: string, from: number, dialect: Dialect): Bracket | null {
  let at = from + 1;
  let source = '[';
  if ((text[at] === '!' && dialect === 'glob') || text[at] === '^') {
    source += '^';
    at++;
  }
  const first = at;
  for (; at < text.length; at++) {
    const here = text[at] as string;
    if (here === ']' && at > first) return { source: source === '[' ? '[]' : `${source}]`, end: at + 1 };
    const named = here === '[' ? /^\[:(\w+):\]/.exec(text.slice(at)) : null;
    if (named !== null) {
      source += CLASSES.get(named[1] as string) ?? '';
      at += named[0].length - 1;
    } else if (here === '\\' && (dialect === 'sed' || dialect === 'awk') && /[fnrtvx]/.test(text.charAt(at + 1))) {
      source += `\\${text[++at]}`;
    } else if (here === '\\' && (dialect === 'glob' || dialect === 'awk') && at + 1 < text.length)
      source += escapeInClass(text[++at] as string);
    // A range that runs backwards is empty.
    else if (dialect === 'glob' && text[at + 1] === '-' && text[at + 2] !== ']' && text.charAt(at + 2) < here) at += 2;
    else source += here === '-' ? '-' : escapeInClass(here);
  }
  return null;
}

function escapeInClass(letter: string): string {
  return /[\\\][^-]/.test(letter) ? `\\${letter}` : letter;
}

export function escapeForRegExp(text: string): string {
  return text.replace(/[\\^$.*+?()[\]{}|/]/g, '\\$&');
}

/** A shell pattern as the source of a regular expression. Extended patterns (`+(a|b)`) work everywhere. */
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
  return source;
}

/**
 * An extended regular expression of POSIX, with what GNU adds, as a JavaScript one. To the awk of Debian 12 braces
 * are characters.
 */
export function extendedSource(expression: string, dialect: Dialect = 'grep'): string {
  let source = '';
  for (let at = 0; at < expression.length; at++) {
    const here = expression[at] as string;
    if (here === '[') {
      const bracket = readBracket(expression, at, dialect);
      source += bracket?.source ?? '[';
      if (bracket !== null) at = bracket.end - 1;
    } else if (here === '\\') {
      source += escapeSource(expression[++at] ?? '\\', dialect);
    } else if (here === '{') {
      const isInterval = dialect !== 'awk' && /^\{(?:\d+,?\d*|,\d+)\}/.test(expression.slice(at));
      source += !isInterval ? '\\{' : expression[at + 1] === ',' ? '{0' : '{';
    } else if ('*+?'.includes(here) && /(?<!\\)[*+?]$/.test(source)) {
      // `.*?` is not lazy here: one repetition of another.
      source = source.slice(0, -1) + (source.endsWith(here) ? here : '*');
    } else if (here !== '*' || source !== '') source += here;
  }
  return source;
}

function escapeSource(letter: string, dialect: Dialect): string {
  if (/[a-zA-Z]/.test(letter)) return ESCAPES[dialect].includes(letter) ? `\\${letter}` : letter;
  if (dialect === 'awk') return `\\${letter}`;
  return letter === '<' ? '\\b(?=\\w)' : letter === '>' ? '\\b(?<=\\w)' : letter === '`' ? '^' : `\\${letter}`;
}

/** `[:digit:]` and its kin within the brackets of a Perl expression. */
export function withoutClasses(expression: string): string {
  return expression.replace(/\[:(\w+):\]/g, (whole, name: string) => CLASSES.get(name) ?? whole);
}

/** A basic regular expression, in which `\(` groups and `(` is a character, as an extended one. */
export function basicToExtended(expression: string): string {
  let extended = '';
  for (let at = 0; at < expression.length; at++) {
    const here = expression[at] as string;
    if (here === '[') {
      const bracket = readBracket(expression, at, 'grep');
      extended += bracket === null ? '[' : expression.slice(at, bracket.end);
      if (bracket !== null) at = bracket.end - 1;
    } else if (here === '\\') {
      const next = expression[++at] ?? '';
      extended += '(){}+?|'.includes(next) ? next : `\\${next}`;
    } else if ('(){}+?|'.includes(here)) extended += `\\${here}`;
    else if (here === '*' && /(^|\\\(|\\\|)\^?$/.test(expression.slice(0, at))) extended += '\\*';
    else if (here === '^' && !/(^|\\\(|\\\||\n)$/.test(expression.slice(0, at))) extended += '\\^';
    else if (here === '$' && !/^(\\\)|\\\||\n|$)/.test(expression.slice(at + 1))) extended += '\\$';
    else extended += here;
  }
  return extended;
}

/** Text that means itself, in shell patterns as well as in regular expressions. */
export function escapeForPattern(text: string): string {
  // `\<` and `\>` are the ends of a word in regular expressions.
  return /[^\w/-]/.test(text)
    ? text.replace(/[^\w/]/g, (letter) => ('<>`'.includes(letter) ? `[${letter}]` : `\\${letter}`))
    : text;
}
