import { addressOf } from '../../../platform/host/host-fleet.ts';
import type { Caller } from '../runtime/calls.ts';
import { unmodelled } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import type { Task } from '../runtime/tasks.ts';
import type { Clients } from './clients.ts';
import { error, integerOf, pairsOf } from './commands.ts';
import { bytesOf, type Keyspace } from './keyspace.ts';
import { POLICIES, type Policy, type RedisOptions } from './options.ts';
import type { Persistence } from './persistence.ts';
import { REDIS_PORT, type Reply } from './protocol.ts';
import type { Replication } from './replication.ts';

export interface Administered extends Service {
  readonly options: RedisOptions;
  readonly keyspace: Keyspace;
  readonly clients: Clients;
  readonly persistence: Persistence;
  readonly replication: Replication;
  readonly isOpen: boolean;
  /** The newest first, as SLOWLOG GET lists them. */
  readonly slowCommands: Reply[];
  maxMemoryBytes: number;
  policy: Policy;
}

/** The default of `slowlog-log-slower-than`. */
export const SLOW_US = 10_000;

/** The commands that are about the server and not about keys. */
export function* administer(server: Administered, words: readonly string[], caller: Caller): Task<Reply> {
  const { persistence, keyspace } = server;
  const line = words.join(' ').toLowerCase();
  const [name = '', ...args] = line.split(' ');
  if (name === 'ping') return words[1] ?? 'PONG';
  if (name === 'info') return info(server, args);
  if (line === 'save') return (yield* persistence.save()) ? 'OK' : error('ERR');
  if (line === 'lastsave') return Math.floor((server.options.startWallMs + persistence.savedUs / 1_000) / 1_000);
  if (line === 'client kill type normal') return server.clients.closeAllBut(caller);
  if (line.startsWith('config get '))
    return args
      .slice(1)
      .flatMap((each) => (each === 'maxmemory*' ? ['maxmemory', 'maxmemory-policy'] : each))
      .flatMap((each) => [each, String(setting(server, each))]);
  if (line === 'client list')
    return [...server.clients.callers]
      .map(({ host }, at) => `id=${at + 1} addr=${addressOf({ id: host })} db=0`)
      .join('\n');
  if (/^slowlog (?:get|len|reset)/.test(line)) return slowLog(server, args);
  if (line === 'memory stats') return ['total.allocated', keyspace.usedBytes, 'keys.count', keyspace.items.size];
  if (line === 'role') return server.replication.master < 0 ? 'master' : 'slave';
  // The latency monitor is off unless it is configured.
  if (/^latency (?:latest|history \S+)$/.test(line)) return [];
  // The model has no fragmentation to purge.
  if (line === 'memory purge') return 'OK';
  if (line.startsWith('memory usage ')) {
    const item = keyspace.peek(words[2] ?? '');
    return item === undefined ? null : bytesOf(words[2] ?? '', item);
  }
  if (line === 'bgsave' || line === 'bgrewriteaof') server.spawn(persistence.save());
  else if (line === 'replicaof no one') server.replication.master = -1;
  else if (line.startsWith('config set ')) for (const pair of pairsOf(args.slice(1))) configure(server, ...pair);
  else unmodelled(`the command ${(/^(client|config|memory|replicaof)$/.test(name) ? line : name).toUpperCase()}`);
  if (line === 'bgrewriteaof') return 'Background append only file rewriting started';
  return line === 'bgsave' ? 'Background saving started' : 'OK';
}

function slowLog({ slowCommands }: Administered, [verb, count = '10']: readonly string[]): Reply {
  if (verb === 'get') return slowCommands.slice(0, integerOf(count));
  if (verb === 'len') return slowCommands.length;
  slowCommands.length = 0;
  return 'OK';
}

function setting({ maxMemoryBytes, policy, clients, persistence }: Administered, name: string): string | number {
  if (name === 'appendfsync') return persistence.mode === 'aof-always' ? 'always' : 'everysec';
  if (name === 'dbfilename') return 'dump.rdb';
  if (name === 'slowlog-log-slower-than') return SLOW_US;
  if (name === 'maxmemory') return maxMemoryBytes;
  if (name === 'maxmemory-policy') return policy;
  if (name === 'maxclients') return clients.limit;
  if (name === 'appendonly') return persistence.mode.startsWith('aof') ? 'yes' : 'no';
  return name === 'timeout' ? clients.idleSecondsMax : unmodelled(`CONFIG GET ${name}`);
}

function configure(server: Administered, name: string, value: string): void {
  const lacking = (): never => unmodelled(`CONFIG SET ${name} ${value}`);
  if (name === 'maxmemory') server.maxMemoryBytes = memoryOf(value);
  else if (name === 'maxmemory-policy') server.policy = POLICIES.find((each) => each === value) ?? lacking();
  else if (name === 'maxclients') server.clients.limit = integerOf(value);
  else if (name === 'timeout') server.clients.idleSecondsMax = integerOf(value);
  else lacking();
}

/** `1g` is 1000 of 1000 of 1000 bytes, `1gb` the same with 1024. */
function memoryOf(text: string): number {
  const [, count, unit = ' ', binary] =
    /^(\d+)([kmg])?(b)?$/.exec(text) ?? error('ERR argument must be a memory value');
  let bytes = Number(count);
  for (let steps = ' kmg'.indexOf(unit); steps > 0; steps--) bytes *= binary === undefined ? 1_000 : 1_024;
  return bytes;
}

function human(bytes: number, units = 'BKMGT'): string {
  if (bytes >= 1_024 && units.length > 1) return human(bytes / 1_024, units.slice(1));
  return `${units[0] === 'B' ? bytes : bytes.toFixed(2)}${units[0]}`;
}

function info(server: Administered, wanted: readonly string[]): string {
  const { keyspace, clients, persistence, replication, maxMemoryBytes } = server;
  keyspace.sweep();
  const { usedBytes, removals, items } = keyspace;
  const expiring = [...items.values()].filter(({ expiresUs }) => expiresUs !== null).length;
  const role = replication.master < 0 ? 'master' : `slave master_link_status:${replication.isLinkUp ? 'up' : 'down'}`;
  const sections = [
    `Server redis_mode:standalone tcp_port:${REDIS_PORT}`,
    `Clients connected_clients:${clients.count} maxclients:${clients.limit}`,
    `Memory used_memory:${usedBytes} used_memory_human:${human(usedBytes)} maxmemory:${maxMemoryBytes}
      maxmemory_human:${human(maxMemoryBytes)} maxmemory_policy:${server.policy}`,
    `Persistence loading:${Number(!server.isOpen)} rdb_last_bgsave_status:${persistence.isFailing ? 'err' : 'ok'}
      aof_enabled:${Number(persistence.mode.startsWith('aof'))}`,
    `Stats rejected_connections:${clients.rejected} expired_keys:${removals.expired} evicted_keys:${removals.evicted}`,
    `Replication role:${role} connected_slaves:${replication.replicas}`,
    `Keyspace${items.size === 0 ? '' : ` db0:keys=${items.size},expires=${expiring}`}`,
  ].map((section) => section.split(/\s+/));
  const named = (name: string) => sections.find(([head]) => head?.toLowerCase() === name) ?? unmodelled(`INFO ${name}`);
  const chosen = wanted.length === 0 || wanted.includes('all') ? sections : wanted.map(named);
  return chosen.map((section) => `# ${section.join('\r\n')}\r\n`).join('\r\n');
}
