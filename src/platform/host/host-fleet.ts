import type { JournalLine } from '../../sim/host/journal.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { Certificate } from './certificate.ts';
import type { Wait } from './command.ts';
import type { Docker } from './docker.ts';
import { type Firewall, isDropped } from './firewall.ts';
import type { Journald } from './journald.ts';
import type { Kubernetes } from './kubernetes/kubernetes.ts';
import type { Runtime } from './runtime.ts';
import type { Unit } from './unit.ts';
import type { UnitFile } from './unit-file.ts';
import type { Volumes } from './volumes.ts';

export const DATA_DEVICE = '/dev/nvme0n1';
export const NETWORK_DEVICE = 'eth0';
export const SSH_PORT = 22;

export interface HttpRequest {
  readonly method: string;
  readonly path: string;
  readonly query: string;
  /** As they were written: `Name: value`. */
  readonly headers: readonly string[];
  readonly body: string;
}

/** Who sends a request, and by which name they have asked for the host. */
export interface Caller {
  readonly from: Machine;
  readonly name: string;
}

/** What an HTTP server of a host answers; null: nothing listens there. */
export interface HttpAnswer {
  readonly code: number;
  readonly contentType: string;
  /** Beside type and length, as `Name: value`. */
  readonly headers?: readonly string[];
  readonly body: string;
}

/** An answer, or the waits that lead to one; null after them: the server has closed the connection without a word. */
export type HttpReply = HttpAnswer | null | Generator<Wait, HttpAnswer | null, boolean>;

/** A process that a system has beside its server. */
export interface OtherProcess {
  readonly pid: number;
  readonly user: string;
  readonly command: string;
  /** Where it listens. */
  readonly ports?: readonly number[];
  readonly startedUs?: Us;
  readonly cpuUs?: number;
  readonly bytes?: number;
  readonly end?: (signal: number) => void;
}

export interface ServiceProcess {
  readonly user: string;
  readonly command: string;
  readonly ports: readonly number[];
}

/** An established TCP connection to a port of `to`. */
export interface Connection {
  readonly from: Machine;
  readonly to: Machine;
  readonly port: number;
}

/** A network device beside `lo` and `eth0`. Its prefix has whole bytes: `172.17.0.1/16`. */
export interface NetworkDevice {
  readonly name: string;
  readonly address: string;
}

/** An object of the backup bucket, as `aws s3 ls` lists it. */
export interface BucketObject {
  readonly name: string;
  readonly atWallMs: number;
  readonly sizeBytes: number;
}

/** Something that was kept for the people who look for the cause (catalogue, INV-EVIDENCE-FIRST). */
export interface Evidence {
  readonly atUs: Us;
  readonly kind: 'state-dump' | 'storage-export' | 'journal-excerpt' | 'copy' | 'logs' | 'status';
  /** Host that it is about, -1 for the whole fleet. */
  readonly host: number;
  readonly path: string;
}

/** What the provider of the hosts keeps, for `aws`. */
export interface Cloud {
  readonly volumes: Volumes;
  /** By host: until when its instance is `stopping` or `pending`. */
  readonly changingUntilUs: Map<number, Us>;
  readonly hostedZone: string;
  /** The names of that zone, each with what leads its users to other hosts. */
  readonly names: ReadonlyMap<string, (hosts: number[]) => void>;
  bucket(name: string): readonly BucketObject[] | null;
}

/** What the ordinary tools of a host see of a simulated fleet, whatever system it runs. */
export interface HostFleet {
  readonly world: World;
  /** Wall-clock instant of virtual time 0. */
  readonly startWallMs: number;
  /** The systemd unit of the system under test, without `.service`, and the name of its program. */
  readonly unit: string;
  readonly program: string;
  /** Folder that stands for the simulated disk. */
  readonly dataDirectory: string;
  /** Folders in it that stay when their files are removed. */
  readonly dataFolders: readonly string[];
  /** Where the service listens while it runs. */
  readonly ports: readonly number[];
  readonly cloud: Cloud | null;
  readonly runtime: Runtime;
  /** By host that has Docker. */
  readonly docker: ReadonlyMap<Machine, Docker>;
  /** Where Kubernetes runs the servers. */
  readonly kubernetes: Kubernetes | null;
  /** The machine that a name means on `onHost`; null when it does not resolve. */
  machineOf(name: string, onHost: string): Machine | null;
  /** Whether a connection between the two hosts works now: power, both directions of the link, and not frozen. */
  reaches(from: Machine, to: Machine): boolean;
  /** Whether the host is one that runs the system (and so has the unit and the data disk). */
  hasService(machine: Machine): boolean;
  /** Variables that units inherit which start from now on (`systemctl set-environment`). */
  managerEnvironment(machine: Machine): Map<string, string>;
  listens(machine: Machine, port: number): boolean;
  http(machine: Machine, port: number, request: HttpRequest, caller?: Caller): HttpReply;
  /** What a port shows that speaks TLS. Hosts trust every certificate that is not signed by itself. */
  certificate?(machine: Machine, port: number): Certificate | null;
  /** Whether a firewall drops what goes to this port, although the host answers. */
  drops?(from: Machine, to: Machine, port: number): boolean;
  firewall?(machine: Machine): Firewall | null;
  /** What the name server says where that is not the address of {@link machineOf}: an address, or `down`. */
  lookUp?(name: string, onHost: string): string | null;
  /** The data directory lies on the root file system. */
  readonly hasOneDisk?: boolean;
  /** The root file system in bytes, where something fills it. */
  rootDisk?(machine: Machine): { readonly size: number; readonly used: number };
  /** Always the same one for a host, where the room that its journal takes matters. */
  journald?(machine: Machine): Journald;
  processes?(machine: Machine): readonly OtherProcess[];
  /** Those from and to a host. Without it, whoever has sent to a running server has one to the first of `ports`. */
  connections?(machine: Machine): readonly Connection[];
  interfaces?(machine: Machine): readonly NetworkDevice[];
  /** The service's process, where hosts run different programs. */
  processOn?(machine: Machine): ServiceProcess;
  /** What operators call the service's unit on a host, where hosts run different ones. */
  unitOn?(machine: Machine): string;
  /** The file of the service's unit, where operators can change it. */
  unitFile?(machine: Machine): UnitFile | undefined;
  /** The units of a host, where they are more or others than the `usual`: chrony and the service. */
  units?(machine: Machine, usual: Unit[]): Unit[];
  /** Files whose bytes the disk only accounts, with their sizes: old log segments, or local backups. */
  accounted(machine: Machine): ReadonlyMap<string, number>;
  keepEvidence(kind: Evidence['kind'], host: number, path: string): void;
  /** A command is about to end the server on a host. */
  stopping?(machine: Machine, command: string): void;
  /** A command is about to change files of the data directory of a host. */
  changing(machine: Machine, command: string): void;
}

/** Time for a connection to a host that does not answer: as long as Linux retries a SYN (tcp(7)). */
export const CONNECT_TIMEOUT_US: Us = 127_000_000;

/** Whether the system's own program wrote a line of a journal. */
export function isOutput({ runtime, unit }: HostFleet, line: JournalLine): boolean {
  return runtime.wrote?.(line) ?? line.unit === unit;
}

export function processOn(fleet: HostFleet, machine: Machine): ServiceProcess {
  return fleet.processOn?.(machine) ?? { user: fleet.unit, command: fleet.program, ports: fleet.ports };
}

/** Wall clock of a machine in ms since 1970. */
export function wallMsOf(fleet: HostFleet, machine: Machine): number {
  return fleet.startWallMs + Math.floor(machine.clock.wallUs() / 1_000);
}

/** The address of a machine, when it is asked for by `name`. */
export function addressOf(machine: Pick<Machine, 'id' | 'address'>, name = ''): string {
  return name === 'localhost' || name === '127.0.0.1' ? '127.0.0.1' : (machine.address ?? `10.0.0.${10 + machine.id}`);
}

/** The machine whose shell runs a command. Shells run on known hosts only. */
export function ownMachine(fleet: HostFleet, onHost: string): Machine {
  return fleet.machineOf(onHost, onHost) as Machine;
}

/** Whether a connection to a port gets an answer, be it a refusal. */
export function reachesPort(fleet: HostFleet, from: Machine, to: Machine, port: number): boolean {
  const packet = { source: addressOf(from), destination: addressOf(to), port };
  if (isDropped(fleet.firewall?.(from)?.rules ?? [], { ...packet, chain: 'OUTPUT' })) return false;
  if (isDropped(fleet.firewall?.(to)?.rules ?? [], { ...packet, chain: 'INPUT' })) return false;
  return fleet.reaches(from, to) && fleet.drops?.(from, to, port) !== true;
}

/** Mean round trip between two hosts at present, for commands that ask a host something. */
export function roundTripUs(fleet: HostFleet, from: Machine, to: Machine): Us {
  if (from.id === to.id) return 100;
  const { network } = fleet.world;
  const there = network.link(from.id, to.id);
  const back = network.link(to.id, from.id);
  const us = Math.max(there.latencyUsMean, there.latencyUsMin) + Math.max(back.latencyUsMean, back.latencyUsMin);
  const heldUs = Math.max(there.clogUntilUs, back.clogUntilUs) - fleet.world.nowUs;
  return Math.max(us, heldUs);
}
