/** Reports what is wrong with the history of a run, also when another failure has ended that run. */

import type { Engine } from '../engine/engine.ts';
import { type Anomaly, type Attempt, isOfWatch } from '../engine/histories/workloads/attempt.ts';
import { checkWorkload, type WorkloadKind } from '../engine/histories/workloads/check.ts';
import { furtherAnomalies, historyBefore, isAnomaly } from '../engine/histories/workloads/further.ts';
import { factsIn } from '../plan/facts/fact-log.ts';
import { noteAnomaly } from '../system/explain/notes.ts';
import type { Circumstances } from './circumstances.ts';

export class HistoryChecks {
  private readonly engine: Engine;
  private readonly workload: WorkloadKind;
  private readonly circumstances: Circumstances;
  private first: { readonly found: Anomaly; readonly history: readonly Attempt[] } | undefined;
  private readonly reported = new Set<string>();

  constructor(engine: Engine, workload: WorkloadKind, circumstances: Circumstances) {
    this.engine = engine;
    this.workload = workload;
    this.circumstances = circumstances;
  }

  report(found: Anomaly, history: readonly Attempt[]): void {
    this.first ??= { found, history };
    const isInWatch = found.attempts.some(({ input }) => isOfWatch(input as Attempt['input']));
    if (isInWatch) factsIn(this.engine.world).flags.add('hasFailedInWatch');
    this.enter(found, false);
  }

  /** The failure that has ended a run may be an accepted one, and must not spare what clients had seen until then. */
  checkRest(whole: readonly Attempt[], hasGivenUp: boolean): void {
    const { plan, nemesis } = this.engine;
    // What a restore may lose is known only at the end of its scenario.
    const mayLose = plan.budget === 'declared-loss' && !hasGivenUp && nemesis.firstFiredUs >= 0;
    const history = this.first?.history ?? (mayLose ? historyBefore(whole, nemesis.firstFiredUs) : whole);
    const first = this.first?.found ?? checkWorkload(this.workload, history);
    if (!isAnomaly(first)) return;
    const further = furtherAnomalies(this.workload, history, first, this.circumstances.firstRestartUs(first));
    for (const found of [first, ...further]) this.enter(found, true);
  }

  private enter(found: Anomaly, isFurther: boolean): void {
    const args = this.circumstances.of(found);
    const kind = JSON.stringify([found.name, args]);
    if (isFurther && this.reported.has(kind)) return;
    this.reported.add(kind);
    noteAnomaly(this.engine.world, found.attempts, found, isFurther ? found.text : undefined);
    this.engine.report('INV-WORKLOAD', found.name, { problem: found.text, ...args });
  }
}
