import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { scratch } from '../../support/scratch.ts';
import { compiled, IDLE } from './kit.ts';

const root = compiled({ limits: ['limits.c'] });
const run = (name: string) => {
  const clients = { test: { command: ['./limits', name] } };
  return replay(defineSystem({ root, services: { idle: IDLE }, clients, faults: [], finalRestart: false }), 1);
};

it.each(['file_size', 'copies_across_file_size', 'flags_of_copies', 'aio_fields', 'removed_pages', 'busy_executable'])(
  '%s prints the same on real Linux and in the simulation',
  async (name) => {
    const real = execFileSync(join(root, 'limits'), [name], { cwd: scratch(), encoding: 'utf8' });
    expect((await run(name)).logs('test')).toEqual(real.trimEnd().split('\n'));
  },
);

it('the result names the limits and socket options that would have had an effect on Linux, and no others', async () => {
  expect(await run('routine')).toMatchObject({ verdict: 'passed', caveats: [] });
  const { verdict, caveats } = await run('without_effect');
  const names = caveats.map((caveat) => /(RLIMIT|TCP)_\w+/.exec(caveat)?.[0]).sort();
  expect([verdict, ...names]).toEqual(['passed', 'RLIMIT_AS', 'RLIMIT_DATA', 'TCP_CORK', 'TCP_DEFER_ACCEPT']);
});

it('RWF_NOWAIT lets only a direct write within the file succeed, as on ext4', async () => {
  expect((await run('without_waiting')).logs('test')).toEqual(['EOPNOTSUPP', 'written', 'EAGAIN']);
});

it.each([
  ['.', false],
  ['/dev/shm', true],
  ['/dev/null', true],
  ['/proc', true],
  ['stderr', true],
])('after syncfs on %s, it is %s that a power loss can take a new file', async (path, mayLose) => {
  const services = { db: { command: ['./limits', 'synced_through', path] } };
  const strikes = [{ fault: 'host.power-loss', host: 'db', atMs: 50 } as const];
  const system = defineSystem({ root, services, strikes, faults: [], durationMs: 100, finalRestart: false });
  let isLost = false;
  for (let seed = 1; seed <= 6 && !isLost; seed++) isLost = (await replay(system, seed)).logs('db')[1] !== 'kept';
  expect(isLost).toBe(mayLose);
});
