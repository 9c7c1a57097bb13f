import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { systemReason, UserError } from '../../plan/user-error.ts';
import { type Admin, SqlError, shortened } from './admin.ts';

/** SQL that sets a database up, and its name for messages. */
export interface Script {
  readonly name: string;
  readonly text: string;
}

/** dbmate, node-pg-migrate, goose and sql-migrate keep the way back in the same file, after one of these lines. */
const DOWN_SECTION = /^--\s*(migrate:down|Down Migration|\+goose Down|\+migrate Down)\b.*/ims;
const DOWN_FILE = /(^|[/._-])down\.sql$|(^|\/)U\d[\d._]*__[^/]*$/;
/** Inside these a semicolon ends nothing: comments, strings, quoted names and dollar quotes. Then words and punctuation. */
const TOKEN =
  /--.*|\/\*[\s\S]*?\*\/|[eE]'(?:[^'\\]|\\[\s\S]|'')*'|'[^']*'|"[^"]*"|(\$(?:[\p{L}_][\p{L}\w]*)?\$)[\s\S]*?\1|^\\.*|[\p{L}\w][\p{L}\w$]*|\S/gmu;

/** The text itself, a file, or the migrations in a folder in the order of their names. */
export function scriptsOf(source: string | URL): Script[] {
  if (typeof source === 'string' && !/^(file:\S+|\S+(\.sql|\/))$/.test(source))
    return [{ name: 'setup', text: source }];
  const isUrl = String(source).startsWith('file:');
  let paths: string[];
  try {
    const path = isUrl ? fileURLToPath(source) : String(source);
    paths = statSync(path).isDirectory() ? migrationsIn(path) : [path];
    if (paths.length > 0)
      return paths.map((each) => ({
        name: relative('.', each),
        text: readFileSync(each, 'utf8')
          .replace(/^\uFEFF/, '')
          .replace(DOWN_SECTION, ''),
      }));
  } catch (error) {
    throw new UserError(
      `postgres: setup: cannot read ${source}: ${systemReason(error)}`,
      "name a file or folder as new URL('./schema.sql', import.meta.url)",
    );
  }
  throw new UserError(`postgres: setup: there is no .sql file in ${source}`, 'name another folder, or use `migrate`');
}

function migrationsIn(folder: string): string[] {
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.sql') && !DOWN_FILE.test(name))
    .sort((left, right) => left.localeCompare(right, 'en', { numeric: true }))
    .map((name) => join(folder, name));
}

/** Runs one statement after the other, as psql does: some cannot run in a transaction, and an error needs its line. */
export function runScript(admin: Admin, { name, text }: Script): void {
  for (const { from, to, copyData } of statementsOf(text)) {
    const statement = text.slice(from, to);
    try {
      admin.query(statement, [], copyData);
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      const line = text.slice(0, from + Math.max(0, error.position - 1)).split('\n').length;
      throw new UserError(
        `postgres: ${name}:${line}: ${error.message} (SQLSTATE ${error.sqlState})\n  in: ${shortened(statement, 200)}`,
        'correct the statement',
      );
    }
  }
}

function* statementsOf(text: string): Generator<{ from: number; to: number; copyData: string }> {
  const tokens = new RegExp(TOKEN);
  let [from, depth, previous] = [-1, 0, ''];
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const token = match[0].toUpperCase();
    // pg_dump puts these two commands of psql around its output.
    if (/^(--|\/\*|\\(UN)?RESTRICT )/.test(token)) continue;
    if (from < 0) from = match.index;
    if (token === '(' || token === 'CASE' || (previous === 'BEGIN' && token === 'ATOMIC')) depth++;
    else if (token === ')' || token === 'END') depth = Math.max(0, depth - 1);
    previous = token;
    if (token !== ';' || depth > 0) continue;
    const to = tokens.lastIndex;
    const isCopy = /^COPY\b.*\bFROM\s+stdin\b/is.test(text.slice(from, to));
    const data = isCopy ? /^.*\r?\n([\s\S]*?)^\\\.\r?$/m.exec(text.slice(to)) : null;
    tokens.lastIndex += data?.[0].length ?? 0;
    yield { from, to, copyData: data?.[1] ?? '' };
    from = -1;
  }
  if (from >= 0) yield { from, to: text.length, copyData: '' };
}
