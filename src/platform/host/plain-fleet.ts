import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { Docker } from './docker.ts';
import {
  addressOf,
  type Cloud,
  type Evidence,
  type HostFleet,
  type HttpReply,
  type HttpRequest,
  SSH_PORT,
} from './host-fleet.ts';
import type { Kubernetes } from './kubernetes/kubernetes.ts';
import type { Runtime } from './runtime.ts';

export interface Service extends Pick<HostFleet, 'startWallMs' | 'unit' | 'program' | 'dataDirectory'> {
  /** Hosts that run it. */
  readonly servers: readonly number[];
  readonly ports?: readonly number[];
  readonly dataFolders?: readonly string[];
}

/** Hosts that run one service under systemd, and no more. A system overrides what else it has. */
export class PlainFleet implements HostFleet {
  readonly world: World;
  readonly startWallMs: number;
  readonly unit: string;
  readonly program: string;
  readonly dataDirectory: string;
  readonly dataFolders: readonly string[];
  readonly ports: readonly number[];
  cloud: Cloud | null = null;
  readonly docker = new Map<Machine, Docker>();
  kubernetes: Kubernetes | null = null;
  runtime: Runtime = {};
  private readonly servers: readonly number[];
  private readonly environments = new Map<number, { readonly bootedUs: Us; readonly variables: Map<string, string> }>();

  constructor(world: World, service: Service) {
    this.world = world;
    this.startWallMs = service.startWallMs;
    this.unit = service.unit;
    this.program = service.program;
    this.dataDirectory = service.dataDirectory;
    this.dataFolders = service.dataFolders ?? [];
    this.ports = service.ports ?? [];
    this.servers = service.servers;
  }

  machineOf(name: string, onHost: string): Machine | null {
    const wanted = name === 'localhost' || name === '127.0.0.1' ? onHost : name;
    return this.world.machine(wanted) ?? this.world.machines.find((machine) => addressOf(machine) === name) ?? null;
  }

  /** The host's own name for a name or alias, for the shell; null when it does not resolve. */
  resolve(name: string): string | null {
    return this.machineOf(name, name)?.name ?? null;
  }

  /** {@link reaches} by name, for the shell. */
  canReach(from: string, to: string): boolean {
    const [here, there] = [this.machineOf(from, from), this.machineOf(to, from)];
    return here !== null && there !== null && this.reaches(here, there);
  }

  reaches(from: Machine, to: Machine): boolean {
    if (!to.powered || to.paused) return false;
    if (from.id === to.id) return true;
    if (this.world.nowUs < to.boot.answersUs) return false;
    const { network } = this.world;
    return !network.isCut(from.id, to.id) && !network.isCut(to.id, from.id);
  }

  hasService(machine: Machine): boolean {
    return this.servers.includes(machine.id);
  }

  listens(machine: Machine, port: number): boolean {
    if (port === SSH_PORT) return machine.powered && this.world.nowUs >= machine.boot.answersUs;
    return this.hasService(machine) && machine.isUp && this.ports.includes(port);
  }

  managerEnvironment(machine: Machine): Map<string, string> {
    const known = this.environments.get(machine.id);
    if (known !== undefined && known.bootedUs === machine.boot.atUs) return known.variables;
    const variables = new Map<string, string>();
    this.environments.set(machine.id, { bootedUs: machine.boot.atUs, variables });
    return variables;
  }

  http(_machine: Machine, _port: number, _request: HttpRequest): HttpReply {
    return null;
  }

  accounted(_machine: Machine): ReadonlyMap<string, number> {
    return new Map();
  }

  keepEvidence(_kind: Evidence['kind'], _host: number, _path: string): void {}

  changing(_machine: Machine, _command: string): void {}
}
