/** The plans of the walk through memberships, and their source. src/replicated/rounds/walk takes the steps. */
import type { Deriver } from '../../engine/deriver.ts';
import { OF_CLUSTERS } from '../../faults/search/weights.ts';
import { STEPS_MAX, type Trouble, type WalkParams } from '../../plan/member-walk.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { type Levels, PLAIN } from '../../plan/rounds.ts';
import { itemAt } from '../../sim/invariant.ts';
import { type Stream, stream } from '../../sim/random.ts';
import type { PlanOf, Strategy } from '../../system/planner/strategy.ts';
import { CUT, DELAY, KILL, PAUSE, POWER_LOSS } from '../rounds/levels.ts';
import type { Repertoire } from './repertoire.ts';
import { ROUNDS, type RoundPlans } from './round-runs.ts';

const STRATEGY = 'members';
/** These do most harm where the others can go on without the node that they take away. */
const NEED_QUORUM: readonly Trouble[] = ['stranded-leader', 'minority', 'absent-peer', 'election'];
/** The file calls of the usual writes would be hit before those of the change. */
const AT_FILE_CALLS: readonly Trouble[] = ['crash-points', 'late-return', 'interrupted-vote'];
/** These leave a node with other members than its peers have. After many writes, only a snapshot can put that right. */
const LEAVE_BEHIND: readonly Trouble[] = ['absent-peer', 'stranded-leader', 'minority'];

/** A vote or a change may be up to three records, each with two syncs. Either list has a moment between any two of them. */
const SYNCS = [
  [2, 4, 6],
  [3, 5],
];

type Leg = Pick<WalkParams, 'change' | 'fromVoters'>;

function fits(trouble: Trouble, { change, fromVoters }: Leg, draw: Stream): boolean {
  // With more voters, one wrong vote elects nobody.
  if (trouble === 'interrupted-vote') return fromVoters === 3;
  if (trouble === 'restarts' || trouble === 'late-return') return fromVoters >= (change === 'remove' ? 4 : 3);
  if (trouble === 'early-transfer') return change === 'add';
  return fromVoters >= 3 || !NEED_QUORUM.includes(trouble) || draw.chance(1, 4);
}

export class MemberWalks {
  private readonly rounds: RoundPlans;
  private readonly repertoire: Repertoire;

  constructor(rounds: RoundPlans, repertoire: Repertoire) {
    this.rounds = rounds;
    this.repertoire = repertoire;
  }

  get arePossible(): boolean {
    return this.least < this.most;
  }

  /** The first runs of a costly system are shorter. `earlier` counts the runs before this one. */
  strategy(earlier?: number): Strategy {
    const count = 2 * (earlier === undefined ? ROUNDS : this.rounds.countAfter(earlier));
    const plan: Strategy['plan'] = (blank, turn) => {
      const draw = stream(blank.seed, STRATEGY);
      const walks = this.withTroubles(this.path(draw, count), draw);
      const plain = this.rounds.strategy(this.levelsFor(walks, draw)).plan(blank, turn);
      const faults = plain.faults.map((round, at) => ({ ...round, params: { ...round.params, ...itemAt(walks, at) } }));
      return { ...plain, faults };
    };
    return { name: STRATEGY, share: 0, isLong: true, plan };
  }

  private get canReturn(): boolean {
    return this.repertoire.canAdd && this.repertoire.canRemove;
  }

  private get most(): number {
    return this.repertoire.voterCount + this.repertoire.newcomers.length;
  }

  /** `mayRemove` of the members has the reason for the limit. */
  private get least(): number {
    const { canRemove, voterCount, ground } = this.repertoire;
    if (!canRemove) return voterCount;
    return ground.definition.wipeBeforeAdd ? Math.min(voterCount, (this.most >> 1) + 1) : 1;
  }

  /** The size swings between its limits. Later swings mostly turn earlier, because a larger cluster has more to get wrong. */
  private path(draw: Stream, count: number): Leg[] {
    const { least, most, canReturn, repertoire } = this;
    const legs: Leg[] = [];
    // A walk that is too short for a whole swing must not always have the same part of it.
    let size = canReturn && 2 * (most - least) > count ? draw.int(least, most) : repertoire.voterCount;
    let goal = size < most && (!canReturn || draw.chance(1, 2)) ? most : least;
    let lowest = size;
    while (legs.length < count) {
      if (size === goal && size < most && !canReturn) break;
      if (size === goal && size < most) goal = most;
      else if (size === goal && (!canReturn || lowest > least)) goal = least;
      else if (size === goal) goal = draw.pick([most - 1, most - 1, draw.int(least, most - 1)]);
      const mayHandOver = size > 1 && repertoire.transfers.length > 0 && legs.length > 0;
      const change = mayHandOver && draw.chance(1, 6) ? 'transfer' : goal < size ? 'remove' : 'add';
      legs.push({ change, fromVoters: size });
      size += { remove: -1, add: 1, transfer: 0 }[change];
      lowest = Math.min(lowest, size);
      if (size === least && !canReturn && change === 'remove') break;
      if (size === most && !repertoire.canRemove) break;
    }
    return legs;
  }

  /** The troubles are dealt like cards, so that one plan has most of them. */
  private withTroubles(legs: readonly Leg[], draw: Stream): WalkParams[] {
    let deck = legs.flatMap(() => draw.shuffle(this.troubles));
    // Only restarts show what a removed node can do, and few removals leave enough voters for them. So one of those is set aside.
    const removals = legs.filter(({ change, fromVoters }) => change === 'remove' && fromVoters >= 4);
    const [aside] = deck.includes('restarts') ? draw.shuffle(removals) : [];
    const deal = (leg: Leg): WalkParams[] => {
      const at = deck.findIndex((each) => (leg === aside ? each === 'restarts' : fits(each, leg, draw)));
      const meets = itemAt(deck.splice(at, 1), 0);
      const single = { ...leg, meets, steps: 1, ifBusy: 'wait' } as const;
      // These come once in a plan, with a round for each moment of the kill.
      if (meets === 'interrupted-vote' || meets === 'late-return') {
        deck = deck.filter((each) => each !== meets);
        const kills = draw.pick(SYNCS).map((nth) => ({ ...single, nth }));
        if (meets === 'late-return') return this.canReturn ? kills : [draw.pick(kills)];
        // The change of this leg is left to the next card.
        return [...kills.map((each) => ({ ...each, change: 'transfer' as const })), ...deal(leg)];
      }
      if (meets === 'restarts') return [single];
      const isHasty = meets === 'slow-leader' || meets === 'minority';
      const steps = isHasty || draw.chance(1, 3) ? draw.pick([2, 2, draw.int(2, STEPS_MAX)]) : 1;
      return [{ ...leg, meets, steps, ifBusy: steps > 1 && (isHasty || draw.chance(1, 2)) ? 'overlap' : 'wait' }];
    };
    return legs.flatMap(deal);
  }

  private get troubles(): Trouble[] {
    const { moves, absences, restarts, crashPoint, transfers, ground } = this.repertoire;
    const hasLeader = ground.baseline.hasLeader === true;
    const [canCut, canFail] = [moves.kinds.includes(CUT), absences.length + restarts.length > 0];
    const canHold = hasLeader && moves.kinds.includes(KILL) && moves.kinds.includes(PAUSE);
    const counts: Readonly<Record<Trouble, number>> = {
      nothing: 1,
      fault: Number(canFail),
      'crash-points': crashPoint.length,
      'late-return': hasLeader && canCut && moves.kinds.includes(KILL) ? 2 * crashPoint.length : 0,
      'power-loss': moves.allowed(POWER_LOSS).length,
      'absent-node': Number(absences.length > 0),
      'early-transfer': canCut && transfers.length > 0 ? 2 : 0,
      'absent-peer': Number(absences.length > 0),
      election: Number(hasLeader && canFail),
      'slow-leader': moves.allowed(DELAY).length,
      'stranded-leader': 3 * Number(canCut),
      minority: 2 * Number(canCut),
      restarts: Number(canHold),
      'interrupted-vote': canHold && canCut && transfers.length > 0 ? 3 * crashPoint.length : 0,
    };
    return Object.entries(counts).flatMap(([trouble, count]) => Array<Trouble>(count).fill(trouble as Trouble));
  }

  private levelsFor(walks: readonly WalkParams[], draw: Stream): Levels[] {
    const { burstMax, burstsMax, ground } = this.repertoire;
    let burstsLeft = burstMax > 0 ? burstsMax : 0;
    return walks.map(({ change, meets }) => ({
      ...PLAIN,
      ...this.rounds.anyProof(draw),
      ...(change === 'remove' && ground.baseline.hasLeader && draw.chance(1, 3) && { who: 'leader' }),
      ...(draw.chance(1, LEAVE_BEHIND.includes(meets) ? 2 : 4) && burstsLeft-- > 0 && { writes: 'many' }),
      ...(!AT_FILE_CALLS.includes(meets) && draw.chance(1, 3) && { traffic: 'usual' }),
    }));
  }
}

export class MemberRuns implements Deriver {
  readonly kind = STRATEGY;
  readonly strategy = STRATEGY;
  readonly share = OF_CLUSTERS.members;
  readonly needsNoResults = true;
  private readonly walks: MemberWalks;
  private readonly planOf: PlanOf;
  private runs = 0;

  constructor(walks: MemberWalks, planOf: PlanOf) {
    this.walks = walks;
    this.planOf = planOf;
  }

  derive(_name: string, drawOf: (label: string) => Stream): RunPlan {
    return this.planOf(this.walks.strategy(this.runs++), drawOf(this.kind).int(1, 0x7fff_ffff));
  }
}
