/** What this process has learnt about texts. A config may have loaded another copy of firedrill, which must share it. */
import { masked } from '../secrets/masking.ts';

interface Knowledge {
  /** By the name of each of the user's systems, whether it has `publishText`. */
  readonly systems: Map<string, boolean>;
  /** A config or a stored run of the user's has been read. */
  hasUsersText: boolean;
  /** Texts that may be published, and texts of programs. Most processes publish nothing, so both are indexed late. */
  readonly unread: Readonly<Record<'names' | 'quotes', Set<string>>>;
  /** The words of the names, and the first eight digits of hashes. */
  readonly words: Set<string>;
  /** The phrases of each kind of text, as `phrasesOf` cuts them. */
  readonly phrases: Readonly<Record<'names' | 'quotes', Set<string>>>;
  /** What programs get as settings, in small letters, and the real files whose text is among that. */
  readonly settings: Set<string>;
  readonly openedFiles: Set<string>;
}

const nothing = (): Knowledge => ({
  systems: new Map(),
  hasUsersText: false,
  unread: { names: new Set(), quotes: new Set() },
  words: new Set(),
  phrases: { names: new Set(), quotes: new Set() },
  settings: new Set(),
  openedFiles: new Set(),
});

const shared = globalThis as unknown as Record<symbol, Knowledge | undefined>;
export const known: Knowledge = (shared[Symbol.for('firedrill.publishing')] ??= nothing());

export const forgetTexts = (): void => void Object.assign(known, nothing());

/** A failure quotes the last lines of its run, and indexing more would take seconds. */
const UNREAD_QUOTES_MAX = 20_000;

/**
 * Notes a text of a program or of the user's settings, and returns it with its declared secrets masked. Unknown words are
 * withheld anyway. A noted text is also withheld where it consists of numbers and of words that firedrill uses too.
 */
export function quoted(given: string): string {
  const text = masked(given);
  const { quotes } = known.unread;
  if (quotes.add(text).size > 2 * UNREAD_QUOTES_MAX) {
    const last = [...quotes].slice(-UNREAD_QUOTES_MAX);
    quotes.clear();
    for (const each of last) quotes.add(each);
  }
  return text;
}

/** A worker has sent on what its last answer quotes, so it begins each run without any. */
export function forgetQuotes(): void {
  known.unread.quotes.clear();
  known.phrases.quotes.clear();
}

/** Lets these be published: the names of hosts, functions and files, hashes, and the words of files that are in git. */
export function declareNames(...texts: readonly string[]): void {
  for (const text of texts) known.unread.names.add(text);
}
