import type { NodeState } from '../../system/definition/cluster.ts';
import type { Integer } from './formulas.ts';

/** Reads the votes of all nodes of one run. Some programs write 0 for "no vote", and others have a node with that id. */
export class VoteReader {
  private readonly noVote: number | undefined;
  private hasSeenAllBits = false;
  private hasZeroStood = false;

  constructor(noVote: number | undefined) {
    this.noVote = noVote;
  }

  /** The id for which the node has voted, or ''. */
  idIn(vote: Integer | undefined, { role, term = 0 }: NodeState): string {
    if (vote === undefined) return '';
    const id = vote.value;
    this.hasSeenAllBits ||= vote.hasAllBits;
    this.hasZeroStood ||= id === 0 && term > 0 && (role === 'candidate' || role === 'leader');
    // A program that has another value for "no vote", and whose candidate votes for 0, counts its nodes from 0.
    const none = this.noVote ?? (this.hasSeenAllBits && this.hasZeroStood ? -1 : 0);
    if (vote.hasAllBits || id === none) return '';
    return String(id >= 0 && Number.isSafeInteger(id) ? id : BigInt.asUintN(64, vote.exact()));
  }
}
