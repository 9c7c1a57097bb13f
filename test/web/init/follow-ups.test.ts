// @module-tag rare

import { expect, it } from 'vitest';
import { POSTGRES } from '../../../src/programs/servers/postgres/install.ts';
import { project, START, WRITES } from '../../support/init-project.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(POSTGRES);

it('prepares the database for a migration, and ends one that leaves its connection open', () => {
  const migrate = `const client = new (require('pg').Client)(process.env.DATABASE_URL);
client.connect().then(() => client.query('CREATE TABLE shop.notes (id uuid DEFAULT uuid_generate_v4())'));`;
  const server = `app.post('/notes', async (req, res) => res.json(await one('INSERT INTO shop.notes DEFAULT VALUES RETURNING id'))).listen(3000);`;
  const { init, read } = project(server, { 'migrate.js': migrate });
  const made = init();
  expect(made).toMatchObject({ code: 0, writes: ['POST /notes'], found: { postgres: 'yes, schema from migrate.js' } });
  expect(made.changes.join('\n')).toMatch(/CREATE SCHEMA.*uuid-ossp.*leaves its connection open/s);
  expect(read('firedrill.config.ts')).toContain(`setup: ['CREATE SCHEMA IF NOT EXISTS "shop"', 'CREATE EXTENSION`);
});

it('finds the file that listens, and leaves the tables to a service that creates them', () => {
  const main = `${START} ${WRITES}
const migrate = () => pool.query(require('node:fs').readFileSync('schema.sql', 'utf8') + 'CREATE TABLE migrated ()');
pool.query('TABLE migrated').catch(migrate).then(() => app.listen(3000));`;
  const { init } = project('', { 'main.js': main, 'ecosystem.config.js': '' }, { start: 'node ecosystem.config.js' });
  const made = init();
  expect(made).toMatchObject({ code: 0, found: { service: 'main.js, port 3000' }, writes: ['POST /lists'] });
  expect(made.changes.join('\n')).toMatch(/starts from main.js.*creates its tables itself/s);
});

it('makes up values that validators accept, keys, and a stand-in for a client that wants credentials', () => {
  const server = `const { STAGE, WORKERS, SIGNING_PRIVATE_KEY } = process.env;
if (!require('node:fs').existsSync('.env')) throw new Error('Could not find .env file');
if (process.env.DB_SSL) throw new Error('no certificate');
require('./types.ts');
if (STAGE !== 'blue') throw new Error('"STAGE" must be one of [blue, green]');
if (!(WORKERS > 0)) throw new Error('WORKERS must be a number');
process.env.bucketName.trim();
require('node:crypto').createPrivateKey(SIGNING_PRIVATE_KEY);
require('minio/client').connect();
${WRITES} app.listen(3000);`;
  const dependencies = { express: '5', pg: '8', minio: '8' };
  const { init } = project(server, {
    'package.json': JSON.stringify({ scripts: { start: 'node server.js' }, dependencies }),
    'types.ts': "import {} from './only-types';\nexport const none = 0;",
    'tsconfig.json': '{ "compilerOptions": { "module": "commonjs" }, "include": [] }',
    'node_modules/minio/package.json': '{}',
    'node_modules/minio/client.js': "exports.connect = () => { throw new Error('Invalid endPoint'); };",
  });
  const made = init();
  expect(made).toMatchObject({ code: 0, missing: [], writes: ['POST /lists'] });
  expect(made.changes.join('\n')).toMatch(/needs them: STAGE, WORKERS, .*bucketName.*real keys.*minio has a stand-in/s);
});

it('sends an origin and a CSRF token, and takes no answer without a commit for a write', () => {
  const server = `const cors = ['https://shop.example.com'];
app.use((req, res, next) => next(cors.includes(req.headers.origin) ? undefined : new Error('Not allowed by CORS')));
app.get('/csrf', (req, res) => res.json({ csrfToken: 'token-of-page' }));
app.use((req, res, next) => (req.get('x-csrf-token') === 'token-of-page' ? next() : res.sendStatus(403)));
app.use((req, res, next) => next(void structuredClone(req.body)));
app.post('/echo', (req, res) => res.json({}));
${WRITES} app.listen(3000);`;
  const { init, read } = project(server, { 'migrations/1.sql': 'CREATE TABLE lists (id serial);' });
  const made = init();
  expect(made).toMatchObject({ code: 0, writes: ['POST /lists'], found: { postgres: 'yes, schema from schema.sql' } });
  expect(read('firedrill.http')).toContain('Origin: https://shop.example.com\nX-CSRF-Token: {{get-csrf');
});

it('replaces an addon whose error is caught, copies an example, and finds fields in copies and wrappers of a body', () => {
  const server = `const save = async (res, title) => title ? res.json(await one("INSERT INTO lists (title, kind) VALUES ($1, 'b') RETURNING id", title)) : res.sendStatus(400);
app.post('/copies', (req, res) => save(res, JSON.parse(JSON.stringify(req.body.copy ?? {})).caption));
app.post('/merges', (req, res) => save(res, Object.assign({}, req.body).caption));
app.post('/spreads', ({ body: { ...rest } }, res) => setTimeout(({ caption }) => save(res, caption), 1, { by: 1, ...rest }));
app.post('/wrappers', (req, res) => save(res, req.body.envelope?.caption));
require('./boot.ts');
try { require('images'); app.listen(3000); } catch { console.log('a plugin is broken'); setInterval(() => {}, 9000); }`;
  const addon = { 'node_modules/images/index.js': "require('./images.node');", 'node_modules/images/images.node': '' };
  expect(
    project(server, { ...addon, 'boot.ts': "require('./settings');", 'settings.ts.example': '' }).init().writes,
  ).toEqual(['POST /copies', 'POST /merges', 'POST /spreads', 'POST /wrappers']);
});
