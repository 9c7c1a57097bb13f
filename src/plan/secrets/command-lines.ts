/** The variables and arguments of a program as a bug report shows them. */

import { hasUnknown, isHarmless, LEFT_OUT, optionAndValue } from './harmless.ts';
import { MASK, masked } from './masking.ts';
import { isSecretSetting, namesCredential, secretSpans } from './names.ts';

/** Two short words after an option are mostly a subcommand, an id or a port. */
const PIECES_MIN = 3;
const WORD = /(?:"[^"]*"|'[^']*'|\S)+/g;

/** Masking by value spares short and usual passwords. Here the name beside a value gives those away too. */
export function withoutSecrets(name: string, value: string): string {
  if (isSecretSetting(name, value)) return `<secret:${name}>`;
  const text = masked(value);
  return secretSpans(text).reduceRight(
    (rest, [from, to]) =>
      text.startsWith('<secret:', from) ? rest : `${rest.slice(0, from)}<secret:>${rest.slice(to)}`,
    text,
  );
}

const isGiven = (value: string, files: readonly string[]): boolean =>
  files.some((path) => path.endsWith(value.replace(/^(\.{0,2}\/)*/, '/')));

/** `files` are the names of the given files, which the report lists anyway. */
export function shownValue(name: string, value: string, files: readonly string[]): string {
  const text = withoutSecrets(name, value);
  if (isHarmless(text.replace(MASK, ''), name) || isGiven(value, files)) return text;
  // A script or a list of options is still of use without its values.
  const words = /(^|\s)--?[a-z]/i.test(value) ? (value.match(WORD) ?? []) : [];
  return words.length > 1 ? shownWords(words, files).join(' ') : LEFT_OUT;
}

const isPlainOption = (word: string): boolean => /^--[a-z-]+(=|$)/.test(word) && isHarmless(word.split('=')[0]!);

/** A phrase or a code may be spread over several words, of which each is too short for a secret. */
function withoutPhrases(words: readonly string[], files: readonly string[]): string[] {
  const isPiece = (word: string): boolean =>
    !/^-|^<(left|secret)/.test(word) && /\w/.test(word) && hasUnknown(word) && !isGiven(word, files);
  const shown = [...words];
  let pieces: number[] = [];
  for (const [at, word] of [...words, '-'].entries()) {
    if (isPiece(word)) pieces.push(at);
    if (!word.startsWith('-')) continue;
    if (pieces.length >= PIECES_MIN) for (const place of pieces) shown[place] = LEFT_OUT;
    pieces = [];
  }
  return shown;
}

export function shownWords(words: readonly string[], files: readonly string[]): string[] {
  const shown = words.map((word, at) => {
    const [, before = ''] = /^--?([\w.-]+)$/.exec(words[at - 1] ?? '') ?? [];
    // A password may look like an option.
    if (namesCredential(before) && isSecretSetting(before, word) && !isPlainOption(word)) return `<secret:${before}>`;
    const [option, value] = optionAndValue(word);
    const name = option.replace(/^-+|=$/g, '') || (word.startsWith('-') ? '' : before);
    return option + (value && shownValue(name, value, files));
  });
  return withoutPhrases(shown, files);
}

/** A line of a shell script, with its indentation. */
export const shownLine = (line: string, files: readonly string[]): string =>
  line.replace(/\S.*/, (words) => shownWords(words.match(WORD) ?? [], files).join(' '));
