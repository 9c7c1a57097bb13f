/**
 * All checks of a cluster, apart from those of its history, of its errors and of each single state. The run, `confirm`,
 * the summary, the explanations and docs/reference/checks.md take them from here.
 */
import type { Finding } from '../../plan/result.ts';
import { APPLIED } from './applied.ts';
import { BUSY_TRANSFERS } from './busy-transfers.ts';
import type { Check, CheckMoment, Failure } from './check.ts';
import type { ClientCheck, ClusterCheck } from './context.ts';
import { CONVERGENCE } from './convergence.ts';
import { DATA } from './data.ts';
import { BACKLOG, DUMPS } from './dumps.ts';
import { IDLE_CATCH_UP } from './idle-catch-up.ts';
import { LATE_CATCH_UP } from './late-catch-up.ts';
import { LEASES } from './leases.ts';
import { HEALED_QUORUM } from './minority-faults.ts';
import { MOVEMENT } from './movement.ts';
import { OUTAGES } from './outages.ts';
import { PLACES } from './places.ts';
import { PROCESSES } from './processes.ts';
import { PROGRESS } from './progress.ts';
import { REJOINING } from './rejoining.ts';
import { REMOVED_NODES } from './removed-nodes.ts';
import { REPEATED_ACTIONS } from './repeated-actions.ts';
import { RESTARTED_FOLLOWERS } from './restarted-followers.ts';
import { SLOWDOWN } from './slowdown.ts';
import { STALLS_UNDER_LOAD } from './stalls-under-load.ts';
import type { StateCheck } from './state-check.ts';
import { STEADINESS } from './steadiness.ts';
import { isOff, type Switches } from './switches.ts';
import { TRANSFERS } from './transfers.ts';
import { VOTERS } from './voters.ts';
import { WATCHES } from './watches.ts';
import { WRITES } from './writes.ts';

/** They are made in this order, so the first that fails names the finding. Append a new one, or stored failures may get other names. */
export const MEMBER_CHECKS: readonly (StateCheck | ClientCheck)[] = [
  BACKLOG,
  DATA,
  DUMPS,
  CONVERGENCE,
  LEASES,
  WATCHES,
  PROCESSES,
  VOTERS,
  PLACES,
  WRITES,
];

export const CLUSTER_CHECKS: readonly ClusterCheck[] = [
  PROGRESS,
  REJOINING,
  HEALED_QUORUM,
  IDLE_CATCH_UP,
  STEADINESS,
  OUTAGES,
  STALLS_UNDER_LOAD,
  SLOWDOWN,
  APPLIED,
  MOVEMENT,
  LATE_CATCH_UP,
  REMOVED_NODES,
  REPEATED_ACTIONS,
  TRANSFERS,
  BUSY_TRANSFERS,
  RESTARTED_FOLLOWERS,
];

export const FAILURES: readonly Failure[] = [...MEMBER_CHECKS, ...CLUSTER_CHECKS].flatMap(({ failures }) => failures);

export const isOfStates = (check: Check): check is StateCheck => 'compares' in check;

export const isOn = ({ failures }: Check, definition: Switches): boolean =>
  failures.some((failure) => !isOff(failure, definition));

export const checksAt = (moment: CheckMoment): (StateCheck | ClientCheck)[] =>
  MEMBER_CHECKS.filter(({ moments }) => moments.some((each) => each === moment));

export const failureOf = ({ property, site }: Pick<Finding, 'property' | 'site'>): Failure | undefined =>
  property === 'INV-RECOVERS' ? FAILURES.find((each) => each.site === site) : undefined;
