/** An entry may have been stored before a value in it was known as a secret. It then has the words of that value. */

import { readPrinted } from '../../../plan/circumstance.ts';
import { kindOfLine, WORDS_MAX } from '../../../plan/line-kinds.ts';
import { messageOf } from '../../../plan/messages.ts';
import { knownSecrets, MASK, masked, withPlainMasks } from '../../../plan/secrets/masking.ts';
import { withoutExpression } from '../../../plan/secrets/source-lines.ts';

type Replacement = readonly [words: string, standIn: string];

/** What `reduce` leaves of each secret and of its mask. The longest come first. */
function replacements(reduce: (text: string) => string): Replacement[] {
  const all = [...knownSecrets().map((text) => ({ text, mask: '<secret:>' }))];
  return all
    .map(({ text, mask }): Replacement => [reduce(text), reduce(withPlainMasks(mask))])
    .filter(([words]) => words !== '')
    .sort(([one], [other]) => other.length - one.length);
}

/** Compares two texts in which `#` stands for numbers and secrets. */
export function isSameMessage(stored: string, found: string | undefined): boolean {
  if (found === undefined) return false;
  if (stored === found || masked(stored).replace(MASK, '#') === found) return true;
  if (withPlainMasks(withoutExpression(stored)) === found) return true;
  // The word before it keeps a `#` at the beginning of the secret.
  const reduced = replacements((text) => messageOf(`is ${text}`).slice('is '.length));
  const remains = reduced.filter(([words]) => words !== '#' && stored.includes(words));
  const without = (text: string): string =>
    messageOf(remains.reduce((rest, [words, standIn]) => rest.replaceAll(words, standIn), text));
  return remains.length > 0 && without(stored) === without(found);
}

export function isSameCircumstance(stored: string, found: string | undefined): boolean {
  if (stored === found || masked(stored) === found) return true;
  const [before, now] = [readPrinted(stored), readPrinted(found)];
  if (before === undefined || now === undefined) return false;
  const rest = replacements(kindOfLine).reduce(
    (text, [words, standIn]) => text.replaceAll(` ${words} `, standIn === '' ? ' ' : ` ${standIn} `),
    ` ${before} `,
  );
  // Only the first words of a line are kept, so later ones take the place of the secret.
  const wasCut = before.split(' ').length === WORDS_MAX && rest.trim() !== '';
  return wasCut ? ` ${now} `.startsWith(rest) : ` ${now} ` === rest;
}
