import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createConnection } from 'mysql2/promise';
import { afterAll, expect, it } from 'vitest';
import { defineSystem, mysql, replay } from '../../src/library/node.ts';
import { findBinary } from '../../src/servers/binaries.ts';
import { Daemon } from '../../src/servers/daemon.ts';
import { serverFolder } from '../../src/servers/folder.ts';
import { MYSQL } from '../../src/servers/mysql/install.ts';
import { freePort } from '../support/real-postgres.ts';
import { skipWithout } from '../support/servers.ts';

skipWithout(MYSQL);

const at = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const run = promisify(execFile);
const SEQUENCES = process.env['FIREDRILL_MYSQL_SEQUENCES'] ?? '12';

let plain: ReturnType<typeof startPlain> | undefined;
afterAll(async () => (await plain)?.daemon.stop());

/** The same program without firedrill's library and options. */
async function startPlain() {
  const [port, folder] = [await freePort(), serverFolder()];
  const socketPath = `${folder}/mysql.sock`;
  const flags = ['--no-defaults', `--datadir=${folder}/data`, ...(process.getuid!() === 0 ? ['--user=root'] : [])];
  await run(findBinary(MYSQL), [...flags, '--initialize-insecure']);
  flags.push(
    '--bind-address=127.0.0.1',
    `--port=${port}`,
    `--socket=${socketPath}`,
    `--pid-file=${folder}/pid`,
    '--loose-mysqlx=OFF',
  );
  const daemon = new Daemon({
    title: 'MySQL',
    folder,
    command: [findBinary(MYSQL), ...flags],
    readyFiles: ['mysql.sock', 'pid'],
  });
  daemon.start();
  const ask = async (sql: string) => {
    const db = await createConnection({ socketPath, user: 'root', multipleStatements: true, connectTimeout: 0 });
    await db.query(sql).finally(() => db.end());
  };
  await ask('CREATE DATABASE shop');
  return { port, socketPath, daemon, ask };
}

it('answers generated sequences from three sessions as a plain server does', { timeout: 900_000 }, async () => {
  const { socketPath } = await (plain ??= startPlain());
  const entry = at('../fixtures/mysql/sequence.mjs');
  const { stdout } = await run(process.execPath, [entry, socketPath, '1', SEQUENCES], { maxBuffer: 1 << 26 });
  const clients = { client: { entry, args: ['db', '1', SEQUENCES] } };
  const { logs, reason } = await replay(
    defineSystem({ services: { db: mysql() }, clients, faults: [], timeoutMs: 9_000_000 }),
    1,
  );
  expect(reason).toBe('');
  expect(logs('client')).toEqual(stdout.trim().split('\n'));
  for (const seen of ['"waits"', 'ER_LOCK_DEADLOCK', 'ER_DUP_ENTRY', 'ER_LOCK_NOWAIT', 'ER_QUERY_INTERRUPTED'])
    expect(stdout).toContain(seen);
});

it('gives a copy of a snapshot the result of a run from the start', { timeout: 900_000 }, async () => {
  const script = [at('../../scripts/measure/snapshots.mjs'), at('../fixtures/mysql/firedrill.config.ts'), '--sources'];
  const { stdout } = await run(process.execPath, ['--single-threaded', ...script, '--seeds', '2..10']);
  expect(JSON.parse(stdout)).toEqual({
    seeds: 9,
    differing: [],
    failures: {},
    copies: { finished: expect.toSatisfy((count) => count >= 5), failed: 0 },
  });
});
