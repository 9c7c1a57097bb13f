import type { Engine } from '../../engine/engine.ts';
import type { HostTree } from '../../engine/reach.ts';
import type { OtherProcess } from '../../platform/host/host-fleet.ts';
import type { Sample } from '../../platform/host/metrics-text.ts';
import type { Unit } from '../../platform/host/unit.ts';
import type { UnitFile } from '../../platform/host/unit-file.ts';
import type { Kernel } from '../../programs/supervisor/kernel.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { ContainerSettings } from '../../system/definition/containers.ts';
import type { Pod } from '../../system/definition/pods.ts';
import type { MetricsEndpoint } from '../../system/definition/programs.ts';
import type { Kubelet } from '../../system/pods/kubelet.ts';

/** One service of a user's system, with every default filled in. */
export interface Service {
  /** The host name by which programs reach it. */
  readonly host: string;
  /** Its unit, container or deployment. */
  readonly name: string;
  readonly kind: 'node' | 'postgres' | 'redis' | 'mongodb' | 'mysql' | 'smtp';
  /** The machines that can run it. The first `replicas` do so from the start, and the others are empty. */
  readonly pool: readonly number[];
  readonly replicas: number;
  /** The tag that runs at first, and all that exist. A real server has only its version. */
  readonly release: string;
  readonly releases: readonly string[];
  /** What its supervisor does when it ends, and after how long. */
  readonly restart: 'no' | 'on-failure' | 'always';
  readonly restartMs: number;
  /** The config does not say so, and `restart` is the default. */
  readonly isRestartAssumed: boolean;
  /** The command line of its process. */
  readonly command: string;
  /** The variables of its first release, and those that only the shells on its hosts have. */
  readonly env: Readonly<Record<string, string>>;
  readonly shellEnv: Readonly<Record<string, string>>;
  /** Where a real server listens; 0 for a Node program, which decides that itself. */
  readonly port: number;
  /** What a real server asks of its clients; '' for nothing. */
  readonly password: string;
  readonly metrics: Endpoint | null;
  readonly container: ContainerSettings;
  /** Where the host is one pod of a set, with the names of its images by their releases. */
  readonly pod?: Pod & { readonly images: ReadonlyMap<string, string> };
}

export type Endpoint = Required<MetricsEndpoint>;

/** What the config says about the place where operators work. It is the same in all runs. */
export interface Setup {
  readonly platform: 'systemd' | 'docker' | 'kubernetes';
  readonly namespace: string;
  readonly appLabel: string;
  readonly oneHost: boolean;
  readonly services: readonly Service[];
  readonly env: Readonly<Record<string, string>>;
  readonly values: Readonly<Record<string, string>>;
  /** Absolute paths with their bytes, one character each. Stubs are among them. */
  readonly files: readonly (readonly [path: string, bytes: string])[];
  /** The names of the commands that `stubs` stand in for. */
  readonly stubs: readonly string[];
  /** The numbers of the hosts of another application that faults run, of the operator, and of Prometheus. */
  readonly neighbour: number;
  readonly operator: number;
  readonly monitor: number;
}

/** A user's system in one run. A service runs on a machine exactly while that machine `isUp`. */
export interface Site extends Setup {
  readonly engine: Engine;
  /** Sentences about what this run has assumed so far. A pass lists them. */
  readonly assumed: Set<string>;
  /** Sentences about what the config puts in the place of the real thing. */
  readonly standIns: readonly string[];
  /**
   * False while all services start together, at the beginning and the end of a run. No real system starts so, and a service
   * that ends then is restarted whatever its platform would do.
   */
  isStrict(): boolean;
  /** The roles that a PostgreSQL has made superusers, because a login named them and the set-up did not. */
  madeSuperusers(service: Service): readonly string[];
  /** Undefined while the machine is not up. */
  kernel(machine: Machine): Kernel | undefined;
  /** Of a host that the definition makes a pod. */
  kubelet(machine: Machine): Kubelet | undefined;
  /** The machine to which an alias or the name of a pod's service leads now. */
  named(name: string): Machine | undefined;
  /** From now on a start of the machine runs this release, with these variables on top of its own. */
  install(machine: Machine, release: string, env: ReadonlyMap<string, string>, unset?: readonly string[]): void;
  /** The variables that the program of a machine has now. */
  programEnv(machine: Machine): Readonly<Record<string, string>>;
  /** Gives a machine that is down the files with which it began, as a new container has those of its image. */
  resetFiles(machine: Machine): void;
  /** Sends SIGTERM. The machine stops when its programs have ended. */
  terminate(machine: Machine): void;
  /** The coverage points at the real servers that this run has passed. */
  serverMarks(): readonly string[];
  /** The databases of a PostgreSQL that runs. */
  databases(machine: Machine): readonly string[];
}

/** What runs the services: systemd, Docker or Kubernetes. */
export interface Platform {
  /** Starts what it has to, after the first instances of all services have been scheduled. */
  start?(): void;
  /** Called before anything has started, where a run has shells. */
  attach?(treeOf: (host: string) => HostTree): void;
  /** A machine of a service is about to start its programs. */
  starting?(machine: Machine): void;
  /** A service's process has ended, and this sets its machine's supervisor. `quickEnds` in a row came soon after a start. */
  stopped?(machine: Machine, quickEnds: number): void;
  /** The keys of the team's own files that have no effect here. */
  ignored?(): readonly (readonly [path: string, keys: readonly string[]])[];
  unitFile?(machine: Machine): UnitFile | undefined;
  /** The units of a host, where they differ from the `usual`. */
  units?(machine: Machine, usual: Unit[]): Unit[];
  /** The machines on which a service is meant to run now. Prometheus scrapes these. */
  instances(service: Service): readonly Machine[];
  /** The machine that a new connection to a name reaches; undefined where the name is just that of a host. */
  route?(name: string): Machine | undefined;
  /** The machine behind a port that a host only publishes. */
  published?(machine: Machine, port: number): Machine | undefined;
  /** The processes that a host shows of other machines. */
  processes?(machine: Machine): OtherProcess[];
  /** Rolls a release out, as the team's pipeline would. A stateful set keeps the pods below the ordinal `partition`. */
  deploy(service: Service, release: string, partition?: number): void;
  /** The name that the programs of a machine find for it, where that is not the machine's. */
  hostnameOf?(machine: Machine): string | undefined;
  /** Labels that service discovery gives to an instance, such as `pod`. */
  labels?(machine: Machine): Readonly<Record<string, string>>;
  /** The platform's own metrics, such as those of kube-state-metrics. */
  samples?(): Sample[];
  /** Those of its metrics that have series only at times. */
  readonly passingMetrics?: readonly string[];
  /** What is not at rest, such as a rollout that is stuck; '' when all is. */
  lack?(): string;
}

export function serviceOn({ services }: Setup, { id }: Pick<Machine, 'id'>): Service | undefined {
  return services.find(({ pool }) => pool.includes(id));
}

export function machineAt({ engine }: Site, host: number): Machine {
  return engine.world.machines[host] as Machine;
}
