/**
 * The one runner for the changed plans of a failure. Shrinking, the tests of causes, `why` and retests all use it. It makes
 * no run whose result is known, ends its runs at a deadline, and may have workers.
 */

import { setImmediate } from 'node:timers/promises';
import type { RunPlan } from '../../plan/plan.ts';
import { planText } from '../../plan/read.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import type { Ended } from '../../plan/shrinking.ts';
import { UserError } from '../../plan/user-error.ts';
import type { RunOptions, RunOutcome } from '../../scenarios/run.ts';
import type { Pool } from '../workers/pool.ts';
import { noteWork } from '../workers/tasks.ts';
import type { RunPlanFunction } from '../workers/worker-protocol.ts';

export interface Limits {
  readonly runsMax?: number | undefined;
  /** A time of `performance.now()`. */
  readonly untilMs?: number | undefined;
  /** Ctrl-C. A test has none, so no timer gets a turn there, and its timeout cannot take the place of an explanation. */
  readonly signal?: AbortSignal | undefined;
  readonly beforeRun?: ((runs: number) => unknown) | undefined;
}

/** Gives the results in the order of the plans. Runs are given up at `endsAtMs`, which is a time of `Date.now()`. */
export type Execute = (plans: readonly RunPlan[], endsAtMs?: number) => Promise<readonly RunResult[]>;

/** Results by the texts of their plans, the latest last. */
export type KnownRuns = readonly (readonly [plan: string, result: RunResult])[];

/** An explanation asks about the smallest plan, whose variations are the latest. */
const KEPT_MAX = 64;

/** A hasty run is not the run of its plan, so its key has its `waitUs`. */
const keyOf = (plan: RunPlan, waitUs: number | undefined): string =>
  planText({ ...plan, limits: { ...plan.limits, eventsMax: 0, virtualUsMax: 0 } }) + (waitUs ?? '');

export class Runner {
  limits: Limits = {};
  /** How many runs have been asked for. Known ones count too, so that neither the cache nor the workers change a result. */
  runs = 0;
  /** Whether `run` has rejected for lack of time. */
  isCutShort = false;
  /** How many plans can run at once. */
  readonly width: number;
  private readonly runPlan: RunPlanFunction;
  private readonly pool: Pool | undefined;
  private kept: Map<string, RunResult>;
  /** The runs that workers have made before their turn. */
  private readonly early = new Map<string, RunOutcome>();

  /** `earlier` must come from the same build and the same config. */
  constructor(runPlan: RunPlanFunction, earlier: KnownRuns = [], pool?: Pool) {
    this.runPlan = runPlan;
    this.kept = new Map(earlier);
    this.pool = pool;
    this.width = pool?.jobs ?? 1;
  }

  /** A runner with the same results and workers, which has these limits and counts its own runs. */
  within(limits: Limits): Runner {
    const runner = new Runner(this.runPlan, [], this.pool);
    runner.kept = this.kept;
    runner.limits = limits;
    return runner;
  }

  /** Why the caller should ask for no further run, or ''. */
  get over(): Exclude<Ended, 'done'> | '' {
    if (this.limits.signal?.aborted) return 'cancelled';
    if (this.runs >= (this.limits.runsMax ?? Infinity)) return 'runs';
    return this.isLate() ? 'time' : '';
  }

  readonly isLate = (): boolean => performance.now() >= (this.limits.untilMs ?? Infinity);

  /**
   * Rejects with a `UserError` if the run has not ended in time, and so shows nothing. `next` has the plans that the caller
   * will probably ask for with the same options, which workers can run meanwhile.
   */
  readonly run = async (plan: RunPlan, options: RunOptions, next: Iterable<RunPlan> = []): Promise<RunOutcome> => {
    await this.limits.beforeRun?.(this.runs);
    this.runs++;
    noteWork();
    if (this.limits.signal) await setImmediate();
    // Only the result of a run is kept. That is enough for a candidate of shrinking that has passed.
    const isEnough = ({ verdict }: RunResult): boolean =>
      !options.recordDecisions || (options.stopAt !== undefined && verdict === 'passed');
    for (const isHasty of options.recording || options.pauses ? [] : [false, true]) {
      const result = this.known(plan, isHasty ? options.waitUs : undefined);
      if (result !== undefined && isEnough(result)) return { result, records: [], isHasty };
    }
    const mustStop = (): boolean => this.limits.signal?.aborted === true || this.isLate();
    const made = mustStop() ? undefined : await this.inWorkers(plan, options, next);
    const outcome = mustStop() ? undefined : (made ?? (await this.runPlan(plan, { ...options, mustStop })));
    if (outcome === undefined || mustStop()) {
      this.isCutShort = true;
      this.early.clear();
      throw new UserError('no time is left for further runs', 'allow more time');
    }
    if (options.stopAt === undefined || outcome.result.verdict !== 'failed')
      this.keep(plan, outcome.result, outcome.isHasty ? options.waitUs : undefined);
    return outcome;
  };

  /** As `run`, but undefined if the time ends first. */
  async runInTime(...asked: Parameters<Runner['run']>): Promise<RunOutcome | undefined> {
    return this.run(...asked).catch((error: unknown) => {
      if (!this.isCutShort) throw error;
      return undefined;
    });
  }

  /** For a caller that needs every result. With workers, no run is made in this process, which therefore hears signals. */
  readonly execute: Execute = async (plans, endsAtMs) => {
    const known = plans.map((plan) => this.known(plan));
    const open = plans.filter((_, at) => known[at] === undefined);
    const made = (await this.pool?.run(open, endsAtMs))?.map(({ result }) => result) ?? [];
    const how = { recording: false, mustStop: () => Date.now() >= (endsAtMs ?? Infinity) };
    for (const [at, plan] of open.entries()) this.keep(plan, (made[at] ??= (await this.runPlan(plan, how)).result));
    return known.map((result) => result ?? made.shift()!);
  };

  get knownRuns(): KnownRuns {
    return [...this.kept];
  }

  /** The result of this plan, if it has already run to its end. A limit that a run does not reach has no effect on it. */
  known(plan: RunPlan, waitUs?: number): RunResult | undefined {
    const result = this.kept.get(keyOf(plan, waitUs));
    const { eventsMax, virtualUsMax } = plan.limits;
    if (result === undefined || result.events >= eventsMax || result.virtualUs > virtualUsMax) return undefined;
    return { ...result, plan: { ...result.plan, limits: plan.limits } };
  }

  /** Takes a run that has ended by itself. One that a limit has ended, or that was lost, may go otherwise next time. */
  keep(plan: RunPlan, result: RunResult, waitUs?: number): void {
    const { reason } = result.leftOpen ?? result;
    if (reason === 'out-of-budget' || reason === 'crashed' || reason === 'hung') return;
    const key = keyOf(plan, waitUs);
    this.kept.delete(key);
    this.kept.set(key, result);
    if (this.kept.size > KEPT_MAX) this.kept.delete(this.kept.keys().next().value!);
  }

  /** Undefined for a run that this process makes: one without company, or one that a worker has refused or lost. */
  private async inWorkers(plan: RunPlan, options: RunOptions, next: Iterable<RunPlan>) {
    const { pool, early, limits, width } = this;
    const { recording, pauses, stopAt, recordDecisions, waitUs } = options;
    if (pool === undefined || width === 1 || recording || pauses) return undefined;
    const trial = { stopAt, recordDecisions, waitUs };
    const nameOf = (each: RunPlan): string => JSON.stringify([each, trial]);
    if (early.has(nameOf(plan))) return early.get(nameOf(plan));
    const batch = [plan];
    for (const each of next) if (batch.push(each) === width) break;
    if (batch.length === 1) return undefined;
    const endsAtMs = Date.now() + (limits.untilMs ?? Infinity) - performance.now();
    const request = { trial, ...(endsAtMs < Infinity && { endsAtMs }) };
    const runs = await Promise.all(batch.map((each) => pool.runOne(each, request).catch(() => undefined)));
    early.clear();
    for (const [at, run] of runs.entries())
      if (run?.trial && !isLost(run.result))
        early.set(nameOf(batch[at]!), { ...run.trial, result: run.result, records: [] });
    return early.get(nameOf(plan));
  }
}
