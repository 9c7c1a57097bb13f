import { type PendingDocument, type Source, skipBlanks } from './source.ts';
import { EMPTY_WORD, type Redirection, word } from './tree.ts';
import { readQuoted, readWord } from './words.ts';

const OPERATOR = /(\d+|\{[A-Za-z_]\w*\})?(<<<|<<-?|<>|<&|<(?!\()|>>|>&|>\||>(?!\()|&>>?)/y;

/** A redirection, when one stands here. */
export function readRedirection(source: Source): Redirection | null {
  const found = source.look(/\d+&>/y) === null ? source.match(OPERATOR) : null;
  if (found === null) return null;
  const [, where = '', written = ''] = found;
  const { line } = source;
  skipBlanks(source);
  const redirection: Redirection = {
    operator: (written === '<<-' ? '<<' : written) as Redirection['operator'],
    descriptor: /^\d/.test(where) ? Number(where) : null,
    variable: where.startsWith('{') ? where.slice(1, -1) : null,
    target: EMPTY_WORD,
  };
  if (redirection.operator === '<<') {
    const [text = ''] = source.match(/(?:[^ \t\n;&|<>()'"\\]|'[^']*'|"[^"]*"|\\[\s\S])+/y) ?? source.unexpected();
    if (text.endsWith('$') && source.peek() === '(') source.refuse('$( ) as the delimiter of a here-document');
    const delimiter = text.replace(/'([^']*)'|"([^"]*)"|\\([\s\S])/g, (_, one, two, three) => one ?? two ?? three);
    redirection.document = [written.slice(2) + (delimiter === text ? text : `'${delimiter}'`), ''];
    source.pending.push({ redirection, delimiter, quoted: delimiter !== text, stripTabs: written === '<<-', line });
    return redirection;
  }
  redirection.target = readWord(source) ?? source.unexpected();
  return redirection;
}

/** Reads the here-documents that begin at this line. */
export function readDocuments(source: Source): void {
  const documents = source.pending;
  source.pending = [];
  for (const document of documents) document.redirection.target = readDocument(source, document);
}

function readDocument(
  source: Source,
  { redirection, delimiter, quoted, stripTabs }: PendingDocument,
): Redirection['target'] {
  const { line } = source;
  let text = '';
  for (;;) {
    if (source.ended) {
      source.warning = `here-document at line ${line - 1} delimited by end-of-file (wanted \`${delimiter}')`;
      break;
    }
    const [whole = ''] = source.match(quoted ? /[^\n]*\n?/y : /(?:[^\\\n]|\\[\s\S]?)*\n?/y) ?? [];
    const row = stripTabs ? whole.replace(/^\t+/, '') : whole;
    if (row.replace(/\n$/, '') === delimiter) break;
    if (row.startsWith(`${delimiter})`) && source.text.lastIndexOf('$(', source.at) >= 0) {
      source.at -= row.length - delimiter.length;
      break;
    }
    text += row.replace(/\n?$/, '\n');
  }
  redirection.document = [redirection.document?.[0] ?? '', `${text}${delimiter}\n`];
  return documentWord(source, text, quoted, line);
}

function documentWord(source: Source, text: string, quoted: boolean, line: number): Redirection['target'] {
  if (quoted) return word([{ kind: 'literal', text }]);
  return word(readQuoted(source.within(text, line), 'document'));
}
