/** The variables of the service, with addresses turned to the simulated hosts. `.env` is never read: it holds secrets. */
import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { readText } from '../../plan/input/text.ts';
import { parseDotenv } from '../../system/definition/dotenv.ts';
import { isFile, type Package } from '../../system/project/package.ts';
import { prismaVariables } from './prisma.ts';

type Variables = Record<string, string>;

const POSTGRES_URL = 'postgres://postgres:postgres@db:5432/postgres';

export const POSTGRES_IMAGE = /postgres|postgis|pgvector|timescale/;
const OTHER_STORE = /^(better-)?sqlite|^(mysql|maria|mongo|mssql|libsql|file:)/i;

/** `.env.example`, `env-sample-postgres`, `example.env` and their like. */
const EXAMPLE =
  /^\.?env([._-]\w+)?[._-](example|sample|template|tpl|dist|defaults?)([._-][\w.-]+)?$|^\.?(example|sample|template)[._-]env$/i;
const COMPOSE = /^(docker-)?compose([.-][\w.-]+)?\.ya?ml$/;

/** Of the files with such a name, one that is about PostgreSQL comes first, and then the one with the plainest name. */
function bestFile(folders: readonly string[], name: RegExp): string | undefined {
  const isAboutPostgres = (file: string): boolean => /^[^#\n]*(postgres|5432)/im.test(readFileSync(file, 'utf8'));
  const files = folders
    .map((folder) =>
      readdirSync(folder)
        .filter((each) => name.test(each))
        .sort((left, right) => left.length - right.length || (left < right ? -1 : 1))
        .map((each) => posix.join(folder, each))
        .filter(isFile),
    )
    .find(({ length }) => length > 0);
  return files?.find(isAboutPostgres) ?? files?.[0];
}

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
  const file = bestFile([own.folder, root], COMPOSE);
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
  const below = own.find('*/**/{.env*,*.env,env[.-]*}').filter((path) => isInPackage(own, path));
  const file = bestFile([own.folder, '.', ...below.map(posix.dirname)], EXAMPLE);
  const example = parseDotenv(file === undefined ? inReadme(own) : readText(file, 'environment')) as Variables;
  const filled = (text: string): string =>
    text.replace(/\$\{(\w+)(?::?-([^}]*))?\}/g, (_, name, fallback = '') => example[name] || fallback);
  // An example file often starts with SQLite, and a compose file shows how to choose PostgreSQL instead.
  const chosen = Object.entries(compose.env).filter(([name]) => OTHER_STORE.test(example[name] ?? ''));
  const all = { ...prismaVariables(own, POSTGRES_URL), ...compose.env, ...example, ...Object.fromEntries(chosen) };
  return Object.fromEntries(Object.entries(all).map(([name, text]) => [name, filled(text)]));
}

/** A front end in a folder of the project has an example file of its own. */
function isInPackage(own: Package, path: string): boolean {
  const folder = posix.dirname(path);
  return folder === own.folder || (!isFile(`${folder}/package.json`) && isInPackage(own, folder));
}

/** A project without an example file often shows one in its README. */
function inReadme(own: Package): string {
  const [readme] = own.find('{README,Readme,readme}.md');
  const used = usedVariables(own);
  const lines = readme === undefined ? [] : [...readFileSync(readme, 'utf8').matchAll(/^[ \t]*(\w+) ?= ?.*/gm)];
  return lines
    .flatMap(([line, name]) => (used.includes(name!) ? line.trim() : []))
    .reverse()
    .join('\n');
}

/** The names that the sources read from `process.env`, or declare in a schema of convict, Joi, zod or envalid. */
export function usedVariables(own: Package): string[] {
  const reads = /\b(?:env\.|env\[['"]|env: ['"]|\b(?:\w*[eE]nv\w*|get|getOrThrow)(?:<\w+>)?\(['"])([A-Z][A-Z0-9_]+)/g;
  const declared = /\b([A-Z][A-Z0-9_]+): (?:[Jj]oi|z|str|num|port|url|host)[.(]/g;
  const inAnyCase = /\bprocess\.env\.(?!npm_|hasOwn)([a-zA-Z]\w*)/g;
  const taken = /\{([^{}]+)\}\s*=\s*process\.env\b/g;
  const names = [...own.sources().values()].flatMap((text) => [
    ...[...text.matchAll(reads), ...text.matchAll(declared), ...text.matchAll(inAnyCase)].map(([, name]) => name!),
    ...[...text.matchAll(taken)].flatMap(([, list]) => list!.match(/\b[A-Z][A-Z0-9_]+\b/g) ?? []),
  ]);
  return [...new Set(names)].sort();
}

const DB = '^(?:\\w+_)?(?:DB|DATABASE|PG|POSTGRES|POSTGRESQL|PSQL|SQL|TYPEORM)_?(?:(?:DEV|TEST|LOCAL|PROD)_)?';
const named = (pattern: string): RegExp => new RegExp(`${pattern}(_(DEV|DEVELOPMENT|TEST|LOCAL|PROD))?$`);

const MAIL = '^(?:\\w+_)?(?:SMTP|E?MAIL|MAILER)_';
export const PLACEHOLDER = 'a-placeholder-secret-for-simulated-runs';

type Server = 'postgres' | 'redis' | 'mail';

/** For a variable's name: the value that it always gets, or the one that it gets where it has none. */
const RULES: readonly (readonly [name: RegExp, needs: Server | '', value: string, always?: true])[] = [
  [/^(\w+_)?(REDIS|VALKEY)\w*_HOST(NAME)?$/, 'redis', 'cache', true],
  [/^(\w+_)?(REDIS|VALKEY)\w*_PORT$/, 'redis', '6379', true],
  [/^(\w+_)?(REDIS|VALKEY)\w*_PASS(WORD)?$/, 'redis', '', true],
  [/^(\w+_)?(REDIS|VALKEY)\w*_UR[LI]$/, 'redis', 'redis://cache:6379'],
  [named(`${DB}HOST(NAME)?`), 'postgres', 'db', true],
  [named(`${DB}(DIALECT|TYPE|DRIVER|ENGINE)`), 'postgres', 'postgres'],
  [/^DIALECT$/, 'postgres', 'postgres'],
  [named(`${DB}CLIENT`), 'postgres', 'pg'],
  [named(`${DB}PORT`), 'postgres', '5432', true],
  [
    named(`${DB}((MIGRATION|DIRECT|ADMIN)_)?(UR[LI]|CONN(ECT(ION)?)?(_?(STR(ING)?|UR[LI]))?)`),
    'postgres',
    POSTGRES_URL,
  ],
  [/^CONN(ECTION)?_?(STRING|UR[LI])$/, 'postgres', POSTGRES_URL],
  [/^(USER(NAME)?|PASSWORD|DATABASE|DB)$/, 'postgres', 'postgres'],
  [named(`${DB}(USER(NAME)?|PASS(WORD)?|NAME|DB|DATABASE)(_NAME)?`), 'postgres', 'postgres'],
  [named(`${MAIL}HOST(NAME)?`), 'mail', 'mail', true],
  [named(`${MAIL}(AUTH_)?(USER(NAME)?|PASS(WORD)?)`), 'mail', 'service@example.com'],
  [named(`${MAIL}PORT`), 'mail', '587'],
  [/^((APP|SERVER|HTTP|API|LISTEN|FASTIFY)_)?(HOST|ADDRESS)$/, '', '0.0.0.0', true],
  [/(^|_)SECRET(_KEY)?$/, '', PLACEHOLDER],
];

const PORT_NAME = /^((APP(LICATION)?|SERVER|SERVICE|HTTP|API|NODE|BACKEND|EXPRESS|FASTIFY|NEST|LISTEN)_)?PORT$/;

export type Wanted = Readonly<Partial<Record<Server, boolean>>> & { readonly port: number };

const inCapitals = (name: string): string => name.replace(/([a-z])([A-Z])/g, '$1_$2').toUpperCase();

const SWITCH =
  /(^|_)(USE|IS|HAS|NO|SKIP|FORCE|REQUIRE|BYPASS|IGNORE|MOCK|FAKE)_|(^|_)((EN|DIS)ABLED?|DEBUG|CI|DRY_RUN|READ_?ONLY|MAINTENANCE)(_|$)/;

/** Whether the name is that of a variable that turns something on or off. */
export const isSwitchName = (name: string): boolean => SWITCH.test(inCapitals(name));

const ruleFor = (name: string, wanted: Wanted) =>
  isSwitchName(name)
    ? undefined
    : RULES.find(([rule, needs]) => rule.test(inCapitals(name)) && (needs === '' || wanted[needs]));

/** Values for variables that a service turns out to need. A variable that switches something on has none. */
const PLACEHOLDERS: readonly (readonly [name: RegExp, value: string])[] = [
  [/^(\w+_)?ENV(IRONMENT)?$/, 'development'],
  [/ROUNDS?$|SALT$|_COST$/, '4'],
  [/_(MINUTES|HOURS|DAYS)$/, '30'],
  [/(_MS|SECONDS|_TTL|MAX_AGE|TIMEOUT)$/, '3600000'],
  [/EXPIR|LIFE(TIME)?$|_AGE$/, '1d'],
  [/(E?MAIL|_FROM|SENDER)$/, 'service@example.com'],
  [/^TWILIO\w*_SID$/, 'ACplaceholder'],
  [/(^|_)ALGO(RITHM)?$/, 'HS256'],
  [/(SECRET|KEY|TOKEN|PASS(WORD)?|PEPPER|CLIENT_?ID|_SID)(_|$)/, PLACEHOLDER],
  [/(UR[LI]|ORIGINS?|CALLBACK)$/, 'http://localhost'],
];

/** Example files often describe a value in words. Variables with these names need a number or a duration. */
const NUMERIC = /ROUNDS?$|_COST$|_(MINUTES|HOURS|DAYS|MS|SECONDS|TTL)$|EXPIR(ES?|Y|ATION)(_?(IN|TIME))?$|LIFETIME$/;

/** For a variable that an error names. These values would be wrong for one that has a default. */
export function requiredValueFor(name: string): string {
  if (/LOG\w*_LEVEL$/.test(name)) return 'info';
  if (isSwitchName(name) || /(^|_)(SSL|SECURE|LOGGING|SYNC\w*)(_|$)/.test(name)) return 'false';
  if (/REGION$/.test(name)) return 'us-east-1';
  return /(^|_)(MAX|MIN|LIMIT|SIZE|COUNT|PORT)(_|$)/.test(name) ? '1000' : 'placeholder';
}

export function placeholderFor(name: string, wanted: Wanted): string | undefined {
  if (isSwitchName(name)) return undefined;
  if (PORT_NAME.test(name)) return String(wanted.port);
  return ruleFor(name, wanted)?.[2] ?? PLACEHOLDERS.find(([pattern]) => pattern.test(inCapitals(name)))?.[1];
}

/** Whether the project sends mail through a server that a variable names. */
export function sendsMail(own: Package, names: readonly string[]): boolean {
  const host = named(`${MAIL}HOST(NAME)?`);
  return (
    own.uses('nodemailer', '@nestjs-modules/mailer', 'emailjs') !== undefined && names.some((name) => host.test(name))
  );
}

export function serviceVariables(declared: Variables, used: readonly string[], wanted: Wanted): Variables {
  const variables: Variables = {};
  for (const name of new Set([...Object.keys(declared), ...used])) {
    const given = declared[name] ?? '';
    const [, needs, value, always] = ruleFor(name, wanted) ?? [];
    const isProse =
      /^<.*>$/.test(given) ||
      (value === POSTGRES_URL && /UR[LI]|STRING/.test(name)) ||
      (needs === 'postgres' && /DIALECT|CLIENT|_TYPE/.test(name) && !/^(pg|postgres)/.test(given));
    const isUnusable = given === '' || isProse || (needs === 'postgres' && OTHER_STORE.test(given));
    if (wanted.postgres && /^postgres(ql)?:\/\//.test(given)) variables[name] = atHost(given, 'db:5432', POSTGRES_URL);
    else if (wanted.redis && /^rediss?:\/\//.test(given))
      variables[name] = `redis://cache:6379${/\/\d+$/.exec(given) ?? ''}`;
    else if (name === 'NODE_ENV' && name in declared && !/^[a-z]+$/.test(given)) variables[name] = 'development';
    else if (PORT_NAME.test(name)) variables[name] = String(wanted.port);
    else if (value !== undefined && (always || isUnusable)) variables[name] = value;
    else if (name in declared && NUMERIC.test(name) && !isSwitchName(name) && !/^(\d|true$|false$)/.test(given))
      variables[name] = placeholderFor(name, wanted)!;
    // As in `v<X>` or `http://localhost:<port>`.
    else if (name in declared) variables[name] = given.replace(/(?<=\S)<[\w -]+>/g, '1');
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
