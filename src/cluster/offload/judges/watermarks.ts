import type { Property, Report } from '../../../engine/property.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { plainText } from '../../host/wall-time.ts';
import type { PipelineEvent, WatermarkRow, Writer } from '../events.ts';
import type { Ledger, TableLedger } from './ledger.ts';
import { reportRows } from './rows.ts';

const timeText = (us: Us): string => plainText(Math.floor(us / MS));

/** Judges each new value of a watermark, unless a fault has written it. */
export function watermarkJudge(ledger: Ledger, report: Report): Property<PipelineEvent> {
  return {
    id: 'INV-WM-MONO',
    onEvent(event) {
      if (event.kind !== 'watermarks') return;
      for (const table of ledger.values()) {
        const atUs = event.rows?.findLast((row) => row.table === table.name)?.atUs ?? null;
        if (atUs === table.watermarkUs) continue;
        table.isDamaged = event.writer === 'fault';
        if (!table.isDamaged) judgeChange(report, table, atUs, event.writer);
        table.watermarkUs = atUs;
      }
    },
  };
}

function judgeChange(report: Report, table: TableLedger, atUs: Us | null, writer: Writer): void {
  const { name, watermarkUs: beforeUs } = table;
  if (atUs === null) {
    // An operator may take a row away to put another in its place.
    if (writer !== 'operator') report('INV-SCHEMA', 'row-gone', { table: name, writer });
    return;
  }
  const isReconciled = writer === 'operator' && atUs >= table.coldMaxUs;
  if (beforeUs !== null && atUs < beforeUs && !isReconciled) {
    report('INV-WM-MONO', 'went-back', { table: name, writer, from: timeText(beforeUs), to: timeText(atUs) });
  }
  reportRows(report, writer === 'job' ? 'INV-ORDER' : 'INV-WM-COVER', 'passed-over', name, table.waitingUpTo(atUs));
}

/** A job that reports success has left its watermark at the end of the cold table. Judged where a plan lists it. */
export function successIsTrue(ledger: Ledger, report: Report): Property<PipelineEvent> {
  return {
    id: 'INV-SUCCESS-TRUE',
    onEvent(event) {
      const table = event.kind === 'job-succeeded' ? ledger.get(event.table) : undefined;
      if (table === undefined || (table.watermarkUs ?? 0) >= table.coldMaxUs) return;
      report(this.id, 'watermark-behind', { table: table.name, cold: timeText(table.coldMaxUs) });
    },
  };
}

/** Every watermark that an operator deletes stands in a dump from which it could be restored. */
export function backupFirst(report: Report): Property<PipelineEvent> {
  const dumped: string[] = [];
  let before: readonly WatermarkRow[] = [];
  const isDumped = ({ table, atUs }: WatermarkRow): boolean =>
    dumped.some((line) => line.includes(table) && (atUs === null || line.includes(timeText(atUs))));
  return {
    id: 'INV-BACKUP',
    onEvent(event) {
      if (event.kind === 'dumped') dumped.push(...event.text.split('\n'));
      if (event.kind !== 'watermarks') return;
      const after = event.rows ?? [];
      if (event.writer === 'operator' && (event.deletes || after.length < before.length)) {
        const gone = before.filter((row) => !after.some(({ table, atUs }) => table === row.table && atUs === row.atUs));
        const unsaved = gone.filter((row) => !isDumped(row));
        if (unsaved.length > 0) report(this.id, 'deleted-without-dump', { rows: unsaved.length });
      }
      before = after;
    },
  };
}
