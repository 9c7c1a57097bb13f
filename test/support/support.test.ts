import { describe, expect, it, vi } from 'vitest';
import { parse } from '../tidy/source.ts';
import { distancesFrom } from './affected.ts';
import { MissingProgram, missing, program } from './programs.ts';
import { outgrownLine, skippedLine } from './reporter.ts';
import { testFiles } from './tiers.ts';

it('a missing program skips its test, and fails it where all should be installed', ({ onTestFinished }) => {
  onTestFinished(() => {
    vi.unstubAllEnvs();
    missing.clear();
  });
  vi.stubEnv('FIREDRILL_NEEDS_SERVERS', '');
  expect(() => program('no-such-program')).toThrow(MissingProgram);
  vi.stubEnv('FIREDRILL_NEEDS_SERVERS', '1');
  expect(() => program('no-such-program')).toThrow(expect.objectContaining({ name: 'Error' }));
  expect([program('sh'), ...missing]).toEqual([expect.stringMatching(/\/sh$/), 'no-such-program']);
});

it('one line says what was skipped, and how to get it', () => {
  const lacking = (...names) => ({ missing: names, skipped: 1 });
  expect(skippedLine([lacking()])).toBe('');
  expect(skippedLine([lacking('cc', 'tmux'), lacking('cc', 'mongod')])).toBe(
    'Tests in 2 files were skipped without cc, mongod, tmux. To get them on Debian, run `sudo apt-get install gcc libc6-dev tmux` and see CONTRIBUTING.md.',
  );
});

it('one line names the files that have outgrown npm test', () => {
  const files = [
    { path: 'new', tier: 'quick', tags: [] },
    { path: 'first-in-its-process', tier: 'quick', tags: [] },
    { path: 'wanted', tier: 'quick', tags: ['always'] },
    { path: 'known', tier: 'slow', tags: [] },
  ];
  const results = files.map(({ path }) => ({ file: path, cpuSeconds: path.includes('first') ? [4, 4] : [8, 8] }));
  expect(outgrownLine(results, files)).toContain('too slow for `npm test`: new. After');
  expect(outgrownLine(results.slice(1), files)).toBe('');
});

it('npm test has a file from every folder of tests, apart from the examples', () => {
  const folders = Map.groupBy(testFiles(), ({ path }) => /^test\/(?!examples\/)(.*?)\//.exec(path)?.[1]);
  const withoutQuickFile = [...folders].filter(([, files]) => !files.some(({ tier }) => tier === 'quick'));
  expect(withoutQuickFile.map(([folder]) => folder)).toEqual([]);
});

describe('npm run check', () => {
  const sources = Object.entries({
    'src/cli/main.ts': `import('../sim/a.ts')`,
    'test/a.test.ts': `import '../src/sim/a.ts'`,
    'test/kit.ts': `spawn('src/cli/main.ts')`,
    'test/b.test.ts': `import './kit.ts'`,
    'test/c.test.ts': `read('fixtures/logs')`,
  }).map(([path, text]) => parse(path, text));

  it.each([
    ['src/sim/a.ts', 'ab'],
    ['test/kit.ts', 'b'],
    ['test/fixtures/logs/one.c', 'c'],
    ['src/programs/linux/native/tracer.c', 'abc'],
    ['docs/page.md', ''],
  ])('finds the tests that %s can affect', (changed, names) => {
    const tests = [...distancesFrom([changed], sources).keys()].filter((path) => path.endsWith('.test.ts'));
    expect(tests.sort()).toEqual([...names].map((name) => `test/${name}.test.ts`));
  });
});
