/** Whether a project keeps its data in SQLite, and in which file. */
import { posix, resolve } from 'node:path';
import { commandToInstall } from '../sqlite/build.ts';
import type { Package } from './project.ts';

const DRIVERS = ['better-sqlite3', 'sqlite3', '@libsql/client', 'libsql'];
const FILE = String.raw`(?:file:|sqlite:(?://)?)?((?:[\w.-]*/)*[\w.-]*\w\.(?:db3?|sqlite3?))`;

export function usesSqlite(own: Package): boolean {
  return (
    own.uses(...DRIVERS) !== undefined || [...own.sources().values()].some((text) => /['"]node:sqlite['"]/.test(text))
  );
}

/** The file that a variable names, or else the only one that the sources name. */
export function sqliteFileOf(own: Package, env: Readonly<Record<string, string>>): string | undefined {
  const named = Object.entries(env).flatMap(([name, value]) =>
    /TEST/.test(name) ? [] : (new RegExp(`^${FILE}(?:\\?.*)?$`).exec(value)?.[1] ?? []),
  );
  const written = [...own.sources()].flatMap(([path, text]) =>
    [...text.matchAll(new RegExp(`(__dirname,\\s*|dirname,\\s*)?['"\`]${FILE}['"\`]`, 'g'))].map(
      ([, isBeside, file]) =>
        isBeside ? posix.join(posix.relative(own.folder, posix.dirname(path)), file!) : posix.normalize(file!),
    ),
  );
  const others = new Set(written.filter((file) => !/test|^\.\./i.test(file)));
  return named.length > 0 ? posix.normalize(named[0]!) : others.size === 1 ? [...others][0] : undefined;
}

/** What has to be installed first, if anything. */
export function missingSqlite(own: Package): string[] {
  const command = commandToInstall(resolve(own.folder));
  return command === undefined
    ? []
    : [`SQLite is simulated with its WebAssembly build, which is not installed. Run ${command}`];
}
