/** What a step of the walk meets. The round ends the faults afterwards. */
import { kindOf } from '../../../engine/histories/workloads/kind-table.ts';
import type { Trouble } from '../../../plan/member-walk.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { CRASH } from '../../../system/faults/call-kinds.ts';
import { endsNode, keepsAway, withTrait } from '../../../system/faults/traits.ts';
import { AFTERMATH_US } from '../../findings/circumstances.ts';
import { beginAction, endOfAction } from '../actions.ts';
import { CUT, DELAY, KILL, POWER_LOSS } from '../levels.ts';
import { allFollow } from '../proofs.ts';
import { flood, write } from '../requests.ts';
import type { Round, Waiting } from '../round.ts';
import { interruptVote, restartFollowers } from './returns.ts';
import { type Change, takeSteps } from './steps.ts';

/** Answers that are so late keep a change uncommitted while writes and further steps arrive behind it. */
const LATE_US: Us = 300 * MS;
/** While a change is under way, it is not known whether the others can elect a leader. Most need no longer for that. */
const ELECTION_US: Us = 3 * SECOND;
const AWAY_US_MAX: Us = 1_500 * MS;
/** With so many further writes, the leader that is cut off has the longest log. */
const TAIL = 16;

/** Returns the node that is the most likely to have got something wrong. */
type Course = (round: Round, change: Change) => Waiting<Machine>;

export const COURSES: Readonly<Record<Trouble, Course>> = {
  nothing: takeSteps,
  fault: failAnyNode,
  'crash-points': failAtFileCalls,
  'late-return': returnToElection,
  'power-loss': losePower,
  'absent-node': (round, change) => whileAway(round, change, change.node),
  'early-transfer': transferOnReturn,
  'absent-peer': (round, change) =>
    whileAway(round, change, round.pick(round.followers.filter((each) => each !== change.node)) ?? change.node),
  election: loseLeader,
  'slow-leader'(round, change) {
    delayAnswers(round, change.leader, round.draw.pick([LATE_US / 3, LATE_US]));
    return takeSteps(round, change);
  },
  'stranded-leader': strandLeader,
  minority: askMinority,
  restarts: restartFollowers,
  'interrupted-vote': interruptVote,
};

/** Returns within the first round trips of the step, or just after its answer. */
function* beginAndWait(round: Round, change: Change): Waiting {
  const { draw, timings } = round;
  yield* change.begin();
  if (draw.chance(1, 3)) yield* endOfAction(round);
  yield* round.sleep(draw.int(0, draw.pick([1, 4, 16]) * timings.writeUs));
}

function delayAnswers(round: Round, node: Machine, latencyUsMin: Us): string {
  return round.inject(DELAY, [node], { links: 'peers', direction: 'in', latencyUsMin, latencyUsMean: latencyUsMin });
}

function takeAway(round: Round, node: Machine): void {
  const kind = round.pick(withTrait(round.kinds, keepsAway));
  if (kind !== undefined && round.hasHit(round.injectStrong(kind, node))) round.absent.add(node);
}

function restartOrTakeAway(round: Round, node: Machine): void {
  const restarts = withTrait(round.kinds, (traits) => endsNode(traits) || traits.restarts);
  const kind = round.draw.chance(3, 5) ? round.pick(restarts) : undefined;
  if (kind === undefined) takeAway(round, node);
  else if (kind === KILL) round.kill(node);
  else if (kind === POWER_LOSS) round.losePower([node]);
  else round.injectStrong(kind, node);
}

function* awaitSuccessor(round: Round, old: Machine, forUs: Us = ELECTION_US): Waiting<Machine | undefined> {
  const successor = (): Machine | undefined => (round.leader === old ? undefined : round.leader);
  yield* round.until(() => successor() !== undefined, Math.min(forUs, round.timings.electionUs));
  return successor();
}

function* failAnyNode(round: Round, change: Change): Waiting<Machine> {
  const victim = round.draw.pick([change.node, ...round.present]);
  yield* beginAndWait(round, change);
  restartOrTakeAway(round, victim);
  yield* round.sleep(round.draw.int(200 * MS, AWAY_US_MAX));
  yield* change.goOn();
  return victim;
}

/** Each node ends somewhere between the files that record the change. */
function* failAtFileCalls(round: Round, change: Change): Waiting<Machine> {
  const within = round.draw.pick([8, 32]);
  for (const node of new Set([change.node, ...round.present])) round.armCrashPoint(node, within);
  yield* takeSteps(round, change);
  yield* round.sleep(AFTERMATH_US);
  return round.draw.pick([change.node, ...round.present]);
}

/**
 * A member is killed before its `nth` sync of the change. Peers would soon repair what that leaves, so it stays away until they
 * need it for an election. Another election comes first, because the term in its files should not be the one that it began with.
 */
function* returnToElection(round: Round, change: Change): Waiting<Machine> {
  const deposal = round.cut(change.leader);
  yield* awaitSuccessor(round, change.leader);
  round.end(deposal);
  yield* allFollow(round);
  const victim = round.pick(round.followers.filter((each) => each !== change.node)) ?? change.node;
  const point = round.inject(CRASH, [victim], { call: 'fsync', nth: round.params.nth }, 0);
  yield* change.begin();
  yield* round.until(() => round.hasHit(point) || !round.clients.isActing, ELECTION_US);
  yield* round.until(() => round.hasHit(point), AFTERMATH_US);
  if (!round.hasHit(point)) round.kill(victim);
  round.end(point);
  const away = round.cut(victim);
  round.absent.add(victim);
  yield* change.goOn();
  yield* endOfAction(round);
  const old = (yield* write(round, 2)) ? round.leader : undefined;
  if (old === undefined) return victim;
  round.cut(old);
  round.end(away);
  round.absent.delete(victim);
  round.absent.add(old);
  yield* awaitSuccessor(round, old);
  return victim;
}

function* losePower(round: Round, change: Change): Waiting<Machine> {
  yield* beginAndWait(round, change);
  round.losePower(round.cluster.nodes);
  yield* round.sleep(round.timings.writesUs(1));
  yield* change.goOn();
  return change.node;
}

/** The clients work as usual until they are served again, because a promised outage is measured only then. */
function* whileAway(round: Round, change: Change, node: Machine): Waiting<Machine> {
  const { clients, timings } = round;
  takeAway(round, node);
  clients.isWorking = true;
  yield* round.sleep(round.draw.pick([0, round.draw.int(0, AWAY_US_MAX)]));
  yield* takeSteps(round, change);
  const fromUs = round.nowUs;
  yield* round.until(() => !round.hasQuorum || (clients.writes.at(-1)?.callUs ?? 0) > fromUs, timings.faultUs);
  return node;
}

/** The leader's old connections to the node are still backing off, so the request to lead may overtake the change. */
function* transferOnReturn(round: Round, change: Change): Waiting<Machine> {
  const { draw, params, timings, clients } = round;
  const { node, leader } = change;
  const away = round.cut(node);
  round.absent.add(node);
  yield* change.begin();
  yield* round.sleep(draw.int(timings.writesUs(1), timings.writesUs(1) + 2 * AWAY_US_MAX));
  round.end(away);
  round.absent.delete(node);
  yield* beginAction(round, params.transfer, node, clients.isActing ? { ifBusy: 'overlap' } : {});
  yield* awaitSuccessor(round, leader);
  yield* change.goOn();
  return node;
}

/** The successor gets the further steps as soon as it leads, when it may not have committed anything yet. */
function* loseLeader(round: Round, change: Change): Waiting<Machine> {
  yield* beginAndWait(round, change);
  restartOrTakeAway(round, change.leader);
  yield* awaitSuccessor(round, change.leader);
  yield* change.goOn();
  return change.leader;
}

/** The leader takes the change and further writes, and is cut off before it can tell the others that they are committed. */
function* strandLeader(round: Round, change: Change): Waiting<Machine> {
  const { draw, timings } = round;
  const { leader } = change;
  const lags = round.hasHit(delayAnswers(round, leader, LATE_US));
  yield* change.begin();
  const untilUs = round.nowUs + (lags ? draw.int(LATE_US / 2, LATE_US) : 0);
  // A lock without a lease may stay taken for good after a request that was given up.
  const { hasData } = kindOf(round.clients.workload);
  while (hasData && round.nowUs + LATE_US / 4 < untilUs) yield* flood(round, leader, 1);
  yield* round.sleep(Math.max(0, untilUs - round.nowUs));
  round.cut(leader, draw.pick(['out', 'out', 'both']));
  round.absent.add(leader);
  // Clients still reach it, also when the late answers have arrived.
  yield* round.sleep(LATE_US);
  if (hasData) yield* flood(round, leader, TAIL);
  // It may be back before it has stepped down.
  const successor = yield* awaitSuccessor(round, leader, draw.pick([draw.int(0, SECOND), ELECTION_US]));
  if (successor !== undefined) yield* write(round, draw.int(0, 2), successor, timings.writesUs(2));
  yield* change.goOn();
  return leader;
}

/** The leader keeps the largest minority or nobody, and both sides get a write. The steps must not give it a quorum of its own. */
function* askMinority(round: Round, change: Change): Waiting<Machine> {
  const { draw, timings } = round;
  const { leader, node } = change;
  const peers = draw.shuffle(round.present.filter((each) => each !== leader && each !== node));
  const company = draw.chance(3, 4) ? peers.slice(0, Math.max(0, (round.present.length >> 1) - 1)) : [];
  const newcomers = round.present.includes(node) ? [] : [node];
  const side = [leader, ...company, ...newcomers];
  round.inject(CUT, side, { shape: 'symmetric' });
  for (const each of side) round.absent.add(each);
  yield* change.begin(leader);
  yield* change.goOn();
  yield* write(round, 1, leader, timings.writesUs(1));
  const successor = yield* awaitSuccessor(round, leader);
  if (successor !== undefined) yield* write(round, 1, successor, timings.writesUs(1));
  yield* write(round, 1, leader, timings.writesUs(1));
  return leader;
}
