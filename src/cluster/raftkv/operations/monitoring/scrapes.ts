import type { Target } from '../../../../engine/operations.ts';
import { reachesPort } from '../../../../platform/host/host-fleet.ts';
import { metricsText, type Sample } from '../../../../platform/host/metrics-text.ts';
import { HTTP_PORT, nodeName } from '../../config.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { Exporter } from './exporter.ts';

const QUOTED_QUERY = /kv-query '([^']*)'(?![^\s)])/g;
const NAMELESS_SELECTOR = /(^|\W)\{/;

/** `/metrics` of each server, and the monitor's visits there. */
export class Scrapes {
  private readonly fleet: Fleet;
  private readonly exporters = new Map<number, { readonly incarnation: number; readonly exporter: Exporter }>();
  /** Storing series is most of what a quiet scenario costs: it keeps those that rules and steps name, if they name all. */
  private readonly keepsAll: boolean;
  private readonly queries: string;

  constructor(fleet: Fleet) {
    const steps = fleet.engine.plan.operator?.steps ?? [];
    this.fleet = fleet;
    const scripts = steps.map(({ script }) => script).join('\n');
    const asksOtherwise = /kv-query|api\/v1\/query/.test(scripts.replace(QUOTED_QUERY, ''));
    this.queries = scripts.match(QUOTED_QUERY)?.join() ?? '';
    this.keepsAll = steps.length === 0 || asksOtherwise || NAMELESS_SELECTOR.test(this.queries);
    for (const [host, installation] of fleet.cluster.installations.entries()) {
      installation.metrics = () => metricsText(this.samples(host, () => true) ?? []);
    }
  }

  /** Of the process that runs there now. */
  exporterOf(host: number): Exporter {
    const { incarnation } = this.fleet.world.machines[host]!;
    const known = this.exporters.get(host);
    if (known?.incarnation === incarnation) return known.exporter;
    const exporter = new Exporter(this.fleet.cluster, host);
    this.exporters.set(host, { incarnation, exporter });
    return exporter;
  }

  targets(): Target[] {
    const { fleet } = this;
    const { cluster, world, prometheus } = fleet;
    const { metrics } = fleet.log.rules();
    const wanted = (name: string): boolean =>
      this.keepsAll || this.queries.includes(name) || metrics.some((read) => read === '' || read.startsWith(name));
    const isReached = (host: number): boolean =>
      reachesPort(fleet, world.machine('monitor')!, world.machines[host]!, HTTP_PORT) &&
      world.machines[host]!.isUp &&
      fleet.services[host]?.accepts() !== false;
    return cluster.servers
      .filter(
        (host) => prometheus.targets?.includes(`${nodeName(host)}:${HTTP_PORT}`) ?? cluster.members.includes(host),
      )
      .map((host) => ({ host, job: 'raftkv', scrape: () => (isReached(host) ? this.samples(host, wanted) : null) }));
  }

  private samples(host: number, wanted: (name: string) => boolean): Sample[] | null {
    const status = this.fleet.cluster.status(host);
    return status?.isListening === true ? this.exporterOf(host).samples(status, wanted) : null;
  }
}
