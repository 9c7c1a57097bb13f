import type { Us } from '../../../sim/time.ts';
import { columnsOf, type Relation } from './relation.ts';

/** One row of a large table that stands for `count` of them: time and memory go by the count, identity by `sequence`. */
export interface SampledRow {
  readonly sequence: number;
  /** Event time, since 1970. */
  readonly atUs: Us;
  readonly count: number;
}

export interface SampledTable {
  readonly name: string;
  readonly timeColumn: string;
  readonly sequenceColumn: string;
}

/** What a row takes on a disk or a wire. Our own round figure. */
export const ROW_BYTES = 100;

export function countOf(rows: readonly SampledRow[]): number {
  return rows.reduce((sum, { count }) => sum + count, 0);
}

/** The two maxima need not belong to one row. Both are 0 without rows. */
export function maximaOf(rows: readonly SampledRow[]): Omit<SampledRow, 'count'> {
  return {
    atUs: rows.reduce((most, { atUs }) => Math.max(most, atUs), 0),
    sequence: rows.reduce((most, { sequence }) => Math.max(most, sequence), 0),
  };
}

/** For one query. The rows of a sample differ in their sequences, so where it groups by those, a sample counts once. */
export function sampledRelation(
  { timeColumn, sequenceColumn }: SampledTable,
  rows: readonly SampledRow[],
  sql: string,
): Relation {
  const isBySequence = new RegExp(`GROUP\\s+BY\\s+(\\w+\\s*,\\s*)*${sequenceColumn}\\b`, 'i').test(sql);
  return {
    columns: columnsOf(`${timeColumn} timestamp, ${sequenceColumn} integer, _weight integer`),
    weight: '_weight',
    rows: () => rows.map(({ atUs, sequence, count }) => [atUs, sequence, isBySequence ? 1 : count]),
  };
}
