import type { RunResult } from '../../plan/result.ts';
import { SYSTEM_CALLS } from '../../plan/work-marks.ts';

/**
 * A count that follows the CPU time of a run, and is the same on every machine. Events alone would miss the restarts of
 * Linux programs, which make thousands of calls within one event.
 */
export function costOf({ events, reached }: Pick<RunResult, 'events' | 'reached'>): number {
  return events + (reached.find(([mark]) => mark === SYSTEM_CALLS)?.[1] ?? 0);
}
