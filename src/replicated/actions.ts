/** The faults that run the actions of an adapter. */
import { choice, type FaultKind } from '../faults/kind.ts';
import { ownKind } from '../faults/own-kind.ts';
import { fired, type InjectionResult, later, refused, type Strike } from '../faults/strike.ts';
import type { Machine } from '../sim/host/machine.ts';
import type { Definition } from '../system/definition/definition.ts';
import { ACTION, ADD, actionFaultsOf, changesMembers, PROMOTE, REMOVE } from '../system/definition/hosts.ts';
import { type Cluster, clusterOf } from './cluster.ts';

/**
 * This parameter says what happens if the action would change nothing on its target. With `run` it runs there anyway.
 * Otherwise it moves to a node on which it would. Where there is none, it runs with `move`, and is left out with `skip`.
 * An action that does not change the members is then taken for a transfer of the leadership to its node.
 */
export const IF_FUTILE = 'ifFutile';

function isFutile({ members, states }: Cluster, name: string, node: Machine): boolean {
  return changesMembers(name) ? members.changesNothing(name, node) : node.id === states?.leader;
}

/** The plan says which nodes leave and when newcomers join, so only a transfer and the return of a former member move. */
function betterNode(cluster: Cluster, name: string, node: Machine): Machine | undefined {
  const { members, nodes } = cluster;
  if (name === REMOVE || name === PROMOTE || !isFutile(cluster, name, node)) return undefined;
  if (name === ADD) return nodes.find((each) => !isFutile(cluster, name, each) && members.absenceOf(each) !== 'spare');
  return members.voters.find(({ id }) => id > node.id) ?? members.voters[0];
}

function begin(name: string, strike: Strike): InjectionResult {
  const cluster = clusterOf(strike.world);
  const node = strike.machine(strike.hosts[0]!);
  if (name === REMOVE && !cluster.mayRemove(node)) return refused('a majority of the nodes must stay');
  // An action that is under way may still give this one something to change.
  if (strike.choice(IF_FUTILE) === 'skip' && !cluster.clients?.isActing && isFutile(cluster, name, node))
    return refused('it would change nothing');
  return cluster.act(name, node) ? fired() : later('another action is under way');
}

export function actionKindsOf(definition: Definition<unknown>): FaultKind[] {
  return actionFaultsOf(definition).map((kind) => {
    const name = kind.slice(ACTION.length);
    return ownKind({
      kind,
      words: `the adapter begins the action ${name}`,
      ordinary: 'action',
      lasts: 'instant',
      params: [choice(IF_FUTILE, ['run', 'move', 'skip'], 'run')],
      retarget({ params }, hosts, { world }) {
        if ((params[IF_FUTILE] ?? 'run') === 'run') return hosts;
        const better = betterNode(clusterOf(world), name, world.machines[hosts[0]!]!);
        return better === undefined ? hosts : [better.id];
      },
      strike: (strike) => begin(name, strike),
    });
  });
}
