import { plainText } from '../../../platform/host/wall-time.ts';
import type { Host } from '../../../sim/api.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { work } from '../../infrastructure/prefect/worker.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import { Service } from '../../infrastructure/runtime/service.ts';
import { attempt, NEVER, retry, sleep, type Task } from '../../infrastructure/runtime/tasks.ts';
import { EXEC } from '../../infrastructure/spark/container.ts';
import { HOST, LAYERS, PATH, type Table } from '../layout.ts';
import { type Config, readConfig } from './config.ts';
import { Exporter } from './exporter.ts';
import { jobArguments } from './job.ts';
import { type Site, unixUs } from './site.ts';

/** The flow's retries of a table, and of a layer. */
const TASK = { attempts: 3, pauseUs: 30 * SECOND } as const;
const LAYER = { attempts: 2, pauseUs: 300 * SECOND } as const;
const START_US = { systemd: SECOND, prefect: 10 * SECOND } as const;

const secondsText = (us: Us): string => `${(us / SECOND).toFixed(1)}s`;

/** Whoever starts cycles: scheduler.py under systemd, or a Prefect worker with its flow runs. */
export class Scheduler extends Service {
  /** It has left START. FAILED is the end of the process. */
  isOpen = false;
  /** Its loop never comes back from the present wait. Its exporter and its supervisor do not notice. */
  isHung = false;
  isExporting = false;
  cyclesRunning = 0;
  readonly exporter: Exporter;
  /** The commands of the jobs for which its clients of `docker exec` wait. */
  readonly awaited = new Set<readonly string[]>();
  private appendToLog: ((text: string) => void) | undefined;
  private config!: Config;
  private readonly site: Site;

  constructor(host: Host, site: Site) {
    super(host);
    this.site = site;
    this.exporter = new Exporter(site, host);
  }

  protected override *main(): Task {
    const { site, host } = this;
    const { scheduler } = site.settings;
    yield* sleep(START_US[scheduler]);
    this.config = readConfig(site);
    if (scheduler === 'systemd' && !site.claim('lock', host) && this.yields())
      host.exit('another scheduler holds the lock');
    this.startExporter();
    this.isOpen = true;
    this.log('Scheduler started');
    if (scheduler === 'systemd') return yield* this.loop();
    yield* work(this, {
      server: () => site.resolve('prefect-server', host),
      flow: () => this.flowRun(),
      isLimited: () => this.yields(),
      beforePoll: () => this.unlessHung(),
    });
  }

  /** Whether it gives way to another that is at work. */
  private yields(): boolean {
    if (!this.site.guards.has('one-scheduler') || this.site.guards.waives('scheduler-yields')) return false;
    this.host.reached('second-scheduler-refused');
    return true;
  }

  private startExporter(): void {
    const { site, host } = this;
    if (!this.config.hasExporter || (site.profile === 'as_written' && site.settings.scheduler === 'prefect')) return;
    if (host.incarnation > 1 && site.guards.waives('exporter-restarts')) return;
    this.isExporting = site.claim('port', host);
    if (!this.isExporting) this.log('Port 8000 is in use: assuming that the metrics server runs');
  }

  private *loop(): Task {
    const { site, host } = this;
    site.tell({ kind: 'scheduling-began', host: host.id });
    for (;;) {
      const nextUs = host.monotonicUs() + this.config.intervalUs;
      yield* this.cycle((done) => this.each(site.tables, (table) => attempt(this.offload(table, done))));
      yield* sleep(nextUs - host.monotonicUs());
      yield* this.unlessHung();
    }
  }

  private *flowRun(): Task<boolean> {
    this.site.tell({ kind: 'scheduling-began', host: this.host.id });
    const isComplete = yield* this.cycle((done) => attempt(this.layers(done)));
    this.site.tell({ kind: 'scheduling-ended', host: this.host.id });
    return isComplete;
  }

  /** The first table that keeps failing ends its layer and all after it. */
  private *layers(done: Map<Table, number>): Task {
    for (const layer of LAYERS) {
      const tables = this.site.tables.filter((table) => table.layer === layer);
      yield* retry(LAYER, () => this.each(tables, (table) => retry(TASK, () => this.offload(table, done))));
    }
  }

  private *each(tables: readonly Table[], begin: (table: Table) => Task<unknown>): Task {
    if (this.site.settings.order === 'sequential') {
      for (const table of tables) yield* begin(table);
      return;
    }
    const outcomes: unknown[] = [];
    function* collect(table: Table): Task {
      outcomes.push(yield* attempt(begin(table)));
    }
    for (const fiber of tables.map((table) => this.spawn(collect(table)))) yield* fiber.join();
    for (const outcome of outcomes) if (outcome instanceof Failure) throw outcome;
  }

  /** `body` enters the rows of each table that succeeds. Returns whether all did. */
  private *cycle(body: (done: Map<Table, number>) => Task<unknown>): Task<boolean> {
    const { host, site } = this;
    const startedUs = host.monotonicUs();
    const done = new Map<Table, number>();
    this.log('CYCLE STARTED');
    host.reached('cycle-started');
    this.cyclesRunning++;
    yield* attempt(body(done));
    this.cyclesRunning--;
    const durationUs = host.monotonicUs() - startedUs;
    const status = done.size === site.tables.length ? 'success' : done.size > 0 ? 'partial' : 'failed';
    const rows = [...done.values()].reduce((sum, count) => sum + count, 0);
    this.exporter.cycleEnded({ status, startedUs, durationUs });
    this.log(
      `CYCLE ${status === 'success' ? 'COMPLETED' : 'FAILED'}. Duration: ${secondsText(durationUs)} Rows offloaded: ${rows}`,
    );
    host.reached(status === 'success' ? 'cycle-completed' : 'cycle-failed');
    if (status !== 'success' && site.guards.waives('loop-goes-on')) this.isHung = true;
    return status === 'success';
  }

  /** The timeout ends the client of `docker exec`, and not the job. */
  private *offload(table: Table, done: Map<Table, number>): Task {
    const { host, exporter } = this;
    const { timeoutUs, bufferMinutes } = this.config;
    const startedUs = host.monotonicUs();
    const argv = [...jobArguments(table.name), '--buffer-minutes', String(bufferMinutes)];
    this.awaited.add(argv);
    const exit = yield* attempt(this.call(HOST.spark, EXEC, { argv, timeoutUs }, timeoutUs));
    this.awaited.delete(argv);
    yield* this.unlessHung();
    if (exit instanceof Failure || exit.code !== 0) {
      const isTimeout = exit.code === 'ETIMEDOUT';
      const reason = exit instanceof Failure ? exit.message : `exit code ${exit.code}: ${exit.output.at(-1) ?? ''}`;
      exporter.failed(table, isTimeout ? 'timeout' : 'process_error');
      host.reached(isTimeout ? 'job-timed-out' : 'job-failed');
      this.log(
        isTimeout
          ? `Offload timeout: ${table.name} after ${secondsText(timeoutUs)}`
          : `Offload failed: ${table.name}: ${reason}`,
      );
      throw new Failure('job', reason);
    }
    const durationUs = host.monotonicUs() - startedUs;
    done.set(table, exporter.succeeded(table, exit.output, durationUs));
    for (const line of exit.output) if (line.startsWith('WARNING')) this.log(line);
    this.log(`Offload completed: ${table.name}, ${done.get(table)} rows in ${secondsText(durationUs)}`);
  }

  private *unlessHung(): Task {
    if (!this.isHung) return;
    this.host.reached('scheduler-hangs');
    yield* sleep(NEVER);
  }

  private log(text: string): void {
    const { site, host } = this;
    host.log('info', () => text);
    if (site.settings.scheduler === 'prefect') return;
    this.appendToLog ??= site.files?.open(HOST.docker, PATH.log);
    this.appendToLog?.(`${plainText(Math.floor(unixUs(site, host) / MS))} ${text}\n`);
  }
}
