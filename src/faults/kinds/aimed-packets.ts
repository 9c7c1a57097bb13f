import { scale } from '../../sim/mix.ts';
import type { FateRule } from '../../sim/network/network.ts';
import type { TapedPacket } from '../../sim/network/tape.ts';
import { MS, type Us } from '../../sim/time.ts';
import { choice, defineKind, HOUR_US, number, UNTREATED } from '../kind.ts';
import { fired, type InjectionResult, type Strike } from '../strike.ts';
import { DIRECTION } from './link.ts';

/** Bounds the cost of a run: each old packet can cause a change of state, which brings more old packets. */
const ECHOES_MAX = 48;

/** A message of an earlier term, view or attempt does most harm just when its receiver has changed its state. */
export const NET_ECHO_ON_CHANGE = defineKind({
  kind: 'net.echo-on-change',
  words: 'whenever a server changes its state, one earlier packet of each sender and kind arrives again',
  disturbs: 'network',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [number('withinUs', 1, HOUR_US, 2_000), number('percent', 1, 100, 100)],
  needsTape: true,
  hearsRarePoints: true,
  random: [],
  strike(strike): InjectionResult {
    let [changes, echoes] = [0, 0];
    const onRarePoint = (host: number): void => {
      const key = strike.draw(0, ++changes);
      if (echoes >= ECHOES_MAX || scale(key, 1, 100) > strike.number('percent')) return;
      if (echo(strike, host, key)) echoes++;
    };
    return { kind: 'fired', end: () => {}, endAfterUs: -1, step: null, onRarePoint };
  },
});

function echo(strike: Strike, host: number, key: number): boolean {
  const { network } = strike.world;
  const kinds = network.tape?.sentTo(host) ?? [];
  for (const packets of kinds) {
    for (const [from, ofSender] of Map.groupBy(packets, ({ from }) => from)) {
      const draw = strike.draw(key, (from << 8) | (ofSender[0] as TapedPacket).message.tag);
      const delayUs = scale(strike.draw(draw, 1), 1, strike.number('withinUs'));
      network.again(from, host, earlierOf(ofSender, draw).message, delayUs);
    }
  }
  return kinds.length > 0;
}

/** Half of the time any packet, else one of the last few: those differ least from what the receiver expects. */
function earlierOf(packets: readonly TapedPacket[], draw: number): TapedPacket {
  const reach = draw % 2 === 0 ? packets.length : Math.min(packets.length, 4);
  return packets[packets.length - 1 - scale(draw, 0, reach - 1)] as TapedPacket;
}

/**
 * A partition stops heartbeats along with everything else, so the protocol notices it. This fault holds back only some
 * kinds of message: the one that `kind` names, or for `any` a share of them, chosen by key. With `until: timer` each arrives just
 * before or after a pending timer of its receiver, so that an answer and its timeout meet.
 */
export const NET_HOLD = defineKind({
  kind: 'net.hold',
  words: 'some kinds of message are lost or late, while all others pass',
  disturbs: 'network',
  ...UNTREATED,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [
    { kind: 'text', name: 'kind', default: 'any' },
    number('kindsPercent', 1, 100, 30),
    choice('until', ['lost', 'delay', 'timer'], 'delay'),
    number('delayUs', 1, HOUR_US, 1_000_000),
    DIRECTION,
  ],
  random: [],
  strike(strike) {
    const { hosts, world } = strike;
    const [named, direction, until] = [strike.choice('kind'), strike.choice('direction'), strike.choice('until')];
    const [percent, delayUs] = [strike.number('kindsPercent'), strike.number('delayUs')];
    const rule: FateRule = (from, to, { kind, tag }) => {
      const isHit = (direction !== 'in' && hosts.includes(from)) || (direction !== 'out' && hosts.includes(to));
      if (!isHit || (named === 'any' ? scale(strike.draw(0, tag), 1, 100) > percent : kind !== named)) return 'pass';
      if (until === 'lost') return 'drop';
      return until === 'delay' ? delayUs : untilTimerUs(strike, from, to, delayUs);
    };
    world.network.rules.push(rule);
    return fired(() => {
      world.network.rules.splice(world.network.rules.indexOf(rule), 1);
    });
  },
});

/**
 * The delay after which a packet meets one of the receiver's timers that are due within `withinUs`; all of that time where
 * there is none. The timer is chosen by its deadline, so that a packet which is sent again waits for the same one.
 */
function untilTimerUs(strike: Strike, from: number, to: number, withinUs: Us): Us {
  const { nowUs, network } = strike.world;
  const machine = strike.machine(to);
  const deadlinesUs = machine.process?.timersDueInUs?.().map((us) => nowUs + us) ?? machine.timers.deadlinesUs();
  const rank = (deadlineUs: Us): number => strike.draw(1, Math.floor(deadlineUs / MS) | 0);
  const [chosenUs] = deadlinesUs.filter((us) => us - nowUs <= withinUs).sort((one, other) => rank(one) - rank(other));
  return chosenUs === undefined ? withinUs : Math.max(0, chosenUs - nowUs - network.link(from, to).latencyUsMean);
}
