/** The level `back: election`. The leader is lost just as the node comes back, so the next one needs that node's vote. */
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { PAUSE } from './levels.ts';
import { keepReading, type Reading, writeInFlight } from './requests.ts';
import type { Round, Waiting } from './round.ts';

/** A node that is held back runs for so long between its pauses, which is enough to answer a candidate. */
const RUN_US: Us = 80 * MS;
const PAUSE_US: Us = 400 * MS;

export interface LostLeader {
  readonly old: Machine;
  readonly cuts: readonly string[];
}

/** The leader acknowledges a last write, and no other node hears that it is committed. */
export function* loseLeader(round: Round): Waiting<LostLeader | undefined> {
  const old = round.leader;
  if (old === undefined) return undefined;
  if (round.hasQuorum) yield* writeInFlight(round, old);
  const label = round.cut(old, 'out');
  yield* round.sleep(20 * MS + round.timings.writeUs);
  const cuts = [label, round.cut(old, 'in')];
  return round.hasHit(label) ? { old, cuts } : undefined;
}

/** Returns whether a node has been elected without the old leader. */
export function* elect(round: Round, { old, cuts }: LostLeader, node: Machine, reading: Reading): Waiting<boolean> {
  round.absent.add(old);
  const others = round.present.filter((each) => each !== node);
  if (round.params.who === 'short-tail') yield* letStandFirst(round, others);
  // A new leader may not know at first what is committed. With other traffic, these reads end with the election.
  const brief = { reads: 0, isOver: false };
  keepReading(round, round.params.traffic === 'reads' ? reading : brief, () => round.leader ?? round.pick(others), 25);
  yield* round.awaitLeader();
  yield* round.sleep(round.timings.writesUs(1));
  brief.isOver = true;
  if (round.leader !== undefined) return true;
  round.end(...cuts);
  round.absent.clear();
  return false;
}

/**
 * The others must refuse a candidate with an outdated log, but they are asked only if it stands before they do. So their
 * timers are held back. They restart first, because a voter that remembers a leader may ignore every candidate.
 */
function* letStandFirst(round: Round, others: readonly Machine[]): Waiting {
  const { timings } = round;
  const untilUs = round.nowUs + Math.min(timings.electionUs, timings.faultUs / 2);
  const pauseUs = Math.min(PAUSE_US, timings.faultUs);
  for (const other of others) round.kill(other);
  yield* round.sleep(timings.writesUs(1));
  // An old leader may believe for a while that it still leads.
  const isOpen = (): boolean => round.nowUs < untilUs && !others.some((each) => each === round.leader);
  while (isOpen() && round.kinds.includes(PAUSE) && others.length > 0) {
    round.inject(PAUSE, others, { jump: 0 }, pauseUs);
    // Their wall clocks stay right, as after a suspend, because the config may tolerate no skew.
    for (const other of others) if (other.paused) other.clock.stepWall(pauseUs);
    yield* round.sleep(pauseUs + RUN_US);
  }
}
