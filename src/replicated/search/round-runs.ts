/** The plans that consist of rounds, and the source that steers their levels to what has not been tried. */

import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { EVERYBODY } from '../../faults/script.ts';
import { Targets } from '../../faults/search/targets.ts';
import { EXCESS_ONE_IN, OF_CLUSTERS } from '../../faults/search/weights.ts';
import { triedMessagesOf } from '../../plan/message-points.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import {
  type Choices,
  DIMENSIONS,
  type Dimension,
  type Excess,
  hitsMessages,
  type Levels,
  PLAIN,
  ROUND,
  roundsIn,
} from '../../plan/rounds.ts';
import { countsAsTried } from '../../plan/tried.ts';
import { itemAt } from '../../sim/invariant.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { SECOND, type Us } from '../../sim/time.ts';
import { ADD, clientNames, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';
import { oftenOnFirstSettings } from '../../system/definition/settings.ts';
import { allowedBy } from '../../system/faults/traits.ts';
import { CrashPlans } from '../../system/planner/crash-plans.ts';
import { ACTION_TIMEOUT, type PlanOf, type Strategy } from '../../system/planner/strategy.ts';
import { CLUSTER_KINDS } from '../faults/table.ts';
import { actionsOf, backlogWrites, KILL, kindsOfWay, possibleLevels, RESET } from '../rounds/levels.ts';
import { isSmall } from '../run/small-clusters.ts';
import { CoveringArray, pairsAndTriples } from './covering-array.ts';
import type { Repertoire } from './repertoire.ts';
import { partsOfShortRun } from './short-runs.ts';

const STRATEGY = 'rounds';
/** These ways take any node away at once. A leader with a tail is cut off anyway. */
const AT_ONCE = ['cut', 'pause', 'kill', 'power', 'shutdown', 'clock'] as const;

/**
 * The three hard ways to repair a log: cut its tail off, replace it by a snapshot, or both. Many levels undo these, as when
 * an action removes the node. So every other round has one of them, and varies only the levels that leave it intact.
 */
const REPAIRS: readonly Partial<Choices>[] = [
  // Further writes would soon bring a snapshot, which covers the repaired part of the log.
  { who: ['short-tail'], writes: ['few'], request: ['in-flight'], members: ['same'], traffic: ['idle', 'reads'] },
  {
    who: ['follower'],
    writes: ['many'],
    request: ['in-flight'],
    away: [...AT_ONCE, 'deaf'],
    // No other round is sure to have a snapshot under one leader, which outdates the held messages.
    messages: ['after-return'],
  },
  { who: ['long-tail'], writes: ['many'], link: ['reset'] },
];
const IN_REPAIRS: Partial<Choices> = {
  away: [...AT_ONCE, 'network', 'slow'],
  action: ['none'],
  leader: ['same'],
  link: ['fast', 'slow', 'reset'],
  back: ['clean', 'cut', 'kill', 'crash-points', 'election', 'messages'],
  restart: ['yes'],
};
export const ROUNDS = 2 * REPAIRS.length;
/** A round with its check takes about so long. */
const ROUND_US: Us = 8 * SECOND;

const OF_EXCESS = 'excess';
/** The table counts the runs of the source under this key, so that short campaigns in a row get to an excess too. */
const ALL_RUNS = 'runs';

const OF_MESSAGES = 'messages';
/** A restart or a new leader would cure what a lost message has done, before the check after the round sees it. */
const UNDER_ONE_LEADER: Partial<Choices> = {
  away: AT_ONCE,
  request: ['none', 'in-flight'],
  action: ['none'],
  leader: ['same'],
  back: ['messages'],
  restart: ['no'],
  proof: ['converge'],
};
const MESSAGE_PATTERNS: readonly Partial<Choices>[] = [
  { ...UNDER_ONE_LEADER, who: ['follower'], writes: ['many'], members: ['same'] },
  { ...UNDER_ONE_LEADER, writes: ['few'] },
  { back: ['messages'] },
  { back: ['late-message'], away: AT_ONCE, action: ['none'] },
  // The connections of the old leader must outlast its absence, or the held message would go nowhere.
  { who: ['leader'], request: ['held'], away: ['cut', 'pause'], action: ['none'], writes: ['few'], back: ['messages'] },
  { request: ['held'] },
];

/** A dimension keeps all its levels if it has none of the wanted ones. */
function narrowed(choices: Choices, wanted: Partial<Choices>): Choices {
  const levelsFor = (name: Dimension): readonly string[] => {
    const all: readonly string[] = choices[name];
    const kept = wanted[name]?.filter((level) => all.includes(level)) ?? [];
    return kept.length > 0 ? kept : all;
  };
  return Object.fromEntries(DIMENSIONS.map((name) => [name, levelsFor(name)])) as unknown as Choices;
}

export class RoundPlans {
  private readonly repertoire: Repertoire;
  private readonly possible: Choices;

  constructor(repertoire: Repertoire) {
    const { ground, transfers } = repertoire;
    this.repertoire = repertoire;
    this.possible = possibleLevels(ground.definition, CLUSTER_KINDS, {
      hasLeader: ground.baseline.hasLeader === true,
      hasCrashPoints: new CrashPlans(ground).areWanted,
      hasTransfer: transfers.length > 0,
      // Only programs are exposed to faults of their own.
      hasSockets: ground.baseline.exposed !== undefined,
    });
  }

  /** One or two nodes in front of an outside host keep their data there, so their own return would prove nothing. */
  get arePossible(): boolean {
    const { ground, moves, absences, endings } = this.repertoire;
    const fits = moves.nodes.length >= 3 || !ground.outside?.length;
    return fits && absences.length + endings.length > 0 && this.possible.away.length > 0;
  }

  /** Whether the others can go on while a node is away. */
  get haveSpareVoter(): boolean {
    return this.arePossible && !isSmall(this.repertoire.ground.definition);
  }

  /** Without `given`, the levels follow from the seed alone. `targets` has the tries of the message points. */
  strategy(given?: readonly Levels[], targets = new Targets()): Strategy {
    const plan = (blank: RunPlan): RunPlan => {
      const draw = stream(blank.seed, STRATEGY);
      const rounds = given ?? this.choose(new CoveringArray(), draw, targets);
      const faults = rounds.map((levels, at) => this.faultOf(levels, at, draw));
      const messageTries = Object.fromEntries(targets.all('message point').map(({ key, tries }) => [key, tries]));
      const { moves, ground } = this.repertoire;
      const settings = { ...oftenOnFirstSettings(blank, ground.definition, draw).settings, ...this.settings(draw) };
      const choosing = faults.some(hitsMessages) && { messageTries };
      return moves.withTime({ ...blank, faults, rarities: true, settings, ...choosing });
    };
    return { name: STRATEGY, share: 0, isLong: true, plan };
  }

  /** Each of its rounds hits message points. Undefined unless the config allows those. */
  messageStrategy(): Strategy | undefined {
    if (!this.arePossible || !this.possible.back.includes('messages')) return undefined;
    const plan: Strategy['plan'] = (blank, turn) => {
      const draw = stream(blank.seed, OF_MESSAGES);
      const rounds = this.fitting(draw.shuffle(MESSAGE_PATTERNS), draw);
      return this.strategy(rounds).plan(blank, turn);
    };
    return { name: OF_MESSAGES, share: 0, isLong: true, plan };
  }

  /** It has one round for each excess that the config allows. Undefined if there is none. */
  excessStrategy(): Strategy | undefined {
    const { moves, ground, absences } = this.repertoire;
    const { workload } = ground.definition;
    if (!this.haveSpareVoter || workload === undefined) return undefined;
    const first: Excess[] = [];
    // Only programs have connections.
    if (moves.kinds.includes(RESET) && ground.baseline.exposed !== undefined) first.push('resets');
    // A config that names its longest fault may be of a system that gives a node up after that time.
    if (moves.kinds.includes(KILL) && ground.definition.given.faultMsMax === undefined) first.push('minutes');
    // Each later check would have to read the backlog again.
    const last: Excess[] = backlogWrites(workload) > 0 && absences.length > 0 ? ['megabytes'] : [];
    if (first.length + last.length === 0) return undefined;
    const plan: Strategy['plan'] = (blank, turn) => {
      const excesses = [...stream(blank.seed, OF_EXCESS).shuffle(first), ...last];
      const plain = this.strategy(excesses.map(() => PLAIN)).plan(blank, turn);
      const faults = plain.faults.map((fault, at) => ({ ...fault, params: { excess: itemAt(excesses, at) } }));
      const sizes = last.length > 0 && { valueBytes: workload.valueBytesMax };
      return { ...plain, faults, settings: { ...plain.settings, ...sizes } };
    };
    return { name: OF_EXCESS, share: 0, isLong: true, plan };
  }

  choose(array: CoveringArray, draw: Stream, targets: Targets, count = ROUNDS): Levels[] {
    const patterns = draw.shuffle(REPAIRS).flatMap((repair) => [{ ...IN_REPAIRS, ...repair }, {}]);
    return this.fitting(patterns.slice(0, count), draw, array, targets);
  }

  /** The first runs of a costly system have fewer rounds. `earlier` counts the runs before this one. */
  countAfter(earlier: number): number {
    const pairs = partsOfShortRun(this.repertoire.ground, 2 * ROUND_US);
    return Math.min(ROUNDS, 2 * (pairs + earlier));
  }

  /** One round for each pattern. The levels that it does not name are free. */
  fitting(
    patterns: readonly Partial<Choices>[],
    draw: Stream,
    array = new CoveringArray(),
    targets = new Targets(),
  ): Levels[] {
    const rounds: Levels[] = [];
    for (const pattern of patterns)
      rounds.push(array.next(narrowed(this.choicesAfter(rounds), pattern), draw, targets));
    return rounds;
  }

  /** Whether a round with these parameters can still come after those. */
  mayFollow(earlier: readonly Levels[], params: FaultPlan['params']): boolean {
    const choices = this.choicesAfter(earlier);
    const isLeft = (name: Dimension): boolean => choices[name].some((level) => level === (params[name] ?? PLAIN[name]));
    return DIMENSIONS.every(isLeft) && (params['actionName'] !== REMOVE || this.mayRemove(earlier.length));
  }

  anyProof(draw: Stream): Pick<Levels, 'restart' | 'proof'> {
    return { restart: draw.pick(this.possible.restart), proof: draw.pick(this.possible.proof) };
  }

  get anyRestart(): Pick<Levels, 'restart'> {
    return { restart: this.possible.restart.at(-1)! };
  }

  /** Some levels use something up: the newcomers, the voters that may leave for good, and the writes of a run. */
  private choicesAfter(earlier: readonly Levels[]): Choices {
    const { possible, repertoire } = this;
    const { canAdd, canRemove, newcomers, learners } = repertoire;
    const joins = earlier.filter(({ who, members }) => who === 'newcomer' || members === 'changed').length;
    const mayJoin = (canAdd && canRemove) || joins < newcomers.length;
    const mayLeave = this.mayRemove(earlier.length);
    const hasLearner = learners.length > 0 && !repertoire.admissions.includes(PROMOTE);
    const mayBurst = earlier.filter(({ writes }) => writes === 'many').length < repertoire.burstsMax;
    return {
      ...possible,
      who: possible.who.filter((who) => (who === 'newcomer' ? mayJoin || hasLearner : who !== 'removed' || mayLeave)),
      members: mayJoin || mayLeave ? possible.members : [PLAIN.members],
      writes: mayBurst ? possible.writes : [PLAIN.writes],
    };
  }

  /** A voter leaves for good only where no further round needs it. */
  private mayRemove(at: number): boolean {
    const { canAdd, canRemove, voterCount } = this.repertoire;
    return canRemove && (canAdd || at >= ROUNDS - ((voterCount - 1) >> 1));
  }

  private faultOf(levels: Levels, at: number, draw: Stream): FaultPlan {
    const { moves, ground, transfers } = this.repertoire;
    const kinds = kindsOfWay(allowedBy(moves.kinds, CLUSTER_KINDS), CLUSTER_KINDS, levels.away);
    const canJoin = levels.who === 'newcomer' || levels.action === 'under-way';
    const isUseful = (name: string): boolean =>
      name === REMOVE ? this.mayRemove(at) : canJoin || (name !== ADD && name !== PROMOTE);
    const names = actionsOf(ground.definition).filter(isUseful);
    const chosen: Levels = names.length > 0 ? levels : { ...levels, action: 'none' };
    const unusual = DIMENSIONS.filter((name) => chosen[name] !== PLAIN[name]);
    const params = {
      ...Object.fromEntries(unusual.map((name) => [name, chosen[name]])),
      ...(kinds.length > 1 && { awayFault: draw.pick(kinds) }),
      ...(chosen.action !== 'none' && { actionName: draw.pick(names) }),
      ...(transfers.length > 0 && { transfer: draw.pick(transfers) }),
    };
    return { label: `round-${at + 1}`, kind: ROUND, trigger: moves.after(0), target: EVERYBODY, durationUs: 0, params };
  }

  private settings(draw: Stream): NonNullable<RunPlan['settings']> {
    const { ground, hasFiles, actionTimeoutMs } = this.repertoire;
    const workload = ground.definition.workload!;
    return {
      ...(hasFiles && draw.chance(2, 3) && { unsynced: 'lost' }),
      clients: clientNames(workload).length,
      // An adapter may first ask the node that is away.
      [ACTION_TIMEOUT]: actionTimeoutMs + workload.timeoutMs,
    };
  }
}

export class RoundRuns implements Deriver {
  readonly kind = 'round';
  readonly strategy = STRATEGY;
  readonly share = OF_CLUSTERS.round;
  readonly needsNoResults = true;
  private readonly plans: RoundPlans;
  private readonly planOf: PlanOf;
  private readonly array = new CoveringArray();
  private readonly underWay = new Map<string, readonly Levels[]>();
  private runs = 0;

  constructor(plans: RoundPlans, planOf: PlanOf) {
    this.plans = plans;
    this.planOf = planOf;
  }

  learn(lesson: Lesson, targets: Targets): void {
    const tried = new Set(countsAsTried(lesson) ? roundsIn(lesson, 'rounds').flatMap(pairsAndTriples) : []);
    for (const key of tried) targets.get('levels', key).reach(1).try();
    for (const round of this.underWay.get(lesson.derived ?? '') ?? []) this.array.settle(round, tried);
    this.underWay.delete(lesson.derived ?? '');
    for (const [key, count] of triedMessagesOf(lesson)) targets.get('message point', key).reach(count).try(count);
  }

  derive(name: string, drawOf: (label: string) => Stream, targets: Targets): RunPlan {
    const draw = drawOf(this.kind);
    const { count, index } = targets.shard;
    const earlier = targets.get('levels', ALL_RUNS).reach(1).try().tries - 1;
    // The shards take turns.
    const excess = (earlier * count + index + 1) % EXCESS_ONE_IN === 0 ? this.plans.excessStrategy() : undefined;
    if (excess !== undefined) return this.planOf(excess, draw.int(1, 0x7fff_ffff));
    const rounds = this.plans.choose(this.array, draw, targets, this.plans.countAfter(this.runs++));
    this.underWay.set(name, rounds);
    return this.planOf(this.plans.strategy(rounds, targets), draw.int(1, 0x7fff_ffff));
  }
}
