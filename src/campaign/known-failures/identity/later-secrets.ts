/** Compares the messages of entries with those of runs. An entry may be older than a secret in it, or than digests. */
import { readPrinted } from '../../../plan/circumstance.ts';
import { hasTagsFor } from '../../../plan/former-names/tagged-values.ts';
import { areOneMessage } from '../../../plan/message-digest.ts';
import { MASK, masked } from '../../../plan/secrets/masking.ts';

/** In both texts, `#` stands for numbers and secrets. */
export function isSameMessage(stored: string, found: string | undefined): boolean {
  if (found === undefined) return false;
  return [stored, masked(stored).replace(MASK, '#')].some(
    (each) => areOneMessage(each, found) || hasTagsFor(each, found),
  );
}

export function isSameCircumstance(stored: string, found: string | undefined): boolean {
  const printed = readPrinted(stored);
  return printed === undefined ? masked(stored) === found : isSameMessage(printed, readPrinted(found));
}
