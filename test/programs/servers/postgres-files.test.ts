// @module-tag rare

import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { defineSystem, type PostgresOptions, postgres, replay } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { scriptsOf } from '../../../src/programs/servers/sql/sql-files.ts';
import { skipWithout } from '../../support/servers.ts';
import { folder } from '../node/programs.ts';

function written(files: Record<string, string | Buffer>): (name?: string) => URL {
  const root = folder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return (name = '') => pathToFileURL(join(root, name));
}

async function answers(options: PostgresOptions, user: string, ...args: string[]) {
  const entry = new URL('../../fixtures/postgres/statements.mjs', import.meta.url);
  const app = { entry, args, env: { OPTIONS: JSON.stringify({ user, database: 'shop' }) } };
  const system = defineSystem({ services: { db: postgres(options) }, clients: { app }, faults: [] });
  return (await replay(system, 1)).logs('app');
}

it("orders Flyway's files by version, with the newest baseline first and the repeatable ones last", () => {
  const names = [
    'beforeMigrate',
    'B2__base',
    'z/V2_1__a',
    'a/V2.1.1__b',
    'V2.10__c',
    'V10__d',
    'R__a',
    'R__b',
    'afterMigrate',
  ];
  const file = written(
    Object.fromEntries([...names, 'V1__old', 'V2__old', 'U10__d'].map((name) => [`${name}.sql`, ''])),
  );
  expect(scriptsOf('postgres', file()).map(({ name }) => basename(name, '.sql'))).toEqual(
    names.map((name) => basename(name)),
  );
});

it.each([
  [
    'Prisma',
    ['20231201120000_a/migration.sql', '20240101_b/migration.sql'],
    { 'migration_lock.toml': '', '20240101_b/notes.sql': '' },
  ],
  [
    'drizzle-kit',
    ['0001_b.sql', '0001_a.sql', '0002_calm_down.sql'],
    {
      'meta/_journal.json': JSON.stringify({ entries: ['0001_b', '0001_a', '0002_calm_down'].map((tag) => ({ tag })) }),
      '0003_abandoned.sql': '',
    },
  ],
  [
    'Sqitch',
    ['deploy/users@v1.sql', 'deploy/accounts.sql', 'deploy/users.sql'],
    {
      'sqitch.plan':
        '%project=shop\n\nusers 2020 Ann # a\naccounts [users] 2020 Ann\n@v1 2020 Ann\nusers [users@v1] 2021 Ann\n',
      'revert/users.sql': '',
      'verify/users.sql': '',
    },
  ],
  ['Postgrator', ['001.do.users.sql', '002.do.sql'], { '001.undo.users.sql': '', '002.undo.sql': '' }],
  [
    'plain files',
    ['1_create_up.sql', '2_add_drop_down.sql', '3-a.sql', '10.sql'],
    { '1_drop_down.sql': '', '3-a-down.sql': '', '10.rollback.sql': '', 'down/10.sql': '' },
  ],
  [
    'Flyway',
    ['V1__count_down.sql', 'R__10_b.sql', 'R__2_a.sql', 'afterMigrate.sql'],
    { 'afterMigrateError.sql': '', 'beforeClean.sql': '', 'afterClean__types.sql': '' },
  ],
])('runs from a folder of %s only what that tool runs, in its order', (_, names, others) => {
  const file = written({ ...Object.fromEntries(names.map((name) => [name, ''])), ...others });
  expect(scriptsOf('postgres', file()).map(({ name }) => relative(fileURLToPath(file()), name))).toEqual(names);
});

it('takes a path without a slash at its end for a path, and names what it cannot read', () => {
  expect(() => scriptsOf('postgres', 'db/migrations')).toThrow('cannot read db/migrations');
  expect(() => scriptsOf('postgres', written({ 'toc.dat': 'PGDMP' })())).toThrow('pg_restore');
  expect(() => scriptsOf('postgres', written({ 'meta/_journal.json': '{' })())).toThrow(
    'is not a journal of drizzle-kit',
  );
  expect(() => scriptsOf('postgres', written({ 'a.sql': Buffer.from('SELECT 1', 'utf16le') })())).toThrow('UTF-16');
});

describe('SQL files', () => {
  skipWithout(POSTGRES);

  it('loads a newer dump with its owners, grants and database', async () => {
    const file = written({
      'dump.sql': String.raw`\restrict key
SET transaction_timeout = 0;
CREATE ROLE postgres;
CREATE DATABASE shop;
ALTER DATABASE shop OWNER TO "Owner";
\connect shop
/* a /* nested; */ comment; */
CREATE TABLE public.t (n int);
ALTER TABLE public.t OWNER TO "Owner";
BEGIN;
INSERT INTO t VALUES (1);
GRANT SELECT ON public.t TO reader;
COMMIT;
\unrestrict key`,
    });
    expect(await answers({ setup: file('dump.sql') }, 'reader', 'TABLE t', 'DELETE FROM t')).toEqual([
      '[[1]]',
      '42501',
    ]);
  });

  it('runs a migration as one transaction where it can, in any declared encoding', async () => {
    const file = written({
      '1.sql': '-- migrate:down\nDROP TABLE t;\n-- migrate:up\nCREATE TABLE t (name text); LOCK TABLE t;',
      '2.sql': "INSERT INTO t VALUES ('once'); CREATE INDEX CONCURRENTLY ON t (name);",
      '3.sql': Buffer.from("SET client_encoding = 'WIN1252';\r\nCOPY t FROM stdin;\r\nZo\xeb\r\n\\.\r\n", 'latin1'),
      '4.sql': Buffer.from("\uFEFFINSERT INTO t VALUES ('Åsa');", 'utf16le'),
      '5.sql': Buffer.from('-- caf\xe9\nSELECT 1', 'latin1'),
    });
    expect(await answers({ setup: file() }, 'app', 'TABLE t')).toEqual(['[["once"],["Zoë"],["Åsa"]]']);
  });

  it('gives rows the ids of production, although a migration is begun twice', async () => {
    const file = written({
      '1.sql': 'CREATE TABLE t (id serial)\n--> statement-breakpoint\nCREATE SEQUENCE "it\'s 100%"',
      '2.sql': 'INSERT INTO t DEFAULT VALUES; GRANT SELECT ON t TO reader;',
      '3.sql': 'INSERT INTO t DEFAULT VALUES; CREATE INDEX CONCURRENTLY ON t (id);',
      '4.sql': 'COPY t FROM stdin;\n7\n',
    });
    expect(await answers({ setup: file() }, 'app', 'TABLE t')).toEqual(['[[1],[2],[7]]']);
  });

  it("runs a container's init file in the database that it configures, and keeps unlogged rows", async () => {
    const setup = [
      'CREATE UNLOGGED TABLE t AS SELECT 1',
      `GRANT ALL PRIVILEGES ON DATABASE Shop TO app; ALTER DATABASE shop SET lock_timeout = 1234;
       INSERT INTO t VALUES (2); GRANT ALL ON t TO app; ALTER SYSTEM SET max_prepared_transactions = 7;`,
    ];
    const statements = ['TABLE t', 'SHOW lock_timeout', 'SHOW max_prepared_transactions'];
    expect(await answers({ setup }, 'app', ...statements)).toEqual(['[[1],[2]]', '[["1234ms"]]', '[["7"]]']);
  });

  it.each([
    [`CREATE TABLE \${schema}.t ();`, 'placeholders are not filled in'],
    [Buffer.from("SELECT 1;\nSELECT 'Zo\xeb';", 'latin1'), 'a.sql:2: the file is not valid UTF-8'],
    ['PGDMP\x01', 'pg_restore'],
    ['\\i other.sql', 'a.sql:1: \\i other.sql is a command of psql'],
    ['\\connect nowhere\nSELECT 1;', 'database "nowhere" does not exist'],
    ['-- Dumped from database version 99.1\nCREATE NOVELTY;', 'comes from PostgreSQL 99'],
  ])('names the cause when it rejects a file (%#)', async (content, message) => {
    await expect(answers({ setup: written({ 'a.sql': content })('a.sql') }, 'app')).rejects.toThrow(message);
  });
});
