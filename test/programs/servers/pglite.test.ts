import { createRequire } from 'node:module';
import { beforeEach, expect, it } from 'vitest';
import { defineSystem, explore, postgres, replay } from '../../../src/library/node.ts';
import { bank } from '../../fixtures/postgres/bank.ts';

const isInstalled = (() => {
  try {
    return createRequire(import.meta.url).resolve('@electric-sql/pglite') !== '';
  } catch {
    return false;
  }
})();
const asking = (...args: string[]) => ({
  entry: new URL('../../fixtures/postgres/statements.mjs', import.meta.url),
  args,
});

beforeEach(({ skip, task }) =>
  skip(isInstalled === task.name.includes('missing'), 'it depends on the optional @electric-sql/pglite'),
);

it('says how to install a missing PGlite', async () => {
  await expect(replay(bank('lost', {}, { engine: 'pglite' }), 1)).rejects.toThrow(
    'npm install -D @electric-sql/pglite',
  );
});

it('finds a double charge on PGlite, replays it, and says that races were not tested', async () => {
  const system = bank('charge', {}, { engine: 'pglite' });
  const failure = await explore(system, { shrinkRuns: 10, shrinkMs: 180_000, reports: false }).catch((error) => error);
  expect(failure.message).toMatch(/charged twice.*races between transactions were not tested/s);
  const hashes = [];
  for (const seed of [1, 2, 3, 3, 2, 1]) hashes.push((await replay(system, seed)).hash);
  expect(hashes).toEqual(hashes.toReversed());
});

it("keeps sessions' settings apart on PGlite, and rejects what it cannot do", async () => {
  const part = postgres({ engine: 'pglite' });
  const server = await part.prepare('db', {});
  const run = (clients: Record<string, ReturnType<typeof asking>>) =>
    replay(defineSystem({ services: { db: { ...part, prepare: async () => server } }, clients, faults: [] }), 1);
  const { logs } = await run({
    ann: asking(`SET timezone = 'Asia/Tokyo'`, '100', 'SHOW timezone'),
    bob: asking('50', 'SHOW timezone', `SELECT to_char(now(), 'YYYY-MM-DD HH24')`),
  });
  expect([logs('ann'), logs('bob')]).toEqual([
    ['[]', '[["Asia/Tokyo"]]'],
    ['[["UTC"]]', '[["2026-02-06 10"]]'],
  ]);
  await expect(run({ ann: asking('SELECT pg_advisory_lock(1)') })).rejects.toThrow(
    'on PGlite, a session-level advisory',
  );
  await expect(run({ ann: asking('BEGIN', 'connect', 'SELECT 1') })).rejects.toThrow('beside one that stays open');
});
