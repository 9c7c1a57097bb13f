/** Injects the faults of fault-kinds.ts. The other application has a host of its own. */

import { partOf } from '../../faults/kind.ts';
import { fired, type InjectionResult, later, type Strike } from '../../faults/strike.ts';
import { UserError } from '../../plan/user-error.ts';
import { FOREVER_US, type Steps } from '../../platform/host/tool.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { FILE_FAULT, POSTGRES_FAULT, RELEASE_FAULT } from './fault-kinds.ts';
import type { LargeFiles } from './large-files.ts';
import { inBackground } from './link.ts';
import { PostgresClient } from './postgres/client.ts';
import { RedisClient } from './redis/client.ts';
import { machineAt, type Platform, type Service, type Site, serviceOn } from './site.ts';

/** Coverage points that a scenario can require. */
export const INCIDENT_MARKS = { idle: 'postgres-session-left-open', full: 'redis-out-of-memory' } as const;

/** The keys of one round trip hold at most so many bytes. */
const BATCH_BYTES = 262_144;

export function inject(site: Site, platform: Platform, files: LargeFiles, strike: Strike): InjectionResult {
  const { kind, label } = strike.fault;
  const machine = machineAt(site, strike.hosts[0]!);
  const service = serviceOn(site, machine);
  const wanted = kind === RELEASE_FAULT.kind || kind === FILE_FAULT.kind ? 'node' : partOf(kind);
  if (service === undefined || service.kind !== wanted) {
    const fitting = site.services.filter((each) => each.kind === wanted).map(({ host }) => host);
    throw new UserError(`fault ${label}: ${machine.name} cannot suffer ${kind}`, `aim it at ${fitting.join(' or ')}`);
  }
  if (kind === FILE_FAULT.kind) return files.inject(machine, strike);
  if (kind === RELEASE_FAULT.kind) platform.deploy(service, releaseOf(strike, service), strike.number('partition'));
  else if (!machine.isUp) return later('the server does not run');
  else inBackground(site.engine, (kind === POSTGRES_FAULT.kind ? leaveSessions : fill)(site, service, machine, strike));
  return fired();
}

function releaseOf(strike: Strike, { host, releases }: Service): string {
  const release = strike.choice('release');
  if (releases.includes(release)) return release;
  throw new UserError(
    `fault ${strike.fault.label}: ${host} has no release "${release}"`,
    `name one of ${releases.join(', ')} under params, or add it to operations.services.${host}.releases`,
  );
}

function* leaveSessions(site: Site, { port }: Service, machine: Machine, strike: Strike): Steps<void> {
  const { engine } = site;
  const fail = (problem: string, remedy: string): never => {
    throw new UserError(`fault ${strike.fault.label}: ${problem}`, remedy);
  };
  const databases = site.databases(machine).filter((name) => !name.startsWith('template'));
  const database = strike.choice('database') || (databases.find((name) => name !== 'postgres') ?? 'postgres');
  if (!databases.includes(database)) fail(`there is no database ${database}`, `name one of ${databases.join(', ')}`);
  const login = { user: strike.choice('user'), database, application: strike.choice('application') };
  function* run(client: PostgresClient): Steps<void> {
    for (const output of yield* client.query(strike.choice('sql'), FOREVER_US)) {
      if (output.kind === 'error' && output.fields.get('C')?.startsWith('42'))
        fail(`its SQL fails: ${output.fields.get('M')}`, 'correct the parameter sql');
    }
    if (!client.isLost) engine.world.mark(INCIDENT_MARKS.idle, machine.id);
  }
  for (let left = strike.number('sessions'); left > 0; left--) {
    const client = yield* PostgresClient.open(site, machineAt(site, site.neighbour), machine, port, login, FOREVER_US);
    if (!(client instanceof PostgresClient)) return;
    inBackground(engine, run(client));
  }
}

function* fill(site: Site, { port, password }: Service, machine: Machine, strike: Strike): Steps<void> {
  const client = yield* RedisClient.open(site, machineAt(site, site.neighbour), machine, port, FOREVER_US);
  if (typeof client === 'string') return;
  if (password !== '') yield* client.ask(['AUTH', password], FOREVER_US);
  const [keys, bytes] = [strike.number('keys'), strike.number('valueBytes')];
  const batch = Math.max(1, Math.floor(BATCH_BYTES / bytes));
  let reply: string | undefined = '+OK';
  for (let at = 0; at < keys && reply?.startsWith('+'); at += batch) {
    // SETRANGE makes the value inside the server. Sent whole, it would count as memory of the connection, which is
    // freed again, and the server would be left just below its limit.
    const commands = Array.from({ length: Math.min(batch, keys - at) }, (_, offset) => [
      'SETRANGE',
      `${strike.choice('prefix')}${at + offset + 1}`,
      bytes - 1,
      'x',
    ]);
    client.send(...commands);
    for (const _ of commands) reply = (yield* client.next(FOREVER_US))?.replace(/^:/, '+');
  }
  if (reply?.startsWith('-OOM')) site.engine.world.mark(INCIDENT_MARKS.full, machine.id);
  client.close();
}
