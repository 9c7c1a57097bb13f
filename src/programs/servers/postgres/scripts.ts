/** Runs SQL that sets a database up, one statement after the other as psql does, so that an error has its line. */
import { UserError } from '../../../plan/user-error.ts';
import { DECLARED_ENCODING, type Script } from '../sql/sql-files.ts';
import { type Piece, shortened } from '../sql/text.ts';
import { type Admin, quoted, SqlError } from './admin.ts';
import { piecesOf } from './sql-text.ts';

/** The commands of psql that change no data. pg_dump puts the first two around its output. */
const HARMLESS_COMMAND =
  /^\\(restrict|unrestrict|q?echo|timing|pset|x|(un)?set (ON_ERROR_STOP|QUIET|VERBOSITY|ECHO))\b/;
const CONNECT = /^\\c(?:onnect)?\s+(?:-reuse-previous=on "dbname='(.*)'"|"([^"]+)"|([^\s;]+))/;
const TRANSACTION_CONTROL = /^(BEGIN|START|COMMIT|END|ROLLBACK(?!\s+TO)|ABORT)\b/i;
/** The statement cannot run inside a transaction, uses a value of an enum from the same one, or commits in a procedure. */
const NEEDS_OWN_TRANSACTION = ['25001', '55P04', '2D000', '55006'];
/** What a newer pg_dump writes for the session or the planner, and an older server does not know. */
const OF_NEWER_DUMPS = /^SET transaction_timeout = 0;|^SELECT \* FROM pg_catalog\.pg_restore_\w+_stats\(/;
/** For each sequence that the session may set, a query that returns the statement which sets it to its present value. */
const SEQUENCE_READS = `SELECT format(
    'SELECT format(''SELECT setval(%s, %%s, %%L)'', last_value, is_called) AS sql FROM %s', oid, oid::regclass) AS sql
  FROM pg_class WHERE CASE WHEN relkind = 'S' THEN has_schema_privilege(relnamespace, 'USAGE')
    AND has_sequence_privilege(oid, 'SELECT') AND has_sequence_privilege(oid, 'UPDATE') END`;
const NAMED_DATABASE = /^(?:ALTER|(?:GRANT|REVOKE|COMMENT)\b[^;]*?\bON)\s+DATABASE\s+(?:"([^"]+)"|(\w+))/i;

/** A part of a script that runs in one session. `database` is the one that psql's `\connect` has named. */
export interface Section {
  readonly database?: string;
  readonly pieces: Piece[];
}

export function sectionsOf({ text }: Script): Section[] {
  const sections: Section[] = [{ pieces: [] }];
  for (const piece of piecesOf(text)) {
    const database = CONNECT.exec(piece.text)?.slice(1).find(Boolean);
    if (database !== undefined) sections.push({ database, pieces: [] });
    // The server gets UTF-8, whatever the file was in.
    else if (!HARMLESS_COMMAND.test(piece.text) && piece.text.search(DECLARED_ENCODING) !== 0)
      sections.at(-1)!.pieces.push(piece);
  }
  return sections;
}

/**
 * The database that a script configures without creating it. The file is then written for a container that has made this
 * database, and runs in it.
 */
export function assumedDatabase(sections: readonly Section[]): string | undefined {
  const texts = sections.flatMap(({ pieces }) => pieces.map(({ text }) => text));
  if (sections.length > 1 || texts.some((text) => /^CREATE\s+DATABASE\b/i.test(text))) return undefined;
  const [, name, word] = texts.map((text) => NAMED_DATABASE.exec(text)).find(Boolean) ?? [];
  return name ?? word?.toLowerCase();
}

export function runScript(
  admin: Admin,
  script: Script,
  pieces = sectionsOf(script).flatMap((each) => each.pieces),
): void {
  const mayWrap = script.isAtomic === true && !pieces.some(({ text }) => TRANSACTION_CONTROL.test(text));
  const own = (text: string): Piece => ({ from: script.text.trimEnd().length, text, copyData: '' });
  let list = mayWrap ? [own('BEGIN'), ...pieces, own('COMMIT')] : [...pieces];
  // After an error that can be dealt with, the transaction in which it came is run again.
  const mayUseSequences = /\b(INSERT|COPY|nextval)\b/i.test(script.text);
  for (let at = 0, beganAt = 0, rewind = ''; at < list.length; at++) {
    const piece = list[at]!;
    if (!admin.isInTransaction) {
      beganAt = at;
      rewind = mayUseSequences && /^(BEGIN|START)\b/i.test(piece.text) ? rewindingSequences(admin) : '';
    }
    const error = attempt(admin, script, piece);
    if (error === null) continue;
    if (admin.isInTransaction) admin.query('ROLLBACK');
    if (mayWrap && list.length > pieces.length && NEEDS_OWN_TRANSACTION.includes(error.sqlState))
      list = list.slice(1, -1);
    else if (isNeedless(piece, error)) list = list.with(at, { ...piece, text: '' });
    else if (!createsMissingRole(admin, script, error)) throw rejection(script, piece, error);
    if (rewind !== '') admin.query(rewind);
    at = beganAt - 1;
  }
}

/** The SQL that sets all sequences back to where they are now. A rollback does not, so rows would get other ids. */
function rewindingSequences(admin: Admin): string {
  const reads = admin.query(SEQUENCE_READS).map((row) => row['sql']);
  return admin
    .query(reads.join(' UNION ALL '))
    .map((row) => row['sql'])
    .join(';');
}

function attempt(admin: Admin, script: Script, piece: Piece): SqlError | null {
  const { text, copyData } = piece;
  if (text.startsWith('\\'))
    throw new UserError(
      `postgres: ${placeOf(script, piece.from)}: ${shortened(text, 80)} is a command of psql, and not SQL`,
      'replace it with SQL; to include other files, give `setup` a list',
    );
  if (script.isGarbled && (text.replace(/--.*/g, '') + copyData).includes('\uFFFD'))
    throw new UserError(
      `postgres: ${placeOf(script, script.text.indexOf('\uFFFD', piece.from))}: the file is not valid UTF-8`,
      "save it as UTF-8, or begin it with its encoding, as in SET client_encoding = 'LATIN1';",
    );
  try {
    admin.query(text, [], copyData);
    return null;
  } catch (error) {
    if (error instanceof SqlError) return error;
    throw error;
  }
}

function isNeedless({ text }: Piece, { sqlState }: SqlError): boolean {
  return sqlState === '42710'
    ? /^CREATE ROLE postgres;/.test(text)
    : /^42(704|883)$/.test(sqlState) && OF_NEWER_DUMPS.test(text);
}

/**
 * A dump names its roles, and creates none. An owner becomes a superuser, as any user does that is created at its login.
 * Any other role has only what the script grants it, so that privileges and row-level security hold as in production.
 */
function createsMissingRole(admin: Admin, { text }: Script, { sqlState, message }: SqlError): boolean {
  const role = /^(42704|22023)$/.test(sqlState) ? /^role "(.*)" does not exist$/s.exec(message)?.[1] : undefined;
  if (role === undefined || /^(pg_.*|public|none)$/.test(role)) return false;
  const owners = [...text.matchAll(/\b(?:OWNER(?:\s+TO|\s*=)?|AUTHORIZATION)\s+(?:"([^"]+)"|'([^']+)'|(\w+))/gi)];
  const isOwner = owners.some(([, name, literal, word]) => (name ?? literal ?? word?.toLowerCase()) === role);
  const create = `CREATE ROLE ${quoted(role)} LOGIN ${isOwner ? 'SUPERUSER' : ''}`;
  // A script that drops the role itself would otherwise get it again and again.
  if (/\bDROP\s+(ROLE|USER)\b/i.test(text)) return false;
  admin.query(`BEGIN; SET LOCAL SESSION AUTHORIZATION DEFAULT; ${create}; COMMIT`);
  return true;
}

function placeOf({ name, text }: Script, at: number): string {
  return `${name}:${text.slice(0, at).split('\n').length}`;
}

function rejection(script: Script, piece: Piece, error: SqlError): UserError {
  const place = placeOf(script, piece.from + Math.max(0, error.position - 1));
  return new UserError(
    `postgres: ${place}: ${error.message} (SQLSTATE ${error.sqlState})\n  in: ${shortened(piece.text, 200)}`,
    remedyFor(script, piece, error),
  );
}

function remedyFor(script: Script, { text }: Piece, { sqlState }: SqlError): string {
  if (/^CREATE EXTENSION\b/i.test(text) && /^(0A000|58P01)$/.test(sqlState))
    return 'install the extension for the PostgreSQL of this machine';
  if (/\$\{[\w:.-]+\}/.test(text) && sqlState.startsWith('42'))
    return 'placeholders are not filled in; put the value in, or read the file and give `setup` the finished text';
  const version = /^-- Dumped (?:from database|by pg_dump) version (\d+)/m.exec(script.text)?.[1];
  if (version === undefined) return 'correct the statement';
  if (/^(DROP|ALTER .* DROP)\b/i.test(text)) return 'dump it without --clean, or add --if-exists';
  if (/^CREATE DATABASE\b/i.test(text)) return 'dump it without --create';
  return `the dump comes from PostgreSQL ${version}; if this server is older, install that version and set FIREDRILL_POSTGRES to its folder, and otherwise correct the statement`;
}
