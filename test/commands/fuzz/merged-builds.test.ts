import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inProcess } from '../../support/in-process.ts';
import { userProject } from '../../support/user-project.ts';

const RECOVERY = 'module.exports = 1;';

it('a merge rejects the shards of another config, and of another module that only a recovery loads', async () => {
  const cwd = userProject({
    'recover.cjs': RECOVERY,
    'store.cjs': `const fs = require('node:fs');
      if (fs.existsSync('ran')) require('./' + ['re', 'cover.cjs'].join(''));
      fs.writeFileSync('ran', '');
      setInterval(() => {}, 1000);`,
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({
        services: { n1: { entry: new URL('./store.cjs', import.meta.url) } },
        strikes: [{ fault: 'process.crash', host: 'n1', atMs: 100 }],
        faults: [], durationMs: 2_000, requireWork: false, finalRestart: false,
      });`,
  });
  const run = (line: string) => inProcess(cwd, ...line.split(' '));
  const shard = await run('fuzz --seeds 1 --shard 1/1 --reports shard --jobs 1');
  expect(shard.code, shard.out + shard.err).toBe(0);
  const merge = () => run('fuzz --merge shard');
  expect(await merge()).toMatchObject({ code: 0 });
  writeFileSync(join(cwd, 'recover.cjs'), 'module.exports = 2;');
  expect(await merge()).toMatchObject({ code: 64, err: expect.stringContaining('recover.cjs differs') });
  writeFileSync(join(cwd, 'recover.cjs'), RECOVERY);
  appendFileSync(join(cwd, 'firedrill.config.js'), 'export const TERM_MAX = 1;');
  expect(await merge()).toMatchObject({ code: 64, err: expect.stringContaining('another config') });
});
