import type { Column, Row } from '../../sql/relation.ts';
import { textOf } from '../../sql/values.ts';

/** A statement or a backslash command; `COPY ... FROM stdin` comes with its rows. */
export interface Piece {
  readonly text: string;
  readonly rows?: readonly Row[];
}

const COPY_IN = /^copy\s+([\s\S]+)\sfrom\s+stdin;$/i;

/** Cuts a script where psql does: at semicolons outside of quotes and comments. */
export function piecesOf(script: string): Piece[] {
  const tokens = /--.*|\/\*[\s\S]*?\*\/|'[^']*'|"[^"]*"|\$\$[\s\S]*?\$\$|\\.*|\w+|[\s\S]/y;
  const pieces: Piece[] = [];
  let text = '';
  for (let token = tokens.exec(script)?.[0]; token !== undefined; token = tokens.exec(script)?.[0]) {
    if (token.startsWith('\\')) pieces.push({ text: token });
    else if (!token.startsWith('--')) text += token;
    if (token !== ';') continue;
    text = text.trim();
    if (COPY_IN.test(text)) {
      const [data = ''] = script.slice(tokens.lastIndex).split(/^\\\.$/m, 1);
      tokens.lastIndex += data.length + 2;
      pieces.push({ text, rows: data.replace(/\n$/, '').split('\n').slice(1).map(rowOfCopy) });
    } else pieces.push({ text });
    text = '';
  }
  return text.trim() === '' ? pieces : [...pieces, { text: text.trim() }];
}

/** A piece as the server takes it: the rows of a COPY are inserted. */
export function sqlOf({ text, rows }: Piece): [sql: string, params: Row] {
  if (rows === undefined) return [text, []];
  let count = 0;
  const places = rows.map((row) => `(${row.map(() => `$${++count}`).join()})`);
  return [`INSERT INTO ${COPY_IN.exec(text)?.[1]} VALUES ${places.join()}`, rows.flat()];
}

/** What COPY's text format escapes, and with which letters. */
const [SPECIALS, LETTERS] = ['\\\t\n\r', '\\tnr'] as const;

function rowOfCopy(line: string): Row {
  const plain = (cell: string) => cell.replace(/\\(.)/g, (_all, letter) => SPECIALS[LETTERS.indexOf(letter)] ?? letter);
  return line.split('\t').map((cell) => (cell === '\\N' ? null : plain(cell)));
}

export function copyLine(row: Row, columns: readonly Column[]): string {
  const escaped = (cell: string) => cell.replace(/[\\\t\n\r]/g, (special) => `\\${LETTERS[SPECIALS.indexOf(special)]}`);
  return columns.map(({ type }, at) => (row[at] === null ? '\\N' : escaped(textOf(row[at] ?? null, type)))).join('\t');
}
