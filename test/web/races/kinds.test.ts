// @module-tag rare

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { defineSystem, explore, postgres, RunFailure, redis } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { REDIS } from '../../../src/programs/servers/redis/server.ts';
import { CURES } from '../../../src/web/races/cure.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);
skipWithout(REDIS);

const file = (name: string) => new URL(`../../fixtures/races/${name}`, import.meta.url);
const options = { reports: false, corpus: false } as const;
const INDEXES = 'CREATE UNIQUE INDEX ON members (nick); CREATE UNIQUE INDEX ON members (phone);';

async function search(journey: string, env: Record<string, string>) {
  const system = defineSystem({
    services: {
      db: postgres({ setup: readFileSync(file('kinds.sql'), 'utf8') + (env['CURED'] ? INDEXES : '') }),
      cache: redis(),
      api: {
        entry: file('kinds.js'),
        env: { DATABASE_URL: 'postgres://app@db/postgres', ...env },
        instances: env['HAS_TIMER'] ? 2 : 1,
      },
    },
    outside: { 'mail.example': file('outside.js') },
    journeys: [file(journey)],
  });
  const result = await explore(system, { ...options, only: 'races' }).catch((error) =>
    error instanceof RunFailure ? error : Promise.reject(error),
  );
  const failures = result instanceof RunFailure ? result.failures : [];
  const cures = Object.fromEntries(
    failures.map(({ failure, message }) => [failure, / cure: (.*)/.exec(message)?.[1] ?? '']),
  );
  return { cures, races: result.races!, text: failures.map(({ message }) => message).join('\n') };
}

/** By finding, the cure that is printed for it, and that the cured service follows. */
const FINDINGS = {
  'POST /stock races on stock': CURES.lockRow,
  'POST /likes races on likes': CURES.updateAtomically,
  'POST /points races on points': CURES.useAtomicCommand,
  'POST /leave races on doctors': CURES.serialize,
  'POST /invoices races on POST mail.example/invoices': CURES.claimFirst,
  'POST /payouts repeats POST mail.example/payouts': CURES.sendKey,
  'POST /shifts races on shifts': CURES.awaitCommit,
  'POST /visits is left half done': CURES.awaitWrite,
  'POST /returns is left half done': CURES.useTransaction,
  'POST /transfers deadlocks on accounts': CURES.sortLocks,
  'POST /credits counts twice when it is repeated': CURES.storeEventId,
  'POST /parcels depends on the order of events': CURES.ignoreOlderEvent,
  'POST /images races on images': CURES.startAfterCommit,
  'GET /theme starves its pool': CURES.useOneConnection,
  'POST /posts races on the cursor posts.id': CURES.lockBeforeKey,
  'GET /me answers with the data of another request': '',
  'GET /limited races on the expiry of hits': '',
  'POST /book races on the expiry of rooms': '',
  'POST /members races on members':
    'add a unique index on members (nick) and a unique index on members (phone). With that, these steps left correct data and the journey still passed. Other requests were not tried. Also handle the violation, which now gives one request 500.',
};

describe('each kind of race', { timeout: 900_000 }, () => {
  it('is found, with the cure that fits it', async () => {
    const { cures, races, text } = await search('kinds.http', {});
    const expected = Object.entries(FINDINGS).map(([site, cure]) => [
      site,
      cure.replace('TABLE', site.split(' ').at(-1)!),
    ]);
    expect(cures).toEqual(Object.fromEntries(expected));
    expect(Object.values(FINDINGS)).toEqual(expect.arrayContaining(Object.values(CURES)));
    expect(races.inferred).toEqual([expect.stringMatching(/^POST \/credits may arrive twice.*eventId/)]);
    expect(text).toContain('hits is written again without a time to live');
    expect(text).toContain("WHERE nick = 'ann' OR phone = '555'");
  });

  it('is gone when its cure is applied', async () => {
    const { cures, races } = await search('kinds.http', { CURED: '1' });
    // A job that only lives in memory is still lost in a crash, which is another bug.
    expect(Object.keys(cures)).toEqual(['the background work of POST /images is left half done']);
    expect(races.leftOut).toEqual([]);
  });

  it('includes a slow timer on two instances', async () => {
    expect((await search('timer.http', { HAS_TIMER: '1' })).cures).toEqual({
      'a timer of api races on POST mail.example/reminders': CURES.claimFirst,
    });
    const { cures, races } = await search('timer.http', { HAS_TIMER: '1', CURED: '1' });
    expect([cures, races.kinds]).toEqual([{}, { 'timers on two instances': 1 }]);
  });

  it('includes an hourly timer', async () => {
    const { cures } = await search('timer.http', { HAS_TIMER: 'hourly' });
    expect(Object.keys(cures)).toEqual(['a timer of api races on POST mail.example/reminders']);
  });
});

it('aims seeds at an expiry that is minutes away', async () => {
  const run = (env: Record<string, string>) => {
    const system = defineSystem({
      services: { cache: redis({ persist: 'always' }), api: { entry: file('kinds.js'), env } },
      clients: { user: { entry: file('limited-client.js') } },
      faults: ['process.pause'],
      atEnd({ command }) {
        if (command('cache', 'TTL', 'hits') === -1) throw new Error('the counter never expires');
      },
    });
    return explore(system, { ...options, firstSeed: 16, seeds: 30, jobs: 1, shrinkRuns: 0 });
  };
  await expect(run({})).rejects.toThrow('the counter never expires');
  expect((await run({ CURED: '1' })).passed).toBeGreaterThan(20);
});
