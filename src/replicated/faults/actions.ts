/** The faults that run the actions of an adapter. */

import { choice, type FaultKind } from '../../faults/kind.ts';
import { fired, type InjectionResult, later, refused, type Strike } from '../../faults/strike.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { assumed } from '../../sim/invariant.ts';
import type { Definition } from '../../system/definition/definition.ts';
import {
  ACTION,
  ADD,
  actionFaultsOf,
  changesMembers,
  nodeHostsOf,
  PROMOTE,
  REMOVE,
} from '../../system/definition/hosts.ts';
import { type Cluster, clusterOf } from '../run/cluster.ts';
import { IF_BUSY } from './further-lanes.ts';
import { clusterKind } from './kind.ts';

/**
 * This parameter says what happens if the action would change nothing on its target. With `run` it runs there anyway.
 * Otherwise it moves to a node on which it would. Where there is none, it runs with `move`, and is left out with `skip`.
 * An action that does not change the members is then taken for a transfer of the leadership to its node.
 */
export const IF_FUTILE = 'ifFutile';

/** This parameter names the node that the adapter is to ask, or is `cut-off`. */
export const VIA = 'via';
const CUT_OFF = 'cut-off';

/** A voter that reaches no majority, and if possible one that still calls itself the leader. */
function cutOffVoter({ members, states, run }: Cluster): Machine | undefined {
  // The removals that this voter has already been sent may not have taken effect.
  const voters = assumed(run.engine.world, members.electorates.at(-1), 'the list of voters');
  const { network } = run.engine.world;
  const peersOf = ({ id }: Machine): Machine[] =>
    voters.filter((other) => !network.isCut(id, other.id) && !network.isCut(other.id, id));
  const all = voters.filter((node) => 2 * peersOf(node).length <= voters.length);
  return all.find(({ name }) => states?.current.get(name)?.role === 'leader') ?? all[0];
}

function isFutile({ members, states }: Cluster, name: string, node: Machine): boolean {
  return changesMembers(name) ? members.changesNothing(name, node) : node.id === states?.leader;
}

/** The plan says which nodes leave and when newcomers join, so only a transfer and the return of a former member move. */
function betterNode(cluster: Cluster, name: string, node: Machine): Machine | undefined {
  const { members, nodes } = cluster;
  if (name === REMOVE || name === PROMOTE || !isFutile(cluster, name, node)) return undefined;
  const isFormer = (each: Machine): boolean => !isFutile(cluster, name, each) && members.absenceOf(each) !== 'spare';
  const candidates =
    name === ADD ? nodes.filter((each) => isFormer(each) && !members.isChanging(each)) : members.voters;
  return candidates.find(({ id }) => id > node.id) ?? candidates[0];
}

function begin(name: string, strike: Strike, cluster: Cluster): InjectionResult {
  const node = strike.firstTarget;
  if (name === REMOVE && !cluster.mayRemove(node)) return refused('too few voters would stay');
  if (name === ADD && !cluster.members.mayAdd(node)) return refused('it has exited, and the quorum would need it');
  // An action that is under way may still give this one something to change.
  if (strike.choice(IF_FUTILE) === 'skip' && !cluster.clients?.isActing && isFutile(cluster, name, node))
    return refused('it would change nothing');
  const asked = strike.choice(VIA);
  const via = asked === CUT_OFF ? cutOffVoter(cluster) : cluster.nodes.find((each) => each.name === asked);
  if (asked !== 'any' && via === undefined) return refused('no voter is cut off');
  const overlaps = strike.choice(IF_BUSY) === 'overlap';
  return cluster.act(name, node, { overlaps, via }) ? fired() : later('another action is under way');
}

export function actionKindsOf(definition: Definition<unknown>): FaultKind[] {
  const nodes = Object.keys(definition.services).filter((_, host) => nodeHostsOf(definition).includes(host));
  return actionFaultsOf(definition).map((kind) => {
    const name = kind.slice(ACTION.length);
    return clusterKind({
      kind,
      words: `the adapter begins the action ${name}`,
      ordinary: 'action',
      ways: [],
      strong: null,
      needs: [],
      excuses: [],
      isPlayed: true,
      lasts: 'instant',
      params: [
        choice(IF_FUTILE, ['run', 'move', 'skip'], 'run'),
        choice(IF_BUSY, ['wait', 'overlap'], 'wait'),
        choice(VIA, ['any', CUT_OFF, ...nodes], 'any'),
      ],
      retarget({ params }, hosts, { world }) {
        if ((params[IF_FUTILE] ?? 'run') === 'run') return hosts;
        const node = assumed(world, world.machines[hosts[0] ?? -1], 'the target of an action');
        const better = betterNode(clusterOf(world), name, node);
        return better === undefined ? hosts : [better.id];
      },
      strike: (strike, cluster) => begin(name, strike, cluster),
    });
  });
}
