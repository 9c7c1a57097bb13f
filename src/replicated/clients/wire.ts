import type { Packet } from '../../programs/kernel/packet.ts';
import type { Message } from '../../sim/api.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { itemAt } from '../../sim/invariant.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';

/** The latest times at which a node had to do with the network. */
export interface Contact {
  /** The client has sent it a request, or has tried to connect. */
  askedUs: Us;
  /** It has accepted or closed a connection of the client. */
  acceptedUs: Us;
  closedUs: Us;
  /** It has sent the client data. */
  answeredUs: Us;
  /** It has sent data to any other host. */
  spokeUs: Us;
}

/** A message of a protocol has a kind of the user's, and always comes from the user's code. */
const kindOf = (message: Message): Packet['kind'] => ('connection' in message ? (message as Packet).kind : 'data');

export const hasData = (message: Message): boolean => ['data', 'datagram'].includes(kindOf(message));

/** Shows whether a node has answered a client. The wording of the client's error does not. */
export class Wire {
  private readonly contacts: readonly Contact[];
  /** The connections that the client has closed first, after which the node's own close is no answer. */
  private readonly abandoned = new Set<number>();

  constructor(world: World, client: Machine) {
    this.contacts = world.machines.map(() => ({
      askedUs: -1,
      acceptedUs: -1,
      closedUs: -1,
      answeredUs: -1,
      spokeUs: -1,
    }));
    world.network.taps.push({
      onSend: (from, to, message) => {
        const kind = kindOf(message);
        const isData = hasData(message);
        const closes = kind === 'fin' || kind === 'reset';
        const sender = itemAt(this.contacts, from);
        if (from === client.id && closes) this.abandoned.add((message as Packet).connection);
        if (from === client.id && (isData || kind === 'syn')) itemAt(this.contacts, to).askedUs = world.nowUs;
        if (isData && from !== to) sender.spokeUs = world.nowUs;
        if (to !== client.id) return;
        if (kind === 'accept') sender.acceptedUs = world.nowUs;
        if (isData) sender.answeredUs = world.nowUs;
        if (closes && !this.abandoned.has((message as Packet).connection)) sender.closedUs = world.nowUs;
      },
      onDeliver() {},
    });
  }

  contactOf({ id }: Machine): Readonly<Contact> {
    return { ...itemAt(this.contacts, id) };
  }
}
