import { expect, it } from 'vitest';
import { Package } from '../../../src/system/project/package.ts';
import { composeOf, declaredVariables, serviceVariables } from '../../../src/web/init/environment.ts';
import { migrationScripts } from '../../../src/web/init/migration-scripts.ts';
import { sqliteFileOf } from '../../../src/web/init/sqlite.ts';
import { migrationsOf, nameOfMigration, storesOf } from '../../../src/web/init/stores.ts';
import { valuesByComplaint } from '../../../src/web/init/values.ts';
import { plant, printedBy, type Tree } from '../../programs/node/loading/trees.ts';

function found(manifest: object, tree: Tree) {
  const own = new Package(plant({ 'package.json': JSON.stringify(manifest), ...tree }));
  const compose = composeOf(own, own.folder);
  const { postgres } = storesOf(own, compose, declaredVariables(own, compose));
  return { postgres, file: sqliteFileOf(own, {}), migrations: migrationsOf(own, compose).map(nameOfMigration) };
}

it('takes SQLite where the service starts on its file, and only a client speaks of PostgreSQL', () => {
  const both = { dependencies: { pg: '8', sqlite3: '5' } };
  const knexfile = { 'knexfile.js': "const files = ['data/dev.sqlite3', 'data/test.sqlite3', 'data/prod.sqlite3']" };
  expect(found(both, knexfile)).toMatchObject({ postgres: false, file: 'data/dev.sqlite3' });
  expect(found(both, { ...knexfile, '.env.example': 'DB_CLIENT=pg' }).postgres).toBe(true);
  expect(found({ dependencies: { pg: '8' }, devDependencies: { sqlite3: '5' } }, knexfile).postgres).toBe(true);
});

it("takes Prisma's models only where the project has no SQL of its own", () => {
  const manifest = { dependencies: { '@prisma/client': '6' } };
  const schema = { 'prisma/schema.prisma': 'datasource db {\n provider = "postgresql"\n}\nmodel A {\n id Int @id\n}' };
  expect(found(manifest, schema).migrations).toEqual([expect.stringMatching(/^the models in .*schema\.prisma$/)]);
  for (const file of ['prisma/schema.sql', 'prisma/migrations/1_a/migration.sql'])
    expect(found(manifest, { ...schema, [file]: '' }).migrations.join()).not.toContain('models');
});

it('runs migrations that are programs of their own in the order of their numbers, and stops at a failure', async () => {
  const script = (name: string, code: number) => `console.log('${name}'); 'CREATE TABLE t (a)'; process.exit(${code})`;
  const tree = { 'package.json': '{}', 'migrations/10.js': script('ten', 0), 'migrations/9.js': script('nine', 0) };
  const runner = (files: Tree) => {
    const [{ generated }] = migrationScripts(new Package(plant(files)));
    return { [generated!.file]: generated!.text, ...files };
  };
  expect(await printedBy(runner(tree))).toEqual(['nine', 'ten']);
  await expect(printedBy(runner({ ...tree, 'migrations/9.js': script('nine', 3) }))).rejects.toThrow('exits with 1');
  const forTool = { 'package.json': '{}', 'migrations/1.js': "exports.up = (db) => db.raw('CREATE TABLE t (a)')" };
  expect(migrationScripts(new Package(plant(forTool)))).toEqual([]);
});

it.each([
  ['start must be in YYYY-MM-DD HH:mm:ss format!', '2030-01-01 10:00:00'],
  ['use dd/mm/yyyy', '01/01/2030'],
  ['time must look like HH:MM', '10:00'],
])('writes a date as the error spells it out: %s', (complaint, value) => {
  expect(valuesByComplaint(complaint, 'x', 1)[0]).toBe(value);
});

it('fills a gap inside the value of a variable, and leaves an address alone', () => {
  const declared = { API_VERSION: 'v<X>', SIGNATURE: 'Shop<shop@example.com>' };
  expect(serviceVariables(declared, [], { port: 80 })).toEqual({ ...declared, API_VERSION: 'v1', PORT: '80' });
});
