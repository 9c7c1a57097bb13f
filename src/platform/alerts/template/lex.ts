/** A part of a template: text as it stands, or the tokens of one `{{ action }}`. */
export type Piece =
  { readonly kind: 'text'; readonly text: string } | { readonly kind: 'action'; readonly tokens: readonly Token[] };

export interface Token {
  readonly kind: 'string' | 'number' | 'variable' | 'field' | 'word' | 'sign' | 'end';
  readonly text: string;
  /** Whether it follows the token before it without a space: `$labels.job` is one value, `$labels .job` two. */
  readonly isGlued: boolean;
}

const TOKENS: readonly (readonly [Token['kind'], RegExp])[] = [
  ['string', /"(?:[^"\\\n]|\\[^\n])*"|`[^`]*`/y],
  ['number', /[+-]?(?:0[xX][0-9a-fA-F]+|(?:\d[\d_]*\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)/y],
  ['variable', /\$\w*/y],
  ['field', /\.\w+/y],
  ['word', /[A-Za-z_]\w*/y],
  ['sign', /:=|[=.|(),]/y],
];

/** Splits a template; a minus at an action's edge takes the white space beside it away. Throws an `Error` on what is no action. */
export function piecesOf(text: string): Piece[] {
  const pieces: Piece[] = [];
  let at = 0;
  let trims = false;
  const pushText = (from: number, to: number, trimsEnd: boolean): void => {
    let part = text.slice(from, to);
    if (trims) part = part.trimStart();
    if (trimsEnd) part = part.trimEnd();
    if (part !== '') pieces.push({ kind: 'text', text: part });
  };
  for (;;) {
    const open = text.indexOf('{{', at);
    if (open < 0) break;
    const trimsEnd = /^-\s/.test(text.slice(open + 2, open + 4));
    pushText(at, open, trimsEnd);
    const start = open + (trimsEnd ? 3 : 2);
    const comment = /^\s*\/\*[\s\S]*?\*\/\s*?(\s-)?\}\}/.exec(text.slice(start));
    if (comment !== null) {
      at = start + comment[0].length;
      trims = comment[1] !== undefined;
      continue;
    }
    const action = readAction(text, start);
    pieces.push({ kind: 'action', tokens: action.tokens });
    at = action.end;
    trims = action.trims;
  }
  pushText(at, text.length, false);
  return pieces;
}

function readAction(text: string, start: number): { tokens: Token[]; end: number; trims: boolean } {
  const tokens: Token[] = [];
  let at = start;
  for (;;) {
    const blank = /^\s*/.exec(text.slice(at))![0].length;
    at += blank;
    const close = /^(?:-\}\}|\}\})/.exec(text.slice(at, at + 3))?.[0];
    if (close !== undefined && (close === '}}' || blank > 0)) {
      tokens.push({ kind: 'end', text: '', isGlued: false });
      return { tokens, end: at + close.length, trims: close !== '}}' };
    }
    if (at >= text.length) throw new Error('template action {{ is not closed by }}');
    const found = tokenAt(text, at);
    if (found === undefined) {
      const rest = text.slice(at).split('}}', 1)[0]!.trim();
      throw new Error(
        `template action {{ ${text.slice(start).split('}}', 1)[0]!.trim()} }}: unexpected ${JSON.stringify(rest)}`,
      );
    }
    tokens.push({ ...found, isGlued: blank === 0 });
    at += found.text.length;
  }
}

function tokenAt(text: string, at: number): Omit<Token, 'isGlued'> | undefined {
  for (const [kind, pattern] of TOKENS) {
    pattern.lastIndex = at;
    const found = pattern.exec(text);
    if (found !== null) return { kind, text: found[0] };
  }
  return undefined;
}
