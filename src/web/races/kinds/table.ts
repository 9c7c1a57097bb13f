import { type Attempt, interruptionsOf, pairsWithItself, pairsWithOthers } from '../cases.ts';
import { CURSORS } from './cursors.ts';
import { DEADLOCKS } from './deadlocks.ts';
import { LATE_EVENTS, REPEATED_EVENTS } from './events.ts';
import { EXPIRIES } from './expiry.ts';
import { EARLY_JOBS } from './jobs.ts';
import type { Method, RaceKind } from './kind.ts';
import { LEAKS } from './leaks.ts';
import { POOLS } from './pools.ts';
import { WRITE_SKEW } from './skew.ts';
import { TIMERS } from './timers.ts';

/**
 * In the order of the search. A bug is named after the first case that shows it, so another order would rename findings
 * that users have accepted. Early jobs come first, because that race makes the serial runs of the other kinds unreliable.
 */
export const KINDS: readonly RaceKind[] = [
  EARLY_JOBS,
  { title: 'pairs', cases: pairsWithItself },
  { title: 'interruptions', cases: (journey) => interruptionsOf(journey, false) },
  { title: 'pairs', cases: pairsWithOthers },
  { title: 'interruptions', cases: (journey) => interruptionsOf(journey, true) },
  WRITE_SKEW,
  DEADLOCKS,
  REPEATED_EVENTS,
  LATE_EVENTS,
  LEAKS,
  EXPIRIES,
  CURSORS,
  TIMERS,
  POOLS,
];

export const methodOf = ({ action }: Attempt): Method | undefined =>
  KINDS.find(({ method }) => method?.action === action)?.method;
