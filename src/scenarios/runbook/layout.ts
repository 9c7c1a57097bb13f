/** Looks up what the visited system has: its servers, their units and its Kubernetes objects. */
import type { HostFleet } from '../../platform/host/host-fleet.ts';
import { unitName, unitsOf } from '../../platform/host/tools/services/units.ts';
import { singleQuoted } from '../../platform/shell/text/quote.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MINUTE } from '../../sim/time.ts';
import type { Visit } from '../running/visit.ts';

/** What a name or a command is about. */
export type Role = 'postgres' | 'redis' | 'service';

export const PORTS = { postgres: 5432, redis: 6379 } as const;

/** A word in a place where commands name a service. */
const NAME =
  /(?:\b(?:deploy(?:ment)?|sts|statefulset|svc|service)[/ ]|(?:-[hu]|ssh|systemctl \S+|docker (?:compose )?\w+) |\/\/|@|(?:app|name)=)([\w-]+)(?![\w-]|\.(?!service))/g;

export function roleOf(text: string): Role | undefined {
  if (/redis|valkey|(?<![a-z_])cache(?![a-z_])/i.test(text)) return 'redis';
  return /postgres|psql|database|(?<![a-z])(?:some|cn)?(?:pg(?!rep)|db(?![a-z])|db(?:host|name|user|pod))/i.test(text)
    ? 'postgres'
    : undefined;
}

export interface KubernetesObject {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Record<string, string>;
    readonly deletionTimestamp?: string;
  };
  readonly spec?: { readonly containers?: readonly { readonly name: string; readonly image: string }[] };
  readonly status?: { readonly podIP?: string; readonly containerStatuses?: readonly { readonly ready: boolean }[] };
}

export class Layout {
  private readonly visit: Visit;
  private readonly host: string;
  /** Empty for a system whose hosts lack the ordinary tools. */
  private readonly fleet: Partial<HostFleet>;
  /** As they were before the runbook stopped any. */
  private readonly servers: readonly { readonly machine: Machine; readonly ports: readonly number[] }[];

  constructor(visit: Visit, host: string) {
    this.visit = visit;
    this.host = host;
    const fleet = visit.shells.reach.fleet as Partial<HostFleet>;
    this.fleet = fleet;
    this.servers = visit.engine.world.machines
      .filter((machine) => fleet.hasService?.(machine) === true)
      .map((machine) => ({
        machine,
        ports: (fleet.processOn?.(machine).ports ?? fleet.ports ?? []).filter((port) => fleet.listens?.(machine, port)),
      }));
  }

  /** Runs a script beside the runbook's own login, and returns its output. */
  ask(script: string): string {
    return this.visit.shells.run(script, this.host, 10 * MINUTE)?.stdout.trim() ?? '';
  }

  unitOn(machine: Machine): string {
    return this.fleet.unitOn?.(machine) ?? this.fleet.unit ?? '';
  }

  /** The names of the system's hosts, units, workloads and namespace. */
  names(): string[] {
    const { kubernetes } = this.fleet;
    return [
      ...this.servers.flatMap(({ machine }) => [machine.name, this.unitOn(machine)]),
      ...(kubernetes ? [kubernetes.naming.namespace, ...kubernetes.workloads.map(({ name }) => name)] : []),
    ];
  }

  /** `node4` beside `node1`, a pod with another generated name, or a workload that is of another type here. */
  isOfKind(name: string): boolean {
    const stem = (text: string): string | undefined => /^(.*?)-?\d+$/.exec(text)?.[1];
    const workloads = this.fleet.kubernetes?.workloads ?? [];
    return (
      this.servers.some(({ machine }) => (stem(name) ?? '') === stem(machine.name)) ||
      workloads.some(
        (each) => name.startsWith(each.name) && /^(?:|-\d+|-\w+-\w{5})$/.test(name.slice(each.name.length)),
      )
    );
  }

  hostWithFile(path: string): Machine | undefined {
    const firsts = [...Map.groupBy(this.servers, ({ machine }) => this.unitOn(machine)).values()].flatMap((all) =>
      all.slice(0, 1),
    );
    const script = `ls -d ${singleQuoted(path.replace(/\/[^/]*[*?].*/, ''))}`;
    return firsts.find(({ machine }) => this.visit.shells.run(script, machine.name, MINUTE)?.code === 0)?.machine;
  }

  hostWithUnit(unit: string): Machine | undefined {
    const nodes = this.fleet.kubernetes?.nodes ?? [];
    return [...this.servers, ...nodes].find(({ machine }) => this.hasUnit(machine.name, unit))?.machine;
  }

  hasUnit(host: string, unit: string): boolean {
    const machine = this.fleet.machineOf?.(host, host);
    return Boolean(machine && unitsOf(this.fleet as HostFleet, machine).some(({ name }) => name === unitName(unit)));
  }

  hostWithPort(port: number): Machine | undefined {
    const all = this.servers.filter(({ ports }) => ports.includes(port));
    // A pod that replaces another runs on a host that was idle at first.
    const machines = [...all.map(({ machine }) => machine), ...this.visit.engine.world.machines];
    return machines.find((machine) => this.fleet.listens?.(machine, port)) ?? all[0]?.machine;
  }

  /** Systems list their stores first, so the last server is the one that clients talk to. */
  portOf(role: Role): number | undefined {
    if (role !== 'service') return PORTS[role];
    const isStore = (port: number): boolean => port === PORTS.postgres || port === PORTS.redis;
    return this.servers.findLast(({ ports }) => ports.length > 0 && !ports.some(isStore))?.ports[0];
  }

  /** Whether a command names a host, unit or workload, other than a store that many systems have under that name. */
  isNamedIn(command: string): boolean {
    const own = this.servers.flatMap(({ machine }) => [machine.name.replace(/-?\d+$/, ''), this.unitOn(machine)]);
    const named = [...command.matchAll(NAME)].map(([, name = '']) => name.replace(/-?\d+$/, ''));
    return named.some((name) => own.includes(name) && !/^(?:postgres|redis|node$)/.test(name));
  }

  serverOf(role: Role): Machine | undefined {
    const port = this.portOf(role);
    return port === undefined ? this.servers[0]?.machine : this.hostWithPort(port);
  }

  /** The name of a container of Docker, or of its service in Compose. */
  containerOf(role: Role, inCompose: boolean): string | undefined {
    const server = this.serverOf(role) ?? this.serverOf('service');
    if (server === undefined) return undefined;
    const names = this.ask(inCompose ? 'docker compose ps --services' : "docker ps --format '{{.Names}}'").split('\n');
    return names.find((name) => name.includes(this.unitOn(server))) ?? names.find((name) => name.includes(server.name));
  }

  /** Crashes the servers of a role, and waits for their restart. */
  crash(role: Role): void {
    const port = this.portOf(role) ?? 0;
    for (const machine of this.visit.engine.world.machines)
      if (this.fleet.listens?.(machine, port)) machine.stop('crash');
    this.ask('sleep 40');
  }

  objects(type: string): KubernetesObject[] {
    if (!/^[a-z][\w.,]*$/i.test(type)) return [];
    const text = this.ask(`kubectl get ${type} -A -o json`);
    const items: KubernetesObject[] = text.startsWith('{') ? JSON.parse(text).items : [];
    return items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  }

  /** The object of a type that belongs to the servers of a role, or else the first. */
  objectOf(type: string, role: Role): KubernetesObject | undefined {
    const all = this.objects(type);
    const server = this.serverOf(role) ?? this.serverOf('service');
    const pod = server && this.fleet.kubernetes?.podOn(server);
    const app = pod?.workload.name ?? '';
    const isReady = ({ status }: KubernetesObject): boolean => status?.containerStatuses?.[0]?.ready !== false;
    const own = all.filter(({ metadata }) => metadata.name.includes(app) && !metadata.name.includes('replica'));
    return own.find(isReady) ?? own[0] ?? all[0];
  }
}
