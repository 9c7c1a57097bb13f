import { following, inLine, type Moment, next, REACHER } from '../../../faults/script.ts';
import type { RunPlan, Target } from '../../../plan/plan.ts';
import { stream } from '../../../sim/random.ts';
import { MS, SECOND } from '../../../sim/time.ts';
import { LINGERING_US } from './ailments.ts';
import type { Episode } from './episodes.ts';
import { scriptedPlan } from './ordeals.ts';
import { Script } from './script.ts';

/** Moments at which a replica that has lost its log believes to know more. */
const RECOVERY = ['nonce-protocol-answered', 'nonce-protocol-answered', 'view-joined', 'vote-regained'] as const;
/** For so long cluster time outlives the agreement of the clocks. */
const CLOCK_EPOCH_US = 30 * SECOND;
const EPISODE_US = 4 * SECOND;
/** Three election timeouts of patience, then the two rounds of a recovery and a view change. */
const UNSTARTED_US = 8 * SECOND;

/** The host starts anew without knowing what it has promised. */
function forget(script: Script, moment: Moment, target: Target): string {
  return script.add('disk.file-lost', moment, target, { zone: script.draw.pick(['journal', 'superblock']) });
}

/** Only one backup reaches both sides. It forgets and asks them, and at a moment of its recovery the primary goes. */
const secondHand: Episode = (script, start) => {
  const { draw } = script;
  const between = inLine(draw.pick(script.backups()));
  const bridge = script.add('net.partition', start, between, { shape: 'bridge' }, 3 * SECOND);
  const loss = forget(script, next('ack', bridge, draw.int(0, 2 * MS), draw.int(1, 3)), between);
  script.down(next(draw.pick(RECOVERY), loss), inLine(0));
};

/** As {@link secondHand}, but it forgets when it has given in to the backup that hears no primary: that view never begins. */
const unstartedView: Episode = (script, start) => {
  const bridge = script.add('net.partition', start, inLine(2), { shape: 'bridge' }, UNSTARTED_US - SECOND);
  const joined = next('view-change-started', bridge, script.draw.int(0, 3 * MS));
  script.add('disk.file-lost', joined, REACHER, { zone: 'journal' });
};

/** A view goes on without its former primary. Then a backup forgets, and reaches that one instead of the present one. */
const formerPrimary: Episode = (script, start) => {
  const first = script.cut(start, inLine(0), 3 * SECOND);
  const loss = forget(script, next('view-joined', first, script.soon()), inLine(1));
  script.end([first], following(loss));
  script.cut(following(loss), inLine(0), script.draw.int(500, 1_500) * MS);
};

/** Links of the primary fail, mostly one way, and a host ails as well. Neither alone would stop it, and nobody helps. */
const halfHeard: Episode = (script, start) => {
  const { draw, tolerated } = script;
  const ailment = draw.pick(['disk.stall', 'disk.stall', 'disk.stall', 'disk.full', 'clock.skew'] as const);
  const params = { 'disk.stall': {}, 'disk.full': { greedy: 1 }, 'clock.skew': { ms: draw.int(1_000, 20_000) } };
  script.lingersUs = tolerated * LINGERING_US + (ailment === 'clock.skew' ? CLOCK_EPOCH_US : 0);
  for (let links = 0; links < tolerated; links++) {
    const dead = { links: 'one', lossPer65536: 65_536, direction: draw.pick(['in', 'in', 'in', 'out', 'both']) };
    script.add('net.degrade', start, inLine(0), dead, script.lingersUs);
  }
  script.add(ailment, start, tolerated > 1 ? script.anybody() : inLine(0), params[ailment], script.lingersUs);
};

/** A siege: an ordeal in which hosts reach only some of their peers, so that what each of them hears is half the truth. */
export function siegePlan(seed: number): RunPlan {
  const setting = stream(seed, 'siege/setting');
  const script = new Script(stream(seed, 'siege/faults'), setting.chance(1, 8) ? 5 : 3, 0);
  const { draw } = script;
  const episodes = Array.from({ length: draw.int(2, 3) }, () => draw.pick([secondHand, secondHand, formerPrimary]));
  if (draw.chance(1, 3)) episodes.push(halfHeard);
  // First, because a replica that has given in once is more patient the next time.
  const opens = script.voters === 3 && draw.chance(2, 3);
  const firstUs = opens ? UNSTARTED_US : 0;
  return scriptedPlan(seed, script, setting, (_script, warm) => {
    if (opens) unstartedView(script, warm, false);
    for (const [index, episode] of episodes.entries()) {
      episode(script, { ...warm, delayUs: firstUs + index * EPISODE_US + draw.int(200, 600) * MS }, false);
    }
    return firstUs + episodes.length * EPISODE_US + script.lingersUs;
  });
}
