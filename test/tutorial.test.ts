// @module-tag rare

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { folder } from './programs/node/programs.ts';
import { ROOT } from './tidy/source.ts';

// `.ci/run` sets this to the packed tarball. Without it the test needs no network: a link stands for the installation.
const PACKAGE = process.env['FIREDRILL_PACKAGE'];

function link(cwd: string): void {
  mkdirSync(join(cwd, 'node_modules/.bin'), { recursive: true });
  symlinkSync(ROOT, join(cwd, 'node_modules/firedrill'));
  symlinkSync('../firedrill/dist/cli/main.js', join(cwd, 'node_modules/.bin/firedrill'));
}

it('the tutorial works word for word from an empty folder', { timeout: 1_200_000 }, () => {
  const cwd = join(folder(), 'notes');
  mkdirSync(cwd);
  const own = Object.entries(process.env).filter(([name]) => !/^(VITEST|NODE_TEST|FIREDRILL_(?!PACKAGE))/.test(name));
  const env = { ...Object.fromEntries(own), PATH: `${dirname(process.execPath)}:${process.env['PATH']}` };
  const page = readFileSync(join(ROOT, 'docs/guides/your-services.md'), 'utf8');
  const blocks = [...page.matchAll(/((?:.+\n)*)\n```(\w+)\n([\s\S]*?)```/g)];
  let printed = '';
  for (const [, lead, language, text] of blocks as unknown as [string, string, string, string][]) {
    const words = lead.replaceAll('\n', ' ');
    const [, edited, start] = /In `(\S+)`, replace the line that begins with `(.*)`: $/.exec(words) ?? [];
    if (edited !== undefined) {
      const lines = readFileSync(join(cwd, edited), 'utf8').split('\n');
      expect(lines.filter((line) => line.trim().startsWith(start!))).toHaveLength(1);
      writeFileSync(join(cwd, edited), lines.map((line) => (line.trim().startsWith(start!) ? text : line)).join('\n'));
    } else if (language === 'text') expect(printed).toContain(text.trim());
    else if (language !== 'sh') writeFileSync(join(cwd, /Save \w+ as `(\S+)`/.exec(words)![1]!), text);
    for (const line of language === 'sh' ? text.trim().split('\n') : []) {
      if (PACKAGE === undefined && line.startsWith('npm install')) {
        link(cwd);
        continue;
      }
      const { status, stdout, stderr } = spawnSync('bash', ['-c', line], { cwd, env, encoding: 'utf8' });
      printed = stdout + stderr;
      expect(status, `${line}\n${printed}`).toBe(/fails: $/.test(words) ? 1 : 0);
    }
  }
  expect(printed).toContain('gate PASSED');
});
