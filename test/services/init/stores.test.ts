import { expect, it } from 'vitest';
import { composeOf, declaredVariables } from '../../../src/services/init/environment.ts';
import { Package } from '../../../src/services/init/project.ts';
import { sqliteFileOf } from '../../../src/services/init/sqlite.ts';
import { migrationsOf, nameOfMigration, storesOf } from '../../../src/services/init/stores.ts';
import { plant, type Tree } from '../../node/loading/trees.ts';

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
