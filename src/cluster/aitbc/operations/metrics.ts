import type { MetricSample, Target } from '../../../engine/operations.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { SECOND } from '../../../sim/time.ts';
import { postgresMetrics } from '../../infrastructure/postgres/metrics.ts';
import { Postgres } from '../../infrastructure/postgres/server.ts';
import { redisMetrics } from '../../infrastructure/redis/metrics.ts';
import { sample } from '../../infrastructure/runtime/metrics.ts';
import { ChainNode } from '../chain/chain-node.ts';
import { ROOT_BYTES } from '../deployment/root-disk.ts';
import type { App } from '../layout.ts';
import { Coordinator } from '../market/coordinator.ts';
import { jobsOn } from '../market/job-table.ts';
import { replicaLagUs, serving } from '../outages.ts';
import type { Platform } from '../platform.ts';

/** The catalogue's chain with 10,000 blocks of two seconds behind it. */
const EARLIER_BLOCKS = 10_000;

const PROBED: readonly App[] = ['coordinator', 'postgresql', 'redis'];

const JOB_COUNTS = [
  ['jobs_queued', 'QUEUED'],
  ['miner_receipts_attested_total', 'COMPLETED'],
] as const;

/** Its exporter also counts jobs. */
function ofDatabase(machine: Machine, isRead: (name: string) => boolean): MetricSample[] {
  const server = serving(machine, Postgres);
  if (server === null) return postgresMetrics(machine);
  const counts = JOB_COUNTS.filter(([name]) => isRead(name)).map(([name, wanted]) =>
    sample(name, jobsOn(server).filter(([, state]) => state === wanted).length),
  );
  return [...postgresMetrics(machine), ...counts];
}

/** What the platform exports, and what the playbook's thresholds need and no exporter gives. */
export class Metrics {
  private readonly platform: Platform;
  /** By host: CPU time so far, and when it was last read. */
  private readonly cpu = new Map<Machine, { readonly seconds: number; readonly atUs: number }>();

  constructor(platform: Platform) {
    this.platform = platform;
  }

  /** Pods are discovered, so one that is gone has no `up` at all. Only the `read` metrics are kept: storing all is dear. */
  targets(read: readonly string[]): Target[] {
    const { platform } = this;
    const { deployment } = platform;
    const isRead = (name: string): boolean => read.includes(name) || read.includes('');
    const of = (
      job: string,
      machines: readonly Machine[],
      scrape: (machine: Machine) => MetricSample[] | null,
    ): Target[] =>
      machines.map((machine) => ({
        host: machine.id,
        job,
        scrape: () => scrape(machine)?.filter(({ name }) => isRead(name)) ?? null,
      }));
    return [
      ...of('coordinator', deployment.hostsOf('coordinator'), (machine) => this.ofCoordinator(machine)),
      ...of('blockchain-node', deployment.hostsOf('blockchain-node'), (machine) => this.ofChainNode(machine)),
      ...of('postgresql', deployment.selected('postgresql'), (machine) => ofDatabase(machine, isRead)),
      ...of('redis', deployment.hostsOf('redis'), redisMetrics),
      ...of('platform', platform.machinesOf('monitor'), (monitor) => [...this.ofClients(), ...this.ofCluster(monitor)]),
    ];
  }

  ofCoordinator(machine: Machine): MetricSample[] | null {
    const { process: server } = machine;
    if (!(server instanceof Coordinator) || machine.paused) return null;
    const route = ['endpoint', '/marketplace/offers'] as const;
    return [
      sample('marketplace_requests_total', server.offersAsked, route),
      sample('marketplace_errors_total', server.offersFailed, route, ['error_type', 'internal']),
      sample('redis_up', Number(server.reachesRedis), ['service', 'coordinator-api']),
      ...this.ofContainer(machine, 'coordinator-api'),
    ];
  }

  ofChainNode(machine: Machine): MetricSample[] | null {
    const { settings, world } = this.platform;
    const node = serving(machine, ChainNode);
    if (node === null) return null;
    const { height, body } = node.head;
    const madeS = (body.slot * settings.blockUs) / SECOND;
    return [
      sample('chain_head_height', height),
      sample('chain_head_age_seconds', world.nowUs / SECOND - madeS),
      sample('block_interval_seconds_sum', 2 * EARLIER_BLOCKS + madeS),
      sample('block_interval_seconds_count', EARLIER_BLOCKS + height),
      sample('mempool_size', node.mempool.size),
      sample('peers_missing', settings.chainNodes - 1 - node.peers.connected.length),
      sample('sync_diverged', Number(node.hasDiverged)),
      ...this.ofContainer(machine, 'blockchain-node'),
    ];
  }

  private ofContainer(machine: Machine, name: string): MetricSample[] {
    const { strain, deployment, world } = this.platform;
    const used = strain.usage(machine);
    const limits = deployment.templateOn(machine)?.limits ?? used;
    const before = this.cpu.get(machine) ?? { seconds: 0, atUs: 0 };
    const seconds =
      before.seconds + (used.milliCpu * (world.nowUs - Math.max(before.atUs, machine.startedUs))) / (1_000 * SECOND);
    this.cpu.set(machine, { seconds, atUs: world.nowUs });
    const container = ['container', name] as const;
    return [
      sample('container_cpu_usage_seconds_total', seconds, container),
      sample('container_cpu_used_ratio', used.milliCpu / limits.milliCpu, container),
      sample('container_memory_usage_bytes', used.bytes, container),
      sample('container_spec_memory_limit_bytes', limits.bytes, container),
    ];
  }

  private ofClients(): MetricSample[] {
    const { requests, failures, buckets } = this.platform.traffic;
    const service = ['service', 'coordinator-api'] as const;
    const bucket = (bound: string, count: number): MetricSample =>
      sample('http_request_duration_seconds_bucket', count, ['le', bound], service);
    return [
      sample('http_requests_total', requests - failures, service, ['status', '200']),
      sample('http_requests_total', failures, service, ['status', '503']),
      ...buckets.map(({ boundUs, count }) => bucket(String(boundUs / SECOND), count)),
      bucket('+Inf', requests),
    ];
  }

  private ofCluster(monitor: Machine): MetricSample[] {
    const { deployment, databases, rootDisks, kubernetes, firewalls, world } = this.platform;
    const lagUs = replicaLagUs(this.platform);
    // The prober is taken to have a network policy of its own.
    const isReached = (to: Machine): boolean =>
      !world.network.isCut(monitor.id, to.id) &&
      !world.network.isCut(to.id, monitor.id) &&
      !firewalls.separates(monitor, to);
    const answers = (app: App): boolean =>
      deployment.endpoints(app).some((each) => each.isUp && !each.paused && isReached(each));
    return [
      ...PROBED.map((app) => sample('probe_success', Number(answers(app)), ['service', app])),
      ...(lagUs === null ? [] : [sample('replica_lag_seconds', lagUs / SECOND)]),
      ...databases.map(({ name, disk }) =>
        sample('disk_used_ratio', disk.usedBytes() / disk.capacityBytes, ['host', name]),
      ),
      ...[...rootDisks].map(([{ name }, disk]) =>
        sample('disk_used_ratio', disk.usedBytes / ROOT_BYTES, ['host', name], ['mount', '/']),
      ),
      ...(kubernetes?.nodes.map((node) =>
        sample('node_memory_used_ratio', kubernetes.usageOn(node).bytes / node.capacity.bytes, [
          'host',
          node.machine.name,
        ]),
      ) ?? []),
    ];
  }
}
