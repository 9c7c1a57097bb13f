/** Scripts in which the members really change, while faults, writes and the other actions meet the change. */
import { delayed, endOf, following, inLine, next, REACHER } from '../../../faults/script.ts';
import type { Target, Trigger } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { ACTION, ADD, PROMOTE, REMOVE } from '../../../system/definition/hosts.ts';
import { actionMarks, MOMENTS } from '../../../system/definition/roles.ts';
import { onHost, type Script } from '../../../system/planner/moves.ts';
import type { Repertoire } from '../repertoire.ts';
import { type Check, type CheckedScript, LEADER, PAUSE_US_MAX, within } from './checked-script.ts';

const STEP_US: Us = 1_500 * MS;
/** The trouble begins so long before the change, because clients notice a burst only when their pause ends. */
const LEAD_US: Us = 300 * MS;
export const HALF: Target = { kind: 'role', role: 'half', index: 1 };

/** Adds what meets a change. `action` is its label, and `start` comes `LEAD_US` before it. */
type Trouble = (script: Script, repertoire: Repertoire, start: Trigger, action: string, name: string) => void;

/** A node restarts or is away while the change is under way or just after it. */
const anyFault: Trouble = (script, repertoire, _start, action, name) => {
  const { draw } = script;
  const kinds = [...repertoire.restarts, ...repertoire.absences];
  const during = next(draw.pick(Object.values(actionMarks(name))), action, script.soon() >> 3);
  const target = draw.pick([REACHER, inLine(0), inLine(1)]);
  repertoire.hit(
    script,
    kinds.length > 0 ? kinds : repertoire.moves.kinds,
    during,
    target,
    draw.int(200 * MS, STEP_US),
  );
};

/** The leader takes the change and further writes, and is cut off before or just as it hears that they are committed. */
const strandedLeader: Trouble = (script, repertoire, start, action, name) => {
  const { draw } = script;
  if (!repertoire.absences.includes('net.partition')) return anyFault(script, repertoire, start, action, name);
  const lags = repertoire.moves.allowed('net.degrade').length > 0 && draw.chance(2, 3);
  // Late answers keep the change uncommitted for long enough that writes arrive behind it.
  const delay = { links: 'peers', direction: 'in', latencyUsMin: LEAD_US, latencyUsMean: LEAD_US };
  if (lags) script.add('net.degrade', start, LEADER, delay, within(repertoire, SECOND));
  if (repertoire.burstMax > 0) repertoire.burst(script, start, Math.min(repertoire.burstMax, 20));
  const begins = next(actionMarks(name).begins, action, lags ? draw.int(LEAD_US >> 1, LEAD_US) : 0);
  script.cut(begins, LEADER, within(repertoire, PAUSE_US_MAX), lags ? 'out' : 'both');
};

/** Each node ends somewhere between the files that record the change. */
const crashPoints: Trouble = (script, repertoire, start, action, name) => {
  if (repertoire.crashPoint.length === 0) return anyFault(script, repertoire, start, action, name);
  repertoire.idle(script, start, SECOND);
  for (let place = 0; place < repertoire.voterCount; place++)
    repertoire.crashSoon(script, next(actionMarks(name).begins, action), inLine(place), 32);
};

const TROUBLES: readonly Trouble[] = [anyFault, strandedLeader, strandedLeader, crashPoints];

function change(script: Script, repertoire: Repertoire, name: string, start: Trigger, node: Target): string {
  const action = repertoire.act(script, name, delayed(start, LEAD_US), node);
  script.draw.pick(TROUBLES)(script, repertoire, start, action, name);
  return action;
}

/** A snapshot must carry the members, and a newcomer may need one. */
function tidy(script: Script, repertoire: Repertoire, start: Trigger): void {
  const { draw } = script;
  const others = repertoire.actions.filter((name) => name !== ADD && name !== PROMOTE);
  if (repertoire.burstMax > 0 && draw.chance(1, 2)) repertoire.burst(script, start, Math.min(repertoire.burstMax, 60));
  for (const name of draw.shuffle(others).slice(0, draw.int(0, 2)))
    repertoire.act(script, name, delayed(start, 500 * MS), draw.pick([inLine(0), inLine(1)]));
}

/**
 * What a node has wrong about the members may show only when it leads, or when the voters are split into equal halves.
 * Returns the moment at which this is over.
 */
function strainMembers(
  script: Script,
  repertoire: Repertoire,
  changed: Trigger,
  check: Check,
  leaders: number,
): Trigger {
  if (!repertoire.absences.includes('net.partition')) return changed;
  let over: Trigger = endOf(script.add('net.partition', check(changed), HALF, {}, within(repertoire, STEP_US)));
  for (let turn = 0; turn < leaders; turn++) {
    const away = script.cut(check(over), LEADER, repertoire.moves.longestUs);
    script.end([away], next(MOMENTS.acknowledgement, away, 0, 2));
    over = endOf(away);
  }
  return over;
}

/** A voter leaves and joins again. It is added twice, because a fault may defeat the first attempt. */
const rejoining = (leaders: number): CheckedScript => ({
  needs: [ACTION + REMOVE, ACTION + ADD],
  votersMin: 3,
  write(script, repertoire, start, check) {
    const { draw } = script;
    const removal = change(script, repertoire, REMOVE, start, inLine(draw.int(0, repertoire.voterCount - 1)));
    const outsideUs = draw.pick([0, STEP_US, PAUSE_US_MAX]);
    tidy(script, repertoire, following(removal, 300 * MS));
    change(script, repertoire, ADD, following(removal, outsideUs), REACHER);
    repertoire.act(script, ADD, following(removal, outsideUs + LEAD_US + STEP_US), REACHER);
    if (repertoire.admissions.includes(PROMOTE))
      repertoire.act(script, PROMOTE, following(removal, outsideUs + LEAD_US + STEP_US + 500 * MS), REACHER);
    return strainMembers(
      script,
      repertoire,
      delayed(start, outsideUs + 2 * LEAD_US + STEP_US + SECOND),
      check,
      leaders,
    );
  },
});

/** A voter leaves for good. */
const LEAVING: CheckedScript = {
  needs: [ACTION + REMOVE],
  votersMin: 3,
  write(script, repertoire, start, check) {
    const { draw } = script;
    const removal = change(script, repertoire, REMOVE, start, inLine(draw.int(0, repertoire.voterCount - 1)));
    tidy(script, repertoire, following(removal, 300 * MS));
    return strainMembers(script, repertoire, delayed(start, LEAD_US + PAUSE_US_MAX), check, 1);
  },
};

/** A spare is added, a learner is promoted, or one node gets both. */
const joining = (host: number, names: readonly string[]): CheckedScript => ({
  needs: [],
  votersMin: 1,
  write(script, repertoire, start, check) {
    tidy(script, repertoire, start);
    for (const [at, name] of names.entries())
      change(script, repertoire, name, delayed(start, (at + 1) * STEP_US), onHost(host));
    const over = delayed(start, (names.length + 2) * STEP_US);
    return strainMembers(script, repertoire, over, check, repertoire.voterCount);
  },
});

export function memberScripts({ newcomers, canAdd, voterCount }: Repertoire): CheckedScript[] {
  const ofNewcomers = newcomers.map(({ host, names }) => joining(host, names));
  if (canAdd) return [...ofNewcomers, ...[voterCount, 1, 1].map(rejoining)];
  // A majority of the voters must stay.
  return [...ofNewcomers, ...Array.from({ length: (voterCount - 1) >> 1 }, () => LEAVING)];
}
