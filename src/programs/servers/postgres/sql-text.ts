/** Splits SQL into statements as psql does. A parser would not do: it rejects psql's commands and the data of COPY. */
import type { Piece } from '../sql/text.ts';

/** Inside these a semicolon ends nothing: comments, strings, quoted names and dollar quotes. Then words and punctuation. */
const TOKEN =
  /--.*|\/\*|[eE]'(?:[^'\\]|\\[\s\S]|'')*'|'[^']*'|"[^"]*"|(\$(?:[\p{L}_][\p{L}\w]*)?\$)[\s\S]*?\1|\\.*|[\p{L}\w][\p{L}\w$]*|\S/gmu;

/** The rest of the statement's line, and then the data. As in psql, the end of the file ends it too. */
const COPY_DATA = /^.*\r?\n([\s\S]*?)(?:^\\\.\r?$|(?![\s\S]))/m;

export function piecesOf(text: string): Piece[] {
  const tokens = new RegExp(TOKEN);
  const pieces: Piece[] = [];
  let [from, depth, previous] = [-1, 0, ''];
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const token = match[0].toUpperCase();
    if (token === '/*') tokens.lastIndex = endOfComment(text, tokens.lastIndex);
    // drizzle-kit splits a file at this comment, so the statement before it needs no semicolon.
    if (token.startsWith('--> STATEMENT-BREAKPOINT') && from >= 0 && depth === 0) {
      pieces.push({ from, text: text.slice(from, match.index), copyData: '' });
      from = -1;
    }
    if (token === '/*' || token.startsWith('--')) continue;
    if (token.startsWith('\\')) {
      pieces.push({ from: match.index, text: match[0].trim(), copyData: '' });
      continue;
    }
    if (from < 0) from = match.index;
    if (token === '(' || token === 'CASE' || (previous === 'BEGIN' && token === 'ATOMIC')) depth++;
    else if (token === ')' || token === 'END') depth = Math.max(0, depth - 1);
    previous = token;
    if (token !== ';' || depth > 0) continue;
    const statement = text.slice(from, tokens.lastIndex);
    const isCopy = /^COPY\b.*\bFROM\s+stdin\b/is.test(statement);
    const data = isCopy ? COPY_DATA.exec(text.slice(tokens.lastIndex)) : null;
    tokens.lastIndex += data?.[0].length ?? 0;
    pieces.push({ from, text: statement, copyData: data?.[1] ?? '' });
    from = -1;
  }
  return from < 0 ? pieces : [...pieces, { from, text: text.slice(from), copyData: '' }];
}

/** PostgreSQL's comments nest. */
function endOfComment(text: string, from: number): number {
  const marks = /\/\*|\*\//g;
  marks.lastIndex = from;
  for (let depth = 1; depth > 0;) {
    const mark = marks.exec(text);
    if (mark === null) return text.length;
    depth += mark[0] === '/*' ? 1 : -1;
  }
  return marks.lastIndex;
}
