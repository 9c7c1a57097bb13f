import type { Deriver } from '../../engine/deriver.ts';
import type { System } from '../../engine/system.ts';
import { SPARES_INVARIANTS } from '../../plan/losses.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Resolved } from '../definition/defaults.ts';
import type { Traffic } from './aimed.ts';
import type { Baseline, Generated } from './draw.ts';

/** What the planner knows of a system. */
export interface Ground {
  readonly definition: Resolved;
  readonly baseline: Baseline;
  readonly traffic: Traffic;
  /** The outside hosts, each with the kinds of its faults that the definition allows. */
  readonly outside?: readonly { readonly host: number; readonly name: string; readonly kinds: readonly string[] }[];
}

/** A pure function. It takes its random choices from a stream of its own, so that it changes no other step's. */
export type Step = (plan: RunPlan) => RunPlan;

/** A way to choose faults. `--strategy NAME` takes it alone, and the default gives it `share` seeds of each cycle. */
export interface Strategy {
  readonly name: string;
  readonly share: number;
  /** Its plans wait for several recoveries anyway, so they get no further episodes. */
  readonly isLong?: true;
  /** `turn` rises by one with each plan of this strategy in a search. */
  plan(blank: RunPlan, turn: number): RunPlan;
  /** What a search with this strategy alone adds to its seeds. */
  deriver?(planOf: PlanOf): Deriver;
}

/** Makes the plan of a derived run. */
export type PlanOf = (strategy: Strategy, seed: number) => RunPlan;

/** What a replicated system adds to the planner. */
export interface ClusterSearch {
  /** Aims randomly generated faults at roles and elections. */
  aim(generated: Generated): RunPlan;
  /** Completes a plan of the strategy with this name. */
  complete(plan: RunPlan, strategy: string): RunPlan;
  /** Joins the plans of several seeds, where that pays. */
  inEpisodes?(single: Step): Step;
  /** Only a system with a workload has these three. A series repeats activities, so that a run can hit their crash points. */
  readonly series?: readonly Strategy[];
  derivers?(planOf: PlanOf, planOfSeed: System['draw']): Deriver[];
  readonly strategies?: readonly Strategy[];
}

/**
 * The setting of plans whose faults may outlast `durationMs`. The workload goes on until they are over, and the nodes
 * have been left alone for so many microseconds.
 */
export const CALM = 'calmUs';

/** The setting for how long an action may take. While one waits for a node that has lost power, no other can begin. */
export const ACTION_TIMEOUT = 'actionMs';

/** The setting for how many turns the watchers of a workload leave out between their polls. */
export const WATCH_SKIPS = 'watchSkips';

/** With this setting, one lease is renewed for as long as the clients work. */
export const KEEPS_LEASE = 'keepsLease';

/** With this setting, a client whose operation was refused goes on after so many milliseconds. Retests use it. */
export const RETRY = 'retryMs';

/** With this setting, clients read what a failed operation has left in doubt before they write again. Retests use it. */
export const READS_BACK = 'readsBack';

/** With this setting and `calmUs`, the workload may end after so many milliseconds, before `durationMs`. Retests use it. */
const LEAST_WORK = 'leastWorkMs';

export const PLANNER_SETTINGS = {
  [SPARES_INVARIANTS]: '',
  [RETRY]: 0,
  [READS_BACK]: 0,
  [LEAST_WORK]: 0,
  [WATCH_SKIPS]: 0,
  [KEEPS_LEASE]: 0,
  [CALM]: 0,
  [ACTION_TIMEOUT]: 20_000,
};

/** How long the clients work, even if all faults are over. */
export function leastWorkUs({ settings }: RunPlan, { durationMs }: Resolved): Us {
  return Math.min(durationMs, Number(settings?.[LEAST_WORK]) || Infinity) * MS;
}
