/** Whether a project keeps its data in SQLite, and in which file. */
import { posix, resolve } from 'node:path';
import type { Package } from '../../system/project/package.ts';
import { commandToInstall } from '../sqlite/build.ts';

const DRIVERS = ['better-sqlite3', 'sqlite3', '@libsql/client', 'libsql'];
const FILE = String.raw`(?:file:|sqlite:(?://)?)?((?:[\w.-]*/)*[\w.-]*\w\.(?:db3?|sqlite3?))`;
const NAMES_FILE = new RegExp(`^${FILE}(?:\\?.*)?$`);

export function usesSqlite(own: Package): boolean {
  return (
    own.uses(...DRIVERS) !== undefined || [...own.sources().values()].some((text) => /['"]node:sqlite['"]/.test(text))
  );
}

/** Whether SQLite is more than a tool of its tests: a driver is a dependency in production, and the sources name its file. */
export const startsOnSqlite = (own: Package, declared: Readonly<Record<string, string>>): boolean =>
  DRIVERS.some((name) => name in (own.manifest.dependencies ?? {})) &&
  !Object.values(declared).some((value) => NAMES_FILE.test(value)) &&
  sqliteFileOf(own, {}) !== undefined;

/** The file that a variable names, or else the only one that the sources name outside tests and production. */
export function sqliteFileOf(own: Package, env: Readonly<Record<string, string>>): string | undefined {
  const named = Object.entries(env).flatMap(([name, value]) =>
    /TEST/.test(name) ? [] : (NAMES_FILE.exec(value)?.[1] ?? []),
  );
  const written = [...own.sources()].flatMap(([path, text]) =>
    [...text.matchAll(new RegExp(`(__dirname,\\s*|dirname,\\s*)?['"\`]${FILE}['"\`]`, 'g'))].map(
      ([, isBeside, file]) =>
        isBeside ? posix.join(posix.relative(own.folder, posix.dirname(path)), file!) : posix.normalize(file!),
    ),
  );
  const all = [...new Set(written.filter((file) => !/test|^\.\./i.test(file)))];
  const others = all.length > 1 ? all.filter((file) => !/\b(prod(uction)?|staging)\b/i.test(file)) : all;
  return named.length > 0 ? posix.normalize(named[0]!) : others.length === 1 ? others[0] : undefined;
}

/** What has to be installed first, if anything. */
export function missingSqlite(own: Package): string[] {
  const command = commandToInstall(resolve(own.folder));
  return command === undefined
    ? []
    : [`SQLite is simulated with its WebAssembly build, which is not installed. Run ${command}`];
}
