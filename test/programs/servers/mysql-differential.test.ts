// @module-tag rare
// @module-tag own-process

import { execFile } from 'node:child_process';
import { globSync, readFileSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createConnection } from 'mysql2/promise';
import { afterAll, expect, it } from 'vitest';
import { defineSystem, mysql, replay } from '../../../src/library/node.ts';
import { Daemon } from '../../../src/programs/servers/daemon.ts';
import { serverFolder } from '../../../src/programs/servers/folder.ts';
import { MYSQL } from '../../../src/programs/servers/mysql/install.ts';
import { findBinary } from '../../../src/programs/toolchain/binaries.ts';
import { freePort } from '../../support/real-postgres.ts';
import { skipWithout } from '../../support/servers.ts';
import { userProject } from '../../support/user-project.ts';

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
  const entry = at('../../fixtures/mysql/sequence.mjs');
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

/** The shop as a project of its own. */
function project(files: Record<string, string>) {
  const shop = readFileSync(at('../../fixtures/mysql/shop.mjs'), 'utf8');
  const folder = userProject({
    'package.json': JSON.stringify({
      type: 'module',
      main: 'server.js',
      dependencies: { express: '5', knex: '3', mysql2: '3' },
    }),
    'server.js': shop.replace('app.listen(3000)', 'export default app.listen(Number(process.env.PORT))'),
    ...files,
  });
  for (const name of ['express', 'knex', 'mysql2'])
    symlinkSync(at(`../../../node_modules/${name}`), `${folder}/node_modules/${name}`);
  return {
    textOf: (pattern: string) =>
      globSync(`${folder}/${pattern}`)
        .map((file) => readFileSync(file, 'utf8'))
        .join(),
    firedrill: (args: string[], env = {}) =>
      run(process.execPath, [at('../../../src/cli/main.ts'), ...args], {
        cwd: folder,
        env: { ...process.env, ...env },
      }),
  };
}

const TABLES = `CREATE TABLE posts (id serial, title text NOT NULL, likes int);
  CREATE TABLE accounts (name varchar(20) PRIMARY KEY, balance int, api_key text, mark binary(2), half int AS (balance / 2));`;

it('init gives a project a MySQL with its schema, and leads its URL there', { timeout: 900_000 }, async () => {
  const { textOf, firedrill } = project({
    '.env.example': 'DATABASE_URL=mysql://<user>:<password>@db.example:3307/shop',
    'schema.sql': TABLES,
  });
  const { stdout } = await firedrill(['init', '--yes', '--ci', 'none']);
  expect(stdout).toMatch(/These routes changed data: .*POST \/posts/);
  expect(textOf('firedrill.config.ts')).toMatch(
    /DATABASE_URL: 'mysql:\/\/app:app@mysql:3306\/shop'.*mysql: mysql\(\{ setup: file\('.\/schema.sql'\) \}\)/s,
  );
});

it('records a service, with the rows that it started from and without firing triggers', {
  timeout: 900_000,
}, async () => {
  const { port, ask } = await (plain ??= startPlain());
  await ask(`CREATE DATABASE recorded; USE recorded; ${TABLES}
    CREATE USER shop IDENTIFIED BY 'PLANTED-password'; GRANT ALL ON recorded.* TO shop;
    INSERT INTO accounts (name, balance, api_key, mark) VALUES ('ann', 100, 'PLANTED-key-of-ann', x'00ff'), ('bob', 100, NULL, NULL), ('o''\\\\\\n', 0, NULL, NULL);
    CREATE TRIGGER closed BEFORE INSERT ON accounts FOR EACH ROW BEGIN SIGNAL SQLSTATE '45000'; END`);
  const { textOf, firedrill } = project({
    'shop.test.js': `import server from './server.js';
      const post = (path, body) => fetch('http://localhost:' + server.address().port + path,
        { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });
      const { id } = await (await post('/posts', { title: 'hello' })).json();
      await post('/posts/' + id + '/likes', {});
      await post('/transfers', { from: 'ann', to: 'bob', amount: 10 });
      process.exit();`,
  });
  const env = {
    DATABASE_URL: `mysql://shop:PLANTED-password@127.0.0.1:${port}/recorded?ssl={"rejectUnauthorized":false}`,
    PORT: `${await freePort()}`,
  };
  const { stdout } = await firedrill(['record', '--entry', 'server.js', '--', process.execPath, 'shop.test.js'], env);
  expect(stdout).toContain('cover 3 writing routes');
  expect(textOf('firedrill/recorded/schema.sql')).toContain('CREATE TRIGGER `closed`');
  expect(textOf('firedrill/recorded/*.sql')).toMatch(/\('ann', '100', '[^']+', x'00ff'\).*\('o''\\\\\\n', '0'/s);
  expect(textOf('firedrill.config.ts')).toContain('mysql(');
  expect(textOf('{firedrill.config.ts,firedrill/recorded/*}')).not.toContain('PLANTED');
});
