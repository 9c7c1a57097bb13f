import type { DirectedLink } from '../../sim/network/link.ts';
import { bridge, isolateOne, majorityMinority, oneWay, ring, symmetric } from '../../sim/network/partition.ts';
import { SECOND } from '../../sim/time.ts';
import { choice, defineKind } from '../kind.ts';
import { SOON } from '../recipe.ts';
import { fired, refused, type Strike } from '../strike.ts';
import { possibleVoters } from '../surface.ts';
import { DIRECTION, DIRECTIONS, type Direction } from './link.ts';

export const NET_PARTITION = defineKind({
  kind: 'net.partition',
  words: 'hosts cannot reach each other',
  disturbs: 'network',
  ways: ['cut', 'deaf', 'mute'],
  strong: { shape: 'isolate-one', direction: 'both' },
  needs: [],
  excuses: ['absence', 'lag'],
  isPlayed: true,
  isRepeatable: true,
  faultClass: 'A',
  lasts: 'lasting',
  targets: 'hosts',
  params: [
    choice(
      'shape',
      [
        'symmetric',
        'one-way',
        'isolate-one',
        'isolate-each',
        'majority-minority',
        'bridge',
        'ring',
        'clients',
        'region',
        'star',
      ],
      'symmetric',
    ),
    DIRECTION,
    choice('clients', ['reach-all', 'reach-rest'], 'reach-all'),
  ],
  random: [
    {
      weight: 5,
      params: {
        shape: ['symmetric', 'one-way', 'isolate-one', 'clients'],
        direction: DIRECTIONS,
        clients: ['reach-all', 'reach-all', 'reach-rest'],
      },
      outOfAction: SOON,
    },
    {
      weight: 2,
      params: { shape: ['majority-minority', 'majority-minority', 'bridge', 'bridge', 'ring'] },
      victims: 'some-minority',
      outOfAction: SOON,
      durationUsMax: 4 * SECOND,
    },
  ],
  strike(strike) {
    const links = partitionLinks(strike);
    if (links.length === 0) return refused(`shape ${strike.choice('shape')} cuts nothing between these hosts`);
    strike.world.network.cut(strike.fault.label, links);
    return fired(() => {
      strike.world.network.heal(strike.fault.label);
    });
  },
});

/** The links that a partition of this shape around these hosts cuts, in the present view of the system. */
function partitionLinks(strike: Strike): DirectedLink[] {
  const { surface, hosts } = strike;
  const replicas = possibleVoters(surface);
  const inside = hosts.filter((host) => !surface.clientHosts.includes(host));
  const rest = replicas.filter((host) => !hosts.includes(host));
  const direction = strike.choice('direction') as Direction;
  const shape = strike.choice('shape');
  if (shape === 'clients') return clientCut(strike, inside, direction);
  if (shape === 'region') {
    const outside = strike.world.machines.map((machine) => machine.id).filter((host) => !hosts.includes(host));
    return symmetric([hosts, outside]);
  }
  const cut = ((): DirectedLink[] => {
    switch (shape) {
      case 'one-way':
        return direction === 'in' ? oneWay(rest, hosts) : oneWay(hosts, rest);
      case 'isolate-one':
        return isolateOne(hosts[0] as number, without(replicas, hosts[0] as number), direction);
      case 'isolate-each':
        return symmetric([...hosts.map((host) => [host]), rest]);
      case 'majority-minority':
        return replicas.length < 2 ? [] : majorityMinority(replicas, strike.world.seed, strike.key).links;
      case 'bridge':
        return bridgeLinks(strike, hosts[0] as number);
      case 'star':
        return symmetric((surface.roleHosts ?? replicas).flatMap((host) => (hosts.includes(host) ? [] : [[host]])));
      case 'ring':
        return ring(keyedOrder(strike, replicas));
      default:
        return symmetric([hosts, rest]);
    }
  })();
  if (strike.choice('clients') === 'reach-all' || inside.length === 0) return cut;
  return [...cut, ...symmetric([inside, surface.clientHosts])];
}

/** Clients that the plan lists, or all, are cut off the replicas that it lists, or all. */
function clientCut(strike: Strike, inside: readonly number[], direction: Direction): DirectedLink[] {
  const { surface, hosts } = strike;
  const listed = hosts.filter((host) => surface.clientHosts.includes(host));
  const clients = listed.length > 0 ? listed : surface.clientHosts;
  const servers = inside.length > 0 ? inside : surface.replicaHosts;
  const incoming = direction === 'out' ? [] : oneWay(clients, servers);
  const outgoing = direction === 'in' ? [] : oneWay(servers, clients);
  return [...incoming, ...outgoing];
}

function bridgeLinks(strike: Strike, bridgeHost: number): DirectedLink[] {
  const others = keyedOrder(strike, without(strike.surface.replicaHosts, bridgeHost));
  const half = Math.floor(others.length / 2);
  return bridge(others.slice(0, half), others.slice(half), bridgeHost);
}

/** A permutation of hosts that depends on the fault's label alone. */
function keyedOrder(strike: Strike, hosts: readonly number[]): number[] {
  const order = [...hosts];
  for (let index = order.length - 1; index > 0; index--) {
    const other = strike.draw(1, index) % (index + 1);
    const held = order[index] as number;
    order[index] = order[other] as number;
    order[other] = held;
  }
  return order;
}

function without(hosts: readonly number[], host: number): number[] {
  return hosts.filter((other) => other !== host);
}
