/** The source of the runs that aim faults at rare steps. A few of its runs learn the steps, and the others arm only the chosen ones. */

import type { Deriver, Lesson } from '../../engine/deriver.ts';
import type { Targets } from '../../faults/search/targets.ts';
import { OF_CLUSTERS, OF_RARE_STEPS, RARE_AFTER_RUNS, type Share } from '../../faults/search/weights.ts';
import { CHOSEN } from '../../plan/chosen-values.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { KnownSteps, RARE_STEPS, type RareStep, type Reaction, sightingsIn, stepKey } from '../../plan/rare-steps.ts';
import { type Choices, type Levels, PLAIN } from '../../plan/rounds.ts';
import { countsAsTried } from '../../plan/tried.ts';
import { type Stream, stream } from '../../sim/random.ts';
import type { PlanOf, Strategy } from '../../system/planner/strategy.ts';
import { ROUNDS, type RoundPlans } from './round-runs.ts';

/** A later round must get to the same step with another seed, so these rounds have no levels that depend much on chance. */
const SIMPLE: Partial<Choices> = {
  away: ['cut', 'pause', 'kill', 'power', 'shutdown', 'crash-point'],
  request: ['none', 'in-flight'],
  link: ['fast', 'reset'],
  traffic: ['idle', 'usual'],
  back: ['clean', 'election'],
  restart: ['no'],
  proof: ['converge'],
  messages: ['on-time'],
};
const REPAIR: Partial<Choices> = { action: ['none'], members: ['same'], link: ['reset'], back: ['clean'] };
const PATTERNS: readonly Partial<Choices>[] = [
  { ...REPAIR, who: ['follower'], writes: ['many'] },
  { ...REPAIR, who: ['short-tail'], writes: ['few'] },
  { ...REPAIR, who: ['long-tail'], writes: ['many'] },
  { writes: ['few'], action: ['under-way'] },
  { writes: ['few'], members: ['changed'] },
  {},
];
const THIRD_SURVEY_AFTER = 8;
/** A survey costs as much as three other runs, so the default search makes one only after so many runs of this source. */
const isSurveyAfter = (runs: number): boolean =>
  runs < 2 || (runs >= THIRD_SURVEY_AFTER && Number.isInteger(Math.log2(runs / THIRD_SURVEY_AFTER) / 2));
/** The table counts the runs of all sources under this key, so that short campaigns in a row get to the rare steps too. */
const ALL_RUNS = 'runs';
/** A pair whose run has checked nothing counts as so much of a try. */
const MISS = 1 / 2;
/**
 * While a file call is pending in the background, the node handles other events, and what the call finds at its end may not
 * be what it has left. These reactions have many courses there, so they get two rounds of three, in these proportions.
 */
const IN_BACKGROUND: Partial<Record<Reaction, number>> = { hold: 3, shutdown: 1, 'hold-error': 1 };

/** A round that has passed a place. */
interface Way {
  readonly params: FaultPlan['params'];
  readonly passes: number;
  /** The values of the user's settings in its run, as JSON. */
  readonly settings: string;
}

interface Pair {
  readonly step: RareStep;
  readonly reaction: Reaction;
  readonly tries: number;
}

const levelsOf = (params: FaultPlan['params']): Levels => ({ ...PLAIN, ...params }) as Levels;

/** Its seeds are surveys. Undefined unless the nodes are programs that can have rounds. */
export function rareStrategy(rounds: RoundPlans, arePrograms: boolean): Strategy | undefined {
  if (!rounds.arePossible || !arePrograms) return undefined;
  const plan: Strategy['plan'] = (blank, turn) => {
    const draw = stream(blank.seed, RARE_STEPS);
    const patterns = draw.shuffle(PATTERNS).map((pattern) => ({ ...SIMPLE, ...pattern }));
    const plain = rounds.strategy(rounds.fitting(patterns, draw)).plan(blank, turn);
    return { ...plain, faults: plain.faults.map((each) => ({ ...each, params: { ...each.params, survey: 'yes' } })) };
  };
  const strategy = { name: RARE_STEPS, share: 0, isLong: true, plan } as const;
  return { ...strategy, deriver: (planOf) => new RareRuns(rounds, undefined, planOf) };
}

export class RareRuns implements Deriver {
  readonly kind = 'rare';
  readonly strategy = RARE_STEPS;
  readonly share: Share;
  private readonly rounds: RoundPlans;
  private readonly survey: Strategy | undefined;
  private readonly planOf: PlanOf;
  private readonly known = new KnownSteps();
  private readonly ways = new Map<string, Way[]>();
  /** By the name of a run: the keys that it aims at. */
  private readonly underWay = new Map<string, readonly string[]>();
  private readonly background = new Set<string>();
  /** The names of the surveys under way. */
  private readonly surveys = new Set<string>();
  private hasLostSurvey = false;
  private runs = 0;

  /** Without `survey`, the seeds of the search are the surveys. */
  constructor(rounds: RoundPlans, survey: Strategy | undefined, planOf: PlanOf) {
    this.rounds = rounds;
    this.survey = survey;
    this.planOf = planOf;
    this.share = survey === undefined ? OF_RARE_STEPS : OF_CLUSTERS.rare;
  }

  learn(lesson: Lesson, targets: Targets): void {
    targets.get('rare step', ALL_RUNS).reach(1).try();
    this.learnSteps(lesson, targets);
    if (this.surveys.delete(lesson.derived ?? '')) this.hasLostSurvey = lesson.verdict !== 'passed';
    // A step that cannot be reached must not take ever more rounds, so a miss counts as a try. So does the cause of an accepted failure.
    const tried = (lesson.facts?.stepFaults ?? [])
      .filter(({ outcome }) => (countsAsTried(lesson) ? outcome !== 'open' : outcome === 'open'))
      .map(({ reaction, place }) => stepKey(reaction, place));
    for (const key of tried) targets.get('rare step', key).reach(1).try();
    for (const key of this.underWay.get(lesson.derived ?? '') ?? [])
      if (!tried.includes(key)) targets.get('rare step', key).misses++;
    this.underWay.delete(lesson.derived ?? '');
  }

  derive(name: string, drawOf: (label: string) => Stream, targets: Targets): RunPlan | null {
    const { survey, runs } = this;
    const draw = drawOf(this.kind);
    const seed = draw.int(1, 0x7fff_ffff);
    const { tries: earlier } = targets.get('rare step', ALL_RUNS);
    if (survey !== undefined && earlier * targets.shard.count < RARE_AFTER_RUNS) return null;
    // Without any step the source would make no further run, and so never get to its next survey.
    const isStuck = this.hasLostSurvey && this.surveys.size + this.known.all.length === 0 && runs < THIRD_SURVEY_AFTER;
    const isSurvey = survey !== undefined && (isSurveyAfter(runs) || isStuck);
    if (isSurvey) this.surveys.add(name);
    const plan = isSurvey ? this.planOf(survey, seed) : this.aimed(name, seed, draw, targets);
    if (plan !== null) this.runs++;
    return plan;
  }

  private learnSteps(lesson: Lesson, targets: Targets): void {
    const sightings = sightingsIn(lesson);
    if (sightings.length === 0) return;
    for (const { place } of lesson.facts?.backgroundSteps ?? []) this.background.add(place);
    const { faults, settings = {} } = lesson.plan();
    const chosen = Object.entries(settings).filter(([name]) => name.startsWith(CHOSEN));
    for (const sighting of sightings) {
      this.known.add(sighting);
      const ways = [...sighting.passes].map(([label, passes]): Way => {
        const { survey: _, ...params } = faults.find((each) => each.label === label)!.params;
        return { params, passes, settings: JSON.stringify(Object.fromEntries(chosen.sort())) };
      });
      for (const place of sighting.places) {
        this.ways.set(place, [...(this.ways.get(place) ?? []), ...ways]);
        // The tries of a function that is still in the program must outlast a long sweep.
        for (const reaction of sighting.reactions) targets.find('rare step', stepKey(reaction, place))?.reach(1);
      }
    }
  }

  private aimed(name: string, seed: number, draw: Stream, targets: Targets): RunPlan | null {
    const rounds: FaultPlan['params'][] = [];
    let settings: string | undefined;
    for (const { step, reaction } of this.inTurn(this.leastTriedFirst(draw, targets))) {
      // The functions of a step may lie before or after its file calls, and in different threads.
      const place = draw.pick(this.placesFor(step, reaction));
      const fits = (way: Way): boolean =>
        way.settings === (settings ?? way.settings) && this.rounds.mayFollow(rounds.map(levelsOf), way.params);
      const ways = this.ways.get(place)!.filter(fits);
      if (ways.length === 0) continue;
      // A round with fewer unusual levels is mostly the quicker one.
      const [way] = [draw.pick(ways), draw.pick(ways)].sort((one, other) => sizeOf(one) - sizeOf(other)) as [Way, Way];
      const nth = draw.chance(1, 2) ? 1 : draw.int(1, draw.int(1, way.passes));
      const proof = draw.chance(1, 3) && this.rounds.anyProof(draw);
      // Only a restart shows whether the disk has what the node believes.
      const restart = reaction === 'hold' && draw.chance(1, 2) && this.rounds.anyRestart;
      settings = way.settings;
      if (rounds.push({ ...way.params, ...proof, ...restart, step: place, nth, reaction }) === ROUNDS) break;
    }
    if (settings === undefined) return null;
    this.underWay.set(
      name,
      rounds.map(({ reaction, step }) => stepKey(`${reaction}`, `${step}`)),
    );
    return this.planOf(this.strategyOf(rounds, JSON.parse(settings)), seed);
  }

  private strategyOf(rounds: readonly FaultPlan['params'][], settings: RunPlan['settings']): Strategy {
    const plain = this.rounds.strategy(rounds.map(levelsOf));
    const plan: Strategy['plan'] = (blank, turn) => {
      const made = plain.plan(blank, turn);
      const faults = made.faults.map((fault, at) => ({ ...fault, params: rounds[at]! }));
      return { ...made, faults, settings: { ...made.settings, ...settings } };
    };
    return { ...plain, plan };
  }

  /** Those of its places that lead to a call in the background, if that is what the reaction is for. */
  private placesFor({ places }: RareStep, reaction: Reaction): readonly string[] {
    const leading = places.filter((place) => this.background.has(place));
    return reaction in IN_BACKGROUND && leading.length > 0 ? leading : places;
  }

  /** Two pairs in the background come before each other one. Among them, a step that runs seldom gets more tries. */
  private inTurn(pairs: readonly Pair[]): Pair[] {
    const isFavoured = ({ step, reaction }: Pair): boolean =>
      reaction in IN_BACKGROUND && step.places.some((place) => this.background.has(place));
    const dueOf = ({ step, reaction, tries }: Pair): number => {
      const passes = this.ways.get(step.places[0]!)!.reduce((sum, way) => sum + way.passes, 0);
      return ((tries + 1 / 2) * Math.log2(4 + passes)) / IN_BACKGROUND[reaction]!;
    };
    const dues = new Map(pairs.filter(isFavoured).map((pair) => [pair, dueOf(pair)]));
    const favoured = [...dues.keys()].sort((one, other) => dues.get(one)! - dues.get(other)!);
    const others = pairs.filter((pair) => !dues.has(pair));
    return pairs.map(
      (_, at) => (at % 3 === 2 ? (others.shift() ?? favoured.shift()) : (favoured.shift() ?? others.shift()))!,
    );
  }

  /** Among pairs with equal tries, those of this shard come first, and then the steps that have met the fewest faults. */
  private leastTriedFirst(draw: Stream, targets: Targets): Pair[] {
    const planned = new Set([...this.underWay.values()].flat());
    const triesOf = (key: string): number => {
      const { tries = 0, misses = 0 } = targets.find('rare step', key) ?? {};
      return tries + MISS * misses + Number(planned.has(key));
    };
    const pairs = this.known.all.flatMap((step) => {
      const keys = step.reactions.map((reaction) => step.places.map((place) => stepKey(reaction, place)));
      const tries = keys.map((each) => each.reduce((sum, key) => sum + triesOf(key), 0));
      const ofStep = tries.reduce((sum, each) => sum + each, 0);
      return step.reactions.map((reaction, at) => {
        const foreign = Number(!targets.isOwn(keys[at]![0]!));
        return { step, reaction, tries: tries[at]!, foreign, ofStep };
      });
    });
    return draw
      .shuffle(pairs)
      .toSorted((one, other) => one.tries - other.tries || one.foreign - other.foreign || one.ofStep - other.ofStep);
  }
}

const sizeOf = ({ params }: Way): number => Object.keys(params).length;
