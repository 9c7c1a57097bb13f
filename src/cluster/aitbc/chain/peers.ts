import type { Host, Message } from '../../../sim/api.ts';
import type { Us } from '../../../sim/time.ts';
import type { PodEnvironment } from '../pod-environment.ts';
import type { Block, Transfer } from './block.ts';

const TAGS = { status: 1, promise: 2, propose: 3, vote: 4 } as const;

/** Every message between nodes tells what its sender holds. */
export interface News {
  readonly kind: keyof typeof TAGS;
  readonly slot: number;
  readonly tip: Block;
  readonly final: Block;
  readonly mempool: readonly Transfer[];
}

export interface Gossip extends Message {
  readonly news: News;
  /** The processes at both ends of its connection; `toLife` is 0 for one that is being opened. */
  readonly life: number;
  readonly toLife: number;
}

/** A connection is given up after so many block intervals of silence. */
const SILENCE_BLOCKS = 2.5;

/** A node's connections. One that stands needs no name server; a new one does. */
export class Peers {
  private readonly host: Host;
  private readonly around: PodEnvironment;
  private readonly known: Set<number>;
  private readonly connections = new Map<number, { readonly life: number; readonly heardUs: Us }>();

  constructor(host: Host, around: PodEnvironment, members: readonly number[]) {
    this.host = host;
    this.around = around;
    this.known = new Set(members.filter((id) => id !== host.id));
  }

  get connected(): number[] {
    return [...this.known].filter((id) => this.lifeOf(id) !== 0);
  }

  /** False for a message to an earlier process of this host. */
  hears(from: number, { life, toLife }: Gossip): boolean {
    if (toLife !== 0 && toLife !== this.host.incarnation) return false;
    if (this.connections.has(from) && this.lifeOf(from) === 0) this.host.reached('peer-regained');
    this.known.add(from);
    this.connections.set(from, { life, heardUs: this.host.monotonicUs() });
    return true;
  }

  broadcast(news: News): void {
    for (const id of this.known) this.send(id, news);
  }

  send(to: number, news: News): void {
    const { host } = this;
    const { kind, slot, tip } = news;
    const toLife = this.lifeOf(to);
    if (toLife === 0 && !this.around.resolvesNames) {
      host.log('warn', () => 'cannot dial a peer: Temporary failure in name resolution');
      return;
    }
    const gossip: Gossip = {
      kind,
      tag: TAGS[kind],
      id0: slot,
      id1: tip.height,
      digest: tip.hash,
      sizeBytes: 512,
      news,
      life: host.incarnation,
      toLife,
    };
    host.send(to, gossip);
  }

  private lifeOf(id: number): number {
    const connection = this.connections.get(id);
    if (connection === undefined) return 0;
    return this.host.monotonicUs() - connection.heardUs < SILENCE_BLOCKS * this.around.settings.blockUs
      ? connection.life
      : 0;
  }
}
