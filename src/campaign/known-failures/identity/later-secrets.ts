/** An entry may have been stored before a value in it was known as a secret. It then has the words of that value. */

import { readPrinted } from '../../../plan/circumstance.ts';
import { kindOfLine, WORDS_MAX } from '../../../plan/line-kinds.ts';
import { messageOf } from '../../../plan/messages.ts';
import { knownSecrets, MASK, masked } from '../../../plan/secrets/masking.ts';
import { knownSettings } from '../../../plan/secrets/quotes.ts';

const allSecrets = (): string[] => [...knownSecrets(), ...knownSettings()];

const longestFirst = (texts: string[]): string[] =>
  texts.filter(Boolean).sort((one, other) => other.length - one.length);

/** Compares two texts in which `#` stands for numbers and secrets. */
export function isSameMessage(stored: string, found: string | undefined): boolean {
  if (found === undefined) return false;
  if (stored === found || masked(stored).replace(MASK, '#') === found) return true;
  // The word before it keeps a `#` at the beginning of the secret.
  const reduced = allSecrets().map((secret) => messageOf(`is ${secret}`).slice('is '.length));
  const remains = longestFirst(reduced).filter((each) => each !== '#' && stored.includes(each));
  const without = (text: string): string => messageOf(remains.reduce((rest, each) => rest.replaceAll(each, '#'), text));
  return remains.length > 0 && without(stored) === without(found);
}

export function isSameCircumstance(stored: string, found: string | undefined): boolean {
  if (stored === found || masked(stored) === found) return true;
  const [before, now] = [readPrinted(stored), readPrinted(found)];
  if (before === undefined || now === undefined) return false;
  const remains = longestFirst(allSecrets().map(kindOfLine));
  const rest = remains.reduce((words, each) => words.replaceAll(` ${each} `, ' '), ` ${before} `);
  // Only the first words of a line are kept, so later ones take the place of the secret.
  const wasCut = before.split(' ').length === WORDS_MAX && rest.trim() !== '';
  return wasCut ? ` ${now} `.startsWith(rest) : ` ${now} ` === rest;
}
