// @module-tag rare

/** Each line of the fixtures runs with the real tool on a plain server, and in the simulation. Both must print the same. */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { defineSystem, postgres, redis } from '../../src/library/node.ts';
import { POSTGRES } from '../../src/programs/servers/postgres/install.ts';
import { REDIS } from '../../src/programs/servers/redis/server.ts';
import { findBinary } from '../../src/programs/toolchain/binaries.ts';
import { shellOn } from '../support/on-call.ts';
import { skipWithout } from '../support/servers.ts';

skipWithout(POSTGRES);
skipWithout(REDIS);

const SCHEMA = `CREATE TABLE things (id int PRIMARY KEY, name text NOT NULL UNIQUE, price numeric DEFAULT 0 CHECK (price >= 0), note text);
  CREATE TABLE parts (thing int REFERENCES things); CREATE INDEX ON parts (thing); CREATE VIEW cheap AS SELECT 1;
  INSERT INTO things VALUES (1, 'mug', 12.5, E'two\\nlines'), (2, 'größer, "日本"', 1200, NULL), (3, E'a\\tb', NULL, '')`;

const casesOf = (name: string) =>
  readFileSync(new URL(`../fixtures/oncall/${name}-cases.txt`, import.meta.url), 'utf8')
    .trimEnd()
    .split('\n');
const versionOf = (tool: string) => spawnSync(tool, ['--version'], { encoding: 'utf8' }).stdout ?? '';

/** The plain servers listen only on a socket in this folder. */
function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-plain-'));
  chmodSync(folder, 0o777);
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

function real(script: string, folder: string, env = {}) {
  const options = { cwd: folder, input: '', env: { PATH: process.env['PATH'], LANG: 'C.UTF-8', HOME: folder, ...env } };
  const { stdout, stderr, status } = spawnSync('bash', ['-c', script], { ...options, encoding: 'utf8' });
  return { stdout, stderr, code: status };
}

it('psql and pg_isready print what the real ones print', async ({ skip }) => {
  skip(!/\) 15\./.test(versionOf('psql')), 'the formats are those of psql 15');
  const folder = scratch();
  const bin = dirname(findBinary(POSTGRES));
  const options = {
    cwd: folder,
    stdio: 'ignore',
    ...(process.getuid!() === 0 && { uid: 65_534, gid: 65_534 }),
  } as const;
  execFileSync(join(bin, 'initdb'), ['-D', 'data', '-U', 'postgres', '-N', '--locale=C.UTF-8'], options);
  execFileSync(join(bin, 'pg_ctl'), ['-D', 'data', '-o', `-h '' -k ${folder}`, 'start'], options);
  onTestFinished(() => void execFileSync(join(bin, 'pg_ctl'), ['-D', 'data', '-m', 'immediate', 'stop'], options));
  const env = { PGHOST: folder, PGUSER: 'postgres', SCHEMA };
  expect(real('psql -c "$SCHEMA"', folder, env).code).toBe(0);
  const operations = { env: { PGHOST: 'db', PGUSER: 'postgres' } };
  const run = await shellOn(defineSystem({ services: { db: postgres({ setup: SCHEMA }) }, operations, durationMs: 1 }));
  for (const script of casesOf('psql')) {
    const { stdout, stderr, code } = run(script);
    expect.soft({ stdout, stderr, code }, script).toEqual(real(script, folder, env));
  }
});

it('redis-cli prints what the real one prints', async ({ skip }) => {
  skip(!/ 7\.0\./.test(versionOf('redis-cli')), 'the formats are those of redis-cli 7.0');
  const folder = scratch();
  const server = spawn(findBinary(REDIS), ['--port', '0', '--unixsocket', 'socket', '--save', ''], {
    cwd: folder,
    stdio: 'ignore',
  });
  onTestFinished(() => void server.kill('SIGKILL'));
  // Every call gets the socket, because without it the tool would talk to whatever runs on this machine.
  const onSocket = (script: string) => real(script.replaceAll('redis-cli', `redis-cli -s ${folder}/socket`), folder);
  while (onSocket('redis-cli PING').code !== 0) await sleep(50);
  const run = await shellOn(defineSystem({ services: { cache: redis() }, durationMs: 1 }));
  for (const script of casesOf('redis-cli')) {
    const { stdout, stderr, code } = run(script.replaceAll('redis-cli', 'redis-cli -h cache'));
    expect.soft({ stdout, stderr, code }, script).toEqual(onSocket(script));
  }
});
