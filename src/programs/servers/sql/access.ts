import type { Access, SteeredStatement } from '../data.ts';

/**
 * Which tables and columns a statement touches. It only looks for the catalog's names among the words of the statement.
 * That errs towards too many conflicts, which costs a few trials, and it works for text that a parser would reject.
 */

/** A table, or a view with the tables below it. */
export interface Relation {
  /** As the search calls it, and as statements do. */
  readonly name: string;
  readonly bare: string;
  readonly columns: readonly string[];
  readonly references: Readonly<Record<string, string>>;
  readonly below: readonly string[];
}

const NAME = String.raw`(?:"[^"]+"|[\w$]+)`;
const WORD = new RegExp(NAME, 'g');
const TARGET = new RegExp(
  String.raw`\b(INSERT\s+INTO|DELETE\s+FROM|MERGE\s+INTO|TRUNCATE(?:\s+TABLE)?|UPDATE)\s+(?:ONLY\s+)?(?:${NAME}\.)?(${NAME})`,
  'gi',
);
const INSERTED = new RegExp(
  String.raw`\bINSERT\s+INTO\s+(?:${NAME}\.)?${NAME}(?:\s+AS\s+${NAME})?\s*(?:\([^()]*\))?`,
  'gi',
);
const ASSIGNED = new RegExp(String.raw`(?:\bSET|,)\s*${NAME}\s*=`, 'gi');
const LITERAL_OR_COMMENT = /'(?:[^']|'')*'|--.*|\/\*[\s\S]*?\*\//g;

const bareOf = (word: string): string => word.replaceAll('"', '').toLowerCase();
const wordsOf = (text: string): Set<string> => new Set(text.match(WORD)?.map(bareOf));

/** Lists of values get one length, because `IN (...)` and `VALUES` grow with the data. */
export function shapeOf(sql: string): string {
  return sql
    .replace(LITERAL_OR_COMMENT, (text) => (text[0] === "'" ? '?' : ' '))
    .replace(/(?<![\w"])\$?\d+(\.\d+)?/g, '?')
    .replace(/\s+/g, ' ')
    .replace(/\?(?: ?, ?\?)+/g, '?')
    .replace(/\(\?\)(?: ?, ?\(\?\))+/g, '(?)')
    .trim();
}

export function kindOf(shape: string): SteeredStatement['kind'] {
  if (/;\s*\S/.test(shape) && /\b(INSERT|UPDATE|DELETE|FROM)\b/i.test(shape)) return 'work';
  if (
    /^(BEGIN|START|SET|RESET|SHOW|SAVEPOINT|RELEASE|ROLLBACK TO|DISCARD|DEALLOCATE|LISTEN|UNLISTEN)\b|^;?$/i.test(shape)
  )
    return 'setup';
  return /^(COMMIT|END|ROLLBACK|ABORT)\b/i.test(shape) ? 'end' : 'work';
}

export function accessOf(shape: string, relations: readonly Relation[]): Access {
  const named = (words: ReadonlySet<string>): Relation[] => relations.filter(({ bare }) => words.has(bareOf(bare)));
  const namesOf = (list: readonly Relation[]): string[] => [
    ...new Set(list.flatMap(({ name, below }) => [name, ...below])),
  ];
  const targets = (verb: RegExp): Relation[] =>
    named(
      new Set([...shape.matchAll(TARGET)].filter(([, each]) => verb.test(each!)).map(([, , name]) => bareOf(name!))),
    );
  const removed = targets(/^(DELETE|TRUNCATE|MERGE)/i);
  const children = relations.filter(({ references }) =>
    removed.some(({ name }) => Object.values(references).includes(name)),
  );
  // What a statement only stores, or hands back of the row that it has just stored, is not read.
  const reading = /\bON CONFLICT\b/i.test(shape) ? shape : shape.replace(INSERTED, ' ');
  const read = named(wordsOf(reading));
  const columnsIn = (text: string): string[] => {
    const words = wordsOf(text);
    return read.flatMap(({ name, columns }) =>
      columns.filter((each) => words.has(bareOf(each))).map((each) => `${name}.${each}`),
    );
  };
  const takesAll = /(SELECT|RETURNING|DISTINCT|,|\.)\s*\*|\b(to_jsonb?|row_to_json|jsonb?_agg)\b/i.test(reading);
  return {
    reads: namesOf(read),
    writes: namesOf([...targets(/./), ...children]),
    removes: namesOf([...removed, ...children]),
    refersTo: targets(/^(INSERT|UPDATE|MERGE)/i).flatMap(({ references }) => Object.values(references)),
    columns: [
      ...columnsIn(reading.replace(ASSIGNED, ' ')),
      ...read.flatMap(({ name, below }) => (takesAll ? [name, ...below] : below)).map((name) => `${name}.*`),
    ],
    filters: columnsIn(
      reading.match(/\b(WHERE|ON)\b.*?(?=\b(ORDER BY|GROUP BY|RETURNING|SELECT|SET)\b|$)/gi)?.join(' ') ?? '',
    ),
    namespace: '',
  };
}
