/** Small projects have a program for each table, and tell their users to run these one after the other. */
import { posix } from 'node:path';
import type { Package } from '../../system/project/package.ts';
import type { Launch } from '../../system/project/scripts.ts';
import type { Generated } from './companions.ts';
import { CREATES_TABLE } from './loose-sql.ts';

/** A file that exports something is meant for a tool or for another file. */
const EXPORTS = /\bexports\b|^\s*export\s/m;

/** One program that runs all of them. */
export function migrationScripts(own: Package): (Launch & { generated: Generated })[] {
  const scripts = [...own.sources()]
    .filter(([path, text]) => /(^|\/)migrations?\//.test(path) && !EXPORTS.test(text))
    .sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true }));
  if (!scripts.some(([, text]) => CREATES_TABLE.test(text))) return [];
  const [file, paths] = ['firedrill.migrate.mjs', scripts.map(([path]) => posix.relative(own.folder, path))];
  const text = `// Runs the project's migrations one after the other, in the simulation only.
import { fork } from 'node:child_process';
import { once } from 'node:events';

for (const script of ${JSON.stringify(paths, null, 2)}) {
  const [code] = await once(fork(script), 'exit');
  if (code !== 0) process.exit(1);
}
`;
  const title = `the programs in ${posix.dirname(scripts[0]![0])}/`;
  return [{ entry: own.path(file), args: [], env: {}, generated: { title, file, text } }];
}
