/** Plans of many rounds. In each, one kind of fault meets one activity of the cluster. */
import { faultKind } from '../../faults/kinds.ts';
import { following, inLine, next, REACHER } from '../../faults/script.ts';
import type { Target, Trigger } from '../../plan/plan.ts';
import type { Stream } from '../../sim/random.ts';
import { MS, SECOND, type Us } from '../../sim/time.ts';
import { ACTION, ADD, REMOVE } from '../../system/definition/hosts.ts';
import { actionMarks } from '../../system/definition/roles.ts';
import { programFault } from '../../system/faults/fault-kinds.ts';
import { recipesOf } from '../../system/planner/draw.ts';
import { onHost, type Script } from '../../system/planner/moves.ts';
import { burstMaxOf } from '../load.ts';
import { BURST, CATCH_UP, ELECTION, type Overlap } from './overlaps.ts';
import type { Repertoire } from './repertoire.ts';

/** The boot and the final checks cost the same in a longer run. */
const ROUNDS = 8;
/** Most systems elect a leader within this time. */
const ROUND_US: Us = 3 * SECOND;
const STRETCHED_MAX = 9;
/** The time in which late messages arrive, and the requests that were under way end. */
const DRAIN_US: Us = 400 * MS;
const STRETCH_US: Us = DRAIN_US + SECOND;

export type Chooser = (overlaps: readonly Overlap[], draw: Stream) => Overlap;

/** Each activity is as likely as any other. In half of the rounds it meets a node's absence or its late messages. */
export const anyOverlap: Chooser = (overlaps, draw) => {
  const ofActivity = draw.pick([...Map.groupBy(overlaps, ({ activity }) => activity).values()]);
  const disturbing = ofActivity.filter(({ kind }) => ['network', 'progress'].includes(traitsOf(kind)?.disturbs ?? ''));
  return draw.pick(disturbing.length > 0 && draw.chance(1, 2) ? disturbing : ofActivity);
};

const traitsOf = (kind: string) => faultKind(kind) ?? programFault(kind);

/** Programs often exit after an error of their disk. */
function keepsMemory(kind: string): boolean {
  const { stops, restarts, disturbs } = traitsOf(kind) ?? {};
  return stops === undefined && restarts === undefined && disturbs !== undefined;
}

/** All overlaps that the definition allows. */
export function overlapsOf({ ground, moves, actions, admissions, absences }: Repertoire): Overlap[] {
  const { definition, baseline } = ground;
  const hasPeers = moves.nodes.length > 1;
  const mayRemove = moves.nodes.length > 2 && definition.faults?.includes(`${ACTION}${REMOVE}`);
  const activities = [
    ...[...actions, ...admissions, ...(mayRemove ? [REMOVE] : [])].map((name) => ACTION + name),
    ...(burstMaxOf(definition.workload!) > 0 ? [BURST] : []),
    ...(absences.length > 0 ? [CATCH_UP] : []),
    ...(absences.length > 0 && baseline.hasLeader ? [ELECTION] : []),
  ];
  const rolesIn = (activity: string): Overlap['role'][] => [
    ...(baseline.hasLeader ? (['leader'] as const) : []),
    ...(hasPeers || !baseline.hasLeader ? (['follower'] as const) : []),
    ...(activity === CATCH_UP ? (['lagging'] as const) : []),
  ];
  return activities.flatMap((activity) =>
    rolesIn(activity).flatMap((role) => moves.kinds.map((kind) => ({ activity, kind, role }))),
  );
}

export function rounds(script: Script, repertoire: Repertoire, choose: Chooser): void {
  const { draw } = script;
  const all = overlapsOf(repertoire);
  const mildAbsences = repertoire.absences.filter(keepsMemory);
  const mild = all.filter(({ kind }) => keepsMemory(kind));
  // Half of the runs restart nothing, so that state builds up in memory.
  const isMild = mild.length > 0 && mildAbsences.length > 0 && draw.chance(1, 2);
  const absences = isMild ? mildAbsences : repertoire.absences;
  let atUs = stretchActions(script, repertoire, draw.int(100, 500) * MS);
  for (let left = ROUNDS; left > 0; left--) {
    const lastsUs = Math.min(repertoire.moves.longestUs, draw.int(ROUND_US / 3, ROUND_US));
    const overlap = choose(isMild ? mild : all, draw);
    new Round({ script, repertoire, absences, overlap, start: repertoire.moves.after(atUs), lastsUs }).write();
    // A round may begin before the last one has ended, so that absences overlap.
    atUs += draw.int(lastsUs >> 1, lastsUs + SECOND / 2);
  }
  if (all.some(({ activity }) => activity === CATCH_UP)) quietCatchUp(script, repertoire, atUs + ROUND_US);
}

/**
 * The leader is cut off with writes under way, and its successor hardly writes. Their logs differ, and end close to each
 * other when the actions cut them. This comes last, because a later round could repair what it has left behind.
 */
function quietCatchUp(script: Script, repertoire: Repertoire, atUs: Us): void {
  const { moves, actions, absences, ground } = repertoire;
  if (actions.length === 0 || !absences.includes('net.partition')) return;
  const lastsUs = Math.min(moves.longestUs, ROUND_US + SECOND);
  const away = repertoire.hit(script, ['net.partition'], moves.after(atUs), inLine(0), lastsUs);
  repertoire.idle(script, following(away), lastsUs);
  const writes = Math.min(script.draw.int(2, 3), burstMaxOf(ground.definition.workload!));
  if (writes > 0) repertoire.burst(script, following(away), writes);
  for (const name of script.draw.shuffle(actions))
    script.setting(ACTION + name, following(away, Math.floor(0.75 * lastsUs)), inLine(0), {});
}

/** Followers get actions while the leader's messages are late, so that clients get between their steps. Returns the end. */
function stretchActions(script: Script, repertoire: Repertoire, fromUs: Us): Us {
  const { draw } = script;
  const { moves, actions } = repertoire;
  if (moves.nodes.length === 1 || !moves.kinds.includes('net.degrade')) return fromUs;
  const chosen = draw.shuffle([...actions, ...actions, ...actions]).slice(0, STRETCHED_MAX);
  for (const [place, name] of chosen.entries()) {
    const atUs = fromUs + place * STRETCH_US;
    const actionUs = draw.int(0, 200) * MS;
    // Otherwise all clients would already be waiting for the leader when the action begins.
    repertoire.idle(script, moves.after(atUs), DRAIN_US + actionUs + draw.int(0, 100) * MS);
    const delay = repertoire.delayPeers(script, moves.after(atUs + DRAIN_US), inLine(0), SECOND);
    const follower = inLine(draw.int(1, moves.nodes.length - 1));
    script.setting(ACTION + name, following(delay, actionUs), follower, {});
  }
  return fromUs + chosen.length * STRETCH_US;
}

interface Setting {
  readonly script: Script;
  readonly repertoire: Repertoire;
  readonly absences: readonly string[];
  readonly overlap: Overlap;
  readonly start: Trigger;
  readonly lastsUs: Us;
}

/** No round waits for another, so that shrinking can drop each of them. */
class Round {
  private readonly setting: Setting;
  private readonly draw: Stream;

  constructor(setting: Setting) {
    this.setting = setting;
    this.draw = setting.script.draw;
  }

  write(): void {
    const { overlap, script, start } = this.setting;
    if (overlap.activity === CATCH_UP) this.catchUp();
    else if (overlap.activity === ELECTION) this.election();
    else if (overlap.activity === BURST) this.fault(following(this.burst(start), script.soon() >> 3));
    else this.action(overlap.activity.slice(ACTION.length));
  }

  private action(name: string): void {
    const { script, repertoire, overlap, start, lastsUs } = this.setting;
    const isLasting = recipesOf([overlap.kind]).every(({ durationUs }) => durationUs !== 0);
    const nodes = [inLine(0), onHost(this.draw.pick(repertoire.moves.nodes))];
    const newcomer = repertoire.newcomerFor(script, name, start);
    let action: string;
    if (isLasting) {
      const delayUs = this.draw.pick([script.soon(), this.draw.int(0, lastsUs)]);
      action = this.act(
        name,
        following(this.fault(start, newcomer), delayUs),
        newcomer ?? this.draw.pick([REACHER, ...nodes]),
      );
    } else {
      action = this.act(name, start, newcomer ?? this.draw.pick(nodes));
      this.fault(next(actionMarks(name).begins, action, script.soon() >> 3), newcomer);
    }
    if (name !== REMOVE) return;
    // The other actions get their chance to bring the member back. Without it, each later absence would stop the cluster.
    const others = [...repertoire.admissions, ...repertoire.actions];
    for (const each of others) this.act(each, following(action, lastsUs), REACHER);
    // The cluster may have had no leader then.
    if (others.includes(ADD))
      for (const round of [1, 2]) this.act(ADD, following(action, lastsUs + round * ROUND_US), REACHER);
  }

  private election(): void {
    const { script, repertoire, overlap, start, absences, lastsUs } = this.setting;
    const away = repertoire.hit(script, absences, start, inLine(0), ROUND_US);
    const isOnSuccessor = overlap.role === 'leader' && this.draw.chance(1, 2);
    this.fault(isOnSuccessor ? repertoire.takeover(script, away) : following(away, this.draw.int(0, lastsUs)));
  }

  /** The others write ahead and tidy up. The node gets an action of its own as it comes back. */
  private catchUp(): void {
    const { script, repertoire, start, absences, lastsUs } = this.setting;
    const { actions, moves, ground } = repertoire;
    const away = repertoire.hit(script, absences, start, inLine(this.draw.int(0, moves.nodes.length - 1)), lastsUs);
    // Thousands of writes cost as much as a whole run, so they are rare, and only a node that is away misses them.
    if (burstMaxOf(ground.definition.workload!) > 0) this.burst(following(away), this.draw.chance(1, 8));
    for (const name of this.draw.shuffle(actions).slice(0, 2))
      this.act(name, following(away, this.draw.int(lastsUs >> 1, lastsUs)), inLine(0));
    const comeback = (): Trigger => following(away, lastsUs + 1 + script.soon());
    if (actions.length > 0 && this.draw.chance(1, 2)) this.act(this.draw.pick(actions), comeback(), REACHER);
    this.fault(comeback());
  }

  private fault(trigger: Trigger, newcomer?: Target): string {
    const { script, repertoire, overlap, lastsUs } = this.setting;
    const { draw } = this;
    const { moves } = repertoire;
    const place = overlap.role === 'leader' ? 0 : draw.int(1, Math.max(1, moves.nodes.length - 1));
    let target = overlap.role === 'lagging' ? REACHER : inLine(place);
    if (newcomer !== undefined && overlap.role === 'follower' && draw.chance(1, 2)) target = newcomer;
    if (overlap.kind !== 'net.degrade' || moves.nodes.length === 1)
      return repertoire.hit(script, [overlap.kind], trigger, target, lastsUs);
    return repertoire.delayPeers(script, trigger, target, lastsUs);
  }

  private act(name: string, trigger: Trigger, target: Target): string {
    return this.setting.script.setting(ACTION + name, trigger, target, {});
  }

  private burst(trigger: Trigger, isLargest = false): string {
    const { script, repertoire } = this.setting;
    const most = burstMaxOf(repertoire.ground.definition.workload!);
    const writes = isLargest ? most : Math.min(most, this.draw.int(20, 100));
    return repertoire.burst(script, trigger, writes);
  }
}
