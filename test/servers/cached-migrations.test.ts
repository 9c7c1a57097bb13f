import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { defineSystem, postgres } from '../../src/library/node.ts';
import { cacheFolder } from '../../src/node/cache-folder.ts';
import { POSTGRES } from '../../src/servers/postgres/install.ts';
import { Postgres } from '../../src/servers/postgres/server.ts';
import { runSeed, systemOf } from '../../src/services/run/seeds.ts';
import { scratch } from '../support/scratch.ts';
import { skipWithout } from '../support/servers.ts';

skipWithout(POSTGRES);
afterEach(() => vi.restoreAllMocks());

const CONNECT = `const db = new (require('pg').Client)('postgres://app@db/shop'); db.connect().then(async () => {`;
const FILES = {
  'package.json': '{}',
  'steps/1.sql': 'CREATE TABLE t (id uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT now(), word text)',
  'word.js': `module.exports = 'one'`,
  'migrate.js': `const fs = require('node:fs'); ${CONNECT}
    for (const name of fs.readdirSync('steps')) await db.query(fs.readFileSync('steps/' + name, 'utf8'));
    const extra = fs.existsSync('extra') ? '+' : '';
    await db.query('INSERT INTO t (word) VALUES ($1)', [require('./word') + extra + (process.env.MORE ?? '')]);
    await db.end() })`,
  'app.js': `${CONNECT}
    const { rows } = await db.query('SELECT *, txid_current(), t.ctid FROM t');
    console.log(rows.map(({ word }) => word).join()); console.log(JSON.stringify(rows)); await db.end() })`,
};

it('a migration is repeated from the cache only while all that went into it is unchanged', async () => {
  const root = scratch(FILES);
  symlinkSync(join(import.meta.dirname, '../../node_modules'), join(root, 'node_modules'));
  // Other tests write to the usual cache, and could push this test's entries out of it.
  const [usual, own] = [cacheFolder()!, scratch()];
  for (const name of readdirSync(usual))
    if (/^(database|library)-/.test(name)) symlinkSync(join(usual, name), join(own, name));
  vi.stubEnv('FIREDRILL_CACHE', own);
  const repeat = vi.spyOn(Postgres.prototype, 'repeat');
  const prepare = async (env = {}) => {
    repeat.mockClear();
    const part = postgres({ migrate: { entry: join(root, 'migrate.js'), env } });
    let close: (() => void) | undefined;
    const db = {
      ...part,
      async prepare(...args) {
        const server = await part.prepare(...args);
        close = server.close;
        return server;
      },
    };
    const system = await systemOf(
      defineSystem({ services: { db }, clients: { app: join(root, 'app.js') }, faults: [] }),
    );
    const { result, subject } = await runSeed(system, 1, false);
    close?.();
    const [words, rows] = subject.evidence.logs(1);
    const isCached = repeat.mock.results.some(({ value }) => value);
    return { words, isCached, all: [rows, system.digest, result.traceHash] };
  };
  try {
    const first = await prepare();
    expect(first).toMatchObject({ words: 'one', isCached: false });
    expect(await prepare()).toEqual({ ...first, isCached: true });

    const [entry] = readdirSync(join(own, 'migrations')).map((name) => join(own, 'migrations', name));
    writeFileSync(entry, readFileSync(entry).subarray(0, -9));
    expect(await prepare()).toEqual(first);

    expect(await prepare({ MORE: '!' })).toMatchObject({ words: 'one!', isCached: false });
    const changes = [
      ['word.js', `module.exports = 'two'`, 'two'],
      ['steps/2.sql', `INSERT INTO t (word) VALUES ('a')`, 'a,two'],
      ['steps/2.sql', `INSERT INTO t (word) VALUES ('b')`, 'b,two'],
      ['extra', '', 'b,two+'],
      // A file without an extension comes first in Node's search.
      ['word', `module.exports = 'six'`, 'b,six+'],
    ];
    for (const [name, text, words] of changes) {
      writeFileSync(join(root, name), text);
      expect(await prepare()).toMatchObject({ words, isCached: false });
    }
  } finally {
    vi.unstubAllEnvs();
    rmSync(join(root, 'node_modules'));
  }
});
