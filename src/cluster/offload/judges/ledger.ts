import type { Us } from '../../../sim/time.ts';
import type { SampledRow } from '../../infrastructure/sql/sampled-rows.ts';

/** Ground truth about one table. Rows are known by their sequence. */
export class TableLedger {
  readonly name: string;
  /** Rows that ClickHouse has stored and that have never been in the cold table. */
  readonly waiting = new Map<number, SampledRow>();
  /** Every row that has been in the cold table. */
  readonly cold = new Map<number, SampledRow>();
  coldMaxUs = 0;
  /** What a job would read; null when it would fail. */
  watermarkUs: Us | null = null;
  /** A fault has written the watermark, so nobody answers for it yet. */
  isDamaged = false;

  constructor(name: string) {
    this.name = name;
  }

  waitingUpTo(atUs: Us): SampledRow[] {
    return [...this.waiting.values()].filter((row) => row.atUs <= atUs);
  }
}

/** By table. The judges of rows and of watermarks keep it. */
export type Ledger = ReadonlyMap<string, TableLedger>;
