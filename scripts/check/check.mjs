// A fast answer to "did my change break something": types and lint, then the tidy and golden tests and those tests that stand
// nearest to the changed files. `npm test` and `npm run test:long` run everything.
//
//   npm run check [-- --base REF]
//
// The change is what differs from REF (default: the newest commit that main has, or HEAD~1 when that is HEAD), with what git
// does not track yet. A test is near when it, or the support file that it uses, imports a changed file; the nearest come first.
import { execFileSync, spawn } from 'node:child_process';
import { parseArgs } from 'node:util';
import { importsOf } from '../../test/tidy/imports.ts';
import { sourcesUnder } from '../../test/tidy/source.ts';

/** So many test files at most: with the two that always run they take well under a minute on two cores. */
const TESTS_MAX = 12;
/** A change of a file that much of the simulator rests on would pull in every test from here on. */
const DISTANCE_MAX = 2;
const ALWAYS = ['test/tidy.test.ts', 'test/golden/hashes.test.ts'];

const { values } = parseArgs({ options: { base: { type: 'string' } } });

const git = (...words) => execFileSync('git', words, { encoding: 'utf8' }).split('\n').filter(Boolean);

function baseOfChange() {
  if (values.base !== undefined) return values.base;
  const [head] = git('rev-parse', 'HEAD');
  const main = execFileSync(
    'git',
    ['for-each-ref', '--format=%(refname)', 'refs/remotes/origin/main', 'refs/heads/main'],
    {
      encoding: 'utf8',
    },
  ).split('\n')[0];
  const fork = main === '' ? head : git('merge-base', 'HEAD', main)[0];
  return fork === head ? 'HEAD~1' : fork;
}

/** Tests by how many imports lie between them and a changed file; a changed test has distance 0. */
function nearestTests(changed) {
  const importers = new Map();
  for (const { own, target, from } of sourcesUnder('src', 'test').flatMap(importsOf)) {
    if (own) importers.set(target, [...(importers.get(target) ?? []), from]);
  }
  const distance = new Map(changed.map((path) => [path, 0]));
  for (const path of distance.keys()) {
    const next = distance.get(path) + 1;
    if (next > DISTANCE_MAX) continue;
    for (const from of importers.get(path) ?? []) if (!distance.has(from)) distance.set(from, next);
  }
  return [...distance]
    .filter(([path]) => /\.test\.tsx?$/.test(path) && !ALWAYS.includes(path))
    .sort(([, left], [, right]) => left - right)
    .map(([path]) => path);
}

/** Runs a command with its output shown when it fails; resolves to whether it passed. */
function step(name, command, ...words) {
  const startedMs = performance.now();
  return new Promise((resolve) => {
    const child = spawn(command, words, { stdio: ['ignore', 'pipe', 'pipe'] });
    const output = [];
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (bytes) => output.push(bytes));
    child.on('close', (code) => {
      const seconds = ((performance.now() - startedMs) / 1000).toFixed(1);
      if (code !== 0) process.stdout.write(Buffer.concat(output));
      process.stdout.write(`${code === 0 ? 'ok    ' : 'FAILED'} ${name} (${seconds} s)\n`);
      resolve(code === 0);
    });
  });
}

const base = baseOfChange();
const changed = [
  ...new Set([
    ...git('diff', '--name-only', '--diff-filter=d', base),
    ...git('ls-files', '--others', '--exclude-standard'),
  ]),
];
const near = nearestTests(changed);
const chosen = near.slice(0, TESTS_MAX);
process.stdout.write(
  `${changed.length} changed files since ${base.slice(0, 12)}, ${chosen.length} of ${near.length} tests near them\n`,
);
const results = await Promise.all([
  step('types', 'npm', 'run', '--silent', 'typecheck'),
  step('lint', 'npm', 'run', '--silent', 'lint'),
]);
results.push(await step(`tests: ${[...ALWAYS, ...chosen].join(' ')}`, 'vitest', 'run', ...ALWAYS, ...chosen));
if (near.length > chosen.length)
  process.stdout.write(`not run: ${near.length - chosen.length} further tests (npm test)\n`);
process.exitCode = results.every(Boolean) ? 0 : 1;
