/** The failures that one exploration has met. Each part of the search hands its failed runs to `add`. */

import { acceptanceOf } from '../../campaign/known-failures/acceptance.ts';
import type { Accepted } from '../../campaign/known-failures/accepted.ts';
import { failuresOf, type KeyedFailure, keyText } from '../../campaign/known-failures/failure-key.ts';
import type { System } from '../../engine/system.ts';
import { inClusterOf } from '../../engine/systems/of-plan.ts';
import type { RunResult } from '../../plan/result.ts';
import type { FoundFailure } from '../../system/results.ts';
import type { FindingsOptions, Source } from './failure.ts';

export class Findings {
  /** Runs all of whose failures are accepted. */
  acceptedRuns = 0;
  /** Why one of those is not judged. */
  doubt: string | undefined;
  /** Real time that went into shrinking and explaining. It does not count against the time of the search. */
  spentMs = 0;
  private readonly system: System;
  private readonly accepted: Accepted;
  private readonly options: FindingsOptions;
  private readonly found = new Map<string, FoundFailure>();

  constructor(system: System, accepted: Accepted, options: FindingsOptions) {
    this.system = system;
    this.accepted = accepted;
    this.options = options;
  }

  /** The distinct failures that are not accepted, in the order in which they were found. */
  get list(): FoundFailure[] {
    return [...this.found.values()];
  }

  /**
   * Counts a failed run. A failure that is new is printed and saved at once, and then shrunk and explained. With `all`,
   * that is done for each new failure of the run, and each explanation is printed when it is ready.
   */
  async add(result: RunResult, source: Source, all: boolean): Promise<void> {
    const system = inClusterOf(this.system, result.plan);
    const failures = failuresOf(system, result);
    this.doubt ??= acceptanceOf(this.accepted.inForce, failures).why;
    // The run without faults is none of the runs that are counted, so it only adds what is new.
    const isKnown = (each: KeyedFailure): boolean => this.found.has(keyText(each.key)) || !!this.accepted.entryOf(each);
    if (source.isFirstRun && failures.every(isKnown)) return;
    const open = [...Map.groupBy(this.accepted.sift(failures), ({ key }) => keyText(key)).values()].map(
      ([first]) => first!,
    );
    if (open.length === 0) this.acceptedRuns++;
    for (const failure of all ? open : open.slice(0, 1)) {
      const name = keyText(failure.key);
      const known = this.found.get(name);
      if (known !== undefined) {
        this.found.set(name, { ...known, runs: known.runs + 1 });
        continue;
      }
      const beganMs = performance.now();
      const { explainFailure } = await import('./failure.ts');
      const taken = this.list.map(({ bundle }) => bundle);
      const found = await explainFailure(system, { result, failure, source, taken }, this.options);
      this.found.set(name, found);
      if (all) this.options.watcher.tell(`${found.message}\n`);
      this.spentMs += performance.now() - beganMs;
    }
  }
}
