import type { KillFigures } from '../plan/kill-figures.ts';
import { durationText } from './duration.ts';
import { fittedTable } from './fitted-table.ts';
import type { Painter } from './paint.ts';

/** What became of one planted bug (R27). */
export interface MutantFate extends KillFigures {
  readonly id: string;
  /** `protocol` for the mutant of a model. Gates have further kinds of canaries. */
  readonly part: string;
  /** The end-to-end property that must fail. */
  readonly property: string;
  readonly status: string;
  /** Of a gate's canary: the unchanged programs fail in the same way, so it could not be judged. */
  readonly isUndecided?: boolean;
}

const SEEDS = ['status', 'seeds to kill: median', 'p95', 'max'];

/** The planted bugs, and how many runs and how much virtual time it took to find them. */
export function mutantTable(rows: readonly MutantFate[], paint: Painter, columns = Number.POSITIVE_INFINITY): string {
  return `${protocolTable(rows, paint, columns)}\n\n${totals(rows, paint)}`;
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

function fate({ killed, status, medianSeeds, p95Seeds, maxSeeds }: MutantFate, paint: Painter): string[] {
  const seeds = [medianSeeds, p95Seeds, maxSeeds].map((count) => (count < 0 ? '-' : String(count)));
  return [killed ? paint.good(status) : paint.bad(status), ...seeds];
}

function totals(rows: readonly MutantFate[], paint: Painter): string {
  const killed = rows.filter((row) => row.killed).length;
  const text = `${killed} of ${rows.length} killed by the named property`;
  return killed === rows.length ? paint.good(text) : paint.bad(text);
}
