import { plainText } from '../../../platform/host/wall-time.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { IcebergTable } from '../../infrastructure/iceberg/table.ts';
import type { Task } from '../../infrastructure/runtime/tasks.ts';
import type { Application } from '../../infrastructure/spark/application.ts';
import { countOf, maximaOf } from '../../infrastructure/sql/sampled-rows.ts';
import { DAY, HOST } from '../layout.ts';
import { lockTable, readWarm } from './job.ts';
import { type Site, unixUs } from './site.ts';
import { Watermark } from './watermarks.ts';

/** The project's retention of snapshots, and Iceberg's default age of orphans. */
const KEPT = { snapshotUs: 7 * DAY, snapshots: 3, orphanUs: 3 * DAY } as const;

const coldOf = ({ container }: Application, table: string) => new IcebergTable(container, HOST.warehouse, table);

export function* compact(site: Site, application: Application, table: string): Task {
  const cold = coldOf(application, table);
  const base = yield* cold.load();
  if (base.files.length < 2) return;
  const rows = yield* cold.rows(base);
  yield* application.work(SECOND + (countOf(rows) * SECOND) / site.settings.writtenRowsPerS);
  const file = cold.newFile();
  yield* cold.write(file, rows);
  yield* cold.rewrite(base, file);
  application.print(`${table}: ${base.files.length} files compacted`);
}

export function* expire(site: Site, application: Application, table: string): Task {
  const cold = coldOf(application, table);
  yield* application.work(SECOND / 2);
  yield* cold.expire(KEPT.snapshotUs, KEPT.snapshots);
  const removed = yield* cold.removeOrphans(site.guards.waives('old-orphans-only') ? 0 : KEPT.orphanUs);
  application.print(`${table}: ${removed} orphan files removed`);
}

/** Compares counts, not rows, and a surplus is never worse than a warning (amb-audit-blind-to-surplus). */
export function* audit(site: Site, application: Application, table: string, windowUs: Us): Task {
  const untilUs = unixUs(site, application.container.host);
  const afterUs = untilUs - windowUs;
  const warm = countOf(yield* readWarm(site, application, { table, afterUs, untilUs }));
  const iceberg = coldOf(application, table);
  const cold = countOf((yield* iceberg.rows(yield* iceberg.load())).filter(({ atUs }) => atUs > afterUs));
  const status = Math.abs(cold - warm) <= 0.01 * warm ? 'OK' : cold < 0.95 * warm ? 'MISSING' : 'WARNING';
  application.print(`${table}: ${status}, warm ${warm}, cold ${cold}`);
}

/** What an operator does to a watermark that seems stuck. The runbook reads the warm table; only the cold one is right. */
export function* repairWatermark(site: Site, application: Application, table: string, from: string): Task {
  lockTable(site, application, table);
  const cold = coldOf(application, table);
  const source = site.guards.waives('repair-from-cold') ? 'warm' : from;
  const { atUs, sequence } = maximaOf(
    source === 'warm'
      ? yield* readWarm(site, application, { table, afterUs: 0, untilUs: Number.MAX_SAFE_INTEGER })
      : yield* cold.rows(yield* cold.load()),
  );
  application.print(`${table}: an operator sets the watermark to the ${source} maximum, ${plainText(atUs / MS)}`);
  yield* new Watermark(site, application, table, 'prefect').write(atUs, sequence);
}
