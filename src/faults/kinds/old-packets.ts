import { scale } from '../../sim/mix.ts';
import type { TapedPacket } from '../../sim/network/tape.ts';
import { defineKind, HOUR_US, number, UNTREATED } from '../kind.ts';
import { fired, type InjectionResult, later, type Strike } from '../strike.ts';

const WITHIN = number('withinUs', 1, HOUR_US, 5_000);

/** Of each kind of message that a host was ever sent some come again, so that a rare kind weighs as much as any. */
export const NET_ECHO = defineKind({
  kind: 'net.echo',
  words: 'packets that were sent long ago arrive once more',
  disturbs: 'network',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'hosts',
  params: [number('packets', 1, 64, 1), WITHIN],
  needsTape: true,
  random: [],
  strike: (strike) =>
    again(strike, (kinds) => {
      const chosen = kinds.flatMap((packets) =>
        Array.from({ length: Math.min(packets.length, strike.number('packets')) }, (_none, turn) => {
          const key = strike.draw(turn, (packets[0] as TapedPacket).message.tag);
          return { key, packet: packets[key % packets.length] as TapedPacket };
        }),
      );
      return chosen.sort((left, right) => left.key - right.key).map(({ packet }) => packet);
    }),
});

/** What one link to a host has carried, the newest `packets` of it, comes again in its order. */
export const NET_REPLAY = defineKind({
  kind: 'net.replay',
  words: 'all packets that a link has carried arrive again, in the same order',
  disturbs: 'network',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'instant',
  targets: 'hosts',
  params: [number('packets', 1, 65_536, 1_024), WITHIN],
  needsTape: true,
  random: [],
  strike: (strike) =>
    again(strike, (kinds) => {
      const all = kinds.flat().sort((left, right) => left.index - right.index);
      // The busier a link, the likelier it is the one.
      const { from } = all[scale(strike.draw(0, 0), 0, all.length - 1)] as TapedPacket;
      return all.filter((packet) => packet.from === from).slice(-strike.number('packets'));
    }),
});

function again(strike: Strike, choose: (kinds: readonly (readonly TapedPacket[])[]) => TapedPacket[]): InjectionResult {
  const { network } = strike.world;
  let struck = 0;
  for (const host of strike.hosts) {
    const kinds = network.tape?.sentTo(host) ?? [];
    if (kinds.length === 0 || !strike.machine(host).isUp) continue;
    const packets = choose(kinds);
    for (const [index, { from, message }] of packets.entries()) {
      network.again(from, host, message, Math.ceil((strike.number('withinUs') * (index + 1)) / packets.length));
    }
    struck++;
  }
  return struck > 0 ? fired() : later('no process runs there that was sent anything');
}
