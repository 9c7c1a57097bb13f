/**
 * The walk through the minimal quorums. A minority of the voters is always away, and it changes at events of the run. So
 * each node must serve with what it has, before a peer can repair it.
 */
import { delayed, endOf, FaultScript, following, inTurn, type Moment, next } from '../../faults/script.ts';
import { WALKS_ONE_IN } from '../../faults/search/weights.ts';
import { QUIET } from '../../plan/cluster-episodes.ts';
import type { RunPlan, Trigger } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { ACTION, REMOVE } from '../../system/definition/hosts.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { UNUSUAL } from '../../system/faults/sightings.ts';
import type { Script } from '../../system/planner/moves.ts';
import type { Repertoire } from './repertoire.ts';

/** After a few steps it is always the leader that leaves, because it knows most. So the walk then begins anew. */
const STEPS = 3;
const BEGINNINGS = 3;

export const canWalk = ({ absences, moves, learners }: Repertoire): boolean =>
  absences.length > 0 && moves.nodes.filter((host) => !learners.includes(host)).length > 2;

const OF_ROUNDS = ['rounds', 'members', 'sleep', 'messages', 'excess', 'rare-steps'];
const WITHOUT_WALK = [...OF_ROUNDS, 'walk', 'mix', 'uniform', 'replacement', 'kinds'];

/** Some plans of each strategy walk while their own faults happen. */
export function withWalk(plan: RunPlan, strategy: string, repertoire: Repertoire): RunPlan {
  const script = new FaultScript<string>(stream(plan.seed, 'with-walk'));
  const isPure = WITHOUT_WALK.includes(strategy) || plan.faults.some(({ kind }) => kind === QUIET);
  if (isPure || !canWalk(repertoire) || !script.draw.chance(1, WALKS_ONE_IN)) return plan;
  script.faults.push(...plan.faults);
  walk(script, repertoire);
  return repertoire.moves.withTime({ ...plan, faults: script.faults });
}

export function walk(script: Script, repertoire: Repertoire): void {
  const { draw } = script;
  const { moves, absences, crashPoint, hasFiles } = repertoire;
  const minority = minorityOf(repertoire);
  // The voters leave in turn, so a link is down for two absences at most, and then works for a step.
  const awayUs = Math.ceil(moves.longestUs / 2);
  // Each run uses one kind of absence, and half of the runs end no process.
  const kind = draw.pick([...absences, ...moves.allowed('net.partition')]);
  const crashes = crashPoint.length > 0 && draw.chance(1, 2);
  const leave = (trigger: Trigger): string => repertoire.hit(script, [kind], trigger, inTurn(0), awayUs);
  const eventAfter = (label: string, isWrite: boolean, afterUs: Us): Moment => {
    if (isWrite) return next(MOMENTS.acknowledgement, label, afterUs, draw.int(1, 4));
    if (!crashes) return next(UNUSUAL.file, label, afterUs + script.soon(), draw.int(1, 3));
    const newcomer = inTurn(minority + 1);
    return following(repertoire.crashSoon(script, following(label, afterUs), newcomer, draw.pick([8, 32])));
  };
  let start = repertoire.early(script);
  for (let left = BEGINNINGS; left > 0; left--) {
    const away = Array.from({ length: minority }, () => leave(start));
    let overlapUs = 0;
    for (let step = 0; step < STEPS * minority; step++) {
      const isWrite = step === 0 || (!crashes && (minority > 1 || !hasFiles)) || draw.chance(1, 2);
      const turn = eventAfter(away.at(-1)!, isWrite, overlapUs + MS);
      // Sometimes there is no quorum for a while, so that a leader collects entries that nobody else has.
      overlapUs = isWrite && draw.chance(2, 3) ? draw.int(0, awayUs >> 1) : 0;
      const back = away.shift()!;
      script.end([back], delayed(turn, overlapUs));
      // An unusual file call may never come. With one node away, the end of its absence can take that place.
      away.push(leave(isWrite || crashes ? turn : endOf(back)));
    }
    script.end(away, eventAfter(away.at(-1)!, true, overlapUs + MS));
    start = endOf(away.at(-1)!, SECOND);
  }
}

/** Where not all nodes are sure to vote, one is away at a time. */
function minorityOf({ ground, moves }: Repertoire): number {
  const { groups, learners, faults } = ground.definition;
  return groups || learners || faults.includes(`${ACTION}${REMOVE}`) ? 1 : (moves.nodes.length - 1) >> 1;
}
