import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Boot } from '../../../src/web/init/boot.ts';
import { neededChanges, possibleChanges } from '../../../src/web/init/repairs/rules.ts';
import { firstSetup, type Setup } from '../../../src/web/init/setup.ts';
import { answersWith, bootWith, WORKING } from '../../support/init-situation.ts';

const launch = (entry: string) => ({ entry, args: [], env: {} });
const answers = answersWith(
  { postgres: true, migrations: [launch('migrate.js')], otherServices: [launch('main.js')] },
  'process.env.POOL_MODE',
);
const setup = firstSetup(answers);

function repaired(seen: Partial<Boot>): Setup {
  const situation = { setup, boot: bootWith(seen), answers };
  const [change] = [...neededChanges(situation), ...possibleChanges(situation)];
  return change?.apply(setup) ?? setup;
}

const migration = { reached: 'no schema', store: 'postgres' } as const;
const addon = (name: string): Partial<Boot> => ({
  diagnosis: { code: 'native-addon', site: `node_modules/${name}/index.js:1 via node_modules/bindings/bindings.js:9` },
});
const lookup = (site: string): Partial<Boot> => ({
  ...migration,
  diagnosis: { code: 'unknown-host', host: 'a.example.com', port: 0, site },
});
const connects = (host: string, port: number): Partial<Boot> => ({
  observed: [{ fails: { host, port, callers: [] } }],
});
const preloads = (file: string) => ({ migrations: [{ generated: { file } }] });

it.each<[string, Partial<Boot>, object]>([
  ['an addon', addon('@scope/canvas'), { standIns: ['@scope/canvas'] }],
  [
    'an unbuilt addon',
    { diagnosis: { code: 'missing-module', request: './build/png', site: '/app/node_modules/png/a.js' } },
    { standIns: ['png'] },
  ],
  ['a slow boot', { diagnosis: { code: 'long-turn' } }, { turnSeconds: 120 }],
  ['an entry that ends', { diagnosis: { code: 'exits', status: 0 } }, { service: { entry: 'main.js' } }],
  ['an open connection', { ...migration, diagnosis: { code: 'never-ends' } }, preloads('firedrill.end-migration.cjs')],
  ['a version check', lookup('migrate.js:1'), preloads('firedrill.offline.cjs')],
  ['a fixed host', lookup('node_modules/pg/lib/client.js:1'), { servers: { postgres: { host: 'a.example.com' } } }],
  ['a local Redis', connects('localhost', 6_379), { servers: { redis: { isLocal: true } } }],
  ['an outside host', connects('a.example.com', 443), { unreachable: ['a.example.com'] }],
  ['a missing .env', { printed: ["ENOENT: no such file, open '/app/.env'"] }, { files: { '.env': '' } }],
  [
    'a missing schema',
    { sqlErrors: ['schema "a" does not exist'] },
    { prerequisites: ['CREATE SCHEMA IF NOT EXISTS "a"'] },
  ],
  [
    'a missing variable',
    { printed: ['POOL_MODE must be one of [one, two]'] },
    { service: { env: { POOL_MODE: 'one' } } },
  ],
])("repairs %s, whatever the words of firedrill's message", async (_, seen, expected) => {
  await fc.assert(
    fc.property(fc.lorem(), (failure) => void expect(repaired({ ...seen, failure })).toMatchObject(expected)),
    { seed: 1, numRuns: 10 },
  );
});

it.each<[string, Partial<Boot>]>([
  ['a service that works', WORKING],
  ['the addon of a password hash', addon('argon2')],
  ['an exit with an error', { diagnosis: { code: 'exits', status: 1 } }],
  [
    "a service's own words that resemble firedrill's",
    { failure: 'a job exits with 0 and has not returned to the event loop' },
  ],
])('changes nothing for %s', (_, seen) => {
  expect(repaired(seen)).toEqual(setup);
});
