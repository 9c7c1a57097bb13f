/** The variables and arguments of a program as they may be published. */

import { shellWord } from '../shell-word.ts';
import { isHarmless, LEFT_OUT, optionAndValue } from './harmless.ts';
import { declarePublic, MASK, masked } from './masking.ts';
import { isSecretSetting, namesCredential, secretSpans } from './names.ts';

const STORED_LINE = /^([\w.-]+)\$ (.*)/s;
const STORED_WORD = /(?:\\'|'[^']*'|\S)+/g;
const ASSIGNMENT = /^([\w.-]+)=(.*)/s;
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

/** `files` are the names of the given files, which the report lists anyway. */
export function shownValue(name: string, value: string, files: readonly string[]): string {
  const text = withoutSecrets(name, value);
  const ending = value.replace(/^(\.{0,2}\/)*/, '/');
  if (isHarmless(text.replace(MASK, ''), name) || files.some((path) => path.endsWith(ending))) return text;
  // A script or a list of options is still of use without its values.
  const words = /(^|\s)--?[a-z]/i.test(value) ? (value.match(WORD) ?? []) : [];
  return words.length > 1 ? shownWords(words, files).join(' ') : LEFT_OUT;
}

const isPlainOption = (word: string): boolean => /^--[a-z-]+(=|$)/.test(word) && isHarmless(word.split('=')[0]!);

export function shownWords(words: readonly string[], files: readonly string[]): string[] {
  return words.map((word, at) => {
    const [, before = ''] = /^--?([\w.-]+)$/.exec(words[at - 1] ?? '') ?? [];
    // A password may look like an option.
    if (namesCredential(before) && isSecretSetting(before, word) && !isPlainOption(word)) return `<secret:${before}>`;
    const [option, value] = optionAndValue(word);
    const name = option.replace(/^-+|=$/g, '') || (word.startsWith('-') ? '' : before);
    return option + (value && shownValue(name, value, files));
  });
}

/** A line of a shell script, with its indentation. */
export const shownLine = (line: string, files: readonly string[]): string =>
  line.replace(/\S.*/, (words) => shownWords(words.match(WORD) ?? [], files).join(' '));

const unquoted = (word: string): string => word.replace(/'([^']*)'|\\(')/g, '$1$2');

function shownCommand(command: string): string {
  const words = (command.match(STORED_WORD) ?? []).map(unquoted);
  const start = words.findIndex((word) => !ASSIGNMENT.test(word));
  const variables = words.splice(0, start < 0 ? words.length : start).map((word) => {
    const [, name = '', value = ''] = ASSIGNMENT.exec(word)!;
    return `${name}=${shellWord(shownValue(name, value, []))}`;
  });
  const executable = words.splice(0, words[0] === 'node' && /^[\w./-]+\.[cm]?[jt]s$/.test(words[1] ?? '') ? 2 : 1);
  return [...variables, ...[...executable, ...shownWords(words, [])].map(shellWord)].join(' ');
}

/** Applies the rule to the lines of the form `HOST$ COMMAND`, which 0.4.0 and earlier releases stored with their values. */
export function shownStoredLines(lines: readonly string[]): string[] {
  declarePublic(lines.flatMap((line) => STORED_LINE.exec(line)?.[1] ?? []));
  return lines.map((line) => line.replace(STORED_LINE, (_, host, command) => `${host}$ ${shownCommand(command)}`));
}
