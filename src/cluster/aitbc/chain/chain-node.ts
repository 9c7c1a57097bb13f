import type { Host, Message } from '../../../sim/api.ts';
import { DurableLog } from '../../infrastructure/runtime/durable-log.ts';
import { Service } from '../../infrastructure/runtime/service.ts';
import { sleep, type Task } from '../../infrastructure/runtime/tasks.ts';
import type { PodEnvironment } from '../pod-environment.ts';
import { ancestorAt, type Block, type Body, blocksBeyond, childOf, GENESIS, TRANSFER, type Transfer } from './block.ts';
import { type Gossip, type News, Peers } from './peers.ts';

const FILE = 'chain.db';

/** The chain is cut at the height `base` and goes on with `bodies`. */
interface Change {
  readonly base: number;
  readonly bodies: readonly Body[];
  readonly finalHeight: number;
  readonly promised: number;
}

/** What nodes of every profile have: a chain and a mempool on their disk, peers, and a turn in each block interval. */
export abstract class ChainNode extends Service {
  isOpen = false;
  /** It has met a chain that it cannot follow. */
  hasDiverged = false;
  tip: Block = GENESIS;
  /** The newest final block that is on its disk: what it tells others. */
  head: Block = GENESIS;
  readonly mempool = new Map<string, Transfer>();
  readonly peers: Peers;
  protected readonly around: PodEnvironment;
  /** The hosts in its configuration. */
  protected readonly members: readonly number[];
  protected final: Block = GENESIS;
  /** It takes no block of an earlier slot. */
  protected promised = 0;
  private written: Block = GENESIS;
  private readonly included = new Set<string>();
  private readonly log: DurableLog<Change | Transfer>;

  constructor(host: Host, around: PodEnvironment, members: readonly number[]) {
    super(host);
    this.around = around;
    this.members = members;
    this.peers = new Peers(host, around, members);
    this.log = new DurableLog(this, FILE, { syncs: () => !around.guards.waives('block-synced') });
  }

  protected abstract onSlot(slot: number): Task;
  protected abstract onNews(from: number, news: News): void;

  protected override *main(): Task {
    const { host, around } = this;
    const { blockUs } = around.settings;
    yield* this.open();
    this.serve(TRANSFER, (transfer) => this.accept(transfer));
    this.peers.broadcast(this.news('status', 0));
    for (;;) {
      const slot = Math.floor(host.wallUs() / blockUs) + 1;
      yield* sleep(slot * blockUs - host.wallUs() + around.queueUs(host.id));
      yield* this.onSlot(slot);
    }
  }

  override onMessage(from: number, message: Message): void {
    if ('news' in message) this.hear(from, message as Gossip);
    else super.onMessage(from, message);
  }

  protected news(kind: News['kind'], slot: number, tip = this.tip): News {
    return { kind, slot, tip, final: this.head, mempool: [...this.mempool.values()] };
  }

  /** A transfer without the funds is included and moves nothing. */
  protected build(parent: Block, slot: number, proposer: string): Block {
    const unsettled = blocksBeyond(parent, this.head).flatMap(({ body }) => body.transfers.map(({ id }) => id));
    const transfers = [...this.mempool.values()].filter(({ id }) => !unsettled.includes(id));
    const balances = [...parent.body.balances];
    for (const { from, to, amount } of transfers) {
      if ((balances[from] ?? 0) < amount && !this.around.guards.waives('funds-checked')) continue;
      balances[from] = (balances[from] ?? 0) - amount;
      balances[to] = (balances[to] ?? 0) + amount;
    }
    return childOf(parent, { slot, proposer, nonce: this.host.id, transfers, balances });
  }

  /** Makes tip, final block and promise durable. */
  protected *save(): Task {
    const { tip, final, promised } = this;
    const bodies = blocksBeyond(tip, this.written).map(({ body }) => body);
    this.written = tip;
    yield* this.log.append({ base: tip.height - bodies.length, bodies, finalHeight: final.height, promised });
    if (final === this.head) return;
    if (final.height > this.head.height + 1) this.host.reached('chain-caught-up');
    this.settle(final);
    this.around.tell({ kind: 'block-final', host: this.host.id, block: final });
  }

  private *open(): Task {
    const { host } = this;
    const isBlank = !host.fileExists(FILE);
    for (const entry of yield* this.log.open()) {
      if ('id' in entry) this.mempool.set(entry.id, entry);
      else {
        this.tip = entry.bodies.reduce(childOf, ancestorAt(this.tip, entry.base));
        this.final = ancestorAt(this.tip, entry.finalHeight);
        this.promised = entry.promised;
      }
    }
    this.written = this.tip;
    this.settle(this.final);
    this.isOpen = true;
    host.log('info', () => `chain opened at height ${this.head.height}`);
    this.around.tell({ kind: 'chain-opened', host: host.id, block: this.head, isBlank });
  }

  private settle(final: Block): void {
    for (const { body } of blocksBeyond(final, this.head)) {
      for (const { id } of body.transfers) {
        this.included.add(id);
        this.mempool.delete(id);
      }
    }
    this.head = final;
  }

  private *accept(transfer: Transfer): Task {
    if (!this.around.guards.waives('durable-mempool')) yield* this.log.append(transfer);
    this.admit(transfer);
    this.host.reached('transfer-accepted');
  }

  private admit(transfer: Transfer): void {
    if (!this.included.has(transfer.id)) this.mempool.set(transfer.id, transfer);
  }

  private hear(from: number, gossip: Gossip): void {
    if (!this.isOpen || !this.peers.hears(from, gossip)) return;
    for (const transfer of gossip.news.mempool) this.admit(transfer);
    if (gossip.toLife === 0) this.peers.send(from, this.news('status', 0));
    this.onNews(from, gossip.news);
  }
}
