/** firedrill in a project that has not installed it. scripts/check/release.sh tries the real release. */
import { spawnSync } from 'node:child_process';
import { globSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { noteStart, startedAs } from '../../src/campaign/started-as.ts';
import { writeTemplates } from '../../src/commands/init/languages.ts';
import { NATIVE_PARTS, sourcesOf } from '../../src/programs/toolchain/native-parts.ts';
import type { InitOptions } from '../../src/system/project/options.ts';
import { firedrill } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';
import { ROOT } from '../tidy/source.ts';

const SYSTEM = `defineSystem({ name: 'a', services: { n1: { command: ['a'] } } })`;

/** Node itself must resolve the imports, and not the test runner. */
function readIn(files: Record<string, string>): string {
  const script = `const { readConfig, findConfig } = await import('${ROOT}/dist/campaign/config.js');
    console.log(await readConfig(findConfig()).then(([{ name }]) => name, (error) => error.message));`;
  return spawnSync(process.execPath, ['-e', script], { cwd: scratch(files), encoding: 'utf8' }).stdout;
}

it.each([
  {
    'firedrill.config.ts': `export { default } from './b.ts';`,
    'b.ts': `import 'firedrill';\nimport 'firedrill/probes';\nimport { defineSystem } from 'firedrill/node';\nexport default ${SYSTEM};`,
  },
  {
    'firedrill.config.cjs': `require('firedrill/package.json');\nconst { defineSystem } = require('firedrill/node');\nmodule.exports = ${SYSTEM};`,
  },
] as Record<string, string>[])('a config gets the firedrill that reads it: %#', (files) => {
  expect(readIn(files)).toBe('a\n');
});

it("a config gets the project's own firedrill, which must have the same version", async () => {
  const version = (await firedrill('--version')).out.trim();
  const withInstalled = (installed: string): string =>
    readIn({
      'firedrill.config.mjs': `import { name } from 'firedrill/node';\nexport default { name, [Symbol.for('firedrill.prepare')]: 1 };`,
      'node_modules/firedrill/package.json': JSON.stringify({ version: installed, exports: { './node': './a.mjs' } }),
      'node_modules/firedrill/a.mjs': `export const name = 'installed';`,
    });
  expect(withInstalled(version)).toBe('installed\n');
  expect(withInstalled('0.1.0')).toMatch(/^this is firedrill \S+, and the project has 0\.1\.0 in .*npx firedrill/s);
});

it.each([
  ['/usr/local/bin/firedrill', '0', 'firedrill'],
  ['/project/node_modules/.bin/firedrill', '1', 'npx firedrill'],
  ['/clone/dist/cli/main.js', '', 'npx firedrill'],
  ['/release/dist/cli/main.js', '1', 'firedrill'],
])('%s, whose parent has left "%s", prints %s', (script, inherited, command) => {
  vi.stubEnv('FIREDRILL_ON_PATH', inherited);
  onTestFinished(() => void vi.unstubAllEnvs());
  noteStart(script);
  expect(startedAs()).toBe(command);
});

it('init writes no file of npm, and types that know the keys of a config', () => {
  const before = process.cwd();
  process.chdir(scratch({ '.git/HEAD': '' }));
  onTestFinished(() => process.chdir(before));
  writeTemplates('javascript', undefined, {} as InitOptions);
  expect(readdirSync('.').sort()).toEqual(['.git', 'firedrill-adapter', 'firedrill.config.mjs', 'firedrill.d.ts']);
  writeFileSync('wrong.mjs', `import { defineSystem } from 'firedrill/node';\n${SYSTEM.replace("'a'", '1')};`);
  writeFileSync('globals.d.ts', 'declare const process: { env: Record<string, string> };');
  const words =
    '--noEmit --allowJs --checkJs --strict false --module nodenext firedrill.config.mjs wrong.mjs globals.d.ts';
  const { stdout } = spawnSync(process.execPath, [join(ROOT, 'node_modules/typescript/bin/tsc'), ...words.split(' ')], {
    encoding: 'utf8',
  });
  expect(stdout).toMatch(/^wrong\.mjs.*'number' is not assignable to type 'string'\.\n$/);
});

it('the release can have all of our C compiled, because each file belongs to a part', () => {
  const listed = Object.values(NATIVE_PARTS)
    .flatMap(sourcesOf)
    .map(({ pathname }) => pathname);
  expect(new Set(listed)).toEqual(new Set(globSync(join(ROOT, 'src/**/*.{c,h,lds}'))));
});

it.each([
  ['', /^replay$/m],
  ['fuzz --se', /^--seeds$/m],
  ['report --format ', /^junit$/m],
])('the shell completes "%s"', async (typed, word) => {
  vi.stubEnv('SHELL', 'bash');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await firedrill('completion')).out).toContain('firedrill --get-yargs-completions');
  const { code, out } = await firedrill('--get-yargs-completions', 'firedrill', ...typed.split(' '));
  expect([code, out]).toEqual([0, expect.stringMatching(word)]);
});
