import type { ParameterPart, Redirection, Statement } from './tree.ts';

/** A script that bash would not read to its end. */
export class SyntaxProblem {
  readonly message: string;
  readonly line: number;
  /** Whether more text could make it right: a prompt then asks for the next line. */
  readonly incomplete: boolean;
  /** Whether bash would read on, and `message` names what is not offered here. */
  readonly unoffered: boolean;

  constructor(message: string, line: number, incomplete: boolean, unoffered = false) {
    this.unoffered = unoffered;
    this.message = message;
    this.line = line;
    this.incomplete = incomplete;
  }
}

export interface PendingDocument {
  readonly redirection: Redirection;
  readonly delimiter: string;
  readonly quoted: boolean;
  readonly stripTabs: boolean;
  readonly line: number;
}

/** The parts of the grammar that contain each other: words hold statements and parameters, which are made of words. */
export interface Grammar {
  /** Statements up to a closing parenthesis or the end, which is left. */
  statements(source: Source): Statement[];
  /** `${...}`; `quoted` says that double quotes stand around it. */
  parameter(source: Source, quoted: boolean): ParameterPart;
}

/** The text of a script and how far it has been read. */
export class Source {
  readonly text: string;
  at = 0;
  /** Here-documents whose lines begin after the present one. */
  pending: PendingDocument[] = [];
  warning: string | null = null;
  readonly grammar: Grammar;
  private readonly firstLine: number;
  private countedTo = 0;
  private counted = 0;

  constructor(text: string, firstLine: number, grammar: Grammar) {
    this.text = text;
    this.firstLine = firstLine;
    this.grammar = grammar;
  }

  get ended(): boolean {
    return this.at >= this.text.length;
  }

  /** The character `ahead` places on; '' behind the end. */
  peek(ahead = 0): string {
    return this.text.charAt(this.at + ahead);
  }

  take(expected: string): boolean {
    if (!this.text.startsWith(expected, this.at)) return false;
    this.at += expected.length;
    return true;
  }

  /** Matches a sticky expression here and moves behind it. */
  match(pattern: RegExp): RegExpExecArray | null {
    const found = this.look(pattern);
    if (found !== null) this.at += found[0].length;
    return found;
  }

  /** As {@link match}, without moving. */
  look(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.at;
    return pattern.exec(this.text);
  }

  /** Line of the present place. Places are asked for in rising order, nearly always. */
  get line(): number {
    if (this.at < this.countedTo) this.countedTo = this.counted = 0;
    for (; this.countedTo < this.at; this.countedTo++) if (this.text[this.countedTo] === '\n') this.counted++;
    return this.firstLine + this.counted;
  }

  /** A text within this one, read by itself: backquotes, arithmetic, here-documents. */
  within(text: string, line = this.line): Source {
    return new Source(text, line, this.grammar);
  }

  fail(message: string, incomplete = this.ended): never {
    throw new SyntaxProblem(message, this.line, incomplete);
  }

  refuse(what: string): never {
    throw new SyntaxProblem(what, this.line, false, true);
  }

  /** Fails over what stands here, in bash's words. */
  unexpected(): never {
    if (this.ended) this.fail('syntax error: unexpected end of file', true);
    const token = this.look(/\n|;;&?|;&|&&|\|\||[;&|()<>]|[^ \t\n;&|()<>]+/y)?.[0] ?? this.peek();
    this.fail(`syntax error near unexpected token \`${token === '\n' ? 'newline' : token}'`, false);
  }
}

/** Blanks, continued lines and a comment; never the end of a line. */
export function skipBlanks(source: Source): void {
  while (source.take(' ') || source.take('\t') || source.take('\\\n') || source.take('\\\r\n'));
  if (source.peek() === '#') source.match(/[^\n]*/y);
}
