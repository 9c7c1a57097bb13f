/** The system that `init` writes, as plain data. It becomes a definition for trying it out, and at last the text of the config. */

import { posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Program, SystemDefinition } from '../../system/definition/programs.ts';
import { unreachable } from '../../system/definition/unreachable.ts';
import { JOURNEY, quoted } from '../../system/project/names.ts';
import type { Launch } from '../../system/project/scripts.ts';
import { mongodb } from '../databases/mongodb.ts';
import { mysql } from '../databases/mysql.ts';
import { postgres } from '../databases/postgres.ts';
import { redis } from '../databases/redis.ts';
import { smtp } from '../databases/smtp.ts';
import type { Answers } from './answers.ts';
import { EMPTY_ANSWERS, EMPTY_ANSWERS_TEXT, OLDER_NODE, OLDER_NODE_TEXT } from './companions.ts';
import { MONGODB_PLACE } from './mongodb.ts';
import { MYSQL_PLACE } from './mysql.ts';
import type { Migrations } from './stores.ts';
import { CLIENT, STAND_IN, STAND_IN_TEXT } from './templates.ts';

export const SERVERS = {
  postgres: { host: 'db', port: 5_432 },
  redis: { host: 'cache', port: 6_379 },
  mongodb: MONGODB_PLACE,
  mysql: MYSQL_PLACE,
  mail: { host: 'mail', port: 587 },
} as const;

export type ServerKind = keyof typeof SERVERS;

interface Place {
  readonly host: string;
  readonly port: number;
  /** Whether the service looks for it on localhost. */
  readonly isLocal?: boolean;
}

export interface Setup {
  readonly name: string;
  /** The folder of the service's package. */
  readonly folder: string;
  readonly service: Launch;
  readonly port: number;
  readonly listensLocally: boolean;
  readonly servers: Readonly<Partial<Record<ServerKind, Place>>>;
  readonly sqlite: Answers['sqlite'];
  /** Statements that PostgreSQL runs before the migrations. */
  readonly prerequisites: readonly string[];
  /** What makes the schema, and then what adds the first rows. */
  readonly migrations: readonly Migrations[];
  /** Files that the programs insist on, such as `.env`. They get these texts. */
  readonly files: Readonly<Record<string, string>>;
  readonly unreachable: readonly string[];
  /** Outside APIs that answer with an empty success. */
  readonly answering: readonly Place[];
  readonly needsOlderNode?: true;
  /** Packages that cannot run in the simulation. */
  readonly standIns: readonly string[];
  readonly turnSeconds?: number;
}

export interface Change {
  /** A sentence about the config as it is afterwards. Each change is made only once. */
  readonly text: string;
  /** What the user should change, if the config is theirs. */
  readonly advice?: string;
  /** Tells changes with the same text apart. */
  readonly key?: string;
  /** The variables that it gives made-up values, and the reason. */
  readonly madeUp?: { readonly why: string; readonly names: readonly string[] };
  /** Set if no error has asked for it. It may cause an error of its own, so it stays only if the service gets further in the end. */
  readonly isGuess?: boolean;
  /** Set if another failure would be no sign of progress. */
  readonly mustAdvance?: boolean;
  apply(setup: Setup): Setup;
}

export const SERVICE = 'api';

export function firstSetup(answers: Answers): Setup {
  const { name, own, service, port } = answers;
  const kinds = (Object.keys(SERVERS) as ServerKind[]).filter((kind) => answers[kind]);
  const servers = Object.fromEntries(kinds.map((kind) => [kind, { ...SERVERS[kind], isLocal: kind !== 'mail' }]));
  const migrations = answers.migrations.slice(0, 1);
  return {
    name,
    folder: own.folder,
    service,
    port,
    listensLocally: false,
    servers,
    sqlite: answers.sqlite,
    prerequisites: [],
    migrations,
    files: {},
    unreachable: [],
    answering: [],
    standIns: [],
  };
}

export const withEnv = (setup: Setup, env: Readonly<Record<string, string>>): Setup => ({
  ...setup,
  service: { ...setup.service, env: { ...setup.service.env, ...env } },
});

const SMTP_PORTS = [25, 465, 587, 1_025, 2_525];
export const isMailPort = (port: number): boolean => SMTP_PORTS.includes(port);

const portOption = (kind: ServerKind, { port }: Place): { port?: number } =>
  port === SERVERS[kind].port || (kind === 'mail' && isMailPort(port)) ? {} : { port };

const forwards = (places: readonly (Place | undefined)[]): [number, string][] =>
  places.flatMap((place): [number, string][] => (place?.isLocal ? [[place.port, place.host]] : []));

/** A script runs in its package's folder, even if the tool that it starts is installed above. */
const needsRoot = ({ folder }: Setup, { entry }: Launch): boolean => posix.relative(folder, entry).startsWith('../');

/** The variables that a migration's script sets, beside the service's. */
const ownVariables = ({ service, needsOlderNode }: Setup, { env }: Launch): [string, string][] =>
  Object.entries(env)
    .filter(([name, value]) => service.env[name] !== value && (name === 'NODE_OPTIONS' || !(name in service.env)))
    .map(([name, value]) => [
      name,
      name === 'NODE_OPTIONS' && needsOlderNode ? `--require ./${OLDER_NODE} ${value}` : value,
    ]);

/** The generated files that programs load, named from the folder of the package. */
const loadedFiles = ({ migrations, needsOlderNode }: Setup): [string, string][] => [
  ...migrations.flatMap(({ generated }): [string, string][] => (generated ? [[generated.file, generated.text]] : [])),
  ...(needsOlderNode ? [[OLDER_NODE, OLDER_NODE_TEXT] as [string, string]] : []),
];

/** The generated files that the config needs, with their texts. */
export function companionsOf(setup: Setup): [path: string, text: string][] {
  const own = loadedFiles(setup).map(([name, text]): [string, string] => [posix.join(setup.folder, name), text]);
  if (setup.standIns.length > 0) own.push([STAND_IN, STAND_IN_TEXT]);
  if (setup.answering.length > 0) own.push([EMPTY_ANSWERS, EMPTY_ANSWERS_TEXT]);
  return own;
}

const otherPorts = ({ port }: Place): number[] => (port === 80 || port === 443 ? [] : [port]);

/** The files of `companionsOf` must be written. */
export function definitionFor(setup: Setup): SystemDefinition {
  const { postgres: db, redis: cache, mongodb: mongo, mysql: my, mail } = setup.servers;
  const program = (launch: Launch, places: readonly (Place | undefined)[]): Program => ({
    entry: launch.entry,
    args: launch.args,
    env: { ...setup.service.env, ...Object.fromEntries(ownVariables(setup, launch)) },
    localhost: Object.fromEntries(forwards(places)),
    files: setup.files,
    ...(needsRoot(setup, launch) && { root: setup.folder }),
  });
  const sql = setup.migrations.flatMap((each) => ('sql' in each ? pathToFileURL(each.sql) : []));
  const migrate = setup.migrations.flatMap((each) => ('sql' in each ? [] : program(each, [db ?? my ?? mongo])));
  const sqlite = setup.sqlite && { migrate, ...(setup.sqlite.file && { file: setup.sqlite.file, setup: sql }) };
  return {
    name: setup.name,
    services: {
      ...(db && {
        [db.host]: postgres({ setup: [...setup.prerequisites, ...sql], migrate, ...portOption('postgres', db) }),
      }),
      ...(my && { [my.host]: mysql({ ...(!db && { setup: sql, migrate }), ...portOption('mysql', my) }) }),
      ...(cache && { [cache.host]: redis({ persist: 'everysec', ...portOption('redis', cache) }) }),
      ...(mongo && { [mongo.host]: mongodb({ migrate: db || my ? [] : migrate, ...portOption('mongodb', mongo) }) }),
      ...(mail && { [mail.host]: smtp(portOption('mail', mail)) }),
      [SERVICE]: {
        ...program(setup.service, [db, my, cache, mongo, mail, ...setup.answering]),
        ...(sqlite && { sqlite }),
      },
    },
    outside: Object.fromEntries([
      ...setup.unreachable.map((host) => [host, unreachable()]),
      ...setup.answering.map((place) => [place.host, { entry: EMPTY_ANSWERS, ports: otherPorts(place) }]),
    ]),
    substitutes: Object.fromEntries(setup.standIns.map((name) => [name, STAND_IN])),
  };
}

const file = (path: string): string =>
  `file(${quoted(path.replace(/^(?!\.\.?\/)/, './').replace(/[%#?]/g, encodeURIComponent))})`;
const key = (name: string): string => (/^([A-Za-z_]\w*|\d+)$/.test(name) ? name : quoted(name));
const object = (members: readonly string[]): string => (members.length === 0 ? '' : `{ ${members.join(', ')} }`);
const when = (condition: unknown, ...texts: string[]): string[] => (condition ? texts : []);
const pairs = (entries: readonly (readonly [string | number, string])[]): string[] =>
  entries.map(([name, value]) => `${key(String(name))}: ${quoted(value)}`);

function programText(
  setup: Setup,
  launch: Launch,
  places: readonly (Place | undefined)[],
  more: readonly string[] = [],
): string {
  const [own, local] = [pairs(ownVariables(setup, launch)), pairs(forwards(places))];
  const files = pairs(Object.entries(setup.files));
  return object([
    `entry: ${file(launch.entry)}`,
    ...when(needsRoot(setup, launch), `root: ${file(`${setup.folder}/`)}`),
    ...when(launch.args.length, `args: [${launch.args.map(quoted).join(', ')}]`),
    own.length === 0 ? 'env' : `env: ${object(['...env', ...own])}`,
    ...when(local.length, `localhost: ${object(local)}`),
    ...when(files.length, `files: ${object(files)}`),
    ...more,
  ]);
}

function serviceLines(setup: Setup): string[] {
  const { postgres: db, redis: cache, mongodb: mongo, mysql: my, mail } = setup.servers;
  const port = (kind: ServerKind, place: Place): string[] => when(portOption(kind, place).port, `port: ${place.port}`);
  const scripts = [
    ...setup.prerequisites.map(quoted),
    ...setup.migrations.flatMap((each) => ('sql' in each ? file(each.sql) : [])),
  ];
  const sql = when(scripts.length, `setup: ${scripts.length > 1 ? `[${scripts.join(', ')}]` : scripts[0]}`);
  const programs = setup.migrations.flatMap((each) =>
    'sql' in each ? [] : programText(setup, each, [db ?? my ?? mongo]),
  );
  const migrate = programs.length > 1 ? `[\n${programs.map((each) => `      ${each},\n`).join('')}    ]` : programs[0];
  const database = when(setup.sqlite?.file, `file: ${quoted(setup.sqlite?.file ?? '')}`);
  const sqlite = object([...database, ...sql, ...when(migrate, `migrate: ${migrate}`)]);
  return [
    ...(db
      ? [
          `${key(db.host)}: postgres(${object([...sql, ...when(migrate, `migrate: ${migrate}`), ...port('postgres', db)])}),`,
        ]
      : []),
    ...(my
      ? [
          `${key(my.host)}: mysql(${object([...when(!db, ...sql, ...when(migrate, `migrate: ${migrate}`)), ...port('mysql', my)])}),`,
        ]
      : []),
    ...(cache ? [`${key(cache.host)}: redis(${object(["persist: 'everysec'", ...port('redis', cache)])}),`] : []),
    ...(mongo
      ? [
          `${key(mongo.host)}: mongodb(${object([...when(!db && !my && migrate, `migrate: ${migrate}`), ...port('mongodb', mongo)])}),`,
        ]
      : []),
    ...(mail ? [`${key(mail.host)}: smtp(${object(port('mail', mail))}),`] : []),
    `${SERVICE}: ${programText(setup, setup.service, [db, my, cache, mongo, mail, ...setup.answering], when(setup.sqlite && sqlite, `sqlite: ${sqlite}`))},`,
  ];
}

const outsideLines = ({ unreachable: refusing, answering }: Setup): string[] => [
  ...when(
    refusing.length,
    '// The service calls these hosts, and here they refuse every connection. To let one answer, name a file with a',
    '// handler in the place of unreachable(), as docs/guides/outside-apis.md of firedrill explains.',
    ...refusing.map((host) => `${quoted(host)}: unreachable(),`),
  ),
  ...when(
    answering.length,
    '// Requests fail without these APIs. Their stand-in answers everything with an empty success.',
  ),
  ...answering.map((place) => {
    const ports = when(otherPorts(place).length, `ports: [${place.port}]`);
    return `${quoted(place.host)}: ${object([`entry: ${file(EMPTY_ANSWERS)}`, ...ports])},`;
  }),
];

const block = (name: string, lines: readonly string[]): string[] => [
  `  ${name}: {`,
  ...lines.map((line) => `    ${line}`),
  '  },',
];

/** What comes from the project enters the text as a string literal, never as code. */
export function configText(setup: Setup, hasClient: boolean): string {
  const { servers, port, standIns, turnSeconds } = setup;
  const imported = [
    'defineSystem',
    ...when(servers.postgres, 'postgres'),
    ...when(servers.redis, 'redis'),
    ...when(servers.mongodb, 'mongodb'),
    ...when(servers.mysql, 'mysql'),
    ...when(servers.mail, 'smtp'),
    ...when(setup.unreachable.length, 'unreachable'),
  ];
  const reach = setup.listensLocally
    ? `env: { BASE_URL: 'http://localhost:${port}' }, localhost: { ${port}: '${SERVICE}' }`
    : `env: { BASE_URL: 'http://${SERVICE}:${port}' }`;
  return [
    `import { ${imported.join(', ')} } from 'firedrill/node';`,
    '',
    'const file = (path: string) => new URL(path, import.meta.url);',
    '',
    ...when(
      turnSeconds,
      '// The boot takes longer than firedrill lets a program keep the processor by default.',
      `process.env.FIREDRILL_TURN_SECONDS ??= '${turnSeconds}';`,
      '',
    ),
    "// This is all of the service's environment. Neither .env nor the real environment gets in.",
    'const env = {',
    ...pairs(Object.entries(setup.service.env)).map((line) => `  ${line},`),
    '};',
    '',
    'export default defineSystem({',
    `  name: ${quoted(setup.name)},`,
    '  // Each key is a host, and the hosts reach each other by these names.',
    "  // A program's option `localhost` redirects its connections to localhost, in case an address is fixed in its code.",
    ...block('services', serviceLines(setup)),
    ...when(setup.unreachable.length + setup.answering.length, ...block('outside', outsideLines(setup))),
    ...when(
      standIns.length,
      ...block('substitutes', [
        '// These packages cannot run in the simulation. Their stand-in does nothing, so code that needs them is not tested.',
        ...standIns.map((name) => `${key(name)}: ${file(STAND_IN)},`),
      ]),
    ),
    `  journeys: [${file(JOURNEY)}],`,
    '  // CI logs and reports withhold what the programs print, because it may hold a secret. If this system has no real one:',
    '  // publishText: true,',
    ...when(hasClient, ...block('clients', [`client: { entry: ${file(CLIENT)}, ${reach} },`])),
    '  // These checks need no invariant; docs/guides/checks.md of firedrill explains them. Add your own as atEnd.',
    '  checks: true,',
    '});',
    '',
  ].join('\n');
}
