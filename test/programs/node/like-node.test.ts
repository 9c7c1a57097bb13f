// @module-tag rare

import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { folder, runAlone } from './programs.ts';

const PROGRAMS = join(import.meta.dirname, '../../fixtures/node/like-node');

const NAMES = readdirSync(PROGRAMS);

it.each([
  ...[...NAMES, '../undici.mjs'].map((name) => [name, 'node'] as const),
  ...NAMES.filter((name) => name.startsWith('http')).map((name) => [name, 'portable'] as const),
])('%s prints what it prints in Node, with http: %s', async (name, http) => {
  const entry = join(PROGRAMS, name);
  const real = execFileSync(process.execPath, [entry], {
    cwd: folder(),
    encoding: 'utf8',
    env: { TZ: 'UTC' },
    timeout: 50_000,
  });
  const { logs, reason } = await runAlone(entry, { http });
  expect([...logs('c'), reason]).toEqual(real.split('\n'));
});
