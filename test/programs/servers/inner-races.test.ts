// @module-tag rare

import { expect, it } from 'vitest';
import { defineSystem, explore, postgres } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { sharedServer, skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

const fixture = (name: string) => new URL(`../../fixtures/postgres/${name}`, import.meta.url);
const db = sharedServer(postgres({ setup: fixture('inner-races.sql') }));
const FIXED_SEEDS = Number(process.env['FIREDRILL_FIXED_SEEDS'] ?? 8);

const search = (args: string[], seeds: number) =>
  explore(
    defineSystem({
      services: { db },
      clients: { app: { entry: fixture('inner-races.mjs'), args } },
      atEnd: ({ logs, fail }) => void logs('app').map((anomaly) => fail(anomaly)),
    }),
    { seeds, shrinkRuns: 0, reports: false, corpus: false },
  );

it.each([
  ['upserts', '40P01'],
  ['updates', '40P01'],
  ['functions', '40P01'],
  ['triggers', '40P01'],
  ['oneQuery', '40P01'],
  ['readSkew', 'a total that never was'],
  ['secondIndex', '23505'],
])('finds the race inside a statement of %s, and none in its corrected form', async (name, anomaly) => {
  await expect(search([name, 'buggy'], 100)).rejects.toThrow(anomaly);
  await search([name, 'fixed'], FIXED_SEEDS);
});
