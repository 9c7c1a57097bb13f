import type { Task } from '../../infrastructure/runtime/tasks.ts';
import { type Block, descendsFrom } from './block.ts';
import { ChainNode } from './chain-node.ts';
import type { News } from './peers.ts';

interface Round {
  readonly slot: number;
  /** By validator, in the order in which their promises came. */
  readonly tips: Map<number, Block>;
  readonly votes: Set<number>;
  block: Block | null;
}

/**
 * The reference protocol for several validators: Paxos on a chain, with slots as ballots. Each promises at the start of a
 * slot to take no older block, and tells its tip. The slot's proposer builds on the newest tip of a quorum, which has all
 * that can be final; with the votes of a quorum its block is final. Validators crash and are cut off, but do not lie.
 */
export class Validator extends ChainNode {
  private round: Round = { slot: 0, tips: new Map(), votes: new Set(), block: null };

  protected *onSlot(slot: number): Task {
    if (slot <= this.promised) return;
    this.promised = slot;
    yield* this.save();
    this.announce(this.news('promise', slot));
  }

  protected onNews(from: number, { kind, slot, tip, final }: News): void {
    if (this.isNewer(final)) this.spawn(this.finalise(final));
    if (!this.members.includes(from)) return;
    if (kind === 'promise') this.onPromise(from, slot, tip);
    else if (kind === 'propose') this.spawn(this.vote(from, tip));
    else if (kind === 'vote' && tip === this.round.block) {
      if (this.isQuorum(this.round.votes.add(from).size) && this.isNewer(tip)) this.spawn(this.conclude(tip));
    }
  }

  private onPromise(from: number, slot: number, tip: Block): void {
    const { host, members, around } = this;
    if (members[slot % members.length] !== host.id || slot < this.round.slot) return;
    if (slot > this.round.slot) this.round = { slot, tips: new Map(), votes: new Set(), block: null };
    const { round } = this;
    round.tips.set(from, tip);
    // Its own promise is made once in all its lives, and so is its block.
    if (round.block !== null || !round.tips.has(host.id) || !this.isQuorum(round.tips.size)) return;
    const parent = [...round.tips.values()].reduce((best, other) =>
      other.body.slot > best.body.slot && !around.guards.waives('fork-choice') ? other : best,
    );
    if (parent.body.slot >= slot) return;
    round.block = this.build(parent, slot, `validator-${members.indexOf(host.id)}`);
    around.tell({ kind: 'block-signed', host: host.id, block: round.block, turn: slot });
    host.reached('block-proposed');
    this.announce(this.news('propose', slot, round.block));
  }

  private *vote(proposer: number, block: Block): Task {
    const { slot } = block.body;
    if (slot < this.promised || slot <= this.tip.body.slot) return;
    this.promised = slot;
    this.adopt(block);
    yield* this.save();
    const vote = this.news('vote', slot, block);
    if (proposer === this.host.id) this.onNews(proposer, vote);
    else this.peers.send(proposer, vote);
  }

  private *conclude(block: Block): Task {
    yield* this.finalise(block);
    this.peers.broadcast(this.news('status', block.body.slot));
  }

  private finalise(block: Block): Task {
    this.final = block;
    if (!descendsFrom(this.tip, block)) this.adopt(block);
    return this.save();
  }

  private adopt(block: Block): void {
    if (!descendsFrom(block, this.tip)) this.host.reached('tip-replaced');
    this.tip = block;
  }

  private announce(news: News): void {
    this.peers.broadcast(news);
    this.onNews(this.host.id, news);
  }

  private isNewer(block: Block): boolean {
    return block.body.slot > this.final.body.slot;
  }

  /** n - f, with f = (n - 1) div 3. */
  private isQuorum(count: number): boolean {
    const { length } = this.members;
    return count >= length - Math.floor((length - 1) / 3) || (count >= 2 && this.around.guards.waives('quorum'));
  }
}
