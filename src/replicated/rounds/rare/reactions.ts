/** What a round does to a node that is inside a rare step. */
import { HELD_CALL, LATE_ERROR } from '../../../plan/crash-points.ts';
import { BROKEN_CONNECTION } from '../../../plan/message-points.ts';
import type { Reaction } from '../../../plan/rare-steps.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { hasData } from '../../clients/wire.ts';
import { PAUSE } from '../levels.ts';
import { write } from '../requests.ts';
import type { Round, Waiting } from '../round.ts';
import { changeMembers, electWhilePending, NEWS_US } from './pending-election.ts';
import { SHUTDOWN } from './places.ts';

/** The file calls of a step may lie behind those that were queued before it. */
const NTH_CALLS = [1, 1, 2, 3];

export interface Hit {
  readonly node: Machine;
  /** The label of the fault that holds the call, if the place is a site. */
  readonly held: string | undefined;
  /** The next other node that has passed the place. */
  rival: Machine | undefined;
}

/** `onMet` is called as soon as the fault of the reaction has taken effect. */
type Course = (round: Round, hit: Hit, onMet: () => void) => Waiting;

const COURSES: Readonly<Record<Reaction, Course>> = {
  'lose-messages': (round, { node }, onMet) => loseMessages(round, node, 'out', onMet),
  'lose-answers': loseAnswers,
  overtake,
  hold: holdAcrossElection,
  'hold-error': holdAcrossElection,
  shutdown: shutDown,
};

export const react = (round: Round, reaction: Reaction, hit: Hit, onMet: () => void): Waiting =>
  COURSES[reaction](round, hit, onMet);

/** Long enough for an exchange of messages, and too short for an election. */
const briefUs = ({ timings }: Round): Us => Math.max(20 * MS, 4 * timings.writeUs);

export const holdCall = (round: Round, node: Machine, fails: boolean, nth = 1): string =>
  round.inject(fails ? LATE_ERROR : HELD_CALL, [node], { nth });

function* loseMessages(round: Round, node: Machine, direction: string, onMet: () => void): Waiting {
  const connections = round.draw.pick(['one', 'all']);
  const label = round.inject(BROKEN_CONNECTION, [node], { direction, connections });
  if (!(yield* round.until(() => round.hasHit(label), round.timings.writesUs(1) + NEWS_US))) return;
  onMet();
  yield* round.sleep(briefUs(round));
}

function* loseAnswers(round: Round, { node }: Hit, onMet: () => void): Waiting {
  let hasSent = false;
  round.onPacket = (event, from, to, message) => {
    if (event !== 'sent' || from !== node.id || to === from || !round.isNode(to) || !hasData(message)) return;
    hasSent = true;
    round.wake();
  };
  yield* round.until(() => hasSent, round.timings.writesUs(1) + NEWS_US);
  round.onPacket = undefined;
  if (hasSent) yield* loseMessages(round, node, 'in', onMet);
}

/** The node waits until a rival has come as far, or the others have gone on. The rival then waits a moment, so that the outdated step comes first. */
function* overtake(round: Round, hit: Hit, onMet: () => void): Waiting {
  const { timings } = round;
  const { node } = hit;
  const isFollower = round.leader !== undefined && round.leader !== node;
  const pause = round.inject(PAUSE, [node], { jump: 1 });
  if (!round.hasHit(pause)) return;
  onMet();
  round.absent.add(node);
  const hasRival = yield* round.until(
    () => hit.rival !== undefined,
    isFollower ? timings.writesUs(1) : timings.electionUs,
  );
  if (!hasRival) return void (yield* write(round, 2, undefined, timings.writesUs(2)));
  round.end(pause);
  const second = round.inject(PAUSE, [hit.rival!], { jump: 1 }, 5 * briefUs(round));
  yield* round.until(() => !round.isInForce(second), timings.faultUs);
}

/** A step without file calls of its own meets those of the next entry. */
function* holdAcrossElection(round: Round, { node, held }: Hit, onMet: () => void): Waiting {
  const { timings, draw } = round;
  const label = held ?? holdCall(round, node, false, draw.pick(NTH_CALLS));
  let changesMembers = draw.chance(1, 2);
  for (let writes = 0; writes < NTH_CALLS.length; writes++) {
    if (yield* round.until(() => round.hasHit(label), briefUs(round))) break;
    if (!changesMembers || !(yield* changeMembers(round, node))) yield* write(round, 1, undefined, timings.writesUs(1));
    changesMembers = false;
  }
  if (!round.isInForce(label)) return;
  onMet();
  // Further entries queue up behind the call.
  if (changesMembers && draw.chance(1, 2)) yield* changeMembers(round, node);
  else yield* write(round, draw.pick([0, 0, 2]), undefined, briefUs(round));
  yield* electWhilePending(round, node);
  round.end(label);
  yield* round.sleep(timings.writesUs(1));
}

/** Work that is still pending as the program closes is the hard case, so a call is often held a little beyond the signal. */
function* shutDown(round: Round, { node, held }: Hit, onMet: () => void): Waiting {
  const { timings, draw } = round;
  const label = held ?? (draw.chance(1, 2) ? holdCall(round, node, false) : '');
  // Further requests queue up behind the call.
  if (held !== undefined && draw.chance(1, 2)) yield* write(round, draw.int(1, 2), undefined, briefUs(round));
  const { startedUs } = node;
  if (!round.hasHit(round.inject(SHUTDOWN, [node], {}))) return;
  onMet();
  yield* round.sleep(draw.pick([1, 5]) * briefUs(round));
  round.end(label);
  yield* round.until(() => !node.isUp || node.startedUs !== startedUs, timings.electionUs);
}
