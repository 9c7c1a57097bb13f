import { plainText } from '../../../platform/host/wall-time.ts';
import type { Host } from '../../../sim/api.ts';
import { MINUTE, MS, SECOND, type Us } from '../../../sim/time.ts';
import { type Range, readRange } from '../../infrastructure/clickhouse/protocol.ts';
import { IcebergTable, type Metadata } from '../../infrastructure/iceberg/table.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import { attempt, NEVER, sleep, type Task } from '../../infrastructure/runtime/tasks.ts';
import type { Application } from '../../infrastructure/spark/application.ts';
import { countOf, maximaOf, type SampledRow } from '../../infrastructure/sql/sampled-rows.ts';
import { BUFFER_US, HOST, PATH } from '../layout.ts';
import { type Site, unixUs } from './site.ts';
import { Watermark } from './watermarks.ts';

/** The marks between the steps of a job, in their order. */
export const JOB_MARKS = [
  'job-started',
  'watermark-read',
  'batch-read',
  'files-written',
  'snapshot-committed',
  'watermark-written',
] as const;

/** With the session's start they make the 7 s that the project has measured for a small table. */
const PLAN_US: Us = 500 * MS;
const MANIFEST_US: Us = 750 * MS;
const COUNT_US: Us = 1_500 * MS;
/** Of `bounded-window`: a fifth of what fits into the container. */
const BATCH_ROWS = 1_000_000;

export function jobArguments(table: string): string[] {
  return ['python3', PATH.job, '--source-table', table, '--target-table', `cold.${table}`];
}

/** A stage of one task, as JDBC has without a partition column. */
export function* readWarm(site: Site, application: Application, range: Range): Task<readonly SampledRow[]> {
  const [rows = []] = yield* application.executors.stage([range], () => readOverJdbc(site, application, range));
  return rows;
}

function* readOverJdbc(site: Site, { container }: Application, range: Range): Task<readonly SampledRow[]> {
  if (site.files?.read(HOST.spark, PATH.driver) === null) {
    throw new Failure('driver', 'java.lang.ClassNotFoundException: com.clickhouse.jdbc.ClickHouseDriver');
  }
  const server = site.resolve('clickhouse', container.host);
  if (server < 0) throw new Failure('dns', 'java.net.UnknownHostException: clickhouse');
  return yield* readRange(container, server, range);
}

export function lockTable(site: Site, application: Application, table: string): void {
  if (!site.guards.has('table-lock') || application.lock(table) || site.guards.waives('lock-heeded')) return;
  application.container.host.reached('job-locked-out');
  throw new Failure('locked', `another job holds the lock of ${table}`);
}

/** offload_generic.py: moves one table's rows above its watermark from ClickHouse to Iceberg. No transaction spans the two. */
export class Job {
  private readonly site: Site;
  private readonly application: Application;
  private readonly host: Host;
  private readonly table: string;
  private readonly cold: IcebergTable;
  private readonly watermark: Watermark;
  private moved = 0;

  constructor(site: Site, application: Application) {
    this.site = site;
    this.application = application;
    this.host = application.container.host;
    this.table = application.option('--source-table') ?? '';
    this.cold = new IcebergTable(application.container, HOST.warehouse, this.table);
    this.watermark = new Watermark(site, application, this.table);
  }

  *run(): Task {
    const { site, application, table, watermark } = this;
    this.host.reached('job-started');
    lockTable(site, application, table);
    const outcome = yield* attempt(this.offload());
    if (outcome instanceof Failure) {
      yield* attempt(watermark.markFailed(outcome.message));
      if (site.guards.waives('failure-keeps-watermark')) yield* watermark.write(0, 0, false);
      throw outcome;
    }
    if (site.guards.waives('watermarks-kept')) yield* watermark.prune();
    site.tell({ kind: 'job-succeeded', table, pid: application.pid });
    application.print(`Offload job completed successfully. Rows offloaded: ${this.moved}`);
    if (!application.hasClient() && site.guards.waives('job-exits')) yield* sleep(NEVER);
  }

  private *offload(): Task {
    const { site, application, table, host } = this;
    const { pid } = application;
    yield* this.watermark.markRunning();
    let afterUs = yield* this.watermark.read();
    application.print(`${table}: watermark is ${plainText(afterUs / MS)}`);
    site.tell({ kind: 'job-began', table, pid, afterUs });
    application.atExit(() => site.tell({ kind: 'job-ended', table, pid }));
    host.reached('watermark-read');
    const untilUs = unixUs(site, host) - Number(application.option('--buffer-minutes') ?? BUFFER_US / MINUTE) * MINUTE;
    const limit = site.guards.has('bounded-window') ? BATCH_ROWS : Number.POSITIVE_INFINITY;
    for (;;) {
      const base = yield* this.cold.load();
      afterUs = yield* this.reconcile(afterUs, base);
      if (site.guards.waives('exclusive-start')) afterUs--;
      const rows = untilUs <= afterUs ? [] : yield* readWarm(site, application, { table, afterUs, untilUs, limit });
      if (rows.length === 0) return host.reached('window-empty');
      afterUs = yield* this.move(base, rows);
      if (countOf(rows) < limit) return;
      host.reached('window-cut');
    }
  }

  /** With `cold-cursor` the cold table knows how far it has come, and a watermark that has stayed behind follows it. */
  private *reconcile(watermarkUs: Us, { properties: { atUs = 0, sequence = 0 } }: Metadata): Task<Us> {
    if (atUs <= watermarkUs) return watermarkUs;
    this.host.reached('watermark-behind-cursor');
    yield* this.advance(atUs, sequence);
    return atUs;
  }

  /** Returns the new watermark. */
  private *move(base: Metadata, rows: readonly SampledRow[]): Task<Us> {
    const { site, application, host, cold } = this;
    const count = countOf(rows);
    const newest = maximaOf(rows);
    application.cache(count);
    host.reached('batch-read');
    if (site.guards.waives('snapshot-first')) yield* this.advance(newest.atUs, newest.sequence);
    const written: string[] = [];
    const reported = yield* application.executors.stage(rows, (share) => this.writeFile(share, written));
    const files = written.length > reported.length && site.guards.waives('reported-files-only') ? written : reported;
    host.reached('files-written');
    yield* application.work(MANIFEST_US);
    yield* cold.append(base, files, ({ properties }) => {
      if (!site.guards.has('cold-cursor') || site.guards.waives('snapshot-names-rows')) return properties;
      if (properties['atUs'] === base.properties['atUs']) return newest;
      throw new Failure('Validation', 'ValidationException: another job has appended to this window');
    });
    application.print(`${this.table}: snapshot committed, ${count} rows up to ${plainText(newest.atUs / MS)}`);
    host.reached('snapshot-committed');
    yield* application.work(COUNT_US);
    this.moved += count;
    yield* this.advance(site.guards.waives('watermark-of-rows') ? unixUs(site, host) : newest.atUs, newest.sequence);
    return newest.atUs;
  }

  /** One attempt of a task. Each writes a file of its own, and only the one that it returns may be committed. */
  private *writeFile(rows: readonly SampledRow[], written: string[]): Task<string> {
    const { site, cold } = this;
    yield* this.application.work(PLAN_US + (countOf(rows) * SECOND) / site.settings.writtenRowsPerS);
    if (site.files?.isWritable(HOST.spark, PATH.warehouse) === false) {
      throw new Failure('EACCES', `java.nio.file.AccessDeniedException: ${PATH.warehouse}`);
    }
    const file = cold.newFile();
    written.push(file);
    this.host.reached('file-begun');
    yield* cold.write(file, rows);
    return file;
  }

  private *advance(atUs: Us, sequence: number): Task {
    const { site, host } = this;
    const outcome = yield* attempt(this.watermark.write(atUs, sequence));
    if (!(outcome instanceof Failure)) return host.reached('watermark-written');
    if (site.guards.has('checked-update') && !site.guards.waives('update-error-raised')) throw outcome;
    host.reached('update-error-swallowed');
    this.application.print(`WARNING watermark update failed: ${outcome.message}`);
  }
}
