/**
 * Reads that name a level of the workload's `readLevels`, each of which has a promise of its own.
 * A follower may apply an entry before the leader does. So a read that may lag is never held against a linearizable one.
 */
import { sortedKeys } from '../../../plan/sorted-keys.ts';
import { allows } from './allowances.ts';
import { type Anomaly, type Attempt, firstFrom, isOk, levelOf, returnOf } from './attempt.ts';
import type { Scope } from './going-back.ts';
import type { ReadLevel, WorkloadKind } from './kinds.ts';

type Check = (history: readonly Attempt[]) => Anomaly | null;

/** How a kind of workload checks such reads. */
export interface LevelChecks {
  /** The operation that takes a level. */
  readonly op: 'get' | 'read' | 'list';
  /** Whether the reads without a level are linearizable. */
  readonly isLinearizable: boolean;
  /** Set if the usual checks demand just that, so that they can take the linearizable levels too. */
  readonly checksLinearizable?: true;
  /** What holds at any level: a read shows only what has been written. */
  readonly isWritten: Check;
  /** A read that falls behind an earlier answer of its process, or of the whole cluster. */
  goesBack(history: readonly Attempt[], scope: Scope): Anomaly | null;
}

const TOO_STALE = 'read is too stale';

export const readLevelsOf = (workload: WorkloadKind): Readonly<Record<string, ReadLevel>> =>
  ('readLevels' in workload ? workload.readLevels : undefined) ?? {};

const isLinearizable = (workload: WorkloadKind, { input }: Attempt): boolean =>
  readLevelsOf(workload)[levelOf(input) ?? '']?.linearizable === true;

/** The history for the usual checks, which know no levels. */
export function withoutLevels(
  workload: WorkloadKind,
  checks: LevelChecks | undefined,
  history: readonly Attempt[],
): Attempt[] {
  return history.filter(
    (each) => levelOf(each.input) === undefined || (checks?.checksLinearizable && isLinearizable(workload, each)),
  );
}

export function checkLevels(workload: WorkloadKind, checks: LevelChecks, history: readonly Attempt[]): Anomaly | null {
  if (history.every(({ input }) => levelOf(input) === undefined)) return null;
  const withReads = (isKept: (read: Attempt) => boolean): Attempt[] =>
    history.filter((each) => each.input.op !== checks.op || isKept(each));
  const strict = withReads((read) =>
    levelOf(read.input) === undefined ? checks.isLinearizable : isLinearizable(workload, read),
  );
  let found = checks.isWritten(history) ?? (checks.checksLinearizable ? null : checks.goesBack(strict, 'cluster'));
  for (const name of sortedKeys(readLevelsOf(workload))) {
    const level = readLevelsOf(workload)[name];
    if (level === undefined || level.linearizable) continue;
    const own = withReads(({ input }) => levelOf(input) === name);
    found ??= tooStale(checks, own, name, level) ?? goesBackInProcess(checks, own, name, level);
  }
  return found;
}

function goesBackInProcess(checks: LevelChecks, history: Attempt[], name: string, level: ReadLevel): Anomaly | null {
  const found = allows(level, 'read goes back') ? null : checks.goesBack(history, 'process');
  return found && { ...found, edit: `set allow: ['read goes back'] in readLevels.${name}` };
}

/** Such a read must be as fresh as one that was sent `staleMs` earlier. */
function tooStale(checks: LevelChecks, history: Attempt[], name: string, { staleMs }: ReadLevel): Anomaly | null {
  if (staleMs === undefined) return null;
  const answers = history.filter(isOk).sort((one, other) => one.returnSeq - other.returnSeq);
  const originals = new Map<Attempt<unknown>, Attempt>();
  const earlier = history.map((attempt) => {
    if (attempt.input.op !== checks.op) return attempt;
    const lastDue = answers[firstFrom(answers, attempt.callUs - staleMs * 1_000, returnOf) - 1];
    const moved = { ...attempt, callSeq: (lastDue?.returnSeq ?? -1) + 0.5 };
    originals.set(moved, attempt);
    return moved;
  });
  const found = checks.goesBack(earlier, 'cluster');
  if (found === null) return null;
  const attempts = found.attempts.map((each) => originals.get(each) ?? each);
  return {
    ...found,
    name: TOO_STALE,
    text: `${found.text}, by more than the ${staleMs} ms that the level ${name} allows`,
    attempts: attempts.sort((one, other) => one.callSeq - other.callSeq),
    edit: `raise or remove readLevels.${name}.staleMs`,
  };
}
