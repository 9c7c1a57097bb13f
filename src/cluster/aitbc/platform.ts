import type { Engine } from '../../engine/engine.ts';
import type { Guards } from '../../engine/guards.ts';
import type { BuildOptions } from '../../engine/system.ts';
import { worldOf } from '../../engine/world-of.ts';
import { Kubernetes } from '../../platform/host/kubernetes/kubernetes.ts';
import type { Containers, WorkloadSpec } from '../../platform/host/kubernetes/objects.ts';
import { PeopleLog } from '../../platform/host/people-log.ts';
import type { Host, Process } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { HOUR, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { markForRewind } from '../infrastructure/postgres/rejoin.ts';
import { Postgres } from '../infrastructure/postgres/server.ts';
import { Redis } from '../infrastructure/redis/server.ts';
import { Service } from '../infrastructure/runtime/service.ts';
import { installSockets } from '../infrastructure/runtime/sockets.ts';
import { Authority } from './chain/authority.ts';
import { Validator } from './chain/validator.ts';
import {
  MIB,
  NETWORK_POLICIES,
  NEXT_IMAGE,
  NODE_CAPACITY,
  REPLICATION_MODE,
  workloadsOf,
} from './deployment/charts.ts';
import { type Deployment, onKubernetes } from './deployment/deployment.ts';
import { Firewalls } from './deployment/firewalls.ts';
import { DAY_US, RootDisk } from './deployment/root-disk.ts';
import { Strain } from './deployment/strain.ts';
import { Systemd } from './deployment/systemd.ts';
import type { PlatformEvent } from './events.ts';
import { type App, hostsOf, type PlatformHost, type Purpose } from './layout.ts';
import { Coordinator } from './market/coordinator.ts';
import { SCHEMA } from './market/job-table.ts';
import { Miner } from './market/miner.ts';
import { Tenant } from './market/tenant.ts';
import { Traffic } from './market/traffic.ts';
import type { PodEnvironment } from './pod-environment.ts';
import { guardsOf, type Rule } from './rules.ts';
import type { Settings } from './settings.ts';

export const REDIS_BYTES = 256 * MIB;
export const REDIS_CLIENTS = 10_000;
export const DATABASE_SLOTS = 100;

/** The platform in a world of its own: its processes, and what runs and connects them. */
export class Platform implements PodEnvironment {
  readonly engine: Engine;
  readonly world: World;
  readonly seed: number;
  readonly settings: Settings;
  readonly guards: Guards<Rule>;
  readonly hosts: readonly PlatformHost[];
  /** One of the two is null. */
  readonly kubernetes: Kubernetes | null;
  readonly systemd: Systemd | null;
  readonly deployment: Deployment;
  readonly strain: Strain;
  readonly firewalls: Firewalls;
  readonly traffic: Traffic;
  readonly people: PeopleLog;
  /** Those that anybody has filled or looked at. */
  readonly rootDisks = new Map<Machine, RootDisk>();
  /** What the operator of a random plan is in the middle of. */
  readonly procedures = new Set<string>();
  /** Faults that hold the name server down. */
  dnsOutages = 0;
  /** While a fault deletes pods: that is no recovery action. */
  isUnderAttack = false;
  /** How long a primary holds back its WAL. */
  walDelayUs: () => Us = () => 0;
  private readonly workloads: readonly WorkloadSpec[];
  /** By service and caller. */
  private readonly connectionsMade = new Map<App, number[]>();

  constructor(engine: Engine, options: BuildOptions) {
    const { plan } = engine;
    this.engine = engine;
    this.seed = plan.seed | 0;
    this.settings = options.settings as Settings;
    this.hosts = hostsOf(plan);
    const world = worldOf(
      plan,
      options,
      this.hosts.map(({ name, purpose }) => ({ name, factory: this.programOf(purpose) })),
    );
    this.world = world;
    installSockets(world);
    this.guards = guardsOf(plan, (mark) => world.mark(mark, -1));
    this.traffic = new Traffic(engine);
    this.people = new PeopleLog(world);
    const isOnSystemd = plan.deployment?.platform === 'systemd';
    const { guards, settings } = this;
    this.workloads = workloadsOf({
      guards,
      settings,
      isOnSystemd,
      coordinators: plan.cluster.replicaCount,
      machinesOf: (app) => this.machinesOf(app),
    });
    this.kubernetes = isOnSystemd ? null : this.install();
    this.systemd = isOnSystemd ? new Systemd(this.workloads, (machine) => this.strain.usage(machine), plan) : null;
    this.deployment = this.systemd ?? onKubernetes(this.kubernetes as Kubernetes);
    this.strain = new Strain(world, this.deployment, (machine) => this.purposeOf(machine));
    this.firewalls = new Firewalls(world, (machine) => this.workloadOn(machine));
  }

  get resolvesNames(): boolean {
    return this.dnsOutages === 0;
  }

  get databases(): readonly [Machine, Machine] {
    return this.world.machines.slice(0, 2) as [Machine, Machine];
  }

  /** Each caller goes round the endpoints by itself, so that none shifts another's turn (R20). */
  route(service: App, caller: number): number {
    const endpoints = this.deployment.endpoints(service, this.machine(caller));
    const made = this.connectionsMade.get(service) ?? this.hosts.map((_, host) => host);
    this.connectionsMade.set(service, made);
    made[caller] = (made[caller] ?? 0) + 1;
    return endpoints[made[caller] % endpoints.length]?.id ?? -1;
  }

  queueUs(host: number): Us {
    return this.strain.queueUs(this.machine(host));
  }

  tell(event: PlatformEvent): void {
    this.engine.tell<PlatformEvent>(event);
  }

  machine(host: number): Machine {
    return this.world.machines[host] as Machine;
  }

  purposeOf({ id }: Machine): Purpose {
    return (this.hosts[id] as PlatformHost).purpose;
  }

  machinesOf(purpose: Purpose): Machine[] {
    return this.world.machines.filter((machine) => this.purposeOf(machine) === purpose);
  }

  workloadOn(machine: Machine): WorkloadSpec | undefined {
    return this.workloads.find(({ app }) => app === this.purposeOf(machine));
  }

  /** Whether links, policies and packet filters let one host connect to another. */
  connects(from: Machine, to: Machine): boolean {
    const { network } = this.world;
    if (network.isCut(from.id, to.id) || network.isCut(to.id, from.id)) return false;
    return this.kubernetes?.policies.allows(from.id, to.id) !== false && !this.firewalls.separates(from, to);
  }

  /** When somebody last approved of this; -1 when nobody has. */
  approvedUs(what: string): Us {
    return this.people.records.findLast(({ act, about }) => act === 'approve' && about === what)?.atUs ?? -1;
  }

  rootDisk(machine: Machine): RootDisk {
    const disk =
      this.rootDisks.get(machine) ??
      new RootDisk((path, line) => this.tell({ kind: 'evidence-destroyed', host: machine.id, path, line }));
    this.rootDisks.set(machine, disk);
    return disk;
  }

  private programOf(purpose: Purpose): ((host: Host) => Process) | null {
    switch (purpose) {
      case 'postgresql':
      case 'postgresql-replica':
        return (host) => this.postgres(this.machine(host.id));
      case 'redis':
        return (host) => this.redis(host);
      case 'blockchain-node':
        return (host) => {
          const members = this.machinesOf(purpose)
            .slice(0, this.settings.chainNodes)
            .map(({ id }) => id);
          return this.settings.nodeProfile === 'multi_validator'
            ? new Validator(host, this, members)
            : new Authority(host, this, members);
        };
      case 'coordinator':
        return (host) => new Coordinator(host, this);
      case 'reporting':
        return (host) => new Service(host);
      case 'miner':
        return (host) => new Miner(host, this, this.traffic);
      case 'tenant':
        return (host) => new Tenant(host, this, this.traffic);
      default:
        return null;
    }
  }

  private postgres(machine: Machine): Postgres {
    const [first, second] = this.databases;
    const walDelayUs = (): Us => this.walDelayUs();
    if (this.deployment.templateOn(machine)?.env.get(REPLICATION_MODE) === 'slave') markForRewind(machine);
    return new Postgres(machine, {
      startWallMs: this.engine.plan.startWallMs,
      database: 'aitbc',
      schema: SCHEMA,
      superusers: ['postgres', 'aitbc'],
      maxConnections: DATABASE_SLOTS,
      beginsAsStandby: machine === second,
      upstream: () => (machine === first ? second : first).id,
      synchronous: this.settings.replication === 'synchronous',
      get sendDelayUs() {
        return walDelayUs();
      },
      rules: { waitsForStandby: () => !this.guards.waives('standby-awaited') },
      observe: (event) => this.tell(event),
    });
  }

  private redis(host: Host): Redis {
    return new Redis(host, {
      startWallMs: this.engine.plan.startWallMs,
      persistence: this.guards.has('redis-persistence') ? 'aof-always' : 'none',
      policy: this.guards.waives('no-eviction') ? 'allkeys-lru' : 'noeviction',
      maxMemoryBytes: REDIS_BYTES,
      maxClients: REDIS_CLIENTS,
      observe: (event) => this.tell(event),
    });
  }

  private install(): Kubernetes {
    const nodes = this.machinesOf('node').map((machine) => ({ machine, capacity: NODE_CAPACITY }));
    const cluster = new Kubernetes(this.world, this.containers(), nodes, this.workloads);
    for (const policy of NETWORK_POLICIES) cluster.policies.apply(policy);
    const [workload, maxReplicas] = [cluster.workload('coordinator'), this.settings.autoscaleMax];
    if (workload !== undefined && maxReplicas > 0)
      cluster.autoscalers.push({ workload, milliCpu: 750, minReplicas: workload.replicas, maxReplicas, neededUs: 0 });
    if (this.guards.has('runbook-names'))
      cluster.cronJobs.push({
        name: 'log-cleanup',
        hour: 3,
        isSuspended: false,
        lastUs: -7 * HOUR,
        run: () => this.cleanLogs(),
      });
    return cluster;
  }

  private containers(): Containers {
    return {
      exists: (image) => image === NEXT_IMAGE || this.workloads.some(({ template }) => template.image === image),
      // The coordinator's probe is the static route.
      isReady: ({ process: program }) => (program as { readonly isOpen?: boolean }).isOpen !== false,
      usage: (machine) => this.strain.usage(machine),
      onPlaced: (machine) => {
        this.firewalls.reset(machine);
        if (machine.incarnation > 0 && this.guards.waives('pods-hardened')) this.firewalls.of(machine).replace([]);
      },
      onDeleted: ({ name, workload }, wasReady) => {
        if (!wasReady || workload.app !== 'coordinator' || this.isUnderAttack) return;
        this.tell({
          kind: 'coordinator-withdrawn',
          pod: name,
          readyLeft: workload.pods.filter(({ ready }) => ready).length,
        });
      },
    };
  }

  /** The retention job: logs older than a week go, audit logs stay. */
  private cleanLogs(): void {
    for (const [machine, disk] of this.rootDisks) {
      for (const [path, { modifiedUs }] of disk.files) {
        if (!path.startsWith('/var/log/') || this.world.nowUs - modifiedUs < 7 * DAY_US) continue;
        if (path.includes('/audit/') && !this.guards.waives('audit-log-spared')) continue;
        disk.remove(path);
        machine.reached('old-log-removed');
      }
    }
  }
}
