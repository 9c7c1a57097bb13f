/** Rounds in which the members really change, while faults, writes and the other actions meet the change. */
import { delayed, following, inLine, next, REACHER } from '../../../faults/script.ts';
import type { Target, Trigger } from '../../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { ACTION, ADD, PROMOTE, REMOVE } from '../../../system/definition/hosts.ts';
import { actionMarks } from '../../../system/definition/roles.ts';
import { onHost, type Script } from '../../../system/planner/moves.ts';
import type { Repertoire } from '../repertoire.ts';
import type { CheckedRound } from './round.ts';

const STEP_US: Us = 1_500 * MS;
const REMOVALS = 4;

/** In two of three cases, a node restarts or is away while the change is under way or just after it. */
function change(script: Script, repertoire: Repertoire, name: string, trigger: Trigger, node: Target): string {
  const { draw } = script;
  const { restarts, absences, moves } = repertoire;
  const label = repertoire.act(script, name, trigger, node);
  if (draw.chance(1, 3)) return label;
  const kinds = [...restarts, ...absences];
  const during = next(draw.pick(Object.values(actionMarks(name))), label, script.soon() >> 3);
  const target = draw.pick([REACHER, inLine(0), inLine(1)]);
  repertoire.hit(script, kinds.length > 0 ? kinds : moves.kinds, during, target, draw.int(200 * MS, STEP_US));
  return label;
}

/** A snapshot must carry the members, and a newcomer may need one. */
function tidy(script: Script, repertoire: Repertoire, start: Trigger): void {
  const { draw } = script;
  const others = repertoire.actions.filter((name) => name !== ADD && name !== PROMOTE);
  if (repertoire.burstMax > 0 && draw.chance(1, 2)) repertoire.burst(script, start, Math.min(repertoire.burstMax, 60));
  for (const name of draw.shuffle(others).slice(0, draw.int(0, 2)))
    repertoire.act(script, name, delayed(start, 500 * MS), draw.pick([inLine(0), inLine(1)]));
}

/** A voter leaves and joins again. It is added twice, because a fault may defeat the first attempt. */
const REJOINING: CheckedRound = {
  needs: [ACTION + REMOVE, ACTION + ADD],
  votersMin: 3,
  write(script, repertoire, start) {
    const { draw } = script;
    const removal = change(script, repertoire, REMOVE, start, inLine(draw.int(0, repertoire.voterCount - 1)));
    const outsideUs = draw.pick([0, STEP_US, STEP_US]);
    tidy(script, repertoire, following(removal, 300 * MS));
    change(script, repertoire, ADD, following(removal, outsideUs), REACHER);
    repertoire.act(script, ADD, following(removal, outsideUs + STEP_US), REACHER);
    if (repertoire.admissions.includes(PROMOTE))
      repertoire.act(script, PROMOTE, following(removal, outsideUs + STEP_US + 500 * MS), REACHER);
    return delayed(start, outsideUs + STEP_US + SECOND);
  },
};

/** A spare is added, a learner is promoted, or one node gets both. */
const joining = (host: number, names: readonly string[]): CheckedRound => ({
  needs: [],
  votersMin: 1,
  write(script, repertoire, start) {
    tidy(script, repertoire, start);
    for (const [at, name] of names.entries())
      change(script, repertoire, name, delayed(start, (at + 1) * STEP_US), onHost(host));
    // A run with nothing but actions would be inconclusive.
    const over = delayed(start, (names.length + 1) * STEP_US);
    const { restarts, moves } = repertoire;
    repertoire.hit(script, restarts.length > 0 ? restarts : moves.kinds, over, inLine(0), SECOND);
    return delayed(over, SECOND);
  },
});

export function memberRounds({ spares, learners, admissions }: Repertoire): CheckedRound[] {
  const ofNewcomers = [...new Set([...spares, ...learners])].flatMap((host) => {
    const wanted = [...(spares.includes(host) ? [ADD] : []), ...(learners.includes(host) ? [PROMOTE] : [])];
    const names = wanted.filter((name) => admissions.includes(name));
    return names.length === 0 ? [] : joining(host, names);
  });
  return [...ofNewcomers, ...Array<CheckedRound>(REMOVALS).fill(REJOINING)];
}
