// @module-tag rare

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../src/campaign/config.ts';
import { explore } from '../../../src/library/node.ts';
import { folder } from '../../programs/node/programs.ts';
import { REPETITION } from '../../support/sweep.ts';

const at = (path: string) => join(import.meta.dirname, '../../..', path);
const CONFIG = at('test/fixtures/jobs/firedrill.config.mjs');

function node(args: string[], env: Record<string, string>, cwd = folder()) {
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    cwd,
    env: { ...process.env, ...env },
    encoding: 'utf8',
  });
  expect(stdout, stderr).toMatch(/^\{/);
  return JSON.parse(stdout);
}

it('explore, shrinking and why say the same with any number of jobs', REPETITION, () => {
  const outputs = ['1', '2'].map((jobs) => {
    const cwd = folder();
    const firedrill = (...args: string[]) =>
      node([at('src/cli/main.ts'), ...args, '--config', CONFIG, '--json'], { CASE: 'forgets' }, cwd);
    const [explored] = firedrill('explore', '--jobs', jobs, '--shrink-for', '1h').systems;
    const { explanation } = firedrill('why', explored.failures[0].bundle, '--runs', '30', '--for', '1h');
    return { explored, explanation };
  });
  expect(outputs[0].explored).toMatchObject({ verdict: 'failed', failure: 'a number comes twice' });
  expect(outputs[1]).toEqual(outputs[0]);
});

describe('jobs', () => {
  it('give the same seeds and branches as one process', async () => {
    process.env['CASE'] = 'plain';
    const defined = (await readConfig(CONFIG))[0]!;
    try {
      const alone = await explore(defined, { seeds: 76 });
      expect(alone.derived).toBeGreaterThan(0);
      expect(await explore(defined, { seeds: 76, jobs: 2 })).toEqual(alone);
    } finally {
      delete process.env['CASE'];
    }
  });

  it('need a config', async () => {
    await expect(explore({ name: 'none' }, { jobs: 2 })).rejects.toThrow(/does not come from a config/);
  });
});
