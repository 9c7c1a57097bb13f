/** What `init` has to know. A flag gives the answer; else the project does; else a person at the terminal. */
import { existsSync } from 'node:fs';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { UserError } from '../../plan/user-error.ts';
import { composeOf, declaredVariables, portOf, serviceVariables, usedVariables } from './environment.ts';
import { isFile, near, Package, type Tooling, toolingOf } from './project.ts';
import { documentedRequests, guessedRequests, openApiFile, type Request } from './requests.ts';
import { type Launch, scriptedService, serviceOf } from './scripts.ts';
import { type Migrations, migrationsAt, migrationsOf, storesOf } from './stores.ts';

export interface InitOptions {
  readonly name: string | undefined;
  readonly package: string | undefined;
  readonly entry: string | undefined;
  readonly port: number | undefined;
  readonly postgres: boolean | undefined;
  readonly redis: boolean | undefined;
  /** A path, or `none`; so is `openapi`. */
  readonly migrations: string | undefined;
  readonly openapi: string | undefined;
  readonly runner: Answers['runner'] | undefined;
  readonly ci: Answers['ci'] | undefined;
  readonly manager: Tooling['manager'] | undefined;
  readonly yes: boolean;
  readonly json: boolean;
}

export interface Answers {
  readonly own: Package;
  readonly tooling: Tooling;
  readonly name: string;
  readonly service: Launch;
  readonly port: number;
  readonly postgres: boolean;
  readonly redis: boolean;
  readonly migrations: Migrations | undefined;
  readonly openapi: string | undefined;
  readonly requests: readonly Request[];
  readonly runner: 'vitest' | 'jest' | 'node';
  readonly ci: 'github' | 'gitlab' | 'none';
  /** Variables that the sources read and that have no value. */
  readonly unset: readonly string[];
}

/** Resolves with what was typed; with '' where nobody can be asked. */
export type Ask = (question: string) => Promise<string>;

export async function answersOf(options: InitOptions, ask: Ask): Promise<Answers> {
  if (!isFile('package.json'))
    throw new UserError(
      'there is no package.json here',
      "run firedrill init in your project's folder, or npm init first",
    );
  const tooling = toolingOf(options.manager);
  const here = new Package('.');
  const own = await packageOf(here, options, ask);
  const launch = await launchFor(own, options, ask);
  const compose = composeOf(own, tooling.root);
  const declared = { ...declaredVariables(own, compose), ...launch.env };
  const used = usedVariables(own);
  const found = storesOf(own, compose, declared);
  const { postgres = found.postgres, redis = found.redis } = options;
  const readsPort = used.includes('PORT') || launch.entry.includes('node_modules/');
  const port = options.port ?? portOf(own, declared) ?? (readsPort ? 3_000 : await askedPort(ask));
  const env = serviceVariables(declared, used, { postgres, redis, port });
  const openapi = pathOf('openapi', options.openapi ?? openApiFile(own));
  const documented = documentedRequests((openapi && own.data(openapi)) ?? {});
  const given = pathOf('migrations', options.migrations);
  const runner = own.uses('vitest', 'jest') ?? here.uses('vitest', 'jest') ?? 'node';
  return {
    own,
    tooling,
    name: nameOf(options.name, own),
    service: { ...launch, env },
    port,
    postgres,
    redis,
    migrations:
      options.migrations === undefined && postgres
        ? migrationsOf(own, compose)
        : given === undefined
          ? undefined
          : migrationsAt(given),
    openapi: documented.length > 0 ? openapi : undefined,
    requests: documented.length > 0 ? documented : guessedRequests(own),
    runner: options.runner ?? (runner as Answers['runner']),
    ci: options.ci ?? (existsSync(`${tooling.root}/.gitlab-ci.yml`) ? 'gitlab' : 'github'),
    unset: used.filter((name) => !(name in env) && name !== 'NODE_ENV'),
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
  const entry = options.entry ?? (await ask('Which file starts the service (such as server.ts)?'));
  if (isFile(entry)) return { entry: near(entry), args: [], env: {} };
  throw new UserError(
    entry === ''
      ? `no script of ${own.path('package.json')} shows which file starts the service`
      : `there is no file ${entry}`,
    'name the file with --entry FILE',
  );
}

async function askedPort(ask: Ask): Promise<number> {
  const port = Number(await ask('On which port does the service listen (3000)?'));
  return Number.isInteger(port) && port > 0 && port < 65_536 ? port : 3_000;
}

function nameOf(given: string | undefined, { manifest }: Package): string {
  const own = String(manifest.name ?? '')
    .toLowerCase()
    .replace(/^@.*\//, '');
  const name = given ?? own.replace(/[^a-z0-9]+/g, '-').replace(/^[^a-z]+|-$/g, '');
  if (/^[a-z][a-z0-9-]*$/.test(name) && !isBuiltIn(name)) return name;
  if (given === undefined) return 'app';
  throw new UserError(
    `--name ${given} cannot be used`,
    'use lower-case letters, digits and dashes, and no name of a built-in system',
  );
}
