/** Makes the runs of a retest in batches, and hands over every result, in the order of a single job as far as there is one. */
import { isDeepStrictEqual } from 'node:util';
import type { RunResult } from '../../../plan/result.ts';
import type { Experiment, Experiments } from './experiments.ts';
import type { Setting } from './setting.ts';

export interface MadeRun {
  readonly experiment: Experiment;
  readonly result: RunResult;
  /** An earlier run of its batch has changed what comes next, so a single job would not have made it. */
  readonly isExtra?: boolean;
}

export class Batches {
  private readonly experiments: Experiments;
  private readonly runner: Setting;
  private readonly endsAtMs: number;
  /** The runs that have been made, and whose turn has not come. */
  private readonly waiting: MadeRun[] = [];

  /** `own` is the result of the first experiment, if that has run already. */
  constructor(experiments: Experiments, runner: Setting, endsAtMs: number, own: RunResult | undefined) {
    this.experiments = experiments;
    this.runner = runner;
    this.endsAtMs = endsAtMs;
    if (own !== undefined) this.waiting.push({ experiment: experiments.next(1)[0]!, result: own });
  }

  /** The caller adds each run to the experiments before it asks for the next. Without `mayRun`, no run is begun. */
  async next(mayRun: boolean): Promise<MadeRun | undefined> {
    const [wanted] = mayRun ? this.experiments.next(1) : [];
    if (wanted !== undefined) {
      if (this.placeOf(wanted) < 0 && Date.now() < this.endsAtMs) await this.runBatch();
      const place = this.placeOf(wanted);
      if (place >= 0) return this.waiting.splice(place, 1)[0];
    }
    const extra = this.waiting.shift();
    return extra && { ...extra, isExtra: true };
  }

  private placeOf(wanted: Experiment): number {
    return this.waiting.findIndex(({ experiment }) => isDeepStrictEqual(experiment, wanted));
  }

  private async runBatch(): Promise<void> {
    const { experiments, runner, endsAtMs } = this;
    const batch = experiments.next(runner.width).filter((each) => this.placeOf(each) < 0);
    const results = await runner.execute(
      batch.map(({ plan }) => plan),
      endsAtMs,
    );
    const made = batch.map((experiment, at) => ({ experiment, result: results[at]! }));
    // The runs that the end of the time has cut off show nothing, and the answer is then no pass anyway.
    this.waiting.push(...made.filter(({ result }) => Date.now() < endsAtMs || result.verdict !== 'inconclusive'));
  }
}
