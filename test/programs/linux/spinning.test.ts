import { expect, it, onTestFinished, vi } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { sweep } from '../../support/sweep.ts';
import { compiled, IDLE } from './kit.ts';

const root = compiled({ spins: ['spins.c'] });

/** A known loop is tried in a copy of its process. If it counts in shared memory, the whole run is made again instead. */
function run(loop: string, memory = 'own') {
  const clients = { test: { command: ['./spins', loop, memory] } };
  return replay(defineSystem({ root, services: { db: IDLE }, clients, faults: [] }), 1);
}

it.each(['flag', 'under_locks', 'counting', ...sweep([], ['working'])])(
  'a thread gives way in the loop "%s", at the same place in each run',
  async (loop) => {
    vi.stubEnv('FIREDRILL_TURN_SECONDS', loop === 'under_locks' ? '' : '0.5');
    onTestFinished(() => void vi.unstubAllEnvs());
    const [first, second] = [await run(loop), await run(loop, 'shared')];
    expect(first.logs('test')).toEqual([expect.stringMatching(/^\d+ rounds$/)]);
    expect([second.hash, second.logs('test')]).toEqual([first.hash, first.logs('test')]);
  },
);

it('looking at a long computation does not change the run', async () => {
  const [first, second] = [await run('finite'), await run('finite')];
  expect([second.hash, second.logs('test')]).toEqual([first.hash, ['60000000 rounds']]);
});

it('single steps through an instruction that restores the flags leave no trap behind', async () => {
  expect((await run('saving_flags')).logs('test')).toEqual(['6000000 rounds']);
});
