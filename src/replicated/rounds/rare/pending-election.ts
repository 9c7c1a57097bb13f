/** The election during which a node's file call stays pending, and the moment at which that call ends. */
import { kindOf } from '../../../engine/histories/workloads/kind-table.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { ADD, REMOVE } from '../../../system/definition/hosts.ts';
import { beginAction, canAct } from '../actions.ts';
import { changeWithQuorum } from '../missing.ts';
import { flood, write } from '../requests.ts';
import type { Round, Waiting } from '../round.ts';

/** Most systems send a heartbeat within this time. */
export const NEWS_US: Us = 500 * MS;
/**
 * The call ends at this change of the node's role or term, or with 0 after the whole election. A node may be a candidate, or
 * a follower without a leader, for only a millisecond, which no fixed time would hit.
 */
const LAST_CHANGES = [1, 1, 2, 0, 0];

/** Such an entry changes more than the log, often only when it is stored. Returns whether the change has begun. */
export function* changeMembers(round: Round, kept: Machine): Waiting<boolean> {
  const change = changeWithQuorum(round, kept);
  // Later rounds need their voters.
  if (change === undefined || (change[0] === REMOVE && !canAct(round, ADD))) return false;
  if (!(yield* beginAction(round, ...change))) return false;
  yield* round.until(() => !round.clients.isActing, round.timings.writesUs(1));
  return true;
}

/** The node loses its leader or its leadership, stands for election, or gets a new term. Returns when the call is to end. */
export function* electWhilePending(round: Round, node: Machine): Waiting {
  const { timings, draw, params } = round;
  const [old, before, lastChange] = [round.leader, standingOf(round, node), draw.pick(LAST_CHANGES)];
  if (old !== undefined && canAct(round, params.transfer) && draw.chance(1, 5)) {
    const successor = old !== node && draw.chance(1, 2) ? node : round.pick(round.followers);
    if (yield* beginAction(round, params.transfer, successor)) return void (yield* changeFrom(round, node, before));
  }
  const away = draw.chance(1, 2) ? node : (old ?? node);
  const fromUs = round.nowUs;
  const cut = round.cut(away);
  if (away === old) yield* leaveTail(round, old);
  round.absent.add(away);
  const heal = (): void => {
    round.end(cut);
    round.absent.clear();
  };
  if (lastChange > 0 || away !== old) yield* changeFrom(round, node, before);
  else if (yield* round.until(() => round.leader !== undefined, patienceUs(round)))
    timings.noteElection(round.nowUs - fromUs);
  if (lastChange === 1) return;
  if (lastChange === 2) {
    if (away === node) heal();
    return yield* changeFrom(round, node, standingOf(round, node), patienceUs(round) / 2);
  }
  yield* write(round, draw.int(0, 2), undefined, timings.writesUs(2));
  // The node hears from its peers again while the call is still pending.
  heal();
  yield* round.sleep(Math.min(Math.ceil(timings.faultUs / 4), draw.pick([NEWS_US, NEWS_US + round.nowUs - fromUs])));
}

/** This leaves a part of `faultMsMax` for what follows. */
const patienceUs = ({ timings }: Round): Us => Math.min(timings.electionUs, Math.ceil(timings.faultUs / 2));

function standingOf({ cluster }: Round, { name }: Machine): string {
  const state = cluster.states?.current.get(name);
  return `${state?.role} ${state?.term}`;
}

/** A node reports a change before it sends a message that shows it, so the round looks again at each packet. */
function* changeFrom(round: Round, node: Machine, standing: string, forUs = patienceUs(round)): Waiting {
  round.onPacket = round.wake;
  yield* round.until(() => standingOf(round, node) !== standing, forUs);
  round.onPacket = undefined;
}

/** The successor of a leader that is cut off must take these entries back. */
function* leaveTail(round: Round, old: Machine): Waiting {
  const tail = round.draw.pick(['none', 'writes', 'writes', 'members']);
  if (tail === 'none' || (tail === 'members' && (yield* changeMembers(round, old)))) return;
  if (kindOf(round.clients.workload).hasData) yield* flood(round, old, round.draw.pick([1, 3]));
}
