/**
 * A round with far more of one thing than the others have. Leaks, back-offs and limits of size do no harm in a few seconds,
 * with a few faults and a few kilobytes. Such a round costs as much as a whole run, so the search makes few.
 */
import type { Excess } from '../../plan/rounds.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { MARK } from '../incidents/terms.ts';
import { keepAway } from './leaving.ts';
import { backlogWrites, KILL, RESET } from './levels.ts';
import { write } from './requests.ts';
import { catchUpTest } from './returning.ts';
import type { Round, Waiting } from './round.ts';

/** Pools and tables mostly have room for at most 128. A system that reconnects slowly gets fewer resets. */
const RESETS = 130;
const RESETS_US_MAX: Us = 60 * SECOND;
/** The length varies, because the next attempt of a back-off may happen to come just after any fixed one. */
const ABSENCE_SECONDS = { least: 120, most: 180 };
/** The node gets this time on top of `timeoutMs`, so that a back-off with the common cap of 30 seconds passes. */
const GRACE_US: Us = 15 * SECOND;
const WRITE_EVERY_US: Us = 5 * SECOND;
/** Nothing changes during the absence, and the questions for the states would be most of its cost. */
const SLOW_STATES = 1 / 10;

/** Each returns whether it has taken effect. */
const COURSES: Readonly<Record<Excess, (round: Round, node: Machine) => Waiting<boolean>>> = {
  resets: resetOften,
  minutes: stayAway,
  megabytes: missBacklog,
};

export function* exceed(round: Round, node: Machine, excess: Excess): Waiting {
  round.beginStep('excess');
  if (yield* COURSES[excess](round, node)) round.engine.world.mark(MARK.wholeRound, -1);
}

function caughtUp(round: Round, node: Machine): () => boolean {
  return catchUpTest(round, node, round.cluster.states?.committed ?? -1);
}

/** Many systems reconnect only when they have something to send, so a write follows each reset. */
function* resetOften(round: Round, node: Machine): Waiting<boolean> {
  const { timings } = round;
  const untilUs = round.nowUs + RESETS_US_MAX;
  let hits = 0;
  while (hits < RESETS && round.nowUs < untilUs) {
    const label = round.inject(RESET, [node], { connections: 'all' }, 0);
    round.end(label);
    if (round.hasHit(label)) hits++;
    // A further reset might cure a stall.
    if (!(yield* write(round, 1))) break;
    yield* round.sleep(timings.writesUs(1));
  }
  return hits > 1;
}

/** The node is stopped and not cut off, so it holds no request, and no connection of its own backs off in the kernel. */
function* stayAway(round: Round, node: Machine): Waiting<boolean> {
  const { states } = round.cluster;
  const forUs = round.draw.int(ABSENCE_SECONDS.least, ABSENCE_SECONDS.most) * SECOND;
  const label = round.injectBeyondLimit(KILL, [node], { cause: 'exit' }, forUs);
  if (!round.hasHit(label)) return false;
  round.absent.add(node);
  yield* round.awaitLeader();
  if (states !== undefined) states.haste = SLOW_STATES;
  const canWrite = yield* writeUntil(round, () => !round.isInForce(label), forUs);
  if (states !== undefined) states.haste = 1;
  if (!canWrite) return false;
  round.absent.clear();
  yield* writeUntil(round, caughtUp(round, node), GRACE_US);
  return true;
}

/** Returns false as soon as a write fails. */
function* writeUntil(round: Round, isOver: () => boolean, forUs: Us): Waiting<boolean> {
  const untilUs = round.nowUs + forUs;
  while (!isOver() && round.nowUs < untilUs) {
    if (!(yield* write(round, 1))) return false;
    yield* round.until(isOver, WRITE_EVERY_US);
  }
  return true;
}

function* missBacklog(round: Round, node: Machine): Waiting<boolean> {
  const { values, workload } = round.clients;
  const count = backlogWrites(workload);
  if (count === 0 || !values.hasLarge) return false;
  const label = keepAway(round, node);
  round.absent.add(node);
  yield* round.awaitLeader();
  const stop = values.enlargeNew(workload.valueBytesMax);
  round.closers.push(stop);
  const hasMissed = (yield* write(round, count)) && round.isInForce(label);
  stop();
  round.end(label);
  round.absent.clear();
  // An open connection would deliver the backlog in the small messages in which it was sent.
  round.end(round.inject(RESET, [node], { connections: 'all' }, 0));
  yield* writeUntil(round, caughtUp(round, node), GRACE_US);
  return hasMissed;
}
