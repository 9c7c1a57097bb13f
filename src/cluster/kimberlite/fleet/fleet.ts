import type { Guards } from '../../../engine/guards.ts';
import { daemonOf } from '../../../platform/host/docker.ts';
import {
  type BucketObject,
  type Cloud,
  type Evidence,
  type HttpAnswer,
  type HttpRequest,
  wallMsOf,
} from '../../../platform/host/host-fleet.ts';
import type { Kubernetes } from '../../../platform/host/kubernetes/kubernetes.ts';
import { PeopleLog } from '../../../platform/host/people-log.ts';
import { PlainFleet } from '../../../platform/host/plain-fleet.ts';
import { variablesIn } from '../../../platform/host/unit-file.ts';
import { Volumes } from '../../../platform/host/volumes.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import { releaseText } from '../../vsr/releases.ts';
import type { Replica } from '../../vsr/replica.ts';
import { isStandby } from '../../vsr/standby.ts';
import type { KimberliteCluster } from '../cluster.ts';
import type { CommandGuard } from '../guards.ts';
import { STANDBY_ID_MIN } from '../hosts.ts';
import { READ_NAME } from '../load/readers.ts';
import { httpPage } from '../monitoring/http.ts';
import { Metrics } from '../monitoring/metrics.ts';
import { hostOfId, type ReplicaView, viewOf } from '../monitoring/replica-view.ts';
import { runningNode } from '../server/running-node.ts';
import type { TokenRecord } from '../server/support-tokens.ts';
import { ARCHIVE_BUCKET, BackupStore, BUCKET, type Snapshot } from '../storage/backups.ts';
import { Compaction } from '../storage/compaction.ts';
import { LocalBackups } from '../storage/local-backups.ts';
import type { FleetEvent } from './events.ts';
import type { IncidentFacts, IncidentReport } from './incident.ts';
import { statefulSet } from './stateful-set.ts';

/** Ports of a replica's host (catalogue, ports_and_paths). */
const CLUSTER_PORT = 7001;
const HTTP_PORT = 9090;
const IMAGE = 'kimberlite/server';
/** Region of the standbys (catalogue, topologies T3S). */
export const DR_REGION = 'us-west-2';

/**
 * A Kimberlite cluster as its operators meet it: hosts by name, who reaches whom, the backup store, and what people
 * said and kept. Commands act through it; it never decides by itself.
 */
export class KimberliteFleet extends PlainFleet {
  readonly cluster: KimberliteCluster;
  readonly backups: BackupStore;
  readonly people: PeopleLog;
  readonly metrics: Metrics;
  /** Artefacts kept so far, in order of time. */
  readonly evidence: Evidence[];
  /** Reasons of `replica isolate`, by host, until it rejoins. */
  readonly isolations: Map<number, string>;
  /** Hosts that data-centre staff have cut off on request. */
  readonly fenced: Map<number, Us>;
  /** By host: true time of the last successful compaction. */
  readonly compactedUs: Map<number, Us>;
  /** What the accounted bytes of a disk are where they are not old log segments. */
  readonly fillKinds: Map<number, 'log/segments' | 'backup'>;
  /** By host: percent of its old log segments that were written before 2025. */
  readonly coldPercents: Map<number, number>;
  /** Segments that lie in the archive bucket. */
  readonly archived: BucketObject[];
  /** Snapshots on the replicas' own disks, and the job that writes them. */
  readonly localBackups: LocalBackups;
  /** What servers compact by themselves; null where the plan has no such thing. */
  readonly compaction: Compaction | null;
  /** Hosts of standbys that were promoted: they belong to the replicas from then on. */
  readonly promoted: Set<number>;
  /** Text of /etc/kimberlite/environment, by host: the unit reads it when it starts the server (EnvironmentFile=). */
  readonly environmentFiles: Map<number, string>;
  /** Documents about the incident that operators had written. */
  readonly reports: IncidentReport[];
  /** What became of support tokens. */
  readonly tokens: TokenRecord[];
  /** What the run knows of the incident: set by the engine. */
  incident: () => IncidentFacts;
  /** Sessions that commands have opened in the log so far. */
  sessions: number;
  /** People mend what a fault broke (network operations, power): set by the engine; false when there is no such fault. */
  mend: (label: string) => boolean;
  /** Into the stream of the run's events: set by the engine. */
  tell: (event: FleetEvent) => void;
  readonly guards: Guards<CommandGuard>;

  constructor(cluster: KimberliteCluster, guards: Guards<CommandGuard>) {
    super(cluster.world, {
      startWallMs: cluster.plan.startWallMs,
      unit: 'kimberlite',
      program: 'kimberlite-server',
      dataDirectory: '/var/lib/kimberlite',
      dataFolders: ['log', 'checkpoint'],
      ports: [CLUSTER_PORT, HTTP_PORT],
      servers: cluster.serverHosts,
    });
    this.cluster = cluster;
    this.backups = new BackupStore();
    this.people = new PeopleLog(this.world);
    this.evidence = [];
    this.isolations = new Map();
    this.fenced = new Map();
    this.compactedUs = new Map();
    this.fillKinds = new Map();
    this.coldPercents = new Map();
    this.archived = [];
    this.cloud = this.rent();
    this.localBackups = new LocalBackups(this);
    this.promoted = new Set();
    this.environmentFiles = new Map();
    this.kubernetes = this.deploy();
    cluster.logsDebug = (host) => logsDebug(this.serverEnvironment(host));
    this.reports = [];
    this.tokens = [];
    this.incident = () => ({ scenario: '', variant: '', seed: 0, alerts: [], events: [], acknowledged: 0 });
    this.sessions = 0;
    this.mend = () => false;
    this.tell = () => {};
    this.guards = guards;
    this.metrics = new Metrics(this);
    const { compaction } = cluster.plan;
    this.compaction = compaction === undefined ? null : new Compaction(compaction, this);
  }

  /** What the cluster has at its provider, under the names that the runbook writes. */
  private rent(): Cloud {
    const { cluster, world } = this;
    const serve = (hosts: number[]): void => {
      cluster.serviceHosts = hosts;
      world.mark('dns-changed', -1);
    };
    const read = (hosts: number[]): void => {
      cluster.readers.route(hosts);
      world.mark('reads-routed', -1);
    };
    return {
      volumes: new Volumes(world.machines, cluster.serverHosts, cluster.plan.disk.capacityBytes),
      changingUntilUs: new Map(),
      hostedZone: 'Z1234567890ABC',
      names: new Map([
        ['db.kimberlite.prod', serve],
        [READ_NAME, read],
      ]),
      bucket: (name) => (name === ARCHIVE_BUCKET ? this.archived : name === BUCKET ? this.backups.list() : null),
    };
  }

  /** Sets up what the plan says of how servers are installed: the fleet decides which release starts on a host. */
  private deploy(): Kubernetes | null {
    const { cluster } = this;
    const { deployment } = cluster.plan;
    if (deployment === undefined || deployment.platform === 'systemd') return null;
    const { releases } = deployment;
    this.runtime = { exists: (image) => /^kimberlite\/server:v\d+\.\d+\.\d+$/.test(image) };
    if (deployment.platform === 'docker') {
      const nextTag = (host: number): string =>
        this.variableInFile(host, 'KIMBERLITE_TAG') ?? (releases[host] as string);
      for (const host of cluster.replicaHosts) {
        this.environmentFiles.set(host, `KIMBERLITE_TAG=${releases[host]}\n`);
        const machine = this.machineOfReplica(host);
        const container = {
          name: this.unit,
          command: this.program,
          machine,
          get image() {
            return `${IMAGE}:${releaseText(cluster.releases.of(host))}`;
          },
          nextImage: () => `${IMAGE}:${nextTag(host)}`,
        };
        this.docker.set(machine, daemonOf([container]));
      }
      cluster.releases.toStart = nextTag;
      return null;
    }
    const tags = [...releases];
    cluster.releases.toStart = (host) => tags[host] as string;
    return statefulSet(this, deployment, IMAGE, {
      ...this.runtime,
      install: ({ id }, { image }) => tags.splice(id, 1, image.slice(IMAGE.length + 1)),
      isReady: ({ id }) => httpPage(this, id, '/ready').code === 200,
      onDeleted: ({ machine }, _wasReady, command) => {
        if (machine?.isUp !== true) return;
        this.stopping(machine, command);
        // The server has no handler for SIGTERM.
        if (!machine.paused) machine.stop('stop');
      },
    });
  }

  // ---- Hosts ----

  override machineOf(name: string, onHost: string): Machine | null {
    const wanted = name === 'localhost' || name === '127.0.0.1' ? onHost : name;
    const own = super.machineOf(name, onHost);
    if (own !== null) return own;
    const match = /^(replica-|node)(\d{1,3})(\.kimberlite\.prod)?$/.exec(wanted);
    if (match !== null) {
      if (Number(match[2]) >= STANDBY_ID_MIN) {
        const standby = this.cluster.standbyHosts[Number(match[2]) - STANDBY_ID_MIN];
        return standby === undefined ? null : (this.world.machines[standby] as Machine);
      }
      const host = match[1] === 'node' ? Number(match[2]) - 1 : Number(match[2]);
      return this.cluster.replicaHosts.includes(host) ? (this.world.machines[host] as Machine) : null;
    }
    return wanted === 'bastion' ? (this.world.machines[this.cluster.operatorHost] as Machine) : null;
  }

  override http(machine: Machine, port: number, { method, path }: HttpRequest): HttpAnswer | null {
    if (port !== HTTP_PORT || !this.listens(machine, port)) return null;
    const page = httpPage(this, machine.id, path);
    if (method === 'GET' || method === 'HEAD' || page.code === 404) return page;
    return { code: 405, contentType: 'text/plain', body: 'method not allowed\n' };
  }

  /** RUST_LOG as the server on a host would get it if it started now: the file stands before the manager. */
  private serverEnvironment(host: number): string {
    return (
      this.variableInFile(host, 'RUST_LOG') ??
      this.managerEnvironment(this.machineOfReplica(host)).get('RUST_LOG') ??
      ''
    );
  }

  /** A variable of /etc/kimberlite/environment; null when it is not set there. The last line counts. */
  private variableInFile(host: number, name: string): string | null {
    return variablesIn(this.environmentFiles.get(host) ?? '').get(name) ?? null;
  }

  // ---- Replicas ----

  /** The host of a replica number as the runbook writes it, or -1. */
  hostOfReplica(id: number): number {
    return hostOfId(this.cluster, id);
  }

  machineOfReplica(host: number): Machine {
    return this.world.machines[host] as Machine;
  }

  /** Status page of a replica, asked for from a host. */
  see(from: Machine, host: number): ReplicaView {
    return viewOf(this.cluster, host, this.reaches(from, this.machineOfReplica(host)));
  }

  /** Status pages of all replicas, in order; standbys are none until they are promoted. */
  seeAll(from: Machine): ReplicaView[] {
    return this.replicas().map((host) => this.see(from, host));
  }

  /** Hosts of replicas: those that the cluster began with, and promoted standbys. */
  replicas(): readonly number[] {
    return this.promoted.size === 0 ? this.cluster.replicaHosts : [...this.cluster.replicaHosts, ...this.promoted];
  }

  /** Hosts that a replica knows as standbys, in order. */
  standbysOf(replica: Replica): readonly number[] {
    return this.cluster.serverHosts.filter((host) => isStandby(replica, host));
  }

  /** Status pages of the standbys that have data, in order. */
  seeStandbys(from: Machine): ReplicaView[] {
    const { cluster } = this;
    const hosts = cluster.standbyHosts.filter(
      (host) => !this.promoted.has(host) && (!cluster.isSpare(host) || this.machineOfReplica(host).isUp),
    );
    return hosts.map((host) => this.see(from, host));
  }

  isRunning(host: number): boolean {
    return runningNode(this.cluster, host) !== null;
  }

  // ---- Disks, backups, evidence ----

  fillName(machine: Machine): 'log/segments' | 'backup' {
    return this.fillKinds.get(machine.id) ?? 'log/segments';
  }

  override accounted(machine: Machine): ReadonlyMap<string, number> {
    const { fillBytes } = machine.disk;
    const files = this.localBackups.filesOf(machine);
    const name = this.fillName(machine);
    if (fillBytes > 0 && (name !== 'backup' || files.size === 0)) files.set(name, fillBytes);
    return files;
  }

  removeAccounted(machine: Machine, files: readonly string[]): void {
    if (files.includes(this.fillName(machine))) machine.disk.setFill(0);
    const backups = new Set(files.map((file) => file.replace(/^backup\//, '')));
    if (this.localBackups.of(machine.id).some(({ name }) => backups.has(name)))
      this.localBackups.remove(machine, backups);
  }

  /** Copies a replica's zones into the bucket, as the nightly backup does. */
  takeBackup(name: string, replicaHost: number): Snapshot {
    const machine = this.machineOfReplica(replicaHost);
    const wallMs = this.startWallMs + Math.floor(this.world.nowUs / 1_000);
    return this.backups.take(name, machine.disk, this.cluster.config, replicaHost, this.world.nowUs, wallMs);
  }

  override keepEvidence(kind: Evidence['kind'], host: number, path: string): void {
    this.evidence.push({ atUs: this.world.nowUs, kind, host, path });
    this.tell({ kind: 'evidence-kept', host, evidence: kind });
  }

  stopping(machine: Machine, command: string): void {
    if (machine.isUp) this.tell({ kind: 'stopping', host: machine.id, command });
  }

  override changing(machine: Machine, command: string): void {
    this.tell({ kind: 'changing', host: machine.id, command });
  }

  /** Wall clock of a host in ms since 1970. */
  wallMs(machine: Machine): number {
    return wallMsOf(this, machine);
  }
}

/** Whether a filter such as `kimberlite=debug` lets the server's debug lines through. */
function logsDebug(filter: string): boolean {
  return filter.split(',').some((part) => part === 'debug' || part === 'kimberlite=debug');
}
