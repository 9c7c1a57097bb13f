import { constants } from 'node:os';
import { kindOfLine } from '../line-kinds.ts';
import { tagOf } from '../message-digest.ts';
import { messageOf } from '../messages.ts';
import { masked } from '../secrets/masking.ts';
import { IS_CI, withholdsText } from './mode.ts';
import { isKnownWord, quotedWords, type Word, wordsOf } from './words.ts';

export type Published = string & { readonly isPublished: true };

export const WITHHELD = '[withheld]';
export const hasWithheld = (text: string): boolean => text.includes('[withheld');

/** So few words between two that are withheld are likely to be of the same message. */
const BRIDGED_WORDS_MAX = 3;
/** Words that only other signs divide are one value, such as a URL or a password. */
const BETWEEN_VALUES = /[\s"'`<>()[\]{},;|=]/;
/** Lines and the columns of tables stay. */
const BETWEEN_MESSAGES = /\n| {2}|\|/;

const SYSTEM_NAMES = new Set([...Object.keys(constants.errno), ...Object.keys(constants.signals)]);
/** A failed call keeps the name of its error, and an exception that of its class. */
const namesError = (word: string): boolean =>
  SYSTEM_NAMES.has(word) || /^([A-Z][a-z]+){1,4}(Error|Exception)$/.test(word);

/** Withholding spreads over the rest of a value, and over the short gaps in a message. */
function spread(text: string, words: readonly Word[], given: readonly boolean[]): boolean[] {
  const found = [...given];
  const isJoined = (at: number): boolean => !BETWEEN_VALUES.test(text.slice(words[at]!.to, words[at + 1]!.from));
  for (let at = 0; at + 1 < words.length; at++) if (found[at] && isJoined(at)) found[at + 1] = true;
  for (let at = words.length - 2; at >= 0; at--) if (found[at + 1] && isJoined(at)) found[at] = true;
  let last = -Infinity;
  for (const [at, { from }] of words.entries()) {
    if (!found[at]) continue;
    const isNear = at - last <= BRIDGED_WORDS_MAX + 1;
    if (isNear && !BETWEEN_MESSAGES.test(text.slice(words[last]!.to, from))) found.fill(true, last, at);
    last = at;
  }
  return found.map((isFound, at) => isFound && !namesError(words[at]!.text));
}

function spansOf(text: string, words: readonly Word[], found: readonly boolean[]): Word[] {
  const spans: Word[] = [];
  for (const [at, word] of words.entries()) {
    if (!found[at]) continue;
    const goesOn = found[at - 1] === true && !text.slice(words[at - 1]!.to, word.from).includes('\n');
    const from = goesOn ? spans.pop()!.from : word.from;
    spans.push({ text: text.slice(from, word.to), from, to: word.to });
  }
  return spans;
}

/** The parts of a text that `quoted` has noted in this process. */
export function quotesIn(text: string): string[] {
  const words = wordsOf(text);
  return spansOf(text, words, quotedWords(text, words)).map((span) => span.text);
}

/** A screen cuts our own words too. */
const isCut = (text: string, { text: part, from, to }: Word): boolean =>
  /^[a-z]+$/i.test(part) && (text.startsWith('...', to) || text.endsWith('...', from));

function withheld(text: string): string {
  const words = wordsOf(text);
  const found = quotedWords(text, words).map((isQuoted, at) => isQuoted || !isKnownWord(text, words[at]!));
  let [result, from] = ['', 0];
  for (const span of spansOf(text, words, spread(text, words, found))) {
    result += text.slice(from, span.from) + (isCut(text, span) ? '' : WITHHELD);
    from = span.to;
  }
  return result + text.slice(from);
}

/** For prose, screens and tables. With `publishText`, only the declared secrets are masked. */
export function publishedText(text: string): Published {
  return (withholdsText() ? withheld(masked(text)) : masked(text)) as Published;
}

/** For a text that is printed, or laid out for that. */
export const terminalText = (text: string): string => (IS_CI ? publishedText(text) : masked(text));

/** For the name of a published file that is about a program's line. */
export function fileNameOf(line: string): string {
  const words = kindOfLine(line) || 'no message';
  return withholdsText() ? tagOf(words) : words.toLowerCase().replaceAll(' ', '-');
}

/** Takes the place of a message that tells failures apart. Its 16 bits leave out all words with digits. */
export const withheldMessage = (message: string): string => `[withheld:${tagOf(messageOf(message))}]`;
