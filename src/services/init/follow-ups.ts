/** What to change in the system after a boot. */
import type { Answers } from './answers.ts';
import type { Boot } from './boot.ts';
import { endedInTime, OLDER_NODE, offline, REMOVED_FROM_NODE, rolesFrom } from './companions.ts';
import { PLACEHOLDER } from './environment.ts';
import type { Connection } from './observed.ts';
import { isFile } from './project.ts';
import { type Change, isMailPort, SERVERS, SERVICE, type ServerKind, type Setup, withEnv } from './setup.ts';
import { isStoreClient, nameOfMigration } from './stores.ts';
import { complaintOf, hasWrite, lacksRows, missingPrerequisites } from './symptoms.ts';
import { madeUpKey, variableChanges } from './variables.ts';

export interface NeededChange extends Change {
  /** The same for a config that the user must change. */
  readonly advice: string;
}

const TITLES = {
  postgres: 'PostgreSQL',
  redis: 'Redis',
  mongodb: 'MongoDB',
  mysql: 'MySQL',
  mail: 'a mail server',
} as const;
const LOCAL = /^(localhost|127\.[\d.]+|::1|0\.0\.0\.0)$/;
const HOST_NAME = /^[a-z][a-z0-9.-]*$/;
const NEVER_ENDS = /^.*(does not end|not ended|still run)/;
const LACKS_ENV_FILE =
  /(find|load|\bno|missing) (the |a )?\.env\s|\s\.env (file )?(is |was )?(not found|missing|does not exist)/i;
const LONG_TURN_SECONDS = 120;
/** Packages that only find and load the native addon of another. */
const ADDON_LOADERS = /^(bindings|node-gyp-build.*|(@mapbox\/)?node-pre-gyp|require-in-the-middle|pirates)$/;

/** Clients of outside services, which check their credentials or their address as soon as they are set up. */
const OUTSIDE_CLIENTS =
  /^(firebase(-admin)?|twilio|minio|cloudinary|web-push|stripe|razorpay|resend|mailgun.*|openai|pusher|imagekit|newrelic|@(supabase|google-cloud|azure|sendgrid|vonage)\/.*)$/;

const FOR_OLDER_NODE: NeededChange = {
  text: `The programs load ${OLDER_NODE}, because they use functions of node:util that Node 23 has removed.`,
  advice: 'The service uses a function of node:util that Node 23 has removed. Update the package that calls it.',
  apply: (now) => ({
    ...withEnv(now, { NODE_OPTIONS: `--require ./${OLDER_NODE} ${now.service.env['NODE_OPTIONS'] ?? ''}`.trim() }),
    needsOlderNode: true,
  }),
};

/** Changes that follow from what was seen. They are made together. */
export function neededChanges(setup: Setup, boot: Boot, answers: Answers): NeededChange[] {
  const complaint = complaintOf(boot);
  const envFiles = [...complaint.matchAll(/ENOENT[^\n]*?['"](?:\/app\/|\.\/)?((?:[\w-]+\/)*\.env[\w.-]*)['"]/g)].map(
    ([, name]) => name!,
  );
  if (LACKS_ENV_FILE.test(complaint)) envFiles.push('.env');
  return [
    ...connectionsOf(boot).flatMap((each) => changeFor(each, setup, answers)),
    ...envFiles.map((name) => ({
      text: `The programs get an empty ${name}, because they do not start without one.`,
      advice: `The programs do not start without ${name}. Give them \`files: { '${name}': '' }\`.`,
      apply: (now: Setup) => ({ ...now, files: { ...now.files, [name]: '' } }),
    })),
    ...missingFiles(complaint),
    ...(setup.servers.postgres === undefined ? [] : missingPrerequisites(boot)).map((statement) => ({
      text: `The database first gets ${statement}, because the project needs it.`,
      advice: `The database needs ${statement}. Put that first in the \`setup\` of postgres().`,
      apply: (now: Setup) => ({ ...now, prerequisites: [...now.prerequisites, statement] }),
    })),
    ...KNOWN_NEEDS.filter(([error]) => error.test([complaint, ...boot.printed].join())).map(([, name, value]) => ({
      text: `${name} is ${value}, because a package needs it.`,
      advice: `A package needs the variable ${name}=${value}.`,
      apply: (now: Setup) => withEnv(now, { [name]: value }),
    })),
    ...(boot.reached === 'answers' ? [] : standInFor(boot.failure, setup)),
    ...(REMOVED_FROM_NODE.test([complaint, ...boot.printed].join()) ? [FOR_OLDER_NODE] : []),
    ...(/has not returned to the event loop/.test(boot.failure)
      ? [
          {
            text: `A program may keep the processor for ${LONG_TURN_SECONDS} s, because the boot is slow.`,
            advice: `The boot is slow. Set FIREDRILL_TURN_SECONDS=${LONG_TURN_SECONDS}.`,
            apply: (now: Setup) => ({ ...now, turnSeconds: LONG_TURN_SECONDS }),
          },
        ]
      : []),
  ];
}

/** Errors of packages that a variable cures. A shell, or the tool that runs TypeScript, would have set it. */
const KNOWN_NEEDS = [
  [/no PostgreSQL user name specified/, 'PGUSER', 'postgres'],
  [/autoload cannot import \w+ at .*\.ts/, 'TS_NODE_DEV', 'true'],
] as const;

/** Git mostly ignores keys and the folder of the logs. */
function missingFiles(complaint: string): NeededChange[] {
  const paths = [...complaint.matchAll(/ENOENT[^\n]*?open '(?:\/app\/|\.\/)?([\w/.-]+\.(?:pem|key|crt|pub|log))'/g)];
  return paths.map(([, path]) => {
    const isLog = path!.endsWith('.log');
    return {
      text: `The programs get ${isLog ? 'an empty' : 'a made-up key as'} ${path}, because they need that file.`,
      advice: `The programs need ${path}. Give it to them under \`files\`.`,
      apply: (now) => ({ ...now, files: { ...now.files, [path!]: isLog ? '' : madeUpKey(path!) } }),
    };
  });
}

/** The host that a migration has called without the driver of a database, as for a version check. */
function callHomeIn(failure: string): string | undefined {
  const [, site, host] = /^(.*): the network beyond the system's hosts \(([\w-]+(?:\.[\w-]+)+)\)/.exec(failure) ?? [];
  return /node_modules\/(pg|postgres|mysql2?|mariadb|mongodb|[@.]?prisma)\b/.test(site ?? '') ? undefined : host;
}

/** A migration has no observer, so its connections are known only from its error. */
export function connectionsOf({ observed, failure, reached }: Boot): Connection[] {
  if (reached === 'no schema') {
    const [, host, port] =
      /system's hosts \(([\w.-]+)\)/.exec(failure) ?? /ECONNREFUSED (127\.0\.0\.1):(\d+)/.exec(failure) ?? [];
    return host === undefined || callHomeIn(failure) !== undefined
      ? []
      : [{ host, port: Number(port ?? 0), callers: [/\b(mongodb|mysql): the migration/.exec(failure)?.[1] ?? 'pg'] }];
  }
  const all = observed.flatMap(({ fails }) =>
    fails === undefined ? [] : { ...fails, host: fails.host.toLowerCase() },
  );
  return all.filter(({ host, port }) => port !== 0 || !all.some((each) => each.host === host && each.port !== 0));
}

function kindOf({ host, port, callers }: Connection): ServerKind | undefined {
  const has = (name: RegExp): boolean => callers.some((each) => name.test(each));
  if (has(/^(pg|postgres)$/) || port === SERVERS.postgres.port) return 'postgres';
  if (has(/redis|valkey/) || port === SERVERS.redis.port) return 'redis';
  if (has(/^mongodb/) || port === SERVERS.mongodb.port) return 'mongodb';
  if (has(/^(mysql2?|mariadb)$/) || port === SERVERS.mysql.port) return 'mysql';
  return has(/mailer|smtp/) || isMailPort(port) || (port === 0 && /smtp|mail/.test(host)) ? 'mail' : undefined;
}

function changeFor(connection: Connection, setup: Setup, { options }: Answers): NeededChange[] {
  const { host } = connection;
  const kind = kindOf(connection);
  const isLocal = LOCAL.test(host);
  if (host === SERVICE || setup.unreachable.includes(host) || setup.answering.some((each) => each.host === host))
    return [];
  if (kind === undefined || (kind !== 'mail' && options[kind] === false)) {
    if (
      isLocal ||
      connection.port === 0 ||
      !HOST_NAME.test(host) ||
      Object.values(setup.servers).some((each) => each.host === host)
    )
      return [];
    const text = `${host} is an unreachable outside host. The service calls it.`;
    const advice = `The service calls ${host}. Add \`outside: { '${host}': unreachable() }\` to the config.`;
    return [{ text, advice, apply: (now) => ({ ...now, unreachable: [...now.unreachable, host] }) }];
  }
  const known = setup.servers[kind];
  const port = connection.port || (known ?? SERVERS[kind]).port;
  if (known?.port === port && (isLocal ? known.isLocal : known.host === host)) return [];
  const apply = (now: Setup): Setup => {
    const old = now.servers[kind] ?? SERVERS[kind];
    // A name that no variable has is fixed in the code, so the server gets that name.
    const isFixed = !isLocal && HOST_NAME.test(host) && Object.keys(renamed(now, host, old.host)).length === 0;
    const place = { host: isFixed ? host : old.host, port, isLocal: isLocal || kind !== 'mail' };
    const moved = withEnv(now, isLocal ? {} : isFixed ? renamed(now, old.host, host) : renamed(now, host, old.host));
    const ports = kind === 'mail' ? {} : renamed(moved, String(old.port), String(port));
    return { ...withEnv(moved, ports), servers: { ...now.servers, [kind]: place } };
  };
  const fact = `The service looks for ${TITLES[kind]} at ${host}:${port}`;
  return [{ text: `${fact}, so the config has one for it.`, advice: `${fact}, and the config has none there.`, apply }];
}

/** The variables that name a host or a port, with another in its place. */
function renamed({ service }: Setup, from: string, to: string): Record<string, string> {
  const text = from.replace(/[^\w-]/g, '\\$&');
  const inUrl = new RegExp(`(?<=@|//)${text}(?=[:/]|$)(?![^/]*@)|(?<=:)${text}(?=/|$)`, 'i');
  const entries = Object.entries(service.env).map(([name, value]): [string, string] => [
    name,
    /HOST|PORT|SERVER|ADDR/.test(name) && value.toLowerCase() === from ? to : value.replace(inUrl, to),
  ]);
  return Object.fromEntries(entries.filter(([name, value]) => value !== service.env[name]));
}

/** A package that cannot be loaded gets a stand-in, unless the data or the logins would then mean nothing. */
function standInFor(failure: string, setup: Setup): NeededChange[] {
  const [line = ''] = failure.split('\n');
  // The addon may also be one that the package's install script has not built.
  if (!/native addon.* is not simulated|Cannot find module '\.\.?\/(out|build|prebuilds)\//.test(line)) return [];
  const site = line.slice(0, line.indexOf(': '));
  const name = [...site.matchAll(/node_modules\/((?:@[^/]+\/)?[^/.][^/]*)(?=\/(?!node_modules))/g)]
    .map(([, each]) => each!)
    .findLast((each) => !ADDON_LOADERS.test(each));
  if (name === undefined || isStoreClient(name) || /argon|crypt|sodium|^(pg|postgres)$/.test(name)) return [];
  if (setup.standIns.includes(name)) return [];
  const text = `The package ${name} has a stand-in that does nothing, because it needs a native addon.`;
  const advice = `The package ${name} needs a native addon. Name a stand-in under \`substitutes\`.`;
  return [{ text, advice, apply: (now) => ({ ...now, standIns: [...now.standIns, name] }) }];
}

/** Changes that may help, the most likely first. Each is tried alone, and taken back if it does not. */
export function possibleChanges(setup: Setup, boot: Boot, answers: Answers): Change[] {
  const [answered, hasErrors] = [boot.reached === 'answers', complaintOf(boot).trim() !== ''];
  const isStuck = !hasWrite(boot);
  if (answered && !isStuck && !hasErrors && !lacksRows(boot)) return [];
  const [{ env, built, entry }, { seed }] = [setup.service, answers];
  const secrets = [
    ...new Set(boot.observed.flatMap(({ secret }) => (secret && !(secret in setup.files) ? secret : []))),
  ];
  const roles = boot.tables?.missingRoles;
  const when = (condition: boolean, text: string, apply: Change['apply']): Change[] =>
    condition ? [{ text, apply }] : [];
  // SQL files are loaded before any program runs.
  const maySeed =
    seed !== undefined && setup.migrations.length === 1 && ('entry' in seed || 'sql' in setup.migrations[0]!);
  const fromBuild = <Each extends object>(each: Each): Each =>
    'entry' in each && each.entry === entry ? { ...each, entry: built, built: undefined } : each;
  return [
    ...migrationChanges(setup, boot),
    ...variableChanges(setup, boot, answers),
    ...when(
      isStuck && secrets.length > 0,
      `These Docker secrets have made-up values: ${secrets.join(', ')}.`,
      (now) => ({
        ...now,
        files: { ...now.files, ...Object.fromEntries(secrets.map((path) => [path, PLACEHOLDER])) },
      }),
    ),
    ...when(
      isStuck && (hasErrors || !answered) && built !== undefined && isFile(built),
      `The service runs from ${built}, because its source does not ${answered ? 'work' : 'start'}.`,
      (now) => ({ ...now, service: fromBuild(now.service), migrations: now.migrations.map(fromBuild) }),
    ),
    ...when(
      answered && (isStuck || lacksRows(boot)) && maySeed,
      `The database gets its first rows from ${seed && nameOfMigration(seed)}.`,
      (now) => ({ ...now, migrations: [...now.migrations, seed!] }),
    ),
    ...when(
      roles !== undefined &&
        setup.migrations.length > 0 &&
        answers.own.uses(...(roles.isMysql ? ['mysql2', 'mysql'] : ['pg'])) !== undefined,
      'The empty table of roles gets made-up rows, because requests fail without them.',
      (now) => ({ ...now, migrations: [...now.migrations, rolesFrom(answers.own, roles!)] }),
    ),
    ...(hasErrors || isStuck ? emptyAnswersFor(setup, boot) : []),
    ...when(
      isStuck && !/^(development)?$/.test(env['NODE_ENV'] ?? '') && answers.options.env?.['NODE_ENV'] === undefined,
      `NODE_ENV is development, because the service does not work with ${env['NODE_ENV']}.`,
      (now) => withEnv(now, { NODE_ENV: 'development' }),
    ),
    ...(answered ? [] : [...clientStandIns(setup, boot, answers), ...otherEntries(setup, boot, answers)]),
  ];
}

export function migrationChanges({ migrations }: Setup, boot: Boot): Change[] {
  const last = migrations.at(-1);
  if (last === undefined) return [];
  if (boot.reached === 'no answer' && /\b(relation|type|constraint|column) .* already exists/.test(complaintOf(boot)))
    return [
      {
        text: `${nameOfMigration(migrations[0]!)} is left out, because the service creates its tables itself.`,
        apply: (now) => ({ ...now, migrations: [] }),
      },
    ];
  if (boot.reached !== 'no schema' || 'sql' in last || last.generated) return [];
  const host = callHomeIn(boot.failure);
  if (host !== undefined)
    return [
      {
        text: `${nameOfMigration(last)} calls ${host}, and does not find that host.`,
        apply: (now) => ({ ...now, migrations: now.migrations.with(-1, offline(last, host)) }),
      },
    ];
  if (!NEVER_ENDS.test(boot.failure)) return [];
  return [
    {
      text: `${nameOfMigration(last)} is ended after a while, because it leaves its connection open.`,
      apply: (now) => ({ ...now, migrations: now.migrations.with(-1, endedInTime(last)) }),
    },
  ];
}

/** The service dies while it sets up the client of an outside service, for which the project has no usable credentials. */
function clientStandIns({ standIns }: Setup, boot: Boot, { own }: Answers): Change[] {
  const stacks = [complaintOf(boot), ...boot.observed.flatMap(({ crash }) => crash ?? [])].join('\n');
  const sources = [...own.sources().values()].join('\n');
  const requests = new Set(
    [...sources.matchAll(/(?:from |(?:require|import)\()['"]([^'"]+)/g)].map(([, each]) => each!),
  );
  return Object.keys(own.manifest.dependencies ?? {})
    .filter((name) => OUTSIDE_CLIENTS.test(name) && !standIns.includes(name))
    .filter((name) => stacks.includes(`node_modules/${name}/`))
    .map((name) => ({
      text: `The package ${name} has a stand-in that does nothing, because it rejects the made-up settings.`,
      apply: (now) => ({
        ...now,
        standIns: [...now.standIns, name, ...[...requests].filter((each) => each.startsWith(`${name}/`))],
      }),
    }));
}

/** The start script may name a file that only exports the application, or the config of a process manager. */
function otherEntries({ service }: Setup, { failure }: Boot, { otherServices }: Answers): Change[] {
  if (!/exits with 0|has not listened|Cannot find module '\./.test(failure)) return [];
  return otherServices.map((other) => ({
    text: `The service starts from ${other.entry}, because ${service.entry} does not listen.`,
    mustAnswer: !/exits with 0/.test(failure),
    apply: (now) => ({ ...now, service: { ...other, env: { ...other.env, ...now.service.env } } }),
  }));
}

/** A request that fails because it cannot reach an API, as when a registration sends a mail, may get by with an empty answer. */
function emptyAnswersFor(setup: Setup, boot: Boot): Change[] {
  const calls = boot.visits.flatMap(({ works, calls: own = [] }) => (works ? [] : own));
  const places = calls
    .filter((each) => each.port > 0 && kindOf(each) === undefined)
    .filter(({ host }) => LOCAL.test(host) || setup.unreachable.includes(host))
    .map(({ host, port }) => (LOCAL.test(host) ? { host: `mock-${port}`, port, isLocal: true } : { host, port }));
  const added = [...new Map(places.map((each) => [each.host, each])).values()];
  const names = added.map(({ host, port, isLocal }) => (isLocal ? `localhost:${port}` : host));
  const apply = (now: Setup): Setup => ({
    ...now,
    unreachable: now.unreachable.filter((host) => !names.includes(host)),
    answering: [...now.answering, ...added],
  });
  const text = `A stand-in answers for ${names.join(', ')} with an empty success, because requests fail without it.`;
  return added.length === 0 ? [] : [{ text, apply }];
}
