/** Actions run often, and faults land inside them, or inside the maintenance that the nodes begin by themselves. */
import { EVERYBODY, next } from '../../faults/script.ts';
import type { Trigger } from '../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { actionMarks } from '../../system/definition/roles.ts';
import { fileCallOf } from '../../system/faults/sightings.ts';
import type { Baseline, Reached } from '../../system/planner/draw.ts';
import { onHost, type Script } from '../../system/planner/moves.ts';
import { AFTERMATH_US } from '../circumstances.ts';
import type { Repertoire } from './repertoire.ts';

/** What a node gets to come back from a fault, before the next action begins. */
const COMEBACK_US: Us = 1_500 * MS;
/** A kind of file operation has a few sites, and each site a few faults. */
const POINTS_OF_OPERATION = 8;

type Point = Pick<Reached, 'mark' | 'count'>;

/** Node programs show their asynchronous writes only by the second mark. */
const isOnFile = ({ mark }: Point): boolean => fileCallOf(mark) !== undefined || mark === 'file-changed';

/** The kinds of file operations that a host made within a stretch of the run without faults. */
function fileOperations({ marks }: Baseline, host: number, fromUs: Us, untilUs: Us): Point[] {
  return marks
    .filter((each) => each.host === host && isOnFile(each))
    .map(({ mark, timesUs }) => ({ mark, count: timesUs.filter((atUs) => atUs >= fromUs && atUs <= untilUs).length }))
    .filter(({ count }) => count > 0);
}

/** Where and when an action succeeded in the run without faults. */
function trialOf(baseline: Baseline, name: string): { host: number; fromUs: Us; untilUs: Us } | undefined {
  const { begins, succeeds } = actionMarks(name);
  const end = baseline.marks.find(({ mark }) => mark === succeeds);
  const begin = baseline.marks.find(({ mark, host }) => mark === begins && host === end?.host);
  return end && begin && { host: end.host, fromUs: begin.timesUs[0]!, untilUs: end.timesUs[0]! };
}

function operationsOfAction(baseline: Baseline, name: string): Point[] {
  const trial = trialOf(baseline, name);
  return trial ? fileOperations(baseline, trial.host, trial.fromUs, trial.untilUs + AFTERMATH_US) : [];
}

/** Several times as long as the slowest action took without faults. */
export function actionTimeoutMs({ actions, admissions, ground }: Repertoire): number {
  const trials = [...actions, ...admissions].flatMap((name) => trialOf(ground.baseline, name) ?? []);
  return Math.ceil(Math.max(COMEBACK_US, ...trials.map(({ fromUs, untilUs }) => 4 * (untilUs - fromUs))) / MS);
}

export function maintenance(script: Script, repertoire: Repertoire): void {
  const { draw } = script;
  const { moves, actions, workUs } = repertoire;
  // What one interrupted action leaves behind often does harm only in a later one on the same node.
  const favourite = draw.pick(moves.nodes);
  // The boot and the final checks cost the same in a longer run.
  const untilUs = Math.max(2 * workUs, SECOND);
  for (let atUs = draw.int(200, 999) * MS; atUs < untilUs; atUs += draw.int(0, 300) * MS) {
    const host = draw.chance(3, 4) ? favourite : draw.pick(moves.nodes);
    const order = draw.shuffle(actions);
    const name = draw.chance(7, 8) ? order.at(-1) : undefined;
    if (name === undefined) interruptOwnWork(script, repertoire, moves.after(atUs), host);
    else interruptAction(script, repertoire, name, atUs, host);
    atUs += COMEBACK_US;
    if (order.length === 0 || draw.chance(1, 3)) continue;
    // The data moves on, so that what was left behind is stale when the interrupted action runs again.
    repertoire.remove(script, moves.after(atUs));
    for (const each of order.slice(-3)) {
      repertoire.act(script, each, moves.after(atUs + 20 * MS), host);
      atUs += draw.int(AFTERMATH_US / 2, 1.5 * AFTERMATH_US);
    }
  }
}

/** Its parts do not wait for one another, so that shrinking can drop each of them. */
function interruptAction(script: Script, repertoire: Repertoire, name: string, atUs: Us, host: number): void {
  const { draw } = script;
  const { moves, endings } = repertoire;
  const isIdle = draw.chance(2, 3);
  if (isIdle) repertoire.idle(script, moves.after(atUs), SECOND);
  // A log that ends with a removal must remember a position that none of its data has.
  if (isIdle && draw.chance(2, 3)) repertoire.remove(script, moves.after(atUs + 20 * MS));
  const action = repertoire.act(script, name, moves.after(atUs + draw.int(30, 200) * MS), host);
  // An action that is replicated may be finished on the node that answers, and half done on the others.
  if (endings.length > 0 && moves.nodes.length > 1 && draw.chance(1, 4)) {
    repertoire.hit(script, endings, next(actionMarks(name).succeeds, action), EVERYBODY);
    return;
  }
  const begun = next(actionMarks(name).begins, action);
  const points = operationsOfAction(repertoire.ground.baseline, name);
  const place = { target: onHost(host), lastsUs: draw.int(10 * MS, SECOND) };
  if (points.length === 0) {
    repertoire.interruptSoon(script, { ...place, trigger: { ...begun, delayUs: script.soon() } });
    return;
  }
  if (!repertoire.hasCrashPoints || draw.chance(1, 3)) {
    // Each kind of operation is as likely as any other, and the last of a kind is often the one that commits.
    const { mark, count } = draw.pick(points);
    const nth = draw.pick([count, draw.int(1, count)]);
    repertoire.interrupt(script, { ...place, trigger: { ...next(mark, action, 0, nth), host } });
  } else if (isIdle && draw.chance(1, 2)) {
    // Few calls belong to the work that a node puts off, but much of the time does.
    repertoire.crashSoon(script, { ...begun, delayUs: draw.int(0, AFTERMATH_US / 2) }, place.target, 1);
  } else repertoire.crashSoon(script, begun, place.target, POINTS_OF_OPERATION * points.length);
}

/** The rare crash points belong to snapshots, new segments and the like. */
function interruptOwnWork(script: Script, repertoire: Repertoire, trigger: Trigger, host: number): void {
  const { draw } = script;
  const target = onHost(host);
  if (repertoire.hasCrashPoints && draw.chance(3, 4))
    repertoire.crashSoon(script, trigger, target, draw.pick([16, 64]));
  else repertoire.interrupt(script, { trigger, target, lastsUs: draw.int(10 * MS, SECOND) });
}
