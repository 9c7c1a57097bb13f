// @module-tag rare

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { project, START, WRITES } from '../../support/init-project.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

it('registers, logs in and passes ids on, from nothing but the router and the answers', {
  tags: ['end-to-end'],
}, () => {
  const { init, read } = project(`const api = express.Router();
const lists = express.Router();
api.post('/signup', async ({ body: { user } }, res) => {
  const { id } = await one('INSERT INTO users (email, password) VALUES ($1, $2) RETURNING id', user.email, user.password);
  res.status(201).json({ id });
});
api.post('/login', async ({ body }, res) => {
  const user = await one('SELECT id FROM users WHERE email = $1 AND password = $2', body.email, body.password);
  user ? res.json({ data: { accessToken: 'token-of-' + user.id } }) : res.sendStatus(401);
});
api.use((req, res, next) => (/^Token token-of-/.test(req.headers.authorization) ? next() : res.sendStatus(401)));
lists.post('/', async ({ body: { title, kind } }, res) => {
  if (kind !== 'work') return res.status(400).json({ message: ['kind must be one of the following values: work, home'] });
  res.status(201).json(await one('INSERT INTO lists (title, kind) VALUES ($1, $2) RETURNING *', title, kind));
});
lists.post('/:listId/items', async ({ params, body }, res) =>
  res.status(201).json(await one('INSERT INTO items (list_id, effort) VALUES ($1, $2) RETURNING *', params.listId, body.effort)));
lists.delete('/:id', async ({ params }, res) => res.json(await one('DELETE FROM lists WHERE id = $1 RETURNING id', params.id)));
api.post('/reports', (req, res) => res.status(403).send('for admins\\n### only'));
api.post('/imports', () => setImmediate(() => { throw new Error('no parser'); }));
app.use('/api/' + 'v1', api.use('/lists', lists)).listen(4567);`);
  const made = init();
  expect(made).toMatchObject({ code: 0, firstRun: 'passed', next: 'npx firedrill explore' });
  expect(made.writes.toSorted()).toEqual([
    'DELETE /api/v1/lists/:id',
    'POST /api/v1/lists',
    'POST /api/v1/lists/:id/items',
    'POST /api/v1/signup',
  ]);
  expect(made.missing.join('\n')).toMatch(
    /POST \/api\/v1\/reports \(403\).*imports got no answer: .*server.js:\d+: Error: no parser/s,
  );
  const journey = read('firedrill.http');
  expect(journey).toContain('@base = http://localhost:4567');
  expect(journey).toContain(
    'POST {{base}}/api/v1/lists/{{list.response.body.$.id}}/items\nAuthorization: Token {{login.response.body.$.data.accessToken}}',
  );
  expect(journey).toContain(
    '### POST /api/v1/reports answered 403 for admins ### only\n# POST {{base}}/api/v1/reports',
  );
  expect(init('--header', 'X-Other: 1')).toMatchObject({ code: 0, written: [] });
});

it('takes bodies from the served document, and does not pass until a request writes', () => {
  const body = {
    type: 'object',
    required: ['title', 'kind'],
    properties: { title: { type: 'string', example: '{{my}} list' }, kind: { enum: ['home'] } },
  };
  const post = { requestBody: { content: { 'application/json': { schema: body } } } };
  const document = JSON.stringify({
    openapi: '3.0.0',
    servers: [{ url: 'https://example.com/proxy' }],
    paths: { '/lists': { post } },
  });
  const { init, read } = project(`app.get('/docs-json', (req, res) => res.json(${document}));
app.post('/v2/lists', async ({ headers, body }, res) => {
  if (headers['x-key'] !== 'k') return res.sendStatus(401);
  res.status(201).json(await one('INSERT INTO lists (title, kind) VALUES ($1, $2) RETURNING *', body.title, body.kind));
}).listen(3000);`);
  const first = init('--name', 'lists');
  expect(first).toMatchObject({ code: 2, firstRun: 'no write', next: 'npx firedrill record -- npm start' });
  expect(first.routes).toEqual([{ route: 'POST /v2/lists', status: 401, inJourney: false }]);
  expect(first.found.requests).toContain('the OpenAPI document at /docs-json');
  expect(init('--header', 'X-Key: k')).toMatchObject({ code: 0, writes: ['POST /v2/lists'] });
  expect(read('firedrill.http')).toContain('"title": "{ {my}} list",\n  "kind": "home"');
  expect(read('firedrill.config.ts')).toMatch(/name: 'lists'.*\}\);\n$/s);
});

it('follows up on each boot until the service answers', () => {
  const server = `process.loadEnvFile('.env');
if (!process.env.SIGNING_KEY) throw new Error('SIGNING_KEY is required');
require('pictures').cache(false);
for (const host of ['version.example.com', 'usage.example.com']) fetch('https://' + host).catch(() => {});
${WRITES}
new (require('pg').Client)({ host: 'my-postgres', user: 'postgres' }).on('error', () => {}).connect().then(() => app.listen(3000));`;
  const addon = {
    'node_modules/pictures/index.js': "module.exports = require('./pictures.node');",
    'node_modules/pictures/pictures.node': '',
  };
  const { init, read } = project(server, addon);
  const made = init();
  expect(made).toMatchObject({ code: 0, writes: ['POST /lists'] });
  expect(made.changes.join('\n')).toMatch(/empty \.env.*SIGNING_KEY.*pictures has a stand-in.*my-postgres:5432/s);
  expect(read('firedrill.config.ts')).toMatch(
    /\/\/ The service calls these hosts.*'usage.example.com': unreachable\(\)/s,
  );
});

it('reports all obstacles at once, and goes on from a config that was edited', () => {
  const server = `if (process.env.MODE !== 'api') { console.error('unknown mode'); process.exit(3); }\n${WRITES} app.listen(3000);`;
  const files = { 'migrate.js': "throw new Error('the migration is broken');" };
  const { cwd, init, read } = project(server, files);
  const first = init('--migrations', 'migrate.js');
  expect(first).toMatchObject({ code: 2, firstRun: 'failed', next: 'npx firedrill init' });
  expect(first.missing.join('\n')).toMatch(/the migration is broken.*exits with 3.*unknown mode.*does not set: MODE/s);
  const edited = read('firedrill.config.ts')
    .replace('const env = {', "$& MODE: 'api',")
    .replace(/postgres\(.*/, "postgres({ setup: file('./schema.sql') }),");
  writeFileSync(join(cwd, 'firedrill.config.ts'), edited);
  expect(init()).toMatchObject({ code: 0, written: ['firedrill.http'], writes: ['POST /lists'] });
  expect(read('firedrill.config.ts')).toBe(edited);
});

it('runs the seed script where a request needs its rows', () => {
  const seed = `${START} one("INSERT INTO lists (title, kind) VALUES ('a', 'b')").then(() => pool.end());`;
  const migrate = `${START} fetch('https://version.example.com').catch(() => {});
pool.query(require('node:fs').readFileSync('schema.sql', 'utf8')).then(() => pool.end());`;
  const server =
    "app.post('/items', async (req, res) => res.json(await one('INSERT INTO items (list_id, effort) VALUES (1, 1) RETURNING id'))).listen(3000);";
  const { init } = project(server, { 'rows.js': seed, 'migrate.js': migrate }, { seed: 'node rows.js' });
  const made = init();
  expect(made).toMatchObject({ code: 0, found: { postgres: 'yes, schema from migrate.js and rows.js' } });
  expect(made.changes[0]).toBe('migrate.js calls version.example.com, and does not find that host.');
});

it('takes the schema from the README, and the values from the columns, where the service explains nothing', () => {
  const readme = `Set these:
\`\`\`
STAGE=local
HOLD_DAYS=how many days
\`\`\`
\`\`\`sql
CREATE DATABASE shop;
\\c shop
CREATE TABLE orders (id serial, size_code size NOT NULL, due date NOT NULL, note varchar(5) NOT NULL, shop_id int NOT NULL REFERENCES shops);
CREATE TABLE shops (id serial PRIMARY KEY, kind text NOT NULL CHECK (kind IN ('kiosk', 'mall')));
CREATE TYPE size AS ENUM ('S', 'XL');
SELECT * FROM order;
\`\`\``;
  const server = `if (process.env.STAGE !== 'local' || !(process.env.HOLD_DAYS > 0)) process.exit(1);
for (const table of ['orders', 'shops'])
  app.post('/' + table, async ({ body }, res) => {
    const [names, values] = [Object.keys(body), Object.values(body)];
    if (names.length === 0) return res.json({ success: false });
    const text = 'INSERT INTO ' + table + ' (' + names + ') VALUES (' + names.map((_, at) => '$' + (at + 1)) + ') RETURNING id';
    res.json(await one(text, ...values).catch(() => ({ success: false })));
  });
app.listen(3000);`;
  const { cwd, init, read } = project(server, { 'README.md': readme });
  rmSync(join(cwd, 'schema.sql'));
  const made = init();
  expect(made).toMatchObject({ code: 0, found: { postgres: 'yes, schema from the definitions in README.md' } });
  expect(made.writes.toSorted()).toEqual(['POST /orders', 'POST /shops']);
  expect(read('firedrill.http')).toContain('"shop_id": {{shop.response.body.$.id}}');
});

it('logs in with a seeded account, finds the key, waits for a rate limit, and lets a needed API answer', () => {
  const seed = `${START} const password = 'open-sesame';
one("INSERT INTO users (email, password) VALUES ('boss@example.com', $1)", password).then(() => pool.end());`;
  const server = `require('node:util').isObject({});
require('node:fs').readFileSync('/run/secrets/pepper');
let blockedUntil = 0;
app.use((req, res, next) => (req.get('X-Api-Key') === process.env.API_KEY ? next() : res.sendStatus(403)));
app.post('/login', async ({ body }, res) => {
  if (Date.now() < blockedUntil) return res.set('Retry-After', '30').sendStatus(429);
  const user = await one('SELECT id FROM users WHERE email = $1 AND password = $2', body.email, body.password);
  if (!user) blockedUntil = Date.now() + 30_000;
  user ? res.json({ token: 'token-of-boss' }) : res.sendStatus(401);
});
app.use((req, res, next) => (req.headers.authorization === 'Bearer token-of-boss' ? next() : res.sendStatus(401)));
app.use('/lists', (req, res, next) => fetch('https://mail.example.com/send').then((answer) => answer.json()).then(() => next(), next));
${WRITES} app.listen(3000);`;
  const { init } = project(server, { 'seed.js': seed, '.env.example': 'API_KEY=k-123' });
  const made = init();
  expect(made).toMatchObject({ code: 0, writes: ['POST /lists'] });
  expect(made.changes.join('\n')).toMatch(
    /older-node.*secrets.pepper.*first rows from seed.js.*answers for mail.example.com/s,
  );
});

it('asks the router of Hono, and leaves no file of an attempt that did not help', () => {
  const server = `import { createServer } from 'node:http';
import { Hono } from 'hono';
import pg from 'pg';
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});
const lists = new Hono().post('/', async (c) => {
  const { title } = await c.req.json();
  return c.json((await pool.query("INSERT INTO lists (title, kind) VALUES ($1, 'a') RETURNING id", [title])).rows[0]);
});
lists.delete('/:id{[0-9]+}', async (c) => c.json((await pool.query('DELETE FROM lists WHERE id = $1', [c.req.param('id')])).rowCount));
const app = new Hono().basePath('/v1').route('/lists', lists);
app.post('/pay', async (c) => c.json((await (await fetch('https://pay.example.com')).json()).payment.id));
createServer(async (request, response) => {
  const { method, headers, url } = request;
  const answer = await app.fetch(new Request('http://localhost' + url, { method, headers, duplex: 'half', body: method === 'GET' ? null : request }));
  response.writeHead(answer.status).end(await answer.text());
}).listen(3000);`;
  const { cwd, init } = project('', { 'hono.mjs': server }, { start: 'node hono.mjs' });
  expect(init()).toMatchObject({ code: 0, writes: expect.arrayContaining(['POST /v1/lists', 'DELETE /v1/lists/:id']) });
  expect(existsSync(join(cwd, 'firedrill.outside.mjs'))).toBe(false);
});

it('makes up the roles that a registration needs', () => {
  const schema = `CREATE TABLE roles (id serial PRIMARY KEY, name text NOT NULL, created timestamptz NOT NULL);
CREATE TABLE users (id serial, email text NOT NULL, role_id int NOT NULL REFERENCES roles);`;
  const server = `app.post('/registerUser', async ({ body }, res) => {
  const role = await one("SELECT id FROM roles WHERE name = 'USER'");
  if (!role) return res.status(404).send('Role not found');
  res.json(await one('INSERT INTO users (email, role_id) VALUES ($1, $2) RETURNING id', body.email, role.id));
}).listen(3000);`;
  expect(project(server, { 'schema.sql': schema }).init()).toMatchObject({
    code: 0,
    found: { postgres: 'yes, schema from schema.sql and made-up roles' },
  });
});
