/** The terms of a node's entries. All work here is by runs of one term, so it does not grow with the number of entries. */

import { firstIndex } from '../../plan/first-index.ts';
import type { NodeState } from '../../system/definition/cluster.ts';

/** The entries between two indexes, both included, which all have one term. */
export interface Run {
  readonly from: number;
  readonly to: number;
  readonly term: number;
}

export interface Log {
  /** Ascending and without gaps, up to `last`. A node counts as having all entries before them, as in a snapshot. */
  readonly runs: readonly Run[];
  readonly last: number;
}

export function logOf({ log_terms: pairs = [], op_number: last }: NodeState): Log | undefined {
  if (last === undefined) return undefined;
  const runs: { from: number; to: number; term: number }[] = [];
  for (const pair of pairs) {
    const earlier = runs[runs.length - 1];
    if (pair[0] > last || pair[1] === earlier?.term) continue;
    if (earlier !== undefined) earlier.to = pair[0] - 1;
    runs.push({ from: pair[0], to: last, term: pair[1] });
  }
  return { last, runs };
}

/** The place of the first of these ascending runs that ends at this index or later. */
export function placeOf(runs: readonly Run[], index: number): number {
  return firstIndex(0, runs.length, (at) => runs[at]!.to >= index);
}

export function termAt({ runs }: Log, index: number): number | undefined {
  const run = runs[placeOf(runs, index)];
  return run !== undefined && run.from <= index ? run.term : undefined;
}

/** The parts of its runs between two indexes. */
export function runsWithin({ runs }: Log, from: number, to: number): Run[] {
  const parts: Run[] = [];
  for (let at = placeOf(runs, from); from <= to && (runs[at]?.from ?? Infinity) <= to; at++) {
    const run = runs[at]!;
    parts.push({ from: Math.max(run.from, from), to: Math.min(run.to, to), term: run.term });
  }
  return parts;
}

/** A term that either side does not know matches any. */
export function holds(log: Log, index: number, term: number | undefined): boolean {
  return index <= log.last && (term === undefined || (termAt(log, index) ?? term) === term);
}

/** The first of these entries that the log does not have. */
export function firstLacking(log: Log, { from, to, term }: Run): number | undefined {
  const other = runsWithin(log, from, to).find((run) => run.term !== term);
  return other?.from ?? (to > log.last ? Math.max(from, log.last + 1) : undefined);
}

/** The first entry of an earlier log that has since been removed or replaced. */
export function firstDropped(earlier: Log, log: Log): number | undefined {
  let at = 0;
  for (const { from, to, term } of earlier.runs) {
    while (at < log.runs.length && log.runs[at]!.to < from) at++;
    for (let next = at; next < log.runs.length && log.runs[next]!.from <= to; next++)
      if (log.runs[next]!.term !== term) return Math.max(from, log.runs[next]!.from);
  }
  return earlier.last > log.last ? log.last + 1 : undefined;
}

/** From where a log may say something that the earlier one of its process has not said. */
export function firstNew(earlier: Log | undefined, log: Log | undefined, dropped: number | undefined): number {
  const knownFrom = (each: Log): number => each.runs[0]?.from ?? Infinity;
  if (earlier === undefined || log === undefined || knownFrom(log) < knownFrom(earlier)) return 1;
  return dropped ?? earlier.last + 1;
}

export function entryText(index: number, term: number | undefined): string {
  return term === undefined ? `entry ${index}` : `entry ${index} of term ${term}`;
}

/** Says what a log has in the place of an entry that it lacks. */
export function insteadText(node: string, log: Log, index: number): string {
  return index > log.last
    ? `the log of ${node} ends at ${log.last}`
    : `${node} has one of term ${termAt(log, index)} there`;
}
