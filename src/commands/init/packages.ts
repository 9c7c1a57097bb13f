/** The system packages of the programs that a config names. The CI jobs get those that this machine has them from. */
import { spawnSync } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { basename, isAbsolute, join, relative } from 'node:path';
import { SYSTEM_PATH } from '../../system/programs/locate.ts';
import { isFile } from '../../system/project/package.ts';

/** Steps of their own install these. */
const RUNTIMES = /^(node|java|python[\d.]*)$/;
/** Every image has these, also where this machine cannot say so. */
const SHELLS = ['sh', 'bash'];

function dpkgQuery(...words: string[]): string {
  return spawnSync('dpkg-query', words, { encoding: 'utf8', timeout: 30_000 }).stdout ?? '';
}

/** dpkg knows a file by the path in its package, which may be behind a link, or lack the leading /usr. */
function packageOf(path: string): string | undefined {
  const names = [path, realpathSync(path)].flatMap((each) => [each, each.replace(/^\/usr(?=\/s?bin\/)/, '')]);
  return /^([a-z\d][a-z\d+.-]+)(?::\w+)?: \//m.exec(dpkgQuery('--search', ...new Set(names)))?.[1];
}

/** Undefined for a program of the project, which is built or committed, and for one that is not there. */
function installedAt(name: string): string | undefined {
  const folders = name.includes('/') ? [] : [...(process.env['PATH'] ?? '').split(':'), ...SYSTEM_PATH];
  const path = [name, ...folders.map((folder) => join(folder, name))].filter(isAbsolute).find(isFile);
  return path !== undefined && relative('.', path).startsWith('..') ? path : undefined;
}

/** `unknown` are installed here, but by no package of Debian or Ubuntu. */
export function packagesOf(programs: readonly string[]): { packages: string[]; unknown: string[] } {
  const packages = new Set<string>();
  const unknown: string[] = [];
  for (const name of new Set(programs)) {
    const path = installedAt(name);
    if (path === undefined || RUNTIMES.test(basename(name)) || SHELLS.includes(basename(name))) continue;
    const found = packageOf(path);
    if (found === undefined) unknown.push(name);
    else if (!/^Essential: yes$/m.test(dpkgQuery('--status', found))) packages.add(found);
  }
  return { packages: [...packages].sort(), unknown };
}
