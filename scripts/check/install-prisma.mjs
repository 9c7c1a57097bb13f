// Installs releases of Prisma for test/programs/node/prisma.test.ts, and generates the client of test/fixtures/prisma for each.
//   node scripts/check/install-prisma.mjs FOLDER [VERSION...]
// The tests then find them through FIREDRILL_PRISMA=FOLDER. They are too large to be dependencies of firedrill.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

const [folder, ...versions] = process.argv.slice(2);
if (folder === undefined) throw new Error('name the folder to install into');

for (const version of versions.length > 0 ? versions : ['5.22.0', '6.19.0']) {
  const cwd = resolve(folder, version);
  mkdirSync(cwd, { recursive: true });
  cpSync(join(import.meta.dirname, '../../test/fixtures/prisma/prisma'), join(cwd, 'prisma'), { recursive: true });
  if (!existsSync(join(cwd, 'node_modules/prisma'))) {
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
    const packages = [`prisma@${version}`, `@prisma/client@${version}`];
    execFileSync('npm', ['install', '--silent', '--ignore-scripts', '--no-audit', '--no-fund', ...packages], { cwd });
  }
  // The tests need no native engine. Prisma downloads none if these variables name a file.
  const none = join(cwd, 'no-engine');
  writeFileSync(none, '');
  const env = {
    ...process.env,
    PRISMA_QUERY_ENGINE_LIBRARY: none,
    PRISMA_SCHEMA_ENGINE_BINARY: none,
    CHECKPOINT_DISABLE: '1',
  };
  execFileSync(process.execPath, ['node_modules/prisma/build/index.js', 'generate', '--no-engine'], { cwd, env });
  // A usual generation leaves this true, and the client then loads the native engine.
  const client = join(cwd, 'node_modules/.prisma/client/index.js');
  writeFileSync(client, readFileSync(client, 'utf8').replace('"copyEngine": false', '"copyEngine": true'));
  console.log(`Prisma ${version} is in ${cwd}`);
}
