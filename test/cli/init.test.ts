// @module-tag rare

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { example } from '../../src/commands/init/ci-files.ts';
import { Package } from '../../src/system/project/package.ts';
import { serviceOf } from '../../src/system/project/scripts.ts';
import { composeOf, declaredVariables, serviceVariables } from '../../src/web/init/environment.ts';
import { bodiesOf } from '../../src/web/init/openapi.ts';
import { migrationsOf, storesOf } from '../../src/web/init/stores.ts';
import { firedrillIn } from '../support/firedrill.ts';
import { userProject } from '../support/user-project.ts';

const SERVER = `require('node:http').createServer((request, response) => {
  response.statusCode = request.url === '/notes' ? 200 : 404;
  const isWrite = request.method === 'POST' && response.statusCode === 200;
  if (isWrite) require('node:fs').appendFile('notes', 'a', () => response.end());
  else response.end();
}).listen(process.env.PORT || 8080);`;
const manifest = (fields: object) => JSON.stringify(fields);
const init = (cwd: string, ...flags: string[]) => {
  const { code, out, err } = firedrillIn(cwd, 'init', '--json', ...flags);
  return { code, err, ...JSON.parse(out || '{}'), read: (path: string) => readFileSync(join(cwd, path), 'utf8') };
};

describe('init', () => {
  it('sets up a CommonJS project whose test passes, and overwrites nothing', () => {
    const cwd = userProject({
      'package.json': manifest({ name: '@us/Notes', type: 'commonjs', scripts: { start: 'node server.js' } }),
      'server.js': SERVER,
      '.env.example': `PORT=4000\nGREETING="it's \\ \${x"`,
      '.env': 'SECRET=real',
    });
    const first = init(cwd);
    expect(first).toMatchObject({ code: 0, firstRun: 'passed', missing: [], kept: [] });
    expect(first.read('firedrill.config.ts')).not.toContain("real'");
    expect(first.read('firedrill.client.mjs').match(/ {2}await call\(.*/g)).toEqual(["  await call('GET', '/notes');"]);
    expect(first.read('firedrill.http').match(/^[A-Z]+ .*/gm)).toEqual(['POST {{base}}/notes', 'GET {{base}}/notes']);
    for (const name of ['nightly', 'gate'])
      expect(first.read(`.github/workflows/firedrill-${name}.yml`)).toBe(example(`github-${name}.yml`));
    const env = { FIREDRILL_SEEDS: '3' };
    expect(spawnSync(process.execPath, ['--test'], { cwd, env, encoding: 'utf8' }).stdout).toMatch(/pass 1\n/);
    writeFileSync(join(cwd, 'firedrill.client.mjs'), '// mine');
    const second = init(cwd);
    expect([second.written, second.read('firedrill.client.mjs')]).toEqual([[], '// mine']);
  });

  it('lists all that is missing, and writes CI for a package of a pnpm workspace', () => {
    const dependencies = { pg: '8', ioredis: '5', mongoose: '8' };
    const root = userProject({
      'pnpm-workspace.yaml': 'packages: [apps/*]',
      'apps/api/package.json': manifest({ dependencies, devDependencies: { jest: '30' }, main: 'server.js' }),
      'apps/api/server.js': SERVER,
      'apps/api/compose.yaml': 'services: [',
      'apps/web/package.json': manifest({ scripts: { start: 'node web.js' } }),
      'apps/web/web.js': '',
    });
    mkdirSync(join(root, '.git'));
    expect(init(root)).toMatchObject({ code: 64, err: expect.stringContaining('--package') });
    const made = init(join(root, 'apps/api'));
    expect(made).toMatchObject({ code: 2, firstRun: 'not run' });
    expect(made.missing.join('\n')).toMatch(/pg, ioredis, mongoose. Run pnpm.*compose.yaml.*MongoDB.*No migrations/s);
    expect(made.read('firedrill.test.js')).toContain('pnpm exec firedrill explore');
    const workflow = parse(made.read('../../.github/workflows/firedrill-gate.yml'));
    expect(workflow.defaults.run['working-directory']).toBe('apps/api');
    expect(JSON.stringify(workflow)).toMatch(/pnpm install.*postgresql redis-server.*"apps\/api\/reports\/gate\/"/);
  });

  it('runs a hoisted migration tool in its package, and asks for the build that the tool needs', () => {
    const scripts = { start: 'node server.js', migrate: 'typeorm migration:run -d dist/source.js' };
    const cwd = userProject({
      'package.json': manifest({ workspaces: ['api'] }),
      'api/package.json': manifest({ scripts, devDependencies: { typeorm: '1', pg: '8' } }),
      'api/server.js': SERVER,
      'node_modules/typeorm/package.json': manifest({ bin: { typeorm: 'cli.js' } }),
    });
    const made = init(cwd);
    expect(made.missing[0]).toBe('The migration needs dist/source.js. Run npm run build.');
    expect(made.read('firedrill.config.ts')).toContain("typeorm/cli.js'), root: file('./api/')");
  });

  it('reaches a service that listens only on localhost', () => {
    const cwd = userProject({ 'package.json': '{}', 'server.js': SERVER.replace('8080)', "8080, 'localhost')") });
    expect(init(cwd)).toMatchObject({ code: 0, firstRun: 'passed' });
  });

  it('does not say passed for a service that writes nothing', () => {
    const cwd = userProject({ 'package.json': '{}', 'server.js': SERVER.replace('if (isWrite)', 'if (false)') });
    expect(init(cwd)).toMatchObject({ code: 2, firstRun: 'no write', next: 'npx firedrill record -- npm start' });
  });

  it('writes nothing where it cannot tell what the service is', () => {
    const cwd = userProject({ 'lib/shop.js': '' });
    expect(init(cwd)).toMatchObject({ code: 64, err: expect.stringContaining('--entry') });
    expect(() => readFileSync(join(cwd, 'firedrill.config.ts'))).toThrow();
  });
});

it.each([
  ['cross-env NODE_ENV=production node -r dotenv/config dist/main.js', 'src/main.ts'],
  ['npm run migrate && npm run serve', 'bin/www'],
  ['tsx watch --env-file .env src/main.ts | pino-pretty', 'src/main.ts'],
  ['nodemon --watch src --exec "ts-node src/main.ts"', 'src/main.ts'],
  ['nest start', 'src/main.ts'],
  ['sh start.sh', 'bin/www'],
])('the script %j starts %s', (start, entry) => {
  const scripts = { start, serve: start.startsWith('npm') ? 'node ./bin/www' : '', migrate: 'node migrate.js' };
  const files = {
    'src/main.ts': 'app.listen(1)',
    'bin/www': '',
    'migrate.js': '',
    'start.sh': '#!/bin/sh\nnode migrate.js\nexec node \\\n  bin/www\n# node migrate.js\n',
  };
  const own = new Package(userProject({ 'package.json': manifest({ scripts }), ...files }));
  expect(serviceOf(own)?.entry).toBe(own.path(entry));
});

it('finds the service in a Dockerfile', () => {
  const own = new Package(userProject({ Dockerfile: 'FROM node\nCMD ["node", "run.js"]', 'run.js': '' }));
  expect(serviceOf(own)?.entry).toBe(own.path('run.js'));
});

it('finds migrations', () => {
  const of = (fields: object, files: Record<string, string>) => {
    const own = new Package(userProject({ 'package.json': manifest(fields), ...files }));
    return JSON.stringify(migrationsOf(own, { images: [], env: {}, initSql: undefined })[0]).replace(
      `${own.folder}/`,
      '',
    );
  };
  expect(of({ dependencies: { prisma: '7' } }, { 'prisma/migrations/1_a/migration.sql': '' })).toBe(
    '{"sql":"prisma/migrations/"}',
  );
  expect(of({}, { 'db/schema.sql': '' })).toBe('{"sql":"db/schema.sql"}');
  const knex = { 'node_modules/knex/package.json': manifest({ bin: { knex: 'bin/cli.js' } }), 'migrations/1.js': '' };
  expect(of({ dependencies: { knex: '3' } }, knex)).toContain(
    '"node_modules/knex/bin/cli.js","args":["migrate:latest"]',
  );
  expect(of({ dependencies: { knex: '3' }, scripts: { migration: 'knex --cwd db' } }, knex)).toContain(
    '"args":["--cwd","db","migrate:latest"]',
  );
  const typeorm = { 'node_modules/typeorm/cli.js': '', 'source.js': '' };
  const scripts = {
    typeorm: 'env-cmd -- ts-node -r tsconfig-paths/register ./node_modules/typeorm/cli.js',
    'migration:run': 'npm run typeorm -- --dataSource=source.js migration:run',
  };
  expect(of({ scripts }, typeorm)).toContain(
    'typeorm/cli.js","args":["--dataSource=source.js","migration:run"],"env":{}',
  );
  const hoisted = { ...typeorm, 'node_modules/typeorm/package.json': '{}', 'api/package.json': manifest({ scripts }) };
  const api = new Package(join(userProject(hoisted), 'api'));
  expect(migrationsOf(api, { images: [], env: {}, initSql: undefined })).toMatchObject([
    { entry: api.path('../node_modules/typeorm/cli.js'), args: ['--dataSource=source.js', 'migration:run'] },
  ]);
  const unscripted = {
    'node_modules/typeorm/package.json': manifest({ bin: { typeorm: 'cli.js' } }),
    'src/migrations/1.ts': '',
    'src/db.ts': 'export default new DataSource({});',
  };
  expect(of({ dependencies: { typeorm: '0' } }, unscripted)).toContain('"args":["migration:run","-d","src/db.ts"]');
  const dbMigrate = {
    'node_modules/db-migrate/package.json': manifest({ bin: { 'db-migrate': 'bin/db-migrate' } }),
    'migrations/1-a.js': '',
    'migrations/sqls/1-a-up.sql': '',
  };
  expect(of({ dependencies: { 'db-migrate': '0' } }, dbMigrate)).toContain('bin/db-migrate","args":["up"]');
});

it('turns addresses to the simulated hosts', () => {
  const declared = {
    DATABASE_URL: 'postgresql://me:pw@localhost:6543/shop?schema=a',
    REDIS_HOST: '127.0.0.1',
    HOST: 'localhost',
  };
  expect(serviceVariables(declared, ['JWT_SECRET', 'OTHER'], { postgres: true, redis: true, port: 80 })).toEqual({
    DATABASE_URL: 'postgresql://me:pw@db:5432/shop?schema=a',
    REDIS_HOST: 'cache',
    HOST: '0.0.0.0',
    PORT: '80',
    JWT_SECRET: expect.stringContaining('placeholder'),
  });
});

it('takes the built file where the source needs Babel', () => {
  const fields = { scripts: { start: 'node dist/index.js', build: 'babel src -d dist' } };
  const own = new Package(userProject({ 'package.json': manifest(fields), 'src/index.js': '' }));
  expect(serviceOf(own)?.entry).toBe(own.path('dist/index.js'));
});

it('chooses PostgreSQL where the example file or a compose file shows it, and merges keys as Compose does', () => {
  const read = (files: Record<string, string>) => {
    const own = new Package(userProject(files));
    const compose = composeOf(own, own.folder);
    const declared = declaredVariables(own, compose);
    return { declared, ...storesOf(own, compose, declared) };
  };
  expect(read({ '.env.example': 'DB_CLIENT=pg' }).postgres).toBe(true);
  const compose = `x-env: &env { SHOP: corner, DB_CLIENT: mysql }
services: { app: { build: ., environment: { <<: *env, DB_CLIENT: pg } }, db: { image: postgres } }`;
  const files = {
    '.env.example': 'DB_CLIENT=better-sqlite3',
    'compose.yaml': 'services: {}',
    'docker-compose.postgres.yml': compose,
  };
  expect(read(files)).toEqual({ declared: { SHOP: 'corner', DB_CLIENT: 'pg' }, postgres: true, redis: false });
});

it('makes small bodies from schemas that refer to each other', () => {
  const names = [...'abcdefgh'];
  const properties = {
    name: { type: 'string' },
    ...Object.fromEntries(names.map((name) => [name, { $ref: `#/schemas/${name}` }])),
  };
  const schemas = Object.fromEntries(names.map((name) => [name, { type: 'object', properties }]));
  expect(bodiesOf({ $ref: '#/schemas/a' }, { schemas }).bodies).toEqual([{ name: 'string' }]);
});
