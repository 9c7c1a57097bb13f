/** The lists of voters that the nodes have reported, and from when each is surely the one that counts for its node. */
import type { Us } from '../../sim/time.ts';
import type { Report } from './report.ts';

interface Listed {
  readonly voters: readonly string[];
  readonly key: string;
  readonly fromUs: Us;
  /** The end of the node's log when it first showed the list. The change is among the entries up to there. */
  readonly last: number;
  /** When the node first showed a commit beyond that. */
  committedUs?: Us;
}

export class VoterLists {
  haveChanged = false;
  /** No quorum of the run is smaller than that of so many voters. */
  fewest = Infinity;
  private readonly lagUsMax: Us;
  private readonly byNode = new Map<string, Listed[]>();
  private first: string | undefined;
  private nowUs: Us = 0;

  /** A change may count only when it is applied, which a fault can put off for `lagUsMax`. */
  constructor(lagUsMax: Us) {
    this.lagUsMax = lagUsMax;
  }

  take({ node, atUs, state }: Report): void {
    const { voters = [], op_number: last = Infinity, commit_number = 0 } = state;
    this.nowUs = atUs;
    if (voters.length === 0) return;
    const key = voters.toSorted().join();
    this.first ??= key;
    this.haveChanged ||= key !== this.first;
    this.fewest = Math.min(this.fewest, voters.length);
    const lists = this.byNode.get(node) ?? this.byNode.set(node, []).get(node)!;
    if (lists.at(-1)?.key !== key) lists.push({ voters, key, fromUs: atUs, last });
    const latest = lists.at(-1)!;
    if (commit_number > latest.last) latest.committedUs ??= atUs;
  }

  /** The node's list at that time, unless the change that has led to it may still have been under way. */
  settledOf(node: string, atUs: Us = this.nowUs): readonly string[] | undefined {
    const { voters, committedUs = Infinity } = this.byNode.get(node)?.findLast(({ fromUs }) => fromUs <= atUs) ?? {};
    return committedUs + this.lagUsMax < atUs ? voters : undefined;
  }
}
