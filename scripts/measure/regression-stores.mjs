// The stores with planted regressions, which regressions.mjs and causes.mjs measure.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { built } from './reported-bugs/built.mjs';

const { DISK_ERRORS, USUAL_FAULTS } = await built('library/node');

const FOLDERS = { raft: 'regressions', vsr: 'vsr-regressions' };

/** Builds the store. `harms` has the last column of each row of its BUGS.md, and its definitions have disk errors on. */
export async function openStore(name) {
  if (!Object.hasOwn(FOLDERS, name)) throw new Error(`--store must be ${Object.keys(FOLDERS).join(' or ')}`);
  const root = join(import.meta.dirname, '../../test/fixtures/linux', FOLDERS[name]);
  execFileSync('sh', ['firedrill.build.sh'], { cwd: root });
  const { definitionOf } = await import(join(root, 'definition.mjs'));
  const rows = readFileSync(join(root, 'BUGS.md'), 'utf8').matchAll(/^\| `([\w-]+)` .* (\w+) \|$/gm);
  return {
    harms: new Map(Array.from(rows, ([, bug, harm]) => [bug, harm])),
    definitionOf: (choices) => definitionOf({ ...choices, faults: [...USUAL_FAULTS, ...DISK_ERRORS], root }),
  };
}
