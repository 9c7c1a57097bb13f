/** What the README says of the examples that it names. */

import { globSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { describe, expect, it } from 'vitest';

const ROOT = join(import.meta.dirname, '../..');
const read = (path: string): string => readFileSync(join(ROOT, path), 'utf8');

/** The folder `ci` has policies, and no system. */
const NAMED = [...new Set(read('README.md').match(/(?<=\bexamples\/)[a-z][a-z0-9-]*/g))].filter(
  (name) => name !== 'ci',
);

const sourcesOf = (name: string): string[] =>
  globSync(`examples/${name}/**/*.{ts,js,mjs,go,mod,rs,java,sh,yaml}`, { cwd: ROOT });
const reportsOpNumber = (name: string): boolean =>
  sourcesOf(name).some((path) => /op_number"?\]? ?[:=]/.test(read(path)));

it('the README names the log, a ledger and a log on object storage', () => {
  expect(NAMED).toEqual(expect.arrayContaining(['log', 'ledger', 's3-log']));
});

describe.each(NAMED)('examples/%s', (name) => {
  it('has no path that leaves its folder', () => {
    const outside = sourcesOf(name).flatMap((path) =>
      (read(path).match(/(?<![\w./])\.\.(?:\/[\w./-]*|(?=['"]))/g) ?? [])
        .filter((target) => relative(`examples/${name}`, join(dirname(path), target)).startsWith('..'))
        .map((target) => `${path}: ${target}`),
    );
    expect(outside).toEqual([]);
  });

  it('reports op_number, or else its page says that the invariant is not checked', () => {
    const isDisclaimed = read(`examples/${name}/README.md`).includes('`commit_number ≤ op_number` is not checked');
    expect(reportsOpNumber(name)).toBe(!isDisclaimed);
  });
});

it('the list of examples says exactly which of them report op_number', () => {
  const [sentence] = /^.*(?= report `op_number`)/m.exec(read('examples/README.md'))!;
  const systems = globSync('*/firedrill.config.*', { cwd: join(ROOT, 'examples') }).map(dirname);
  expect(sentence.match(/(?<=`)[a-z-]+(?=`)/g)!.sort()).toEqual(systems.filter(reportsOpNumber).sort());
});
