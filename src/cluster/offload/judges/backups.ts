import type { Property, Report } from '../../../engine/property.ts';
import { restored } from '../../infrastructure/postgres/tools/restored.ts';
import type { Row } from '../../infrastructure/sql/relation.ts';
import type { PipelineEvent, WatermarkRow } from '../events.ts';
import { HOST } from '../layout.ts';
import type { Site } from '../pipeline/site.ts';
import { WATERMARK_SQL } from '../pipeline/watermarks.ts';

/** When an operator deletes or lowers watermarks, one file restores all of them. */
export function backupFirst(site: Site, report: Report): Property<PipelineEvent> {
  let before: readonly WatermarkRow[] = [];
  return {
    id: 'INV-BACKUP',
    onEvent(event) {
      if (event.kind !== 'watermarks') return;
      const after = event.rows ?? [];
      const survives = ({ table, atUs }: WatermarkRow): boolean =>
        after.some((row) => row.table === table && (row.atUs === atUs || (!event.deletes && isRaised(row, atUs))));
      const isRaised = (row: WatermarkRow, fromUs: number | null): boolean =>
        (row.atUs ?? -1) > (fromUs ?? -1) &&
        !before.some(({ table, atUs }) => table === row.table && atUs === row.atUs);
      const gone = event.writer === 'operator' ? before.filter((row) => !survives(row)) : [];
      const hasAll = (rows: readonly Row[]): boolean =>
        gone.every(({ table, atUs }) => rows.some((row) => row[0] === table && row[1] === atUs));
      if (gone.length > 0 && !backupsOf(site).some(hasAll))
        report(this.id, 'deleted-without-dump', { rows: gone.length });
      before = after;
    },
  };
}

/** What psql would make of each file that names the table, on the Docker host or beside the database. */
function backupsOf({ files, settings }: Site): (readonly Row[])[] {
  const { create, all } = WATERMARK_SQL[settings.schema];
  return [HOST.docker, HOST.database].flatMap((host) =>
    (files?.below(host, '/') ?? [])
      .filter((path) => !/^\/(proc|sys|dev)\//.test(path))
      .map((path) => files?.read(host, path) ?? '')
      .filter((text) => text.includes('offload_watermarks'))
      .map((text) => restored(`${create};\n${text}`, all)),
  );
}
