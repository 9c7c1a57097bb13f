// @module-tag rare

import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { defineSystem, explore, RunFailure, replay } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { DATABASE_URL, databaseOf, prismaProject, RELEASES, shopOf, skipWithoutPrisma } from '../../support/prisma.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);
skipWithoutPrisma();

const quiet = { reports: false, corpus: false } as const;
const KNOWN = 'PrismaClientKnownRequestError';

function run(folder: string, name: string, env: object = { DATABASE_URL }) {
  const db = databaseOf(folder, { timezone: 'Asia/Kolkata' });
  return replay(defineSystem({ services: { db }, clients: { c: { entry: join(folder, name), env } }, faults: [] }), 1);
}

/** The line of a fixture that has a text. */
const lineOf = (folder: string, name: string, text: string): string =>
  `${name}:${
    readFileSync(join(folder, name), 'utf8')
      .split('\n')
      .findIndex((line) => line.includes(text)) + 1
  }`;

describe.for(RELEASES.length > 0 ? RELEASES : ['5 and 6'])('Prisma %s', (release) => {
  it("reads the pool's parameters as the native engine does, and looks at one idle connection", async () => {
    const { logs, reason } = await run(prismaProject(release), 'pool.cjs');
    expect([reason, logs('c')]).toEqual(['', ['2']]);
  });

  it("runs on the WebAssembly engine, with the native engine's codes and the user's lines", async () => {
    const folder = prismaProject(release);
    const { logs, reason, unsupported, caveats, story } = await run(folder, 'features.cjs');
    expect([reason, unsupported]).toEqual(['', []]);
    expect(caveats).toEqual([expect.stringContaining(`Prisma ${release} ran on its WebAssembly query engine`)]);
    expect(logs('c')).toEqual([
      `raw uuid as text ${KNOWN} P2010`,
      'raw enums [{"mood":"SAD","moods":["GLAD","SAD"]}]',
      'raw zone [{"same":true}]',
      'types [[0,255],[92],0,[],[],null]',
      'nested {"id":2,"stock":1,"likes":0,"orders":[{"id":1,"productId":2}]}',
      `twice ${KNOWN} P2002`,
      `missing ${KNOWN} P2025`,
      'deleted {"count":1}',
      'raw [{"one":"1n","a":"a","list":["1n","2n"],"yes":true}]',
      `raw void ${KNOWN} P2010`,
      'batch [{"likes":1},{"likes":2}]',
      `failed batch ${KNOWN} P2003`,
      'level [{"level":"serializable"}]',
      `conflict ${KNOWN} P2034`,
      `expired ${KNOWN} P2028`,
      'likes [{"likes":3}]',
      `no transaction ${KNOWN} P2028`,
      `no connection ${KNOWN} P2024`,
      'connection is back 0',
      `closed while idle ${KNOWN} P1017`,
      `closed before commit ${KNOWN} P1017`,
      'reconnected 0',
      'tested after a while 0',
      'after $disconnect 0',
      `slow ${KNOWN} P1008`,
      'refused PrismaClientInitializationError P1001',
      'together [1,0]',
    ]);
    const statements = story.split('\n').filter((line) => / session \d+ of c: (?!FATAL)[A-Z]/.test(line));
    expect(statements.filter((line) => !/ features\.cjs:\d+ /.test(line))).toEqual([]);
    const at = (text: string) => lineOf(folder, 'features.cjs', text);
    expect(statements.find((line) => line.includes('pg_sleep(0)'))).toContain(at("'raw void'"));
    expect(statements.find((line) => line.includes('SERIALIZABLE'))).toContain(at("show('level'"));
    expect(statements.findLast((line) => /COUNT.*"Product"/.test(line))).toContain(at('const products'));
    expect(statements.findLast((line) => /COUNT.*"Order"/.test(line))).toContain(at('const orders'));
  });

  it('reports a missing URL as the native engine does, and names what has no stand-in', async () => {
    const folder = prismaProject(release);
    const main = `const { PrismaClient } = require('@prisma/client');
      new PrismaClient().$connect().catch((error) => console.log(error.errorCode, error.message));
      const other = new PrismaClient({ __internal: { configOverride: (config) => ({ ...config, activeProvider: 'mongodb' }) } });
      other.$connect().catch((error) => console.log(error.code));`;
    writeFileSync(join(folder, 'main.cjs'), main);
    const { logs, unsupported } = await run(folder, 'main.cjs', {});
    expect(logs('c').sort()).toEqual([
      'ERR_NOT_SIMULATED',
      'P1012 error: Environment variable not found: DATABASE_URL.',
    ]);
    expect(unsupported.map(({ what }) => what)).toEqual([`the native query engine of Prisma ${release} for mongodb`]);
  });

  it('names the binary engine', async () => {
    const folder = prismaProject(release);
    const generated = join(dirname(folder), 'node_modules/.prisma/client');
    const client = readFileSync(join(generated, 'index.js'), 'utf8').replaceAll('runtime/library', 'runtime/binary');
    writeFileSync(join(folder, 'client.cjs'), client.replace('"engineType": "library"', '"engineType": "binary"'));
    writeFileSync(join(folder, 'main.cjs'), "new (require('./client.cjs').PrismaClient)().$connect()");
    await expect(run(folder, 'main.cjs')).rejects.toThrow(`Prisma's engineType = "binary"`);
    writeFileSync(join(folder, 'idle.cjs'), "new (require('./client.cjs').PrismaClient)()");
    const { unsupported } = await run(folder, 'idle.cjs');
    expect(unsupported.map(({ what }) => what)).toEqual([expect.stringContaining('engineType = "binary"')]);
  });
});

it('finds a lost update and a half-done request from a journey alone', async () => {
  const folder = prismaProject(RELEASES[0]!);
  const found = await explore(shopOf(folder), { ...quiet, only: 'races' }).catch((error) => error);
  expect(found).toBeInstanceOf(RunFailure);
  const messages = Object.fromEntries(found.failures.map(({ failure, message }) => [failure, message]));
  expect(Object.keys(messages).sort()).toEqual(['POST /likes races on Product', 'POST /orders is left half done']);
  expect(messages['POST /likes races on Product']).toContain(lineOf(folder, 'shop.cjs', 'likes: likes + 1'));
  expect(messages['POST /likes races on Product']).toContain(lineOf(folder, 'shop.cjs', 'const { likes }'));
  expect(messages['POST /orders is left half done']).toContain(lineOf(folder, 'shop.cjs', 'decrement'));
});

it('finds nothing in the corrected service, whose seeds replay in any order', async () => {
  const system = shopOf(prismaProject(RELEASES.at(-1)!), { FIXED: '1' });
  const { races, caveats } = await explore(system, { ...quiet, seeds: 6 });
  expect(races).toMatchObject({ writes: 2, findings: [] });
  expect(caveats.join()).toContain('stand-in');
  const hashes: string[] = [];
  for (const seed of [1, 2, 2, 1]) hashes.push((await replay(system, seed)).hash);
  expect(hashes).toEqual(hashes.toReversed());
  expect(hashes[0]).not.toBe(hashes[1]);
});

it('init takes the variable from the schema, and the tables too where there are no migrations', () => {
  const folder = prismaProject(RELEASES[0]!);
  const firedrill = join(folder, 'node_modules/firedrill');
  mkdirSync(firedrill, { recursive: true });
  symlinkSync(join(import.meta.dirname, '../../../src'), join(firedrill, 'src'));
  writeFileSync(
    join(firedrill, 'package.json'),
    '{ "type": "module", "exports": { "./node": "./src/library/node.ts" } }',
  );
  symlinkSync(join(import.meta.dirname, '../../../node_modules/express'), join(folder, 'node_modules/express'));
  const server = `const prisma = new (require('@prisma/client').PrismaClient)();
    const add = async (_, response) => response.json(await prisma.sample.create({ data: { moods: ['GLAD'] } }));
    require('express')().post('/samples', add).listen(3000)`;
  writeFileSync(join(folder, 'shop.cjs'), server);
  rmSync(join(folder, 'prisma/migrations'), { recursive: true });
  expect(firedrillIn(folder, 'init', '--ci', 'none').out).toMatch(/These routes changed data: POST \/samples/);
  expect(readFileSync(join(folder, 'firedrill.config.ts'), 'utf8')).toContain("setup: file('./firedrill.prisma.sql')");
});
