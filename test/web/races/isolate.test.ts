// @module-tag rare

import { expect, it } from 'vitest';
import { defineSystem, explore, postgres } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

const file = (name: string): URL => new URL(`../../fixtures/races/${name}`, import.meta.url);
const setup = `CREATE TABLE welcomes (n int); CREATE TABLE counters AS SELECT 10 AS n; CREATE TABLE visits AS SELECT 10 AS n`;

async function racingRoutes(isolate: boolean): Promise<string[]> {
  const system = defineSystem({
    services: { db: postgres({ setup }), api: file('remembering.js') },
    journeys: [file('remembering.http')],
    races: { isolate },
  });
  const { races } = await explore(system, { only: 'races', reports: false, corpus: false }).catch((error) => {
    if (error.races === undefined) throw error;
    return error;
  });
  return races.findings.map(({ site }: { site: string }) => /\/\w+/.exec(site)![0]).sort();
}

it('isolated trials also find a race that memory hides, and lose none behind a login in memory', async () => {
  expect(await racingRoutes(false)).toEqual(['/visit', '/welcome']);
  expect(await racingRoutes(true)).toEqual(['/count', '/visit', '/welcome']);
});
