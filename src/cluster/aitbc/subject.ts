import type { Engine } from '../../engine/engine.ts';
import type { ClientLook, Look } from '../../engine/look.ts';
import type { IncidentLog, Operations } from '../../engine/operations.ts';
import type { Property } from '../../engine/property.ts';
import type { Subject } from '../../engine/subject.ts';
import type { BuildOptions } from '../../engine/system.ts';
import type { FaultSurface } from '../../faults/surface.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MINUTE, SECOND, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { Postgres } from '../infrastructure/postgres/server.ts';
import { ChainNode } from './chain/chain-node.ts';
import { FinalBlocks, oneProposer } from './judges/chain.ts';
import { AckedRows, onePrimary } from './judges/database.ts';
import { isOpen, jobKept, jobOnce, jobTerminal, receiptOnce } from './judges/jobs.ts';
import { keyClasses, quota } from './judges/keys.ts';
import { staysAvailable, verifies } from './judges/procedures.ts';
import { ApiClient } from './market/api-client.ts';
import { JOB_TTL_US } from './market/job-table.ts';
import { Tenant } from './market/tenant.ts';
import { operationsOf } from './operations/operations.ts';
import { outageOf, serving } from './outages.ts';
import { Platform } from './platform.ts';

/** The platform as the engine drives and judges it. */
export class PlatformSubject implements Subject {
  readonly platform: Platform;
  readonly world: World;
  readonly servers: readonly number[];
  readonly members: readonly number[];
  readonly surface: FaultSurface;
  readonly properties: readonly Property[];
  readonly sliceUs = SECOND;
  readonly screen = { heads: { term: 'era', opNumber: 'held', commitNumber: 'final' }, columns: [] };
  private readonly rows: AckedRows;
  private readonly clients: readonly Machine[];

  constructor(engine: Engine, options: BuildOptions) {
    const platform = new Platform(engine, options);
    const { world, hosts, databases } = platform;
    const rows = new AckedRows(platform);
    const withRole = (wanted: string): Machine[] => world.machines.filter(({ id }) => hosts[id]?.role === wanted);
    this.platform = platform;
    this.world = world;
    this.rows = rows;
    this.clients = withRole('client');
    this.servers = withRole('replica').map(({ id }) => id);
    this.members = this.servers;
    this.properties = [
      rows,
      new FinalBlocks(platform),
      ...[onePrimary, jobKept, jobOnce, jobTerminal, receiptOnce, verifies, staysAvailable].map((judge) =>
        judge(platform, rows),
      ),
      ...[oneProposer, keyClasses, quota].map((judge) => judge(engine)),
    ];
    this.surface = {
      world,
      own: platform,
      replicaHosts: this.servers,
      clientHosts: this.clients.map(({ id }) => id),
      quorum: 1,
      zones: [],
      primaryHost: () => databases.find((machine) => serving(machine, Postgres)?.isPrimary)?.id ?? -1,
      isHealthy: (host) => this.look(host) !== null,
      corruptMemory: () => false,
      crashClient: (host) => platform.machine(host).stop('crash'),
    };
  }

  /**
   * A kubelet's longest back-off, a roll-out behind it, and the time for the jobs that wait. Tenants may submit faster than
   * the miners work, and the queue that this leaves is no failure to recover. No job waits longer than its time to live.
   */
  get restUsMax(): Us {
    const waiting = [...this.rows.rows.values()].filter(isOpen).length;
    return 7 * MINUTE + Math.min(JOB_TTL_US, waiting * 2 * this.platform.settings.jobUs);
  }

  start(): void {
    const { deployment, engine } = this.platform;
    deployment.start(engine);
    for (const machine of this.clients) {
      machine.supervisor.policy = 'always';
      machine.supervisor.delayUs = SECOND;
      machine.start();
    }
  }

  onStart(machine: Machine): void {
    this.platform.systemd?.onStart(machine);
  }

  /** The engine starts no pod and no unit that was disabled, and a node has no process. */
  isSpare(server: number): boolean {
    const machine = this.platform.machine(server);
    return !machine.enabled || this.platform.purposeOf(machine) === 'node';
  }

  quiet(): void {
    this.platform.traffic.isActive = false;
    for (const machine of this.world.machines) machine.powerOn(SECOND);
  }

  probe(): void {
    for (const machine of this.clients) {
      const { process: client } = machine;
      if (client instanceof Tenant) machine.act(() => client.probe());
    }
  }

  pending(): string {
    const { platform } = this;
    const { deployment, procedures } = platform;
    if (procedures.size > 0) return 'the operator is not through';
    const outage =
      deployment.pending() ||
      outageOf(platform, 'database') ||
      outageOf(platform, 'replication') ||
      outageOf(platform, 'chain');
    if (outage !== '') return outage;
    const busy = this.clients.find(({ id }) => this.lookAtClient(id)?.request !== 0);
    if (busy !== undefined) return `${busy.name} is not through`;
    for (const row of this.rows.rows.values()) if (isOpen(row)) return `${row[0]} is ${row[1]}`;
    const holder = deployment
      .hostsOf('blockchain-node')
      .find((machine) => serving(machine, ChainNode)?.mempool.size !== 0);
    return holder === undefined ? '' : `transfers wait on ${holder.name}`;
  }

  /** A database shows its timeline and WAL records, a chain node its slot and heights. */
  look(host: number): Look | null {
    const machine = this.platform.machine(host);
    const { process: server } = machine;
    if (server === null) return null;
    const plain = {
      phase: 'normal',
      role: this.platform.purposeOf(machine),
      leads: false,
      term: 0,
      opNumber: 0,
      commitNumber: 0,
    } as const;
    if (server instanceof ChainNode)
      return { ...plain, term: server.tip.body.slot, opNumber: server.tip.height, commitNumber: server.head.height };
    if (!(server instanceof Postgres)) return plain;
    const { isPrimary, timeline, wal, replayed } = server.instance;
    return {
      phase: server.isOpen ? 'normal' : 'recovering',
      leads: isPrimary,
      term: timeline,
      opNumber: wal.length,
      commitNumber: isPrimary ? wal.length : replayed,
    };
  }

  lookAtClient(host: number): ClientLook | null {
    const { process: client } = this.platform.machine(host);
    return client instanceof ApiClient ? client : null;
  }

  committed(): number {
    return this.rows.rows.size;
  }

  operate(log: IncidentLog): Operations {
    return operationsOf(this.platform, this.rows, log);
  }
}
