import { unescapeAnsi } from '../text/escapes.ts';
import { escapeForPattern } from '../text/patterns.ts';
import { readBraces } from './braces.ts';
import type { Source } from './source.ts';
import { type Statement, type Word, type WordPart, word } from './tree.ts';

/** Which characters are special where a word stands. */
export interface WordPlace {
  /** Ends the word when it stands unquoted. */
  readonly ends: RegExp;
  /** Whether `{a,b}` is expanded: not in assignments nor within `[[ ]]`. */
  readonly braces?: boolean;
  /** Whether `~` counts behind a colon as well: in assignments. */
  readonly tildes?: 'first' | 'each' | 'none';
  /** Whether parentheses belong to the word as long as they are paired: regular expressions. */
  readonly paired?: boolean;
}

const COMMAND_WORD: WordPlace = { ends: /[ \t\n;&|<>()]/, braces: true };

/** A word of a command; null when none stands here. */
export function readWord(source: Source, place: WordPlace = COMMAND_WORD): Word | null {
  const begin = source.at;
  const parts = readParts(source, place);
  return source.at === begin ? null : { ...word(parts), source: source.text.slice(begin, source.at) };
}

export function readParts(source: Source, place: WordPlace): WordPart[] {
  const parts: WordPart[] = [];
  const addText = (text: string): void => {
    const last = parts.at(-1);
    if (last?.kind === 'text') parts[parts.length - 1] = { kind: 'text', text: last.text + text };
    else parts.push({ kind: 'text', text });
  };
  const tildes = place.tildes ?? 'first';
  const begin = source.at;
  let depth = 0;
  let mayTilde = tildes !== 'none';
  while (!source.ended) {
    const here = source.peek();
    if (mayTilde && here === '~') {
      if (source.peek(1) === '{' && place.braces === true) source.refuse('~ before braces');
      const user = source.match(/~(\+\d*|[\w.-]*)(?=[/:\s;&|<>()}]|$)/y);
      if (user !== null) parts.push({ kind: 'tilde', user: user[1] ?? '' });
    }
    mayTilde = false;
    const next = source.peek();
    if (next === '') break;
    if (place.paired === true && (next === '(' || next === ')') && (next === '(' || depth > 0)) {
      depth += next === '(' ? 1 : -1;
      source.at++;
      addText(next);
      continue;
    }
    if (place.ends.test(next) && !(depth > 0 && next !== '\n') && !startsProcess(source)) break;
    const special = depth > 0 && startsProcess(source) ? null : readSpecial(source, place);
    if (special !== null) {
      if (special.kind === 'text') addText(special.text);
      else if (special.kind !== 'literal' || special.text !== '') parts.push(special);
      continue;
    }
    const text = readPlain(source, place, depth > 0);
    addText(text);
    mayTilde =
      (tildes === 'each' && text.endsWith(':')) ||
      (place === COMMAND_WORD && /^\w+=(?:.*:)?$/.test(source.text.slice(begin, source.at)));
  }
  return parts;
}

/** Unquoted characters without a meaning to the parser; extended patterns such as `+(a|b)` with their parentheses. */
function readPlain(source: Source, place: WordPlace, paired: boolean): string {
  let text = source.peek();
  source.at++;
  // Within `${...}` a parenthesis ends no word, and need not be closed: `${line#*(}`.
  if ('?*+@!'.includes(text) && source.peek() === '(' && (place.braces === true || place.ends.test('(')))
    return text + readExtended(source);
  while (!source.ended) {
    const next = source.peek();
    if ('\\\'"`$~{'.includes(next) || '?*+@!'.includes(next)) break;
    if (place.ends.test(next) && !(paired && next !== '\n')) break;
    if (place.paired === true && (next === '(' || next === ')')) break;
    text += next;
    source.at++;
    if (next === ':') break;
  }
  return text;
}

/** The alternatives of an extended pattern, parentheses included. What is expanded within them is not offered. */
function readExtended(source: Source): string {
  const begin = source.at;
  let depth = 0;
  do {
    const next = source.peek();
    if (next === '' || next === '\n') source.unexpected();
    if (next === '$' || next === '`') source.refuse('an expansion within an extended pattern');
    if (next === '\\') source.at++;
    if (next === '(') depth++;
    if (next === ')') depth--;
    source.at++;
  } while (depth > 0);
  if (source.text[begin - 1] === '!' && source.look(/[^ \t\n;&|<>)/]/y) !== null)
    source.refuse('!( ) before the end of a pattern');
  return source.text
    .slice(begin, source.at)
    .replace(/\\.|(["'])(.*?)\1/g, (all, quote, text) => (quote === undefined ? all : escapeForPattern(text)));
}

/** `<(` and `>(` begin a word although `<` and `>` end one. */
function startsProcess(source: Source): boolean {
  return (source.peek() === '<' || source.peek() === '>') && source.peek(1) === '(';
}

function readSpecial(source: Source, place: WordPlace): WordPart | null {
  switch (source.peek()) {
    case '\\': {
      source.at += 2;
      const escaped = source.text.charAt(source.at - 1);
      return { kind: 'literal', text: escaped === '\n' ? '' : escaped === '' ? '\\' : escaped };
    }
    case "'": {
      const end = source.text.indexOf("'", source.at + 1);
      if (end < 0) source.fail("unexpected EOF while looking for matching `''", true);
      const text = source.text.slice(source.at + 1, end);
      source.at = end + 1;
      return { kind: 'quoted', parts: [{ kind: 'literal', text }] };
    }
    case '"':
      source.at++;
      return { kind: 'quoted', parts: readQuoted(source, 'quotes') };
    case '$':
      if (source.peek(1) === "'") return readAnsi(source);
      if (source.peek(1) === '"') source.at++;
      if (source.peek() === '"') return readSpecial(source, place);
      return readDollar(source, false);
    case '`':
      return readBackquoted(source, false);
    case '<':
    case '>':
      return startsProcess(source) ? readProcess(source) : null;
    case '{':
      if (place.braces !== true) return null;
      return readBraces(source, readWordUntil) ?? (place === COMMAND_WORD ? null : readPlainBraces(source));
    default:
      return null;
  }
}

function readWordUntil(source: Source, ends: RegExp): Word {
  if (source.look(/~[/,}]/y) !== null) source.refuse('~ within braces');

  return word(readParts(source, { ends, braces: true, tildes: 'none' }));
}

/** `{b}` in `{a,{b}}`: characters, of which the last does not close the list. */
function readPlainBraces(source: Source): WordPart {
  source.at++;
  const { parts } = readWordUntil(source, /\}/);
  source.at++;
  return { kind: 'braces', items: [word([{ kind: 'literal', text: '{' }, ...parts, { kind: 'literal', text: '}' }])] };
}

function readAnsi(source: Source): WordPart {
  const found = source.match(/\$'((?:[^\\']|\\[\s\S])*)'/y);
  if (found === null) source.fail("unexpected EOF while looking for matching `''", true);
  return { kind: 'quoted', parts: [{ kind: 'literal', text: unescapeAnsi(found[1] as string) }] };
}

function readProcess(source: Source): WordPart {
  const direction = source.peek() === '<' ? 'from' : 'to';
  source.at += 2;
  return { kind: 'process', direction, body: readCommands(source) };
}

/** Statements up to the closing parenthesis, which is read as well. */
function readCommands(source: Source): Statement[] {
  const body = source.grammar.statements(source);
  if (!source.take(')')) source.fail("unexpected EOF while looking for matching `)'", true);
  return body;
}

/** Where quoted text ends, and which quotes have a meaning within it. */
export type Quoting =
  /** Up to the closing quotes. */
  | 'quotes'
  /** A here-document: quotes are text. */
  | 'document'
  /** An expression: quotes vanish. */
  | 'expression'
  /** A word within `"${x:-...}"`, up to the brace: quotes vanish. */
  | 'operand';

/** Text in which expansions work and nothing is split. */
export function readQuoted(source: Source, quoting: Quoting): WordPart[] {
  const parts: WordPart[] = [];
  let text = '';
  const end = (): void => {
    if (text !== '') parts.push({ kind: 'literal', text });
    text = '';
  };
  for (;;) {
    const here = source.peek();
    if (here === '') {
      if (quoting === 'quotes' || quoting === 'operand')
        source.fail('unexpected EOF while looking for matching `"\'', true);
      break;
    }
    if (here === '"' && quoting !== 'document') {
      source.at++;
      if (quoting === 'quotes') break;
      if (quoting === 'operand') {
        end();
        parts.push(...readQuoted(source, 'quotes'));
      }
    } else if (quoting === 'expression' && source.look(/\$"/y) !== null) source.at++;
    else if (quoting === 'operand' && source.look(/\$'/y) !== null) {
      end();
      parts.push(readAnsi(source));
    } else if (here === '}' && quoting === 'operand' && text.split("'").length % 2 === 0 && source.peek(1) === "'")
      source.refuse("'}' within a quoted expansion");
    else if (here === '}' && quoting === 'operand') break;
    else if (here === '\\') text += readEscape(source, quoting);
    else if (here === '$' || here === '`') {
      const part = here === '$' ? readDollar(source, true) : readBackquoted(source, quoting === 'quotes');
      if (part.kind === 'text') text += part.text;
      else {
        end();
        parts.push(part);
      }
    } else {
      const run = source.match(/[^"\\$`}]+|["}]/y) as RegExpExecArray;
      text += run[0];
    }
  }
  end();
  return parts;
}

/** Within quotes a backslash has a meaning before a few characters only. */
function readEscape(source: Source, quoting: Quoting): string {
  const next = source.peek(1);
  source.at += next === '' ? 1 : 2;
  if (next === '\n') return '';
  if ('$`\\'.includes(next) && next !== '') return next;
  if (next === '"' && quoting !== 'document') return next;
  if (next === '}' && quoting === 'operand') return next;
  return `\\${next}`;
}

/** What begins with a dollar; a lone dollar is text. */
function readDollar(source: Source, quoted: boolean): WordPart {
  const next = source.peek(1);
  if (next === '\\' && source.peek(2) === '\n') source.refuse('a line that is continued behind $');
  if (next === '{') return source.grammar.parameter(source, quoted);
  const old = source.match(/\$\[((?:[^[\]]|\[[^\]]*\])*)\]/y)?.[1];
  if (old !== undefined) return { kind: 'arithmetic', expression: word(readQuoted(source.within(old), 'expression')) };
  if (next === '(') {
    const expression = source.peek(2) === '(' ? readExpression(source, 1) : null;
    if (expression !== null) return { kind: 'arithmetic', expression };
    source.at += 2;
    return { kind: 'command', body: readCommands(source) };
  }
  const name = source.match(/\$([A-Za-z_]\w*|[0-9@*#?$!-])/y);
  if (name !== null) {
    return {
      kind: 'parameter',
      name: name[1] as string,
      subscript: null,
      indirect: false,
      isBare: true,
      operation: null,
    };
  }
  source.at++;
  return { kind: 'text', text: '$' };
}

function readBackquoted(source: Source, inQuotes: boolean): WordPart {
  const { line } = source;
  const found = source.match(/`((?:[^\\`]|\\[\s\S])*)`/y);
  if (found === null) source.fail("unexpected EOF while looking for matching ``'", true);
  const text = (found[1] as string).replace(inQuotes ? /\\([$`\\"])/g : /\\([$`\\])/g, '$1');
  const inner = source.within(text, line);
  const body = inner.grammar.statements(inner);
  if (!inner.ended) source.refuse('a syntax error within backquotes');
  return { kind: 'command', body };
}

/**
 * The expression between `((` and `))`, the first parenthesis `ahead` places on. null, and nothing read, when the last
 * parentheses do not stand together: then it is a subshell within parentheses.
 */
export function readExpression(source: Source, ahead: number): Word | null {
  const begin = source.at + ahead + 2;
  const end = closingParenthesis(source.text, begin);
  if (end < 0) source.fail("unexpected EOF while looking for matching `)'", true);
  if (source.text[end + 1] !== ')') return null;
  const inner = source.within(source.text.slice(begin, end));
  source.at = end + 2;
  return word(readQuoted(inner, 'expression'));
}

/** Index of the parenthesis that closes the one before `from`; -1 when there is none. */
function closingParenthesis(text: string, from: number): number {
  let depth = 1;
  for (let at = from; at < text.length; at++) {
    const here = text[at];
    if (here === '\\') at++;
    else if (here === "'" || here === '"') {
      const end = text.indexOf(here, at + 1);
      if (end > 0) at = end;
    } else if (here === '(') depth++;
    else if (here === ')' && --depth === 0) return at;
  }
  return -1;
}
