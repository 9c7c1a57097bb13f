/** Follows the TCP connections of a client, to tell a server that sends nothing from a connection that carries nothing. */
import type { Packet } from '../../programs/kernel/packet.ts';
import type { Message } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { World } from '../../sim/world.ts';

interface Open {
  readonly peer: Machine;
  readonly incarnation: number;
  /** The packets in either direction that have been sent and have not arrived. */
  missing: number;
}

const ends = ({ kind }: Packet): boolean => kind === 'fin' || kind === 'reset';

export class ClientConnections {
  private readonly open = new Map<string, Open>();

  constructor(world: World, client: Machine) {
    const count = (from: number, to: number, message: Message, change: 1 | -1): void => {
      if ((from !== client.id && to !== client.id) || !('connection' in message)) return;
      const packet = message as Packet;
      const peer = world.machines[from === client.id ? to : from]!;
      const key = `${peer.id} ${packet.connection}`;
      if (packet.kind === 'syn' && change === 1)
        this.open.set(key, { peer, incarnation: peer.incarnation, missing: 0 });
      const known = this.open.get(key);
      if (known !== undefined) known.missing += change;
      // The client knows of an end that it sends or gets.
      if (ends(packet) && (from === client.id || change === -1)) this.open.delete(key);
    };
    world.network.taps.push({
      onSend: (from, to, message) => count(from, to, message, 1),
      onDeliver: (from, to, message) => count(from, to, message, -1),
    });
  }

  /** Whether a connection has lost packets, which TCP repeats only slowly, or its peer has gone without a word. */
  get mayBeDead(): boolean {
    return [...this.open.values()].some(
      ({ peer, incarnation, missing }) => missing > 0 || peer.incarnation !== incarnation,
    );
  }
}
