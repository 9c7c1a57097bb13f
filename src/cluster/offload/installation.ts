import type { Engine } from '../../engine/engine.ts';
import { Guards } from '../../engine/guards.ts';
import type { BuildOptions } from '../../engine/system.ts';
import { worldOf } from '../../engine/world-of.ts';
import { Compose } from '../../platform/host/compose.ts';
import type { OtherProcess } from '../../platform/host/host-fleet.ts';
import { restartLines, UnitFile } from '../../platform/host/unit-file.ts';
import type { Host, Process } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MINUTE, SECOND, type Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import { ClickHouse } from '../infrastructure/clickhouse/server.ts';
import { ObjectStore } from '../infrastructure/object-store/server.ts';
import type { PostgresEvent } from '../infrastructure/postgres/options.ts';
import { Postgres } from '../infrastructure/postgres/server.ts';
import { PREFECT_SCHEMA, PrefectServer } from '../infrastructure/prefect/server.ts';
import { failureOf } from '../infrastructure/runtime/failure.ts';
import { installSockets } from '../infrastructure/runtime/sockets.ts';
import { Spark } from '../infrastructure/spark/container.ts';
import { containersAmong, type Limited } from './containers.ts';
import type { PipelineEvent, WatermarkRow, Writer } from './events.ts';
import { DAY, DEPLOYMENT, HOST, HOSTS, INTERVAL_US, PATH, TABLES, type Table, UNIT } from './layout.ts';
import { Feed, type Market } from './pipeline/feed.ts';
import { Job } from './pipeline/job.ts';
import { Scheduler } from './pipeline/scheduler.ts';
import { type Files, loginOf, type Site } from './pipeline/site.ts';
import { JOB_USER, WATERMARK_SQL, watermarkSchema } from './pipeline/watermarks.ts';
import { MUTANTS, type Rule } from './rules.ts';
import type { Settings } from './settings.ts';

/** A process of the Docker host that is none of the pipeline's. */
export interface Neighbour extends OtherProcess {
  readonly takes: 'cores' | 'port' | 'bandwidth';
}

/** The name under which a fault logs in to the database. */
export const FAULT_APPLICATION = 'damage';
const PREFECT_APPLICATION = 'prefect-server';

/** The pipeline's services in a world: what runs where, and how they find each other. */
export class Installation implements Site {
  readonly world: World;
  readonly guards: Guards<Rule>;
  readonly compose: Compose;
  readonly settings: Settings;
  readonly profile: string;
  readonly startWallMs: number;
  readonly tables: readonly Table[];
  readonly market: Market;
  readonly servers: readonly number[];
  /** Where the supervised scheduler runs. */
  readonly schedulerHost: number;
  readonly neighbours = new Set<Neighbour>();
  readonly unit: UnitFile;
  files: Files | null = null;
  private readonly engine: Engine;
  private readonly claims = new Map<string, { readonly host: number; readonly by: Process | null }>();

  constructor(engine: Engine, options: BuildOptions) {
    const { plan } = engine;
    this.engine = engine;
    this.settings = options.settings as Settings;
    this.profile = plan.profile;
    this.startWallMs = plan.startWallMs;
    this.tables = TABLES.slice(0, this.settings.tables);
    this.market = {
      seed: plan.seed | 0,
      isOpen: true,
      percent: 100,
      lateUs: 0,
      onProduced: () => engine.invokes(),
      onStored: () => engine.returns(HOST.feed),
    };
    const hasPrefect = this.settings.scheduler === 'prefect';
    this.schedulerHost = hasPrefect ? HOST.worker : HOST.docker;
    this.servers = [
      HOST.clickhouse,
      HOST.database,
      HOST.spark,
      HOST.warehouse,
      ...(hasPrefect ? [HOST.prefect] : []),
      this.schedulerHost,
    ];
    const withProgram = [...this.servers, HOST.feed, ...(hasPrefect ? [] : [HOST.terminal])];
    const programs = HOSTS.map(({ name }, id) => ({
      name,
      factory: withProgram.includes(id) ? (host: Host) => this.programOf(host) : null,
    }));
    this.guards = new Guards(plan, { mutants: MUTANTS }, (mark) => this.world.mark(mark, -1));
    this.world = worldOf(plan, options, programs, UNIT);
    installSockets(this.world);
    const lines = [`ExecStart=/opt/k2/venv/bin/python3 ${PATH.scheduler}`, ...restartLines(plan.cluster)];
    this.unit = new UnitFile(this.machine(HOST.docker), UNIT, lines, ['StartLimitBurst', 'StartLimitIntervalSec']);
    const containers = containersAmong(this.servers.map((host) => this.machine(host)));
    this.compose = new Compose(this.world.network, this.machine(HOST.docker), this.settings.network, containers);
  }

  machine(host: number): Machine {
    return this.world.machines[host] as Machine;
  }

  container(host: number): Limited {
    return this.compose.services.find(({ machine }) => machine.id === host) as Limited;
  }

  /** The host's process, if it is of that kind and has started. */
  open<Kind extends { isOpen: boolean }>(host: number, kind: new (...args: never[]) => Kind): Kind | null {
    const running = this.machine(host).process;
    return running instanceof kind && running.isOpen ? running : null;
  }

  /** The scheduler that answers on the port of the metrics. */
  exporting(): Scheduler | null {
    const host = this.claims.get('port')?.host;
    const scheduler = host === undefined || this.machine(host).paused ? null : this.open(host, Scheduler);
    return scheduler?.isExporting === true ? scheduler : null;
  }

  hasNeighbour(takes: Neighbour['takes']): boolean {
    return [...this.neighbours].some((each) => each.takes === takes);
  }

  resolve(name: string, from: Host): number {
    return this.compose.resolve(name, this.machine(from.id))?.id ?? -1;
  }

  claim(what: 'port' | 'lock', { id }: Host): boolean {
    const holder = this.claims.get(what);
    if (holder !== undefined && this.machine(holder.host).process === holder.by) return false;
    if (what === 'port' && this.hasNeighbour('port')) return false;
    this.claims.set(what, { host: id, by: this.machine(id).process });
    return true;
  }

  tell(event: PipelineEvent): void {
    this.engine.tell<PipelineEvent>(event);
  }

  private programOf(host: Host): Process {
    const { startWallMs } = this;
    const observe = (event: PipelineEvent): void => this.tell(event);
    const heeds = (rule: Rule) => (): boolean => !this.guards.waives(rule);
    // Within the catalogue's times of a start. When a run begins, the containers are up already.
    const startUs = (seconds: number): Us => (host.incarnation === 1 ? 0 : seconds * SECOND);
    switch (host.id) {
      case HOST.clickhouse: {
        const dayUs = this.guards.waives('ttl-in-days') ? MINUTE : DAY;
        const tables = this.tables.map((table) => ({ ...table, ttlUs: (table.ttlUs / DAY) * dayUs }));
        const rules = { syncs: heeds('insert-synced') };
        const { limits } = this.container(host.id);
        return new ClickHouse(host, {
          startWallMs,
          startUs: startUs(9),
          database: 'k2',
          tables,
          limits,
          rules,
          observe,
        });
      }
      case HOST.database:
        return new Postgres(host, {
          startWallMs,
          startUs: startUs(4),
          database: 'prefect',
          superusers: ['prefect'],
          schema: watermarkSchema(this) + (this.settings.scheduler === 'prefect' ? PREFECT_SCHEMA : ''),
          observe: (event) => this.tellWatermarks(event),
        });
      case HOST.spark:
        return new Spark(host, {
          startUs: startUs(30),
          limits: this.container(host.id).limits,
          executors: this.settings.executors,
          program: (application) => new Job(this, application).run(),
          isStarved: () => this.hasNeighbour('cores'),
        });
      case HOST.warehouse:
        return new ObjectStore(host, {
          observe,
          rules: { syncs: heeds('warehouse-synced'), refusesTakenKey: heeds('exclusive-rename') },
        });
      case HOST.prefect:
        return new PrefectServer(host, {
          startWallMs,
          startUs: startUs(15),
          deployment: DEPLOYMENT,
          intervalUs: INTERVAL_US,
          database: loginOf(this, host, 'prefect', PREFECT_APPLICATION),
          worker: HOST.worker,
        });
      case HOST.feed:
        return new Feed(host, this, this.market);
      default:
        return new Scheduler(host, this);
    }
  }

  private tellWatermarks(event: PostgresEvent): void {
    let writer: Writer = 'recovery';
    if (event.kind === 'postgres-committed') {
      if (event.application === PREFECT_APPLICATION) return;
      writer = event.application === JOB_USER ? 'job' : event.application === FAULT_APPLICATION ? 'fault' : 'operator';
    }
    const deletes = event.kind === 'postgres-committed' && event.changes.some(({ after }) => after === null);
    this.tell({ kind: 'watermarks', writer, deletes, rows: this.watermarks() });
  }

  /** The committed rows, while PostgreSQL runs. */
  watermarks(): WatermarkRow[] | null {
    try {
      const { rows } = (this.machine(HOST.database).process as Postgres).peek(
        WATERMARK_SQL[this.settings.schema].all,
        [],
      );
      return rows.map(([table, atUs]) => ({ table: String(table), atUs: typeof atUs === 'number' ? atUs : null }));
    } catch (thrown) {
      failureOf(thrown);
      return null;
    }
  }
}
