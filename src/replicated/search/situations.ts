/**
 * Situations in which replicated logs have often failed, and which random faults seldom bring about. The nodes, the times
 * and the kinds of faults are random. docs/internals/search.md lists them.
 */

import { EVERYBODY, following, inLine, next, REACHER } from '../../faults/script.ts';
import { SWEEP } from '../../plan/crash-points.ts';
import type { Target } from '../../plan/plan.ts';
import { MS, SECOND } from '../../sim/time.ts';
import { MOMENTS, ROLES } from '../../system/definition/roles.ts';
import { firstSettings } from '../../system/definition/settings.ts';
import { CRASH, UNFINISHED_SYNC } from '../../system/faults/call-kinds.ts';
import { hitsOf } from '../../system/faults/fault-kinds.ts';
import { recipesOf } from '../../system/planner/draw.ts';
import { onHost, type Script } from '../../system/planner/moves.ts';
import type { Strategy } from '../../system/planner/strategy.ts';
import { burstMaxOf } from '../load.ts';
import { BURST_DONE } from '../workloads/pace.ts';
import type { Repertoire } from './repertoire.ts';

interface Situation {
  /** A dear run must not be wasted on settings with which the system takes no snapshot. */
  readonly hasFirstSettings?: boolean;
  /** Whether the definition allows the faults that it needs. */
  isPossible(repertoire: Repertoire): boolean;
  /** `visit` counts how often the search has come to this situation. */
  write(script: Script, repertoire: Repertoire, visit: number): void;
}

const canLoseNode = ({ absences }: Repertoire): boolean => absences.length > 0;
const canRestart = ({ endings }: Repertoire): boolean => endings.length > 0;

/** One node is away while the others write far ahead and compact, so that it needs a snapshot. */
const FAR_BEHIND: Situation = {
  hasFirstSettings: true,
  isPossible: (repertoire) => canLoseNode(repertoire) && burstMaxOf(repertoire.ground.definition.workload!) > 0,
  write(script, repertoire, visit) {
    const { draw } = script;
    const { moves, absences, actions, ground } = repertoire;
    const [host, ...others] = draw.shuffle(moves.nodes) as [number, ...number[]];
    const kind = absences[visit % absences.length]!;
    const away = repertoire.hit(script, [kind], repertoire.early(script), onHost(host), moves.longestUs);
    // Nobody has told us how many entries the system keeps for its followers.
    const isShort = visit % 4 === 3;
    const most = Math.ceil(burstMaxOf(ground.definition.workload!) / (isShort ? 16 : 1));
    const writes = draw.int(Math.ceil(0.6 * most), most);
    const burst = repertoire.burst(script, next(MOMENTS.acknowledgement, away, 0, 2), writes);
    // A short burst needs actions to cut the log. They also end the watches that lag, so a long one seldom has any.
    const chosen = draw.shuffle(actions).slice(0, isShort ? 2 : draw.pick([0, 0, 1]));
    for (const name of chosen) for (const other of others) repertoire.act(script, name, next(BURST_DONE, burst), other);
    const comeback = next(BURST_DONE, burst, draw.int(500, 1_500) * MS);
    script.end([away], comeback);
    // A trigger can follow only the start of a fault, so a moment's idleness marks the end of the absence.
    if (draw.chance(1, 2)) repertoire.interruptRecovery(script, repertoire.idle(script, comeback, 1), host);
  },
};

/** The network, the process, the disk and the others take turns, so that a short search gets to each. */
function lastingKinds({ moves }: Repertoire): string[] {
  // A run whose only fault waits in vain for its occasion proves nothing.
  const sure = moves.kinds.filter((kind) => hitsOf(kind) === 'always');
  const kinds = sure.filter((kind) => recipesOf([kind]).every(({ durationUs }) => durationUs !== 0));
  const families = [...Map.groupBy(kinds, (kind) => kind.split('.')[0]).values()];
  return kinds.flatMap((_, at) => families.flatMap((family) => family[at] ?? []));
}

/** Each kind of fault in turn stays on the leader for as long as it may, which should outlast every timeout. */
const LONG_FAULT: Situation = {
  isPossible: (repertoire) => lastingKinds(repertoire).length > 0,
  write(script, repertoire, visit) {
    const { moves } = repertoire;
    const kinds = lastingKinds(repertoire);
    const place = { trigger: repertoire.early(script), target: ROLES.leader, lastsUs: moves.longestUs };
    moves.of(kinds[visit % kinds.length]!)(script, place);
  },
};

/** A minority misses some writes. It returns just as the leader and its best followers go, and the one witness restarts. */
const IGNORANT_QUORUM: Situation = {
  isPossible: (repertoire) => canLoseNode(repertoire) && repertoire.moves.nodes.length > 2,
  write(script, repertoire) {
    const { draw } = script;
    const { moves, absences, endings } = repertoire;
    const minority = Array.from({ length: (moves.nodes.length - 1) >> 1 }, (_, at) => at);
    const start = repertoire.early(script);
    const behind = minority.map((at) =>
      repertoire.hit(script, absences, start, inLine(moves.nodes.length - 1 - at), moves.longestUs),
    );
    const turn = next(MOMENTS.acknowledgement, behind[0]!, 0, draw.int(1, 8));
    script.end(behind, turn);
    // The leader goes last, because the places in line are counted from it.
    if (endings.length > 0 && draw.chance(2, 3)) repertoire.hit(script, endings, turn, inLine(minority.length));
    for (const at of minority.toReversed()) repertoire.hit(script, absences, turn, inLine(at), draw.int(2, 5) * SECOND);
  },
};

/**
 * A node is hit at a crash point while a minority is away. It must then form the quorum with that minority, before the
 * nodes that know more can repair what it has lost.
 */
const UNREPAIRED: Situation = {
  hasFirstSettings: true,
  isPossible: (repertoire) => IGNORANT_QUORUM.isPossible(repertoire) && repertoire.hasCrashPoints,
  write(script, repertoire) {
    const { draw } = script;
    const { moves, absences, endings } = repertoire;
    const minority = (moves.nodes.length - 1) >> 1;
    let start = repertoire.early(script);
    for (let left = 3; left > 0; left--) {
      const [victim, ...others] = draw.shuffle(moves.nodes).map(onHost) as [Target, ...Target[]];
      const behind = others
        .slice(-minority)
        .map((node) => repertoire.hit(script, absences, start, node, moves.longestUs));
      const written = next(MOMENTS.acknowledgement, behind[0]!, 0, draw.int(1, 4));
      const isTwice = endings.length > 1 && draw.chance(1, 2);
      let hit = repertoire.crashSoon(script, written, victim, draw.pick([4, 16]), isTwice ? 'kill' : undefined);
      if (isTwice) hit = repertoire.crashSoon(script, following(hit), victim, draw.pick([4, 16]), 'power');
      script.end(behind, following(hit));
      const lastsUs = draw.int(2, 5) * SECOND;
      for (const node of others.slice(0, minority)) repertoire.hit(script, absences, following(hit), node, lastsUs);
      start = following(hit, Math.min(lastsUs, moves.longestUs) + SECOND);
    }
  },
};

/** A node is kept from finishing a sync, carries on with what its page cache has, and then loses power. */
const UNFINISHED_SYNCS: Situation = {
  isPossible: ({ hasCrashPoints, endings }) => hasCrashPoints && endings.length > 1,
  write(script, repertoire) {
    const { draw } = script;
    const rounds = 10;
    const params = { hits: 2 * rounds, within: 2, only: UNFINISHED_SYNC };
    script.add(SWEEP, repertoire.early(script), onHost(draw.pick(repertoire.moves.nodes)), params);
    for (let nth = 1; nth <= rounds; nth++) {
      const killed = { kind: 'on', mark: `fault:${CRASH}`, nth, host: -1, delayUs: 0 } as const;
      if (draw.chance(3, 4)) repertoire.idle(script, killed, SECOND);
    }
  },
};

/** Leader after leader is lost before it has finished taking over, which leaves logs that differ in several terms. */
const SHORT_TERMS: Situation = {
  isPossible: canLoseNode,
  write(script, repertoire) {
    const { draw } = script;
    const { absences, moves } = repertoire;
    let last = repertoire.hit(script, absences, repertoire.early(script), ROLES.leader, moves.longestUs);
    for (let left = draw.int(1, 3); left > 0; left--) {
      const takeover = repertoire.takeover(script, last);
      script.end([last], takeover);
      last = repertoire.hit(script, absences, takeover, REACHER, left > 1 ? moves.longestUs : 2 * SECOND);
    }
  },
};

/** All nodes end right after an acknowledgement, while their disks or threads lag behind their answers. */
const SUDDEN_END: Situation = {
  isPossible: canRestart,
  write(script, repertoire) {
    const { draw } = script;
    const { moves, endings } = repertoire;
    const brakes = moves.allowed('disk.slow', 'disk.stall', 'thread.delay');
    // A kill leaves the page cache, so it shows less here.
    const ends = [...endings, ...moves.allowed('host.power-loss', 'host.power-loss')];
    let trigger = repertoire.early(script);
    for (let left = draw.int(2, 3); left > 0; left--) {
      const kinds = draw.shuffle(brakes).slice(0, 1);
      const slowed = kinds.length > 0 ? moves.nodes : [];
      const slow = slowed.map((host) => repertoire.hit(script, kinds, trigger, onHost(host), SECOND));
      if (slow.length > 0) trigger = next(MOMENTS.acknowledgement, slow[0]!, 0, draw.int(1, 2));
      const end = repertoire.hit(script, ends, trigger, EVERYBODY);
      script.end(slow, following(end));
      trigger = next(MOMENTS.acknowledgement, end, draw.int(0, 500) * MS, 3);
    }
  },
};

/** Some links work and others do not, so that the nodes disagree about who is alive. */
const HALF_CONNECTED: Situation = {
  isPossible: ({ absences, moves }) => absences.includes('net.partition') && moves.nodes.length > 2,
  write(script, repertoire) {
    const { draw } = script;
    const { moves } = repertoire;
    const params = { shape: draw.pick(['bridge', 'one-way']), direction: draw.pick(['in', 'out']) };
    const place = { trigger: repertoire.early(script), target: inLine(draw.int(0, 1)), lastsUs: moves.longestUs };
    const cut = moves.of('net.partition', params)(script, place);
    if (draw.chance(1, 2)) repertoire.hit(script, moves.kinds, repertoire.takeover(script, cut), REACHER);
  },
};

/** The nodes restart one after another, and none waits until the last one has caught up. */
const HASTY_RESTARTS: Situation = {
  isPossible: (repertoire) => canRestart(repertoire) && repertoire.moves.nodes.length > 1,
  write(script, repertoire) {
    const { draw } = script;
    const kinds = [...repertoire.endings, ...repertoire.moves.allowed('process.terminate')];
    let trigger = repertoire.early(script);
    if (draw.chance(1, 2)) repertoire.idle(script, trigger);
    for (const host of draw.shuffle(repertoire.moves.nodes))
      trigger = following(repertoire.hit(script, kinds, trigger, onHost(host)), draw.int(50, 1_000) * MS);
  },
};

/** In the order in which a search takes them. Those with many variants stand here more than once. */
const TABLE: readonly Situation[] = [
  SUDDEN_END,
  LONG_FAULT,
  FAR_BEHIND,
  IGNORANT_QUORUM,
  UNREPAIRED,
  LONG_FAULT,
  UNFINISHED_SYNCS,
  SHORT_TERMS,
  SUDDEN_END,
  FAR_BEHIND,
  HALF_CONNECTED,
  LONG_FAULT,
  UNFINISHED_SYNCS,
  HASTY_RESTARTS,
  FAR_BEHIND,
  UNREPAIRED,
  LONG_FAULT,
];

function strategyOf(situation: Situation, repertoire: Repertoire, visit: number): Strategy {
  const settings = situation.hasFirstSettings ? firstSettings(repertoire.ground.definition) : {};
  return repertoire.moves.strategy('storm', 0, (script) => situation.write(script, repertoire, visit), settings);
}

/** The first variant of each situation that the definition allows. */
export function situationsOf(repertoire: Repertoire): Strategy[] {
  const possible = [...new Set(TABLE)].filter((each) => each.isPossible(repertoire));
  return possible.map((each) => strategyOf(each, repertoire, 0));
}

/** The strategy that takes the situations in turn, or undefined if the definition allows none. */
export function stormOf(repertoire: Repertoire, share: number): Strategy | undefined {
  const table = TABLE.filter((each) => each.isPossible(repertoire));
  if (table.length === 0) return undefined;
  const plan: Strategy['plan'] = (blank, turn) => {
    const [round, place] = [Math.floor(turn / table.length), turn % table.length];
    const situation = table[place]!;
    const countIn = (rows: readonly Situation[]): number => rows.filter((each) => each === situation).length;
    const visit = round * countIn(table) + countIn(table.slice(0, place));
    return strategyOf(situation, repertoire, visit).plan(blank, turn);
  };
  return { name: 'storm', share, plan };
}
