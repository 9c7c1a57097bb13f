/** Reads the SQL files that people have: dumps, and the folders of migration tools. */
import { isUtf8 } from 'node:buffer';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { systemReason, UserError } from '../../../plan/user-error.ts';
import { FLYWAY, migrationsIn } from './migration-order.ts';

/** SQL that sets a database up, and its name for messages. */
export interface Script {
  readonly name: string;
  readonly text: string;
  /** It is a migration, which its tool runs as one transaction. */
  readonly isAtomic?: boolean;
  /** Some of its bytes are in no known encoding. The text has U+FFFD in their place. */
  readonly isGarbled?: boolean;
}

/** dbmate, node-pg-migrate, goose and sql-migrate keep both directions in one file, each after such a line. */
const UP = String.raw`^--\s*(?:migrate:up|Up Migration|\+goose Up|\+migrate Up)\b`;
const DOWN_SECTION = new RegExp(
  String.raw`^--\s*(?:migrate:down|Down Migration|\+goose Down|\+migrate Down)\b[\s\S]*?(?=${UP}|(?![\s\S]))`,
  'gim',
);
const NO_TRANSACTION = /^--.*(transaction:false|no[ _-]?transaction)/im;
/** The names that Prisma, Diesel and golang-migrate give to a migration. */
const MIGRATION_FILE = /^migration\.sql$|(^|\.)up\.sql$/;

/** PostgreSQL's names of encodings that TextDecoder spells otherwise. */
const ENCODINGS: Readonly<Record<string, string>> = {
  LATIN2: 'iso-8859-2',
  LATIN9: 'iso-8859-15',
  KOI8R: 'koi8-r',
  KOI8U: 'koi8-u',
  WIN866: 'ibm866',
  UHC: 'euc-kr',
  SQL_ASCII: 'utf-8',
  UNICODE: 'utf-8',
};
export const DECLARED_ENCODING = /^(?:SET\s+(?:client_encoding\s*(?:=|TO)|NAMES)|\\encoding)\s*'?([\w-]+)'?;?/im;

/** The text itself, a file, or the migrations in a folder in the order in which their tool runs them. */
export function scriptsOf(store: string, source: string | URL): Script[] {
  if (typeof source === 'string' && !/^(file:\S+|\S+(\.sql|\/)|[\w./-]*[./][\w.-]+)$/.test(source))
    return [{ name: 'setup', text: source }];
  try {
    const path = String(source).startsWith('file:') ? fileURLToPath(source) : String(source);
    const isFolder = statSync(path).isDirectory();
    if (isFolder && existsSync(join(path, 'toc.dat'))) throw archiveError(relative('.', path), 'pg_restore');
    const paths = isFolder ? migrationsIn(path) : [path];
    if (paths.length > 0) return paths.map((each) => scriptAt(each, isFolder));
  } catch (error) {
    if (error instanceof UserError) throw new UserError(`${store}: ${error.problem}`, error.remedy);
    throw new UserError(
      `${store}: setup: cannot read ${Object(error).path ?? source}: ${systemReason(error)}`,
      "name a file or folder as new URL('./schema.sql', import.meta.url)",
    );
  }
  throw new UserError(`${store}: setup: there is no .sql file in ${source}`, 'name another folder, or use `migrate`');
}

function scriptAt(path: string, isInFolder: boolean): Script {
  const name = relative('.', path);
  const { text, isGarbled } = decoded(readFileSync(path), name);
  const isMigration =
    isInFolder || new RegExp(UP, 'im').test(text) || [FLYWAY, MIGRATION_FILE].some((each) => each.test(basename(path)));
  // The line breaks stay, so that an error names the right line.
  const up = text.replace(DOWN_SECTION, (section) => section.replace(/.+/g, ''));
  return { name, text: up, isAtomic: isMigration && !NO_TRANSACTION.test(up), isGarbled };
}

function archiveError(name: string, tool: 'gunzip' | 'pg_restore'): UserError {
  const command = tool === 'gunzip' ? tool : `${tool} --file=schema.sql`;
  return new UserError(`${name} is an archive, and not SQL`, `turn it into a plain file with ${command}`);
}

function decoded(bytes: Buffer, name: string): { text: string; isGarbled: boolean } {
  const head = bytes.toString('latin1', 0, 4_096);
  if (head.startsWith('\x1f\x8b')) throw archiveError(name, 'gunzip');
  if (/^(PGDMP|toc\.dat\0)/.test(head)) throw archiveError(name, 'pg_restore');
  // PowerShell writes UTF-16 with a byte order mark, whatever the text itself declares.
  const marked = ['\xef\xbb\xbf', '\xff\xfe', '\xfe\xff'].findIndex((mark) => head.startsWith(mark));
  if (marked < 1 && bytes.includes(0))
    throw new UserError(
      `${name} has NUL bytes, as a packed file has, or one in UTF-16 without a byte order mark`,
      'save it as plain text in UTF-8',
    );
  const declared = DECLARED_ENCODING.exec(head)?.[1]?.toUpperCase() ?? 'UTF8';
  const label = ['utf-8', 'utf-16le', 'utf-16be'][marked] ?? labelOf(declared);
  try {
    const decoder = new TextDecoder(label);
    return { text: decoder.decode(bytes), isGarbled: decoder.encoding === 'utf-8' && !isUtf8(bytes) };
  } catch {
    throw new UserError(`${name} is in the encoding ${declared}`, 'dump it with --encoding=UTF8');
  }
}

function labelOf(encoding: string): string {
  return ENCODINGS[encoding] ?? encoding.replace(/^WIN(?=\d)/, 'windows-').replaceAll('_', '-');
}
