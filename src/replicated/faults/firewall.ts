import type { FaultKind } from '../../faults/kind.ts';
import { fired } from '../../faults/strike.ts';
import { hostAmong, type Packet } from '../../programs/kernel/packet.ts';
import type { FateRule } from '../../sim/network/network.ts';
import { clusterKind } from './kind.ts';

/** A one-way partition also drops the acknowledgements of TCP, so it soon silences both directions. This one does not. */
export const FIREWALL: FaultKind = clusterKind({
  kind: 'net.firewall',
  words: 'the connections of the other servers to this host are blocked, while its own connections work',
  disturbs: 'network',
  ways: [],
  strong: null,
  needs: ['net.partition'],
  excuses: ['absence'],
  isPlayed: false,
  lasts: 'lasting',
  strike({ world, surface, hosts }) {
    const { rules } = world.network;
    const rule: FateRule = (from, to, message) => {
      // Each packet has the address at which its connection was opened. The messages of a protocol have none.
      const { address } = message as Partial<Packet>;
      const isInbound = address === undefined || hostAmong(world.machines, address, -1) === to;
      return hosts.includes(to) && surface.replicaHosts.includes(from) && isInbound ? 'drop' : 'pass';
    };
    rules.push(rule);
    return fired(() => void rules.splice(rules.indexOf(rule), 1));
  },
});
