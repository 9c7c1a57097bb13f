import type { Task } from '../../infrastructure/runtime/tasks.ts';
import { descendsFrom } from './block.ts';
import { ChainNode } from './chain-node.ts';
import type { News } from './peers.ts';

/** The same on every replica. */
const PROPOSER = 'ait-devnet-proposer';

/**
 * Proof of authority: a block is final once its producer has stored it, and the first one seen wins for ever. With
 * `hub_followers` the first node produces and the others follow; with `seed_poa` each produces and none follows.
 */
export class Authority extends ChainNode {
  private get isProducer(): boolean {
    return this.around.settings.nodeProfile === 'seed_poa' || this.host.id === this.members[0];
  }

  protected *onSlot(slot: number): Task {
    const { around } = this;
    if (
      this.isProducer ||
      (!this.peers.connected.includes(this.members[0] as number) && around.guards.waives('one-hub'))
    ) {
      const block = this.build(this.tip, slot, PROPOSER);
      this.tip = block;
      this.final = block;
      yield* this.save();
      around.tell({ kind: 'block-signed', host: this.host.id, block, turn: block.height });
    }
    this.peers.broadcast(this.news('status', slot));
  }

  protected onNews(_from: number, { final }: News): void {
    // A producer skips blocks of its own identity, so it never notices a twin.
    if (this.isProducer || descendsFrom(this.final, final)) return;
    if (descendsFrom(final, this.final)) {
      this.tip = final;
      this.final = final;
      this.spawn(this.save());
    } else this.hasDiverged = true;
  }
}
