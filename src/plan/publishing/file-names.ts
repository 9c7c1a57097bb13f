/**
 * The names that a program gives to files tell failures, crash points and builds apart, so they are published. But a
 * program may name a file after a secret. Such a name is replaced by its digest, which tells them apart as well.
 */
import { readFileSync, statSync } from 'node:fs';
import { attempt } from '../attempt.ts';
import { withDigests } from '../name-digest.ts';
import { known } from './knowledge.ts';
import { withholdsText } from './mode.ts';
import { isOwnWord } from './own-words.ts';

/** A shorter word is in some setting by chance. */
const WORD = /[\p{L}\p{N}]{4,}/gu;
const SETTINGS_BYTES_MAX = 64 * 1_024;
/** A program's code has the names of its own files, and those are no settings. */
const CODE = /\/node_modules\/|\.([cm]?[jt]s|py|rb|lua)$/;

export const declareSetting = (text: string): void => void known.settings.add(text.toLowerCase());

/** For each real file that a program opens. Any small text may hold its settings. */
export function declareOpenedFile(real: string): void {
  if (known.openedFiles.has(real) || !withholdsText()) return;
  known.openedFiles.add(real);
  const mayHaveSettings = (): boolean => !CODE.test(real) && statSync(real).size <= SETTINGS_BYTES_MAX;
  const text = attempt(() => (mayHaveSettings() ? readFileSync(real, 'utf8') : ''), '');
  if (!text.includes('\0')) declareSetting(text);
}

const isUnknown = (word: string): boolean => !isOwnWord(word) && !isOwnWord(word.toLowerCase());

const isFromSetting = (word: string): boolean =>
  isUnknown(word) && known.settings.values().some((setting) => setting.includes(word.toLowerCase()));

const without = (path: string, isPrivate: (word: string) => boolean): string =>
  withholdsText() ? withDigests(path, (name) => name.match(WORD)?.some(isPrivate) === true) : path;

/** For a name that people read. It keeps the words that the program's own code has. */
export const withoutSettings = (path: string): string => without(path, isFromSetting);

/** For a name that is only compared. */
export const withoutUnknownWords = (path: string): string => without(path, isUnknown);
