/** Scripts of an operator who waits neither for the last action nor for the end of a partition. */
import { delayed, EVERYBODY, endOf, following, inLine, next } from '../../../faults/script.ts';
import type { FaultPlan, Target, Trigger } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { ACTION, ADD, PROMOTE, REMOVE } from '../../../system/definition/hosts.ts';
import { actionMarks } from '../../../system/definition/roles.ts';
import type { Script } from '../../../system/planner/moves.ts';
import { CUT_OFF, IF_FUTILE, VIA } from '../../faults/actions.ts';
import { IF_BUSY } from '../../faults/further-lanes.ts';
import type { Repertoire } from '../repertoire.ts';
import { type CheckedScript, LEADER, PAUSE_US_MAX, sustain, within } from './checked-script.ts';
import { HALF } from './members.ts';

/** The messages of the leader are so late that a change is not over when the next begins. */
const LATENCY_US: Us = 100 * MS;
const ADDITION_US: Us = 2 * SECOND;

/** As many removals as a majority can spare, and one of the other actions. */
function namesOf({ draw }: Script, { canRemove, voterCount, actions, admissions }: Repertoire): string[] {
  const others = [...actions, ...admissions];
  const removals = Array<string>(canRemove ? (voterCount - 1) >> 1 : 0).fill(REMOVE);
  if (others.length === 0) return removals;
  return draw.shuffle([...(canRemove ? removals : [draw.pick(others)]), draw.pick(others)]);
}

/** Each action begins just after the one before it. Returns the names. */
function haste(script: Script, repertoire: Repertoire, start: Trigger, more: FaultPlan['params'] = {}): string[] {
  const { draw } = script;
  const names = namesOf(script, repertoire);
  let trigger = start;
  for (const name of names) {
    // The first in line behind the leader are on the other side of a split into halves.
    const voter: Target = inLine(draw.chance(3, 4) ? 1 : draw.int(0, repertoire.voterCount - 1));
    const node = repertoire.nodeFor(script, name, voter);
    const label = script.setting(ACTION + name, trigger, node, { [IF_BUSY]: 'overlap', ...more });
    trigger = next(actionMarks(name).begins, label, script.soon() >> 3);
  }
  return names;
}

/** The removed nodes come back one at a time. Returns the moment at which that is over. */
function readmit(script: Script, repertoire: Repertoire, start: Trigger, names: readonly string[]): Trigger {
  const removals = repertoire.canAdd ? names.filter((name) => name === REMOVE).length : 0;
  if (removals === 0) return start;
  // A further attempt makes up for one that fails.
  for (let at = 0; at <= removals; at++)
    script.setting(ACTION + ADD, delayed(start, at * ADDITION_US), inLine(1), { [IF_FUTILE]: 'move' });
  if (repertoire.admissions.includes(PROMOTE))
    repertoire.act(
      script,
      PROMOTE,
      delayed(start, removals * ADDITION_US),
      repertoire.nodeFor(script, PROMOTE, LEADER),
    );
  return delayed(start, (removals + 1) * ADDITION_US);
}

const BACK_TO_BACK: CheckedScript = {
  needs: ['net.degrade'],
  votersMin: 3,
  write(script, repertoire, start, check) {
    const delay = { links: 'peers', direction: 'in', latencyUsMin: LATENCY_US, latencyUsMean: LATENCY_US };
    const slow = script.add('net.degrade', start, LEADER, delay, within(repertoire, SECOND));
    const names = haste(script, repertoire, following(slow));
    return readmit(script, repertoire, check(endOf(slow, SECOND)), names);
  },
};

/** A leader gets the actions when it has just lost its quorum, and clients write to both sides. */
const BEHIND_PARTITION: CheckedScript = {
  needs: ['net.partition'],
  votersMin: 3,
  write(script, repertoire, start, check) {
    const lastsUs = within(repertoire, 2 * PAUSE_US_MAX);
    // The leader keeps the largest minority, or nobody.
    const side = script.draw.chance(3, 4) ? HALF : LEADER;
    const split = script.add('net.partition', start, side, {}, lastsUs);
    sustain(script, repertoire, following(split), EVERYBODY, lastsUs);
    const names = haste(script, repertoire, following(split, script.soon() >> 1), { [VIA]: CUT_OFF });
    return readmit(script, repertoire, check(endOf(split)), names);
  },
};

export function overlappingActions({ actions, admissions, canRemove }: Repertoire): CheckedScript[] {
  return canRemove || actions.length + admissions.length > 0 ? [BACK_TO_BACK, BEHIND_PARTITION] : [];
}
