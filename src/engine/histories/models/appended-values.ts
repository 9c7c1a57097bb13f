/** What the values that were read of one key say about the order of its appends. */

import { firstIndex } from '../../../plan/first-index.ts';

/** As `startsWith`, which compares a character at a time: values that are appended to grow long. */
export function begins(text: string, beginning: string): boolean {
  return text.slice(0, beginning.length) === beginning;
}

export class SortedTexts {
  readonly texts: readonly string[];

  constructor(texts: readonly string[]) {
    this.texts = texts.toSorted((a, b) => (a < b ? -1 : a > b ? 1 : 0));
  }

  hasOneThatBeginsWith(beginning: string): boolean {
    const next = this.texts[this.countBelow(beginning)];
    return next !== undefined && begins(next, beginning);
  }

  /** Those that no later one begins with. */
  longest(): string[] {
    return this.texts.filter((text, at) => at + 1 === this.texts.length || !begins(this.texts[at + 1]!, text));
  }

  /** The one that `text` begins with, where none begins with another. */
  beginningOf(text: string): string | undefined {
    const at = this.countBelow(text);
    return [this.texts[at], this.texts[at - 1]].find((each) => each !== undefined && begins(text, each));
  }

  private countBelow(text: string): number {
    return firstIndex(0, this.texts.length, (at) => this.texts[at]! >= text);
  }
}

/**
 * For each written piece that somebody has read: the value that stood before it. Undefined unless values can be cut
 * into pieces in one way only, which holds when no piece is written twice or begins another.
 */
export function valuesBefore(written: readonly string[], read: SortedTexts): Map<string, string> | undefined {
  const pieces = new SortedTexts(written);
  if (pieces.longest().length < written.length || written.includes('')) return undefined;
  const before = new Map<string, string>();
  for (const value of read.longest()) {
    let at = 0;
    for (let piece = pieces.beginningOf(value); piece !== undefined; piece = pieces.beginningOf(value.slice(at))) {
      before.set(piece, value.slice(0, at));
      at += piece.length;
    }
  }
  return before;
}
