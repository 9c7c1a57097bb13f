/** The packets that `net.hold-at-send` keeps in the network. They arrive in the end, also if their sender is gone by then. */
import type { Engine } from '../../engine/engine.ts';
import type { Packet } from '../../programs/kernel/packet.ts';
import type { SendInProgress } from '../../programs/kernel/send-watcher.ts';
import { MS, type Us } from '../../sim/time.ts';

/** The message of the next leader has been read by then, and its exchange is still under way. */
const BEHIND_LEADER_US: Us = 5 * MS;

interface Hold {
  readonly send: SendInProgress;
  readonly isHeld: (packet: Packet) => boolean;
  /** A retransmission would add nothing, so each segment is kept once. */
  readonly packets: Map<string, Packet>;
  /** The number of the leaders that the run had seen at its beginning. */
  readonly elections: number;
  isEnding: boolean;
}

export class Holds {
  private readonly engine: Engine;
  /** By the label of their fault. */
  private readonly holds = new Map<string, Hold>();

  constructor(engine: Engine) {
    this.engine = engine;
  }

  begin(label: string, send: SendInProgress, elections: number, forUs: Us): void {
    const { engine } = this;
    this.holds.set(label, { send, isHeld: send.packets(), packets: new Map(), elections, isEnding: false });
    engine.appoint(engine.world.nowUs + forUs, () => this.holds.has(label) && engine.mend(label));
  }

  /** To be called when the fault ends, for whatever reason. */
  release(label: string): void {
    const hold = this.holds.get(label);
    if (hold === undefined) return;
    this.holds.delete(label);
    for (const packet of hold.packets.values()) this.engine.world.network.send(hold.send.host, hold.send.peer, packet);
  }

  has(connection: object | undefined): boolean {
    return connection !== undefined && [...this.holds.values()].some(({ send }) => send.connection === connection);
  }

  take(host: number, peer: number, packet: Packet): boolean {
    for (const { send, isHeld, packets } of this.holds.values()) {
      if (send.host !== host || send.peer !== peer || !isHeld(packet)) continue;
      packets.set(`${packet.kind} ${packet.sequence}`, packet);
      return true;
    }
    return false;
  }

  /** Data of the leader has arrived at `to`. That ends the holds from before its election which wait for either of the two. */
  onLeaderHeard(leader: number, to: number, elections: number): void {
    const { engine } = this;
    for (const [label, hold] of this.holds) {
      const { host, peer } = hold.send;
      // A client hears of no leader, so its node stands for it.
      const node = peer < engine.plan.cluster.replicaCount ? peer : host;
      if (hold.isEnding || hold.elections === elections || (node !== to && node !== leader)) continue;
      hold.isEnding = true;
      engine.appoint(engine.world.nowUs + BEHIND_LEADER_US, () => this.holds.has(label) && engine.mend(label));
    }
  }
}
