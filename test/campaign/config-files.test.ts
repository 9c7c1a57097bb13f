import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { importConfig } from '../../src/campaign/config.ts';
import { configFilesOf } from '../../src/campaign/config-files.ts';
import { configDigest, possibleVariablesOf } from '../../src/campaign/project.ts';
import { testEntries } from '../../src/commands/explore/test-corpus.ts';
import { userProject } from '../support/user-project.ts';

it.each([
  ['#limits', 'limits.mjs'],
  ['./table', 'table.json'],
  ['./limits.mjs', 'limits.mjs'],
])('a change of the file behind %s makes another config', (specifier, file) => {
  const folder = userProject({ 'config.cjs': `require('${specifier}');`, [file]: '1000' });
  writeFileSync(join(folder, 'package.json'), '{ "imports": { "#limits": "./limits.mjs" } }');
  const config = join(folder, 'config.cjs');
  const [files, digest] = [configFilesOf(config), configDigest(config)];
  writeFileSync(join(folder, file), '1');
  expect(configFilesOf(config)[file]).not.toBe(files[file]);
  expect(configDigest(config)).not.toBe(digest);
});

it('a variable counts if the config reads it from a copy of the environment', () => {
  const folder = userProject({ 'config.js': 'const settings = { ...process.env }; export default settings.TERM_MAX;' });
  vi.stubEnv('TERM_MAX', '1').stubEnv('OTHER_MAX', '2');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(possibleVariablesOf(join(folder, 'config.js'))).toEqual([['TERM_MAX', '1']]);
});

it('testCorpus rejects a system that its config does not export', async () => {
  const folder = userProject({
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      export const storeWith = (MODE) => defineSystem({ services: { n1: { command: ['store'], env: { MODE } } } });
      export default storeWith('fixed');`,
  });
  const { storeWith } = await importConfig(join(folder, 'firedrill.config.js'));
  await expect(testEntries(storeWith('bug'), {})).rejects.toThrow('does not export this system');
});
