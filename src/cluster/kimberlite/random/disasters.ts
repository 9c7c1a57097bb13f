import { EVERYBODY, following, inLine, type Moment, next, REACHER } from '../../../faults/script.ts';
import type { RunPlan } from '../../../plan/plan.ts';
import { stream } from '../../../sim/random.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { roundOfViews } from './ailments.ts';
import { handingOn, outages } from './episodes.ts';
import { automation, changeMembers } from './operator-episodes.ts';
import { scriptedPlan } from './ordeals.ts';
import { Script } from './script.ts';

/** What the cluster is in the middle of when it is given up. */
const BEFORE = [changeMembers, changeMembers, handingOn, automation, outages, roundOfViews] as const;
/** Moments of the first view of a new epoch. */
const BEGINNING = ['disk-read', 'write:superblock', 'view-change-log-chosen', 'view-started', 'ack'] as const;

/**
 * A disaster: an ordeal in which an operator gives the cluster up and begins a new epoch, from one survivor, a standby or a
 * backup. What that log lacks is declared lost (R16); all else is owed as before.
 */
export function disasterPlan(seed: number): RunPlan {
  const setting = stream(seed, 'disaster/setting');
  const script = new Script(stream(seed, 'disaster/faults'), setting.pick([3, 3, 3, 5]), setting.pick([0, 0, 1, 2]));
  return scriptedPlan(seed, script, setting, giveUp);
}

function giveUp(script: Script, warm: Moment): Us {
  const { draw } = script;
  const fenceUs = draw.int(200, 3_000) * MS;
  const restores = draw.chance(1, 3);
  draw.pick(BEFORE)(script, warm, false);
  if (restores) script.add('operator.backup', { ...warm, delayUs: draw.int(0, fenceUs) }, script.anybody(), {});
  const survivor = script.anybody();
  if (draw.chance(1, 2)) script.lag({ ...warm, delayUs: draw.int(0, fenceUs) }, survivor, 2 * SECOND);
  const fenced = following(script.add('operator.fence', { ...warm, delayUs: fenceUs }, inLine(0), {}), SECOND);
  const from = script.standbys > 0 && draw.chance(2, 3) ? 'standbys' : 'voters';
  const begun = restores
    ? script.add('operator.restore-cluster', fenced, inLine(0), {})
    : script.add('operator.force-leader', fenced, survivor, { from });
  script.blow(next(draw.pick(BEGINNING), begun, script.soon()), draw.pick([REACHER, EVERYBODY]));
  if (restores) damageTwice(script, begun);
  if (restores || draw.chance(1, 3)) return fenceUs + 5 * SECOND;
  script.spares += 2;
  const growth = script.add('operator.change-members', following(begun, 2 * SECOND), inLine(0), { add: 2 });
  script.blow(following(growth, draw.int(0, 1_500) * MS), script.anybody());
  damageTwice(script, growth);
  return fenceUs + 7 * SECOND;
}

/** A replica that loses its superblock loses the new epoch with it. */
function damageTwice(script: Script, after: string): void {
  for (const fromMs of [500, 2_500]) {
    script.damage(following(after, script.draw.int(fromMs, fromMs + 1_500) * MS), script.anybody());
  }
}
