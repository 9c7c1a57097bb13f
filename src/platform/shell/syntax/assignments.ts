import { isStar, readSubscript } from './parameters.ts';
import { type Source, skipBlanks } from './source.ts';
import { type Assignment, EMPTY_WORD, type ListItem, type Word, word } from './tree.ts';
import { readParts, readWord } from './words.ts';

const VALUE = { ends: /[ \t\n;&|<>()]/, tildes: 'each' } as const;

/** `name=value`, `name[key]+=value` or `name=(...)`; null, and nothing read, when a plain word stands here. */
export function readAssignment(source: Source): Assignment | null {
  const begin = source.at;
  const name = source.match(/[A-Za-z_]\w*(?=\+?=|\[)/y)?.[0];
  if (name === undefined) return null;
  const subscript = source.peek() === '[' ? tryKey(source) : null;
  const equals = source.match(/\+?=/y)?.[0];
  if (equals === undefined) {
    source.at = begin;
    return null;
  }
  const append = equals === '+=';
  const list = source.take('(') ? readList(source) : null;
  const value = list === null ? word(readParts(source, VALUE)) : EMPTY_WORD;
  return { kind: 'assignment', source: source.text.slice(begin, source.at), name, subscript, append, value, list };
}

/** A subscript that stands within one line; null, and nothing read, when the bracket is only a character. */
function tryKey(source: Source): Word | null {
  if (source.look(/\[(?:\\.|[^\]\n'"\\]|'[^']*'|"[^"]*"|\[[^\]\n]*\])+\]\+?=/y) === null) return null;
  return readSubscript(source);
}

function readList(source: Source): ListItem[] {
  const items: ListItem[] = [];
  for (;;) {
    do skipBlanks(source);
    while (source.take('\n'));
    if (source.take(')')) return items;
    const key = source.peek() === '[' ? tryKey(source) : null;
    if (key !== null && !isStar(key)) {
      const adds = source.match(/\+?=/y)?.[0] === '+=';
      items.push({ key, adds, value: word(readParts(source, VALUE)) });
    } else items.push({ key: null, value: readWord(source) ?? source.unexpected() });
  }
}
