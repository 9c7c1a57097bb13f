/** The record of a finished run, from which `explore`, `fuzz` and `gate` take their totals. */

import { isExpected } from './expected.ts';
import type { WithFacts } from './facts/facts.ts';
import { isLost, type RunResult } from './result.ts';

/** The reason of a run that has ended differently when it was repeated. */
export const NONDETERMINISM = 'nondeterminism';

export interface RunRecord extends WithFacts {
  readonly verdict: string;
  readonly reason: string;
  readonly property: string;
  readonly expected: boolean;
  readonly traceHash: string;
  readonly events: number;
  readonly virtualUs: number;
  readonly acknowledged: number;
  readonly faultsFired: number;
  /** Marks by name, with how often each was reached. */
  readonly reached: readonly (readonly [string, number])[];
}

export function recordOf(result: RunResult): RunRecord {
  const { verdict, reason, property, traceHash, events, virtualUs, acknowledged, reached, facts } = result;
  const sizes = { events, virtualUs, acknowledged, faultsFired: result.faultsFired.length };
  return {
    verdict,
    reason,
    property,
    expected: isExpected(result),
    traceHash,
    ...sizes,
    reached,
    ...(facts && { facts }),
  };
}

/** A run that has crashed, hung or not repeated says nothing about the system, and has no hash that a replay could match. */
export const isUnreliable = (run: Pick<RunRecord, 'reason'>): boolean => isLost(run) || run.reason === NONDETERMINISM;
