/** A plan of activities is a list of meetings. In each, a fault meets one activity of the cluster, on a node with some role. */
import { delayed, EVERYBODY, inLine, REACHER } from '../../faults/script.ts';
import { SWEEP } from '../../plan/crash-points.ts';
import type { Target, Trigger } from '../../plan/plan.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { ACTION, ADD } from '../../system/definition/hosts.ts';
import { MOMENTS } from '../../system/definition/roles.ts';
import { onHost, type Script } from '../../system/planner/moves.ts';
import { type Activity, action, type Place, RESTARTING } from './activities.ts';
import { type Course, isLasting, keepsMemory, type Repertoire } from './repertoire.ts';

interface Meeting {
  readonly activity: Activity;
  /** A kind of fault, `SWEEP` for a crash point, or '' for none. */
  readonly fault: string;
  /** The own node is the one that the activity concerns. */
  readonly role: 'own node' | 'leader' | 'follower' | 'everybody';
}

/** What the meetings of a plan are chosen from. What stands in a list twice is twice as likely. */
export interface Mixture {
  readonly meetings: number;
  readonly activities: readonly Activity[];
  /** One of these groups is chosen, and then one of its kinds. */
  readonly faults: readonly (readonly string[])[];
  readonly roles?: readonly Meeting['role'][];
  readonly loads?: readonly Place['load'][];
  readonly nodes?: readonly Target[];
  /** Half of its plans restart nothing, so that state builds up in memory. */
  readonly mayKeepMemory?: boolean;
}

/** Most systems notice within this time that a node is away. A long `faultMsMax` says that it may take twice as long. */
const MEETING_US: Us = 3 * SECOND;

export function writeMeetings(script: Script, repertoire: Repertoire, mixture: Mixture): void {
  const { draw } = script;
  const { moves, spares } = repertoire;
  const { roles = ['own node'], loads = ['usual'], nodes } = mixture;
  const isMild = mixture.mayKeepMemory && repertoire.absences.some(keepsMemory) && draw.chance(1, 2);
  const allowed = (kinds: readonly string[]): string[] => kinds.filter((kind) => !isMild || keepsMemory(kind));
  const groups = mixture.faults.map(allowed).filter(({ length }) => length > 0);
  const activities = mixture.activities.filter((each) => !isMild || each !== RESTARTING);
  const anyMeeting = (): Meeting => ({
    activity: draw.pick(activities),
    fault: draw.pick(draw.pick(groups)),
    role: draw.pick(roles),
  });
  const meetings = Array.from({ length: mixture.meetings }, anyMeeting);
  // Most meetings concern one node, because what one leaves behind often does harm only in a later one.
  const joins = spares.length > 0 && activities.some(({ name }) => name === ACTION + ADD) && draw.chance(1, 3);
  const favourite = onHost(draw.pick(joins ? spares : moves.nodes));
  if (joins) meetings[0] = { ...meetings[0]!, activity: action(ADD) };
  // At fixed times, most actions would find the nodes still recovering from the last fault.
  const isPacedByWrites = activities.every(({ name }) => name.startsWith(ACTION));
  let start = repertoire.early(script);
  for (const [place, meeting] of meetings.entries()) {
    const usualUs = Math.min(
      moves.longestUs,
      draw.int(SECOND, moves.longestUs > 4 * MEETING_US ? 2 * MEETING_US : MEETING_US),
    );
    const lastsUs = isPacedByWrites ? draw.int(10 * MS, SECOND) : usualUs;
    const node = draw.pick(nodes ?? [favourite, favourite, favourite, repertoire.anyVoter(script)]);
    const where = { start, node, lastsUs, absences: allowed(repertoire.absences), load: draw.pick(loads) };
    const { over } = writeMeeting(script, repertoire, meeting, where);
    const nth = (place + 2) * repertoire.writesPerMeeting;
    // A meeting may begin before the last one has ended, so that absences overlap.
    const nextUs = draw.int(lastsUs >> 1, lastsUs + SECOND);
    if (isPacedByWrites) start = { kind: 'on', mark: MOMENTS.acknowledgement, nth, host: -1, delayUs: 0 };
    else start = over === undefined ? delayed(start, nextUs) : delayed(over, 2 * SECOND);
  }
  // A run without any fault would be inconclusive.
  const kinds = repertoire.endings.length > 0 ? repertoire.endings : moves.kinds;
  if (!script.faults.some(({ kind }) => moves.kinds.includes(kind))) repertoire.hit(script, kinds, start, favourite);
}

function writeMeeting(
  script: Script,
  repertoire: Repertoire,
  { activity, fault, role }: Meeting,
  place: Place,
): Course {
  const { draw } = script;
  const { moves } = repertoire;
  const follower = inLine(draw.int(1, Math.max(1, moves.nodes.length - 1)) % moves.nodes.length);
  const targetOf = (own: Target): Target =>
    ({ 'own node': own, leader: inLine(0), follower, everybody: EVERYBODY })[role];
  const meet = (trigger: Trigger, target: Target): string => {
    if (draw.chance(1, 4)) return moves.of(fault)(script, { trigger, target, lastsUs: place.lastsUs });
    if (fault === 'net.degrade' && moves.nodes.length > 1)
      return repertoire.delayPeers(script, trigger, target, place.lastsUs);
    return repertoire.hit(script, [fault], trigger, target, place.lastsUs);
  };
  // A fault that lasts may also be there before the activity begins.
  if (isLasting(fault) && draw.chance(1, 2)) {
    meet(place.start, targetOf(place.node));
    const start = delayed(place.start, draw.pick([script.soon(), draw.int(0, place.lastsUs)]));
    return activity.write(script, repertoire, { ...place, start });
  }
  const course = activity.write(script, repertoire, place);
  const { during, points = { from: during, within: draw.pick([4, 16, 64]) } } = course;
  // A role may have passed to another node by now.
  const target = targetOf(course.node ?? (place.node.kind === 'hosts' ? place.node : REACHER));
  if (fault === SWEEP) repertoire.crashSoon(script, points.from, target, points.within);
  else if (fault !== '') meet(during, target);
  return course;
}
