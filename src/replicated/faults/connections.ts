/**
 * The faults that hit all messages of a moment on some connections between nodes. They act in the network, as a proxy or a
 * firewall does, and so need no sites. Each takes effect with the first packet that it hits, and nothing of it outlasts its end.
 */

import { choice, type FaultKind, HOUR_US, number } from '../../faults/kind.ts';
import type { InjectionResult, Strike } from '../../faults/strike.ts';
import { BROKEN_CONNECTION, FORGOTTEN_CONNECTIONS, LATE_MESSAGES } from '../../plan/message-points.ts';
import { type Flow, type Packet, packetOf, reversed } from '../../programs/kernel/packet.ts';
import type { Message } from '../../sim/api.ts';
import type { Fate, FateRule, Network } from '../../sim/network/network.ts';
import { MS } from '../../sim/time.ts';
import { hasData } from '../clients/wire.ts';
import { clusterOf } from '../run/cluster.ts';
import { clusterKind } from './kind.ts';

/** One direction of a TCP connection. */
interface Way {
  readonly from: number;
  readonly to: number;
  readonly flow: Flow;
}

/** A datagram, and a message of a protocol, belong to no connection. */
const isSegment = (message: Message): message is Packet =>
  'connection' in message && message.kind !== 'datagram' && message.kind !== 'unreachable';

const keyOf = ({ from, to, flow }: Way): string => `${from} ${to} ${flow.connection} ${flow.fromPort}`;

const opposite = ({ from, to, flow }: Way): Way => ({ from: to, to: from, flow: reversed(flow) });

/** The receiver gets a reset, behind the segments before number `sequence`. */
function reset(network: Network, { from, to, flow }: Way, sequence = 0): void {
  network.send(from, to, packetOf('reset', flow, sequence));
}

/** Lets `rule` decide about the packets between the fault's hosts and the other servers, in its `direction` if it has one. */
function intercept(
  strike: Strike,
  rule: (from: number, to: number, message: Message) => Fate,
  onEnd: () => void,
): InjectionResult {
  const { world, surface, hosts, fault } = strike;
  const { rules } = world.network;
  const { direction } = fault.params;
  const own: FateRule = (from, to, message) => {
    const isAimedAt = (direction !== 'in' && hosts.includes(from)) || (direction !== 'out' && hosts.includes(to));
    if (!isAimedAt || !surface.replicaHosts.includes(from) || !surface.replicaHosts.includes(to)) return 'pass';
    const fate = rule(from, to, message);
    if (fate !== 'pass') clusterOf(world).run.engine.nemesis.onFired(fault.label);
    return fate;
  };
  rules.push(own);
  const end = (): void => {
    rules.splice(rules.indexOf(own), 1);
    onEnd();
  };
  return { kind: 'armed', end };
}

interface HeldWay extends Way {
  /** By their numbers, because a retransmission would add nothing. */
  readonly segments: Map<number, Packet>;
  /** The sender's end is gone. */
  isReset: boolean;
}

/**
 * An open connection keeps its order, so a late message could never meet the events that came after it. The senders therefore
 * get a reset, and go on over new connections. The receivers get theirs behind the held messages.
 */
function holdMessages(strike: Strike): InjectionResult {
  const { world } = strike;
  const { network } = world;
  const untilUs = world.nowUs + strike.number('withinUs');
  const ways = new Map<string, HeldWay>();
  const datagrams: [from: number, to: number, message: Message][] = [];
  const rule = (from: number, to: number, message: Message): Fate => {
    const isCaught = world.nowUs < untilUs && hasData(message);
    if (!isSegment(message)) {
      if (isCaught) datagrams.push([from, to, message]);
      return isCaught ? 'keep' : 'pass';
    }
    const key = keyOf({ from, to, flow: message });
    if (isCaught && !ways.has(key)) ways.set(key, { from, to, flow: message, segments: new Map(), isReset: false });
    const way = ways.get(key);
    if (way === undefined || !['data', 'fin', 'reset'].includes(message.kind)) return 'pass';
    if (message.kind === 'reset') way.isReset = true;
    else if (!way.segments.has(message.sequence)) way.segments.set(message.sequence, message);
    return 'keep';
  };
  clusterOf(world).run.engine.appoint(untilUs, () => {
    for (const way of ways.values()) {
      way.isReset = true;
      reset(network, opposite(way));
    }
  });
  return intercept(strike, rule, () => {
    for (const datagram of datagrams) network.release(...datagram);
    for (const way of ways.values()) {
      for (const segment of way.segments.values()) network.release(way.from, way.to, segment);
      if (way.isReset) reset(network, way, Math.max(...way.segments.keys()) + 1);
    }
    ways.clear();
  });
}

/** It hits the first connection that carries data, and all others stay up. With `all` it hits each such one, and each datagram. */
function breakConnection(strike: Strike): InjectionResult {
  const { network } = strike.world;
  const hitsAll = strike.choice('connections') === 'all';
  const broken = new Map<string, Way>();
  const rule = (from: number, to: number, flow: Message): Fate => {
    if (!isSegment(flow)) return hitsAll && hasData(flow) ? 'drop' : 'pass';
    if (flow.kind !== 'data' && flow.kind !== 'fin') return 'pass';
    const key = keyOf({ from, to, flow });
    if (!broken.has(key) && (hitsAll || broken.size === 0)) broken.set(key, { from, to, flow });
    return broken.has(key) ? 'drop' : 'pass';
  };
  return intercept(strike, rule, () => {
    for (const way of broken.values()) for (const each of [way, opposite(way)]) reset(network, each);
  });
}

/** An end that sends nothing meanwhile never learns of it, as when its peer has lost power. */
function forgetConnections(strike: Strike): InjectionResult {
  const { world } = strike;
  const fromUs = world.nowUs + strike.number('idleUs');
  const known = new Set<string>();
  const unanswered = new Map<string, Way>();
  const rule = (from: number, to: number, flow: Message): Fate => {
    if (!isSegment(flow)) return 'pass';
    const way = { from, to, flow };
    const isOpening = flow.kind === 'syn' || flow.kind === 'accept';
    if (world.nowUs < fromUs || isOpening) known.add(keyOf(way)).add(keyOf(opposite(way)));
    if (known.has(keyOf(way))) return 'pass';
    unanswered.set(keyOf(way), way);
    return 'drop';
  };
  return intercept(strike, rule, () => {
    for (const way of unanswered.values()) reset(world.network, opposite(way));
  });
}

const DIRECTION = choice('direction', ['in', 'out'], 'in');
/** Rounds have steps of their own for these. Each does to some connections what its `needs` do to a whole link. */
const OF_NETWORK = {
  disturbs: 'network',
  ways: [],
  strong: null,
  excuses: [],
  isPlayed: false,
  lasts: 'lasting',
} as const;

export const CONNECTION_KINDS: readonly FaultKind[] = [
  clusterKind({
    ...OF_NETWORK,
    kind: LATE_MESSAGES,
    words: 'the messages of a moment are held until the fault ends, and their senders must connect anew',
    describe: ({ direction }) =>
      `messages ${direction === 'out' ? 'to' : 'from'} its peers are held up, and later ones overtake them`,
    needs: ['net.clog', 'net.reset'],
    params: [DIRECTION, number('withinUs', 1, HOUR_US, 200 * MS)],
    strike: holdMessages,
  }),
  clusterKind({
    ...OF_NETWORK,
    kind: BROKEN_CONNECTION,
    words: 'one connection delivers nothing in one direction, and is reset when the fault ends',
    describe: ({ direction, connections }) =>
      connections === 'all'
        ? `its messages ${direction === 'out' ? 'to' : 'from'} its peers are lost, and their connections are then reset`
        : `one connection loses its messages ${direction === 'out' ? 'to' : 'from'} a peer, and is then reset`,
    needs: ['net.clog', 'net.reset'],
    params: [DIRECTION, choice('connections', ['one', 'all'], 'one')],
    strike: breakConnection,
  }),
  clusterKind({
    ...OF_NETWORK,
    kind: FORGOTTEN_CONNECTIONS,
    words: 'the network forgets the idle connections between servers, and drops their packets in silence',
    needs: ['net.partition', 'net.reset'],
    params: [number('idleUs', 1, HOUR_US, 500 * MS)],
    strike: forgetConnections,
  }),
];
