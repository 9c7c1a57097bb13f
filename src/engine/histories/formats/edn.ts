/**
 * EDN, the notation of Clojure's data, read line by line. Our own, because the parsers on npm give no line and column, and
 * a history that is one vector of gigabytes has to come element by element.
 */
import { fault, type HistoryFault, integer } from './history-record.ts';

/** nil, an integer, any other atom or a set as its text (a string with its quotes), a vector or list, a map. */
export type Edn = null | number | string | Edn[] | Map<string, Edn>;

export interface Place {
  readonly line: number;
  readonly column: number;
}

interface Open extends Place {
  readonly opener: string;
  readonly items: Edn[];
  /** Forms that `#_` has announced as left out. */
  discards: number;
}

const DEPTH_MAX = 200;
const BRACKETS = '{}[]()';

/** Equal for equal values. */
export function ednText(value: Edn): string {
  if (Array.isArray(value)) return `[${value.map(ednText).join(' ')}]`;
  if (value instanceof Map) return `{${sorted([...value].map(([key, each]) => `${key} ${ednText(each)}`)).join(', ')}}`;
  return String(value ?? 'nil');
}

/** The forms of one line, up to the first that is broken. */
export function ednForms(text: string): Edn[] {
  const forms: Edn[] = [];
  new EdnReader((form) => void forms.push(form), false).line(text, 1);
  return forms;
}

export class EdnReader {
  private readonly take: (form: Edn, place: Place) => void;
  private readonly spreads: boolean;
  private readonly open: Open[] = [{ opener: '', items: [], discards: 0, line: 0, column: 0 }];
  private readonly token = /[;"{}[\]()]|#[{_]|\\.[^\s,;"{}[\]()]*|[^\s,;"{}[\]()]+/g;
  /** A string that goes on in the next line. */
  private string: (Place & { text: string }) | undefined;

  /** `take` gets each outermost form; with `spreads`, of an outermost vector or list its elements. */
  constructor(take: (form: Edn, place: Place) => void, spreads: boolean) {
    this.take = take;
    this.spreads = spreads;
  }

  line(text: string, line: number): HistoryFault | undefined {
    const { token, open } = this;
    token.lastIndex = this.string === undefined ? 0 : this.readString(text, 0);
    for (let match = token.exec(text); match !== null && match[0] !== ';'; match = token.exec(text)) {
      const [word] = match;
      const column = match.index + 1;
      if (word === '"') {
        this.string = { text: word, line, column };
        token.lastIndex = this.readString(text, column);
      } else if (word === '{' || word === '[' || word === '(' || word === '#{') {
        if (open.length > DEPTH_MAX)
          return { ...fault(`nested more than ${DEPTH_MAX} deep`, 'write flatter values'), column };
        open.push({ opener: word, items: [], discards: 0, line, column });
      } else if (word === '}' || word === ']' || word === ')') {
        const found = this.close(word);
        if (found !== undefined) return { ...found, column };
      } else if (word === '#_') open.at(-1)!.discards += 1;
      // A tag (`#jepsen.history.Op`, `#inst`) only says what Clojure makes of the next form.
      else if (word[0] !== '#' || word[1] === '#' || word[1] === "'") this.add(atom(word), { line, column });
    }
    return undefined;
  }

  end(): HistoryFault | undefined {
    const { line, column } = this.string ?? this.open.at(-1)!;
    if (line === 0) return undefined;
    return {
      ...fault('what begins here is never closed', 'the file is cut off: complete it, or remove the rest'),
      line,
      column,
    };
  }

  /** Gives the position behind the string, or behind the line. */
  private readString(text: string, from: number): number {
    const string = this.string!;
    let at = from;
    while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1;
    string.text += text.slice(from, at + 1);
    if (at >= text.length) string.text += '\\n';
    else {
      this.string = undefined;
      this.add(string.text, string);
    }
    return at + 1;
  }

  private close(closer: string): HistoryFault | undefined {
    const last = this.open.at(-1)!;
    const { opener, items } = last;
    if (opener.at(-1) !== BRACKETS[BRACKETS.indexOf(closer) - 1]) {
      const what = opener === '' ? 'nothing is open' : `the ${opener} of line ${last.line} is open`;
      return fault(`a ${closer}, but ${what}`, 'close every bracket once, with its own kind');
    }
    const spread = this.isSpreading();
    this.open.pop();
    if (spread) return undefined;
    if (opener !== '{') this.add(opener === '#{' ? `#{${sorted(items.map(ednText)).join(' ')}}` : items, last);
    else {
      if (items.includes(':'))
        return fault(
          'this is JSON, not EDN',
          "give Jepsen's history.edn, or our own form (docs/reference/histories.md)",
        );
      if (items.length % 2 === 1)
        return fault('a map has a key without a value', 'write pairs; a comma separates, also in a number');
      const map = new Map<string, Edn>();
      for (let at = 0; at < items.length; at += 2) map.set(ednText(items[at]!), items[at + 1]!);
      if (map.size * 2 < items.length) return fault('a map has a key twice', 'keep one of the two');
      this.add(map, last);
    }
    return undefined;
  }

  private isSpreading(): boolean {
    return this.spreads && this.open.length === 2 && '[('.includes(this.open[1]!.opener);
  }

  private add(form: Edn, place: Place): void {
    const last = this.open.at(-1)!;
    if (last.discards > 0) last.discards -= 1;
    else if (this.open.length === 1 || this.isSpreading()) this.take(form, place);
    else last.items.push(form);
  }
}

function atom(word: string): Edn {
  if (word[0] === ':') return word;
  const digits = /^\+?(-?\d+)N?$/.exec(word)?.[1];
  if (digits !== undefined) return integer(digits) ?? digits;
  return word === 'nil' ? null : word;
}

function sorted(texts: string[]): string[] {
  return texts.sort((a, b) => (a < b ? -1 : a > b ? 1 : 0));
}
