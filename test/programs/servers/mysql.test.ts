// @module-tag rare
// @module-tag own-process

import { chmodSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { defineSystem, explore, mysql, RunFailure, replay } from '../../../src/library/node.ts';
import { MYSQL } from '../../../src/programs/servers/mysql/install.ts';
import { buggy, corrected } from '../../fixtures/mysql/measured.mjs';
import { sharedServer, skipWithout } from '../../support/servers.ts';
import { userProject } from '../../support/user-project.ts';

skipWithout(MYSQL);

const fixture = (name: string) => new URL(`../../fixtures/mysql/${name}`, import.meta.url);
const entry = fixture('cases.mjs');
const setup = fixture('schema.sql');
const shared = sharedServer(mysql({ setup }));
const system = (args: string[], more = {}, db = shared) =>
  defineSystem({ services: { db }, clients: { client: { entry, args } }, faults: [], timeoutMs: 900_000, ...more });

/** What the client prints, and the counter after the last restart. */
async function outcomeOf(name: string, strike: object) {
  let kept: unknown;
  const atEnd = ({ sql }) => {
    kept = sql('db', 'SELECT n FROM items WHERE id = ?', [1])[0].n;
  };
  const { logs, reason, story } = await replay(
    system([name], { atEnd, strikes: [{ host: 'db', atMs: 1_000, ...strike }] }),
    1,
  );
  expect(reason).toBe('');
  return { printed: JSON.parse(logs('client')[0]!), kept, story };
}

describe('MySQL in virtual time', { timeout: 300_000 }, () => {
  it.each(['waits', 'deadlock', 'protocol', 'later'])('%s', async (name) => {
    expect(await replay(system([name]), 1)).toMatchObject({ reason: '', verdict: 'passed' });
  });

  it.each([
    ['mysql.down', 0],
    ['process.crash', 0],
    ['net.partition', 1],
  ])('after %s, a MEMORY table has %d rows', async (fault, count) => {
    expect((await outcomeOf('memory', { fault, forMs: 500 })).printed).toBe(count);
  });

  it('shows statements with their values and lines, and who waits for whom', async () => {
    const { story } = await replay(system(['deadlock']), 1);
    expect(story).toMatch(
      /cases\.mjs:\d+.* of client: INSERT INTO items VALUES \(7, NULL\) -> waits for a lock of session \d/,
    );
    expect(story).toContain('ERROR 1213 Deadlock found');
  });

  it("gives Hermitage's published results", async () => {
    const { logs, reason } = await replay(system([], { clients: { client: fixture('hermitage.mjs') } }), 1);
    expect([reason, logs('client')]).toEqual(['', ['25 cases']]);
  });

  it('takes its randomness from the seed, and shows nothing of earlier runs', async () => {
    const printed: string[][] = [];
    for (const seed of [1, 2, 2, 1]) printed.push([...(await replay(system(['chance']), seed)).logs('client')]);
    expect(printed.slice(2)).toEqual([printed[1], printed[0]]);
    const [one, two] = printed.map(([line]) => Object.values(JSON.parse(line!)[0]));
    for (const at of [0, 1, 3]) expect(one![at]).not.toBe(two![at]);
  });

  it.each([
    ['SET GLOBAL sql_mode = 0', 'SET GLOBAL sql_mode, which needs rights over the server'],
    ['DELETE FROM mysql.user', 'DELETE FROM mysql.user, which needs rights'],
    ["XA START 'a'", 'XA'],
    ['SHOW PROCESSLIST', 'SHOW PROCESSLIST'],
    ["SELECT CONVERT_TZ(NOW(), 'UTC', 'Europe/Rome')", 'named time zones'],
  ])('names what it does not simulate: %s', async (sql, name) => {
    await expect(replay(system(['run', sql]), 1)).rejects.toThrow(`MySQL's ${name}`);
  });
});

describe('every run starts from the same state', { timeout: 300_000 }, () => {
  const seen = async (...statements: string[]) => {
    const { logs, reason } = await replay(system(['vandal', ...statements]), 1);
    expect(reason).toBe('');
    return JSON.parse(logs('client')[0]!);
  };

  it('has what the setup has made', async () => {
    const { log, parents, 'odd values': odd } = await seen();
    expect(log[0]).toEqual([
      { id: 40, what: "it's; \\ 🙂", twice: 24 },
      { id: 41, what: 'gone', twice: 8 },
    ]);
    expect(parents[1][0]['Create Table']).toContain('AUTO_INCREMENT=3');
    expect(odd[0]).toMatchObject([
      {
        d: '12345678901234567890.5000000000',
        b: { data: [0, 255, 39] },
        bits: { data: [1, 1] },
        j: { a: [1.5, '"'] },
        t: 'é',
        p: { x: 1, y: 2 },
        y: 2001,
        e: '0',
      },
    ]);
  });

  it.each([
    ["INSERT INTO a_names VALUES ('via views, trigger')"],
    ['DELETE FROM parents'],
    ['SELECT bump()'],
    ['BEGIN', "INSERT INTO log (what) VALUES ('only counts')", 'ROLLBACK'],
    ["SET @text = CONCAT('DELETE FROM it', 'ems')", 'PREPARE hidden FROM @text', 'EXECUTE hidden'],
    [
      'CREATE VIEW fresh AS SELECT * FROM items',
      'DELETE FROM fresh',
      'CREATE TABLE more (a int)',
      'INSERT INTO parts VALUES (1)',
    ],
    ['CREATE TRIGGER t AFTER DELETE ON items FOR EACH ROW DELETE FROM parents', 'DELETE FROM items', 'DROP TRIGGER t'],
    [
      'ALTER TABLE log DROP twice',
      'DROP TRIGGER noted',
      'DROP FUNCTION bump',
      'RENAME TABLE parents TO elders',
      'DROP VIEW z_names',
    ],
    ['DELETE FROM items', 'ALTER DATABASE shop READ ONLY = 1'],
    ['CREATE DATABASE other', 'DROP DATABASE shop'],
  ])('after %s', async (...statements) => {
    const before = await seen();
    expect(await seen(...statements)).toEqual(before);
    expect(await seen()).toEqual(before);
  });
});

describe('the faults of MySQL', { timeout: 300_000 }, () => {
  it('resets a connection before a statement and after its commit', async () => {
    expect(await outcomeOf('count', { fault: 'mysql.reset-before' })).toMatchObject({
      printed: ['ECONNRESET'],
      kept: 19,
    });
    const { story, ...after } = await outcomeOf('count', { fault: 'mysql.reset-after-commit' });
    expect(after).toEqual({ printed: ['ECONNRESET'], kept: 20 });
    expect(story).toMatch(/cases\.mjs:\d+.*SET n = n \+ 1 WHERE id = 1 -> OK, 1 row affected, but the reply is lost/);
  });

  it.each([
    ['mysql.read-only', 1_000, 'ER_OPTION_PREVENTS_STATEMENT'],
    ['mysql.down', 1_000, 'ECONNREFUSED'],
    ['mysql.too-many-connections', 0, 'ER_CON_COUNT_ERROR'],
  ])('%s rejects writes while it lasts', async (fault, atMs, code) => {
    const { printed, kept } = await outcomeOf('count', { fault, atMs, forMs: 500 });
    expect(printed).toContain(code);
    expect(printed.length).toBeLessThan(8);
    expect(kept).toBe(20 - printed.length);
  });

  it.each(['mysql.kill', 'mysql.down', 'process.crash'])(
    '%s rolls back both the holder and the waiter of a lock',
    async (fault) => {
      expect(await outcomeOf('blocked', { fault })).toMatchObject({ printed: false, kept: 0 });
    },
  );
});

it('replays deadlocks and timeouts on a table of many pages, on another server and in another order', {
  timeout: 900_000,
}, async () => {
  const setup = `CREATE TABLE many (id int PRIMARY KEY, tag int, text text, KEY (tag)); DO SLEEP(1);
    INSERT INTO many WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < 1000)
    SELECT 2 * id, id % 3, REPEAT(UUID(), 8) FROM ids`;
  const seeds = Array.from({ length: Number(process.env['FIREDRILL_MYSQL_SEEDS'] ?? 3) }, (_, at) => at + 1);
  const printedBy = async (order: number[]) => {
    const crowd = system(['crowd'], {}, mysql({ setup }));
    const printed: string[] = [];
    for (const seed of order) printed[seed - 1] = (await replay(crowd, seed)).logs('client').join();
    return printed;
  };
  const first = await printedBy(seeds);
  expect(await printedBy(seeds.toReversed())).toEqual(first);
  for (const seen of ['ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT', 'Cardinality']) expect(first.join()).toContain(seen);
});

it('reports a transaction that its client never ends', async () => {
  const services = { db: shared, api: { entry, args: ['run', 'BEGIN', 'DELETE FROM items'], env: { STAYS: 'yes' } } };
  const { reason } = await replay(system(['run', 'DO SLEEP(1)'], { services, checks: true }), 1);
  expect(reason).toContain('a transaction of api stays open at db');
});

describe('the options of mysql()', { timeout: 300_000 }, () => {
  it('migrates after the setup, and takes settings', async () => {
    let kept: unknown;
    const atEnd = ({ sql }) => {
      kept = sql(
        'db/shop',
        'SELECT *, @@transaction_isolation AS level, 1.50 AS price, ~0 AS big FROM items WHERE id IN (?)',
        [[1, 2]],
      );
    };
    const migrate = { entry, args: ['run', 'ALTER TABLE items ADD made json', "INSERT INTO items VALUES (1, '[1]')"] };
    const options = {
      setup: 'CREATE TABLE items (id int)',
      migrate,
      settings: { transaction_isolation: 'READ-COMMITTED' },
    };
    // The second server takes the migration from the cache.
    for (const db of [mysql(options), mysql(options)]) {
      kept = undefined;
      await replay(system(['run', 'UPDATE items SET id = id + 1'], { atEnd }, db), 1);
      expect(kept).toEqual([{ id: 2, made: [1], level: 'READ-COMMITTED', price: 1.5, big: 2n ** 64n - 1n }]);
    }
  });

  it.each([
    [{ setup: 'DO 0;\nSELECT nothing' }, "mysql: setup:2: Unknown column 'nothing'"],
    [{ settings: { plugin_load: 'x' } }, 'the setting plugin_load is not supported'],
    [{ bin: '/nowhere' }, 'conda install -c conda-forge mysql-server'],
  ])('rejects %j', async (options, message) => {
    await expect(replay(system(['run'], {}, mysql(options)), 1)).rejects.toThrow(message);
  });

  it.each([
    ['10.11.6-MariaDB', 'it is MariaDB'],
    ['8.4.0', 'this build does not export the symbol _ZN26Connection_handler_manager'],
  ])('rejects a build without the hooks: %s', async (version, message) => {
    const bin = `${userProject({ mysqld: `#!/bin/sh\necho mysqld Ver ${version}\n` })}/mysqld`;
    chmodSync(bin, 0o755);
    await expect(replay(system(['run'], {}, mysql({ bin })), 1)).rejects.toThrow(message);
  });
});

describe('a knex service with a journey', { timeout: 900_000 }, () => {
  const options = { reports: false, corpus: false } as const;

  it('shows its lost update and its half-done request', { tags: ['end-to-end'] }, async () => {
    const found = await explore(buggy(), { ...options, only: 'races' }).catch((thrown) => thrown);
    expect(found).toBeInstanceOf(RunFailure);
    expect(found.failures.map(({ failure }) => failure).sort()).toEqual([
      'POST /posts/{{id}}/likes races on posts',
      'POST /transfers is left half done',
    ]);
    expect(found.message).toMatch(/posts\.likes \(id=\w+\) = 1 instead of 2/);
    expect(found.message).toMatch(/update `accounts` set .*\[shop\.mjs:\d+\]/);
  });

  it('passes once it is corrected', async () => {
    const { races, exercised } = await explore(corrected(), { ...options, seeds: 10 });
    expect(races!.notes).toEqual([]);
    expect(exercised.servers).toMatchObject([{ name: 'db', kind: 'mysql' }]);
    expect(exercised.servers[0].commits).toBeGreaterThan(10);
  });
});
