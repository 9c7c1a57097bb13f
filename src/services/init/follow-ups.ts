/** What to change in the system after a boot. */
import type { Answers } from './answers.ts';
import type { Boot } from './boot.ts';
import { placeholderFor } from './environment.ts';
import type { Connection } from './observed.ts';
import { isFile } from './project.ts';
import { isMailPort, SERVERS, SERVICE, type ServerKind, type Setup } from './setup.ts';
import { isStoreClient } from './stores.ts';

export interface Change {
  /** A sentence about the config as it is afterwards. Each change is made only once, and this tells them apart. */
  readonly text: string;
  apply(setup: Setup): Setup;
}

export interface NeededChange extends Change {
  /** The same for a config that the user must change. */
  readonly advice: string;
}

const TITLES = { postgres: 'PostgreSQL', redis: 'Redis', mail: 'a mail server' } as const;
const LOCAL = /^(localhost|127\.[\d.]+|::1|0\.0\.0\.0)$/;
const HOST_NAME = /^[a-z][a-z0-9.-]*$/;
const LONG_TURN_SECONDS = 120;
/** Packages that only find and load the native addon of another. */
const ADDON_LOADERS = /^(bindings|node-gyp-build.*|(@mapbox\/)?node-pre-gyp|require-in-the-middle|pirates)$/;

const withEnv = (setup: Setup, env: Readonly<Record<string, string>>): Setup => ({
  ...setup,
  service: { ...setup.service, env: { ...setup.service.env, ...env } },
});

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
      apply: (now: Setup) => ({ ...now, emptyFiles: [...now.emptyFiles, name] }),
    })),
    ...(boot.reached === 'answers' ? [] : standInFor(boot.failure, setup)),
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
    return host === undefined ? [] : [{ host, port: Number(port ?? 0), callers: ['pg'] }];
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
  return has(/mailer|smtp/) || isMailPort(port) || (port === 0 && /smtp|mail/.test(host)) ? 'mail' : undefined;
}

function changeFor(connection: Connection, setup: Setup, { options }: Answers): NeededChange[] {
  const { host } = connection;
  const kind = kindOf(connection);
  const isLocal = LOCAL.test(host);
  if (host === SERVICE || setup.unreachable.includes(host)) return [];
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
  const complaint = complaintOf(boot);
  if (boot.reached === 'answers' && hasWrite(boot) && complaint.trim() === '' && !lacksRows(boot)) return [];
  const wanted = { port: setup.port, ...Object.fromEntries(Object.keys(setup.servers).map((kind) => [kind, true])) };
  const { env, built } = setup.service;
  const read = boot.observed.flatMap(({ variable }) => variable ?? []);
  const own = [...answers.unset, ...boot.observed.flatMap(({ variable, isOwn }) => (isOwn ? variable! : []))];
  const sources = [...answers.own.sources().values()];
  const named = (complaint.match(/\b[A-Z][A-Z0-9]*(_[A-Z0-9]+)+\b|\b(SECRET|HOST|KEY)\b/g) ?? []).filter(
    (name) =>
      !/^(ERR|E|MODULE|FST)_/.test(name) &&
      (name in env || read.includes(name) || sources.some((text) => text.includes(name))),
  );
  const filled = (names: readonly string[], otherwise?: string): Change[] => {
    const entries = [...new Set(names)]
      .filter((name) => !env[name] && !Object.hasOwn(answers.options.env ?? {}, name))
      .map((name) => [name, placeholderFor(name, wanted) ?? otherwise]);
    const given = Object.fromEntries(entries.filter(([, value]) => value));
    const text = `These variables have made-up values, because the service needs them: ${Object.keys(given).join(', ')}.`;
    return Object.keys(given).length === 0 ? [] : [{ text, apply: (now) => withEnv(now, given) }];
  };
  const { seed } = answers;
  const isEmpty = boot.reached === 'answers' && (!hasWrite(boot) || lacksRows(boot));
  return [
    ...filled(named, 'placeholder'),
    ...(complaint.trim() === '' ? [] : filled(own)),
    ...(boot.reached === 'no answer' && built !== undefined && isFile(built)
      ? [
          {
            text: `The service runs from ${built}, because its source does not start.`,
            apply: (now: Setup) => ({
              ...now,
              service: { entry: built, args: now.service.args, env: now.service.env },
            }),
          },
        ]
      : []),
    ...(isEmpty && seed !== undefined && setup.migrations.length === 1
      ? [
          {
            text: `The database gets its first rows from ${[seed.entry, ...seed.args].join(' ')}.`,
            apply: (now: Setup) => ({ ...now, migrations: [...now.migrations, seed] }),
          },
        ]
      : []),
  ];
}

/** Whether a request has failed for want of a row that no request creates, or for want of an account. */
function lacksRows({ observed, visits }: Boot): boolean {
  const isLoggedIn = visits.some(({ name, works }) => name === 'login' && works);
  return (
    observed.some(({ sqlError = '' }) => /is not present in table/.test(sqlError)) ||
    (!isLoggedIn && visits.some(({ response }) => response.status === 401))
  );
}

/** Whether the service has asked for a table that is not there. */
export function lacksTables(boot: Boot): boolean {
  const errors = [complaintOf(boot), ...boot.observed.map(({ sqlError }) => sqlError)];
  return /relation \\?"[^"]+" does not exist/.test(errors.join());
}
