import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { folder, runAlone } from './programs.ts';

const PROGRAMS = join(import.meta.dirname, '../fixtures/node/like-node');

it.each(readdirSync(PROGRAMS))('%s prints what it prints in Node', async (name) => {
  const entry = join(PROGRAMS, name);
  const real = execFileSync(process.execPath, [entry], {
    cwd: folder(),
    encoding: 'utf8',
    env: { TZ: 'UTC' },
    timeout: 50_000,
  });
  const { logs, reason } = await runAlone(entry);
  expect([...logs('c'), reason]).toEqual(real.split('\n'));
});
