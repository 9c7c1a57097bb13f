import type { Target } from '../../../engine/operations.ts';
import type { HostFleet } from '../../../platform/host/host-fleet.ts';
/** Prometheus's scrapes of a user's system: real requests to its services, and real queries of the servers' exporters. */
import type { Sample } from '../../../platform/host/metrics-text.ts';
import type { Steps } from '../../../platform/host/tool.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import { type Exposition, readExposition } from '../../../system/http/exposition.ts';
import { exchange } from '../http.ts';
import { inBackground, Link } from '../link.ts';
import { type Endpoint, machineAt, type Platform, type Service, type Site } from '../site.ts';
import { NODE_EXPORTER_PORT, nodeSamples } from './node-exporter.ts';
import { POSTGRES_METRICS, PostgresExporter } from './postgres-exporter.ts';
import { REDIS_METRICS, redisSamples } from './redis-exporter.ts';

/** The rules are evaluated every 15 s. A scrape begins shortly before, and a slow one counts for the next evaluation. */
const INTERVAL_US = 15 * SECOND;
const LEAD_US = SECOND;
/** Prometheus's default `scrape_timeout`. An exporter gives up earlier, so that it can still say that its server is down. */
const TIMEOUT_US = 10 * SECOND;
const EXPORTER_TIMEOUT_US = 5 * SECOND;

export class Scraper {
  /** Every metric that some target has offered in this run. */
  readonly names = new Set(['up']);
  /** By instance, why its latest scrape failed. */
  readonly problems = new Map<string, string>();
  private readonly site: Site;
  private readonly platform: Platform;
  private readonly fleet: HostFleet;
  /** By machine. Null stands for a scrape that failed. */
  private readonly latest = new Map<number, readonly Sample[] | null>();
  private readonly postgres = new Map<number, PostgresExporter>();

  constructor(site: Site, platform: Platform, fleet: HostFleet) {
    this.fleet = fleet;
    this.site = site;
    this.platform = platform;
    for (const name of platform.passingMetrics ?? []) this.names.add(name);
  }

  start(): void {
    const { engine } = this.site;
    engine.repeat(INTERVAL_US - LEAD_US, () => {
      const scraped = this.endpoints();
      for (const id of this.latest.keys())
        if (!scraped.some(({ machine }) => machine.id === id)) this.latest.delete(id);
      for (const { service, machine } of scraped) inBackground(engine, this.scrape(service, machine));
      return INTERVAL_US;
    });
  }

  targets(): Target[] {
    const samples = this.platform.samples?.() ?? [];
    const own = { host: this.site.monitor, job: 'kube-state-metrics', scrape: () => samples };
    for (const { name } of samples) this.names.add(name);
    const scraped: Target[] = this.endpoints()
      .filter(({ machine }) => this.latest.has(machine.id))
      .map(({ machine, endpoint }) => ({
        host: machine.id,
        job: endpoint.job,
        labels: this.labelsOf(endpoint, machine),
        scrape: () => this.latest.get(machine.id) ?? null,
      }));
    return [...scraped, ...this.nodeTargets(), ...(samples.length === 0 ? [] : [own])];
  }

  /** Each host on which a service is meant to run has a node_exporter. */
  private nodeTargets(): Target[] {
    return this.site.services.flatMap((service) =>
      this.platform.instances(service).map((machine) => {
        const samples = nodeSamples(this.fleet, machine, this.site.platform === 'systemd');
        for (const { name } of samples) this.names.add(name);
        const labels = { instance: `${machine.name}:${NODE_EXPORTER_PORT}` };
        return { host: machine.id, job: 'node', labels, scrape: () => (machine.powered ? samples : null) };
      }),
    );
  }

  /** What the exporter of a real server finds now. */
  *exported(service: Service, machine: Machine): Steps<Sample[]> {
    const { site } = this;
    const endUs = site.engine.world.nowUs + EXPORTER_TIMEOUT_US;
    if (service.kind === 'redis') return yield* redisSamples(site, service, machine, endUs);
    if (!this.postgres.has(machine.id)) this.postgres.set(machine.id, new PostgresExporter(site, service, machine));
    return yield* this.postgres.get(machine.id)!.samples(endUs);
  }

  private endpoints(): { service: Service; machine: Machine; endpoint: Endpoint }[] {
    return this.site.services.flatMap((service) => {
      const { metrics: endpoint } = service;
      if (endpoint === null) return [];
      return this.platform.instances(service).map((machine) => ({ service, machine, endpoint }));
    });
  }

  private labelsOf({ port, job, labels }: Endpoint, machine: Machine): Record<string, string> {
    return { instance: `${machine.name}:${port}`, job, ...this.platform.labels?.(machine), ...labels };
  }

  private *scrape(service: Service, machine: Machine): Steps<void> {
    const endpoint = service.metrics!;
    let found: Exposition | string = 'its host is off';
    if (service.kind === 'node') found = yield* this.ask(endpoint, machine, this.site.engine.world.nowUs + TIMEOUT_US);
    else if (machine.powered) {
      const samples = yield* this.exported(service, machine);
      found = { samples, names: service.kind === 'redis' ? REDIS_METRICS : POSTGRES_METRICS };
    }
    const instance = `${machine.name}:${endpoint.port}${endpoint.path}`;
    this.latest.set(machine.id, typeof found === 'string' ? null : found.samples);
    this.problems.delete(instance);
    if (typeof found === 'string') this.problems.set(instance, found);
    else for (const name of [...found.names, ...found.samples.map((each) => each.name)]) this.names.add(name);
  }

  private *ask(endpoint: Endpoint, machine: Machine, endUs: Us): Steps<Exposition | string> {
    const { site } = this;
    const link = yield* Link.open(site, machineAt(site, site.monitor), machine, endpoint.port, endUs);
    if (typeof link === 'string') return link;
    const request = { method: 'GET', path: endpoint.path, query: '', headers: [], body: '' };
    const authority = `${machine.name}:${endpoint.port}`;
    const answer = yield* exchange(link, { ...request, authority, agent: 'Prometheus/3', isSecure: false }, endUs);
    if (answer === null) return 'it did not answer';
    if (answer.code !== 200) return `it answered with status ${answer.code}`;
    return readExposition(answer.body, Object.keys(this.labelsOf(endpoint, machine)));
  }
}
