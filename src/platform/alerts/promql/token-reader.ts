import { PromqlError } from './ast.ts';
import { type Token, tokensOf, told } from './lex.ts';

/** Steps through the tokens of an expression. */
export class TokenReader {
  private readonly text: string;
  private readonly tokens: readonly Token[];
  private index = 0;

  constructor(text: string) {
    this.text = text;
    this.tokens = tokensOf(text);
  }

  get next(): Token {
    return this.tokens[this.index]!;
  }

  get afterNext(): Token {
    return this.tokens[Math.min(this.index + 1, this.tokens.length - 1)]!;
  }

  step(): void {
    this.index++;
  }

  takeSign(sign: string): boolean {
    if (this.next.kind !== 'sign' || this.next.text !== sign) return false;
    this.step();
    return true;
  }

  /** Keywords count in either letter case. */
  takeWord(word: string): boolean {
    if (this.next.kind !== 'word' || this.next.text.toLowerCase() !== word) return false;
    this.step();
    return true;
  }

  expectSign(sign: string): void {
    if (!this.takeSign(sign)) this.unexpected();
  }

  unexpected(): never {
    const { kind, at } = this.next;
    const what = kind === 'end' ? 'the expression ends too early' : `unexpected ${told(this.text, at)}`;
    throw new PromqlError(`not valid PromQL: ${what}`, at);
  }
}
