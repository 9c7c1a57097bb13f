/** Finds the anomalies that a check has passed over, because it stops at its first. One of them may be another bug's. */

import { NEVER_RETURNED } from '../sequential-model.ts';
import { type Anomaly, type Attempt, isOfWatch, type Judgement, partitionOf } from './attempt.ts';
import { checkData, checkWorkload, type WorkloadKind } from './check.ts';
import { kindOf } from './kind-table.ts';

/** How often a history is cut off before its anomaly, and checked again. */
const CUTS_MAX = 3;

export const isAnomaly = (found: Judgement): found is Anomaly => found !== null && found !== 'too-large';

/** The history as it was just before this time. */
export function historyBefore(history: readonly Attempt[], atUs: number): Attempt[] {
  const open = { outcome: 'unknown', output: undefined, returnSeq: NEVER_RETURNED, returnUs: null } as const;
  return history
    .filter(({ callUs }) => callUs < atUs)
    .map((each) => ((each.returnUs ?? 0) < atUs ? each : { ...each, ...open, isFinal: false }));
}

const shownUs = ({ attempts }: Anomaly): number =>
  Math.max(...attempts.map(({ callUs, returnUs }) => returnUs ?? callUs));

const partOf = (attempt: Attempt): string | number | undefined =>
  'key' in attempt.input ? attempt.input.key : partitionOf(attempt);

/**
 * The anomalies that cannot be consequences of `first`: earlier ones, and those of other keys or partitions. If a restart
 * at `restartUs` may have caused `first`, it may have damaged all data, and so only the time before it is looked at.
 */
export function furtherAnomalies(
  workload: WorkloadKind,
  whole: readonly Attempt[],
  first: Anomaly,
  restartUs: number | undefined,
): Anomaly[] {
  // Of dumps that differ, one also differs from the history.
  const isDump = ({ input }: Attempt): boolean => input.op === 'dump';
  const history = (first.attempts as Attempt[]).some(isDump) ? whole.filter((each) => !isDump(each)) : whole;
  // Wrong data may show in a watch before any read shows it.
  const isOfData = !(first.attempts as Attempt[]).some(({ input }) => isOfWatch(input));
  const check = isOfData && restartUs === undefined ? checkData : checkWorkload;
  const found: Anomaly[] = [];
  for (let untilUs = restartUs ?? shownUs(first); found.length < CUTS_MAX;) {
    const earlier = check(workload, historyBefore(history, untilUs));
    if (!isAnomaly(earlier)) break;
    found.push(earlier);
    untilUs = shownUs(earlier);
  }
  return isOfData && restartUs === undefined ? [...found, ...inOtherParts(workload, history, first)] : found;
}

function inOtherParts(workload: WorkloadKind, history: readonly Attempt[], first: Anomaly): Anomaly[] {
  const parts = Map.groupBy(history, partOf);
  parts.delete(undefined);
  for (const attempt of first.attempts as Attempt[]) parts.delete(partOf(attempt));
  const found = [...parts.values()].map((part) => checkData(workload, part)).filter(isAnomaly);
  // Within one key, the value of another looks invented. A value that really is invented would have come first.
  return found.filter(({ name }) => name !== 'invented' || kindOf(workload).hasOffsets);
}
