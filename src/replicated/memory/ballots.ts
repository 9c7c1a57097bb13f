/**
 * The invariants on terms and votes. A node may forget a ballot that nobody has heard of, and messages are opaque. A ballot in
 * memory during a send proves little, because another thread may be sending an older message while it is being synced.
 * So it counts as sent only if it had settled before the send, or if the state of another node depends on it.
 */
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import { type NodeState, READY } from '../../system/definition/cluster.ts';
import type { StateInvariants } from '../state-invariants.ts';

export interface Ballot {
  readonly term: number;
  /** '' before the node has voted. */
  readonly vote: string;
  readonly role: NodeState['role'];
  /** Changes at each restart. */
  readonly life: number;
}

type SentBallot = Ballot & { readonly sentUs: Us };

interface Holder {
  /** Whether it was a candidate when it first had the ballot, so that it has voted for itself. */
  readonly hasStood: boolean;
  /** Its first message to a peer while it had the ballot. */
  sent?: SentBallot;
}

export class Ballots {
  private readonly invariants: Pick<StateInvariants, 'fail'>;
  private readonly mayForget: (node: Machine) => boolean;
  private readonly settled = new Map<Machine, Ballot>();
  private readonly sent = new Map<Machine, SentBallot>();
  /** Each node's last settled ballot that had a vote. */
  private readonly voted = new Map<Machine, Ballot>();
  /** By term and vote. */
  private readonly holders = new Map<string, Map<Machine, Holder>>();

  constructor(invariants: Ballots['invariants'], mayForget: Ballots['mayForget']) {
    this.invariants = invariants;
    this.mayForget = mayForget;
  }

  /** For any reading, also one in the middle of an update. */
  onSeen(node: Machine, ballot: Ballot): void {
    const holders = this.holdersOf(ballot);
    if (!holders.has(node)) holders.set(node, { hasStood: ballot.role === 'candidate' });
  }

  /** `isSettled` says that the node has had every chance to store the ballot. */
  onSend(node: Machine, ballot: Ballot, sentUs: Us, isSettled: boolean): void {
    const holder = this.holdersOf(ballot).get(node)!;
    if (holder.sent?.life !== ballot.life) holder.sent = { ...ballot, sentUs };
    if (isSettled) this.noteSent(node, holder.sent);
  }

  onSettled(node: Machine, ballot: Ballot): void {
    const { term, vote, life } = ballot;
    // The node may not have loaded its state yet.
    if (term <= 0) return;
    this.settled.set(node, ballot);
    this.checkRestart(node);
    if (vote === '') return;
    const before = this.voted.get(node);
    if (before?.life === life && before.term === term && before.vote !== vote)
      this.invariants.fail(node, READY.oneVote, { term, was: before.vote, is: vote });
    this.voted.set(node, ballot);
    this.creditSender(node, ballot);
  }

  /** A voter has heard from its candidate, and a leader from a voter. If only one node fits, that node has sent its ballot. */
  private creditSender(node: Machine, ballot: Ballot): void {
    const holders = this.holdersOf(ballot);
    const isLeader = ballot.role === 'leader';
    if (!isLeader && holders.get(node)!.hasStood) return;
    const fitting = [...holders].filter(([other, { hasStood }]) => other !== node && hasStood !== isLeader);
    if (fitting.length !== 1) return;
    const [sender, { sent }] = fitting[0]!;
    if (sent !== undefined) this.noteSent(sender, sent);
  }

  private noteSent(node: Machine, ballot: SentBallot): void {
    const { term = -Infinity, vote } = this.sent.get(node) ?? {};
    if (ballot.term < term || (ballot.term === term && (vote !== '' || ballot.vote === ''))) return;
    this.sent.set(node, ballot);
    // Its message may arrive after its restart.
    this.checkRestart(node);
  }

  private checkRestart(node: Machine): void {
    const [sent, now] = [this.sent.get(node), this.settled.get(node)];
    if (sent === undefined || now === undefined || now.life <= sent.life || this.mayForget(node)) return;
    const { term, vote, sentUs } = sent;
    if (now.term < term) this.invariants.fail(node, READY.keepsTerm, { was: term, is: now.term, sentUs });
    else if (now.term === term && vote !== '' && now.vote !== vote)
      this.invariants.fail(node, READY.keepsVote, { term, was: vote, is: now.vote || 'none', sentUs });
  }

  private holdersOf({ term, vote }: Ballot): Map<Machine, Holder> {
    const key = `${term} ${vote}`;
    return this.holders.get(key) ?? this.holders.set(key, new Map()).get(key)!;
  }
}
