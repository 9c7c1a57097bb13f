import type { Engine } from '../../../engine/engine.ts';
import type { ClientLook, Look } from '../../../engine/look.ts';
import type { IncidentLog, Operations } from '../../../engine/operations.ts';
import type { Property } from '../../../engine/property.ts';
import type { Subject } from '../../../engine/subject.ts';
import type { BuildOptions } from '../../../engine/system.ts';
import type { FaultSurface } from '../../../faults/surface.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { World } from '../../../sim/world.ts';
import { Spark } from '../../infrastructure/spark/container.ts';
import { Installation } from '../installation.ts';
import { oneJob, oneScheduler } from '../judges/census.ts';
import { type Ledger, TableLedger } from '../judges/ledger.ts';
import { RowJudge } from '../judges/rows.ts';
import { successIsTrue, watermarkJudge } from '../judges/watermarks.ts';
import { BUFFER_US, HOST, HOSTS, INTERVAL_US } from '../layout.ts';
import { operationsOf } from '../operations/operations.ts';
import { Feed } from '../pipeline/feed.ts';
import { Scheduler } from '../pipeline/scheduler.ts';

/** The pipeline with its judges, as the engine drives it. */
export class Pipeline implements Subject {
  /** The bound of the lag: a row that is old enough is in the cold table two intervals after the last fault. */
  readonly restUsMax = 2 * INTERVAL_US + BUFFER_US;
  readonly screen = { heads: { term: 'starts', opNumber: 'warm', commitNumber: 'cold' }, columns: [] };
  readonly sliceUs: Us;
  readonly world: World;
  readonly servers: readonly number[];
  readonly members: readonly number[];
  readonly surface: FaultSurface;
  readonly properties: readonly Property[];
  private readonly engine: Engine;
  private readonly site: Installation;
  private readonly ledger: Ledger;
  /** Rows wait for the next cycle anyway, so they are waited for only once the probe's are among them. */
  private isProbed = false;

  constructor(engine: Engine, options: BuildOptions) {
    const { plan } = engine;
    const site = new Installation(engine, options);
    const { world } = site;
    const ledger = new Map(site.tables.map(({ name }) => [name, new TableLedger(name)]));
    const report = engine.report.bind(engine);
    this.engine = engine;
    this.site = site;
    this.ledger = ledger;
    this.world = world;
    this.servers = site.servers;
    this.members = site.servers;
    this.sliceUs = (plan.alerts === null ? 30 : 5) * SECOND;
    this.properties = [
      new RowJudge(ledger, report),
      watermarkJudge(ledger, report),
      oneJob(report),
      oneScheduler(report),
      ...[successIsTrue(ledger, report)].filter(({ id }) => plan.properties.includes(id)),
    ];
    this.surface = {
      world,
      own: site,
      replicaHosts: HOSTS.flatMap(({ role }, host) => (role === 'replica' ? [host] : [])),
      clientHosts: [HOST.feed],
      quorum: site.servers.length,
      zones: [],
      primaryHost: () => site.schedulerHost,
      isHealthy: (host) => this.isOpen(host),
      corruptMemory: () => false,
      // Redpanda goes on from its log, so its restart shows nowhere.
      crashClient: () => {},
    };
  }

  start(): void {
    const { restart, restartDelayUs } = this.engine.plan.cluster;
    for (const host of [...this.servers, HOST.feed]) {
      const machine = this.site.machine(host);
      Object.assign(machine.supervisor, { policy: restart, delayUs: restartDelayUs });
      machine.start();
    }
  }

  quiet(): void {
    this.site.market.isOpen = false;
  }

  probe(): void {
    this.isProbed = true;
    this.site.machine(HOST.feed).act(() => this.lookAtClient()?.produce());
  }

  pending(servers: readonly number[]): string {
    const { site } = this;
    const down = servers.find((host) => !this.isOpen(host));
    if (down !== undefined) return `${HOSTS[down]?.name} is down`;
    if (!this.isProbed) return '';
    if (this.lookAtClient()?.request !== 0) return 'trades wait for ClickHouse';
    for (const { name, waiting, watermarkUs, coldMaxUs } of this.ledger.values()) {
      if (waiting.size > 0) return `rows of ${name} are not in the cold table`;
      if (watermarkUs !== coldMaxUs) return `the watermark of ${name} is not the cold maximum`;
    }
    return site.open(HOST.spark, Spark)?.applications.length === 0 ? '' : 'a job runs';
  }

  look(host: number): Look | null {
    if (!this.isOpen(host)) return null;
    const { site } = this;
    const isBusy = (site.open(host, Scheduler)?.cyclesRunning ?? site.open(host, Spark)?.applications.length ?? 0) > 0;
    const leads = host === site.schedulerHost;
    return {
      phase: 'normal',
      leads,
      role: leads ? 'scheduler' : 'service',
      status: isBusy ? 'busy' : 'up',
      term: site.machine(host).incarnation,
      opNumber: this.engine.acknowledged,
      commitNumber: this.committed(),
    };
  }

  lookAtClient(): (Feed & ClientLook) | null {
    const feed = this.site.machine(HOST.feed).process;
    return feed instanceof Feed ? feed : null;
  }

  committed(): number {
    return [...this.ledger.values()].reduce((sum, { cold }) => sum + cold.size, 0);
  }

  operate(log: IncidentLog): Operations {
    return operationsOf(this.engine, this.site, this.ledger, log);
  }

  onStart({ id }: Machine): void {
    if (id === HOST.docker) this.site.unit.onStart(this.world.nowUs);
  }

  onStop({ id }: Machine): void {
    this.site.tell({ kind: 'process-ended', host: id });
    if (id === HOST.docker) this.site.unit.onStop(this.world.nowUs);
  }

  private isOpen(host: number): boolean {
    const running = this.site.machine(host).process;
    return running !== null && 'isOpen' in running && running.isOpen === true;
  }
}
