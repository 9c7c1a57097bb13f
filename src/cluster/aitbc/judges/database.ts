import type { Property, RunEvent } from '../../../engine/property.ts';
import type { PostgresEvent } from '../../services/postgres/options.ts';
import { Postgres } from '../../services/postgres/server.ts';
import type { PlatformEvent } from '../events.ts';
import { type JobRow, jobsOn } from '../market/job-table.ts';
import type { Platform } from '../platform.ts';

/**
 * INV-DB-ACKED: whichever server begins to take writes has every acknowledged one. A promotion may lose those behind the
 * replica's position, if somebody has approved that since the promotion before (R16).
 */
export class AckedRows implements Property<PlatformEvent> {
  readonly id = 'INV-DB-ACKED';
  /** The jobs as the newest primary has them. */
  readonly rows = new Map<string, JobRow>();
  /** Jobs that a declared loss has taken or set back. */
  readonly givenUp = new Set<string>();
  private readonly platform: Platform;
  /** By job: where in the WAL each acknowledged version ends. */
  private readonly acked = new Map<string, { readonly version: number; readonly lsn: number }[]>();
  private timeline = 0;
  private promotedUs = -1;

  constructor(platform: Platform) {
    this.platform = platform;
  }

  onEvent(event: RunEvent | PlatformEvent): void {
    if (event.kind === 'postgres-promoted' || (event.kind === 'postgres-opened' && event.isPrimary))
      this.compare(event);
    if (event.kind !== 'postgres-committed') return;
    for (const { table, before, after } of event.changes) {
      if (table !== 'jobs') continue;
      if (after === null)
        this.platform.engine.report(this.id, 'deleted', { replica: event.host, job: String(before?.[0]) });
      else {
        const row = after as JobRow;
        this.rows.set(row[0], row);
        this.acked.set(row[0], [...(this.acked.get(row[0]) ?? []), { version: row[7], lsn: event.lsn }]);
      }
    }
  }

  private compare({ kind, host, timeline, lsn }: PostgresEvent): void {
    const { engine, people, world } = this.platform;
    if (timeline < this.timeline) return;
    this.timeline = timeline;
    this.rows.clear();
    const server = this.platform.machine(host).process as Postgres;
    for (const row of jobsOn(server)) this.rows.set(row[0], row);
    const isPromotion = kind === 'postgres-promoted';
    const isDeclared =
      isPromotion &&
      people.records.some(
        ({ act, about, atUs }) => act === 'approve' && about === 'data-loss' && atUs > this.promotedUs,
      );
    if (isPromotion) this.promotedUs = world.nowUs;
    const lost: string[] = [];
    for (const [job, writes] of this.acked) {
      const present = this.rows.get(job)?.[7] ?? 0;
      const first = writes.find(({ version }) => version > present);
      if (first === undefined) continue;
      // The record of the promotion ends where the first one would that the replica never got.
      if (isDeclared && first.lsn >= lsn) this.givenUp.add(job);
      else lost.push(job);
      writes.length = writes.indexOf(first);
    }
    if (isDeclared && this.givenUp.size > 0) world.mark('declared-loss', host);
    if (lost.length > 0)
      engine.report(this.id, isPromotion ? 'lost-by-promotion' : 'lost-by-restart', {
        replica: host,
        jobs: lost.length,
        job: lost[0] ?? '',
      });
  }
}

/** At most one server takes writes, and none of a timeline that a promotion has ended. */
export function onePrimary({ engine, databases }: Platform): Property<PlatformEvent> {
  let newest = 0;
  return {
    id: 'INV-DB-ONE-PRIMARY',
    onEvent(event) {
      if (event.kind !== 'postgres-promoted' && !(event.kind === 'postgres-opened' && event.isPrimary)) return;
      const { host: replica, timeline } = event;
      const other = databases.find(
        ({ id, process: server }) => id !== replica && server instanceof Postgres && server.isOpen && server.isPrimary,
      );
      if (timeline < newest) engine.report(this.id, 'old-primary-returned', { replica, timeline, newest });
      else if (other !== undefined) engine.report(this.id, 'promoted-beside-primary', { replica, other: other.name });
      newest = Math.max(newest, timeline);
    },
  };
}
