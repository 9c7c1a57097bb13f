import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { buildProject } from '../../src/campaign/reduce/bisect/project.ts';
import { scratch } from '../support/scratch.ts';

it('a commit gets its own packages of the workspace, and the installed ones of the checkout', () => {
  const folder = scratch();
  const [repository, tree] = [join(folder, 'repository'), join(folder, 'work/tree')];
  const files = {
    'repository/packages/log/index.js': 'now',
    'repository/node_modules/library/index.js': 'installed',
    'repository/node_modules/@team/.keep': '',
    'work/tree/packages/log/index.js': 'then',
    'work/tree/firedrill.config.js': '',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  symlinkSync('../packages/log', join(repository, 'node_modules/log'));
  symlinkSync('../../packages/log', join(repository, 'node_modules/@team/log'));
  expect(buildProject(tree, { repository, folder: '.', config: 'firedrill.config.js', build: '', copied: [] })).toBe(
    true,
  );
  const textOf = (name: string): string => readFileSync(join(tree, 'node_modules', name, 'index.js'), 'utf8');
  expect(['log', '@team/log', 'library'].map(textOf)).toEqual(['then', 'then', 'installed']);
});
