import { parseString } from '../promql/literals.ts';
import { type Piece, piecesOf, type Token } from './lex.ts';
import type { GoValue } from './values.ts';

export type Operand =
  | { readonly kind: 'constant'; readonly value: GoValue }
  | { readonly kind: 'dot' }
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'call'; readonly name: string }
  | { readonly kind: 'pipeline'; readonly pipeline: Pipeline }
  | { readonly kind: 'field'; readonly of: Operand; readonly name: string };

/** `$x := a b | c`: each command gets the value of the one before it as its last argument. */
export interface Pipeline {
  readonly variables: readonly string[];
  readonly declares: boolean;
  readonly commands: readonly (readonly Operand[])[];
}

export type Node =
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'print'; readonly pipeline: Pipeline }
  | {
      readonly kind: 'branch';
      readonly word: Block;
      readonly pipeline: Pipeline;
      readonly body: Node[];
      readonly other: Node[];
    }
  | { readonly kind: 'break' | 'continue' };

type Block = 'if' | 'with' | 'range';

/** Parses a template of Go's `text/template`. `knows` says which functions there are. Throws an `Error` that names what is wrong. */
export function parseTemplate(text: string, knows: (name: string) => boolean): Node[] {
  const reader = new Reader(piecesOf(text), knows);
  const nodes = reader.nodes([]);
  return nodes;
}

class Reader {
  private readonly pieces: readonly Piece[];
  private readonly knows: (name: string) => boolean;
  private readonly declared: string[] = ['$', '$labels', '$externalLabels', '$externalURL', '$value'];
  private piece = 0;
  private tokens: readonly Token[] = [];
  private index = 0;

  constructor(pieces: readonly Piece[], knows: (name: string) => boolean) {
    this.pieces = pieces;
    this.knows = knows;
  }

  /** Reads up to an action whose first word is one of `ends`, which stays the current one, or to the end of the text. */
  nodes(ends: readonly string[]): Node[] {
    const nodes: Node[] = [];
    const depth = this.declared.length;
    for (; this.piece < this.pieces.length; this.piece++) {
      const piece = this.pieces[this.piece]!;
      if (piece.kind === 'text') {
        nodes.push(piece);
        continue;
      }
      this.tokens = piece.tokens;
      this.index = 0;
      const { kind, text } = this.next;
      if (kind === 'word' && ends.includes(text)) {
        this.declared.length = depth;
        return nodes;
      }
      nodes.push(kind === 'word' ? this.statement(text) : this.print());
    }
    if (ends.length > 0) throw new Error(`template block is not closed by {{ end }}`);
    return nodes;
  }

  private statement(word: string): Node {
    if (word === 'if' || word === 'with' || word === 'range') {
      this.index++;
      return this.branch(word);
    }
    if (word === 'break' || word === 'continue') return { kind: word };
    if (word === 'end' || word === 'else') throw new Error(`template action {{ ${word} }} stands outside of a block`);
    if (word === 'define' || word === 'template' || word === 'block') {
      throw new Error(`template action {{ ${word} }} is not supported in rules: write the text out`);
    }
    return this.print();
  }

  private print(): Node {
    const pipeline = this.pipeline();
    this.finish();
    return { kind: 'print', pipeline };
  }

  private branch(word: Block): Node {
    const depth = this.declared.length;
    const pipeline = this.pipeline();
    this.finish();
    this.piece++;
    const body = this.nodes(['end', 'else']);
    let other: Node[] = [];
    if (this.next.text === 'else') {
      this.index++;
      const chained: string = this.tokens[this.index]!.text;
      if (chained === 'if' || chained === 'with') {
        this.index++;
        other = [this.branch(chained)];
      } else {
        this.finish();
        this.piece++;
        other = this.nodes(['end']);
      }
    }
    this.declared.length = depth;
    return { kind: 'branch', word, pipeline, body, other };
  }

  private get next(): Token {
    return this.tokens[this.index]!;
  }

  private finish(): void {
    if (this.next.kind !== 'end') this.unexpected();
  }

  private unexpected(): never {
    const action = this.tokens.map(({ text, isGlued }) => (isGlued ? text : ` ${text}`)).join('');
    const what = this.next.kind === 'end' ? 'it ends too early' : `unexpected ${JSON.stringify(this.next.text)}`;
    throw new Error(`template action {{${action}}}: ${what}`);
  }

  private pipeline(): Pipeline {
    const variables: string[] = [];
    const start = this.index;
    while (this.next.kind === 'variable') {
      variables.push(this.next.text);
      this.index++;
      if (this.next.text !== ',') break;
      this.index++;
    }
    const sign = this.next.text;
    const sets = variables.length > 0 && (sign === ':=' || sign === '=');
    if (sets) this.index++;
    else {
      variables.length = 0;
      this.index = start;
    }
    const commands = [this.command()];
    while (this.next.text === '|') {
      this.index++;
      commands.push(this.command());
    }
    if (sign === ':=') this.declared.push(...variables);
    return { variables, declares: sign === ':=', commands };
  }

  private command(): Operand[] {
    const operands: Operand[] = [];
    while (this.next.kind !== 'end' && this.next.text !== '|' && this.next.text !== ')') operands.push(this.operand());
    if (operands.length === 0) this.unexpected();
    return operands;
  }

  private operand(): Operand {
    let operand = this.single();
    while (this.next.kind === 'field' && this.next.isGlued) {
      operand = { kind: 'field', of: operand, name: this.next.text.slice(1) };
      this.index++;
    }
    return operand;
  }

  private single(): Operand {
    const { kind, text } = this.next;
    this.index++;
    if (kind === 'string') {
      const value = parseString(text);
      if (value !== undefined) return { kind: 'constant', value };
    } else if (kind === 'number') {
      const isWhole = /^[+-]?(?:\d[\d_]*|0[xX].*)$/.test(text);
      const value = Number(text.replaceAll('_', ''));
      return { kind: 'constant', value: isWhole ? { whole: value } : value };
    } else if (kind === 'variable') {
      if (!this.declared.includes(text)) throw new Error(`template variable ${text} is not defined`);
      return { kind: 'variable', name: text };
    } else if (kind === 'field') return { kind: 'field', of: { kind: 'dot' }, name: text.slice(1) };
    else if (text === '.') return { kind: 'dot' };
    else if (text === '(') {
      const pipeline = this.pipeline();
      if (this.next.text !== ')') this.unexpected();
      this.index++;
      return { kind: 'pipeline', pipeline };
    } else if (kind === 'word') return this.word(text);
    this.index--;
    return this.unexpected();
  }

  private word(name: string): Operand {
    if (name === 'true' || name === 'false') return { kind: 'constant', value: name === 'true' };
    if (name === 'nil') return { kind: 'constant', value: undefined };
    if (!this.knows(name)) throw new Error(`template function ${name} does not exist`);
    return { kind: 'call', name };
  }
}
