import { Branching } from '../campaign/branching.ts';
import type { System } from '../engine/system.ts';
import type { RunResult } from '../plan/result.ts';
import { runOn } from '../system/prepare/system.ts';

/**
 * The learning search of campaigns, for `explore`. Its branches run between the seeds and take the place of none, so
 * every seed keeps its own plan. They depend only on the results of earlier seeds, and so not on the number of jobs.
 */
export class Variations {
  /** How many have run. */
  count = 0;
  private readonly system: System;
  private readonly branching: Branching;
  private index = 0;

  constructor(system: System, firstSeed: number) {
    this.system = system;
    this.branching = new Branching(system, (seed) => system.draw(seed >>> 0), firstSeed);
  }

  get isDue(): boolean {
    return this.branching.isBranch(this.index);
  }

  learn(result: RunResult): void {
    this.branching.report(this.index++, result);
  }

  async next(): ReturnType<typeof runOn> {
    const run = await runOn(this.system, this.branching.plan(this.index), { recording: false });
    this.count++;
    this.learn(run.result);
    return run;
  }
}
