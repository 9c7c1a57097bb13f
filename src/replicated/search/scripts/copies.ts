/** Scripts in which each copy counts. A minority is away, one of the other nodes has trouble, and then the power fails. */
import { delayed, EVERYBODY, endOf, following, inLine, next } from '../../../faults/script.ts';
import type { Target, Trigger } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { MOMENTS } from '../../../system/definition/roles.ts';
import { CRASH } from '../../../system/faults/call-kinds.ts';
import type { Script } from '../../../system/planner/moves.ts';
import { POWER_CUT } from '../../copies/risks.ts';
import type { Repertoire } from '../repertoire.ts';
import { type CheckedScript, PAUSE_US_MAX } from './checked-script.ts';

/** Adds the trouble of a node, and returns from when and for how long the power loss waits for a value to be at risk. */
type Trouble = (script: Script, repertoire: Repertoire, start: Trigger, node: Target) => [Trigger, Us];

function scriptWith(needs: readonly string[], trouble: Trouble): CheckedScript {
  return {
    needs: ['host.power-loss', ...needs],
    votersMin: 1,
    write(script, repertoire, start) {
      const { moves, voterCount, absences } = repertoire;
      const minority = absences.length > 0 ? (voterCount - 1) >> 1 : 0;
      // A node that is only cut off still answers, so that clients soon leave it.
      const kinds = absences.slice(0, 1);
      for (let nth = 1; nth <= minority; nth++)
        repertoire.hit(script, kinds, start, inLine(voterCount - nth), moves.longestUs);
      const node = inLine(script.draw.chance(1, 8) ? 0 : voterCount - minority - 1);
      const [from, withinUs] = trouble(script, repertoire, delayed(start, MS), node);
      return endOf(script.add(POWER_CUT, from, EVERYBODY, { withinUs }, moves.longestUs));
    },
  };
}

/** A snapshot would soon cover what the error has done to the log, so the power fails after a few writes. */
const withError = (kind: string): CheckedScript =>
  scriptWith([kind], (script, { moves }, trigger, target) => {
    const error = script.add(kind, trigger, target, {}, Math.min(PAUSE_US_MAX, moves.longestUs));
    script.end([error], following(error));
    // This also comes if the error has found nothing to hit.
    const { after: _hasHit, ...ended } = endOf(error);
    return [ended, script.draw.pick([0, 0, 20 * MS])];
  });

/** The node comes back with a write that is only in its page cache, and no further write makes it sync. */
const KILLED_BEFORE_SYNC = scriptWith(['process.crash'], (script, repertoire, start, node) => {
  const idle = repertoire.idle(script, start, 2 * SECOND);
  script.add(CRASH, following(idle, 300 * MS), node, { call: 'fsync' });
  repertoire.burst(script, following(idle, 301 * MS), 1);
  return [start, SECOND];
});

/** Snapshots and compactions give up copies. */
const TIDYING = scriptWith([], (script, repertoire, start, node) => {
  const { burstMax, actions } = repertoire;
  const burst = repertoire.burst(script, start, Math.max(1, Math.min(burstMax, 100)));
  for (const name of script.draw.shuffle(actions).slice(0, 2))
    repertoire.act(script, name, next(MOMENTS.acknowledgement, burst, 0, 3), node);
  return [start, 1_500 * MS];
});

const SLOW_DISK = scriptWith(['disk.slow'], (script, repertoire, start, node) => {
  repertoire.hit(script, ['disk.slow'], start, node, SECOND);
  return [start, 500 * MS];
});

export const COPY_SCRIPTS: readonly CheckedScript[] = [
  KILLED_BEFORE_SYNC,
  KILLED_BEFORE_SYNC,
  TIDYING,
  SLOW_DISK,
  // A failed sync has often written its pages all the same.
  ...['disk.fsync-error', 'disk.fsync-error', 'disk.short-write', 'disk.write-error'].map(withError),
];
