/**
 * The troubles in which a node starts again and first hears from a candidate that it must refuse. At its start it knows no
 * leader, so only what it has stored protects it then. The candidate is paused until that moment, and its timer is overdue.
 */
import type { Machine } from '../../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { MOMENTS } from '../../../system/definition/roles.ts';
import { CRASH } from '../../../system/faults/call-kinds.ts';
import { DEPOSALS } from '../../checks/restarted-followers.ts';
import { hasData } from '../../clients/wire.ts';
import { act, outsiders } from '../actions.ts';
import { KILL, PAUSE } from '../levels.ts';
import { allFollow } from '../proofs.ts';
import { readKeys, write } from '../requests.ts';
import type { Round, Waiting } from '../round.ts';
import { type Change, takeSteps } from './steps.ts';

/** The states are read so many times as often, because a node that has started often says nothing until it is asked. */
const HASTE = 8;
/** The next reading of each state is still due at the usual time, so the haste must begin so much earlier. */
const READING_US: Us = 500 * MS;
/** After so long, the usual back-off of a leader exceeds an election timeout. */
const [DOWN_US_MIN, DOWN_US_MAX] = [5 * SECOND, 8 * SECOND];

function stop(round: Round, node: Machine): string {
  round.absent.add(node);
  return round.inject(KILL, [node], { cause: 'oom-kill', restart: 'at-end' });
}

function bringBack(round: Round, node: Machine, ...labels: readonly string[]): void {
  round.end(...labels);
  round.absent.delete(node);
}

function hasten({ cluster: { states } }: Round, haste: number): void {
  if (states !== undefined) states.haste = haste;
}

/** Returns when a process that starts after now has sent something. */
function* awaitStart(round: Round, node: Machine, sinceUs: Us = round.nowUs): Waiting {
  let hasSpoken = false;
  round.onPacket = (event, from, to, message) => {
    if (event !== 'sent' || from !== node.id || to === from || !hasData(message) || node.startedUs < sinceUs) return;
    hasSpoken = true;
    round.wake();
  };
  yield* round.until(() => hasSpoken, round.timings.recoveryUs);
  round.onPacket = undefined;
}

/** A follower that is removed misses that. Restarts go on only for as long as each deposes the leader. */
export function* restartFollowers(round: Round, change: Change): Waiting<Machine> {
  const { draw, timings, params } = round;
  const missesStep = params.change === 'remove' && round.followers.includes(change.node);
  const stopped = missesStep ? [stop(round, change.node)] : [];
  yield* takeSteps(round, change);
  bringBack(round, change.node, ...stopped);
  round.clients.isWorking = false;
  const downUs = Math.min(Math.floor(0.9 * timings.faultUs), draw.int(DOWN_US_MIN, DOWN_US_MAX));
  for (let left = DEPOSALS; left > 0 && round.present.length >= 3; left--) {
    yield* round.awaitLeader();
    if (!(yield* allFollow(round))) break;
    if (!(yield* deposesLeader(round, draw.pick(round.followers), downUs))) break;
  }
  return change.node;
}

function* deposesLeader(round: Round, node: Machine, downUs: Us): Waiting<boolean> {
  const { cluster, timings } = round;
  const elections = (): number | undefined => round.engine.world.marks.get(MOMENTS.election);
  const [before, upUs] = [elections(), round.nowUs + downUs];
  const stopped = stop(round, node);
  yield* write(round, 1);
  const committed = cluster.states?.committed ?? 0;
  // The removed nodes first notice that their connections to it are gone.
  yield* round.sleep(downUs >> 1);
  const pauses = outsiders(round).map((each) => round.injectStrong(PAUSE, each));
  yield* round.sleep(Math.max(0, upUs - READING_US - round.nowUs));
  hasten(round, HASTE);
  yield* round.sleep(Math.max(0, upUs - round.nowUs));
  bringBack(round, node, stopped);
  yield* awaitStart(round, node);
  round.end(...pauses);
  hasten(round, 1);
  const hasElected = (): boolean => elections() !== before;
  yield* round.until(
    () => hasElected() || !cluster.states?.disagreement(cluster.members.voters, committed + 1),
    timings.faultUs,
  );
  return hasElected();
}

/**
 * After the steps, a voter is down during a transfer, so its last vote stays the one for the former leader. That leader then
 * misses some writes. The voter is killed before its `nth` sync in the next election, and the former leader asks it first.
 */
export function* interruptVote(round: Round, change: Change): Waiting<Machine> {
  const { draw, params, timings, clients } = round;
  hasten(round, HASTE);
  yield* takeSteps(round, change);
  const former = (yield* allFollow(round)) ? round.leader : undefined;
  const [voter, successor] = draw.shuffle(round.followers);
  if (former === undefined || voter === undefined || successor === undefined) {
    hasten(round, 1);
    return change.node;
  }
  const stopped = stop(round, voter);
  yield* act(round, params.transfer, successor);
  yield* round.until(() => (round.leader ?? former) !== former, timings.electionUs);
  bringBack(round, voter, stopped);
  yield* awaitStart(round, voter);
  const leader = (yield* allFollow(round)) ? round.leader : undefined;
  if (leader !== undefined && leader !== former && leader !== voter) {
    const held = yield* holdBack(round, former);
    clients.script.chooseKeys?.('fresh');
    yield* write(round, 2);
    round.cut(leader);
    round.absent.add(leader);
    const crash = round.inject(CRASH, [voter], { call: 'fsync', nth: params.nth }, 0);
    if (yield* round.until(() => round.hasHit(crash), timings.electionUs))
      yield* awaitStart(round, voter, voter.isUp ? voter.startedUs : round.nowUs);
    round.end(crash);
    bringBack(round, former, ...held);
    yield* round.awaitLeader();
    yield* readKeys(round, round.leader);
  }
  hasten(round, 1);
  return voter;
}

/** The node restarts, so that it has no broken connections, and sleeps before it can raise its term. Returns the faults that keep it so. */
function* holdBack(round: Round, node: Machine): Waiting<string[]> {
  const cut = round.cut(node);
  round.absent.add(node);
  round.kill(node);
  yield* awaitStart(round, node);
  return [cut, round.injectStrong(PAUSE, node)];
}
