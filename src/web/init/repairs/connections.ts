/** Repairs for connections that lead nowhere. */
import type { Answers } from '../answers.ts';
import type { Boot } from '../boot.ts';
import type { Connection } from '../observed.ts';
import { type Change, isMailPort, SERVERS, SERVICE, type ServerKind, type Setup, withEnv } from '../setup.ts';
import { hasErrors, hasWrite, type Situation } from '../symptoms.ts';

const TITLES = {
  postgres: 'PostgreSQL',
  redis: 'Redis',
  mongodb: 'MongoDB',
  mysql: 'MySQL',
  mail: 'a mail server',
} as const;
const LOCAL = /^(localhost|127\.[\d.]+|::1|0\.0\.0\.0)$/;
const HOST_NAME = /^[a-z][a-z0-9.-]*$/;

/** The host that a migration has called without the driver of a database, as for a version check. */
export function outsideHostOf({ diagnosis }: Boot): string | undefined {
  if (diagnosis?.code !== 'unknown-host' || diagnosis.port !== 0 || !diagnosis.host.includes('.')) return undefined;
  const isDriver = /node_modules\/(pg|postgres|mysql2?|mariadb|mongodb|[@.]?prisma)\b/.test(diagnosis.site);
  return isDriver ? undefined : diagnosis.host;
}

/** A migration has no observer, so its connections are known only from its error. */
export function connectionsOf(boot: Boot): Connection[] {
  const { observed, diagnosis, store } = boot;
  if (store !== undefined) {
    if (outsideHostOf(boot) !== undefined) return [];
    if (diagnosis?.code === 'unknown-host') return [{ host: diagnosis.host, port: diagnosis.port, callers: [store] }];
    const port = /ECONNREFUSED 127\.0\.0\.1:(\d+)/.exec(boot.failure)?.[1];
    return port === undefined ? [] : [{ host: '127.0.0.1', port: Number(port), callers: [store] }];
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

export const missingHosts = ({ setup, boot, answers }: Situation): Change[] =>
  connectionsOf(boot).flatMap((each) => changeFor(each, setup, answers));

function changeFor(connection: Connection, setup: Setup, { options }: Answers): Change[] {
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

/** A request that fails because it cannot reach an API, as when a registration sends a mail, may get by with an empty answer. */
export function emptyAnswers({ setup, boot }: Situation): Change[] {
  if (hasWrite(boot) && !hasErrors(boot)) return [];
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
