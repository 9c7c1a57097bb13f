import type { Property, RunEvent } from '../../../engine/property.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import { WAL_FILE } from '../../infrastructure/postgres/instance.ts';
import type { PostgresEvent } from '../../infrastructure/postgres/options.ts';
import { Postgres } from '../../infrastructure/postgres/server.ts';
import type { PlatformEvent } from '../events.ts';
import { type JobRow, jobsOn } from '../market/job-table.ts';
import type { Platform } from '../platform.ts';

/**
 * INV-DB-ACKED: whichever server begins to take writes has every acknowledged one. A promotion may lose those behind the
 * replica's position, if somebody has approved that after the last of them and no other copy is to be had (R16).
 */
export class AckedRows implements Property<PlatformEvent> {
  readonly id = 'INV-DB-ACKED';
  /** The jobs as the newest primary has them. */
  readonly rows = new Map<string, JobRow>();
  /** Jobs that a declared loss has taken or set back. */
  readonly givenUp = new Set<string>();
  private readonly platform: Platform;
  /** By job: where in the WAL each acknowledged version ends. */
  private readonly acked = new Map<string, { readonly version: number; readonly lsn: number; readonly atUs: Us }[]>();
  private timeline = 1;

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
        const write = { version: row[7], lsn: event.lsn, atUs: this.platform.world.nowUs };
        this.acked.set(row[0], [...(this.acked.get(row[0]) ?? []), write]);
      }
    }
  }

  private compare({ host, timeline, lsn }: PostgresEvent): void {
    const { platform } = this;
    if (timeline < this.timeline) return;
    // Also one that a crash overtook, and that shows at the next start.
    const isPromotion = timeline > this.timeline;
    this.timeline = timeline;
    this.rows.clear();
    const server = platform.machine(host).process as Postgres;
    for (const row of jobsOn(server)) this.rows.set(row[0], row);
    const approvedUs = isPromotion ? platform.approvedUs('data-loss') : -1;
    const declared: string[] = [];
    const lost: string[] = [];
    for (const [job, writes] of this.acked) {
      const present = this.rows.get(job)?.[7] ?? 0;
      const first = writes.findIndex(({ version }) => version > present);
      if (first < 0) continue;
      // The record of the promotion ends where the first one would that the replica never got.
      const isDeclared = writes.splice(first).every((write) => write.lsn >= lsn && write.atUs <= approvedUs);
      (isDeclared ? declared : lost).push(job);
    }
    const report = (site: string, jobs: readonly string[]): void =>
      platform.engine.report(this.id, site, { replica: host, jobs: jobs.length, job: jobs[0] ?? '' });
    if (lost.length > 0) report(isPromotion ? 'lost-by-promotion' : 'lost-by-restart', lost);
    if (declared.length === 0) return;
    for (const job of declared) this.givenUp.add(job);
    platform.world.mark('declared-loss', host);
    if (hadOtherCopy(platform, server)) report('avoidable-loss', declared);
  }
}

/** Whether the old primary's WAL lay on a host that answered when the newest record, the promotion, was made. */
function hadOtherCopy(platform: Platform, { instance, host }: Postgres): boolean {
  const { network, nowUs } = platform.world;
  const promotedUs = nowUs - (instance.nowUs() - (instance.wal.at(-1)?.atUs ?? 0));
  const old = platform.databases.find(({ id }) => id !== host.id) as Machine;
  const isReached = [host, ...platform.machinesOf('operator')].some(
    ({ id }) => !network.isCut(id, old.id) && !network.isCut(old.id, id),
  );
  return isReached && old.powered && old.boot.answersUs <= promotedUs && old.fileExists(WAL_FILE);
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
