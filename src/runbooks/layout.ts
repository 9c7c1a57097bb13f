/** The hosts and services that a user's system has in a scenario, from `operations` and its defaults. */

import { posix } from 'node:path';
import type { HostEntry } from '../engine/system.ts';
import { UserError } from '../plan/user-error.ts';
import { HOSTS_MAX } from '../system/definition/form.ts';
import { workloadHostsOf } from '../system/definition/hosts.ts';
import type { Pod } from '../system/definition/pods.ts';
import type { OperatedService, SystemDefinition } from '../system/definition/programs.ts';
import { programsOf } from '../system/definition/programs-form.ts';
import type { Compiled } from '../system/programs/compiled.ts';
import { givenFiles } from '../system/programs/files.ts';
import type { RunParts } from '../system/run/parts.ts';
import type { Endpoint, Service, Setup } from './oncall/site.ts';

/** The hosts of a Node service under Docker and Kubernetes. The empty ones are for scaling up and for rolling updates. */
const POOL_SIZE_MAX = 12;
const SERVERS = {
  postgres: { port: 5_432, exporter: 9_187, command: 'postgres -D /var/lib/postgresql/data' },
  redis: { port: 6_379, exporter: 9_121, command: 'redis-server /etc/redis/redis.conf' },
  mongodb: { port: 27_017, exporter: 0, command: 'mongod --config /etc/mongod.conf' },
  mysql: { port: 3_306, exporter: 0, command: 'mysqld' },
  smtp: { port: 25, exporter: 0, command: 'smtpd' },
} as const;

/** A system whose programs are compiled and whose servers run. */
export interface Prepared extends Pick<RunParts, 'definition' | 'servers' | 'embedded' | 'beginChecks'> {
  /** By the name of a host, also those of `load`. */
  readonly programs: ReadonlyMap<string, readonly Compiled[]>;
  /** By the name of a service's host and then by tag, the first release included. */
  readonly releases: ReadonlyMap<string, ReadonlyMap<string, Compiled>>;
  /** What starts `operations.tools`, or why one of them is missing. Only runs with an operator need them. */
  readonly tools: Compiled | UserError | undefined;
}

export interface Layout {
  /** Services, their spare hosts, clients, auditors, outside APIs, another application, the operator and Prometheus. */
  readonly hosts: readonly HostEntry[];
  readonly clients: readonly string[];
  readonly setup: Setup;
}

/** The tag of the release that a service runs at first. */
export function firstReleaseOf({ operations }: SystemDefinition, host: string): string {
  return operations?.services?.[host]?.release ?? operations?.release ?? 'v1';
}

/** The values of the placeholders in runbooks. */
export function valuesOf({ operations: { namespace, env, values } = {} }: SystemDefinition): Record<string, string> {
  return { ...(namespace && { namespace }), ...env, ...values };
}

/** A stateful set says more about the cluster than a deployment beside it. */
function firstPodOf({ services }: SystemDefinition): Pod | undefined {
  const pods = Object.values(services).flatMap((part) => programsOf(part)[0]?.pod ?? []);
  return pods.find(({ set }) => set?.kind === 'StatefulSet') ?? pods[0];
}

/** What makes a service one pod of a set. The manifests' image stands for the first release, wherever it really comes from. */
function podKeysOf(pod: Pod, first: string, byTag: ReadonlyMap<string, Compiled>, service: Service): Partial<Service> {
  const { name = service.name, image = `${name}:${first}`, kind = 'StatefulSet' } = pod.set ?? {};
  const repository = image.replace(/(:[\w.-]+)?(@.*)?$/, '');
  const named = [...byTag].flatMap(([tag, { defined }]): [string, string][] =>
    String(defined.image).startsWith(`${repository}:`) ? [[tag, String(defined.image)]] : [],
  );
  const images = new Map([[first, image], ...named]);
  return {
    name,
    pod: { ...pod, images },
    container: { image: repository, name: pod.name, volume: true, workload: kind },
  };
}

export function layoutOf(prepared: Prepared): Layout {
  const { services: parts, clients = {}, auditors = {}, outside = {}, operations = {} } = prepared.definition;
  const pod = firstPodOf(prepared.definition);
  const { platform = pod ? 'kubernetes' : 'systemd', oneHost = false, env = {} } = operations;
  const { namespace = pod?.namespace ?? 'default', appLabel = pod?.set?.label ?? 'app' } = operations;
  const values = valuesOf(prepared.definition);
  const hosts: HostEntry[] = Object.keys(parts).map((name) => ({ name, role: 'replica', group: name }));
  const load = [...Object.keys(operations.load ?? clients), ...workloadHostsOf(prepared.definition)];
  const others = [...load, ...Object.keys(auditors), ...Object.keys(outside)];
  const free = (name: string): string =>
    others.includes(name) || hosts.some((each) => each.name === name) ? free(`${name}-x`) : name;
  const share = Math.floor((HOSTS_MAX - others.length - 3) / hosts.length);
  const services = Object.keys(parts).map((host, id): Service => {
    const service = serviceOf(prepared, host, operations.services?.[host] ?? {});
    const pool = [id];
    const size =
      platform === 'systemd' || service.kind !== 'node' || service.pod !== undefined
        ? 1
        : Math.max(service.replicas + 1, Math.min(POOL_SIZE_MAX, share));
    while (pool.length < size && hosts.length + others.length + 3 < HOSTS_MAX) {
      const name = free(`${host}-${pool.length + 1}`);
      const isSpare = pool.length >= service.replicas;
      pool.push(
        hosts.push({ name, role: 'replica', ...(isSpare ? { group: 'spare', isSpare } : { group: host }) }) - 1,
      );
    }
    return { ...service, pool, replicas: Math.min(service.replicas, pool.length) };
  });
  hosts.push(...others.map((name): HostEntry => ({ name, role: 'client', group: name })));
  const neighbour = hosts.push({ name: free('other-app'), role: 'client', group: 'other-app' }) - 1;
  const operator = hosts.push({ name: free('operator'), role: 'operator' }) - 1;
  const monitor = hosts.push({ name: free('prometheus'), role: 'monitor' }) - 1;
  return {
    hosts,
    clients: load,
    setup: {
      platform,
      appLabel,
      namespace,
      oneHost,
      services,
      env,
      values,
      files: filesOf(operations),
      stubs: Object.keys(operations.stubs ?? {}),
      neighbour,
      operator,
      monitor,
    },
  };
}

function serviceOf({ definition, releases, servers }: Prepared, host: string, given: OperatedService): Service {
  const { name = host, replicas = 1 } = given;
  const release = firstReleaseOf(definition, host);
  const placed = servers.find((each) => each.name === host);
  const program = releases.get(host)?.get(release);
  const metrics = typeof given.metrics === 'number' ? { port: given.metrics } : given.metrics;
  const endpoint = (port: number, job: string): Endpoint => ({ port, job, path: '/metrics', labels: {}, ...metrics });
  const { restart = 'on-failure', restartMs = 100 } = program ?? {};
  const common = {
    restart,
    restartMs,
    isRestartAssumed: program?.restart === undefined,
    host,
    name,
    pool: [],
    replicas,
    env: program?.env ?? {},
    // A program from an image drops what is outside its volumes by itself.
    container: { ...(program?.image.commands?.container && { volume: true }), ...given.container },
    shellEnv: given.env ?? {},
  };
  if (placed === undefined) {
    const service: Service = {
      ...common,
      kind: 'node',
      release,
      releases: [...releases.get(host)!.keys()],
      command: [...(program!.command ?? ['node', program!.image.path]), ...(program!.args ?? [])].join(' '),
      port: 0,
      password: '',
      metrics: metrics === undefined ? null : endpoint(0, program?.pod?.set?.name ?? name),
    };
    return { ...service, ...(program?.pod && podKeysOf(program.pod, release, releases.get(host)!, service)) };
  }
  const kind = placed.definedBy as keyof typeof SERVERS;
  const { port = SERVERS[kind].port, config } = Object(definition.services[host]).options ?? {};
  const version = given.release ?? placed.server.version;
  return {
    ...common,
    kind,
    release: version,
    releases: [version],
    command: SERVERS[kind].command,
    port,
    password: String(config?.requirepass ?? ''),
    metrics: SERVERS[kind].exporter === 0 ? null : endpoint(SERVERS[kind].exporter, kind),
  };
}

function filesOf({ files = {}, stubs = {} }: NonNullable<SystemDefinition['operations']>): Setup['files'] {
  const scripts = Object.entries(stubs).map(([name, text]) => [
    `/usr/local/bin/${name}`,
    `${text.startsWith('#!') ? '' : '#!/bin/bash\n'}${text}\n`,
  ]);
  const placed = Object.entries(files).map(([path, content]) => [posix.resolve('/root', path), content]);
  return givenFiles({ entry: '', files: Object.fromEntries([...placed, ...scripts]) }).flatMap(([path, content]) =>
    typeof content === 'string' ? [] : [[path, Buffer.from(content).toString('latin1')] as const],
  );
}

/** What the form of `operations` cannot check, because it depends on the rest of the definition. */
export function checkOperations(definition: SystemDefinition): void {
  const { services, auditors, outside, operations = {} } = definition;
  const hasPods = firstPodOf(definition) !== undefined;
  const { platform = hasPods ? 'kubernetes' : 'systemd' } = operations;
  const fail = (place: string, problem: string, remedy: string): never => {
    throw new UserError(`defineSystem: operations.${place}: ${problem}`, remedy);
  };
  if (hasPods && platform !== 'kubernetes') fail('platform', 'pods run only on kubernetes', 'leave it out');
  for (const [host, { metrics, releases, replicas = 1, name, container }] of Object.entries(
    operations.services ?? {},
  )) {
    const place = `services.${host}`;
    if (!Object.hasOwn(services, host))
      fail(place, 'there is no such service', `name one of ${Object.keys(services).join(', ')}`);
    if (programsOf(services[host])[0]?.pod && (replicas > 1 || name !== undefined || container !== undefined))
      fail(place, 'a pod takes `name`, `replicas` and `container` from its manifest', 'leave them out');
    const isServer = 'server' in Object(services[host]);
    if (isServer && (releases !== undefined || replicas > 1))
      fail(place, 'a real server has one release and one instance', 'leave out `releases` and `replicas`');
    if (!isServer && typeof metrics === 'object' && metrics.port === undefined)
      fail(`${place}.metrics`, 'has no port', 'add the port on which the service serves its metrics');
    if (replicas > 1 && platform === 'systemd')
      fail(
        place,
        'systemd runs one instance on each host',
        'list several hosts under `services`, with the same `name`',
      );
  }
  if (operations.recovery !== undefined && (definition.workload === undefined || platform !== 'systemd'))
    fail(
      'recovery',
      'it needs a `workload`, and the platform systemd',
      'leave it out, and write a scenario with your steps',
    );
  if (operations.oneHost && platform !== 'systemd') fail('oneHost', 'it is only for systemd', 'leave it out');
  for (const name of Object.keys(operations.load ?? {}))
    if (Object.hasOwn({ ...services, ...auditors, ...outside }, name))
      fail(`load.${name}`, 'another host has that name', 'rename one of them');
}
