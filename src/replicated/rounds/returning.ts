/** The third step of a round: the node comes back and catches up, which further faults disturb. */
import type { Machine } from '../../sim/host/machine.ts';
import { MS } from '../../sim/time.ts';
import { hasData } from '../clients/wire.ts';
import { admit, outsiders } from './actions.ts';
import { loseFirstLeader, loseSecondLeader } from './brief-leaders.ts';
import { elect, loseLeader } from './election.ts';
import { type Absence, isAway } from './leaving.ts';
import { DELAY, NO_NAMES, RESET } from './levels.ts';
import { aimAtCatchUp, hitCatchUp } from './messages.ts';
import { type Reading, shortTimeoutUs, write } from './requests.ts';
import type { Round, Waiting } from './round.ts';

const HITS_MAX = 6;
/** Each attempt to catch up gets about so many crash points further than the last. */
const STRIDES = [8, 16, 24];

/** Returns whether the node has caught up. */
export function* comeBack(round: Round, absence: Absence, reading: Reading): Waiting<boolean> {
  const { back, link, traffic } = round.params;
  const { node } = absence;
  const earlier = [...round.labels];
  round.clients.script.chooseKeys?.('fresh');
  // A node that has been stopped gets reads before it hears from a peer.
  if (traffic === 'reads' && absence.fault !== absence.keeper) round.end(absence.fault);
  // The read that meets the node's return must be newer than all that the node has missed.
  if (traffic === 'reads') yield* round.sleep(shortTimeoutUs(round));
  const isOutside = outsiders(round).includes(node);
  const lags = isAway(round, absence) || isOutside;
  const committed = round.cluster.states?.committed ?? -1;
  const slow = link === 'slow' ? slowLink(round, node) : undefined;
  const hitsBefore = aimAtCatchUp(round, node);
  if (isOutside) {
    round.end(...earlier);
    round.absent.clear();
    yield* round.until(() => node.isUp, round.timings.recoveryUs);
    yield* round.sleep(round.timings.writesUs(1));
    yield* admit(round, node);
  }
  const lost = back === 'election' ? yield* loseLeader(round) : undefined;
  const first = back === 'brief-leaders' ? yield* loseFirstLeader(round, isOutside ? [] : [absence.keeper]) : undefined;
  round.end(...earlier);
  round.absent.clear();
  round.clients.isWorking = traffic === 'usual';
  const hasLink = link === 'reset' ? resetConnections(round, node) : slow === undefined || round.hasHit(slow);
  const lookups = link === 'no-names' ? restartWithoutNames(round, node) : undefined;
  round.reach('link', lags && hasLink && lookups === undefined);
  round.reach('traffic', lags && (traffic !== 'reads' || reading.reads > 0));
  const isThere = catchUpTest(round, node, committed);
  const ofLeaders = lost ? elect(round, lost, node, reading) : first && loseSecondLeader(round, first);
  const isDisturbed = yield* ofLeaders ?? disturb(round, node, isThere, hitsBefore);
  round.reach('back', lags && (back === 'clean' || isDisturbed));
  const hasCaughtUp = yield* catchUp(round, isThere);
  if (lookups !== undefined) round.reach('link', lags && round.hasHit(lookups));
  reading.isOver = true;
  round.clients.isWorking = false;
  round.end(...round.labels);
  round.absent.clear();
  return hasCaughtUp;
}

/** Without commit numbers, a node counts as caught up when it has run for as long as the cluster took to start. */
export function catchUpTest(round: Round, node: Machine, committed: number): () => boolean {
  const { states, members } = round.cluster;
  const fromUs = round.nowUs;
  const hasNumbers = committed >= 0 && members.quorumGroup.includes(node);
  return () => {
    if (hasNumbers && members.absenceOf(node) === undefined)
      return (states!.current.get(node.name)?.commit_number ?? -1) >= committed;
    return node.isUp && round.nowUs >= Math.max(fromUs, node.startedUs) + round.timings.startUs;
  };
}

/** A tail is left out, because one more election would often drop it before it has done harm. */
export const endsWithNewLeader = ({ params }: Round): boolean =>
  params.leader === 'changed' && params.traffic === 'idle' && !params.who.endsWith('tail');

/** A lagging node gets no write to help it. The check after the round then says whether it needs one. */
export const withholdsWrites = (round: Round): boolean =>
  (round.params.proof === 'converge' && round.params.traffic === 'idle') || endsWithNewLeader(round);

function* catchUp(round: Round, isThere: () => boolean): Waiting<boolean> {
  const { timings } = round;
  yield* round.sleep(timings.writesUs(1));
  if ((yield* round.until(isThere, timings.recoveryUs / 2)) || withholdsWrites(round)) return isThere();
  // Some systems pass a commit on only with the next write.
  yield* write(round, 2);
  return yield* round.until(isThere, timings.recoveryUs);
}

function slowLink(round: Round, node: Machine): string {
  const latencyUsMin = round.draw.int(20, 100) * MS;
  const latency = { latencyUsMin, latencyUsMean: Math.ceil(1.1 * latencyUsMin) };
  return round.inject(DELAY, [node], { links: 'peers', direction: round.draw.pick(['in', 'both']), ...latency });
}

/**
 * An open connection delivers in the end all that a partition or a pause has held up, so the node would only be late.
 * Returns whether none of its old connections is left.
 */
function resetConnections(round: Round, node: Machine): boolean {
  const label = round.inject(RESET, [node], { connections: 'all' }, 0);
  round.end(label);
  return round.hasHit(label) || !node.isUp || node.startedUs === round.nowUs;
}

/** Many programs look the names of their peers up only as they start. Returns the label of the fault of the lookups. */
function restartWithoutNames(round: Round, node: Machine): string {
  const { timings, draw } = round;
  const label = round.inject(NO_NAMES, [node], { hangs: draw.int(0, 1) }, timings.startUs + timings.writesUs(1));
  if (node.isUp && node.startedUs < round.nowUs) round.kill(node);
  return label;
}

/** Returns whether a fault has hit the node before it was seen to have caught up. */
function* disturb(round: Round, node: Machine, isThere: () => boolean, hitsBefore: number): Waiting<boolean> {
  const { back } = round.params;
  if (back === 'messages' || back === 'late-message') return yield* hitCatchUp(round, isThere, hitsBefore);
  if (back === 'crash-points') return yield* hitCrashPoints(round, node, isThere);
  return (back === 'cut' || back === 'kill') && (yield* breakTransfers(round, node, isThere));
}

/** Waits until data passes between the node and a peer, so that the faults meet its catch-up and not its start. */
function* firstContact(round: Round, node: Machine, onContact?: () => void): Waiting<boolean> {
  // A single node has no catch-up, so the faults meet its recovery.
  if (round.cluster.nodes.length === 1) {
    onContact?.();
    return true;
  }
  let hasSpoken = false;
  round.onPacket = (event, from, to, message) => {
    const [own, peer] = event === 'sent' ? [from, to] : [to, from];
    if (own !== node.id || own === peer || !node.isUp || !round.isNode(peer) || !hasData(message)) return;
    if (!hasSpoken) onContact?.();
    hasSpoken = true;
    round.wake();
  };
  yield* round.until(() => hasSpoken, round.timings.recoveryUs);
  round.onPacket = undefined;
  return hasSpoken;
}

function* hitCrashPoints(round: Round, node: Machine, isThere: () => boolean): Waiting<boolean> {
  const { timings } = round;
  const stride = round.params.writes === 'many' ? round.draw.pick(STRIDES) : STRIDES[0]!;
  let hits = 0;
  let point = '';
  // A node may store what it gets in the very event in which that arrives.
  const arm = (): void => {
    point = round.armCrashPoint(node, stride, hits * stride);
  };
  while (hits < HITS_MAX && (yield* firstContact(round, node, arm))) {
    yield* round.until(() => round.hasHit(point) || isThere(), timings.electionUs);
    round.end(point);
    if (!round.hasHit(point)) break;
    hits++;
  }
  return hits > 0;
}

/** A transfer is guessed from the packets. It begins with a new connection, or with more data than a heartbeat has. */
function* breakTransfers(round: Round, node: Machine, isThere: () => boolean): Waiting<boolean> {
  const { draw, params, timings } = round;
  const open = new Set(['connection', 'data']);
  const leastBytes = params.writes === 'many' ? 2 * timings.heartbeatBytes : 0;
  let packets = draw.pick([1, 1, 2, 3]);
  let hasHit = false;
  while (open.size > 0 && (yield* firstContact(round, node))) {
    let isDue = false;
    round.onPacket = (event, from, to, message) => {
      if (isDue || event !== 'sent' || to !== node.id || from === to || !round.isNode(from)) return;
      if (message.kind === 'syn') isDue = open.delete('connection');
      else if (hasData(message) && message.sizeBytes > leastBytes && --packets <= 0) isDue = open.delete('data');
      if (isDue) round.wake();
    };
    yield* round.until(() => isDue || isThere(), timings.electionUs);
    round.onPacket = undefined;
    if (!isDue) break;
    // A short cut keeps the leader, and a long one outlasts the timeout of the transfer.
    const cutUs = Math.ceil(timings.faultUs / draw.pick(hasHit ? [24] : [24, 24, 24, 8, 8, 1.5]));
    const label = params.back === 'kill' ? round.kill(node) : round.cut(node, 'both', cutUs);
    hasHit ||= round.hasHit(label);
    yield* round.until(() => !round.isInForce(label), timings.faultUs);
  }
  return hasHit;
}
