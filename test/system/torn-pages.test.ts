import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, explore } from '../../src/library/node.ts';
import { exampleProject } from '../programs/node/programs.ts';
import { REPETITION } from '../support/sweep.ts';

// The example's own test needs one torn page in 50 seeds. This margin keeps that from resting on a lucky seed.
it('power losses tear a page of examples/storage in several of 50 seeds', {
  ...REPETITION,
  timeout: 120_000,
}, async () => {
  const root = exampleProject('storage');
  const client = join(root, 'client.ts');
  const system = defineSystem({
    root,
    services: { db: join(root, 'server.ts') },
    clients: { alice: client, bob: client },
    faults: ['host.power-loss'],
  });
  const { sometimes } = await explore(system, { seeds: 50, jobs: 1 });
  expect(sometimes['a page is torn']).toBeGreaterThanOrEqual(3);
});
