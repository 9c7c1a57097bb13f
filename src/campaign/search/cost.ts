import type { RunResult } from '../../plan/result.ts';

/**
 * A count that follows the CPU time of a run, and is the same on every machine. Events alone would miss the restarts of
 * Linux programs, which make thousands of calls within one event.
 */
export function costOf({ events, facts }: Pick<RunResult, 'events' | 'facts'>): number {
  return events + (facts?.systemCalls ?? 0);
}
