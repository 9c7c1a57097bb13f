import { mixString } from '../../../sim/mix.ts';
import { method } from '../../infrastructure/runtime/packet.ts';

export const ACCOUNTS = 3;
/** What each account begins with. */
export const FUNDS = 100;

export interface Transfer {
  readonly id: string;
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/** Answered when the transfer is in a node's mempool. */
export const TRANSFER = method<Transfer, void>('chain.transfer');

/** What a disk keeps of a block. */
export interface Body {
  /** The block interval in which it was made, counted by the wall clock. */
  readonly slot: number;
  readonly proposer: string;
  /** Stands for the local time in a real header, by which the blocks of twins differ. */
  readonly nonce: number;
  readonly transfers: readonly Transfer[];
  readonly balances: readonly number[];
}

/** Whoever is sent a block has its ancestors, too: fetching them takes no messages here. */
export interface Block {
  readonly parent: Block | null;
  readonly height: number;
  readonly hash: number;
  readonly body: Body;
}

export const GENESIS: Block = {
  parent: null,
  height: 0,
  hash: 0,
  body: { slot: 0, proposer: '', nonce: 0, transfers: [], balances: [FUNDS, FUNDS, FUNDS] },
};

export function childOf(parent: Block, body: Body): Block {
  const hash = body.transfers.reduce(
    (sum, { id }) => mixString(sum, id),
    mixString(parent.hash, `${body.slot} ${body.proposer} ${body.nonce}`),
  );
  return { parent, height: parent.height + 1, hash, body };
}

/** The block itself when it is no higher. */
export function ancestorAt(block: Block, height: number): Block {
  let found = block;
  while (found.height > height && found.parent !== null) found = found.parent;
  return found;
}

export const descendsFrom = (block: Block, base: Block): boolean => ancestorAt(block, base.height).hash === base.hash;

/** The blocks of one chain that another lacks, the lowest first. */
export function blocksBeyond(block: Block, other: Block): Block[] {
  const blocks: Block[] = [];
  for (let own = block, theirs = other; own.parent !== null; own = own.parent) {
    theirs = ancestorAt(theirs, own.height);
    if (theirs.hash === own.hash) break;
    blocks.push(own);
  }
  return blocks.reverse();
}
