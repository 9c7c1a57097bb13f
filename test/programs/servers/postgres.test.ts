// @module-tag rare

import { afterEach, describe, expect, it, vi } from 'vitest';
import {
  defineSystem,
  explore,
  type PostgresOptions,
  postgres,
  replay,
  type SystemDefinition,
} from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { bank } from '../../fixtures/postgres/bank.ts';
import { sharedServer, skipWithout } from '../../support/servers.ts';

const fixture = (name: string) => new URL(`../../fixtures/postgres/${name}`, import.meta.url);
const asking = (...args: string[]) => ({ entry: fixture('statements.mjs'), args });
const ACCOUNTS = `CREATE TABLE accounts (id int PRIMARY KEY, cents int); INSERT INTO accounts VALUES (1, 0), (2, 0);
  CREATE SEQUENCE counter; SELECT nextval('counter')`;

const shared = sharedServer(postgres({ setup: ACCOUNTS }));

type More = Partial<SystemDefinition>;
const system = (app: object, more: More = {}, options?: PostgresOptions) =>
  defineSystem({
    services: { db: options === undefined ? shared : postgres(options) },
    clients: { app: app as URL },
    faults: [],
    timeoutMs: 10_000_000,
    ...more,
  });
const logsOf = async (...args: Parameters<typeof system>) => (await replay(system(...args), 1)).logs('app');
const strike = (fault: string, atMs: number, forMs = 1_000) =>
  ({ strikes: [{ fault, host: 'db', atMs, forMs }] }) as More;

skipWithout(POSTGRES);
afterEach(() => vi.unstubAllEnvs());

describe('a real PostgreSQL', () => {
  it('gives the slots of ended sessions to new ones', async () => {
    expect(await logsOf(fixture('reconnecting.mjs'), {}, { settings: { max_connections: 5 } })).toEqual(['done']);
  });

  it('has its timeouts, locks, signals and randomness in virtual time', async () => {
    const features = system(fixture('features.mjs'));
    const seenIn = async (seed: number) => JSON.parse((await replay(features, seed)).logs('app').at(-1)!);
    const [first, other, again] = [await seenIn(1), await seenIn(2), await seenIn(1)];
    expect(first).toMatchObject({
      time: '[["2026-02-06 11:00","10:00"]] in 3600 s',
      ids: expect.stringContaining(',"2"]]'),
      statementTimeout: '57014 in 30 s',
      lockTimeout: '55P03 in 5 s',
      idleTimeout: '25P03 in 10 s',
      deadlock: '40P01 [] in 1 s',
      skipLocked: '[[2]] in 0 s',
      advisory: '[[false]] in 0 s',
      terminate: '57P01 in 0 s',
      cancel: '57014 in 2 s',
      notify: 'heard in 0 s',
      databases: '[] in 0 s',
      crowd: '[["22"]] in 0 s',
      big: '700000 in 0 s',
      names: '[["o\\"dd","shop","2"]] in 0 s',
    });
    expect(again).toEqual(first);
    expect([other.ids, other.random === first.random]).toEqual([first.ids, false]);
  });

  it('shows the anomalies of each isolation level that Hermitage lists for PostgreSQL', async () => {
    expect(JSON.parse((await logsOf(fixture('hermitage.mjs'))).at(-1)!)).toEqual({
      'read committed': ['PMP', 'P4', 'G-single', 'G2-item', 'G2'],
      'repeatable read': ['G2-item', 'G2'],
      serializable: [],
    });
  });

  it('finds a lost update inside a transaction without any fault, and none with FOR UPDATE', async () => {
    await expect(explore(bank('lost', { faults: [] }), { shrinkRuns: 0 })).rejects.toThrow('lost update');
    const locked = bank('locked');
    const hashes = [];
    for (const seed of [1, 2, 3, 4, 5, 6, 6, 5, 4, 3, 2, 1]) {
      const { verdict, hash } = await replay(locked, seed);
      expect(verdict).not.toBe('failed');
      hashes.push(hash);
    }
    expect(hashes).toEqual(hashes.toReversed());
  });

  it('traces statements with their parameters, and who waits for whom', async () => {
    const clients = {
      ann: asking('BEGIN', 'UPDATE accounts SET cents = 5', '100', 'COMMIT'),
      bob: asking('50', 'SELECT cents FROM accounts WHERE id = 1 FOR UPDATE'),
    };
    const { story } = await replay(system({}, { clients }), 1);
    expect(story).toMatch(
      /session (\d) of ann: UPDATE .* -> UPDATE 2\n.*of bob: SELECT .* waits for a lock of session \1/s,
    );
    expect(story).toContain('FOR UPDATE -> SELECT 1: cents=5');
  });
});

describe("PostgreSQL's faults", () => {
  const ADD = 'UPDATE accounts SET cents = cents + 1 WHERE id = 1';
  const GET = 'SELECT cents FROM accounts WHERE id = 1';

  it.each([
    ['postgres.reset-before', ['ECONNRESET', '[[0]]']],
    ['postgres.reset-after', ['ECONNRESET', '[[1]]']],
    ['postgres.reset-after-commit', ['ECONNRESET', '[[1]]']],
  ])('%s', async (fault, logs) => {
    expect(await logsOf(asking(ADD, 'connect', GET), strike(fault, 0))).toEqual(logs);
  });

  it.each([
    ['postgres.terminate', ['57P01', '[[0]]']],
    ['postgres.starting-up', ['57P01', '57P03', '[[0]]']],
    ['postgres.crash', [expect.stringContaining('not queryable'), '57P03', '[[0]]']],
    ['postgres.too-many-connections', ['[[1]]', '53300', '[[0]]']],
  ])('%s', async (fault, logs) => {
    const steps = asking(`BEGIN; ${ADD}`, '500', GET, 'connect', '1000', 'connect', GET);
    expect(await logsOf(steps, strike(fault, 300))).toEqual(['[]', ...logs]);
  });

  it('postgres.terminate may come in the middle of a login', async () => {
    const strikes = Array.from(
      { length: 40 },
      (_, at) => ({ fault: 'postgres.terminate', host: 'db', atMs: 101 + at }) as const,
    );
    expect(await logsOf(asking(...Array(40).fill('connect')), { strikes })).not.toContain('ECONNRESET');
  });

  it('postgres.read-only', async () => {
    const steps = asking('500', 'connect', GET, ADD, 'LISTEN news', '1000', GET, 'connect', ADD);
    expect(await logsOf(steps, strike('postgres.read-only', 300))).toEqual(['[[0]]', '25006', '25006', '57P01', '[]']);
  });

  it('postgres.slow runs into statement_timeout', async () => {
    const more = { ...strike('postgres.slow', 300), faultMsMax: 100_000 };
    expect(await logsOf(asking('SET statement_timeout = 100', '500', GET, GET), more)).toEqual([
      '[]',
      '57014',
      '[[0]]',
    ]);
  });

  it('a crash loses only the latest asynchronous commit, and empties unlogged tables', async () => {
    const first = 'CREATE UNLOGGED TABLE cache AS SELECT 1; SET synchronous_commit = off';
    const steps = asking(first, ADD, '800', ADD, '2000', 'connect', GET, 'TABLE cache');
    expect((await logsOf(steps, strike('postgres.crash', 1_000))).slice(-2)).toEqual(['[[1]]', '[]']);
  });

  it('shrinks a double charge to the lost answer of a commit', { tags: ['end-to-end'] }, async () => {
    await expect(explore(bank('charge'), { shrinkRuns: 30 })).rejects.toThrow(/charged twice.*COMMIT/s);
  });
});

describe('the schema', () => {
  it('comes from a folder of migrations, then from a program, and atEnd can query it', async () => {
    const env = { OPTIONS: '{"user":"shop"}' };
    const migrate = { ...asking(`INSERT INTO notes (text) VALUES ('migrated')`), env };
    let rows: unknown;
    const atEnd: More['atEnd'] = ({ sql }) => {
      rows = sql('db', 'SELECT id, text FROM notes WHERE id = ANY($1) ORDER BY id', [[1, 2, 3, 4, 5, 6]]);
    };
    const app = { ...asking(`INSERT INTO notes (text) VALUES ('run')`), env };
    await logsOf(app, { atEnd }, { setup: fixture('migrations/'), migrate });
    expect(rows).toEqual(["IT'S;", 'copied; too', '1', 'migrated', 'run'].map((text, at) => ({ id: at + 1, text })));
  });

  it.each([
    [{ setup: 'SELECT 1;\nCREATE TABLE a (\nb nope)' }, 'setup:3: type "nope" does not exist'],
    [{ setup: fixture('none.sql') }, 'there is no such file or folder'],
    [{ port: 0 }, 'postgres: port'],
    [{ settings: { autovacuum: true } }, 'autovacuum cannot be changed'],
    [{ settings: { nope: 1 } }, 'unrecognized configuration parameter "nope"'],
    [{ migrate: asking('connect', 'SELECT 1'), port: 1 }, 'the migration of db fails'],
    [{ bin: '/no/postgres' }, 'the option `bin` names /no/postgres'],
  ])('rejects %j', async (options, message) => {
    await expect(logsOf(asking(), {}, options)).rejects.toThrow(message);
  });

  it('keeps to max_connections, and has seeded randomness in its extensions', async () => {
    const setup = 'CREATE EXTENSION "uuid-ossp"; CREATE EXTENSION pgcrypto';
    const app = asking(
      'SELECT uuid_generate_v4() a, uuid_generate_v1() b, gen_salt($$bf$$)',
      ...Array(5).fill('connect'),
    );
    const limited = system(app, {}, { setup, settings: { max_connections: 5 } });
    const logs = [];
    for (const seed of [1, 2, 1]) logs.push((await replay(limited, seed)).logs('app'));
    expect(logs[0]).toEqual([expect.stringContaining('$2a$'), '53300']);
    expect([logs[1]![0] === logs[0]![0], logs[2]]).toEqual([false, logs[0]]);
  });

  it('takes a wrong statement in atEnd for bad input, and not for a failure', async () => {
    await expect(logsOf(asking(), { atEnd: ({ sql }) => void sql('db', 'TABLE nope') })).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringContaining('relation "nope" does not exist'),
    });
  });
});

describe('the real machine', () => {
  it.each([
    [`COPY accounts TO PROGRAM 'true'`, 'running a program'],
    [`COPY accounts TO '/dev/null'`, 'writing a file of the real machine'],
  ])('is not reached by %s', async (statement, message) => {
    await expect(logsOf(asking(statement))).rejects.toThrow(message);
  });

  it('stops an endless statement, and the next run starts from the same state', async () => {
    const next = asking(`SELECT txid_current(), nextval('counter')`);
    vi.stubEnv('FIREDRILL_STATEMENT_LIMIT_MS', '2000');
    const own = postgres({ setup: ACCOUNTS });
    const server = await own.prepare('db', {});
    const services = { db: { ...own, prepare: async () => server } };
    const before = await logsOf(next, { services });
    await expect(logsOf(asking('DO $$ BEGIN LOOP END LOOP; END $$'), { services })).rejects.toThrow(
      /stopped after 2 s .* the statement DO \$\$ BEGIN LOOP .* seed 0/,
    );
    expect(await logsOf(next, { services })).toEqual(before);
  });
});
