/** A restore from a backup splits a history in two, each of which the usual checkers can check. */

import { NEVER_RETURNED } from '../../engine/histories/sequential-model.ts';
import {
  type Attempt,
  isOk,
  itemsOf,
  type LogEntry,
  only,
  partitionOf,
  returnOf,
} from '../../engine/histories/workloads/attempt.ts';
import type { Us } from '../../sim/time.ts';

/** An approved loss of the writes between a backup and its restore. */
export interface Loss {
  readonly fromUs: Us;
  /** From here to the restore, the nodes may have run without their data. */
  readonly incidentUs: Us;
  readonly untilUs: Us;
}

/** An operation without an answer may or may not have taken effect, and has shown nothing. */
function unanswered(attempt: Attempt): Attempt {
  return { ...attempt, outcome: 'unknown', output: undefined, returnSeq: NEVER_RETURNED, returnUs: null };
}

export function beforeIncident(history: readonly Attempt[], { incidentUs }: Loss): Attempt[] {
  const begun = history.filter(({ callUs }) => callUs < incidentUs);
  return begun.map((each) => (isOk(each) && returnOf(each) >= incidentUs ? unanswered(each) : each));
}

/** The history in which the answers between the backup and the restore were never given. */
export function afterRestore(history: readonly Attempt[], loss: Loss): Attempt[] {
  const keptUntil = survivorsOf(history, loss);
  const oldWatches = only(history, 'watch').filter(({ callUs }) => callUs < loss.untilUs);
  const oldWatchers = new Set(oldWatches.map(({ input }) => input.watcher));
  return history.map((attempt) => {
    const { input, callUs } = attempt;
    const isEntry = input.op === 'append' || input.op === 'add';
    const keptUntilUs = (isEntry ? keptUntil.get(partitionOf(attempt)) : undefined) ?? loss.fromUs;
    // A client may still hold changes that an old watch has delivered.
    const isOld = callUs < loss.untilUs || (input.op === 'poll' && oldWatchers.has(input.watcher));
    return isOk(attempt) && isOld && returnOf(attempt) >= keptUntilUs ? unanswered(attempt) : attempt;
  });
}

/** By partition: when the last entry was sent that has survived. Only a suffix may be lost, so all before it must be there. */
function survivorsOf(history: readonly Attempt[], { fromUs, incidentUs, untilUs }: Loss): Map<number | undefined, Us> {
  const seen = new Set<string>();
  for (const read of only(history, 'read', 'list').filter((each) => isOk(each) && each.callUs >= untilUs)) {
    const values =
      read.input.op === 'list' ? (read.output as string[]) : itemsOf<LogEntry>(read).map(({ value }) => value);
    for (const value of values) seen.add(value);
  }
  const survivors = only(history, 'append', 'add').filter(
    (write) => isOk(write) && write.callUs > fromUs && returnOf(write) < incidentUs && seen.has(write.input.value),
  );
  return new Map(survivors.map((write) => [partitionOf(write), write.callUs]));
}
