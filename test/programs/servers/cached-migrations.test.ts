// @module-tag rare
// @module-tag own-process

import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { runSeed, systemOf } from '../../../src/commands/explore/seeds.ts';
import { defineSystem, postgres } from '../../../src/library/node.ts';
import { cacheFolder } from '../../../src/plan/cache-folder.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { Postgres } from '../../../src/programs/servers/postgres/server.ts';
import { scratch } from '../../support/scratch.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

let own: string;
beforeEach(() => {
  // Other tests write to the usual cache, and could push this test's entries out of it.
  const usual = cacheFolder()!;
  own = scratch();
  for (const name of readdirSync(usual))
    if (/^(database|library)-/.test(name)) symlinkSync(join(usual, name), join(own, name));
  vi.stubEnv('FIREDRILL_CACHE', own);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
});

const CONNECT = `const db = new (require('pg').Client)('postgres://app@db/shop'); db.connect().then(async () => {`;
const FILES = {
  'package.json': '{}',
  'steps/1.sql':
    'CREATE UNLOGGED TABLE t (n serial, id uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT now(), word text)',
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

function project() {
  const root = scratch(FILES);
  symlinkSync(join(import.meta.dirname, '../../../node_modules'), join(root, 'node_modules'));
  return root;
}

/** What `app.js` finds in a database with these options. */
async function runWith(root, options) {
  const part = postgres(options);
  let close: (() => void) | undefined;
  const db = {
    ...part,
    async prepare(...args) {
      const server = await part.prepare(...args);
      close = server.close;
      return server;
    },
  };
  const system = await systemOf(defineSystem({ services: { db }, clients: { app: join(root, 'app.js') }, faults: [] }));
  const { result, subject } = await runSeed(system, 1, false);
  close?.();
  const [words, rows] = subject.evidence.logs(1);
  return { words, all: [rows, system.digest, result.traceHash] };
}

it('a migration is repeated from the cache only while all that went into it is unchanged', async () => {
  const root = project();
  const repeat = vi.spyOn(Postgres.prototype, 'repeat');
  const prepare = async (env = {}) => {
    repeat.mockClear();
    const found = await runWith(root, { migrate: { entry: join(root, 'migrate.js'), env } });
    return { ...found, isCached: repeat.mock.calls.length > 0 };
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
    rmSync(join(root, 'node_modules'));
  }
});

it('a long setup is cached too, and so is a migration that only changes its rows', async () => {
  const root = project();
  writeFileSync(
    join(root, 'update.js'),
    `${CONNECT} await db.query("UPDATE t SET word = word || '!'"); await db.end() })`,
  );
  const [setUp, repeat] = [vi.spyOn(Postgres.prototype, 'setUp'), vi.spyOn(Postgres.prototype, 'repeat')];
  const prepare = async (word) => {
    vi.clearAllMocks();
    const setup = `${FILES['steps/1.sql']}; INSERT INTO t (word) VALUES ('${word}'); -- ${'x'.repeat(100_000)}`;
    const found = await runWith(root, { setup, migrate: [join(root, 'update.js'), join(root, 'update.js')] });
    return { ...found, ran: setUp.mock.calls.length, repeated: repeat.mock.calls.length };
  };
  try {
    const first = await prepare('one');
    expect(first).toMatchObject({ words: 'one!!', ran: 1, repeated: 0 });
    expect(await prepare('one')).toEqual({ ...first, ran: 0, repeated: 2 });
    expect(await prepare('two')).toMatchObject({ words: 'two!!', ran: 1, repeated: 0 });
  } finally {
    rmSync(join(root, 'node_modules'));
  }
});
