/** The variables of the service, with addresses turned to the simulated hosts. `.env` is never read: it holds secrets. */
import { posix } from 'node:path';
import { parseEnv } from 'node:util';
import { readText } from '../../plan/input/text.ts';
import { isFile, type Package } from './project.ts';

type Variables = Record<string, string>;

const POSTGRES_URL = 'postgres://postgres:postgres@db:5432/postgres';

const EXAMPLES = [
  '.env.example',
  '.env.sample',
  '.env.template',
  '.env.dist',
  '.env-example',
  '.example.env',
  'example.env',
  'env.example',
  '.env.defaults',
];
const COMPOSE = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

export interface Compose {
  readonly images: readonly string[];
  /** Of the first service that is built from the project. */
  readonly env: Variables;
  /** What PostgreSQL's image runs when it first starts. */
  readonly initSql: string | undefined;
}

interface ComposeService {
  readonly image?: unknown;
  readonly build?: unknown;
  readonly environment?: unknown;
  readonly volumes?: unknown;
}

export function composeOf(own: Package, root: string): Compose {
  const file = [own.folder, root].flatMap((folder) => COMPOSE.map((name) => posix.join(folder, name))).find(isFile);
  const services = Object.values(Object(file && own.data(file)?.['services'])).map(
    (each): ComposeService => Object(each),
  );
  const given = services.find(({ build }) => build !== undefined)?.environment ?? {};
  const pairs = Array.isArray(given) ? given.map((each) => String(each).split(/=(.*)/s)) : Object.entries(given);
  const mounted = services
    .flatMap(({ volumes }) => (Array.isArray(volumes) ? volumes : []))
    .map((each) => /^([^:]+):\/docker-entrypoint-initdb\.d/.exec(String(each))?.[1])
    .find((each) => each !== undefined);
  return {
    images: services.flatMap(({ image }) => (typeof image === 'string' ? [image] : [])),
    env: Object.fromEntries(pairs.map(([name, value]) => [name, String(value ?? '')])),
    initSql: mounted && posix.join(posix.dirname(file!), mounted),
  };
}

/** What the project's example file and compose file say, with `${NAME}` and `${NAME:-default}` filled in. */
export function declaredVariables(own: Package, compose: Compose): Variables {
  const file = [own.folder, '.'].flatMap((folder) => EXAMPLES.map((name) => posix.join(folder, name))).find(isFile);
  const example = (file === undefined ? {} : parseEnv(readText(file, 'environment'))) as Variables;
  const filled = (text: string): string =>
    text.replace(/\$\{(\w+)(?::?-([^}]*))?\}/g, (_, name, fallback = '') => example[name] || fallback);
  return Object.fromEntries(Object.entries({ ...compose.env, ...example }).map(([name, text]) => [name, filled(text)]));
}

/** The names that the sources read from `process.env`, or declare in a schema of convict, Joi, zod or envalid. */
export function usedVariables(own: Package): string[] {
  const reads = /\b(?:env\.|env\[['"]|env: ['"]|\b(?:env|get|getOrThrow)(?:<\w+>)?\(['"])([A-Z][A-Z0-9_]+)/g;
  const declared = /\b([A-Z][A-Z0-9_]+): (?:[Jj]oi|z|str|num|port|url|host)[.(]/g;
  const taken = /\{([^{}]+)\}\s*=\s*process\.env\b/g;
  const names = [...own.sources().values()].flatMap((text) => [
    ...[...text.matchAll(reads), ...text.matchAll(declared)].map(([, name]) => name!),
    ...[...text.matchAll(taken)].flatMap(([, list]) => list!.match(/\b[A-Z][A-Z0-9_]+\b/g) ?? []),
  ]);
  return [...new Set(names)].sort();
}

const DB = '^(?:\\w+_)?(?:DB|DATABASE|PG|POSTGRES|POSTGRESQL|PSQL|SQL|TYPEORM)_?';
const named = (pattern: string): RegExp => new RegExp(`${pattern}$`);

/** For a variable's name: the value that it always gets, or the one that it gets where it has none. */
const RULES: readonly (readonly [name: RegExp, needs: 'postgres' | 'redis' | '', value: string, always?: true])[] = [
  [/^(\w+_)?(REDIS|VALKEY)\w*_HOST(NAME)?$/, 'redis', 'cache', true],
  [/^(\w+_)?(REDIS|VALKEY)\w*_PORT$/, 'redis', '6379', true],
  [/^(\w+_)?(REDIS|VALKEY)\w*_PASS(WORD)?$/, 'redis', '', true],
  [/^(\w+_)?(REDIS|VALKEY)\w*_UR[LI]$/, 'redis', 'redis://cache:6379'],
  [named(`${DB}HOST(NAME)?`), 'postgres', 'db', true],
  [named(`${DB}(DIALECT|TYPE)`), 'postgres', 'postgres', true],
  [named(`${DB}PORT`), 'postgres', '5432', true],
  [named(`${DB}((MIGRATION|DIRECT|ADMIN)_)?(UR[LI]|CONNECTION(_STRING)?)`), 'postgres', POSTGRES_URL],
  [named(`${DB}(USER(NAME)?|PASS(WORD)?|NAME|DB|DATABASE)(_NAME)?`), 'postgres', 'postgres'],
  [/^((APP|SERVER|HTTP|API|LISTEN|FASTIFY)_)?(HOST|ADDRESS)$/, '', '0.0.0.0', true],
  [/(^|_)SECRET(_KEY)?$/, '', 'a-placeholder-secret-for-simulated-runs'],
];

const PORT_NAME = /^((APP|SERVER|HTTP|API|NODE)_)?PORT$/;

export function serviceVariables(
  declared: Variables,
  used: readonly string[],
  wanted: { readonly postgres: boolean; readonly redis: boolean; readonly port: number },
): Variables {
  const variables: Variables = {};
  for (const name of new Set([...Object.keys(declared), ...used])) {
    const given = declared[name] ?? '';
    const [, , value, always] = RULES.find(([rule, needs]) => rule.test(name) && (needs === '' || wanted[needs])) ?? [];
    if (wanted.postgres && /^postgres(ql)?:\/\//.test(given)) variables[name] = atHost(given, 'db:5432', POSTGRES_URL);
    else if (wanted.redis && /^rediss?:\/\//.test(given))
      variables[name] = `redis://cache:6379${/\/\d+$/.exec(given) ?? ''}`;
    else if (PORT_NAME.test(name)) variables[name] = String(wanted.port);
    else if (value !== undefined && (always || given === '' || /^<.*>$/.test(given))) variables[name] = value;
    else if (name in declared) variables[name] = given;
  }
  const mentions = (host: RegExp): boolean => Object.values(variables).some((each) => host.test(each));
  if (wanted.postgres && !mentions(/^db$|[@/]db:/)) variables['DATABASE_URL'] = POSTGRES_URL;
  if (wanted.redis && !mentions(/^cache$|\/cache:/)) variables['REDIS_URL'] = 'redis://cache:6379';
  return { PORT: String(wanted.port), ...variables };
}

function atHost(url: string, host: string, otherwise: string): string {
  const moved = url.replace(/^(\w+:\/\/(?:[^/]*@)?)[^/?]*/, `$1${host}`);
  return URL.canParse(moved) && !/[<>[{]/.test(moved) ? moved : otherwise;
}

/** The port that the project names, or that a call of `listen` has. */
export function portOf(own: Package, declared: Variables): number | undefined {
  const given = Object.entries(declared).find(([name, value]) => PORT_NAME.test(name) && /^\d+$/.test(value))?.[1];
  const texts = [...own.sources().values()].join('\n');
  const written =
    /\blisten\(\s*(?:\{[^}]*port:\s*)?(\d{2,5})\b/.exec(texts) ??
    /\b(?:env\.PORT\W*(?:\|\||\?\?)|(?:const|let|var) (?:port|PORT)\s*=)\s*['"]?(\d{2,5})\b/.exec(texts);
  return Number(given ?? written?.[1]) || undefined;
}

/** Fastify and hapi listen only on localhost unless they are told otherwise. A wrong yes does no harm. */
export function mayListenLocally(own: Package): boolean {
  const texts = [...own.sources().values()].join('\n');
  if (/\b(listen|serve)\([^)]*['"](localhost|127\.0\.0\.1)['"]/.test(texts)) return true;
  return own.uses('fastify', '@nestjs/platform-fastify', '@hapi/hapi') !== undefined && !texts.includes('0.0.0.0');
}
