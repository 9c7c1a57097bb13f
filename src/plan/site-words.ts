/** Reads the words of a site, such as `write of *.log in append < put, after the fsync of *.log`. */

export interface SiteWords {
  /** All that comes before the functions. */
  readonly call: string;
  /** The innermost comes first. They have no package and no type, because the words show those only for some. */
  readonly functions: readonly string[];
  /** Whether the site is known by the call before it, for lack of functions. */
  readonly followsCall: boolean;
}

const AFTER = ', after the ';

/** A function without its package and type. */
export const bareName = (name: string): string => name.split(/\.(?=[\w(])|::/).at(-1)!;

export function readSiteWords(words: string): SiteWords {
  const [own = '', before] = words.split(AFTER);
  const [call = '', stack] = own.split(/ in (?!.* in )/);
  const functions = stack?.split(' < ').map(bareName) ?? [];
  return { call, functions, followsCall: before !== undefined };
}

/** Whether `found` is the same call under the same functions. It may have further ones, such as a new wrapper. */
export function isUnderFunctionsOf(written: string, found: string): boolean {
  const wanted = readSiteWords(written);
  // Only the call before it tells such a site from the others in its file.
  if (wanted.followsCall && written.split(AFTER)[1] !== found.split(AFTER)[1]) return false;
  const { call, functions } = readSiteWords(found);
  let matched = 0;
  for (const name of functions) if (name === wanted.functions[matched]) matched++;
  return call === wanted.call && matched === wanted.functions.length;
}
