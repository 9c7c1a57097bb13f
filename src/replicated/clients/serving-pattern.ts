import { type Attempt, isOk, itemsOf, partitionOf, returnOf } from '../../engine/histories/workloads/attempt.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { itemAt } from '../../sim/invariant.ts';
import { MS } from '../../sim/time.ts';

/** So many successes in a row, with two changes of the node among them, do not come from changes of the leader. */
const SUCCESSES_MIN = 4;

export function takeTurns(successes: readonly Attempt[]): boolean {
  const changes = successes.filter(({ node }, at) => at > 0 && node !== itemAt(successes, at - 1).node);
  return successes.length >= SUCCESSES_MIN && changes.length >= 2;
}

/** Even under faults, the leader does not change so often between successes without a failure among them. */
const CHANGES_MIN = 5;
/** A round waits for each new leader before it writes, so a longer pause may hide an election. A round figure of our own. */
const PAUSE_US_MAX = 100 * MS;

/** Each partition may have its own leader, and any node may serve a transaction that only reads. */
export function kindOfWrite(attempt: Attempt): string {
  const { input } = attempt;
  const onlyReads = input.op === 'transact' && input.steps.every(({ op }) => op === 'read');
  return `${onlyReads ? 'read' : input.op} ${partitionOf(attempt)}`;
}

/** A lock that is refused shows nothing, because that may be how a follower turns clients away. */
const isTelling = ({ input, output }: Attempt): boolean => input.op !== 'acquire' || output !== false;

/** Whether the last successes in a row have taken turns among the nodes. */
function endInTurns(attempts: readonly Attempt[] = []): boolean {
  const untilLastSuccess = attempts.slice(0, attempts.findLastIndex(isOk) + 1);
  return takeTurns(untilLastSuccess.slice(untilLastSuccess.findLastIndex((each) => !isOk(each)) + 1));
}

/** Whether the nodes have served in turn at any time, each soon after the answer of the one before. */
function everAlternate(attempts: readonly Attempt[] = []): boolean {
  let last: Attempt | undefined;
  let changes = 0;
  for (const attempt of attempts) {
    if (!isOk(attempt)) [last, changes] = [undefined, 0];
    else if (last === undefined || attempt.node === last.node) last = attempt;
    else if (attempt.callUs - returnOf(last) > PAUSE_US_MAX) [last, changes] = [attempt, 0];
    else if (attempt.callSeq > last.returnSeq) [last, changes] = [attempt, changes + 1];
    if (changes >= CHANGES_MIN) return true;
  }
  return false;
}

const FINAL_READS = 'final reads';

/** What a run has shown of who serves clients. It tells a follower that never serves from one that has stopped. */
export class ServingPattern {
  /** A follower has refused them long after its start, while one node served. */
  onlyOneServes = false;
  /** The watches of several nodes have delivered at the same time. */
  severalWatch: boolean;
  /** The learners and passive nodes that have served reads as such. */
  readonly servingNonVoters = new Set<Machine>();
  /** The kinds of requests that several voters have taken at once in the last checks, also in those of the run without faults. */
  readonly followersTake = new Set<string>();
  private readonly calm: readonly Attempt[];
  private readonly all: readonly Attempt[];

  /** `all` has the operations on voters, and `calm` those of them that were over before the first fault. */
  constructor(calm: readonly Attempt[], all: readonly Attempt[]) {
    this.calm = calm.filter(isTelling);
    this.all = all.filter(isTelling);
    this.severalWatch = takeTurns(calm.filter((each) => each.input.op === 'poll' && itemsOf(each).length > 0));
  }

  /** All voters have served the final reads at once, perhaps only in the run without faults. */
  get allServe(): boolean {
    return this.followersTake.has(FINAL_READS);
  }

  noteAllServe(): void {
    this.followersTake.add(FINAL_READS);
  }

  followersServe(op: string): boolean {
    return this.allServe || this.haveServed(({ input }) => input.op === op);
  }

  followersWrite(write: Attempt): boolean {
    const kind = kindOfWrite(write);
    return this.followersTake.has(kind) || this.haveServed((each) => kindOfWrite(each) === kind);
  }

  private haveServed(isMeant: (attempt: Attempt) => boolean): boolean {
    return endInTurns(this.calm.filter(isMeant)) || everAlternate(this.all.filter(isMeant));
  }
}
