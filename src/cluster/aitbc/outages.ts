import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { Postgres } from '../infrastructure/postgres/server.ts';
import { Redis } from '../infrastructure/redis/server.ts';
import { ChainNode } from './chain/chain-node.ts';
import { ROOT_BYTES } from './deployment/root-disk.ts';
import { AREAS, type Area } from './events.ts';
import type { App } from './layout.ts';
import { DATABASE_SLOTS, type Platform, REDIS_BYTES, REDIS_CLIENTS } from './platform.ts';

// Ground truth: the catalogue's post-conditions, read from the state of the world and never from the list of faults.

/** Post-conditions ask for usage below this share. */
const HIGH = 0.8;
const LAG_US_MAX: Us = 5 * SECOND;
const WAIT_US_MAX: Us = 5 * SECOND;
/** What Redis goes through in the 10 ms that a command may take. */
const ELEMENTS_MAX = 20_000;

/** What is wrong in an area now, in one line; '' when nothing is. */
export function outageOf(platform: Platform, area: Area): string {
  return { api, chain, database, replication, redis, resources, storage }[area](platform);
}

export function anyOutage(platform: Platform): string {
  return firstOf(AREAS, (area) => outageOf(platform, area));
}

function firstOf<Item>(items: Iterable<Item>, problemOf: (item: Item) => string): string {
  for (const item of items) {
    const problem = problemOf(item);
    if (problem !== '') return problem;
  }
  return '';
}

/** The process of a host, if it is of that class and at work. */
export function serving<Server extends { readonly isOpen: boolean }>(
  machine: Machine | undefined,
  sort: abstract new (...args: never[]) => Server,
): Server | null {
  return machine?.process instanceof sort && machine.process.isOpen && !machine.paused ? machine.process : null;
}

function isCutOff(platform: Platform, server: Machine): boolean {
  const coordinators = platform.deployment.hostsOf('coordinator');
  return coordinators.length > 0 && coordinators.every((each) => !platform.connects(each, server));
}

function api(platform: Platform): string {
  const { deployment, strain } = platform;
  const endpoints = deployment.endpoints('coordinator');
  if (endpoints.length === 0) return 'no coordinator is ready';
  const problemOf = (machine: Machine): string => {
    if (!machine.isUp || machine.paused || strain.hangs(machine))
      return `${machine.name} gets requests and answers none`;
    return strain.utilisation(machine) >= 1 ? `${machine.name} is overloaded` : '';
  };
  return firstOf(endpoints, problemOf) || database(platform);
}

function database(platform: Platform): string {
  const { deployment, world } = platform;
  const [machine, second] = deployment.selected('postgresql');
  const server = serving(machine, Postgres);
  if (machine === undefined || server?.isPrimary !== true) return 'no primary runs behind the service postgresql';
  if (second !== undefined) return 'the coordinators use different databases';
  if (isCutOff(platform, machine)) return 'no coordinator reaches the primary';
  const delaysUs = deployment.hostsOf('coordinator').map(({ id }) => world.network.link(machine.id, id).latencyUsMin);
  if (delaysUs.length > 0 && Math.min(...delaysUs) >= SECOND)
    return 'each answer of the primary takes a second or more';
  if (machine.disk.freeBytes() === 0) return 'the volume of the primary is full';
  if (server.sessions.size > HIGH * DATABASE_SLOTS)
    return `${server.sessions.size} of ${DATABASE_SLOTS} connections are taken`;
  const { instance } = server;
  if (instance.setting('default_transaction_read_only') === 'on') return 'the primary is read-only';
  for (const { waitsFor, queryStartedUs } of server.sessions.values()) {
    const isHeldUp = waitsFor?.[0] === 'Lock' || waitsFor?.[1] === 'SyncRep';
    if (isHeldUp && instance.nowUs() - queryStartedUs > WAIT_US_MAX) return 'statements wait for a lock or a standby';
  }
  const locks = [...instance.store.locks.held.values()].flat();
  return locks.some(({ modeName }) => modeName === 'AccessExclusiveLock') ? 'a table is locked' : '';
}

/** The age of the oldest commit that the replica has not replayed; null without a primary and a replica. */
export function replicaLagUs({ databases }: Platform): Us | null {
  const servers = databases.map((machine) => serving(machine, Postgres)?.instance);
  const [primary, standby] = [true, false].map((isPrimary) => servers.find((each) => each?.isPrimary === isPrimary));
  if (primary === undefined || standby === undefined) return null;
  return primary.nowUs() - (primary.wal[standby.replayed]?.atUs ?? primary.nowUs());
}

function replication(platform: Platform): string {
  const lagUs = replicaLagUs(platform);
  if (lagUs === null) return 'there is no primary with a replica';
  const streams = platform.databases.some((machine) => (serving(machine, Postgres)?.receiver.sender ?? -1) >= 0);
  if (!streams) return 'the replica does not stream';
  return lagUs > LAG_US_MAX ? 'the replica lags' : '';
}

function redis(platform: Platform): string {
  const [machine, second] = platform.deployment.selected('redis');
  const server = serving(machine, Redis);
  if (machine === undefined || server === null) return 'Redis does not run';
  if (second !== undefined) return 'several unrelated Redis servers share one name';
  if (isCutOff(platform, machine)) return 'no coordinator reaches Redis';
  if (server.clients.count > HIGH * REDIS_CLIENTS) return 'Redis has too many clients';
  if (server.keyspace.liveBytes() > HIGH * REDIS_BYTES) return 'Redis is short of memory';
  const big = server.keys().find((key) => (server.keyspace.peek(key)?.bulk?.elements ?? 0) > ELEMENTS_MAX);
  return big === undefined ? '' : `reads of ${big} block Redis`;
}

function chain({ deployment, settings, world, resolvesNames }: Platform): string {
  if (!resolvesNames) return 'names do not resolve';
  const machines = deployment.hostsOf('blockchain-node');
  if (machines.length < settings.chainNodes)
    return `${machines.length} of ${settings.chainNodes} chain nodes are there`;
  const slot = Math.floor(world.nowUs / settings.blockUs);
  return firstOf(machines, (machine) => {
    const node = serving(machine, ChainNode);
    if (node === null) return `${machine.name} does not run`;
    if (node.hasDiverged) return `${machine.name} is on another chain`;
    if (node.head.body.slot < slot - 1) return `${machine.name} has no new blocks`;
    return node.peers.connected.length < settings.chainNodes - 1 ? `${machine.name} lacks peers` : '';
  });
}

function resources({ deployment, strain, kubernetes }: Platform): string {
  const apps: readonly App[] = ['coordinator', 'blockchain-node'];
  const problemOf = (machine: Machine): string => {
    if (strain.utilisation(machine) > HIGH) return `${machine.name} is near its CPU limit`;
    return strain.leaks(machine) ? `${machine.name} leaks memory` : '';
  };
  const full = kubernetes?.nodes.find((node) => kubernetes.usageOn(node).bytes > HIGH * node.capacity.bytes);
  return full === undefined
    ? firstOf(
        apps.flatMap((app) => deployment.hostsOf(app)),
        problemOf,
      )
    : `${full.machine.name} is short of memory`;
}

function storage({ databases, rootDisks, kubernetes }: Platform): string {
  return (
    firstOf(databases, ({ name, disk }) =>
      disk.usedBytes() > HIGH * disk.capacityBytes ? `the volume of ${name} is nearly full` : '',
    ) ||
    firstOf(rootDisks, ([{ name }, disk]) =>
      disk.usedBytes > HIGH * ROOT_BYTES || disk.isFilling() ? `the disk of ${name} is nearly full, or fills` : '',
    ) ||
    firstOf(kubernetes?.cronJobs ?? [], ({ name, isSuspended }) => (isSuspended ? `${name} is suspended` : ''))
  );
}
