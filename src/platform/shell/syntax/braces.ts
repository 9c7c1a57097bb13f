import { closingBracket } from '../text/brackets.ts';
import type { Source } from './source.ts';
import { type Word, type WordPart, word } from './tree.ts';

/** More words than this are a slip, not a list. */
const WORDS_MAX = 100_000;

/** `{a,b}`, `{1..5}` or `{a..e..2}`; null, and nothing read, when the brace is only a character. */
export function readBraces(source: Source, readItem: (source: Source, ends: RegExp) => Word): WordPart | null {
  const range = source.match(/\{([-+]?\d+|[a-zA-Z])\.\.([-+]?\d+|[a-zA-Z])(?:\.\.([-+]?\d+))?\}/y);
  if (range !== null) {
    if (/[a-z]/.test(range[0]) && /[A-Z]/.test(range[0])) source.refuse('a range between small and capital letters');
    const items = rangeItems(range[1] as string, range[2] as string, Number(range[3] ?? 1));
    if (items !== null)
      return {
        kind: 'braces',
        range: range[0],
        items: items.map((text) => word([{ kind: /^\w+$/.test(text) ? 'text' : 'literal', text }])),
      };
    if (!/[a-z]/i.test(range[0])) source.refuse(`a range of more than ${WORDS_MAX} words`);
    return { kind: 'literal', text: range[0] };
  }
  if (!isList(source.text, source.at + 1)) return null;
  const items: Word[] = [];
  do {
    source.at++;
    items.push(readItem(source, /[,}]/));
  } while (source.peek() === ',');
  source.at++;
  return { kind: 'braces', items };
}

/** Whether a comma of its own and a closing brace follow within the same word. */
function isList(text: string, from: number): boolean {
  let depth = 0;
  let comma = false;
  for (let at = from; at < text.length; at++) {
    const here = text[at] as string;
    if (here === '\\') at++;
    else if (here === "'" || here === '"') {
      at = text.indexOf(here, at + 1);
      if (at < 0) return false;
    } else if (here === '$' && (text[at + 1] === '(' || text[at + 1] === '{')) at = closingBracket(text, at + 1);
    else if (/[ \t\n;&|<>()]/.test(here)) return false;
    else if (here === '{') depth++;
    else if (here === ',' && depth === 0) comma = true;
    else if (here === '}' && depth-- === 0) return comma;
  }
  return false;
}

function rangeItems(from: string, to: string, step: number): string[] | null {
  const letters = /[a-zA-Z]/.test(from);
  if (letters !== /[a-zA-Z]/.test(to)) return null;
  const first = letters ? from.charCodeAt(0) : Number(from);
  const last = letters ? to.charCodeAt(0) : Number(to);
  const by = Math.max(1, Math.abs(step)) * (first <= last ? 1 : -1);
  // A leading zero in either end pads all numbers to the longer one.
  const padded = [from, to].some((text) => /^-?0\d/.test(text));
  const width = padded ? Math.max(from.length, to.length) : 0;
  const items: string[] = [];
  for (let value = first; by > 0 ? value <= last : value >= last; value += by) {
    if (items.length >= WORDS_MAX) return null;
    if (letters) items.push(String.fromCharCode(value));
    else items.push(value < 0 ? `-${String(-value).padStart(width - 1, '0')}` : String(value).padStart(width, '0'));
  }
  return items;
}
