import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { policySchema } from '../../../src/commands/gate/policy/policy.ts';
import { executablesOf } from '../../../src/commands/init/linux-project.ts';
import { needs } from '../../programs/linux/kit.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { scratch } from '../../support/scratch.ts';

needs();

it('init writes workflows that build a project of Linux programs', { timeout: 120_000 }, () => {
  const folder = scratch({
    'go.mod': 'module example\n',
    'firedrill.config.mjs': `import { defineSystem } from '${new URL('../../../src/library/node.ts', import.meta.url)}';
      export default defineSystem({ services: { n1: { command: ['./server'] } } });`,
  });
  const read = (path: string): string => readFileSync(join(folder, path), 'utf8');
  const ended = firedrillIn(folder, 'init');
  expect(ended).toMatchObject({ code: 2, out: expect.stringContaining('the command ./server is not at') });
  expect(read('firedrill.build.sh')).toContain('go build');
  expect(policySchema.parse(parse(read('firedrill.gate.yaml')))).toMatchObject({
    canaries: { built_in: ['no-sync', 'old-disks'] },
    read_back: { members: 'all' },
  });
  expect(ended.out).toMatch(/address into\s+firedrill.fetch.sh.*Editors complete/s);
  expect(read('.github/workflows/firedrill-build.yml')).toContain('sh firedrill.build.sh');
  for (const name of ['nightly', 'gate'])
    expect(read(`.github/workflows/firedrill-${name}.yml`)).toContain('--config firedrill.config.mjs');
});

it('asks CI to provide the tools of a node too', () => {
  const services = { n1: { command: ['./start.sh'], tools: ['bin/store'] } };
  expect(executablesOf({ services })).toEqual(['./start.sh', 'bin/store']);
});
