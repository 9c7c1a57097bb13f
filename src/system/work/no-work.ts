/** Decides whether the run without faults did any work. docs/reference/explore.md gives the rules. */
import { listText } from '../../report/explain/words.ts';
import type { Definition } from '../definition/definition.ts';
import type { Failed } from './answers.ts';
import type { Meter, ProgramHosts } from './meter.ts';

/** Why a run did no work. */
export interface NoWork {
  readonly cause: string;
  readonly remedy: string;
  /** The service turned the clients away, or was never asked. So a client or check that fails has found no bug. */
  readonly isSetUp: boolean;
}

export function noWorkIn(meter: Meter, definition: Definition<unknown>): NoWork | undefined {
  const { answers, requests, clients, programs } = meter;
  if (programs === undefined) return withoutMessages(meter);
  // A client that waits for /health and is then turned away has not tested anything.
  const asked = answers.requests.total > 0 ? answers.requests : answers.probes;
  const hasOtherTraffic = requests.otherSinceUs < Infinity;
  if (asked.total > 0 && asked.succeeded === 0 && !hasOtherTraffic) return allFailed([...asked.failed.values()], meter);
  if (asked.total > 0 || hasOtherTraffic) {
    const isOnlyProbed = asked === answers.probes && !hasOtherTraffic;
    const hasReached = (host: number): boolean => meter.reached.has(host) || (isOnlyProbed && meter.probed.has(host));
    return (
      (isOnlyProbed ? neverConnected(meter) : undefined) ?? unusedDatabase(meter, hasReached, 'no request reached')
    );
  }
  const unasked =
    clients.length > 0 ? (neverConnected(meter) ?? silentClients(meter)) : withoutClients(meter, definition);
  return unasked ?? unusedDatabase(meter, (host) => meter.used.has(host), 'nothing sent a statement to');
}

function withoutMessages({ clients, senders }: Meter): NoWork | undefined {
  if (clients.length === 0 || senders.size > 0) return undefined;
  return { cause: 'no host sent a message', remedy: 'let the clients send messages to the services', isSetUp: false };
}

export const answerText = (status: number | null): string => (status === null ? 'no answer' : `${status}`);

function allFailed(failed: readonly Failed[], { answers }: Meter): NoWork {
  const countOf = (some: readonly Failed[]): number => some.reduce((sum, { count }) => sum + count, 0);
  const groups = [...Map.groupBy(failed, ({ status }) => status)].sort(
    ([, one], [, other]) => countOf(other) - countOf(one),
  );
  const [status] = groups[0]!;
  const total = countOf(failed);
  const all = total === 1 ? 'the only request' : `all ${total} requests`;
  const but = answers.requests.total > 0 && answers.probes.succeeded > 0 ? ', apart from health checks' : '';
  const parts = groups.map(([each, some]) => `${countOf(some)} got ${answerText(each)}`);
  return {
    cause: `${groups.length === 1 ? `${all} got ${answerText(status)}` : `${all} failed: ${listText(parts)}`}${but}`,
    remedy: remedyFor(status),
    isSetUp: failed.every((each) => each.status !== null && each.status < 500),
  };
}

function remedyFor(status: number | null): string {
  if (status === null) return 'check that the service answers on that port, and that the clients wait long enough';
  if (status >= 500) return "check the service's environment, and that its database has its tables";
  if (status === 401 || status === 403)
    return 'give the clients valid credentials; a token must hold at the date of the simulation, not that of today';
  if (status === 404 || status === 405) return "check the clients' paths, and their base path";
  return status < 400
    ? 'let the clients log in first, or use the URL to which they are sent'
    : "correct the clients' requests";
}

/** The programs that listen, each with its ports. */
function listeners({
  world,
  services,
  programs,
  ports,
}: Meter): { host: number; name: string; ports: readonly number[] }[] {
  return world.machines
    .slice(0, services)
    .map(({ id, name }) => ({ host: id, name, ports: ports[id]! }))
    .filter(({ host, ports }) => ports.length > 0 && !programs!.servers.some((server) => server.host === host));
}

function neverConnected(meter: Meter): NoWork | undefined {
  const [first] = meter.requests.refused;
  if (first === undefined) return undefined;
  const [place, { host, port, attempts }] = first;
  const ports = meter.ports[host]!;
  const { name } = meter.world.machines[host]!;
  const cause = `${attempts === 1 ? 'the only attempt' : `all ${attempts} attempts`} to connect to ${place} failed`;
  if (ports.length === 0)
    return {
      cause: `${cause}, and ${name} listens on no port`,
      remedy: `check that the entry of ${name} starts its server, and let the clients wait until it has`,
      isSetUp: false,
    };
  if (!ports.includes(port))
    return {
      cause: `${cause}, and ${name} listens on port ${listText(ports.map(String))}`,
      remedy: 'use the same port in the clients and the service',
      isSetUp: true,
    };
  const remedy = `let the clients wait until ${name} listens; if it listens only on localhost, give them the option \`localhost\``;
  return { cause, remedy, isSetUp: true };
}

/** Services that talk among themselves may have a client that only sets the length of the run. */
function silentClients(meter: Meter): NoWork | undefined {
  const waiting = listeners(meter).find(({ host }) => !meter.visited.has(host) || meter.requests.connected.has(host));
  if (waiting === undefined || meter.requests.hasSilentWork) return undefined;
  return {
    cause: 'the clients sent nothing to any service',
    remedy: `check that they have something to send, and send it to ${waiting.name}:${waiting.ports[0]}, not to localhost`,
    isSetUp: false,
  };
}

/** Only a server that waits in vain does no work. An empty list of clients comes from a pattern that matches no file. */
function withoutClients(meter: Meter, { clients, auditors, atEnd }: Definition<unknown>): NoWork | undefined {
  const waiting = listeners(meter);
  const isChecked = atEnd !== undefined || auditors !== undefined;
  const isIdle = waiting.length > 0 && !waiting.some(({ host }) => meter.visited.has(host));
  if (!isIdle || (clients === undefined && (isChecked || meter.hasEffects))) return undefined;
  return {
    cause: `the system has no client, and nothing connected to ${listText(waiting.map(({ name }) => name))}`,
    remedy: clients === undefined ? 'add `clients` or `journeys`' : 'check why `clients` is empty',
    isSetUp: false,
  };
}

/** The real servers that hold data of their own. A replica connects to its primary, and is reached through that. */
export function storesOf({ programs, callers }: Meter): ProgramHosts['servers'] {
  return (programs?.servers ?? []).filter(({ host, definedBy }) => definedBy !== 'smtp' && !callers.has(host));
}

/** Redis beside a database that is in use is often a cache or a queue that only some routes need. */
function unusedDatabase(meter: Meter, hasReached: (host: number) => boolean, words: string): NoWork | undefined {
  const stores = storesOf(meter);
  const idle = stores.filter(({ host }) => !hasReached(host));
  const missed = idle.length === stores.length ? idle : idle.filter(({ definedBy }) => definedBy !== 'redis');
  if (missed.length === 0) return undefined;
  const names = listText(missed.map(({ name }) => name));
  return {
    cause: `${words} the database${missed.length === 1 ? '' : 's'} ${names}`,
    remedy: `check that the service connects to ${names}, and send a request that needs it; work after the clients' end may need \`settleMs\``,
    isSetUp: false,
  };
}
