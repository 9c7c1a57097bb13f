import type { Lack, Property, Report, RunEvent } from '../../../../engine/property.ts';
import { MS } from '../../../../sim/time.ts';
import { nodeName } from '../../config.ts';
import { foundersOf } from '../../settings.ts';
import type { FleetEvent } from '../events.ts';
import type { Fleet } from '../fleet/fleet.ts';
import { isRead, isWrite, type Logged, p99Us, shareOf } from '../request-log.ts';
import { settingOf } from '../settings.ts';
import { ailmentOf, raftEntriesOf, walOf } from '../truth.ts';

/** The runbook's targets. */
const TARGET = {
  writeUs: 100 * MS,
  hitShare: 0.2,
  segments: 100,
  walBytes: 10_737_418_240,
  raftEntries: 50_000,
} as const;
/** Of the newest requests, by which latency and hits are judged. */
const [WRITES, READS] = [30, 100] as const;

/** What is missing of a target, given the requests since the operator was through; '' when it is met. */
type Shortfall = (requests: readonly Logged[], fleet: Fleet) => string;

const slowWrites: Shortfall = (requests) => {
  const timesUs = requests
    .filter(isWrite)
    .slice(-WRITES)
    .map(({ tookUs }) => tookUs);
  const isMet = timesUs.length === WRITES && p99Us(timesUs) <= TARGET.writeUs;
  return isMet ? '' : `the last ${timesUs.length} writes took up to ${Math.ceil(p99Us(timesUs) / MS)} ms`;
};

const fewHits: Shortfall = (requests) => {
  const reads = requests.filter(isRead).slice(-READS);
  const share = shareOf(reads, ({ isCacheHit }) => isCacheHit);
  return reads.length === READS && share >= TARGET.hitShare
    ? ''
    : `${Math.floor(share * 100)} % of the last ${reads.length} reads hit the cache`;
};

const longLogs: Shortfall = (_requests, { cluster }) => {
  for (const host of cluster.members) {
    const { segments, bytes } = walOf(cluster, host);
    if (segments > TARGET.segments || bytes > TARGET.walBytes)
      return `${nodeName(host)} has ${segments} WAL segments of ${bytes} bytes`;
    const entries = raftEntriesOf(cluster.status(host)!);
    if (entries > TARGET.raftEntries) return `the Raft log of ${nodeName(host)} has ${entries} entries`;
  }
  return '';
};

const SHORTFALLS: ReadonlyMap<string, Shortfall> = new Map([
  ['INV-WRITE-LATENCY', slowWrites],
  ['INV-HIT-RATE', fewHits],
  ['INV-BOUND', longLogs],
]);

/** Recovered: every member follows one leader closely, writes are acknowledged, and the scenario's targets are met. */
export class Recovery implements Property<FleetEvent> {
  readonly id = 'INV-RECOVERS';
  private readonly report: Report;
  private readonly fleet: Fleet;
  /** Length of the request log when the operator was through. */
  private since = -1;
  /** Most looks of a slow scenario find that nothing has happened since the last. */
  private last: { readonly events: number; readonly lack: Lack | null } | null = null;

  constructor(report: Report, fleet: Fleet) {
    this.report = report;
    this.fleet = fleet;
  }

  lack(): Lack | null {
    const { events } = this.fleet.world;
    if (this.last?.events !== events) this.last = { events, lack: this.look() };
    return this.last.lack;
  }

  private look(): Lack | null {
    const { cluster, engine, services } = this.fleet;
    const { properties, deployment } = engine.plan;
    if (this.since < 0) this.since = this.fleet.requests.length;
    for (const host of cluster.members) {
      const pending = ailmentOf(cluster, host);
      if (pending !== '') return { pending };
      const release = services[host]?.release;
      if ((deployment?.goal ?? release) !== release) return { pending: `${nodeName(host)} runs ${release}` };
    }
    const voters = settingOf(engine.plan, 'voters') || foundersOf(engine.plan).length;
    if (cluster.members.length !== voters) return { pending: `${cluster.members.length} voters, not ${voters}` };
    const stray = cluster.servers.find((host) => !cluster.members.includes(host) && cluster.status(host) !== null);
    if (stray !== undefined) return { pending: `${nodeName(stray)} runs and is no voter` };
    const requests = this.fleet.requests.slice(this.since);
    if (!requests.some(isWrite)) return { pending: 'no write is acknowledged' };
    for (const property of properties) {
      const pending = SHORTFALLS.get(property)?.(requests, this.fleet) ?? '';
      if (pending !== '') return { pending, property };
    }
    return null;
  }

  onEvent(event: RunEvent | FleetEvent): void {
    if (event.kind !== 'recovery' || event.lack?.property === undefined) return;
    this.report(event.lack.property, 'target-missed', { pending: event.lack.pending });
  }
}
