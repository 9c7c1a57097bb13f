/** Small programs that `init` writes beside the config where a project needs them. */
import { posix } from 'node:path';
import { isFile, type Package } from '../../system/project/package.ts';
import type { Launch } from '../../system/project/scripts.ts';
import type { Statement } from './tables.ts';

export const OLDER_NODE = 'firedrill.older-node.cjs';
export const EMPTY_ANSWERS = 'firedrill.outside.mjs';

export const REMOVED_FROM_NODE =
  /(\.is(Boolean|Buffer|Date|Error|Function|Null|NullOrUndefined|Number|Object|Primitive|RegExp|String|Symbol|Undefined)|\butil\w*\.log)\)? is not a function/;

export const OLDER_NODE_TEXT = `// The simulation is Node 26. This file brings back the functions of node:util that Node 23 has removed.
const util = require('node:util');

for (const type of ['Boolean', 'Function', 'Number', 'String', 'Symbol', 'Undefined'])
  util[\`is\${type}\`] = (value) => typeof value === type.toLowerCase();
Object.assign(util, {
  isBuffer: Buffer.isBuffer,
  isDate: util.types.isDate,
  isRegExp: util.types.isRegExp,
  isError: (value) => value instanceof Error,
  isNull: (value) => value === null,
  isNullOrUndefined: (value) => value === null || value === undefined,
  isObject: (value) => value !== null && typeof value === 'object',
  isPrimitive: (value) => Object(value) !== value,
  log: console.log,
});
`;

export const EMPTY_ANSWERS_TEXT = `// Stands in for outside APIs, and answers every request with an empty success. Edit it to answer as the real API does.
export default function answer({ headers }) {
  // APIs that answer in XML, as those of AWS do, take forms.
  const isForm = /urlencoded/.test(headers.get('content-type')) && !/json/.test(headers.get('accept'));
  return isForm ? new Response('') : Response.json({});
}
`;

/** A program with the text of the file that it needs, which is named from the folder of the package. */
export interface Generated {
  readonly title: string;
  readonly file: string;
  readonly text: string;
}

const HOOKS: Readonly<Record<string, string>> = {
  typeorm: `const typeorm = require('typeorm');
const [{ prototype }, method] = typeorm.DataSource ? [typeorm.DataSource, 'initialize'] : [typeorm.Connection, 'connect'];
const connect = prototype[method];
prototype[method] = async function () {
  Object.assign(this.options, { migrationsRun: false, synchronize: true });
  await connect.call(this).catch(fail);
  process.exit(0);
};
`,
  sequelize: `require('sequelize').afterInit((sequelize) => {
  // The models are defined just after the connection.
  setTimeout(() => sequelize.sync().then(() => process.exit(0), fail), 100);
});
`,
};

/** The service itself, started with a hook that lets its ORM create the tables and then ends it. */
export function tablesFromModels(own: Package, service: Launch): (Launch & { generated: Generated })[] {
  const orm = own.uses(...Object.keys(HOOKS));
  if (orm === undefined) return [];
  const file = 'firedrill.tables.cjs';
  const text = `// The config starts the service once with this file, which lets ${orm} create the tables of the models.
function fail(error) {
  console.error(error);
  process.exit(1);
}

${HOOKS[orm]}`;
  const generated = { title: `the models of ${orm}`, file, text };
  return [{ entry: service.entry, args: service.args, env: { NODE_OPTIONS: `--require ./${file}` }, generated }];
}

function preloading(migration: Launch, file: string, text: string): Launch & { generated: Generated } {
  const env = { ...migration.env, NODE_OPTIONS: `--require ./${file} ${migration.env['NODE_OPTIONS'] ?? ''}`.trim() };
  return { ...migration, env, generated: { title: [migration.entry, ...migration.args].join(' '), file, text } };
}

/** Whoever runs such a migration by hand ends it with Ctrl-C. */
export function endedInTime(migration: Launch): Launch & { generated: Generated } {
  const text = `// The migration leaves its connection open. This ends it after 20 simulated seconds.
setTimeout(() => process.exit(), 20_000).unref();
`;
  return preloading(migration, 'firedrill.end-migration.cjs', text);
}

/** A migration has no outside hosts, and a connection to an unknown one would end it. */
export function offline(migration: Launch, host: string): Launch & { generated: Generated } {
  const text = `// The migration calls an outside host. This makes the lookup of its name fail, as on a machine that is offline.
const dns = require('node:dns');

const { lookup } = dns;
dns.lookup = (host, ...rest) =>
  host === ${JSON.stringify(host)}
    ? process.nextTick(rest.at(-1), Object.assign(new Error('getaddrinfo ENOTFOUND ' + host), { code: 'ENOTFOUND' }))
    : lookup(host, ...rest);
`;
  return preloading(migration, 'firedrill.offline.cjs', text);
}

/** It is a program, because SQL files are loaded before the migration. */
export function rolesFrom(own: Package, insert: Statement): Launch & { generated: Generated } {
  const file = 'firedrill.roles.cjs';
  const [driver, database] = [own.uses('mysql2') ?? 'mysql', JSON.stringify(insert.database)];
  const pool = insert.isMysql
    ? `require('${driver}').createPool({ user: 'root', database: ${database} })`
    : `new (require('pg').Pool)({ host: 'localhost', user: 'postgres', database: ${database} })`;
  const done = insert.isMysql ? ', (error) => pool.end(() => error && process.exit(1)))' : ').then(() => pool.end())';
  const text = `// The table of roles is empty, and requests fail without one. These names are guesses, which you can correct.
const pool = ${pool};
pool.query(${JSON.stringify(insert.text)}${done};
`;
  return { entry: own.path(file), args: [], env: {}, generated: { title: 'made-up roles', file, text } };
}

/** For a project that uses `drizzle-kit push`, and so has no SQL files. */
export function tablesFromDrizzle(own: Package): (Launch & { generated: Generated })[] {
  const schemas = [...own.sources()].filter(([, text]) => /\bpg(Table|Enum|Schema|TableCreator)\(/.test(text));
  if (own.uses('drizzle-kit') === undefined || schemas.length === 0) return [];
  const file = 'firedrill.tables.cjs';
  const paths = schemas.map(([path]) => JSON.stringify(`./${posix.relative(own.folder, path)}`));
  const casing = [...own.sources().values()].join().match(/\bcasing: ['"](snake_case|camelCase)['"]/)?.[1];
  const kit = own.installed('drizzle-kit');
  // Older versions have the same functions under another name.
  const api = kit !== undefined && isFile(`${kit}/payload.js`) && !isFile(`${kit}/api.js`) ? 'payload' : 'api';
  const run = own.uses('pg')
    ? "const client = new (require('pg').Client)(url);\n  await client.connect();\n  for (const each of statements) await client.query(each);"
    : "const client = require('postgres')(url);\n  for (const each of statements) await client.unsafe(each);";
  const text = `// Creates the tables of the Drizzle schema, as drizzle-kit push does. It runs only in the simulation.
const { generateDrizzleJson, generateMigration } = require('drizzle-kit/${api}');

async function push(url) {
  const schema = {};
  for (const file of [${paths.join(', ')}]) Object.assign(schema, await import(file));
  const wanted = generateDrizzleJson(schema${casing === undefined ? '' : `, undefined, undefined, '${casing}'`});
  const statements = await generateMigration(generateDrizzleJson({}), wanted);
  ${run}
  await client.end();
}

push('postgres://postgres@localhost/postgres');
`;
  return [{ entry: own.path(file), args: [], env: {}, generated: { title: 'the Drizzle schema', file, text } }];
}
