/** Which servers a project needs, and how its schema is made. */
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { readText } from '../../plan/input/text.ts';
import type { Compose } from './environment.ts';
import type { Package } from './project.ts';
import { binOf, type Launch, launchOf } from './scripts.ts';

/** SQL in a file or folder, or a program. */
export type Migrations = { readonly sql: string } | Launch;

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
  MySQL: ['mysql', 'mysql2', 'mariadb'],
  MongoDB: ['mongodb', 'mongoose'],
  SQLite: ['sqlite3', 'better-sqlite3', '@libsql/client'],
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
  return {
    postgres: isPrisma || has(POSTGRES, /postgres|postgis|pgvector|timescale/, /^postgres(ql)?:/),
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

const TOOLS = /^(knex|sequelize(-cli)?|node-pg-migrate|db-migrate|typeorm|postgrator|mikro-orm)$/;
const SCRIPTS = /^((db|knex|typeorm)[:-])?migrat(e|ions?)([:-](up|run|latest|deploy|db))?$/;
const DEFAULT_ARGS: Readonly<Record<string, readonly string[]>> = {
  knex: ['migrate:latest'],
  sequelize: ['db:migrate'],
  'node-pg-migrate': ['up'],
};

/** Plain SQL comes first, because Prisma's and Drizzle's own tools need native programs. */
export function migrationsOf(own: Package, compose: Compose): Migrations | undefined {
  const folder = own
    .find('**/{migrations,migration,drizzle,flyway,patches}/**/*.sql')
    .map((file) => /^(.*?(^|\/)(migrations?|drizzle|flyway|patches)(\/migrations)?)\//.exec(file)?.[1])[0];
  const isGenerated = own.uses('prisma', '@prisma/client', 'drizzle-kit', 'drizzle-orm') !== undefined;
  if (folder !== undefined && isGenerated) return { sql: `${folder}/` };
  for (const [name, script] of Object.entries(own.manifest.scripts ?? {})) {
    const launch = SCRIPTS.test(name) ? launchOf(own, script, TOOLS) : undefined;
    if (launch === undefined) continue;
    const usual = Object.entries(DEFAULT_ARGS).find(([tool]) => launch.entry.includes(`node_modules/${tool}`))?.[1];
    return launch.args.length === 0 && usual !== undefined ? { ...launch, args: usual } : launch;
  }
  const texts = [...own.sources().values()];
  const isImported = (file: string): boolean => {
    const request = new RegExp(`['"]\\.[./\\w-]*/${posix.parse(file).name}(\\.\\w+)?['"]`);
    return texts.some((text) => request.test(text));
  };
  const program = own
    .find('**/{migrate,run-migration,run-migrations}.{js,mjs,cjs,ts}')
    .find((file) => !isImported(file));
  if (program !== undefined) return migrationsAt(program);
  if (folder !== undefined) return { sql: `${folder}/` };
  for (const [tool, args] of Object.entries(DEFAULT_ARGS)) {
    const entry = own.find('**/migrations/*').length > 0 ? binOf(own, tool) : undefined;
    const knexfile = tool === 'knex' ? own.find('*/**/knexfile.*')[0] : undefined;
    const where = knexfile === undefined ? [] : ['--knexfile', posix.relative(own.folder, knexfile)];
    if (entry !== undefined) return { entry, args: [...args, ...where], env: {} };
  }
  const mounted = compose.initSql !== undefined && existsSync(compose.initSql) ? compose.initSql : undefined;
  const sql = mounted ?? own.find('**/{schema,init,structure,database,db,tables}.sql')[0];
  return sql === undefined ? undefined : migrationsAt(sql);
}

export function migrationsAt(path: string): Migrations {
  if (/\.[cm]?[jt]s$/.test(path)) return { entry: path, args: [], env: {} };
  return { sql: path.endsWith('.sql') ? path : posix.join(path, '/') };
}
