/** What a recording shows of the service: how it starts, its variables, its stores and the outside APIs that it calls. */
import { createRequire } from 'node:module';
import { dirname, resolve } from 'node:path';
import { parseDotenv } from '../../system/definition/dotenv.ts';
import { near, type Package } from '../../system/project/package.ts';
import type { Peer } from './events.ts';
import type { Answer } from './material.ts';
import { isLoopback, type Of, type Recording } from './recording.ts';

export interface Launch {
  readonly entry: string;
  readonly args: readonly string[];
}

interface OutsideHost {
  readonly host: string;
  /** The port of a mock on this machine, or an unusual one of a real host. */
  readonly ports: readonly number[];
  readonly isLocal: boolean;
  readonly answers: readonly Answer[];
}

export interface ObservedService {
  /** Undefined if a test runner has loaded the application in the place of its entry file. */
  readonly launch: Launch | undefined;
  readonly env: Readonly<Record<string, string>>;
  /** The files such as `.env` that it has read. */
  readonly envFiles: readonly string[];
  readonly postgres: Peer | undefined;
  readonly redis: Peer | undefined;
  readonly mongodb: Peer | undefined;
  readonly mysql: Peer | undefined;
  readonly smtp: Peer | undefined;
  /** The file of its SQLite database, as the simulated service names it. */
  readonly sqlite: string | undefined;
  readonly outside: readonly OutsideHost[];
  /** What the simulation will lack. */
  readonly warnings: readonly string[];
}

const RUNNER =
  /node_modules\/(\.bin\/_?|@\w+\/)?(jest|vitest|tinypool|mocha|ava|tap|cucumber|lab|jasmine|playwright|workerpool|uvu|tape)/;
const TEST_FILE = /(^|\/)(tests?|__tests__|specs?|e2e|features)\/|[._-](test|spec|e2e)\.\w+$|(^|\/)test(-[^/]*)?\.\w+$/;
const TOOLING =
  /^(npm_|JEST_|_?_?VITEST|VITE_USER|TINYPOOL|TS_JEST|TS_NODE|TSX_|NODE_TEST_|MOCHA_|CUCUMBER_|NYC_|FIREDRILL_|COREPACK_|PNPM_|YARN_|DOTENV_CONFIG_)|^(_|PATH|PWD|OLDPWD|HOME|SHLVL|INIT_CWD|NODE|NODE_OPTIONS|NODE_V8_COVERAGE|NODE_CHANNEL_\w+|COLOR|(FORCE|NO)_COLOR|FORCE_TTY|EDITOR|TERM|TMPDIR|SHELL)$/;
/** Of calls that differ only in an id, so many answers are kept. */
const ANSWERS_OF_ROUTE_MAX = 5;
const MEMORY_FILE = 'firedrill.db';
const ANSWER_LENGTH_MAX = 1 << 20;

export function observedService(recording: Recording, project: Package): ObservedService {
  const first = recording.exchanges.find(({ isWrite }) => isWrite)!;
  const own = <Event extends { readonly worker: string }>(events: Event[]) =>
    events.filter(({ worker }) => worker === first.worker);
  const seen = own(recording.all('process')).findLast(({ atUs }) => atUs <= first.atUs)!;
  const servers = [...own(recording.all('server')), ...recording.ofService('server')];
  const peerOf = (protocol: string): Peer | undefined => {
    const all = servers.filter((each) => each.protocol === protocol);
    return all.find(({ isInRequest }) => isInRequest) ?? all[0];
  };
  const [postgres, redis, mongodb, mysql, smtp] = ['postgres', 'redis', 'mongodb', 'mysql', 'smtp'].map(peerOf);
  const files = own(recording.all('file')).filter(
    ({ path }) => !near(path).startsWith('..') && !/node_modules|\.(example|sample|template)$/.test(path),
  );
  // Some libraries read such a file without filling process.env.
  const env = Object.assign(
    {},
    ...files.toReversed().map(({ text }) => parseDotenv(text)),
    ownVariables(seen, recording, project, servers),
  );
  const unknown = servers.filter(({ protocol, isInRequest }) => protocol === 'unknown' && isInRequest);
  const warnings = [
    ...new Set(
      unknown.map(
        ({ host, port, path }) =>
          `Nothing stands in for ${path ?? `${host}:${port}`}, whose protocol firedrill does not know.`,
      ),
    ),
  ];
  if (postgres && mysql)
    warnings.push('The service uses both PostgreSQL and MySQL, and the rows of only one were saved.');
  const service = {
    postgres: postgres && moved(postgres, env, 5_432),
    redis: redis && moved(redis, env, 6_379),
    mongodb: mongodb && moved(mongodb, env, 27_017),
    mysql: mysql && moved(mysql, env, 3_306),
    smtp,
  };
  const sqlite = postgres || mysql ? undefined : sqliteFile(own(recording.all('sqlite'))[0]?.file, env, warnings);
  const sorted = Object.fromEntries(Object.entries<string>(env).sort(([left], [right]) => (left < right ? -1 : 1)));
  const envFiles = [...new Set(files.map(({ path }) => near(path)))];
  return {
    launch: first.port === 0 ? undefined : launchOf(seen),
    env: sorted,
    envFiles,
    ...service,
    sqlite,
    outside: outsideOf(recording),
    warnings,
  };
}

/** A database in memory becomes a file, if a variable says where it is. */
function sqliteFile(file: string | undefined, env: Record<string, string>, warnings: string[]): string | undefined {
  if (file !== ':memory:') return file === undefined || near(file).startsWith('..') ? file : near(file);
  const names = Object.keys(env).filter((name) => env[name]!.endsWith(':memory:'));
  for (const name of names) env[name] = env[name]!.replace(':memory:', MEMORY_FILE);
  if (names.length === 0)
    warnings.push(
      'The SQLite database is in memory, so the recorded rows cannot be loaded into it. Let the tests use a file.',
    );
  return MEMORY_FILE;
}

function launchOf({ argv: [, script, ...args], cwd }: Of<'process'>): Launch | undefined {
  try {
    const entry = near(createRequire(import.meta.url).resolve(resolve(cwd, script!)));
    const isOutside = entry.startsWith('..') && !entry.includes('node_modules');
    return RUNNER.test(entry) || TEST_FILE.test(entry) || isOutside ? undefined : { entry, args };
  } catch {
    return undefined;
  }
}

/**
 * The variables that the command has set, and those of the shell that the project names or that lead to its servers and mocks.
 * Reads would say little, because libraries for configuration copy every variable.
 */
function ownVariables(
  { env }: Of<'process'>,
  { run, calls }: Recording,
  project: Package,
  servers: readonly Peer[],
): Record<string, string> {
  const named = new Set([...project.sources().values()].flatMap((text) => text.match(/\b[A-Z][A-Z\d_]+\b/g) ?? []));
  const mocks = calls
    .map(({ url }) => new URL(url))
    .filter(({ hostname, port }) => port !== '' && isLoopback(hostname));
  const isOwn = ([name, value]: [string, string]): boolean =>
    value !== run.shellEnv[name] ||
    named.has(name) ||
    /^(PG[A-Z]+|NODE_ENV|DATABASE_URL|REDIS_URL)$/.test(name) ||
    mocks.some(({ host }) => value.includes(host)) ||
    servers.some(({ host, port }) => value.includes(`${host}:${port}`));
  const entries = Object.entries(env).filter((entry) => !TOOLING.test(entry[0]) && isOwn(entry));
  return Object.fromEntries(
    entries.map(([name, value]) => [name, run.cwd === '/' ? value : value.replaceAll(run.cwd, '/app')]),
  );
}

/** In the simulation a store is reached over TCP at `localhost`. This changes the variables that say otherwise. */
function moved({ host, port, path }: Peer, env: Record<string, string>, usualPort: number): Peer {
  const address = path === undefined ? host : port === 0 ? path : dirname(path);
  for (const [name, value] of isLoopback(address) ? [] : Object.entries(env)) {
    const url = /^(postgres(ql)?|rediss?|mongodb|mysql2?):/.test(value)
      ? URL.parse(value.replace('@/', '@localhost/'))
      : null;
    if (value === address) env[name] = 'localhost';
    if (url === null || ![decodeURIComponent(url.hostname), url.searchParams.get('host')].includes(address)) continue;
    url.hostname = 'localhost';
    url.searchParams.delete('host');
    env[name] = url.href;
  }
  return { host: 'localhost', port: port || usualPort };
}

function outsideOf({ calls }: Recording): OutsideHost[] {
  const hostOf = ({ hostname, port }: URL): string => (isLoopback(hostname) ? `mock-${port || 80}` : hostname);
  return [...Map.groupBy(calls, ({ url }) => hostOf(new URL(url)))].map(([host, own]) => {
    const urls = own.map(({ url }) => new URL(url));
    const answers = own
      .map(({ method, status, type, answer }, at) => ({
        method,
        path: urls[at]!.pathname,
        status,
        type,
        body: answer.slice(0, ANSWER_LENGTH_MAX),
      }))
      // Tests also make an API fail, and the faults of the simulation do that better.
      .sort((left, right) => Number(left.status >= 400) - Number(right.status >= 400));
    const firsts = [...Map.groupBy(answers, ({ method, path }) => `${method} ${path}`).values()].map(
      ([answer]) => answer!,
    );
    const routes = Map.groupBy(firsts, ({ method, path }) => `${method} ${path.replace(/[^/]*\d[^/]*/g, '')}`);
    const isLocal = isLoopback(urls[0]!.hostname);
    const ports = [...new Set(urls.map(({ port }) => Number(port) || (isLocal ? 80 : 0)).filter(Boolean))];
    return {
      host,
      ports,
      isLocal,
      answers: [...routes.values()].flatMap((each) => each.slice(0, ANSWERS_OF_ROUTE_MAX)),
    };
  });
}
