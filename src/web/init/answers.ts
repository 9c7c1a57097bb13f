/** What `init` has to know. A flag gives the answer; else the project does; else a person at the terminal. */
import { existsSync } from 'node:fs';
import { UserError } from '../../plan/user-error.ts';
import { type Ask, type Ci, ciOf, type InitOptions, nameOf, type TestRunner } from '../../system/project/options.ts';
import { isFile, near, Package, type Tooling, toolingOf } from '../../system/project/package.ts';
import {
  type Launch,
  mainFileOf,
  otherServicesOf,
  rejectFramework,
  scriptedService,
  serviceOf,
} from '../../system/project/scripts.ts';
import { originsOf, seededPasswords } from './accounts.ts';
import { composeOf, declaredVariables, portOf, sendsMail, serviceVariables, usedVariables } from './environment.ts';
import { mongoVariables, needsMongo } from './mongodb.ts';
import { mysqlVariables, needsMysql } from './mysql.ts';
import { comparedPaths, type RouteHints } from './routes.ts';
import { sqliteFileOf, usesSqlite } from './sqlite.ts';
import { lastResortsOf, type Migrations, migrationsAt, migrationsOf, seedOf, storesOf } from './stores.ts';

export interface Answers {
  readonly options: InitOptions;
  readonly own: Package;
  readonly tooling: Tooling;
  readonly name: string;
  readonly service: Launch;
  /** What is tried if that does not listen. */
  readonly otherServices: readonly Launch[];
  readonly port: number;
  readonly postgres: boolean;
  readonly redis: boolean;
  readonly mongodb: boolean;
  readonly mysql: boolean;
  readonly mail: boolean;
  /** Set if its data is in SQLite. The file is undefined where the project does not show it. */
  readonly sqlite: { readonly file: string | undefined } | undefined;
  /** The ways to make the schema, the most likely first. */
  readonly migrations: readonly Migrations[];
  readonly lastResorts: readonly Migrations[];
  readonly seed: Migrations | undefined;
  /** Those of the accounts that the seeds create. */
  readonly passwords: readonly string[];
  /** The addresses of front ends that the service may insist on. */
  readonly origins: readonly string[];
  readonly hints: RouteHints;
  readonly runner: TestRunner;
  readonly ci: Ci;
  /** Variables that the sources read and that have no value. */
  readonly unset: readonly string[];
}

export async function answersOf(options: InitOptions, ask: Ask): Promise<Answers> {
  if (!isFile('package.json'))
    throw new UserError(
      'there is no package.json here',
      "run firedrill init in your project's folder, or npm init first; for a cluster in another language, give --language",
    );
  const tooling = toolingOf(options.manager);
  const here = new Package('.');
  const own = await packageOf(here, options, ask);
  const launch = await launchFor(own, options, ask);
  const compose = composeOf(own, tooling.root);
  const declared = { ...declaredVariables(own, compose), ...launch.env };
  const used = usedVariables(own);
  const found = storesOf(own, compose, { ...declared, ...options.env });
  const { postgres = found.postgres && !options.mysql, redis = found.redis } = options;
  const { mysql = needsMysql(own, postgres, { ...declared, ...options.env }) } = options;
  const hasSql = postgres || mysql;
  const { mongodb = needsMongo(own, hasSql, { ...declared, ...options.env }) } = options;
  const mail = sendsMail(own, [...Object.keys(declared), ...used]);
  // The first boot shows where the service really listens.
  const port = options.port ?? portOf(own, declared) ?? 3_000;
  const env = {
    ...serviceVariables(declared, used, { postgres, redis, mail, port }),
    ...(mongodb && mongoVariables(declared, used, hasSql)),
    ...(mysql && mysqlVariables(own, declared, used, postgres)),
    ...options.env,
  };
  const given = pathOf('migrations', options.migrations);
  const sqlite = !hasSql && !mongodb && usesSqlite(own) ? { file: sqliteFileOf(own, env) } : undefined;
  const isFound = options.migrations === undefined && (hasSql || sqlite !== undefined);
  // SQL files can be loaded only into a database whose file is known.
  const usable = (all: Migrations[]) => all.filter((each) => !('sql' in each && sqlite && sqlite.file === undefined));
  const programs =
    mongodb && options.migrations === undefined ? migrationsOf(own, compose).filter((each) => !('sql' in each)) : [];
  const runner = own.uses('vitest', 'jest') ?? here.uses('vitest', 'jest') ?? 'node';
  return {
    options,
    own,
    tooling,
    name: nameOf(options.name, String(own.manifest.name ?? '')),
    service: { ...launch, env },
    otherServices: options.entry === undefined ? otherServicesOf(own, launch) : [],
    port,
    postgres,
    redis,
    mongodb,
    mysql,
    mail,
    sqlite,
    migrations: isFound ? usable(migrationsOf(own, compose)) : given === undefined ? programs : [migrationsAt(given)],
    lastResorts: isFound ? usable(lastResortsOf(own, launch)) : [],
    origins: originsOf(own, env),
    passwords: seededPasswords(own),
    seed: isFound ? seedOf(own) : undefined,
    hints: hintsOf(own, options),
    runner: options.runner ?? (runner as Answers['runner']),
    ci: ciOf(options, tooling),
    unset: used.filter((name) => !env[name]),
  };
}

function hintsOf(own: Package, { openapi }: InitOptions): RouteHints {
  const usual = '**/{openapi,swagger,*.openapi,*.swagger,openapi-*,swagger[-_]*,api-spec}.{json,yaml,yml}';
  const file = pathOf('openapi', openapi ?? own.find(usual)[0]);
  const value = file === undefined ? undefined : own.data(file);
  return {
    document: value && { file: file!, value, isChosen: openapi !== undefined },
    usesDocuments: openapi !== 'none',
    comparedPaths: comparedPaths(own),
  };
}

function pathOf(option: string, given: string | undefined): string | undefined {
  if (given === undefined || given === 'none') return undefined;
  if (existsSync(given)) return near(given);
  throw new UserError(
    `--${option} ${given}: there is no such file or folder`,
    `correct the path, or write --${option} none`,
  );
}

/** At the root of a workspace, the package that has the service. */
async function packageOf(here: Package, options: InitOptions, ask: Ask): Promise<Package> {
  if (options.package !== undefined) return new Package(options.package);
  const members = here.members();
  const { entry } = options;
  if (entry !== undefined) return members.find(({ folder }) => near(entry).startsWith(`${folder}/`)) ?? here;
  const services = scriptedService(here) === undefined ? members.filter(serviceOf) : [];
  if (services.length <= 1) return services[0] ?? here;
  const folders = services.map(({ folder }) => folder).join(', ');
  const typed = await ask(`Which package has the service to test (${folders})?`);
  if (typed !== '') return new Package(typed);
  throw new UserError(`this workspace has several services: ${folders}`, 'name one with --package FOLDER');
}

async function launchFor(own: Package, options: InitOptions, ask: Ask): Promise<Launch> {
  const found = options.entry === undefined ? serviceOf(own) : undefined;
  if (found !== undefined) return found;
  if (options.entry === undefined) rejectFramework([own, ...own.members()]);
  // A boot shows whether the package's main file listens.
  const entry = options.entry ?? ((await ask('Which file starts the service (such as server.ts)?')) || mainFileOf(own));
  if (isFile(entry)) return { entry: near(entry), args: [], env: {} };
  throw new UserError(
    entry === ''
      ? `no script of ${own.path('package.json')} shows which file starts the service`
      : `there is no file ${entry}`,
    'name the file with --entry FILE; for a cluster, give --language',
  );
}
