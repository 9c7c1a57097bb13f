/**
 * A round in which only some threads of a node are away. They are `thread.sleep` faults of the plan that wait for the round
 * to take effect, so that shrinking can drop each of them.
 */
import { awaitedLabel } from '../../faults/triggers.ts';
import type { SleptEvent } from '../../plan/rounds.ts';
import { NAP_US, THREAD_SLEEP } from '../../plan/sleeps.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { hasData } from '../clients/wire.ts';
import { act, beginAction, canAct, targetOf, tidyingActions } from './actions.ts';
import { keepAway } from './leaving.ts';
import { RESET } from './levels.ts';
import { changeWithQuorum } from './missing.ts';
import { prove } from './proofs.ts';
import { readKeys, write } from './requests.ts';
import { catchUpTest } from './returning.ts';
import type { Round, Waiting } from './round.ts';

/** The event begins after a fixed time, whoever sleeps by then. So dropping one sleeper does not move it for the others. */
const WRITES = 4;
const WRITE_EVERY_US: Us = 200 * MS;
/** Most systems send a heartbeat within this time. */
const NEWS_US: Us = 500 * MS;

const EVENTS: Readonly<Record<SleptEvent, (round: Round, node: Machine) => Waiting>> = {
  election: changeLeader,
  snapshot: takeSnapshot,
  'catch-up': fallBehind,
  members: changeMembers,
  'next-term': beginNextTerm,
};

export function* sleepThrough(round: Round, node: Machine, event: SleptEvent): Waiting {
  const { engine, clients, params } = round;
  const { faults } = engine.plan;
  const sleepers = faults.filter(({ kind, trigger }) => kind === THREAD_SLEEP && awaitedLabel(trigger) === round.label);
  round.beginStep('sleeping');
  engine.nemesis.noteFired(faults.find(({ label }) => label === round.label)!, [node.id]);
  clients.isWorking = params.traffic === 'usual';
  yield* round.sleep(MS);
  if (params.actionName !== '') yield* beginAction(round, params.actionName, targetOf(round, params.actionName, node));
  for (let count = 0; count < WRITES; count++) {
    const nextUs = round.nowUs + WRITE_EVERY_US;
    if (!clients.isWorking) yield* write(round, 1, undefined, WRITE_EVERY_US);
    yield* round.sleep(nextUs - round.nowUs);
  }
  clients.isWorking = false;

  yield* EVENTS[event](round, node);

  round.end(...sleepers.map(({ label }) => label));
  yield* round.sleep(2 * NAP_US + round.timings.writesUs(1));
  yield* params.restart === 'yes' ? prove(round, node) : readKeys(round, node);
}

/** Without their leader, the others may need the vote of a sleeping follower. So the leader hands over if it can. */
function* changeLeader(round: Round, node: Machine): Waiting {
  const successor = round.leader === node ? undefined : round.pick(round.followers.filter((each) => each !== node));
  if (!(yield* act(round, round.params.transfer, successor))) return yield* replaceLeader(round, node);
  yield* round.sleep(NEWS_US);
  yield* write(round, round.draw.int(0, 3), undefined, round.timings.writesUs(3));
}

/** The leader is away until the others have gone on, and then hears from them. Without known roles, the node is. */
function* replaceLeader(round: Round, node: Machine): Waiting {
  const { timings, draw } = round;
  const old = round.leader ?? node;
  const hasRoles = round.cluster.states?.hasElected === true;
  const away = keepAway(round, old);
  const leftUs = round.nowUs;
  // The election may need the sleeping node, and the sleep must outlast the rest of this step.
  const patienceUs = Math.min(timings.electionUs, Math.ceil(timings.faultUs / 2));
  round.absent.add(old);
  if (!hasRoles) yield* write(round, 1, undefined, patienceUs);
  else if (yield* round.until(() => round.leader !== undefined, patienceUs))
    yield* write(round, draw.int(0, 3), undefined, timings.writesUs(3));
  round.end(away);
  const awayUs = round.nowUs - leftUs;
  const successor = round.leader;
  round.absent.clear();
  let hasHeard = false;
  round.onPacket = (event, from, to, message) => {
    const isFromPeer = successor === undefined ? from !== to && round.isNode(from) : from === successor.id;
    hasHeard ||= event === 'delivered' && to === old.id && isFromPeer && hasData(message);
  };
  yield* round.until(() => hasHeard, patienceUs);
  round.onPacket = undefined;
  // Its other connections may have backed off for about as long as it was away.
  yield* round.sleep(Math.max(NEWS_US, Math.min(awayUs, Math.ceil(patienceUs / 2))));
}

/** Returns whether writes succeed. A leader that cannot write without its sleeping thread is replaced first. */
function* getWriter(round: Round, node: Machine): Waiting<boolean> {
  const patienceUs = round.timings.writesUs(1) + NEWS_US;
  if (yield* write(round, 1, undefined, patienceUs)) return true;
  if (round.leader === node) yield* replaceLeader(round, node);
  return yield* write(round, 1, undefined, patienceUs);
}

function* takeSnapshot(round: Round, node: Machine): Waiting {
  if (!(yield* getWriter(round, node))) return;
  yield* write(round, round.definition.workload!.burstMax);
  for (const name of round.draw.shuffle(tidyingActions(round)).slice(0, 3))
    for (const each of new Set([round.leader, node])) yield* beginAction(round, name, each);
  // The action may wait for the sleeper.
  yield* round.sleep(NEWS_US);
}

/** The node gets a snapshot from a peer, which outdates what its thread was about to do. */
function* fallBehind(round: Round, node: Machine): Waiting {
  const { timings } = round;
  // Only many writes get a thread to the places of the node's own snapshots.
  if (round.draw.chance(1, 2)) yield* takeSnapshot(round, node);
  const away = keepAway(round, node);
  round.absent.add(node);
  yield* round.awaitLeader();
  yield* takeSnapshot(round, round.leader ?? round.pick(round.present) ?? node);
  const isThere = catchUpTest(round, node, round.cluster.states?.committed ?? -1);
  round.end(away);
  round.absent.clear();
  // An open connection would deliver the missed writes one by one.
  round.end(round.inject(RESET, [node], { connections: 'all' }, 0));
  // The catch-up may need the sleeping thread.
  yield* round.until(isThere, Math.min(timings.recoveryUs, Math.ceil(timings.faultUs / 4)));
}

function* changeMembers(round: Round, node: Machine): Waiting {
  const change = (yield* getWriter(round, node)) ? changeWithQuorum(round) : undefined;
  if (change !== undefined && (yield* act(round, ...change))) yield* round.sleep(round.timings.writesUs(1));
}

/** Without an action for it, the node only gets the chance to win an election. */
function* beginNextTerm(round: Round, node: Machine): Waiting {
  const { transfer } = round.params;
  if (round.leader === node) yield* replaceLeader(round, node);
  if (!canAct(round, transfer)) return yield* replaceLeader(round, node);
  yield* beginAction(round, transfer, node);
  yield* round.sleep(NEWS_US);
  yield* write(round, 1, node, round.timings.writesUs(1));
}
