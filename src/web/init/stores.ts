/** Which servers a project needs, and how its schema is made. */
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { readText } from '../../plan/input/text.ts';
import type { Package } from '../../system/project/package.ts';
import { ANY_PROGRAM, binOf, type Launch, launchesOf } from '../../system/project/scripts.ts';
import { type Generated, tablesFromDrizzle, tablesFromModels } from './companions.ts';
import { type Compose, POSTGRES_IMAGE } from './environment.ts';
import { CREATES_TABLE, looseSchema } from './loose-sql.ts';
import { migrationScripts } from './migration-scripts.ts';
import { tablesFromPrisma } from './prisma.ts';
import { startsOnSqlite } from './sqlite.ts';

/** SQL in a file or folder, or a program. */
export type Migrations = ({ readonly sql: string } | Launch) & { readonly generated?: Generated };

export const nameOfMigration = (each: Migrations): string =>
  each.generated?.title ?? ('sql' in each ? each.sql : [each.entry, ...each.args].join(' '));

const POSTGRES = [
  'pg',
  'postgres',
  'pg-promise',
  'slonik',
  'pg-boss',
  'graphile-worker',
  '@fastify/postgres',
  '@prisma/adapter-pg',
  '@mikro-orm/postgresql',
];
const REDIS = [
  'ioredis',
  'redis',
  '@redis/client',
  'bullmq',
  'bull',
  'iovalkey',
  '@fastify/redis',
  '@keyv/redis',
  'bee-queue',
];
const NOT_SIMULATED: Readonly<Record<string, readonly string[]>> = {
  'SQL Server': ['mssql', 'tedious'],
  "Neon's proxy": ['@neondatabase/serverless', '@vercel/postgres'],
  "Upstash's HTTP API": ['@upstash/redis'],
  Kafka: ['kafkajs'],
  RabbitMQ: ['amqplib'],
  Elasticsearch: ['@elastic/elasticsearch'],
};

export function storesOf(own: Package, compose: Compose, declared: Readonly<Record<string, string>>) {
  const has = (packages: string[], image: RegExp, url: RegExp): boolean =>
    own.uses(...packages) !== undefined ||
    compose.images.some((each) => image.test(each)) ||
    Object.values(declared).some((each) => url.test(each));
  const isPrisma = own.find('**/*.prisma').some((file) => /provider\s*=\s*"postgres/.test(readText(file, 'schema')));
  // A client alone does not ask for PostgreSQL if the service starts on a file of SQLite.
  const clients = startsOnSqlite(own, declared) ? [] : POSTGRES;
  return {
    postgres: isPrisma || has(clients, POSTGRES_IMAGE, /^(postgres(ql)?(:|$)|pg$|5432$)/),
    redis: has(REDIS, /redis|valkey/, /^rediss?:/),
  };
}

/** A sentence for each client of a server that firedrill does not have. */
export function unsupportedStores({ manifest }: Package): string[] {
  return Object.entries(NOT_SIMULATED).flatMap(([server, clients]) => {
    const client = clients.find((name) => name in (manifest.dependencies ?? {}));
    return client === undefined
      ? []
      : `${client} needs ${server}, which firedrill does not simulate. If the service uses it, name a stand-in under \`substitutes\`.`;
  });
}

/** Whether the package is the client of a store. No stand-in can replace one. */
export const isStoreClient = (name: string): boolean =>
  /prisma|sqlite|libsql|^mongo(db|ose)$|^(mysql2?|mariadb)$/.test(name) ||
  Object.values(NOT_SIMULATED).some((clients) => clients.includes(name));

const MIGRATION_SCRIPTS =
  /^(\w+[:-])?(run[:-])?migrat(e|ions?)([:-](up|run|latest|deploy|db|all|apply|dev|prod))*$|^(db[:-](init|setup|up|latest|sync)|(init|setup)[:-]db|bootstrap)$/;
const MIGRATION_COMMANDS = /^(db:migrate|migrate:latest|migration:(run|up))$/;
const SEED_SCRIPTS = /^(\w+[:-])?seeds?([:-](run|all|db|up|dev|relational))*$/;
/** What a tool does before or after it migrates. The simulated database is there already, and empty. */
const OTHER_COMMANDS =
  /^(db:(create|drop|seed.*)|seed:.*|.*:(undo.*|rollback|revert|generate|make|create|drop)|down|reset|create)$/;
const DEFAULT_ARGS: Readonly<Record<string, readonly string[]>> = {
  knex: ['migrate:latest'],
  sequelize: ['db:migrate'],
  'node-pg-migrate': ['up'],
  'db-migrate': ['up'],
};

/** The ways in which the project may make its schema, the most likely first. */
export function migrationsOf(own: Package, compose: Compose): Migrations[] {
  // db-migrate's `sqls` folder holds only the parts that its JavaScript migrations read.
  const folder = own
    .find('**/{migrations,migration,drizzle,flyway,patches}/**/*.sql')
    .filter((file) => !/\/sqls\//.test(file))
    .map((file) => /^(.*?(^|\/)(migrations?|drizzle|flyway|patches)(\/migrations)?)\//.exec(file)?.[1])[0];
  const plain = folder === undefined ? [] : [{ sql: `${folder}/` }];
  // Prisma's and Drizzle's own tools need native programs.
  const isGenerated = own.uses('prisma', '@prisma/client', 'drizzle-kit', 'drizzle-orm') !== undefined;
  const mounted = compose.initSql !== undefined && existsSync(compose.initSql) ? [compose.initSql] : [];
  const schema = own.find('**/{schema,*[-_.]schema,init,structure,database,db,tables,create*}.sql');
  const all = [
    ...(isGenerated ? plain : []),
    ...(plain.length + mounted.length + schema.length === 0 ? tablesFromPrisma(own) : []),
    ...scriptedMigrations(own),
    ...migrationPrograms(own).map(migrationsAt),
    ...plain,
    ...toolMigrations(own),
    ...[...mounted, ...schema.filter((file) => !file.startsWith(`${folder}/`)).slice(0, 1)].map(migrationsAt),
  ];
  return [...Map.groupBy(all, nameOfMigration).values()].map(([first]) => first!);
}

/** What is tried if tables are still missing. Many services that have one of these make their tables themselves. */
export function lastResortsOf(own: Package, service: Launch): Migrations[] {
  const programs = [...own.sources()]
    .filter(([file, text]) => CREATES_TABLE.test(text) && file !== service.entry && !/migrations\//.test(file))
    .filter(([file]) => !isImported(own, file))
    .map(([file]) => migrationsAt(file));
  const scripts = [...migrationScripts(own), ...programs.slice(0, 2)];
  const models = [...tablesFromModels(own, service), ...tablesFromDrizzle(own)];
  return [...tablesFromPrisma(own), ...scripts, ...looseSchema(own), ...models];
}

function scriptedMigrations(own: Package): Launch[] {
  const scripts = Object.entries(own.manifest.scripts ?? {}).filter(([name]) => !/test/.test(name));
  const isMigration = ({ entry, args }: Launch): boolean =>
    !args.some((arg) => OTHER_COMMANDS.test(arg)) && !/seed/i.test(posix.basename(entry));
  const named = scripts
    .filter(
      ([name]) =>
        MIGRATION_SCRIPTS.test(name) && !/^(create|make|new|gen|generate|undo|add|revert|rollback)\b/.test(name),
    )
    .flatMap(([, script]) => launchesOf(own, script, ANY_PROGRAM).findLast(isMigration) ?? []);
  const others = scripts
    .flatMap(([, script]) => launchesOf(own, script, ANY_PROGRAM))
    .filter(({ args }) => args.some((arg) => MIGRATION_COMMANDS.test(arg)));
  return (named.length > 0 ? named : others).slice(0, 2).map((launch) => {
    const usual = Object.entries(DEFAULT_ARGS).find(([tool]) => launch.entry.includes(`node_modules/${tool}`))?.[1];
    // The script may have only options, and leave the command to whoever runs it.
    const hasCommand = launch.args.some((arg) => /^(up$|db:|migrate:)/.test(arg));
    return usual === undefined || hasCommand ? launch : { ...launch, args: [...launch.args, ...usual] };
  });
}

function isImported(own: Package, file: string): boolean {
  const request = new RegExp(`['"]\\.[./\\w-]*/${posix.parse(file).name.replace(/\W/g, '\\$&')}(\\.\\w+)?['"]`);
  return [...own.sources().values()].some((text) => request.test(text));
}

function migrationPrograms(own: Package): string[] {
  return own
    .find('**/{migrate,run-migration,run-migrations}.{js,mjs,cjs,ts}')
    .filter((file) => !isImported(own, file))
    .slice(0, 1);
}

/** Installed tools that no script calls. */
function toolMigrations(own: Package): Launch[] {
  const [first] = own.find('**/migrations/*');
  if (first === undefined) return [];
  const from = (path: string): string => posix.relative(own.folder, path);
  const [knexfile] = own.find('*/**/knexfile.*');
  const folder = from(posix.dirname(first));
  const places: Readonly<Record<string, readonly string[]>> = {
    knex: knexfile === undefined ? [] : ['--knexfile', from(knexfile)],
    'db-migrate': folder === 'migrations' ? [] : ['--migrations-dir', folder],
  };
  const [source] = [...own.sources()].find(([, text]) => /\bnew DataSource\(/.test(text)) ?? [];
  const tools = { ...DEFAULT_ARGS };
  if (own.find('ormconfig.*').length > 0) tools['typeorm'] = ['migration:run'];
  if (source !== undefined) tools['typeorm'] = ['migration:run', '-d', from(source)];
  return Object.entries(tools).flatMap(([tool, args]) => {
    const entry = binOf(own, tool);
    return entry === undefined ? [] : { entry, args: [...args, ...(places[tool] ?? [])], env: {} };
  });
}

/** What fills the tables with their first rows, such as roles. */
export function seedOf(own: Package): Migrations | undefined {
  const tools = [
    ['knex', 'seed:run', '**/seeds/*'],
    ['sequelize', 'db:seed:all', '**/seeders/*'],
  ].flatMap(([tool, command, files]) => {
    const entry = own.find(files!).length === 0 ? undefined : binOf(own, tool!);
    return entry === undefined ? [] : { entry, args: [command!], env: {} };
  });
  const scripted = Object.entries(own.manifest.scripts ?? {})
    .filter(([name]) => SEED_SCRIPTS.test(name) && !/^(create|make|new|gen|generate|undo|add|test)\b/.test(name))
    .flatMap(([, script]) => launchesOf(own, script, ANY_PROGRAM).at(-1) ?? []);
  const files = own.find('**/{seed,seeds,*[-_.]seed}.{sql,js,mjs,cjs,ts}').filter((file) => !isImported(own, file));
  return [...scripted, ...tools, ...files.map(migrationsAt)][0];
}

export function migrationsAt(path: string): Migrations {
  if (/\.[cm]?[jt]s$/.test(path)) return { entry: path, args: [], env: {} };
  return { sql: path.endsWith('.sql') ? path : posix.join(path, '/') };
}
