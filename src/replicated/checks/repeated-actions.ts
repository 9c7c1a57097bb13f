/** A leader that lets every further change time out still serves its clients, so no other check notices it. */
import { checksIn } from '../../plan/facts/check-log.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { ADD, actionFaultsOf, changesMembers, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';
import { hasExited } from '../members/membership.ts';
import type { Call } from '../run/operator.ts';
import { ActionTries, type Demand } from './action-tries.ts';
import type { Failure } from './check.ts';
import type { CheckedCluster, ClusterCheck } from './context.ts';

/** An action that has succeeded only once may be one that works only once. */
const SUCCESSES_MIN = 2;

const KEEPS_FAILING: Failure = {
  site: 'actions work again',
  words: 'the action {action} had worked before, but kept failing for {waitedUs} after all faults had ended: {last}',
  switch: 'properties',
  ignoresLag: true,
};

export const REPEATED_ACTIONS: ClusterCheck = {
  meaning: 'An action that has worked and then failed succeeds again when the faults have ended.',
  failures: [KEEPS_FAILING],
  monitor(run, cluster) {
    const tries = actionFaultsOf(run.definition).length > 0 ? ActionTries.of(run, cluster) : undefined;
    if (tries === undefined) return undefined;
    checksIn(run.engine.world).leftOut('recovery', KEEPS_FAILING.site, 'no action failed after it had worked');
    let judged = 0;
    return {
      onServing(isHit) {
        const { calls } = tries.operator;
        const latest = new Map(calls.slice(judged).flatMap((call) => (call.changesNothing ? [] : [[call.name, call]])));
        for (const call of latest.values()) {
          if (call.hasSucceeded !== false || isHit()) continue;
          const demand = changesMembers(call.name)
            ? ofChange(cluster, tries, call, run.definition.wipeBeforeAdd === true)
            : ofOther(cluster, tries, call);
          if (demand !== undefined) tries.demand({ ...demand, failure: KEEPS_FAILING, name: call.name }, isHit);
        }
        judged = calls.length;
      },
    };
  },
};

type Wanted = Pick<Demand, 'nodes' | 'isOver'>;

const successesOf = ({ operator }: ActionTries, name: string): Call[] =>
  operator.calls.filter((each) => each.name === name && each.hasSucceeded && !each.changesNothing);

/**
 * A system may have a least and a largest size, and may neither remove its leader nor take a former member back. So the
 * same change must have worked under like conditions. Only the leader's lists show that it is still to be made.
 */
function ofChange(
  { members }: CheckedCluster,
  tries: ActionTries,
  { name, node }: Call,
  wipes: boolean,
): Wanted | undefined {
  const isPending = (): boolean => {
    const listing = members.listingOf(node);
    if (name === REMOVE) return listing === 'voter';
    if (name === PROMOTE) return listing === 'learner';
    return listing === 'outside' || (listing === 'learner' && !members.mayJoinAsLearner(node));
  };
  const now = tries.operator.callNow(name, node);
  const isAlike = ({ voters, wasLeader, wasFormer }: Call): boolean => {
    if (name === REMOVE) return voters <= now.voters && (wasLeader || !now.wasLeader);
    return voters >= now.voters && (name !== ADD || wasFormer || !now.wasFormer);
  };
  const isLegal = name === REMOVE ? members.mayRemove(node) : wipes || !hasExited(node);
  if (!isLegal || !isPending() || !successesOf(tries, name).some(isAlike)) return undefined;
  return { nodes: [node], isOver: ({ hasSucceeded }) => hasSucceeded === true || !isPending() };
}

/** Some actions work only on some nodes. So any member will do, unless the action has worked on this one in its present role. */
function ofOther({ members, states }: CheckedCluster, tries: ActionTries, { name, node }: Call): Wanted | undefined {
  const successes = successesOf(tries, name);
  const isTransfer = tries.transfers.includes(name);
  if (!isTransfer && successes.length < SUCCESSES_MIN) return undefined;
  const leads = ({ id }: Machine): boolean => id === states?.leader;
  const mayLead = (each: Machine): boolean => members.voters.includes(each) && !members.isPassive(each) && !leads(each);
  const nodes = tries.membersFrom(node).filter((each) => !isTransfer || mayLead(each));
  const hasWorkedThere = successes.some((each) => each.node === node && each.wasLeader === leads(node));
  const leader = states?.leader;
  return {
    nodes: hasWorkedThere && nodes.includes(node) ? [node] : nodes,
    // A transfer may fail although it has taken effect, and the roles are then no longer those of the earlier successes.
    isOver: ({ hasSucceeded }) => hasSucceeded === true || states?.leader !== leader,
  };
}
