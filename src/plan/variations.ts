/** Runs the changed plans of one failure, for shrinking and for the checks of its explanation. */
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

/** An explanation asks about the smallest plan, whose variations are the latest. */
const KEPT_MAX = 64;

const keyOf = (plan: RunPlan): string =>
  planText({ ...plan, limits: { ...plan.limits, eventsMax: 0, virtualUsMax: 0 } });

export class Variations<Options extends Asked, Outcome extends Ended> {
  private readonly run: VariationRun<Options, Outcome>;
  private readonly kept = new Map<string, Outcome>();

  constructor(run: VariationRun<Options, Outcome>) {
    this.run = run;
  }

  /**
   * Its runs reject with a `UserError` if they have not ended when the time is over, and so show nothing. A plan whose
   * result is known does not run again, unless its trace, its decisions or pauses are asked for.
   */
  until(isOver: () => boolean): VariationRun<Options, Outcome> {
    const run = async (plan: RunPlan, options: Options): Promise<Outcome> => {
      const known = options.recording || options.recordDecisions || options.pauses ? undefined : this.known(plan);
      if (known !== undefined) return known;
      const outcome = isOver() ? undefined : await this.run(plan, { ...options, mustStop: isOver });
      if (outcome === undefined || isOver()) throw new UserError('no time is left for further runs', 'allow more time');
      this.keep(plan, options, outcome);
      return outcome;
    };
    return Object.assign(run, { known: (plan: RunPlan) => this.known(plan)?.result });
  }

  /** A limit that a run does not reach has no effect on it. */
  private known(plan: RunPlan): Outcome | undefined {
    const outcome = this.kept.get(keyOf(plan));
    if (outcome === undefined) return undefined;
    const { events, virtualUs } = outcome.result;
    return events < plan.limits.eventsMax && virtualUs <= plan.limits.virtualUsMax ? outcome : undefined;
  }

  private keep(plan: RunPlan, { stopAt }: Options, outcome: Outcome): void {
    const { reason, verdict } = outcome.result;
    if (reason === 'out-of-budget' || (stopAt !== undefined && verdict === 'failed')) return;
    this.kept.set(keyOf(plan), { ...outcome, records: [], decisions: undefined, calls: undefined });
    if (this.kept.size > KEPT_MAX) this.kept.delete(this.kept.keys().next().value!);
  }
}
