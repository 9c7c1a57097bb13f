/** Cuts a text into words, and finds those that may not be published. */
import { existsSync } from 'node:fs';
import { known } from './knowledge.ts';
import { isOwnWord } from './own-words.ts';

export interface Word {
  readonly text: string;
  readonly from: number;
  readonly to: number;
}

/** The first three are no words: what has been withheld or masked already, a colour, and an escape of GitHub's annotations. */
const WORD =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with an escape
  /\[withheld(?::[a-p]{4})?\]|<secret:[\w.-]*>|\u001b\[[\d;]*m|%(?:0A|0D|25|2C|3A)|([\p{L}\p{N}]+)/gu;
/** Fewer words in a row are too often in a program's line and in one of our sentences by chance. */
const PHRASE_WORDS = 4;
const HASH = /^[\da-f]{8,}$/;
const HASH_DIGITS = 8;
/** How our sentences set off a quote. */
const BEFORE_QUOTE = /(["'(`]|: |=)[^\p{L}\p{N}\s]*$/u;
const AFTER_QUOTE = /^[^\p{L}\p{N}\s]*(["')\]`;,]|\.{3}|$|\n|\. | {2})/u;
/** How logs, traces and steps show a whole line, which may be one letter of a secret. */
const BEFORE_LINE = /(\n|\bprints\s|\s\|\s|\]:\s|:\s")[^\p{L}\p{N}\s]*$/u;
const AFTER_LINE = /^[^\p{L}\p{N}\s]*($|\n|\s{2}\[)/u;
/** A shorter line, such as a small number, is in our sentences by chance. */
const QUOTE_LENGTH_MIN = 4;

export function wordsOf(text: string): Word[] {
  const words: Word[] = [];
  for (const { 1: word, index } of text.matchAll(WORD))
    if (word !== undefined) words.push({ text: word, from: index, to: index + word.length });
  return words;
}

/** Quoting and wrapping change only white space and backslashes. */
const phraseAt = (text: string, words: readonly Word[], first: number, count: number): string =>
  text
    .slice(words[first]!.from, words[first + count - 1]!.to)
    .replaceAll('\\', '')
    .replace(/\s+/g, ' ');

/** Every run of `PHRASE_WORDS` words, or else the whole of a shorter text. */
function phrasesOf(text: string, words: readonly Word[]): string[] {
  const count = Math.min(words.length, PHRASE_WORDS);
  return words.slice(0, words.length - count + 1).map((_, first) => phraseAt(text, words, first, count));
}

const keyOf = (word: string): string => (HASH.test(word) ? word.slice(0, HASH_DIGITS) : word);

function readAll(): void {
  for (const kind of ['names', 'quotes'] as const) {
    for (const text of known.unread[kind]) {
      const words = wordsOf(text);
      if (kind === 'names') for (const word of words) known.words.add(keyOf(word.text));
      if (!HASH.test(text) || kind === 'quotes')
        for (const phrase of phrasesOf(text, words)) known.phrases[kind].add(phrase);
    }
    known.unread[kind].clear();
  }
}

const isQuote = (phrase: string): boolean => known.phrases.quotes.has(phrase) && !known.phrases.names.has(phrase);

/** The less a short line of a program says, the more clearly it must be set off as a quote. */
function isSetOff(text: string, from: number, to: number): boolean {
  const part = text.slice(from, to);
  const [before, after] = [text.slice(Math.max(0, from - 12), from), text.slice(to, to + 8)];
  if (/\s.*\s|\d{6}/.test(part) || (BEFORE_LINE.test(before) && AFTER_LINE.test(after))) return true;
  if (part.length < QUOTE_LENGTH_MIN || !AFTER_QUOTE.test(after)) return false;
  return /\s|\d{4}/.test(part) || BEFORE_QUOTE.test(before);
}

/** For each word, whether it is part of a text that `quoted` has noted. */
export function quotedWords(text: string, words: readonly Word[]): boolean[] {
  readAll();
  const found = words.map(() => false);
  if (known.phrases.quotes.size === 0) return found;
  for (const [first, { from }] of words.entries())
    for (let count = 1; count <= PHRASE_WORDS && first + count <= words.length; count++) {
      const mayBeQuote = count === PHRASE_WORDS || isSetOff(text, from, words[first + count - 1]!.to);
      if (mayBeQuote && isQuote(phraseAt(text, words, first, count))) found.fill(true, first, first + count);
    }
  return found;
}

function isInPathOfFile(text: string, { from, to }: Word): boolean {
  const before = /[\w./@+-]*$/.exec(text.slice(Math.max(0, from - 200), from))![0];
  const path = (before + /^[\w./@+-]*/.exec(text.slice(from, to + 200))![0]).replace(/\.+$/, '');
  return /\w[./]\w/.test(path) && before.length + to - from <= path.length && existsSync(path);
}

/** Whether it is a word of ours, a number, a declared name, or a part of the path of a real file. */
export function isKnownWord(text: string, word: Word): boolean {
  readAll();
  return known.words.has(keyOf(word.text)) || isOwnWord(word.text) || isInPathOfFile(text, word);
}
