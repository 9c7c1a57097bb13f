/**
 * The one way from a seed to a plan of a user's system. A strategy chooses the faults, and then a fixed list of steps
 * completes the plan. `explore`, `fuzz` and `gate` all get their plans here.
 */

import { hash } from 'node:crypto';
import type { Deriver } from '../../engine/deriver.ts';
import { sharedBootOf } from '../../engine/shared-boot.ts';
import type { Generator, System } from '../../engine/system.ts';
import { weighted } from '../../faults/search/moves.ts';
import { SEEDS_OF } from '../../faults/search/weights.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import type { Definition } from '../definition/definition.ts';
import { Aimed } from './aimed.ts';
import { CrashPlans } from './crash-plans.ts';
import { CrashRuns } from './crash-runs.ts';
import { drawPlan, hastened, withStrikes } from './draw.ts';
import { withEpisodes } from './episodes.ts';
import { Moves } from './moves.ts';
import { podStrategies } from './pod-plans.ts';
import type { ClusterSearch, Ground, PlanOf, Step, Strategy } from './strategy.ts';

export interface ClusterPlanner {
  search(ground: Ground, moves: Moves): ClusterSearch;
}

/** How the faults of one episode come about. */
interface Stage extends Ground {
  readonly replication?: ClusterPlanner | undefined;
  /** Adds the faults of real servers and outside hosts. A script gets only those that the definition schedules. */
  readonly withServerFaults?: ((plan: RunPlan, isScript: boolean) => RunPlan) | undefined;
}

export interface Planning extends Stage {
  /** The plan in which nothing happens. */
  blank(seed: number): RunPlan;
  readonly episodes?: number;
  /** Seeds that share a boot get these settings, and only faults that come after the boot. */
  readonly sharedBoot?: { readonly stage: Stage; settingsOf(seed: number): RunPlan['settings'] } | undefined;
  /** They add faults to the plans of the strategy `swarm`. */
  readonly swarmSteps?: readonly Step[];
  /** They complete every plan, in this order. */
  readonly steps?: readonly Step[];
}

/** The keys of a definition that say what a plan may hold. */
const PLANNED = [
  'faults',
  'clientFaults',
  'faultMsMax',
  'strikes',
  'damage',
  'nodes',
  'healQuorum',
  'rejoin',
  'bootMs',
  'startTime',
  'settings',
  'fileSystem',
  'orderedMetadata',
  'writeBack',
];

const NO_CLUSTER: ClusterSearch = { aim: ({ plan }) => plan, complete: (plan) => plan };

const SWARM = 'swarm';

type Planner = Pick<System, 'draw' | 'generators' | 'branch' | 'hasten' | 'derivers' | 'planningDigest'>;

export function plannerOf(planning: Planning): Planner {
  const { definition, blank, sharedBoot, episodes = 1, swarmSteps = [], steps = [] } = planning;
  const { strategies, branch, derivers: ofCluster, series } = searchOf(planning);
  const afterBoot = sharedBoot && searchOf(sharedBoot.stage).strategies;
  const crashPlans = new CrashPlans(planning);
  const finished: Step = (plan) => crashPlans.counting(steps.reduce((each, step) => step(each), plan));
  const planOf = (name: string, seed: number, turn: number): RunPlan => {
    const boot = sharedBoot?.settingsOf(seed);
    const strategy = (boot === undefined ? strategies : afterBoot!).find((each) => each.name === name)!;
    let plan = withEpisodes((each) => strategy.plan(blank(each), turn), seed, episodes);
    if (boot !== undefined) plan = { ...plan, settings: { ...plan.settings, ...boot } };
    if (name === SWARM) for (const step of [...swarmSteps, crashPlans.hitting, crashPlans.tearing]) plan = step(plan);
    return finished(plan);
  };
  const draw = (seed: number): RunPlan => {
    const { name, turn } = turnOf(strategies, seed);
    return planOf(name, seed, turn);
  };
  const strategyOf = (seed: number): string => turnOf(strategies, seed).name;
  const derivedPlan = (strategy: Strategy, seed: number): RunPlan => finished(strategy.plan(blank(seed), 0));
  const named = strategies.map(({ name, deriver }): Generator => {
    const derivers = deriver && { derivers: () => [deriver(derivedPlan)] };
    return { name, share: 0, draw: (seed: number) => planOf(name, seed, seed), ...derivers };
  });
  const activities = series.map((each) => (seed: number) => derivedPlan(each, seed));
  const exhaustive: Generator = {
    name: CRASH_POINTS,
    share: 0,
    draw: (seed) => crashPlans.surelyHitting(draw(seed)),
    strategyOf,
    derivers: () => [new CrashRuns(crashPlans, activities, true)],
  };
  const generators = [
    { name: 'portfolio', share: 1, draw, strategyOf },
    ...named,
    ...(crashPlans.areWanted ? [exhaustive] : []),
  ];
  const derivers = (): Deriver[] => [
    ...(crashPlans.areWanted ? [new CrashRuns(crashPlans, activities, false)] : []),
    ...ofCluster(derivedPlan, draw),
  ];
  const hasten = (plan: RunPlan): RunPlan =>
    hastened(plan, (sharedBootOf(plan) ? sharedBoot!.stage : planning).baseline);
  return {
    draw,
    hasten,
    generators,
    derivers,
    ...((crashPlans.areWanted || definition.workload) && { planningDigest: digestOf(definition.given) }),
    // The runs of a cluster are dear, and no benchmark needs its branches.
    ...(definition.workload === undefined && { branch }),
  };
}

/** Covers what a definition allows its plans. The programs and the paths of a checkout may change from night to night. */
function digestOf(definition: Definition<unknown>): string {
  const { services, clients, auditors, workload } = definition;
  const hosts = Object.keys({ ...services, ...clients, ...auditors });
  const rules = Object.entries(definition).filter(([key]) => PLANNED.includes(key));
  return hash('sha1', JSON.stringify([hosts, rules, { ...workload, adapter: '' }]));
}

/**
 * Runs of real programs are few, so the strategies take turns instead of being chosen at random. Their order changes from
 * cycle to cycle, so that none of them always gets the same kind of seed.
 */
function turnOf(strategies: readonly Strategy[], seed: number): { name: string; turn: number } {
  const lots = weighted(strategies.map((each) => [each, each.share]));
  const [cycle, place] = [Math.floor(seed / lots.length), seed % lots.length];
  const order = stream(cycle, 'strategies').shuffle(lots);
  const { name, share } = order[place]!;
  return { name, turn: cycle * share + order.slice(0, place).filter((each) => each.name === name).length };
}

type StageSearch = Required<Pick<ClusterSearch, 'strategies' | 'series' | 'derivers'> & Pick<System, 'branch'>>;

function searchOf(stage: Stage): StageSearch {
  const { definition, baseline, traffic, replication, withServerFaults = (plan) => plan } = stage;
  const aimed = new Aimed(definition, baseline, traffic);
  const moves = new Moves(stage);
  const ofCluster = replication?.search(stage, moves) ?? NO_CLUSTER;
  const { aim, complete, derivers, series = [], inEpisodes = (single: Step) => single } = ofCluster;
  const swarm: Step = (blank) => aim(aimed.draw(blank));
  const uniform: Step = (blank) =>
    aim({ plan: drawPlan(blank, definition, { ...baseline, marks: [] }), unaimed: new Set() });
  const strategies: Strategy[] = [
    { name: SWARM, share: moves.areAll ? SEEDS_OF.swarm : SEEDS_OF.swarmWithOwnFaults, plan: swarm },
    { name: 'uniform', share: 0, plan: uniform },
    ...(ofCluster.strategies ?? (moves.any.length > 0 ? [moves.mix([])] : [])),
    ...podStrategies(stage, moves),
  ];
  // Random faults of an outside host would take the place of a script's own, or call off the checks between them.
  const isScript = ({ isLong }: Strategy): boolean => isLong === true && Boolean(stage.outside?.length);
  const completed = (strategy: Strategy): Strategy => ({
    ...strategy,
    plan: (blank, turn) =>
      withServerFaults(
        withStrikes(complete(strategy.plan(blank, turn), strategy.name), definition),
        isScript(strategy),
      ),
  });
  const repeated = (strategy: Strategy): Strategy => {
    const single = completed(strategy);
    if (strategy.isLong) return single;
    return { ...strategy, plan: (blank, turn) => inEpisodes((each) => single.plan(each, turn))(blank) };
  };
  const whole =
    (planOf: PlanOf): PlanOf =>
    (strategy, seed) =>
      planOf(repeated(strategy), seed);
  const withDeriver = ({ deriver, ...strategy }: Strategy): Strategy => ({
    ...repeated(strategy),
    ...(deriver && { deriver: (planOf) => deriver(whole(planOf)) }),
  });
  return {
    strategies: strategies.map(withDeriver),
    series: series.map(completed),
    derivers: (planOf, draw) => derivers?.(whole(planOf), draw) ?? [],
    branch: (plan, point, draw) => aimed.branch(plan, point, draw),
  };
}
