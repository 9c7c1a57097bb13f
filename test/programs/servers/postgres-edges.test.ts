// @module-tag rare

import { expect, it } from 'vitest';
import {
  defineSystem,
  explore,
  type PostgresOptions,
  postgres,
  replay,
  type SystemDefinition,
} from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { sharedServer, skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

const fixture = (name: string) => new URL(`../../fixtures/postgres/${name}`, import.meta.url);
const asking = (...args: string[]) => ({ entry: fixture('statements.mjs'), args });
const setup = `CREATE TABLE t (n int); CREATE EXTENSION pg_stat_statements;
  CREATE TABLE born AS SELECT now() AS at;
  ALTER DATABASE postgres SET lock_timeout = 1234;
  ALTER SYSTEM SET max_prepared_transactions = 7;
  ALTER ROLE postgres SET log_min_duration_statement = 100;
  ALTER SYSTEM SET autovacuum = on;`;
const settings = { shared_preload_libraries: 'pg_stat_statements', checkpoint_timeout: '1min' };

const shared = sharedServer(postgres({ setup, settings }));

const run = (app: object, more: Partial<SystemDefinition> = {}, options?: PostgresOptions) => {
  const services = { db: options === undefined ? shared : postgres(options), ...more.services };
  return replay(defineSystem({ clients: { app: app as URL }, faults: [], ...more, services }), 1);
};
const logsOf = async (...args: Parameters<typeof run>) => (await run(...args)).logs('app');

it.each([
  ["SELECT 't'::regclass::oid >= 16384", '[[true]]'],
  ['SHOW lock_timeout', '[["1234ms"]]'],
  ['SHOW max_prepared_transactions', '[["7"]]'],
  ['SELECT host(inet_client_addr()) AS a, inet_server_port()', '[["10.0.0.2",5432]]'],
  ['SELECT count(DISTINCT clock_timestamp())::int FROM generate_series(1, 50)', '[[50]]'],
  ["SELECT at < '2026-02-06 10:00Z' FROM born", '[[true]]'],
  ["SELECT bool_and(modification BETWEEN now() - interval '1s' AND now()) FROM pg_ls_waldir()", '[[true]]'],
  ['SELECT sum(total_exec_time) > 0 FROM pg_stat_statements', '[[true]]'],
  ["SELECT name FROM pg_settings WHERE setting || coalesce(sourcefile, '') LIKE '%firedrill-%'", '[]'],
])('%s', async (statement, answer) => {
  expect(await logsOf({ ...asking(statement), env: { OPTIONS: '{"database":"copy"}' } })).toEqual([answer]);
});

it('ends a statement that polls the clock by statement_timeout', async () => {
  const loop = "DO $$ BEGIN WHILE clock_timestamp() < 'infinity' LOOP END LOOP; END $$";
  expect(await logsOf(asking('SET statement_timeout = 20', loop))).toEqual(['[]', '57014']);
});

it('has a long migration in the past of the run, with other random values', async () => {
  const insert = 'INSERT INTO ids VALUES (gen_random_uuid(), now())';
  const options = { setup: 'CREATE TABLE ids (id uuid PRIMARY KEY, at timestamptz)', migrate: asking('60000', insert) };
  const app = asking('SELECT bool_and(at < now()) FROM ids', insert);
  const system = defineSystem({ services: { db: postgres(options) }, clients: { app }, faults: [] });
  expect((await replay(system, 0)).logs('app')).toEqual(['[[true]]', '[]']);
});

it('repeats a fault until a leak has exhausted the pool, although the client sends one request', async () => {
  const entry = fixture('leaking.mjs');
  const clients = { app: { entry, args: ['client'] } };
  const system = defineSystem({
    services: { db: shared, api: entry },
    clients,
    faults: ['postgres.reset-before'],
    checks: true,
  });
  const options = { firstSeed: 16, seeds: 40, shrinkRuns: 0, reports: false, corpus: false } as const;
  await expect(explore(system, options)).rejects.toThrow('GET / is never answered');
});

it('names the settings that have no effect', async () => {
  expect((await shared.prepare('db', {})).caveat).toMatch(
    /not simulated: autovacuum, checkpoint_timeout, log_min_duration_statement\.$/,
  );
});

it.each([
  ['slowReader', ['[["active","ClientWrite"]]', '[["idle","ClientRead"]]']],
  ['terminatedCopy', ['[]']],
  ['goneClient', ['[]']],
  ['goneAfterPipelining', ['[]']],
  ['awaitedTermination', ['[[true]]']],
])('%s', async (name, logs) => {
  expect(await logsOf({ entry: fixture('edges.mjs'), args: [name] })).toEqual(logs);
});

it.each([
  ['postgres.fragments', ['[[1]]']],
  ['postgres.reset-midway', ['[[1]]', 'ECONNRESET']],
] as const)('%s gives a client whole answers or a reset', async (fault, answers) => {
  const app = asking('SELECT 1', '500', ...Array(30).fill('SELECT 1'));
  const logs = await logsOf(app, { strikes: [{ fault, host: 'db', atMs: 300 }] });
  expect([...new Set(logs)]).toEqual(answers);
});

it('lets another session in between the late rows of a long statement', async () => {
  expect(await logsOf({ entry: fixture('edges.mjs'), args: ['longStatement'] })).toEqual(['true']);
});

it('is in recovery as a standby, and refuses every way to write', async () => {
  const writes = ['BEGIN READ WRITE', 'ROLLBACK', "SELECT pg_notify('a', 'b')", 'SELECT txid_current()'];
  const steps = asking(
    '500',
    'connect',
    'SELECT pg_is_in_recovery()',
    ...writes,
    '1000',
    'connect',
    'SELECT pg_is_in_recovery()',
  );
  const strikes = [{ fault: 'postgres.read-only', host: 'db', atMs: 300, forMs: 1_000 }] as const;
  expect(await logsOf(steps, { strikes })).toEqual(['[[true]]', '0A000', '[]', '25006', '25006', '[[false]]']);
});

it.each([
  ['SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_keepalives_count = 3', 25],
  ['SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 5; SET tcp_user_timeout = 15000', 15],
  ['SET tcp_user_timeout = 7000; SELECT pg_sleep(3)', 10],
])('frees the lock of a dead host after %s', async (set, seconds) => {
  const leader = { ...asking('300', 'SELECT pg_try_advisory_lock(1)', set, '99999'), restart: 'no' } as const;
  const age = `SELECT round(extract(epoch FROM clock_timestamp() - now()))::int FROM pg_advisory_lock(1)`;
  const strikes = [{ fault: 'net.partition', host: 'leader', atMs: 600, forMs: 60_000 }] as const;
  expect(await logsOf(asking('400', `SET lock_timeout = 0`, age), { services: { leader }, strikes })).toEqual([
    '[]',
    `[[${seconds}]]`,
  ]);
});

it('empties an unlogged table that the program has created at the last restart', async () => {
  let rows: unknown;
  await run(asking('CREATE UNLOGGED TABLE u AS SELECT 1'), { atEnd: ({ sql }) => void (rows = sql('db', 'TABLE u')) });
  expect(rows).toEqual([]);
});

it('also empties an unlogged table that was created before an earlier crash of the host', async () => {
  let rows: unknown;
  const app = asking('CREATE UNLOGGED TABLE u (n int)', '3000', 'connect', 'INSERT INTO u VALUES (1)', '1000');
  const strikes = [{ fault: 'process.crash', host: 'db', atMs: 500 }] as const;
  const logs = await logsOf(app, { strikes, atEnd: ({ sql }) => void (rows = sql('db', 'TABLE u')) });
  expect([logs, rows]).toEqual([['[]', '[]'], []]);
});

it('loses in a failover what was committed after the replica fell behind, and the next run starts afresh', async () => {
  const lost = [
    'INSERT INTO t VALUES (2); CREATE TABLE late (); DROP TABLE born',
    'CHECKPOINT',
    'CREATE DATABASE other',
  ];
  const after = ['1500', 'connect', 'TABLE t', 'TABLE late', 'SELECT count(*)::int FROM born'];
  const steps = asking('INSERT INTO t VALUES (1)', '500', ...lost, ...after);
  const strikes = [{ fault: 'postgres.failover', host: 'db', atMs: 300, forMs: 1_000 }] as const;
  expect(await logsOf(steps, { strikes })).toEqual(['[]', '[]', '[]', '[]', '[[1]]', '42P01', '[[1]]']);
  expect(await logsOf(asking('TABLE t'))).toEqual(['[]']);
});
