/**
 * The stored name of a site, such as `write of *.log in append < put, after the fsync of *.log`. Accepted failures, corpus
 * entries and databases have such names, so their form must not change. Only this file writes and reads it.
 */
import { areOneName } from './name-digest.ts';

export interface SiteWords {
  /** All that comes before the functions. */
  readonly call: string;
  /** The innermost comes first. They have no package and no type, because the words show those only for some. */
  readonly functions: readonly string[];
  /** The call before it, by which a site is known for lack of functions. */
  readonly after?: string | undefined;
}

const AFTER = ', after the ';
const CALLER = ' < ';

/** The name of the site of a message begins so, and that of no file call does. */
export const SEND = 'send of';

export const isOfSend = (words: string): boolean => words.startsWith(SEND);

export function writeSiteWords({ call, functions, after }: SiteWords): string {
  const inside = functions.length === 0 ? '' : ` in ${functions.join(CALLER)}`;
  return `${call}${inside}${after === undefined ? '' : AFTER + after}`;
}

/** The name of a site without its outer callers. */
export const withInnermost = (words: string, count: number): string => words.split(CALLER, count).join(CALLER);

/** A function without its package and type. */
export const bareName = (name: string): string => name.split(/\.(?=[\w(])|::/).at(-1)!;

/** A method with its class, as Java writes it. Such methods often share a name like `close`. */
const METHOD = /(?<=^|\.)[A-Z][\w$]*\.[\w$]+$/;

const RUNTIME =
  /^(runtime|syscall|reflect|sync|java|jdk|sun)\.|^<?&?(std|core|alloc)::|^(__|_start$|rust_begin_unwind$)/;

/** A reader looks for the bug in the other functions, so lists leave these out. */
export const isOfRuntime = (name: string): boolean => RUNTIME.test(name);

/** Callers for a sentence, without their packages. Nothing is matched by this form. */
export const callersText = (names: readonly string[]): string =>
  names.map((name) => METHOD.exec(name)?.[0] ?? bareName(name)).join(CALLER);

/** The end of a step that names its function. */
export const inFunction = (name: string): string => `, in ${bareName(name)}`;

export function readSiteWords(words: string): SiteWords {
  const [own = '', after] = words.split(AFTER);
  const [call = '', stack] = own.split(/ in (?!.* in )/);
  const functions = stack?.split(CALLER).map(bareName) ?? [];
  return { call, functions, after };
}

/** Whether `found` is the same call under the same functions. It may have further ones, such as a new wrapper. */
export function isUnderFunctionsOf(written: string, found: string): boolean {
  const wanted = readSiteWords(written);
  const { call, functions, after } = readSiteWords(found);
  // Only the call before it tells such a site from the others in its file.
  if (wanted.after !== undefined && !areOneName(wanted.after, after ?? '')) return false;
  let matched = 0;
  for (const name of functions) if (name === wanted.functions[matched]) matched++;
  return areOneName(call, wanted.call) && matched === wanted.functions.length;
}
