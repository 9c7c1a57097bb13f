import { MS, SECOND } from '../../../sim/time.ts';
import { ClickHouse } from '../../infrastructure/clickhouse/server.ts';
import { Postgres } from '../../infrastructure/postgres/server.ts';
import { type Sample, sample } from '../../infrastructure/runtime/metrics.ts';
import type { Installation } from '../installation.ts';
import { HOST } from '../layout.ts';

/**
 * What the intended rule needs and the project has not: an exporter that outlives the scheduler. It tells when it last saw
 * a watermark change, or stand at the newest row of ClickHouse, so a quiet market is not stale to it.
 */
export function watermarkExporter(site: Installation): () => Sample[] {
  const seen = site.tables.map(({ name }) => ({ name, watermarkUs: 0, freshUs: 0 }));
  let lsn = -1;
  return () => {
    const database = site.open(HOST.database, Postgres);
    const rows = database === null || database.lsn === lsn ? null : site.watermarks();
    lsn = database?.lsn ?? lsn;
    return seen.map((table) => {
      const watermarkUs = rows?.findLast((row) => row.table === table.name)?.atUs ?? table.watermarkUs;
      const newestUs = site.open(HOST.clickhouse, ClickHouse)?.tables.get(table.name)?.rows.at(-1)?.atUs;
      if (watermarkUs !== table.watermarkUs || watermarkUs === newestUs) table.freshUs = site.world.nowUs;
      table.watermarkUs = watermarkUs;
      return sample('watermark_timestamp_seconds', (site.startWallMs * MS + table.freshUs) / SECOND, [
        'table',
        table.name,
      ]);
    });
  };
}
