/** 0.6.0 and 0.7.0 replaced the values of settings in a message, and the expression of an assertion, by four letters. */
import { tagOf } from '../message-digest.ts';
import { withoutValues } from '../messages.ts';

const TAG = /(?<![A-Za-z\d])[a-p]{4}(?![A-Za-z\d])/;
const EXPRESSION_LENGTH = 45;

const tagOfValue = (value: string): string => tagOf(value.match(/(?<![a-z\d])[a-z]+(?![a-z\d])/gi)?.join(' ') ?? '');

const standsFor = (tag: string, value: string): boolean =>
  [value, withoutValues(value).slice(0, EXPRESSION_LENGTH)].some((each) => tagOfValue(each) === tag);

/** Whether `stored` is `found` with such tags. A tag may also be a word that both have. */
export function hasTagsFor(stored: string, found: string): boolean {
  const match = TAG.exec(stored);
  if (match === null) return stored === found;
  const [[tag], from] = [match, match.index];
  if (!found.startsWith(stored.slice(0, from))) return false;
  for (let to = from + 1; to <= found.length; to++) {
    const value = found.slice(from, to);
    if ((value === tag || standsFor(tag, value)) && hasTagsFor(stored.slice(from + tag.length), found.slice(to)))
      return true;
  }
  return false;
}
