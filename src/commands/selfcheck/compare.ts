import { plantedBugs } from '../../cluster/registry/registry.ts';
import type { PlantedBug } from '../../engine/planted-bug.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { type Execute, failsAsNamed } from './hunt.ts';

export interface Contender {
  readonly name: string;
  readonly planOf: (seed: number, system: string) => RunPlan;
}

export interface CompareOptions {
  /** Only these mutants; empty: all. */
  readonly ids: readonly string[];
  /** R25: 20. */
  readonly repetitions: number;
  /** Events after which a trial ends without a kill (censored); the same for every strategy. */
  readonly eventsMax: number;
  /** Plans that are run at a time. */
  readonly batch: number;
}

/** One hunt of one strategy. `killed` false: censored, both counts are those at the end. */
interface Trial {
  readonly killed: boolean;
  readonly runs: number;
  readonly events: number;
}

/** All trials of a strategy against a mutant. */
export interface Duel {
  readonly mutant: string;
  readonly property: string;
  readonly strategy: string;
  readonly killed: number;
  /** Median over all trials with censored ones as the longest; -1 when the median trial is one of those. */
  readonly medianRuns: number;
  readonly medianEvents: number;
  readonly trials: readonly Trial[];
}

/** Seeds of two repetitions are this far apart. */
const REPETITION_DISTANCE = 1_000_000;

/**
 * Lets every strategy hunt every mutant with the same budget of events (R25): seeds to kill would flatter strategies whose
 * runs are long.
 */
export async function compareStrategies(
  contenders: readonly Contender[],
  options: CompareOptions,
  execute: Execute,
  progress: (duel: Duel) => void,
): Promise<Duel[]> {
  const duels: Duel[] = [];
  for (const mutant of plantedBugs()) {
    if (options.ids.length > 0 && !options.ids.includes(mutant.id)) continue;
    for (const contender of contenders) {
      const trials: Trial[] = [];
      for (let repetition = 0; repetition < options.repetitions; repetition++) {
        trials.push(await trial(mutant, contender, repetition, options, execute));
      }
      const duel = duelOf(mutant, contender.name, trials);
      duels.push(duel);
      progress(duel);
    }
  }
  return duels;
}

async function trial(
  mutant: ReturnType<typeof plantedBugs>[number],
  { planOf }: Contender,
  repetition: number,
  { eventsMax, batch }: CompareOptions,
  execute: Execute,
): Promise<Trial> {
  let runs = 0;
  let events = 0;
  for (let first = 1 + repetition * REPETITION_DISTANCE; ; first += batch) {
    const plans = Array.from({ length: batch }, (_none, index) => planOf(first + index, mutant.system));
    const results = await execute(plans.map((plan) => ({ ...plan, mutant: mutant.id })));
    for (const [index, result] of results.entries()) {
      runs++;
      events += result.events;
      const killed = failsAsNamed(result, mutant) && (await passesHonestly(plans[index] as RunPlan, execute));
      if (killed || events >= eventsMax) return { killed, runs, events };
    }
  }
}

async function passesHonestly(plan: RunPlan, execute: Execute): Promise<boolean> {
  const [honest] = await execute([plan]);
  return honest?.verdict === 'passed';
}

function duelOf({ id, property }: PlantedBug, strategy: string, trials: readonly Trial[]): Duel {
  const order = [...trials].sort(
    (left, right) => Number(right.killed) - Number(left.killed) || left.events - right.events || left.runs - right.runs,
  );
  const middle = order[Math.floor((order.length - 1) / 2)];
  const found = middle?.killed === true;
  return {
    mutant: id,
    property,
    strategy,
    killed: trials.filter(({ killed }) => killed).length,
    medianRuns: found ? middle.runs : -1,
    medianEvents: found ? middle.events : -1,
    trials,
  };
}
