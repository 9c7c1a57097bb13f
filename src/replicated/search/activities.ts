/** What a cluster does while a fault meets it. Each activity is written once, here. */
import { delayed, endOf, following, inLine, next, REACHER } from '../../faults/script.ts';
import { SWEEP } from '../../plan/crash-points.ts';
import type { Target, Trigger } from '../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { ACTION, ADD, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';
import { actionMarks } from '../../system/definition/roles.ts';
import { CRASH, UNFINISHED_SYNC } from '../../system/faults/call-kinds.ts';
import type { Script } from '../../system/planner/moves.ts';
import { AFTERMATH_US } from '../findings/circumstances.ts';
import { BURST_DONE } from '../workloads/pace.ts';
import { BURST, CATCH_UP, ELECTION } from './overlaps.ts';
import type { Course, Repertoire } from './repertoire.ts';

/** A spare gets so long to catch up before it is promoted. */
const JOIN_US: Us = 2 * SECOND;
const UNFINISHED_SYNCS = 10;

export interface Place {
  readonly start: Trigger;
  /** The node that gets the action, falls behind or restarts. */
  readonly node: Target;
  /** For how long and in which ways a node may be away. */
  readonly lastsUs: Us;
  readonly absences: readonly string[];
  /** How much the clients write meanwhile. A busy log hides what has happened to its end, and a heavy load cuts it. */
  readonly load: 'quiet' | 'usual' | 'heavy';
}

export interface Activity {
  readonly name: string;
  isPossible(repertoire: Repertoire): boolean;
  write(script: Script, repertoire: Repertoire, place: Place): Course;
}

export const action = (name: string): Activity => ({
  name: ACTION + name,
  isPossible: ({ moves, ground }) =>
    ground.definition.faults.includes(`${ACTION}${name}`) && (name !== REMOVE || moves.nodes.length > 2),
  write(script, repertoire, place) {
    const { draw } = script;
    const { admissions, actions, spares } = repertoire;
    const node = repertoire.nodeFor(script, name, place.node);
    let { start } = place;
    if (name === PROMOTE && admissions.includes(ADD) && node.kind === 'hosts' && spares.includes(node.hosts[0]!))
      start = following(repertoire.act(script, ADD, start, node), JOIN_US);
    // Only a node that is outside can be added.
    if (name === ADD && action(REMOVE).isPossible(repertoire)) {
      repertoire.act(script, REMOVE, start, node);
      start = delayed(start, AFTERMATH_US);
    }
    if (place.load === 'quiet') {
      repertoire.idle(script, start, 2 * AFTERMATH_US);
      // A log that ends with a removal must remember a position that none of its data has.
      if (draw.chance(3, 4)) repertoire.remove(script, delayed(start, 20 * MS));
      start = delayed(start, draw.int(30, 200) * MS);
    }
    const label = repertoire.act(script, name, start, node);
    // The other actions may bring a member back, also if the cluster has no leader at first.
    const returns = name === REMOVE ? [...admissions, ...actions] : [];
    for (const each of returns)
      for (const nth of each === ADD ? [1, 2, 3] : [1])
        repertoire.act(script, each, following(label, nth * place.lastsUs), REACHER);
    const { begins, succeeds } = actionMarks(name);
    if (draw.chance(1, 2)) {
      const points = { from: next(begins, label), within: repertoire.pointsOfAction(name) };
      return { node, during: next(begins, label, script.soon() >> 3), points };
    }
    // Few calls belong to the work that a node puts off, or that the others do after the answer, but much of the time does.
    const during = draw.pick([next(succeeds, label), next(begins, label, draw.int(0, AFTERMATH_US / 2))]);
    return { node, during, points: { from: during, within: 1 } };
  },
});

/** A node is away while the others write ahead and tidy up. If it was the leader, its log may also differ from theirs. */
export const CATCHING_UP: Activity = {
  name: CATCH_UP,
  isPossible: ({ absences }) => absences.length > 0,
  write(script, repertoire, { start, node, lastsUs, absences, load }) {
    const { draw } = script;
    const { moves, actions, burstMax } = repertoire;
    const isHeavy = load === 'heavy' && burstMax > 0;
    const away = repertoire.hit(script, absences, start, node, isHeavy ? moves.longestUs : lastsUs);
    if (load === 'quiet') repertoire.idle(script, following(away), lastsUs);
    // It is not known how many entries the system keeps for its followers.
    const [least, most] = isHeavy ? [Math.ceil(0.6 * burstMax), burstMax] : load === 'quiet' ? [2, 3] : [20, 100];
    const writes = Math.min(draw.int(least, most), burstMax);
    const burst = writes > 0 ? repertoire.burst(script, following(away), writes) : '';
    const tidying = isHeavy ? next(BURST_DONE, burst) : following(away, Math.floor(0.75 * lastsUs));
    // Actions cut the log. They also end the watches that lag, so a long burst often has none.
    for (const name of draw.shuffle(actions).slice(0, isHeavy ? draw.pick([0, 0, 1, 3]) : 3))
      repertoire.act(script, name, tidying, inLine(0));
    const over = isHeavy ? next(BURST_DONE, burst, draw.int(500, 1_500) * MS) : undefined;
    if (over !== undefined) script.end([away], over);
    // The steps of a recovery are counted from the start of a fault, so a moment's idleness marks the end of the absence.
    const course = draw.chance(1, 2)
      ? { during: endOf(away, script.soon()) }
      : repertoire.recovery(script, repertoire.idle(script, endOf(away), 1), node, endOf(away));
    if (!isHeavy && actions.length > 0 && draw.chance(1, 3))
      repertoire.act(script, draw.pick(actions), endOf(away, script.soon()), REACHER);
    return { ...course, ...(over && { over }) };
  },
};

/** The old leader is back when another has taken over, or somewhat later. */
export const ELECTING: Activity = {
  name: ELECTION,
  isPossible: ({ absences }) => absences.length > 0,
  write(script, repertoire, { start, lastsUs, absences }) {
    const { draw } = script;
    const away = repertoire.hit(script, absences, start, inLine(0), repertoire.moves.longestUs);
    const takeover = repertoire.takeover(script, away);
    script.end([away], delayed(takeover, draw.pick([0, draw.int(0, lastsUs >> 1)])));
    return { node: REACHER, during: draw.pick([takeover, takeover, following(away, draw.int(0, lastsUs))]) };
  },
};

export const RESTARTING: Activity = {
  name: 'restart',
  isPossible: ({ restarts }) => restarts.length > 0,
  write(script, repertoire, { start, node, load }) {
    if (load === 'quiet') repertoire.idle(script, start, 2 * SECOND);
    return repertoire.recovery(script, repertoire.hit(script, repertoire.restarts, start, node), node);
  },
};

export const BURSTING: Activity = {
  name: BURST,
  isPossible: () => true,
  write(script, repertoire, { start, node }) {
    if (repertoire.burstMax > 0)
      repertoire.burst(script, start, Math.min(repertoire.burstMax, script.draw.int(20, 100)));
    return { node, during: delayed(start, script.soon() >> 3) };
  },
};

/** Again and again a node is kept from finishing a sync, carries on with what its page cache has, and then loses power. */
export const SYNCING: Activity = {
  name: UNFINISHED_SYNC,
  isPossible: ({ crashPoint, endings }) => crashPoint.length > 0 && endings.length > 1,
  write(script, repertoire, { start, node }) {
    script.add(SWEEP, start, node, { hits: 2 * UNFINISHED_SYNCS, within: 2, only: UNFINISHED_SYNC });
    for (let nth = 1; nth <= UNFINISHED_SYNCS; nth++) {
      const killed = { kind: 'on', mark: `fault:${CRASH}`, nth, host: -1, delayUs: 0 } as const;
      if (script.draw.chance(3, 4)) repertoire.idle(script, killed, SECOND);
    }
    return { during: start };
  },
};
