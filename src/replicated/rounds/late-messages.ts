/**
 * The dimension `messages`. A late message does harm if its receiver takes it for a new one. So these levels hold all messages
 * of a moment, let the cluster go through an event that outdates them, and deliver them when the like is expected again.
 * All but `after-return` are over before the round's node goes away, so they can meet any other levels.
 */
import { BROKEN_CONNECTION, FORGOTTEN_CONNECTIONS, LATE_MESSAGES } from '../../plan/message-points.ts';
import type { Levels } from '../../plan/rounds.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { ELECTION_STEPS } from '../faults/election-steps.ts';
import { allFollow, makeLeader, takeAway } from './proofs.ts';
import { write } from './requests.ts';
import type { Round, Waiting } from './round.ts';

/** So many writes are shared among all clients. */
const LOAD_WRITES = 16;
const FEW_WRITES = 4;
/** The voters answer within this time. */
const BALLOT_US: Us = 200 * MS;
/** Most systems send a heartbeat within this time. */
const IDLE_US: Us = 500 * MS;
/** Until a leader is seen, each write of a follower could be taken for a candidacy. */
const HASTE = 4;

/** Each returns whether it has taken effect. */
const BEFORE_LEAVING: Partial<Record<Levels['messages'], (round: Round) => Waiting<boolean>>> = {
  'next-term': holdUntilNextTerm,
  'late-votes': holdVotes,
  broken: breakConnections,
  forgotten: forgetConnections,
};

/** Returns whether the cluster is healthy again. If not, the check must see that before a further fault cures it. */
export function* disturbMessages(round: Round): Waiting<boolean> {
  const step = BEFORE_LEAVING[round.params.messages];
  if (step === undefined) return true;
  yield* round.awaitLeader();
  round.reach('messages', yield* step(round));
  round.end(...round.labels);
  round.absent.clear();
  yield* round.awaitLeader();
  return yield* allFollow(round);
}

/** Returns the label of the fault. */
function* holdUnderLoad(round: Round, node: Machine, direction: 'in' | 'out'): Waiting<string> {
  const withinUs = round.timings.writesUs(1);
  const untilUs = round.nowUs + withinUs;
  const label = round.inject(LATE_MESSAGES, [node], { direction, withinUs });
  yield* write(round, FEW_WRITES, undefined, withinUs);
  yield* round.sleep(Math.max(0, untilUs - round.nowUs) + MS);
  return label;
}

/**
 * The level `after-return`. The node first misses some messages, so that its held answers include rejections. Returns whether the
 * cluster is healthy again.
 */
export function* holdUntilReturn(round: Round, node: Machine): Waiting<boolean> {
  const { messages } = round.params;
  round.reach('messages', messages === 'on-time');
  if (messages !== 'after-return') return true;
  const led = round.leader === node;
  for (const direction of ['in', 'out'] as const) round.outlasting.add(yield* holdUnderLoad(round, node, direction));
  yield* round.awaitLeader();
  const isHealthy = yield* allFollow(round);
  if (led !== (round.leader === node)) Reflect.deleteProperty(round.reached, 'who');
  return isHealthy;
}

/** To be called when the node has caught up. Returns whether the cluster is still healthy. */
export function* deliverHeld(round: Round): Waiting<boolean> {
  const held = [...round.outlasting].filter((label) => round.isInForce(label));
  round.outlasting.clear();
  if (held.length === 0) return true;
  round.reach('messages');
  round.end(...held);
  yield* round.sleep(round.timings.writesUs(1));
  // A write would keep a node from restarting with nothing but its snapshot.
  return round.params.traffic === 'idle' || (yield* allFollow(round));
}

/** Cuts a node off until the others have gone on without it. */
function* replace(round: Round, node: Machine): Waiting {
  const bringBack = takeAway(round, [node]);
  yield* round.awaitLeader();
  yield* write(round, 1);
  bringBack();
}

function* holdUntilNextTerm(round: Round): Waiting<boolean> {
  const { leader } = round;
  if (leader === undefined) return false;
  const held = yield* holdUnderLoad(round, leader, 'in');
  if (!round.hasHit(held)) return false;
  yield* replace(round, leader);
  if (round.leader === leader || !(yield* allFollow(round))) return false;
  yield* makeLeader(round, leader);
  return round.leader === leader && round.isInForce(held);
}

/** Undefined if a node is seen to lead first. */
function* nextCandidate(round: Round): Waiting<Machine | undefined> {
  const { world, nemesis } = round.engine;
  let candidate: Machine | undefined;
  nemesis.triggers.await({ kind: 'on', mark: ELECTION_STEPS.stands, nth: 1, host: -1, delayUs: 0 }, (host) => {
    candidate = world.machines[host];
    round.wake();
  });
  yield* round.until(() => candidate !== undefined || round.leader !== undefined, round.timings.electionUs);
  return round.leader === undefined ? candidate : undefined;
}

/** No candidate gets its votes, so one of them soon stands for the second time. */
function* holdVotes(round: Round): Waiting<boolean> {
  const { leader: old, cluster } = round;
  if (old === undefined) return false;
  const cut = round.cut(old);
  const votes = new Map<Machine, string>();
  let candidate: Machine | undefined;
  round.absent.add(old);
  cluster.states!.haste = HASTE;
  for (let tries = cluster.members.voters.length + 1; tries > 0; tries--) {
    candidate = yield* nextCandidate(round);
    round.end(cut);
    if (candidate === undefined || round.isInForce(votes.get(candidate) ?? '')) break;
    votes.set(candidate, round.inject(LATE_MESSAGES, [candidate], { direction: 'in', withinUs: BALLOT_US }));
  }
  cluster.states!.haste = 1;
  if (candidate === undefined || !round.isInForce(votes.get(candidate)!)) return false;
  // Nobody hears its new request, so the others may choose another leader for the same term.
  round.cut(candidate, 'out');
  round.end(...votes.values());
  round.absent.clear();
  round.absent.add(candidate);
  yield* round.awaitLeader();
  return true;
}

/** Where each node sends on a connection of its own, the peer goes on sending, and does not notice that its answers are lost. */
function* breakConnections(round: Round): Waiting<boolean> {
  const { draw, timings } = round;
  const node = round.pick(round.followers);
  if (node === undefined) return false;
  const writes = Math.max(FEW_WRITES, Math.min(LOAD_WRITES, round.definition.workload!.burstMax));
  let hasHit = false;
  for (const direction of draw.shuffle(['in', 'out'])) {
    const forUs = draw.int(timings.writeUs, timings.writesUs(1));
    const label = round.inject(BROKEN_CONNECTION, [node], { direction }, forUs);
    yield* write(round, writes);
    round.end(label);
    hasHit ||= round.hasHit(label);
    if (!(yield* allFollow(round))) break;
  }
  return hasHit;
}

/** Followers have nothing to say to each other until they lose their leader. */
function* forgetConnections(round: Round): Waiting<boolean> {
  const node = round.leader ?? round.pick(round.present);
  if (node === undefined) return false;
  const label = round.inject(FORGOTTEN_CONNECTIONS, round.present, { idleUs: IDLE_US });
  yield* round.sleep(IDLE_US);
  yield* replace(round, node);
  return round.hasHit(label);
}
