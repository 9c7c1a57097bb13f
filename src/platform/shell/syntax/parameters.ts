import type { Source } from './source.ts';
import { type Operation, type ParameterPart, type Word, type WordPart, word } from './tree.ts';
import { readParts, readQuoted } from './words.ts';

const VALUE_KINDS = { '-': 'default', '=': 'assign', '?': 'demand', '+': 'alternative' } as const;

/** `${...}`, from its dollar to its closing brace. `quoted` says that double quotes stand around it. */
export function readParameter(source: Source, quoted: boolean): ParameterPart {
  source.at += 2;
  const counted = source.match(/#(?=[A-Za-z_]\w*[[}]|\d+\}|[@*?$!#-]\})/y) !== null;
  const indirect = !counted && source.match(/!(?=[A-Za-z_0-9@*#])/y) !== null;
  const name = source.match(/[A-Za-z_]\w*|\d+|[@*#?$!-]/y)?.[0];
  if (name === undefined) return badSubstitution(source);
  const subscript = /^[A-Za-z_]/.test(name) && source.peek() === '[' ? readSubscript(source) : null;
  const part = (operation: Operation | null, plain = indirect): ParameterPart => {
    if (!source.take('}')) badSubstitution(source);
    return { kind: 'parameter', name, subscript, indirect: plain, operation };
  };
  if (counted) return part({ kind: 'length' });
  if (indirect && source.look(/[@*]\}/y) !== null && subscript === null) {
    return part({ kind: 'names', joined: source.match(/[@*]/y)?.[0] === '*' }, false);
  }
  if (indirect && (subscript?.plain === '@' || isStar(subscript)) && source.peek() === '}') {
    return part({ kind: 'keys' }, false);
  }
  return part(source.peek() === '}' ? null : readOperation(source, quoted));
}

function badSubstitution(source: Source): never {
  if (source.ended) source.fail('bad substitution');
  // bash minds this only when it gets there, and goes on with the next line.
  source.refuse(`a bad substitution (at \`${source.look(/[^\n}]*\}?/y)?.[0]}')`);
}

/** `*` is no plain text: it could be a pattern. */
export function isStar(subscript: Word | null): boolean {
  const only = subscript?.parts.length === 1 ? subscript.parts[0] : undefined;
  return only?.kind === 'text' && only.text === '*';
}

/** `[...]`, brackets included. */
export function readSubscript(source: Source): Word {
  source.at++;
  if (source.peek() === ']') badSubstitution(source);
  const parts: WordPart[] = [];
  let depth = 0;
  while (source.peek() !== ']' || depth > 0) {
    const here = source.peek();
    if (here === '') source.fail("unexpected EOF while looking for matching `]'", true);
    if (here === '[' || here === ']') {
      depth += here === '[' ? 1 : -1;
      source.at++;
      parts.push({ kind: 'text', text: here });
    } else parts.push(...readParts(source, { ends: /[[\]]/, tildes: 'none' }));
  }
  source.at++;
  return word(parts);
}

function readOperation(source: Source, quoted: boolean): Operation {
  const value = source.match(/(:?)([-=?+])/y);
  if (value !== null) {
    const kind = VALUE_KINDS[value[2] as keyof typeof VALUE_KINDS];
    return { kind, orEmpty: value[1] === ':', word: readOperand(source, quoted) };
  }
  const here = source.peek();
  const twice = source.peek(1) === here;
  switch (here) {
    case ':':
      source.at++;
      if (source.peek() === '}') badSubstitution(source);
      return readSlice(source);
    case '#':
    case '%':
      source.at += twice ? 2 : 1;
      return { kind: 'remove', side: here === '#' ? 'front' : 'back', longest: twice, pattern: readPattern(source) };
    case '/':
      return readReplacement(source);
    case '^':
    case ',': {
      source.at += twice ? 2 : 1;
      const pattern = source.peek() === '}' ? null : readPattern(source);
      return { kind: 'case', to: here === '^' ? 'upper' : 'lower', all: twice, pattern };
    }
    case '@': {
      const letter = source.match(/@([QUuLaAEPKk])/y)?.[1];
      return letter === undefined ? badSubstitution(source) : { kind: 'transform', letter };
    }
    default:
      return badSubstitution(source);
  }
}

/** What stands behind `:-` and its kin: quoted as a whole when the expansion is. */
function readOperand(source: Source, quoted: boolean): Word {
  return word(quoted ? readQuoted(source, 'operand') : readParts(source, { ends: /\}/, tildes: 'first' }));
}

/** Patterns keep their quotes even within double quotes. */
function readPattern(source: Source, ends = /\}/): Word {
  return word(readParts(source, { ends, tildes: 'first' }));
}

function readReplacement(source: Source): Operation {
  source.at++;
  const sign = source.match(/[/#%]/y)?.[0] ?? '';
  const where = ({ '/': 'all', '#': 'front', '%': 'back' } as const)[sign] ?? 'first';
  // In `${path////_}` the third slash is the pattern.
  const slash: WordPart[] = where === 'all' && source.take('/') ? [{ kind: 'text', text: '/' }] : [];
  const pattern = word([...slash, ...readPattern(source, /[/}]/).parts]);
  const by = source.take('/') ? readPattern(source) : word([]);
  return { kind: 'replace', where, pattern, by };
}

/** `:from` or `:from:length`, both arithmetic; a colon within `?:` or parentheses does not divide. */
function readSlice(source: Source): Operation {
  const from = readExpressionUntil(source, true);
  const length = source.take(':') ? readExpressionUntil(source, false) : null;
  return { kind: 'slice', from, length };
}

function readExpressionUntil(source: Source, colon: boolean): Word {
  const begin = source.at;
  let depth = 0;
  let choices = 0;
  for (; !source.ended; source.at++) {
    const here = source.peek();
    if (here === '(' || here === '{' || here === '[') depth++;
    else if (here === '}' && depth === 0) break;
    else if (here === ')' || here === '}' || here === ']') depth--;
    else if (here === '?' && depth === 0) choices++;
    else if (here === ':' && depth === 0 && colon && choices-- === 0) break;
  }
  return word(readQuoted(source.within(source.text.slice(begin, source.at)), 'expression'));
}
