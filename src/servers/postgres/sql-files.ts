/** Reads the SQL files that people have: dumps, and the folders of migration tools. */
import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { isUserError, systemReason, UserError } from '../../plan/user-error.ts';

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
const DOWN_FILE = /(^|[/._-])down\.sql$|(^|\/)U\d[\d._]*__[^/]*$/;
/** Flyway's versioned, baseline and repeatable migrations. */
const FLYWAY = /^(?:([VB])(\d[\d._]*?)|R)(?:__.*)?\.sql$/;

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
export function scriptsOf(source: string | URL): Script[] {
  if (typeof source === 'string' && !/^(file:\S+|\S+(\.sql|\/))$/.test(source))
    return [{ name: 'setup', text: source }];
  try {
    const path = String(source).startsWith('file:') ? fileURLToPath(source) : String(source);
    const isFolder = statSync(path).isDirectory();
    const paths = isFolder ? migrationsIn(path) : [path];
    if (paths.length > 0) return paths.map((each) => scriptAt(each, isFolder));
  } catch (error) {
    if (isUserError(error)) throw error;
    throw new UserError(
      `postgres: setup: cannot read ${source}: ${systemReason(error)}`,
      "name a file or folder as new URL('./schema.sql', import.meta.url)",
    );
  }
  throw new UserError(`postgres: setup: there is no .sql file in ${source}`, 'name another folder, or use `migrate`');
}

function scriptAt(path: string, isInFolder: boolean): Script {
  const name = relative('.', path);
  const { text, isGarbled } = decoded(readFileSync(path), name);
  const isMigration = isInFolder || new RegExp(UP, 'im').test(text) || FLYWAY.test(basename(path));
  return {
    name,
    // The line breaks stay, so that an error names the right line.
    text: text.replace(DOWN_SECTION, (section) => section.replace(/.+/g, '')),
    isAtomic: isMigration && !NO_TRANSACTION.test(text),
    isGarbled,
  };
}

function decoded(bytes: Buffer, name: string): { text: string; isGarbled: boolean } {
  const head = bytes.toString('latin1', 0, 4_096);
  const packing = head.startsWith('\x1f\x8b')
    ? 'gunzip'
    : /^(PGDMP|toc\.dat\0)/.test(head)
      ? 'pg_restore --file=schema.sql'
      : '';
  if (packing !== '')
    throw new UserError(`postgres: ${name} is an archive, and not SQL`, `turn it into a plain file with ${packing}`);
  // PowerShell writes UTF-16 with a byte order mark, whatever the text itself declares.
  const marked = ['\xef\xbb\xbf', '\xff\xfe', '\xfe\xff'].findIndex((mark) => head.startsWith(mark));
  const declared = DECLARED_ENCODING.exec(head)?.[1]?.toUpperCase() ?? 'UTF8';
  const label = ['utf-8', 'utf-16le', 'utf-16be'][marked] ?? labelOf(declared);
  try {
    const decoder = new TextDecoder(label);
    return { text: decoder.decode(bytes), isGarbled: decoder.encoding === 'utf-8' && !isUtf8(bytes) };
  } catch {
    throw new UserError(`postgres: ${name} is in the encoding ${declared}`, 'dump it with --encoding=UTF8');
  }
}

function labelOf(encoding: string): string {
  return ENCODINGS[encoding] ?? encoding.replace(/^WIN(?=\d)/, 'windows-').replaceAll('_', '-');
}

const compare = (left: string, right: string): number => left.localeCompare(right, 'en', { numeric: true });

function migrationsIn(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sql') && !DOWN_FILE.test(name))
    .sort(compare);
  const isFlyway = names.some((name) => /^[VB]\d[\d._]*__|^R__/.test(basename(name)));
  return (isFlyway ? inFlywaysOrder(names) : names).map((name) => join(folder, name));
}

/** Versions count and folders do not. The newest baseline replaces all before it, and repeatable migrations come last. */
function inFlywaysOrder(names: readonly string[]): string[] {
  const files = names.map((name) => {
    const [isNamed, prefix = isNamed ? 'R' : '', version = ''] = FLYWAY.exec(basename(name)) ?? [];
    return { name, prefix, version: version.replaceAll('_', '.').replace(/(\.0+)+$/, '') };
  });
  const having = (wanted: string) =>
    files
      .filter(({ prefix }) => prefix === wanted)
      .sort((a, b) => compare(a.version, b.version) || compare(basename(a.name), basename(b.name)));
  const baseline = having('B').slice(-1);
  const versioned = having('V').filter(({ version }) => baseline.every((each) => compare(version, each.version) > 0));
  const isAfter = ({ name }: { name: string }): boolean => basename(name).startsWith('after');
  const others = having('');
  return [
    ...others.filter((file) => !isAfter(file)),
    ...baseline,
    ...versioned,
    ...having('R'),
    ...others.filter(isAfter),
  ].map(({ name }) => name);
}
