import type { Property, Report } from '../../../engine/property.ts';
import { plainText } from '../../../platform/host/wall-time.ts';
import { MS, type Us } from '../../../sim/time.ts';
import type { PipelineEvent, Writer } from '../events.ts';
import type { Ledger, TableLedger } from './ledger.ts';
import { reportRows } from './rows.ts';

const timeText = (us: Us): string => plainText(Math.floor(us / MS));

/** Judges each new value of a watermark, unless a fault has written it. */
export function watermarkJudge(ledger: Ledger, report: Report): Property<PipelineEvent> {
  /** What an operator has deleted. A dump may be restored and raised, so its successor counts once a job has read it. */
  const deletedUs = new Map<string, Us>();
  return {
    id: 'INV-WM-MONO',
    onEvent(event) {
      if (event.kind === 'job-began' && deletedUs.has(event.table)) {
        const { name, coldMaxUs } = ledger.get(event.table) as TableLedger;
        const beforeUs = deletedUs.get(name) as Us;
        if (event.afterUs < Math.min(beforeUs, coldMaxUs))
          report(this.id, 'replaced-by-older', { table: name, from: timeText(beforeUs), to: timeText(event.afterUs) });
      }
      if (event.kind !== 'watermarks') return;
      for (const table of ledger.values()) {
        const { name, watermarkUs } = table;
        const atUs = event.rows?.findLast((row) => row.table === name)?.atUs ?? null;
        if (atUs === watermarkUs) continue;
        if (event.writer !== 'operator') deletedUs.delete(name);
        else if (atUs === null) deletedUs.set(name, Math.max(watermarkUs ?? 0, deletedUs.get(name) ?? 0));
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
