/** Scripts with faults inside an election. */
import { delayed, endOf, following, inLine, type Moment, next, REACHER } from '../../../faults/script.ts';
import type { Trigger } from '../../../plan/plan.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { MOMENTS } from '../../../system/definition/roles.ts';
import type { Script } from '../../../system/planner/moves.ts';
import { ELECTION_STEPS } from '../../faults/election-steps.ts';
import { FIREWALL } from '../../faults/firewall.ts';
import { READER } from '../../faults/further-lanes.ts';
import type { Repertoire } from '../repertoire.ts';
import {
  type CheckedScript,
  KILL,
  LEADER,
  PAUSE,
  PAUSE_US_MAX,
  POWER_LOSS,
  restart,
  scriptWith,
  within,
} from './checked-script.ts';

const { getsAnswer, stands, votes, getsVote } = ELECTION_STEPS;

/** The steps of an election show only while the clients are idle. Returns when their last writes are over. */
function silence(script: Script, repertoire: Repertoire, start: Trigger): Moment {
  return following(repertoire.idle(script, start, repertoire.moves.longestUs + PAUSE_US_MAX), 300 * MS);
}

/** Each voter restarts as it answers, and nobody hears from the winner. Returns the moment of the deciding vote. */
function hideWinner(script: Script, repertoire: Repertoire, after: string, kind: string): Moment {
  const won = next(getsVote, after, 0, repertoire.voterCount >> 1);
  script.cut(won, REACHER, within(repertoire, PAUSE_US_MAX), 'out');
  for (let nth = 1; nth <= repertoire.voterCount - 2; nth++)
    restart(script, repertoire, kind, next(votes, after, kind === KILL ? 5 * MS : 0, nth), REACHER);
  return won;
}

/** The old leader misses an election, and then holds it again with voters that have lost power. */
const REPEATED_ELECTION = scriptWith([POWER_LOSS], (script, repertoire, start) => {
  const old = script.cut(silence(script, repertoire, start), LEADER, repertoire.moves.longestUs);
  script.end([old], hideWinner(script, repertoire, old, POWER_LOSS));
  restart(script, repertoire, POWER_LOSS, endOf(old), REACHER);
  return endOf(old, PAUSE_US_MAX);
});

/** The first candidate sleeps while a second one wins. It goes on when the voters have restarted. */
const TWO_CANDIDATES = scriptWith([KILL, PAUSE], (script, repertoire, start) => {
  const { longestUs } = repertoire.moves;
  const old = restart(script, repertoire, KILL, silence(script, repertoire, start), LEADER);
  const asleep = script.add(PAUSE, next(getsAnswer, old), REACHER, { jump: 1 }, longestUs);
  const apart = script.cut(following(asleep, 20 * MS), REACHER, longestUs);
  const won = hideWinner(script, repertoire, asleep, KILL);
  script.end([apart], won);
  script.end([asleep], delayed(won, 300 * MS));
  return following(old, 2 * PAUSE_US_MAX);
});

/** A candidate is cut off as it raises its term, and the old leader goes on. */
const LOST_CANDIDATE = scriptWith([PAUSE], (script, repertoire, start) => {
  const old = script.add(PAUSE, silence(script, repertoire, start), LEADER, { jump: 0 }, repertoire.moves.longestUs);
  script.cut(next(stands, old), REACHER, within(repertoire, SECOND));
  script.end([old], next(stands, old));
  return endOf(old, SECOND);
});

/** The answers to a candidate come when it may have stood again, or when another has. */
const LATE_ANSWERS = scriptWith(['net.degrade'], (script, repertoire, start) => {
  const old = script.cut(silence(script, repertoire, start), LEADER, repertoire.moves.longestUs);
  const latencyUsMin = within(repertoire, script.draw.int(300, 1_500) * MS);
  const delay = { links: 'peers', direction: 'in', latencyUsMin, latencyUsMean: latencyUsMin };
  script.add('net.degrade', next(stands, old), REACHER, delay, within(repertoire, 100 * MS));
  script.end([old], next(stands, old, 100 * MS));
  return endOf(old, 2 * SECOND);
});

const BEHIND_FIREWALL = scriptWith([], (script, { moves }, start) => {
  const isLeader = script.draw.chance(2, 3);
  const wall = script.add(FIREWALL.kind, start, inLine(isLeader ? 0 : 1), {}, moves.longestUs);
  script.end([wall], next(MOMENTS.acknowledgement, wall, isLeader ? 0 : 2 * SECOND, 8));
  return endOf(wall);
});

/** Writes that were under way may still be acknowledged when the leader is gone, so only a later one is its successor's. */
const SUCCESSOR_WRITE = 4;

/**
 * A client keeps reading from a leader that is replaced during a pause. The leader wakes before it can hear of that, with
 * timers that have stood still. The client stays while it steps down.
 */
const WAKING_LEADER = scriptWith([PAUSE], (script, repertoire, start) => {
  const { longestUs } = repertoire.moves;
  const asleep = script.add(PAUSE, start, LEADER, { jump: 0 }, longestUs);
  const apart = script.cut(following(asleep, 0), REACHER, longestUs);
  const reader = script.setting(READER, following(asleep, 0), REACHER, {}, longestUs);
  script.end([asleep], next(MOMENTS.acknowledgement, asleep, 0, SUCCESSOR_WRITE));
  script.end([apart, reader], endOf(asleep, SECOND));
  return endOf(asleep, SECOND);
});

export const TAKEOVER_SCRIPTS: readonly CheckedScript[] = [
  // It shows something only if the old leader is the first to stand again, so a plan has it twice.
  REPEATED_ELECTION,
  REPEATED_ELECTION,
  TWO_CANDIDATES,
  LOST_CANDIDATE,
  LATE_ANSWERS,
  BEHIND_FIREWALL,
  WAKING_LEADER,
];
