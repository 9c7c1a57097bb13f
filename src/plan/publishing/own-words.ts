/** The words of firedrill's own code and scenarios. None of them can be a user's secret. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../attempt.ts';

/** It is `src` or `dist`. */
const CODE = join(import.meta.dirname, '../..');
const COMMENT = /^\s*(\/\/|\/?\*).*/gm;

/** The build stores them here, because reading all files takes half a second. @public */
export const OWN_WORDS_FILE = join(CODE, '../dist/plan/publishing/own-words.txt');

/** @public */
export function readOwnWords(): Set<string> {
  const files = globSync(['*/**/*.{ts,tsx,js}', '../scenarios/**/*.yaml'], { cwd: CODE });
  const words = new Set<string>();
  for (const file of files.filter((each) => !each.startsWith('vendor'))) {
    const text = readFileSync(join(CODE, file), 'utf8')
      .replace(COMMENT, '')
      .replace(/\\[nrt]/g, ' ');
    for (const word of `${file} ${text}`.match(/[\p{L}\p{N}]+/gu) ?? []) words.add(word);
  }
  return words;
}

let words: ReadonlySet<string> | undefined;

function has(word: string): boolean {
  words ??= attempt(() => new Set(readFileSync(OWN_WORDS_FILE, 'utf8').split('\n')), undefined) ?? readOwnWords();
  return words.has(word);
}

/** The longest of our numbers is a date in milliseconds. */
const NUMBER = /^\d{1,13}$/;
/** A value that a workload has generated, such as `v12`, or a number with its unit. */
const WITH_NUMBER = /^(?:([a-z]+)\d{1,6}|\d{1,13}([a-zµ]{1,3}|[A-Z]i?B?)|\d\dT\d\d)$/;

/** Sentences are put together, so a word may get a capital letter or an ending. */
export function isOwnWord(word: string): boolean {
  if (NUMBER.test(word) || has(word)) return true;
  const numbered = WITH_NUMBER.exec(word);
  if (numbered !== null) return has(numbered[1] ?? numbered[2] ?? 'T');
  const plain = /^([A-Z][a-z]+|[A-Z]+)$/.test(word) ? word.toLowerCase() : word;
  return has(plain) || has(plain.replace(/(?<=...)s$/, '')) || has(plain.replace(/(?<=...)es$/, ''));
}
