import type { Property, Report, RunEvent } from '../../../engine/property.ts';
import { plainText } from '../../../platform/host/wall-time.ts';
import { MS } from '../../../sim/time.ts';
import type { Metadata } from '../../infrastructure/iceberg/table.ts';
import type { StoredObject } from '../../infrastructure/object-store/protocol.ts';
import { countOf, maximaOf, type SampledRow } from '../../infrastructure/sql/sampled-rows.ts';
import type { PipelineEvent } from '../events.ts';
import type { Ledger, TableLedger } from './ledger.ts';

/** Reports these rows, if there are any. */
export function reportRows(
  report: Report,
  property: string,
  site: string,
  table: string,
  rows: readonly SampledRow[],
): void {
  if (rows.length > 0)
    report(property, site, { table, rows: countOf(rows), upTo: plainText(maximaOf(rows).atUs / MS) });
}

/** Follows every row from the warm table to the cold one. It compares sets, since equal counts can hide a loss. */
export class RowJudge implements Property<PipelineEvent> {
  readonly id = 'INV-NO-LOSS';
  private readonly ledger: Ledger;
  private readonly report: Report;

  constructor(ledger: Ledger, report: Report) {
    this.ledger = ledger;
    this.report = report;
  }

  onEvent(event: RunEvent | PipelineEvent): void {
    const { ledger, report } = this;
    if (event.kind === 'clickhouse-inserted') this.inserted(ledger.get(event.table) as TableLedger, event.rows);
    else if (event.kind === 'clickhouse-expired') {
      const lost = event.rows.filter(({ sequence }) => ledger.get(event.table)?.waiting.has(sequence));
      reportRows(report, 'INV-TTL', 'expired', event.table, lost);
    } else if (event.kind === 'clickhouse-opened') {
      for (const { name, waiting } of ledger.values()) {
        const found = new Set(event.tables.get(name)?.rows.map(({ sequence }) => sequence));
        reportRows(
          report,
          this.id,
          'gone-from-warm',
          name,
          [...waiting.values()].filter(({ sequence }) => !found.has(sequence)),
        );
      }
    } else if (event.kind === 'objects-changed') {
      for (const table of ledger.values()) {
        if (event.key === null || event.key.startsWith(`${table.name}/metadata/`)) this.readCold(table, event.objects);
      }
    }
  }

  private inserted(
    { name, waiting, cold, coldMaxUs, watermarkUs, isDamaged }: TableLedger,
    rows: readonly SampledRow[],
  ): void {
    const fresh = rows.filter(({ sequence }) => !cold.has(sequence));
    for (const row of fresh) waiting.set(row.sequence, row);
    if (isDamaged || watermarkUs === null) return;
    const below = fresh.filter(({ atUs }) => atUs <= watermarkUs);
    // Behind a true watermark the loss is the pipeline's design (amb-late-data); behind one that is too high it is not.
    const site = below.every(({ atUs }) => atUs <= coldMaxUs) ? 'known-limit-late-rows' : 'arrived-below';
    reportRows(this.report, 'INV-WM-COVER', site, name, below);
  }

  /** Reads the newest snapshot from the store's objects, without the code that the jobs use. */
  private readCold(table: TableLedger, objects: ReadonlyMap<string, StoredObject>): void {
    const { name, cold, waiting } = table;
    const folder = `${name}/metadata/`;
    let newest = '';
    for (const key of objects.keys()) if (key > newest && key.startsWith(folder)) newest = key;
    const seen = new Set<number>();
    const twice: SampledRow[] = [];
    for (const file of (objects.get(newest)?.body as Metadata | undefined)?.files ?? []) {
      const rows = objects.get(`${name}/data/${file}`)?.body as SampledRow[] | undefined;
      if (rows === undefined) this.report('INV-ATOMIC', 'file-missing', { table: name, file });
      for (const row of rows ?? []) {
        if (seen.has(row.sequence)) twice.push(row);
        seen.add(row.sequence);
        cold.set(row.sequence, row);
        waiting.delete(row.sequence);
        table.coldMaxUs = Math.max(table.coldMaxUs, row.atUs);
      }
    }
    reportRows(this.report, 'INV-NO-DUP', 'appended-again', name, twice);
    if (seen.size === cold.size) return;
    reportRows(
      this.report,
      this.id,
      'gone-from-cold',
      name,
      [...cold.values()].filter(({ sequence }) => !seen.has(sequence)),
    );
  }
}
