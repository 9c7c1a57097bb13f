/** The terms of a node's entries. All work here is by runs of one term, so it does not grow with the length of a log. */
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
  const starts = pairs.filter(([index, term], at) => index <= last && term !== pairs[at - 1]?.[1]);
  return { last, runs: starts.map(([from, term], at) => ({ from, to: (starts[at + 1]?.[0] ?? last + 1) - 1, term })) };
}

export function termAt({ runs }: Log, index: number): number | undefined {
  return runs.findLast(({ from, to }) => from <= index && index <= to)?.term;
}

/** The parts of its runs between two indexes. */
export function runsWithin({ runs }: Log, from: number, to: number): Run[] {
  return runs
    .filter((run) => Math.max(run.from, from) <= Math.min(run.to, to))
    .map((run) => ({ from: Math.max(run.from, from), to: Math.min(run.to, to), term: run.term }));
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
  const lacking = earlier.runs.flatMap((run) => firstLacking(log, run) ?? []);
  if (earlier.last > log.last) lacking.push(log.last + 1);
  return lacking.length === 0 ? undefined : Math.min(...lacking);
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
