import { escapeForPattern } from '../text/patterns.ts';

/** A word after its expansion. */
export interface Field {
  readonly text: string;
  /** The same as a pattern: what was quoted is escaped. */
  readonly pattern: string;
  /** Whether a character of a pattern stood in it unquoted. */
  readonly isPattern: boolean;
}

const PATTERN = /[*?[]|[+@!]\(/;

/** Collects the fields into which a word falls. */
export class FieldBuilder {
  readonly fields: Field[] = [];
  /** Characters that divide fields; null when nothing is divided. */
  readonly separators: string | null;
  /** Whether plain text is divided, too: within `${x:-a b}`. */
  dividesText = false;
  /** How many lists without elements have been expanded into it. */
  emptyLists = 0;
  private text: string | null = null;
  private pattern = '';
  private isPattern = false;
  /** A separator that follows, also in the next expansion, belongs to that blank. */
  private endedByBlank = false;

  private readonly quote: (text: string, before: string) => string;

  constructor(separators: string | null, quote: FieldBuilder['quote'] = escapeForPattern) {
    this.quote = quote;
    this.separators = separators;
  }

  /** What has been collected since the last field ended. */
  get open(): Field {
    return { text: this.text ?? '', pattern: this.pattern, isPattern: this.isPattern };
  }

  private add(text: string, pattern: string): void {
    this.text = (this.text ?? '') + text;
    this.pattern += pattern;
    this.endedByBlank = false;
  }

  addQuoted(text: string): void {
    this.add(text, this.quote(text, this.pattern));
  }

  addText(text: string): void {
    if (this.dividesText) this.addDivided(text);
    else this.addUnquoted(text);
  }

  private addUnquoted(text: string): void {
    this.isPattern ||= PATTERN.test(text);
    this.add(text, text);
  }

  /** What an unquoted expansion gave: white space around fields vanishes, every other separator ends one. */
  addDivided(text: string): void {
    const { separators } = this;
    if (separators === null || separators === '') {
      if (separators === null || text !== '') this.addUnquoted(text);
      return;
    }
    let begin = 0;
    for (let at = 0; at < text.length;) {
      if (!separators.includes(text[at] as string)) {
        at++;
        continue;
      }
      if (at > begin) this.addUnquoted(text.slice(begin, at));
      const continues = at === 0 && this.endedByBlank;
      let ended = false;
      for (; at < text.length && separators.includes(text[at] as string); at++) {
        if (' \t\n'.includes(text[at] as string)) continue;
        if (ended) break;
        ended = true;
      }
      if (ended && !continues) this.text ??= '';
      const byBlank = !ended && (continues || this.isOpen);
      this.endField();
      this.endedByBlank = byBlank;
      begin = at;
    }
    if (text.length > begin) this.addUnquoted(text.slice(begin));
  }

  get isOpen(): boolean {
    return this.text !== null;
  }

  dropIfEmpty(): void {
    if (this.text === '') this.text = null;
  }

  endField(): void {
    if (this.text === null) return;
    this.fields.push(this.open);
    this.text = null;
    this.pattern = '';
    this.isPattern = false;
  }
}
