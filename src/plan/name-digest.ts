/** Takes the place of one name in a path. Users' files have this form, so it must never change. */
import { tagOf } from './message-digest.ts';

/** One name in a path, or one word of a sentence about that path. */
const NAME = /[^\s/]+/g;

export const hasDigest = (path: string): boolean => /<name:[a-p]{4}>/.test(path);

const digestOf = (name: string): string => (hasDigest(name) ? name : `<name:${tagOf(name)}>`);

export const withDigests = (path: string, isReplaced: (name: string, digest: string) => boolean): string =>
  path.replace(NAME, (name) => (isReplaced(name, digestOf(name)) ? digestOf(name) : name));

/** Either of them may have digests. */
export function areOneName(one: string, other: string): boolean {
  if (!hasDigest(one) && !hasDigest(other)) return one === other;
  return withDigests(one, () => true) === withDigests(other, () => true);
}
