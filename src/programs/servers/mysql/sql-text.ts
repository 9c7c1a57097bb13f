/** What the text of a MySQL statement shows, without a parser. */
import { shapeOf as standardShapeOf } from '../sql/access.ts';
import type { Piece } from '../sql/text.ts';

const STRING = String.raw`'[^'\\]*(?:(?:\\[\s\S]|'')[^'\\]*)*'|"[^"\\]*(?:(?:\\[\s\S]|"")[^"\\]*)*"`;
const COMMENT = String.raw`(?:#|--(?=\s|$)).*|/\*(?!!)[\s\S]*?\*/`;
const NAME = '`[^`]*`';
/** What stands between `/*!80000` and the end of that comment is code. */
const NOT_CODE = new RegExp(String.raw`${STRING}|${NAME}|${COMMENT}|/\*!\d*|\*/`, 'g');
const PLACEHOLDER = new RegExp(String.raw`${STRING}|${NAME}|${COMMENT}|\?`, 'g');

/** The statement without its values, and with names as standard SQL writes them. */
export function shapeOf(sql: string): string {
  const standard = sql.replace(NOT_CODE, (text) => {
    if (text[0] === '`') return /^`[a-z_]\w*`$/i.test(text) ? text.slice(1, -1) : `"${text.slice(1, -1)}"`;
    return text[0] === "'" || text[0] === '"' ? '?' : ' ';
  });
  // Most drivers put the values into the text.
  return standardShapeOf(standard.replace(/\bx\?|(?<=[=(,] ?)(?:-\d+(?:\.\d+)?|true|false|NULL)\b/gi, '?'));
}

/** Puts texts into the places of `?`, and removes the comments that need the end of their line. */
export function filled(sql: string, values: readonly string[]): string {
  let at = 0;
  return sql.replace(PLACEHOLDER, (text) => (text === '?' ? (values[at++] ?? text) : text.replace(/^(#|--).*/, '')));
}

export const stringsIn = (sql: string): string[] =>
  (sql.match(NOT_CODE) ?? []).filter((text) => /^['"]/.test(text)).map((text) => text.slice(1, -1));

/** Each statement of a text begins so. */
const begins = (words: string): RegExp => new RegExp(`(?:^|;)[ (]*(?:${words})`, 'i');

const WRITES = begins(
  String.raw`(?![ (]|$|(?:SELECT|SHOW|SET|DO|DESC|DESCRIBE|USE|BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|LOCK|UNLOCK)\b)`,
);
const CHANGES_SCHEMA = begins(String.raw`(?:CREATE|ALTER|DROP|RENAME|OPTIMIZE|REPAIR)\b(?! TEMPORARY)`);

const NAMES_DATABASE = /^\s*(?:USE|CREATE\s+(?:DATABASE|SCHEMA)\s+IF\s+NOT\s+EXISTS)\s+(?:`([^`]+)`|([\w$]+))/i;

/** The database that a statement expects, or makes only if it is missing. */
export const databaseIn = (sql: string): string | undefined => NAMES_DATABASE.exec(sql)?.slice(1).find(Boolean);

/** A statement that does not may still call a function that does. */
export const mayWrite = (shape: string): boolean => WRITES.test(shape);
export const changesSchema = (shape: string): boolean => CHANGES_SCHEMA.test(shape);
/** It runs a text that may have been put together from anything. */
export const isDynamic = (text: string): boolean => /(?:^|[;\s])EXECUTE\s/i.test(text);

/** Their results depend on the real machine or on earlier runs, or their effects would outlast the run. */
const UNSUPPORTED = [
  begins(String.raw`XA\b|(?:CREATE|ALTER) (?:DEFINER ?= ?\S+ )?EVENT\b|KILL\b|ALTER USER\b|LOAD (?:DATA|XML)`),
  begins('SHOW (?:FULL |GLOBAL |SESSION )?(?:PROCESSLIST|STATUS|ENGINE |PROFILE|OPEN TABLES|VARIABLES ?(?:;|$))'),
  /^(?:EXPLAIN ANALYZE|SET PASSWORD)\b/i,
  /\b(?:performance_schema|sys)\.(?=\w)(?<=\b(?:FROM|JOIN|CALL) \w+\.)\w+|\binformation_schema\.(?:processlist|innodb_\w+)/i,
  /@@(?:global\.)?(?:hostname|datadir|basedir|tmpdir|socket|pid_file|server_uuid)\b/i,
  /\b(?:LOAD_FILE|IS_USED_LOCK|PS_CURRENT_THREAD_ID|PS_THREAD_ID) ?(?=\()|\bINTO (?:OUT|DUMP)FILE\b/i,
];

/** The name of what cannot be simulated in a statement, or ''. */
export function unsupportedIn(sql: string, shape: string): string {
  // Without the tables of time zones, the function would quietly return NULL.
  if (/\bCONVERT_TZ ?\(/i.test(shape) && stringsIn(sql).some((text) => /^[A-Z]\w+\/\w+/.test(text)))
    return 'named time zones';
  for (const pattern of UNSUPPORTED) {
    const found = pattern.exec(shape)?.[0];
    if (found !== undefined) return found.replace(/^[; (]+|[; ]+$/g, '');
  }
  return '';
}

/** Splits a script as the `mysql` client does. Without `DELIMITER`, the body of a trigger or routine stays whole too. */
export function piecesOf(text: string): Pick<Piece, 'from' | 'text'>[] {
  const tokens = new RegExp(String.raw`${STRING}|${NAME}|${COMMENT}|--> statement-breakpoint|\w+|\S`, 'g');
  const pieces: Pick<Piece, 'from' | 'text'>[] = [];
  let [from, depth, delimiter] = [-1, 0, ';'];
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const [token, { index }] = [match[0].toUpperCase(), match];
    const rest = text.slice(tokens.lastIndex, tokens.lastIndex + 80);
    if (/^(#|--(\s|$)|\/\*)/.test(token)) continue;
    if (from < 0 && token === 'DELIMITER') {
      const [line = '', given = ';'] = /^[ \t]*(\S+)/.exec(rest) ?? [];
      [delimiter, tokens.lastIndex] = [given, tokens.lastIndex + line.length];
      continue;
    }
    // drizzle-kit splits a file at its own comment.
    const isBreak = token.startsWith('-->');
    if (isBreak || (text.startsWith(delimiter, index) && (depth === 0 || delimiter !== ';'))) {
      if (from >= 0) pieces.push({ from, text: text.slice(from, index) });
      if (!isBreak) tokens.lastIndex = index + delimiter.length;
      [from, depth] = [-1, 0];
      continue;
    }
    if (from < 0) from = index;
    else if (token === 'END' && /^\s+(IF|LOOP|WHILE|REPEAT)\b/i.test(rest)) continue;
    else if (token === 'END')
      [depth, tokens.lastIndex] = [
        Math.max(0, depth - 1),
        tokens.lastIndex + (/^\s+CASE\b/i.exec(rest)?.[0].length ?? 0),
      ];
    else if (
      /^(BEGIN|CASE)$/.test(token) &&
      /^CREATE\b[^(]*\b(TRIGGER|PROCEDURE|FUNCTION)\b/i.test(text.slice(from, from + 200))
    )
      depth++;
  }
  return from < 0 ? pieces : [...pieces, { from, text: text.slice(from) }];
}
