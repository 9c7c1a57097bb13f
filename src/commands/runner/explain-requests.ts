/** Asks a worker to record and explain a new failure in the run that repeats it. `fuzz` and `gate` share this. */

import { narrowSignatureOf } from '../../campaign/known-failures/failure-key.ts';
import { symptomOf } from '../../campaign/known-failures/symptoms.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import type { PoolRun } from '../../campaign/workers/pool.ts';
import type { ExplainRequest } from '../../campaign/workers/worker-protocol.ts';
import { isBuiltIn, systemOf } from '../../engine/systems/known.ts';
import type { RunResult } from '../../plan/result.ts';
import { slowdown } from '../../plan/slowdown.ts';
import { DETAILS_MAX } from '../../report/model.ts';
import type { SentExplanation } from './explaining-run.ts';
import { EXPLAINING_MS_MIN, explainingMs } from './explaining-time.ts';
import { CUTTING_RUNS } from './handed-over.ts';

/** What a recording is expected to add to the time of a run, until one has been measured. */
const RECORDING_SURCHARGE = 0.5;

export class ExplainRequests {
  /** The time of all workers that recordings and checks have taken, beyond that of repeating the runs. */
  usedMs = 0;
  /** The time that the second runs would have taken without a recording. */
  repeatingMs = 0;
  private checksMs = 0;
  /** The times of the recorded runs, and of the same runs without a recording. */
  private readonly measured = { recordedMs: 0, plainMs: 0 };
  private readonly versions: Versions;
  private readonly asked = new Set<string>();
  private readonly passed = { runs: 0, wallMs: 0 };

  constructor(versions: Versions) {
    this.versions = versions;
  }

  /** The time of an average passed run; undefined before the first. */
  get usualMs(): number | undefined {
    return this.passed.runs === 0 ? undefined : this.passed.wallMs / this.passed.runs;
  }

  /** What is left of the time that even the shortest command gives to its failures. */
  get leastMs(): number {
    return EXPLAINING_MS_MIN * slowdown() - this.checksMs;
  }

  /** How many times longer a run of this system takes when it is recorded. */
  get recordingFactor(): number {
    const { recordedMs, plainMs } = this.measured;
    return Math.max(1 + RECORDING_SURCHARGE, plainMs === 0 ? 0 : recordedMs / plainMs);
  }

  heard({ result, wallMs }: PoolRun): void {
    if (result.verdict !== 'passed') return;
    this.passed.runs++;
    this.passed.wallMs += wallMs;
  }

  /** Undefined if a plain run is to confirm the failure. Its steps come in any case, and the checks of all failures get a share of `searchMs`. */
  of({ result, wallMs, faultsInForce }: PoolRun, searchMs: number): ExplainRequest | undefined {
    // A model's run takes milliseconds, so it is explained at the end.
    if (isBuiltIn(result.plan.system)) return undefined;
    const name = narrowSignatureOf(result) + symptomOf(result);
    if (!this.asked.has(name) && this.asked.size >= DETAILS_MAX) return undefined;
    const leftMs = explainingMs(searchMs + wallMs, this.usedMs, this.leastMs);
    this.asked.add(name);
    const cut = { first: { result, faultsInForce }, forMs: Math.max(leftMs, CUTTING_RUNS * wallMs) };
    return { ...this.within(result, wallMs + leftMs), cut };
  }

  within({ plan, traceHash }: Pick<RunResult, 'plan' | 'traceHash'>, allowedMs: number): ExplainRequest {
    const { digest, environment, heads, firstRun } = systemOf(plan);
    const shown = {
      ...(digest && { digest }),
      ...(environment && { environment }),
      ...(heads && { heads }),
      ...(firstRun && { firstRun }),
    };
    return { traceHash, versions: this.versions, shown, allowedMs };
  }

  answered(sent: unknown, first: PoolRun): SentExplanation {
    const explanation = sent as SentExplanation;
    if (explanation.short === undefined || explanation.detail !== undefined) {
      this.measured.recordedMs += explanation.recordingMs;
      this.measured.plainMs += first.wallMs;
    }
    this.repeatingMs += first.wallMs;
    this.checksMs += explanation.checksMs;
    this.usedMs += explanation.checksMs + Math.max(0, explanation.recordingMs - first.wallMs);
    return explanation;
  }
}
