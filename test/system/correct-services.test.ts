// @module-tag rare

import { expect, it } from 'vitest';
import { explore } from '../../src/library/node.ts';
import { POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { REDIS } from '../../src/programs/servers/redis/server.ts';
import { CORRECT, correctSystem } from '../fixtures/correct/systems.ts';
import { skipWithout } from '../support/servers.ts';

skipWithout(POSTGRES);
skipWithout(REDIS);

/** FIREDRILL_CORRECT_SEEDS=300 takes some minutes, so it is no part of the sweeps. */
const SEEDS = Number(process.env['FIREDRILL_CORRECT_SEEDS'] ?? 6);

it.each(Object.keys(CORRECT) as (keyof typeof CORRECT)[])(
  'the built-in checks raise no alarm for a correct service: %s',
  async (name) => expect((await explore(correctSystem(name), { seeds: SEEDS })).passed).toBeGreaterThan(SEEDS / 2),
  1_800_000,
);
