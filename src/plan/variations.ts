/** The one runner for the changed plans of a failure. It has a deadline, and makes no run whose result is known. */
import type { RunPlan } from './plan.ts';
import { planText } from './read.ts';
import type { RunResult } from './result.ts';
import { UserError } from './user-error.ts';

/** The options of a run that matter here. */
interface Asked {
  readonly recording: boolean;
  readonly recordDecisions?: boolean;
  readonly stopAt?: object;
  readonly pauses?: object;
  readonly mustStop?: (() => boolean) | undefined;
}

interface Ended {
  readonly result: RunResult;
  readonly records: readonly unknown[];
}

export interface VariationRun<Options, Outcome> {
  (plan: RunPlan, options: Options): Promise<Outcome>;
  /** The result of this plan, if it has already run to its end. */
  known?(plan: RunPlan): RunResult | undefined;
}

/** Results by the texts of their plans, the latest last. */
export type KnownRuns = readonly (readonly [plan: string, result: RunResult])[];

/** An explanation asks about the smallest plan, whose variations are the latest. */
const KEPT_MAX = 64;

const keyOf = (plan: RunPlan): string =>
  planText({ ...plan, limits: { ...plan.limits, eventsMax: 0, virtualUsMax: 0 } });

export class Variations<Options extends Asked, Outcome extends Ended> {
  private readonly run: VariationRun<Options, Outcome>;
  private readonly kept: Map<string, RunResult>;

  /** `earlier` must come from the same build and the same config. */
  constructor(run: VariationRun<Options, Outcome>, earlier: KnownRuns = []) {
    this.run = run;
    this.kept = new Map(earlier);
  }

  get knownRuns(): KnownRuns {
    return [...this.kept];
  }

  /**
   * Its runs reject with a `UserError` if they have not ended when the time is over, and so show nothing. A plan whose
   * result is known does not run again, unless its trace, its decisions or pauses are asked for. Only the result is known.
   */
  until(isOver: () => boolean): VariationRun<Options, Outcome> {
    const run = async (plan: RunPlan, options: Options): Promise<Outcome> => {
      const known = options.recording || options.recordDecisions || options.pauses ? undefined : this.known(plan);
      if (known !== undefined) return { result: known, records: [] } as Ended as Outcome;
      const outcome = isOver() ? undefined : await this.run(plan, { ...options, mustStop: isOver });
      if (outcome === undefined || isOver()) throw new UserError('no time is left for further runs', 'allow more time');
      if (options.stopAt === undefined || outcome.result.verdict !== 'failed') this.keep(plan, outcome.result);
      return outcome;
    };
    return Object.assign(run, { known: (plan: RunPlan) => this.known(plan) });
  }

  /** The results of several plans in their order. `execute` gets those that are not known, and may run them in workers. */
  async batch(
    plans: readonly RunPlan[],
    execute: (plans: readonly RunPlan[]) => Promise<readonly RunResult[]>,
  ): Promise<RunResult[]> {
    const known = plans.map((plan) => this.known(plan));
    const open = plans.filter((_, at) => known[at] === undefined);
    const made = open.length === 0 ? [] : [...(await execute(open))];
    for (const [at, result] of made.entries()) this.keep(open[at]!, result);
    return known.map((result) => result ?? made.shift()!);
  }

  /** Takes a run that has ended by itself. One that a limit has ended, or that was lost, may go otherwise next time. */
  keep(plan: RunPlan, result: RunResult): void {
    const { reason } = result.leftOpen ?? result;
    if (reason === 'out-of-budget' || reason === 'crashed' || reason === 'hung') return;
    const key = keyOf(plan);
    this.kept.delete(key);
    this.kept.set(key, result);
    if (this.kept.size > KEPT_MAX) this.kept.delete(this.kept.keys().next().value!);
  }

  /** A limit that a run does not reach has no effect on it. */
  private known(plan: RunPlan): RunResult | undefined {
    const result = this.kept.get(keyOf(plan));
    const { eventsMax, virtualUsMax } = plan.limits;
    if (result === undefined || result.events >= eventsMax || result.virtualUs > virtualUsMax) return undefined;
    return { ...result, plan: { ...result.plan, limits: plan.limits } };
  }
}
