// @module-tag rare

import { expect, it } from 'vitest';
import { defineSystem, postgres, redis } from '../../src/library/node.ts';
import { withoutResolve } from '../../src/plan/without.ts';
import { POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { REDIS } from '../../src/programs/servers/redis/server.ts';
import { fixture, planOn, resultOf, shellOn } from '../support/on-call.ts';
import { skipWithout } from '../support/servers.ts';

skipWithout(POSTGRES);
skipWithout(REDIS);

const STORES = defineSystem({
  name: 'stores',
  services: {
    db: postgres({ setup: 'CREATE TABLE things (id int)', settings: { max_connections: 10 } }),
    cache: redis({ persist: 'rdb', config: { maxmemory: '4mb', requirepass: 'secret' } }),
  },
  durationMs: 1,
  operations: { rules: fixture('alerts.yml'), env: { PGHOST: 'db', PGUSER: 'postgres', REDISCLI_AUTH: 'secret' } },
});

it.each([
  [
    'postgres.idle-sessions',
    'db',
    'IdleTransaction',
    `psql -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state ~ 'in trans'"`,
  ],
  ['redis.fill', 'cache', 'RedisFull', "redis-cli -h cache --scan --pattern 'filler:*' | xargs redis-cli -h cache DEL"],
  ['redis.down', 'cache', 'RedisDown', 'ssh cache "systemctl is-failed cache && systemctl start cache"'],
])('the exporter shows %s until the operator repairs it', async (fault, target, alert, run) => {
  const plan = await planOn(
    STORES,
    `inject: [{label: it, fault: ${fault}, target: ${target}}]\nsignals: {must_fire: [{id: ${alert}, within: 1m}]}
resolve: [{id: repair, run: ${JSON.stringify(run)}}]\nrecovered: {within: 2m}`,
  );
  const [passed, recorded] = [await resultOf(plan), await resultOf(plan, true)];
  expect([passed.verdict, passed.findings, passed.traceHash]).toEqual(['passed', [], recorded.traceHash]);
  expect((await resultOf(withoutResolve(plan))).findings[0]?.args['pending']).toBe(`the alert ${alert} still fires`);
});

it('says when a pass rests on a role that firedrill made a superuser', async () => {
  const restsOn = async (user: string) => {
    const steps = `psql -U postgres -c 'CREATE ROLE plain LOGIN'; psql -U ${user} -d postgres -c 'SELECT 1'`;
    const yaml = `inject: [{label: it, fault: operator.mistake, target: operator, params: {script: 'true'}}]
resolve: [{id: look, run: ${JSON.stringify(steps)}}]`;
    const { verdict, restsOn = [] } = await resultOf(await planOn(STORES, yaml));
    return [verdict, ...restsOn];
  };
  expect(await restsOn('shop')).toEqual([
    'passed',
    expect.stringContaining('role shop, which firedrill made a superuser'),
  ]);
  expect(await restsOn('plain')).toEqual(['passed']);
});

it('exports zeros for the empty databases of Redis, as redis_exporter does', async () => {
  const run = await shellOn(STORES);
  expect(run(`curl -s cache:9121/metrics | grep -c '^redis_db_keys{db="db[0-9]*"} 0'`).stdout).toBe('16\n');
});

it('keeps unlogged rows, asynchronous commits and sequences when PostgreSQL is restarted in order', async () => {
  const run = await shellOn(STORES);
  run('psql -c "CREATE UNLOGGED TABLE u AS SELECT 1; CREATE TABLE s (id serial); INSERT INTO s DEFAULT VALUES"');
  const steps = [
    'psql -qc "SET synchronous_commit = off" -c "INSERT INTO s DEFAULT VALUES"',
    'systemctl restart db',
    'sleep 1',
    'psql -Atqc "INSERT INTO s DEFAULT VALUES" -c "TABLE u" -c "TABLE s"',
  ];
  expect(run(steps.join('; '), 'db').stdout).toBe('1\n1\n2\n3\n');
});

it('keeps the data of a server that is restarted in order', async () => {
  const run = await shellOn(STORES);
  run('psql -c "INSERT INTO things VALUES (1)"; redis-cli -h cache SET a 1');
  expect(run('systemctl stop db; pg_isready; systemctl start db; pg_isready', 'db').stdout).toBe(
    'db:5432 - no response\ndb:5432 - accepting connections\n',
  );
  expect(run('systemctl restart cache; redis-cli GET a; psql -Atc "TABLE things"', 'cache').stdout).toBe('1\n1\n');
});

it('leaves the operator a connection when an application has taken all others', async () => {
  const plan = await planOn(
    STORES,
    `inject: [{label: it, fault: postgres.idle-sessions, target: db, params: {sessions: 20}}]
diagnose: [{id: look, on: db, run: "journalctl -u db -n 1 -o cat; psql -Atc 'SELECT count(*) FROM pg_stat_activity WHERE usename > $$$$'"}]`,
  );
  expect((await resultOf(plan)).commands[0]?.stdout).toMatch(/^FATAL: {2}remaining connection slots .*\n8\n$/);
});

it('applies ALTER SYSTEM after a reload or a restart, and forgets it with the run', async () => {
  const show = 'psql -Atc "SHOW statement_timeout"';
  const run = await shellOn(STORES);
  expect(run(`psql -qc "ALTER SYSTEM SET statement_timeout = '7s'"; ${show}`).stdout).toBe('0\n');
  expect(run(`psql -Atc "SELECT pg_reload_conf()"; ${show}`).stdout).toBe('t\n7s\n');
  expect(run(`systemctl restart db; ${show}`, 'db').stdout).toBe('7s\n');
  expect(run('psql -c "ALTER SYSTEM SET max_connections = 50"').complaints[0]?.kind).toBe('not-modelled');
  expect((await shellOn(STORES))(show).stdout).toBe('0\n');
});

it('restores a dump into an empty database', async () => {
  const run = await shellOn(STORES);
  const look = `-c '\\d a' -c '\\d b' -c 'TABLE a' -c "INSERT INTO a (note) VALUES ('next') RETURNING id"`;
  const { stdout, stderr, code } =
    run(`set -e; psql -q -c "CREATE TABLE a (id serial PRIMARY KEY, note text NOT NULL DEFAULT 'x')" \\
      -c "CREATE TABLE b (a int REFERENCES a); CREATE INDEX ON b (a); INSERT INTO a (note) VALUES (E'two\\nlines')" \\
      -c 'CREATE DATABASE empty TEMPLATE template0'
    pg_dump -f dump.sql; psql -q -v ON_ERROR_STOP=1 -f dump.sql empty > /dev/null
    psql ${look} > before; psql empty ${look} | diff before -; grep -c -e lines -e b_a_idx before`);
  expect([stdout, code], stderr).toEqual(['2\n', 0]);
});

it('hides the count of bytes that Redis has sent, which depends on the real allocator', async () => {
  const run = await shellOn(STORES);
  expect(run('redis-cli -h cache INFO stats').stdout).toMatch(/^total_net_output_bytes:0\r$/m);
});

it('keeps a misspelling apart from what is not simulated', async () => {
  const run = await shellOn(STORES);
  const kindOf = (script: string) => run(script).complaints[0]?.kind;
  expect(['redis-cli -h cache FLUSHAL', 'echo "SELECT * FROM thngs" | psql'].map(kindOf)).toEqual([
    'unknown-option',
    'unknown-option',
  ]);
  expect(['redis-cli -h cache MEMORY DOCTOR', 'psql -c "SELECT pg_promote()"'].map(kindOf)).toEqual([
    'not-modelled',
    'not-modelled',
  ]);
  expect(kindOf('psql -c "SELECT 1/0"')).toBeUndefined();
});
