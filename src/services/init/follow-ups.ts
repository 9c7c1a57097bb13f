/** What to change in the system after a boot. */
import type { Answers } from './answers.ts';
import type { Boot } from './boot.ts';
import { OLDER_NODE, REMOVED_FROM_NODE, rolesFrom } from './companions.ts';
import { PLACEHOLDER, placeholderFor, requiredValueFor } from './environment.ts';
import type { Connection } from './observed.ts';
import { isFile } from './project.ts';
import { isMailPort, SERVERS, SERVICE, type ServerKind, type Setup } from './setup.ts';
import { isStoreClient, nameOfMigration } from './stores.ts';

export interface Change {
  /** A sentence about the config as it is afterwards. Each change is made only once, and this tells them apart. */
  readonly text: string;
  apply(setup: Setup): Setup;
}

export interface NeededChange extends Change {
  /** The same for a config that the user must change. */
  readonly advice: string;
}

const TITLES = { postgres: 'PostgreSQL', redis: 'Redis', mongodb: 'MongoDB', mail: 'a mail server' } as const;
const LOCAL = /^(localhost|127\.[\d.]+|::1|0\.0\.0\.0)$/;
const HOST_NAME = /^[a-z][a-z0-9.-]*$/;
const LONG_TURN_SECONDS = 120;
/** Packages that only find and load the native addon of another. */
const ADDON_LOADERS = /^(bindings|node-gyp-build.*|(@mapbox\/)?node-pre-gyp|require-in-the-middle|pirates)$/;

const withEnv = (setup: Setup, env: Readonly<Record<string, string>>): Setup => ({
  ...setup,
  service: { ...setup.service, env: { ...setup.service.env, ...env } },
});

const FOR_OLDER_NODE: NeededChange = {
  text: `The programs load ${OLDER_NODE}, because they use functions of node:util that Node 23 has removed.`,
  advice: 'The service uses a function of node:util that Node 23 has removed. Update the package that calls it.',
  apply: (now) => ({
    ...withEnv(now, { NODE_OPTIONS: `--require ./${OLDER_NODE} ${now.service.env['NODE_OPTIONS'] ?? ''}`.trim() }),
    needsOlderNode: true,
  }),
};

/** All that is known about why the service does not work. */
const complaintOf = ({ failure, printed, reached, visits }: Boot): string =>
  reached === 'answers'
    ? [
        failure,
        ...visits
          .filter(({ response: { status } }) => status === 0 || status >= 500)
          .map(({ response }) => response.error ?? response.body),
      ].join('\n')
    : [failure, ...printed.slice(-60)].join('\n');

export const hasWrite = ({ visits }: Boot): boolean => visits.some(({ works, isWrite }) => works && isWrite);

/** Changes that follow from what was seen. They are made together. */
export function neededChanges(setup: Setup, boot: Boot, answers: Answers): NeededChange[] {
  const complaint = complaintOf(boot);
  const envFiles = [...complaint.matchAll(/ENOENT[^\n]*?['"](?:\/app\/|\.\/)?((?:[\w-]+\/)*\.env[\w.-]*)['"]/g)].map(
    ([, name]) => name!,
  );
  return [
    ...connectionsOf(boot).flatMap((each) => changeFor(each, setup, answers)),
    ...envFiles.map((name) => ({
      text: `The programs get an empty ${name}, because they do not start without one.`,
      advice: `The programs do not start without ${name}. Give them \`files: { '${name}': '' }\`.`,
      apply: (now: Setup) => ({ ...now, files: { ...now.files, [name]: '' } }),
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

/** A migration has no observer, so its connections are known only from its error. */
export function connectionsOf({ observed, failure, reached }: Boot): Connection[] {
  if (reached === 'no schema') {
    const [, host, port] =
      /system's hosts \(([\w.-]+)\)/.exec(failure) ?? /ECONNREFUSED (127\.0\.0\.1):(\d+)/.exec(failure) ?? [];
    return host === undefined
      ? []
      : [{ host, port: Number(port ?? 0), callers: [/mongodb:/.test(failure) ? 'mongodb' : 'pg'] }];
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
  if (!/is not simulated/.test(line)) return [];
  const site = line.slice(0, line.indexOf(': '));
  const name = [...site.matchAll(/node_modules\/((?:@[^/]+\/)?[^/.][^/]*)(?=\/(?!node_modules))/g)]
    .map(([, each]) => each!)
    .findLast((each) => !ADDON_LOADERS.test(each));
  if (name === undefined || isStoreClient(name) || /argon|crypt|sodium|^(pg|postgres)$/.test(name)) return [];
  if (!/native addon/.test(line) || setup.standIns.includes(name)) return [];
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
      roles !== undefined && setup.migrations.length > 0 && answers.own.uses('pg') !== undefined,
      'The empty table of roles gets made-up rows, because requests fail without them.',
      (now) => ({ ...now, migrations: [...now.migrations, rolesFrom(answers.own, roles!)] }),
    ),
    ...(hasErrors || isStuck ? emptyAnswersFor(setup, boot) : []),
    ...when(
      isStuck && env['NODE_ENV'] === 'production' && answers.options.env?.['NODE_ENV'] === undefined,
      'NODE_ENV is development, because the service does not work with production.',
      (now) => withEnv(now, { NODE_ENV: 'development' }),
    ),
  ];
}

/** The variables that an error names get a value, then all that the service misses, and at last the named ones get another. */
function variableChanges(setup: Setup, boot: Boot, answers: Answers): Change[] {
  const complaint = complaintOf(boot);
  const wanted = { port: setup.port, ...Object.fromEntries(Object.keys(setup.servers).map((kind) => [kind, true])) };
  const { env } = setup.service;
  const read = boot.observed.flatMap(({ variable }) => variable ?? []);
  const own = [...answers.unset, ...boot.observed.flatMap(({ variable, isOwn }) => (isOwn ? variable! : []))];
  const sources = [...answers.own.sources().values()].join('\n');
  const named = (complaint.match(/\b[A-Z][A-Z0-9]*(_[A-Z0-9]+)+\b|\b(SECRET|HOST|KEY)\b/g) ?? []).filter(
    (name) => !/^(ERR|E|MODULE|FST)_/.test(name) && (name in env || read.includes(name) || sources.includes(name)),
  );
  const usualValue = (name: string): string | undefined =>
    new RegExp(`\\b${name}\\b\\S* ===? ['"](dev|local)['"]`).exec(sources)?.[1] ?? placeholderFor(name, wanted);
  const change = (entries: readonly (readonly [string, string | undefined])[], why: string): Change[] => {
    const given = Object.fromEntries(
      entries.filter(
        ([name, value]) => value && value !== env[name] && !Object.hasOwn(answers.options.env ?? {}, name),
      ),
    ) as Record<string, string>;
    const text = `These variables have made-up values, because the service ${why}: ${Object.keys(given).join(', ')}.`;
    return Object.keys(given).length === 0 ? [] : [{ text, apply: (now) => withEnv(now, given) }];
  };
  const unset = (names: readonly string[]): string[] => names.filter((name) => !env[name]);
  const mayMiss = complaint.trim() !== '' || (!hasWrite(boot) && boot.visits.some(({ works }) => !works));
  return [
    ...change(
      unset(named).map((name) => [name, usualValue(name) ?? requiredValueFor(name)]),
      'needs them',
    ),
    ...change(
      unset(mayMiss ? own : []).map((name) => [name, usualValue(name)]),
      'needs them',
    ),
    ...change(
      named.filter((name) => env[name]).map((name) => [name, usualValue(name)]),
      'rejects those of the example',
    ),
  ];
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

/** Whether a request has failed for want of a row that no request creates, or for want of an account. */
function lacksRows({ sqlErrors, visits }: Boot): boolean {
  const isLoggedIn = visits.some(({ name, works }) => name === 'login' && works);
  return (
    sqlErrors.some((error) => /^insert or update .* violates foreign key/.test(error)) ||
    visits.some(
      ({ route, response }) => /^POST [^{]*$/.test(route) && /\brole\b.{0,20}not (found|exist)/i.test(response.body),
    ) ||
    (!isLoggedIn && visits.some(({ response }) => response.status === 401))
  );
}

/** Whether the service has no table at all, or has asked for one that is not there. */
export function lacksTables(boot: Boot): boolean {
  return (
    boot.tables?.isEmpty ||
    /no such table|(?<!of )relation \\?"[^"]+" does not exist/.test([complaintOf(boot), ...boot.sqlErrors].join())
  );
}
