/** The source of the rounds that hit message points. Its runs get the tries of each point, and prefer the least tried. */
import type { Deriver, Lesson } from '../../engine/deriver.ts';
import { Targets } from '../../faults/search/targets.ts';
import { OF_CLUSTERS } from '../../faults/search/weights.ts';
import { triedMessagesOf } from '../../plan/message-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Choices, Levels } from '../../plan/rounds.ts';
import { type Stream, stream } from '../../sim/random.ts';
import type { PlanOf, Strategy } from '../../system/planner/strategy.ts';
import { CoveringArray } from './covering-array.ts';
import { AT_ONCE, type RoundPlans } from './round-runs.ts';

const STRATEGY = 'messages';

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

/** The rounds of one run. The levels that are not named here are free. */
const PATTERNS: readonly Partial<Choices>[] = [
  { ...UNDER_ONE_LEADER, who: ['follower'], writes: ['many'], members: ['same'] },
  { ...UNDER_ONE_LEADER, writes: ['few'] },
  { back: ['messages'] },
  { back: ['late-message'], away: AT_ONCE, action: ['none'] },
  // The connections of the old leader must outlast its absence, or the held message would go nowhere.
  { who: ['leader'], request: ['held'], away: ['cut', 'pause'], action: ['none'], writes: ['few'], back: ['messages'] },
  { request: ['held'] },
];

/** With `messageTries`, the rounds of a plan choose their hits. */
function strategyOf(rounds: RoundPlans, levelsOf: (seed: number) => readonly Levels[], targets: Targets): Strategy {
  const messageTries = Object.fromEntries(targets.all('message point').map(({ key, tries }) => [key, tries]));
  const plan: Strategy['plan'] = (blank, turn) => ({
    ...rounds.strategy(levelsOf(blank.seed)).plan(blank, turn),
    messageTries,
  });
  return { name: STRATEGY, share: 0, isLong: true, plan };
}

/** Its levels and hits follow from the seed alone. Undefined unless the config allows message points. */
export function messageStrategy(rounds: RoundPlans): Strategy | undefined {
  if (!rounds.canHitMessages) return undefined;
  const none = new Targets();
  return strategyOf(
    rounds,
    (seed) => rounds.withMessages(PATTERNS, new CoveringArray(), stream(seed, STRATEGY), none),
    none,
  );
}

export class MessageRuns implements Deriver {
  readonly kind = 'message';
  readonly strategy = STRATEGY;
  readonly share = OF_CLUSTERS.message;
  readonly needsNoResults = true;
  private readonly rounds: RoundPlans;
  private readonly planOf: PlanOf;
  private readonly array = new CoveringArray();

  constructor(rounds: RoundPlans, planOf: PlanOf) {
    this.rounds = rounds;
    this.planOf = planOf;
  }

  learn(lesson: Lesson, targets: Targets): void {
    for (const [key, count] of triedMessagesOf(lesson)) targets.get('message point', key).reach(count).try(count);
  }

  derive(_name: string, drawOf: (label: string) => Stream, targets: Targets): RunPlan {
    const draw = drawOf(this.kind);
    const levels = this.rounds.withMessages(PATTERNS, this.array, draw, targets);
    return this.planOf(
      strategyOf(this.rounds, () => levels, targets),
      draw.int(1, 0x7fff_ffff),
    );
  }
}
