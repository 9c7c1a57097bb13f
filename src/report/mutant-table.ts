import type { KillFigures } from '../plan/kill-figures.ts';
import { durationText } from './duration.ts';
import { fittedTable } from './fitted-table.ts';
import type { Painter } from './paint.ts';

/** What became of one planted bug (R27). */
export interface MutantFate extends KillFigures {
  readonly id: string;
  /** `protocol`, or the part of firedrill in which the bug is planted. */
  readonly part: string;
  /** The end-to-end property that must fail. */
  readonly property: string;
  readonly status: string;
  /** Of a gate's canary: the unchanged programs fail in the same way, so it could not be judged. */
  readonly isUndecided?: boolean;
}

const SEEDS = ['status', 'seeds to kill: median', 'p95', 'max'];

/** The planted bugs and how many runs and how much virtual time it took to find them, those of firedrill itself apart. */
export function mutantTable(rows: readonly MutantFate[], paint: Painter, columns = Number.POSITIVE_INFINITY): string {
  const protocol = rows.filter(({ part }) => part === 'protocol');
  const harness = rows.filter(({ part }) => part !== 'protocol');
  const parts: string[] = [];
  if (protocol.length > 0) parts.push(protocolTable(protocol, paint, columns), totals(protocol, 'property', paint));
  if (harness.length > 0) parts.push(harnessTable(harness, paint, columns), totals(harness, 'check', paint));
  return parts.join('\n\n');
}

function protocolTable(rows: readonly MutantFate[], paint: Painter, columns: number): string {
  const times = ['simulated time: median', 'p95', 'max'];
  const cells = rows.map((row) => {
    const { id, property, medianVirtualUs, p95VirtualUs, maxVirtualUs, runs, fired } = row;
    const spent = [medianVirtualUs, p95VirtualUs, maxVirtualUs].map(durationText);
    return [id, property, ...fate(row, paint), ...spent, runs, fired];
  });
  return fittedTable(['mutant', 'must fail', ...SEEDS, ...times, 'runs', 'fired in'], cells, columns);
}

function harnessTable(rows: readonly MutantFate[], paint: Painter, columns: number): string {
  const head = ['mutant of firedrill', 'in', 'must be seen by', ...SEEDS, 'cases'];
  const cells = rows.map((row) => [row.id, row.part, row.property, ...fate(row, paint), row.runs]);
  return fittedTable(head, cells, columns);
}

function fate({ killed, status, medianSeeds, p95Seeds, maxSeeds }: MutantFate, paint: Painter): string[] {
  const seeds = [medianSeeds, p95Seeds, maxSeeds].map((count) => (count < 0 ? '-' : String(count)));
  return [killed ? paint.good(status) : paint.bad(status), ...seeds];
}

function totals(rows: readonly MutantFate[], by: 'property' | 'check', paint: Painter): string {
  const killed = rows.filter((row) => row.killed).length;
  const text = `${killed} of ${rows.length} killed by the named ${by}`;
  return killed === rows.length ? paint.good(text) : paint.bad(text);
}
