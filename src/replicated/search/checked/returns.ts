/** Rounds in which a leader or a client comes back with work that the others have overtaken meanwhile. */
import { delayed, endOf, following, inLine, next, REACHER } from '../../../faults/script.ts';
import type { Trigger } from '../../../plan/plan.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { MOMENTS } from '../../../system/definition/roles.ts';
import { CRASH } from '../../../system/faults/call-kinds.ts';
import type { Script } from '../../../system/planner/moves.ts';
import { READER } from '../../between/stale-reader.ts';
import { BURST_DONE } from '../../workloads/pace.ts';
import type { Repertoire } from '../repertoire.ts';
import { type CheckedRound, KILL, LEADER, PAUSE, restart, roundWith, within } from './round.ts';

/** All clients write before anybody has noticed the partition, so the leader gets entries that no other node has. */
function strandLeader(script: Script, repertoire: Repertoire, start: Trigger, writes: number): string {
  const old = script.cut(start, LEADER, repertoire.moves.longestUs);
  if (repertoire.burstMax > 0) repertoire.burst(script, following(old), Math.min(writes, repertoire.burstMax));
  // A node that restarts may also have forgotten which of its entries are committed.
  const kinds = repertoire.endings;
  if (kinds.length > 0 && script.draw.chance(1, 2))
    restart(script, repertoire, script.draw.pick(kinds), following(old, 300 * MS), REACHER);
  return old;
}

/** The old leader is killed when it has truncated a file. */
const TRUNCATION = roundWith([KILL], (script, repertoire, start) => {
  const old = strandLeader(script, repertoire, start, 1);
  script.end([old], repertoire.takeover(script, old));
  if (repertoire.hasFiles) script.add(CRASH, following(old), REACHER, { call: 'ftruncate', when: 'after' });
  return endOf(old, SECOND);
});

/** The others have compacted the entries that contradict those of the old leader. */
const BEHIND_COMPACTION = roundWith([], (script, repertoire, start) => {
  const old = strandLeader(script, repertoire, start, repertoire.burstMax);
  for (const name of script.draw.shuffle(repertoire.actions).slice(0, 2))
    repertoire.act(script, name, next(BURST_DONE, old), LEADER);
  script.end([old], next(BURST_DONE, old, 500 * MS));
  return endOf(old, SECOND);
});

/** The successor is lost when it has hardly written, so a long outdated log stands against a short new one. */
const SHORT_REIGN = roundWith([], (script, repertoire, start) => {
  const old = strandLeader(script, repertoire, start, 1);
  repertoire.idle(script, start, 2 * SECOND);
  const successor = script.cut(repertoire.takeover(script, old), REACHER, repertoire.moves.longestUs);
  script.end([old], following(successor));
  script.end([successor], next(MOMENTS.acknowledgement, successor, 0, 4));
  return endOf(old, 2 * SECOND);
});

/** A client goes on reading from a leader that is cut off. A lease must also end if its holder's clock is set back. */
const STALE_LEADER = roundWith([], (script, { moves }, start) => {
  const reader = script.setting(READER, start, LEADER, {});
  const old = script.cut(following(reader, 300 * MS), REACHER, moves.longestUs);
  script.end([old], next(MOMENTS.acknowledgement, old, 500 * MS, 4));
  for (const kind of moves.allowed('clock.step')) {
    const ms = Math.ceil(moves.longestUs / MS);
    script.add(kind, following(old, 5 * MS), REACHER, { ms: -ms });
    script.add(kind, endOf(old), REACHER, { ms });
  }
  return endOf(old, MS);
});

/** The leader sleeps through its replacement, and wakes up to the requests of a reader before it hears from a peer. */
const SLEEPING_LEADER = roundWith([PAUSE], (script, { moves }, start) => {
  const reader = script.setting(READER, start, LEADER, {});
  const old = script.cut(following(reader, 300 * MS), REACHER, moves.longestUs);
  const asleep = script.add(PAUSE, following(old), REACHER, { jump: 1 }, moves.longestUs);
  script.end([asleep], next(MOMENTS.acknowledgement, asleep, 0, 4));
  script.end([old], endOf(asleep, 500 * MS));
  return endOf(old);
});

/** A client misses an answer. Before it can repeat its write, the others write ahead and a follower restarts. */
const LATE_REPETITION = roundWith([KILL], (script, repertoire, start) => {
  const deafUs = within(repertoire, script.draw.int(800, 1_400) * MS);
  const burst = repertoire.burst(script, start, Math.max(1, Math.min(repertoire.burstMax, 100)));
  const params = { shape: 'clients', direction: 'out' };
  const deaf = script.add('net.partition', next(MOMENTS.acknowledgement, burst), repertoire.client, params, deafUs);
  restart(script, repertoire, KILL, following(deaf, deafUs >> 1), inLine(1));
  return delayed(start, deafUs + SECOND);
});

export const RETURN_ROUNDS: readonly CheckedRound[] = [
  TRUNCATION,
  TRUNCATION,
  BEHIND_COMPACTION,
  SHORT_REIGN,
  STALE_LEADER,
  SLEEPING_LEADER,
  LATE_REPETITION,
];
