import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { defineSystem, type PostgresOptions, postgres, replay } from '../../src/library/node.ts';
import { POSTGRES } from '../../src/servers/postgres/install.ts';
import { scriptsOf } from '../../src/servers/postgres/sql-files.ts';
import { folder } from '../node/programs.ts';
import { skipWithout } from '../support/servers.ts';

function written(files: Record<string, string | Buffer>): (name?: string) => URL {
  const root = folder();
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return (name = '') => pathToFileURL(join(root, name));
}

async function answers(options: PostgresOptions, user: string, ...args: string[]) {
  const entry = new URL('../fixtures/postgres/statements.mjs', import.meta.url);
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
  expect(scriptsOf(file()).map(({ name }) => basename(name, '.sql'))).toEqual(names.map((name) => basename(name)));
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

  it.each([
    [Buffer.from("SELECT 1;\nSELECT 'Zo\xeb';", 'latin1'), 'a.sql:2: the file is not valid UTF-8'],
    ['PGDMP\x01', 'pg_restore'],
    ['\\i other.sql', 'a.sql:1: \\i other.sql is a command of psql'],
    ['\\connect nowhere\nSELECT 1;', 'database "nowhere" does not exist'],
    ['-- Dumped from database version 99.1\nCREATE NOVELTY;', 'comes from PostgreSQL 99'],
  ])('names the cause when it rejects a file (%#)', async (content, message) => {
    await expect(answers({ setup: written({ 'a.sql': content })('a.sql') }, 'app')).rejects.toThrow(message);
  });
});
