import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, postgres, replay } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { skipWithout } from '../../support/servers.ts';
import { plant } from '../node/loading/trees.ts';

skipWithout(POSTGRES);

it("names the route's line for a statement, and keeps a second line of the user's stack", async () => {
  const root = plant({
    node_modules: `-> ${join(import.meta.dirname, '../../../node_modules')}`,
    'db.ts': `import pg from 'pg';
      export const pool = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres', allowExitOnIdle: true });
      export const query = (text: string, values?: unknown[]) => pool.query(text, values);
      export async function alone(text: string) {
        const client = await pool.connect();
        try { return await client.query({ text }); } finally { client.release(); }
      }
      export const five = () => pool.query('SELECT 5');`,
    'routes.mjs': `import { alone, five, pool, query } from './db.ts';
      await query('SELECT 1');
      await query('SELECT 2');
      await alone('SELECT 3');
      await pool.query('SELECT 4');
      await five();
      const client = await pool.connect();
      await Promise.all([client.query('SELECT 6'), client.query('SELECT 7')]);
      client.release();`,
  });
  const system = defineSystem({ services: { db: postgres() }, clients: { c: join(root, 'routes.mjs') }, faults: [] });
  const { story } = await replay(system, 1);
  const sites = [...story.matchAll(/ db +(.*?) +session \d+ of c: SELECT/g)];
  expect(sites.map(([, site]) => site!.replace(/ via pg\S+/, ''))).toEqual([
    'routes.mjs:2 via db.ts:3',
    'routes.mjs:3 via db.ts:3',
    'routes.mjs:4 via db.ts:6',
    'routes.mjs:5',
    'db.ts:8 from routes.mjs:6',
    'routes.mjs:8',
    // It has waited in the driver's queue. Its line is not known, so the story names the server.
    'db',
  ]);
});
