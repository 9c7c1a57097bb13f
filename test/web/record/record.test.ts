// @module-tag rare

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, globSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { REDIS } from '../../../src/programs/servers/redis/server.ts';
import { findBinary } from '../../../src/programs/toolchain/binaries.ts';
import { asDraft } from '../../../src/system/project/files.ts';
import { freePort, realPostgres } from '../../support/real-postgres.ts';
import { skipWithout } from '../../support/servers.ts';
import { userProject } from '../../support/user-project.ts';

vi.setConfig({ testTimeout: 300_000, hookTimeout: 120_000 });
skipWithout(POSTGRES);
skipWithout(REDIS);

const ROOT = join(import.meta.dirname, '../../..');
const MAIN = join(ROOT, 'src/cli/main.ts');

let postgres: Awaited<ReturnType<typeof realPostgres>> | undefined;
let redis: ChildProcess | undefined;
let env: NodeJS.ProcessEnv;

beforeEach(async () => {
  if (postgres !== undefined) return;
  postgres = await realPostgres('PLANTED-in-a-url');
  const port = await freePort();
  redis = spawn(findBinary(REDIS), ['--bind', '127.0.0.1', '--port', `${port}`, '--save', ''], { stdio: 'ignore' });
  env = {
    PATH: process.env['PATH'],
    HOME: process.env['HOME'],
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
    DATABASE_URL: postgres.url,
    REDIS_URL: `redis://127.0.0.1:${port}`,
    JWT_SECRET: 'PLANTED-signing-key',
    PARTNER_KEY: 'PLANTED-partner-key',
    UNRELATED_TOKEN: 'PLANTED-in-the-shell',
  };
});
afterAll(() => {
  postgres?.stop();
  redis?.kill('SIGKILL');
});

function project(files: Record<string, string> = {}): string {
  const folder = userProject(files);
  cpSync(join(ROOT, 'test/fixtures/record/club'), folder, { recursive: true });
  for (const name of ['pg', 'ioredis'])
    symlinkSync(join(ROOT, 'node_modules', name), join(folder, 'node_modules', name));
  mkdirSync(join(folder, 'tmp'));
  return folder;
}

const envIn = (folder: string) => ({ ...env, TMPDIR: join(folder, 'tmp') });
const firedrill = (folder: string, ...args: string[]) =>
  spawnSync(process.execPath, [MAIN, ...args], { cwd: folder, env: envIn(folder), encoding: 'utf8' });
const read = (folder: string, name: string) => readFileSync(join(folder, name), 'utf8');
const ours = (folder: string) => readdirSync(folder).filter((name) => /firedrill|unfinished/.test(name));
const rawIn = (folder: string) => globSync(join(folder, 'tmp/firedrill-record-*'));

const EDITED = `import { defineSystem, postgres } from 'firedrill/node';

const file = (path: string) => new URL(path, import.meta.url);

const env = {
  DATABASE_URL: 'postgres://postgres:postgres@db:5432/postgres',
  MY_FLAG: 'on', // mine
};

export default defineSystem({
  services: {
    db: postgres({ settings: { max_connections: 30 } }),
    api: { entry: file('./server.js'), env, localhost: { 5432: 'db' } },
  },
  // My own comment.
  atEnd({ fail }: { fail(name: string): void }) {
    if (Math.PI < 3) fail('mine');
  },
});
`;

it("turns a project's tests into verified journeys without secrets, and keeps the user's edits", () => {
  const folder = project({ 'firedrill.config.ts': EDITED });
  const { status, stdout, stderr } = firedrill(folder, 'record', '--json', '--', 'node', '--test', 'club.spec.js');
  expect(status, stderr + stdout).toBe(0);
  const report = JSON.parse(stdout);
  expect(report.covered.sort()).toEqual(
    ['/invitations', '/invitations/:id', '/login', '/news', '/orders', '/orders/:id/pay'].map((path) => `POST ${path}`),
  );
  expect(report.uncovered).toEqual([
    { route: 'POST /exports', reason: expect.stringContaining('answered with 500, not 201') },
    { route: 'POST /refunds', reason: 'it never succeeded in the recording (401)' },
  ]);
  // Three tests have become one journey.
  expect(report.journeys).toHaveLength(1);
  const journey = read(folder, report.journeys[0].file);
  expect(journey).toContain('@base = http://localhost:4100/api');
  expect(journey).toContain("_csrf={{getLogin.response.body.//input[@name='_csrf']/@value}}");
  expect(journey).toContain('Cookie: sid={{postLogin.response.cookies.sid}}');
  expect(journey).toContain('/orders/{{postOrders.response.body.$.id}}/pay');
  expect(journey).toContain('/invitations/{{mail.response.body.$.links[*].query.invitation}}');

  const config = read(folder, 'firedrill.config.ts');
  for (const own of ["MY_FLAG: 'on', // mine", 'max_connections: 30', '// My own comment.', "fail('mine')"])
    expect(config).toContain(own);
  expect(stderr).toMatch(/^- {2}DATABASE_URL.*\n\+ {2}DATABASE_URL/m);
  expect(read(folder, 'firedrill/recorded/config-before.txt')).toBe(EDITED);

  // A password with a hash that cannot be made again is the only secret that stays.
  spawnSync('git', ['init', '-q'], { cwd: folder });
  const listed = spawnSync('git', ['ls-files', '-o', '--exclude-standard', 'firedrill*'], {
    cwd: folder,
    encoding: 'utf8',
  });
  const tracked = listed.stdout.trim().split('\n');
  expect(tracked).toContain('firedrill/recorded/schema.sql');
  for (const name of tracked) expect(read(folder, name), name).not.toMatch(/planted|900123/i);
  expect(read(folder, report.secrets.file).match(/planted.*/gi)).toEqual(['PLANTED-password-1']);
  expect(rawIn(folder)).toEqual([]);

  const explore = () => firedrill(folder, 'explore', '--only', 'seeds', '--seeds', '1..1');
  const explored = explore();
  expect(explored.status, explored.stderr).toBeLessThan(3);
  rmSync(join(folder, report.secrets.file));
  expect(explore()).toMatchObject({ status: 64, stderr: expect.stringContaining('.env') });
});

/** It writes through one request, and then does `ending`. */
const small = (rows: number, ending: string) => `
import { createServer } from 'node:http';
import pg from 'pg';
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
if (process.env.FIREDRILL_RECORD) await pool.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE notes AS SELECT repeat('x', 99) FROM generate_series(1, ${rows})");
const server = createServer(async (_, response) => response.end((await pool.query("INSERT INTO notes VALUES ('a')")).command));
server.listen(process.env.FIREDRILL_RECORD ? 0 : 3000, '127.0.0.1', async () => {
  if (!process.env.FIREDRILL_RECORD) return;
  await fetch('http://127.0.0.1:' + server.address().port + '/notes', { method: 'POST' });
  ${ending}
});`;

it('uses a recording that Ctrl-C has ended, and a failing command replaces nothing', async () => {
  const folder = project({ 'up.js': small(1, "console.log('used')"), 'failing.js': small(1, 'process.exit(3)') });
  const child = spawn(process.execPath, [MAIN, 'record', '--', 'node', 'up.js'], { cwd: folder, env: envIn(folder) });
  onTestFinished(() => void child.kill());
  let printed = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (printed += chunk));
  await once(child.stdout, 'data');
  child.kill('SIGINT');
  expect((await once(child, 'close'))[0], printed).toBe(0);
  expect(printed).toContain('Recorded 1 request until Ctrl-C.');
  const config = read(folder, 'firedrill.config.ts');
  expect(config).toContain("entry: file('./up.js')");

  const failed = firedrill(folder, 'record', '--', 'node', 'failing.js');
  expect(failed.status).toBe(1);
  expect(failed.stdout).toContain('The command failed with exit code 3.');
  expect(failed.stdout).toContain(`firedrill record --from ${rawIn(folder)[0]}`);
  expect(read(folder, 'firedrill.config.ts')).toBe(config);

  const again = firedrill(folder, 'record', '--from', rawIn(folder)[0]!);
  expect(again.status, again.stderr).toBe(0);
  expect(read(folder, 'firedrill.config.ts')).toContain('recorded-2/notes.http');
  expect(existsSync(join(folder, 'firedrill/recorded/notes.http'))).toBe(true);
});

it("drops the guesses of a draft, and keeps the shell's variable that leads to a mock", async () => {
  const port = await freePort();
  // As a package would, it reads the variable without naming it.
  const calling = small(1, 'process.exit()').replace(
    'async (_, response) => response.end(',
    "async (_, response) => (await fetch(process.env['pay_url'.toUpperCase()])) && response.end(",
  );
  const mock = `if (process.env.FIREDRILL_RECORD) createServer((_, response) => response.end()).listen(${port}, '127.0.0.1');`;
  const folder = project({ 'up.js': calling + mock, 'firedrill.config.ts': asDraft('firedrill.config.ts', EDITED) });
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, 'record', '--', 'node', 'up.js'], {
    cwd: folder,
    env: { ...envIn(folder), PAY_URL: `http://127.0.0.1:${port}` },
    encoding: 'utf8',
  });
  expect(status, stderr + stdout).toBe(0);
  expect(read(folder, 'firedrill.config.ts')).toContain('PAY_URL');
  expect(read(folder, 'firedrill.config.ts')).not.toContain('MY_FLAG');
});

it('writes nothing for a huge database, a remote one, no request or a missing command', () => {
  // The program's own lookup fails, so no packet leaves.
  const remote = `import net from 'node:net';
    net.connect({ host: 'db.invalid', port: 5432, lookup: (_, __, done) => setImmediate(done, new Error('unknown')) }).on('error', () => {});`;
  const folder = project({ 'huge.js': small(20_000, 'process.exit()'), 'remote.js': remote });
  for (const [args, code, message] of [
    ['--max-data 1 -- node huge.js', 64, 'database postgres is too large to record: it has more than 1 MB'],
    ['-- node remote.js', 64, 'db.invalid:5432, which is not on this machine'],
    ['--allow-remote -- node remote.js', 2, 'No request was seen'],
    ['-- node -e process.exit(4)', 1, 'The command failed with exit code 4.'],
    ['-- ./absent', 64, 'cannot run ./absent'],
    ['--json', 64, 'needs either a command after -- or --from'],
  ] as const) {
    const { status, stdout, stderr } = firedrill(folder, 'record', ...args.split(' '));
    expect.soft([status, stdout + stderr], args).toEqual([code, expect.stringContaining(message)]);
  }
  expect([ours(folder), rawIn(folder)]).toEqual([[], []]);
});

it('replays multipart bodies and Basic authentication, with a database that is reached through a Unix socket', () => {
  const server = `
import { createServer } from 'node:http';
import pg from 'pg';
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const isRecorded = process.env.FIREDRILL_RECORD !== undefined;
if (isRecorded) await pool.query('DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE files (id serial, name text, size int)');
const authorization = 'Basic ' + btoa('ann:' + process.env.PARTNER_KEY);
const BYTES = Buffer.from([0, 255, 13, 10, 200]);
const server = createServer(async (request, response) => {
  if (request.headers.authorization !== authorization) return response.writeHead(401).end();
  const form = await new Response(request, { headers: request.headers }).formData();
  const content = Buffer.from(await form.get('file').arrayBuffer());
  if (!content.equals(request.url === '/pictures' ? BYTES : Buffer.from('one line'))) return response.writeHead(400).end();
  const { rows } = await pool.query('INSERT INTO files (name, size) VALUES ($1, $2) RETURNING id', [form.get('title'), content.length]);
  response.end(JSON.stringify(rows[0]));
});
server.listen(isRecorded ? 0 : 3000, '127.0.0.1', async () => {
  if (!isRecorded) return;
  for (const [path, content] of [['/texts', 'one line'], ['/pictures', BYTES]]) {
    const body = new FormData();
    body.set('title', 'holiday');
    body.set('file', new Blob([content]), 'a');
    await fetch('http://127.0.0.1:' + server.address().port + path, { method: 'POST', body, headers: { authorization } });
  }
  process.exit();
});`;
  const folder = project({ 'uploads.js': server });
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [MAIN, 'record', '--json', '--', 'node', 'uploads.js'],
    {
      cwd: folder,
      env: { ...envIn(folder), DATABASE_URL: postgres!.socketUrl },
      encoding: 'utf8',
    },
  );
  expect(status, stderr + stdout).toBe(0);
  const { covered, journeys, notes } = JSON.parse(stdout);
  expect(covered.sort()).toEqual(['POST /pictures', 'POST /texts']);
  const journey = read(folder, journeys[0].file);
  expect(journey).toMatch(/name="title"\n\nholiday\n.*\n<base64 \{\{\$dotenv UNINSPECTED_BODY_2\}\}\n/s);
  expect(notes.join()).toContain('POST /pictures cannot be searched for secrets');
  expect(journey).not.toContain(btoa('ann:PLANTED-partner-key'));
  expect(read(folder, 'firedrill.config.ts')).not.toMatch(/planted|host=/i);
});

it('gives the rows of a transaction that a test holds open the ids that they had', () => {
  const server = `
import { createServer } from 'node:http';
import pg from 'pg';
const db = new pg.Client(process.env.DATABASE_URL);
await db.connect();
const isRecorded = process.env.FIREDRILL_RECORD !== undefined;
const server = createServer(async ({ url }, response) => {
  await db.query(url === '/lists' ? 'INSERT INTO lists DEFAULT VALUES' : 'UPDATE items SET done = true');
  response.end();
});
server.listen(isRecorded ? 0 : 3000, '127.0.0.1', async () => {
  if (!isRecorded) return;
  const post = (path) => fetch('http://127.0.0.1:' + server.address().port + path, { method: 'POST' });
  await db.query('DROP SCHEMA public CASCADE; CREATE SCHEMA public; CREATE TABLE lists (id serial PRIMARY KEY)');
  await db.query('CREATE TABLE items (list int REFERENCES lists, done boolean)');
  await db.query('BEGIN');
  await post('/lists');
  await db.query('INSERT INTO items VALUES (1, false)');
  await post('/done');
  process.exit();
});`;
  const { status, stdout, stderr } = firedrill(
    project({ 'open.js': server }),
    'record',
    '--json',
    '--',
    'node',
    'open.js',
  );
  expect(status, stderr + stdout).toBe(0);
  expect(JSON.parse(stdout).covered.sort()).toEqual(['POST /done', 'POST /lists']);
});
