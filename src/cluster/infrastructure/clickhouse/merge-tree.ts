import type { Us } from '../../../sim/time.ts';
import type { SampledRow, SampledTable } from '../sql/sampled-rows.ts';
import type { Range } from './protocol.ts';

export interface TableOptions extends SampledTable {
  readonly ttlUs: Us;
}

/** A data-skipping index of the type minmax. Old parts have it only once a mutation has materialised it. */
export interface SkipIndex {
  readonly name: string;
  readonly column: string;
  readonly granularity: number;
  readonly state: 'added' | 'materializing' | 'ready' | 'dropped';
}

/** A table's rows, and how many parts they lie in. */
export class MergeTree {
  readonly options: TableOptions;
  rows: SampledRow[] = [];
  parts = 0;
  /** Parts that background merges have fallen behind on: only OPTIMIZE takes them. */
  fragments = 0;
  /** Runs of OPTIMIZE under way. */
  optimizing = 0;
  indexes: readonly SkipIndex[] = [];
  private readonly seen = new Set<number>();

  constructor(options: TableOptions) {
    this.options = options;
  }

  /** The one that spares a read by time its full scan. */
  get timeIndex(): SkipIndex | undefined {
    return this.indexes.find(({ column, state }) => column === this.options.timeColumn && state === 'ready');
  }

  get isRewriting(): boolean {
    return this.optimizing > 0 || this.indexes.some(({ state }) => state === 'materializing');
  }

  setIndex(index: SkipIndex): void {
    const others = this.indexes.filter(({ name }) => name !== index.name);
    this.indexes = index.state === 'dropped' ? others : [...others, index];
  }

  /** Returns the rows that are new. */
  insert(rows: readonly SampledRow[]): SampledRow[] {
    const fresh = rows.filter(({ sequence }) => !this.seen.has(sequence));
    for (const { sequence } of fresh) this.seen.add(sequence);
    this.rows.push(...fresh);
    if (fresh.length > 0) this.parts++;
    return fresh;
  }

  /** Rows past their TTL can be read until a merge drops them. Returns those. */
  merge(nowUs: Us, isFinal: boolean): SampledRow[] {
    const isExpired = ({ atUs }: SampledRow): boolean => atUs + this.options.ttlUs <= nowUs;
    const expired = this.rows.filter(isExpired);
    this.rows = this.rows.filter((row) => !isExpired(row));
    this.parts = Math.min(1, this.rows.length);
    if (isFinal) this.fragments = 0;
    return expired;
  }

  select({ afterUs, untilUs, limit = Number.POSITIVE_INFINITY }: Range): SampledRow[] {
    const found = this.rows.filter(({ atUs }) => atUs > afterUs && atUs <= untilUs).sort((a, b) => a.atUs - b.atUs);
    let count = 0;
    for (const row of found) {
      count += row.count;
      if (count >= limit) return found.filter(({ atUs }) => atUs <= row.atUs);
    }
    return found;
  }
}
