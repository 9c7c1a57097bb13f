/**
 * The invariants on terms and votes. A node may forget a ballot that nobody has heard of, and messages are opaque. A ballot in
 * memory during a send proves nothing, because the message may be a keep-alive, or an older one while the ballot is being synced.
 * So a ballot is demanded only if the state of another node depends on it.
 */

import type { FindingFacts } from '../../plan/finding-facts.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { type NodeState, READY } from '../../system/definition/cluster.ts';

/** No batch of syncs takes so long. A node may still put off a sync until it has to say its term, so this is no proof. */
const SUSPECT_US: Us = SECOND;

export interface Ballot {
  readonly term: number;
  /** '' before the node has voted. */
  readonly vote: string;
  readonly role: NodeState['role'];
  /** Changes at each restart. */
  readonly life: number;
}

/** One process has had a term, or a vote in a term. */
interface Holding<Node> extends Omit<Ballot, 'role'> {
  readonly node: Node;
  /** Its first message to a peer since then. The ballot may have waited in a queue, so later changes do not matter. */
  sentUs?: Us;
  /** What the node had after a restart that lost this. */
  lostTo?: Ballot;
}

interface Holder<Node> {
  /** Whether it has been a candidate or leader with the ballot, so that the ballot may have come from it. */
  readonly hasStood: boolean;
  readonly latest: Holding<Node>;
  readonly sent: Holding<Node> | undefined;
}

interface Voter<Node> {
  highestTerm: number;
  readonly firstLife: number;
  settled?: Ballot;
  /** Its last settled ballot that had a vote. */
  voted?: Ballot;
  readonly unsent: Holding<Node>[];
  readonly sent: Holding<Node>[];
  /** The last ballot with which it went on sending for longer than any batch. */
  suspect?: Ballot;
}

/** The invariant that `now` breaks if the node had sent `before`. */
function lossOf(before: Omit<Ballot, 'role'>, now: Ballot): string | undefined {
  if (now.life <= before.life || now.term > before.term) return undefined;
  if (now.term < before.term) return READY.keepsTerm;
  return before.vote !== '' && now.vote !== before.vote ? READY.keepsVote : undefined;
}

interface Invariants<Node> {
  fail(node: Node, property: string, args: FindingFacts): void;
  compared(node: Node, property: string): void;
  isOn(property: string): boolean;
}

export class Ballots<Node> {
  private readonly invariants: Invariants<Node>;
  /** Notes that a node has lost a ballot which it may have sent. */
  private readonly doubt: (property: string) => void;
  private readonly mayForget: (node: Node) => boolean;
  private readonly voters = new Map<Node, Voter<Node>>();
  /** By term and vote. Under the vote '' are all that have had the term. */
  private readonly holders = new Map<string, Map<Node, Holder<Node>>>();
  /** In each list, at least one node has sent the ballot. So they must not all lose it. */
  private readonly demands: (readonly Holding<Node>[])[] = [];

  constructor(invariants: Invariants<Node>, mayForget: Ballots<Node>['mayForget'], doubt: Ballots<Node>['doubt']) {
    this.invariants = invariants;
    this.doubt = doubt;
    this.mayForget = mayForget;
  }

  /** For any reading, also one in the middle of an update. */
  onSeen(node: Node, { term, vote, role, life }: Ballot): void {
    const voter = this.voters.get(node) ?? { highestTerm: term, firstLife: life, unsent: [], sent: [] };
    this.voters.set(node, voter);
    voter.highestTerm = Math.max(voter.highestTerm, term);
    for (const each of new Set(['', vote])) {
      const holders = this.holdersOf(term, each);
      const known = holders.get(node);
      const hasStood = known?.hasStood === true || role === 'candidate' || role === 'leader';
      if (known?.latest.life === life) holders.set(node, { ...known, hasStood });
      else {
        const latest = { node, term, vote: each, life };
        holders.set(node, { hasStood, latest, sent: known && lastSent(known) });
        voter.unsent.push(latest);
      }
    }
  }

  /** `storableUs` is the time for which the node could have stored its present ballot. */
  onSend(node: Node, ballot: Ballot, sentUs: Us, storableUs: Us): void {
    const voter = this.voters.get(node)!;
    if (storableUs >= SUSPECT_US) voter.suspect = ballot;
    for (const holding of voter.unsent.splice(0)) {
      if (holding.life !== ballot.life) continue;
      holding.sentUs = sentUs;
      voter.sent.push(holding);
    }
  }

  onSettled(node: Node, ballot: Ballot): void {
    const { term, vote, life } = ballot;
    // The node may not have loaded its state yet.
    if (term <= 0) return;
    const voter = this.voters.get(node)!;
    const { settled, voted } = voter;
    voter.settled = ballot;
    if (voted?.life === life && voted.term === term && vote !== '' && voted.vote !== vote)
      this.invariants.fail(node, READY.oneVote, { term, was: voted.vote, is: vote });
    if (vote !== '') {
      voter.voted = ballot;
      this.invariants.compared(node, READY.oneVote);
    }
    // The first state after a restart may come from the node's own disk.
    const isLearnt = settled?.life === life ? settled.term < term : life === voter.firstLife;
    if (vote !== '') this.demand(this.sendersOfVote(node, ballot));
    if (isLearnt && ballot.role !== undefined) this.demand(this.candidatesBehind(node, term, ''));
    if (settled !== undefined && settled.life !== life) this.countRestart(node, voter);
    this.checkRestart(node, voter, ballot);
  }

  /** A leader has heard from a voter, and a voter from its candidate. */
  private sendersOfVote(node: Node, { term, vote, role }: Ballot): Holder<Node>[] {
    if (role !== undefined && role !== 'leader') return this.candidatesBehind(node, term, vote);
    const holders = this.holdersOf(term, vote);
    // Without roles it is unknown which of them has heard from the other.
    if (role === undefined) return holders.size > 1 ? [...holders.values()] : [];
    // A node that has gone on to a later term may have voted between two readings.
    const mayHaveMissed = [...this.voters].some(
      ([other, { highestTerm }]) => highestTerm > term && !holders.has(other),
    );
    return mayHaveMissed ? [] : [...holders].flatMap(([other, holder]) => (other === node ? [] : holder));
  }

  private candidatesBehind(node: Node, term: number, vote: string): Holder<Node>[] {
    const holders = this.holdersOf(term, vote);
    return holders.get(node)!.hasStood ? [] : [...holders.values()].filter(({ hasStood }) => hasStood);
  }

  private demand(holders: readonly Holder<Node>[]): void {
    const senders = holders.flatMap((holder) => lastSent(holder) ?? []);
    if (senders.length === 0) return;
    this.demands.push(senders);
    // A message may arrive after the restart of its sender.
    this.check(senders);
  }

  private countRestart(node: Node, { sent }: Voter<Node>): void {
    if (this.mayForget(node) || sent.length === 0) return;
    this.invariants.compared(node, READY.keepsTerm);
    if (sent.some(({ vote }) => vote !== '')) this.invariants.compared(node, READY.keepsVote);
  }

  private checkRestart(node: Node, { sent, suspect }: Voter<Node>, now: Ballot): void {
    if (this.mayForget(node)) return;
    const doubted = suspect && lossOf(suspect, now);
    if (doubted !== undefined && this.invariants.isOn(doubted)) this.doubt(doubted);
    const lost = sent.filter((holding) => holding.lostTo === undefined && lossOf(holding, now) !== undefined);
    for (const holding of lost) holding.lostTo = now;
    if (lost.length > 0) this.demands.findLast((senders) => this.check(senders));
  }

  /** Fails the run if all of them have lost the ballot, and returns whether it has. */
  private check(senders: readonly Holding<Node>[]): boolean {
    if (!senders.every(({ lostTo }) => lostTo !== undefined)) return false;
    const [holding] = senders;
    const { node, term, vote, sentUs, lostTo } = holding as Required<Holding<Node>>;
    const property = lossOf(holding!, lostTo)!;
    const change =
      property === READY.keepsTerm ? { was: term, is: lostTo.term } : { term, was: vote, is: lostTo.vote || 'none' };
    this.invariants.fail(node, property, { ...change, sentUs });
    return this.invariants.isOn(property);
  }

  private holdersOf(term: number, vote: string): Map<Node, Holder<Node>> {
    const key = `${term} ${vote}`;
    return this.holders.get(key) ?? this.holders.set(key, new Map()).get(key)!;
  }
}

/** Of the last process that has had the ballot and has sent anything. */
function lastSent<Node>({ latest, sent }: Holder<Node>): Holding<Node> | undefined {
  return latest.sentUs === undefined ? sent : latest;
}
