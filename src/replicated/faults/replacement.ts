/** The fault `host.replaced`. ../members/lost-nodes.ts does its work, and brings the node back in a search. */
import { choice, type FaultKind, HOUR_US, number } from '../../faults/kind.ts';
import { fired, type InjectionResult, later, refused, type Strike } from '../../faults/strike.ts';
import { votersOf } from '../../faults/surface.ts';
import { REPLACED } from '../members/lost-nodes.ts';
import type { Cluster } from '../run/cluster.ts';
import { clusterKind } from './kind.ts';

function replace(strike: Strike, { nodes, lost, run }: Cluster): InjectionResult {
  const hit = nodes.filter(({ id }) => strike.hosts.includes(id));
  if (hit.length < strike.hosts.length || hit.length === 0) return refused('it hits only the nodes of the cluster');
  if (hit.some(({ powered }) => !powered)) return later('the power is off');
  const objection = lost.objectionTo(hit);
  if (objection !== undefined) return objection;
  lost.replace(hit, strike.fault.label);
  if (run.engine.plan.cluster.operated) return fired();
  for (const node of hit) lost.rejoin(node, strike.number('waitUs'));
  // It stays in force until the faults end, so that no check counts on the blank node meanwhile.
  return fired(() => {});
}

export const REPLACEMENT: FaultKind = clusterKind({
  kind: REPLACED,
  words: 'the machine is replaced by one with a blank disk, on which the service is stopped',
  stops: 'host',
  blanksDisk: true,
  ways: [],
  strong: null,
  needs: [],
  excuses: ['damage'],
  isPlayed: false,
  lasts: 'instant',
  params: [choice('who', ['target', 'others'], 'target'), number('waitUs', 0, HOUR_US, 0)],
  retarget({ params }, hosts, surface) {
    if (params['who'] !== 'others') return hosts;
    const voters = surface.votingHosts?.() ?? votersOf(surface);
    return voters.filter((host) => !hosts.includes(host)).slice(0, Math.ceil(voters.length / 2));
  },
  strike: replace,
});
