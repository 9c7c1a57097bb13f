import { type Attempt, isOk, itemsOf } from '../../engine/histories/workloads/attempt.ts';
import type { Machine } from '../../sim/host/machine.ts';

/** So many successes in a row, with two changes of the node among them, do not come from changes of the leader. */
const SUCCESSES_MIN = 4;

export function takeTurns(successes: readonly Attempt[]): boolean {
  const changes = successes.filter(({ node }, at) => at > 0 && node !== successes[at - 1]!.node);
  return successes.length >= SUCCESSES_MIN && changes.length >= 2;
}

/** What a run has shown of who serves clients. It tells a follower that never serves from one that has stopped. */
export class ServingPattern {
  /** All voters have served the final reads at once. */
  allServe = false;
  /** A follower has refused them long after its start, while one node served. */
  onlyOneServes = false;
  /** The watches of several nodes have delivered at the same time. */
  severalWatch: boolean;
  /** The learners and passive nodes that have served reads as such. */
  readonly servingNonVoters = new Set<Machine>();
  private readonly calm: ReadonlyMap<string, readonly Attempt[]>;

  /** `calm` has the operations on voters that were over before the first fault. */
  constructor(calm: readonly Attempt[]) {
    this.calm = Map.groupBy(calm, ({ input }) => input.op);
    this.severalWatch = takeTurns((this.calm.get('poll') ?? []).filter((poll) => itemsOf(poll).length > 0));
  }

  followersServe(op: string): boolean {
    const attempts = this.calm.get(op) ?? [];
    const untilLastSuccess = attempts.slice(0, attempts.findLastIndex(isOk) + 1);
    const successes = untilLastSuccess.slice(untilLastSuccess.findLastIndex((each) => !isOk(each)) + 1);
    return this.allServe || takeTurns(successes);
  }
}
