/**
 * Reads the data that each node holds at one moment of a run, for an explanation. A request would change the timing of all
 * that follows, so this is done in a repetition of the failed run, which is the same up to that moment and ends here.
 */

import { type Attempt, isOk, itemsOf, type LogEntry } from '../../engine/histories/workloads/attempt.ts';
import type { NodeCopy } from '../../engine/narrator.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken, firstItem } from '../../sim/invariant.ts';
import { MS, SECOND } from '../../sim/time.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { Reader } from '../clients/reader.ts';
import type { Membership } from '../members/membership.ts';
import type { NodeStates } from '../states/states.ts';
import type { Steps } from '../workloads/script.ts';
import { isSame, withoutLag } from './lag.ts';

/** In this time a node applies what it has committed, and its state is read again. */
const SETTLE_US = SECOND;
/** In this time nodes that are connected again elect a leader and catch up. */
const CATCH_UP_US = 3 * SECOND;

interface Probed {
  readonly members: Membership;
  readonly clients: WorkloadClients | undefined;
  readonly states: NodeStates | undefined;
}

function itemsIn(attempt: Attempt): [string, string][] {
  const { input } = attempt;
  if (input.op === 'dump') return attempt.output as [string, string][];
  if (input.op === 'list') return (attempt.output as string[]).toSorted().map((value) => [value, 'there']);
  if (input.op !== 'read') return [];
  const partition = input.partition === undefined ? '' : `${input.partition}/`;
  return itemsOf<LogEntry>(attempt).map(({ offset, value }) => [`${partition}${offset}`, value]);
}

function* dump(): Steps<Attempt[]> {
  return [yield { op: 'dump' }];
}

/** Leaves out the nodes that do not answer. Nodes that are not equal are read again after they have caught up. */
export function probe(run: ClusterRun, { members, clients, states }: Probed): NodeCopy[] {
  const { engine } = run;
  const { world, nemesis } = engine;
  if (clients === undefined || states === undefined) return [];
  const nodes = members.asked.filter((node) => states.current.has(node.name) && !members.isPassive(node));
  const lives = new Map(nodes.map((node) => [node, node.incarnation]));
  const reader = new Reader(run, clients, () => {});
  const servers = members.quorumGroup.map(({ id }) => id);
  let areApart = true;
  let asked: Machine | undefined;
  // No node learns anything more, and no other node can answer for the one that is asked.
  world.network.rules.unshift((from, to) => {
    const isBetweenNodes = from !== to && servers.includes(from) && servers.includes(to);
    const isDetour =
      asked !== undefined && from === clients.first.machine.id && servers.includes(to) && to !== asked.id;
    return (areApart && isBetweenNodes) || isDetour ? 'drop' : 'pass';
  });
  const readAll = (): Steps<readonly Attempt[]> =>
    clients.script.readAll?.(false) ?? broken('a probe cannot read the data');
  const copyOf = (node: Machine): NodeCopy[] => {
    const position = states.current.get(node.name)?.commit_number;
    if (position === undefined || node.incarnation !== lives.get(node)) return [];
    const from = clients.history.length;
    asked = node;
    const answers = reader.perform(reader.on(node, clients.workload.dump ? dump() : readAll()));
    asked = undefined;
    if (!answers?.every(isOk)) return [];
    const own = clients.history.slice(from).filter((each) => isOk(each) && each.client === clients.first.machine.id);
    return [{ host: node.id, position, items: own.flatMap(itemsIn) }];
  };

  nemesis.stopAll();
  clients.isWorking = false;
  clients.pace.calm();
  const areIdle = (): boolean => clients.active.every(({ isIdle, tasks }) => isIdle && tasks.length === 0);
  engine.advance(world.nowUs + SETTLE_US);
  run.waitFor(areIdle, world.nowUs + 2 * clients.workload.timeoutMs * MS);
  const held = areIdle() ? nodes.flatMap(copyOf) : [];
  if (held.every((copy) => isSame(copy, firstItem(held)))) return held;
  areApart = false;
  engine.advance(world.nowUs + CATCH_UP_US);
  return withoutLag(held, nodes.flatMap(copyOf), clients.history);
}
