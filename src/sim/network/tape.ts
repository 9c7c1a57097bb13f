import type { Message } from '../api.ts';

/** Packets kept of one kind for one receiver, at least: a rare kind is not pushed out by a frequent one. */
const KEPT_MIN = 256;

export interface TapedPacket {
  readonly from: number;
  readonly message: Message;
  /** Place in the order of sending. */
  readonly index: number;
}

/** What a network has carried, so that it can come once more much later: a switch held it, a proxy sends it again. */
export class Tape {
  /** By receiver, then by the message's tag. */
  private readonly kept: Map<number, TapedPacket[]>[] = [];
  private count = 0;

  note(from: number, to: number, message: Message): void {
    const kinds = this.kept[to] ?? new Map<number, TapedPacket[]>();
    this.kept[to] = kinds;
    const packet = { from, message, index: this.count++ };
    const packets = kinds.get(message.tag);
    if (packets === undefined) kinds.set(message.tag, [packet]);
    else if (packets.push(packet) === 2 * KEPT_MIN) packets.splice(0, KEPT_MIN);
  }

  /** A cluster is founded anew: the operator has seen to it that no packet of the old one is left. */
  clear(): void {
    this.kept.length = 0;
  }

  /** What was sent to a host: one list for each kind of message, oldest first. */
  sentTo(host: number): readonly (readonly TapedPacket[])[] {
    return [...(this.kept[host]?.values() ?? [])];
  }
}
